//! What the two regions of a shop tell each other, and what the operator observes of their replication.
//! See docs/decisions/standby-region.md.

use super::postgres::{CAUGHT_UP, FAR_BEHIND};
use super::witness::{self, Reading, Ruling};

use crate::task::SecretRef;
use k8s_openapi::api::core::v1::ResourceRequirements;
use serde::{Deserialize, Serialize};
use shop_api::region::{Handover, Region, RegionPhase, RegionStatus};
use std::collections::BTreeMap;

/// The component, and the labels `component` and `name` of its pods.
pub const LINK: &str = "region-link";
/// The environment variable with the link's [`Config`].
pub const CONFIG: &str = "SHOP_LINK_CONFIG";
/// The environment variable with the superuser's password, which only a link with a witness has.
pub const PASSWORD: &str = "SHOP_LINK_PASSWORD";
/// The key of the [`Record`] in the link's ConfigMap.
pub const RECORD: &str = "record.json";
/// The beginning of the `application_name` of every connection from the other region. No pod's name contains a space,
/// so such a connection is never taken for the synchronous standby.
pub const APPLICATION_PREFIX: &str = "region ";
/// The replication slot that retains WAL for the other region.
pub const SLOT: &str = "shop_standby_region";

/// The validated `spec.multiRegion`, from the point of view of this region.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Settings {
    pub own: Region,
    pub peer: Region,
    pub preferred: String,
    /// The role that the status has recorded. The operator acts on no other.
    pub role: RegionStatus,
    /// The value of the request annotation.
    pub request: Option<String>,
    pub image: String,
    pub resources: ResourceRequirements,
    /// `None` with asynchronous replication.
    pub synchronous: Option<Synchronous>,
    /// Whether the standby region runs the gateway and the built-in services.
    pub has_serving_standby: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Synchronous {
    /// The name of the Secret with the witness's kubeconfig.
    pub witness_secret: String,
    pub failover_after_seconds: u64,
    /// Whether a replaced region may rebuild itself.
    pub rejoins: bool,
}

/// What a region tells the other about itself. Fields can be added, but never removed or given another meaning.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Record {
    pub region: String,
    /// The UID of its ShopDeployment.
    pub uid: String,
    pub phase: RegionPhase,
    pub epoch: u32,
    pub handover: Option<Handover>,
    pub preferred_region: String,
    /// What both regions must agree on: the shards and the PostgreSQL version of each database, by field.
    pub layout: BTreeMap<String, String>,
    /// The digest of the passwords and keys that the data depends on.
    pub passwords: String,
    /// Whether every shard has a leader, which can be cloned.
    pub has_leaders: bool,
    /// Whether every datastore that the services need is serving.
    pub has_datastores: bool,
    /// Whether any pod of a service may be running and writing.
    pub has_services: bool,
    /// Whether its replication is synchronous, and every service that may be running waits at the replication barrier.
    pub has_barrier: bool,
    /// Whether it can read the witness's ruling for its epoch.
    pub has_witness: bool,
    /// Whether its witness answers, and has no ruling.
    pub lacks_ruling: bool,
    /// Whether it began its epoch with every write that the previous writer had acknowledged at the barrier.
    pub lossless_takeover: bool,
}

/// The settings of a link pod.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Config {
    pub shop: String,
    pub region: String,
    pub peer_region: String,
    pub peer_host: String,
    pub peer_port: u16,
    /// The folder with the certificate for the other region.
    pub peer_tls: String,
    /// The name of the ConfigMap with the [`Record`].
    pub config_map: String,
    /// By label, such as `orders-0`.
    pub shards: BTreeMap<String, ShardConfig>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub witness: Option<witness::Config>,
    /// `None` unless the shop has a serving standby.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gateway: Option<GatewayConfig>,
}

/// This region's gateway.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GatewayConfig {
    /// The name for which its certificate is valid.
    pub name: String,
    /// Where it takes the requests of the other region.
    pub host: String,
    pub port: u16,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShardConfig {
    /// The name of its leader, for which the certificate of its members is valid.
    pub host: String,
    pub port: u16,
    /// The folder with that certificate.
    pub tls: String,
}

/// Whom to ask for a [`View`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Target {
    pub link: String,
    /// The host of each shard's leader, by label.
    pub leaders: BTreeMap<String, String>,
    pub superuser_password: SecretRef,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct View {
    /// The other region's record, or why it cannot be read.
    pub peer: Result<Record, String>,
    /// By label. A shard whose leader does not answer is missing.
    pub leaders: BTreeMap<String, Leader>,
    /// `None` if the link has no witness, or does not answer.
    #[serde(default)]
    pub witness: Option<Reading>,
}

/// What the leader of a shard in this region says about itself.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Leader {
    pub is_in_recovery: bool,
    /// The WAL position that it has written or replayed.
    pub position: i64,
    /// The timeline that it writes. A server in recovery can report an earlier one than it replays.
    pub timeline: i64,
    /// The ID of the last evacuation that its data has seen.
    pub handover: Option<String>,
    /// The bytes of WAL that the standby region lacks. `None` means that nothing is being streamed.
    pub lag_bytes: Option<u64>,
    /// The time of the last replayed commit, for a standby that is not streaming.
    pub last_commit: Option<String>,
}

/// The `application_name` under which a primary knows a member of the other region, such as `region west 1`. It has only
/// the ordinal of the member's pod, because PostgreSQL keeps no more than 63 bytes.
pub fn name_in_other_region(region: &str, member: &str) -> String {
    match member.rsplit('-').next().and_then(|it| it.parse::<u16>().ok()) {
        Some(ordinal) => format!("{APPLICATION_PREFIX}{region} {ordinal}"),
        None => format!("{APPLICATION_PREFIX}{region}"),
    }
}

/// Whether the built-in services run in a role. Their workers start when a database becomes writable, which only a standby
/// delays until the other region has stopped and the queues are empty.
pub fn runs_built_in_services(role: &RegionStatus, has_serving_standby: bool) -> bool {
    match role.phase {
        RegionPhase::Active => true,
        RegionPhase::Standby | RegionPhase::TakingOver => has_serving_standby,
        RegionPhase::Promoting => has_serving_standby && role.promoted_from_standby,
        _ => false,
    }
}

/// The value of `status.region.promotedFromStandby` in the phase that follows a role.
pub fn is_promoted_from_standby(before: &RegionStatus, next: RegionPhase) -> bool {
    next == RegionPhase::Promoting && (before.phase == RegionPhase::TakingOver || before.promoted_from_standby)
}

impl Settings {
    pub fn phase(&self) -> RegionPhase {
        self.role.phase
    }

    pub fn is_synchronous(&self) -> bool {
        self.synchronous.is_some()
    }

    /// Whether the gateway runs in this role. In a passive standby it stops, so that health checks keep customers away. A
    /// joining region may still have other keys for tokens than the active region.
    pub fn runs_gateway(&self) -> bool {
        match self.phase() {
            RegionPhase::Active => true,
            RegionPhase::Joining | RegionPhase::Unknown => false,
            _ => self.has_serving_standby,
        }
    }

    /// Whether the databases accept writes, or are being promoted.
    pub fn has_primaries(&self) -> bool {
        use RegionPhase::{Active, Promoting, Stopping};
        matches!(self.phase(), Active | Stopping | Promoting)
    }
}

impl Record {
    /// Whether a region with this epoch may replicate from this one. Patroni rewinds a standby to any primary that it
    /// reaches, so a region must not reach one that has older data or has taken over without it.
    pub fn is_source_for(&self, epoch: u32) -> bool {
        use RegionPhase::{Active, Demoting, HandedOver, Promoting, Stopping};
        match self.phase {
            Active | Stopping | Demoting | Promoting => epoch == self.epoch,
            HandedOver => epoch == self.epoch || epoch.saturating_add(1) == self.epoch,
            _ => false,
        }
    }
}

impl View {
    pub fn ruling(&self) -> Option<&Ruling> {
        self.witness.as_ref()?.as_ref().ok()?.as_ref()
    }

    /// Lag in the steps that the status shows, and no positions.
    pub fn steady(&self) -> Self {
        let mut steady = self.clone();
        for leader in steady.leaders.values_mut() {
            let step = |lag| [FAR_BEHIND, CAUGHT_UP].into_iter().find(|step| lag >= *step);
            leader.lag_bytes = leader.lag_bytes.map(|lag| step(lag).unwrap_or_default());
            leader.position = 0;
        }
        steady
    }
}
