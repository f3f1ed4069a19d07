//! `spec.multiRegion` and `status.region`. See docs/regions.md.

use crate::component::gateway::{GatewaySecretRef, GatewayServiceType};
use crate::component::pods::ServiceMetadata;
use crate::component::resources::Resources;
use crate::policy::DURATION;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;

/// Says which region a shop belongs to, in place of the operator's chart value `region`.
pub const REGION_ANNOTATION: &str = "shop-operator.io/region";
/// Holds a [`Request`].
pub const REQUEST_ANNOTATION: &str = "shop-operator.io/region-request";

const NAME: &str = "^[a-z]([a-z0-9-]*[a-z0-9])?$";
const GATEWAY_URL: &str = r"^https?://([A-Za-z0-9.-]+|\[[0-9A-Fa-f:]+\])(:[0-9]{1,5})?/?$";

/// The two regions of a shop, and the link between them.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct MultiRegion {
    /// The two regions. Each is a Kubernetes cluster with its own operator, whose chart value `region` is one of these
    /// names.
    #[schemars(length(min = 2, max = 2))]
    pub regions: Vec<Region>,
    /// The region in which a new shop starts, and to which `kubectl shop region failback` returns. Changing it never
    /// changes which region is active.
    #[schemars(length(max = 20), regex(pattern = NAME))]
    pub preferred_region: String,
    /// How the databases replicate to the standby region. With `Asynchronous`, commits do not wait for the other
    /// region, a failover loses the commits that have not arrived there, and only a person can start a failover. With
    /// `Synchronous`, the services acknowledge a write only after the standby region has it, and that region takes over
    /// automatically. `Synchronous` requires a `witness`. Changing the mode triggers a rolling update of the services.
    pub replication: Replication,
    /// A Kubernetes API server at a third site, which decides between the regions when they cannot reach each other. It
    /// is used only with `Synchronous` replication.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub witness: Option<Witness>,
    /// How long the active region must be silent before the standby region takes over, from `10s` to `1h`. Defaults to
    /// `15s`. It is used only with `Synchronous` replication.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    pub failover_after: Option<String>,
    /// What a region does after an automatic failover has replaced it. With `Automatic`, it deletes the volumes of its
    /// databases and becomes the standby region, provided that the other region has every write that the built-in
    /// services have acknowledged. With `Manual`, it keeps its data until you run `kubectl shop region rebuild`.
    /// Defaults to `Automatic`, unless a service has its own `image`. It is used only with `Synchronous` replication.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rejoin: Option<Rejoin>,
    /// What the standby region runs besides its datastores. With `Passive`, it runs nothing else. With `Serving`, it also
    /// runs the gateway and the built-in services, answers reads of the catalogue from its own copy, and forwards all
    /// other requests to the active region. Changing it triggers a rolling update of the gateway, the services and the
    /// link. Defaults to `Passive`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub standby: Option<Standby>,
    /// The pods and the Service that connect this region to the other.
    pub link: Link,
}

/// A Kubernetes cluster that runs the shop.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Region {
    /// The name of the region, with at most 20 characters.
    #[schemars(length(max = 20), regex(pattern = NAME))]
    pub name: String,
    /// The DNS name or IP address at which the other region reaches this region's link. The certificate of this
    /// region's link must be valid for it.
    #[schemars(length(min = 1, max = 253))]
    pub address: String,
    /// The port at that address. Defaults to 7443, which is the port of the link's Service.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1))]
    pub port: Option<u16>,
    /// The URL at which the other cluster reaches this region's gateway, such as `https://west.shop.example.com`. It
    /// must begin with `https://` or `http://`, and have no path. Only the drill action `regionLoss` uses it.
    #[serde(default, rename = "gatewayUrl", skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 300), regex(pattern = GATEWAY_URL))]
    pub gateway_url: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Replication {
    Asynchronous,
    Synchronous,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Rejoin {
    Automatic,
    Manual,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Standby {
    Passive,
    Serving,
}

impl MultiRegion {
    pub fn has_serving_standby(&self) -> bool {
        self.standby == Some(Standby::Serving)
    }
}

/// The witness of a shop with synchronous replication.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Witness {
    /// A Secret with a kubeconfig in the key `kubeconfig`. Its current context names the API server and the namespace
    /// of the ConfigMap `SHOP-witness`, which its user must be allowed to get, create and update. Both regions must name
    /// the same server and namespace. A changed Secret is used without a restart.
    pub kubeconfig_secret_ref: GatewaySecretRef,
}

/// The link between the regions.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Link {
    /// A Secret with the link's certificate in `tls.crt` and `tls.key`, and the certificate authority of the other
    /// region's link in `ca.crt`. The certificate must allow both server and client authentication. A renewed
    /// certificate is used without a restart.
    pub secret_ref: GatewaySecretRef,
    /// The type of the Service to which the other region connects. Defaults to `LoadBalancer`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service_type: Option<GatewayServiceType>,
    /// The node port of that Service, from 30000 to 32767. It requires the `serviceType` `NodePort`. By default, the
    /// cluster allocates a port.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 30000, max = 32767))]
    pub node_port: Option<u16>,
    /// The CPU and memory of each link pod. Changing them triggers a rolling update of the link.
    #[serde(default)]
    pub resources: Resources,
    #[serde(flatten)]
    pub service_metadata: ServiceMetadata,
}

/// The role of this cluster in a shop with two regions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct RegionStatus {
    /// The name of this region.
    pub name: String,
    /// The role of this region, or the step of a change of roles. Only an `Active` region accepts writes and runs
    /// workers. A `Standby` region replicates from it. A `Joining` region has no databases yet. A `Fenced` region
    /// keeps its databases read-only and unchanged. A `Rebuilding` region deletes its databases in order to clone them
    /// again. An evacuated region passes through
    /// `Stopping`, `Demoting` and `HandedOver`, and its successor through `TakingOver` and `Promoting`.
    pub phase: RegionPhase,
    /// A number that grows with every change of the active region. If both regions claim to be active, the region with
    /// the lower epoch is fenced.
    pub epoch: u32,
    /// A human-readable description of the role, or of what the current step waits for.
    pub message: String,
    /// The evacuation that is in progress, or by which this region became active.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub handover: Option<Handover>,
    /// The value of the annotation `shop-operator.io/region-request` that the operator handled last.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub request: Option<String>,
    /// The reason why that request was refused or its evacuation was cancelled. It is absent if the request succeeded
    /// or is in progress.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refusal: Option<String>,
    /// The other region, as it last described itself. It is absent while that region cannot be reached.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub peer: Option<PeerStatus>,
    /// The replication between the regions, for each shard of each database.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub databases: Vec<ReplicationStatus>,
    /// The last epoch in which this region was active and `RegionRedundant`. It is removed if the region stops using
    /// `Synchronous` replication or `Automatic` rejoining. A fenced region rejoins by itself only if it has this field.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub protected_epoch: Option<u32>,
    /// The last epoch that this region began with an automatic failover in which it promoted the instances that had every
    /// acknowledged write.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lossless_epoch: Option<u32>,
    /// True while this region is `Promoting` and has come from the standby role, so that the services of a `Serving`
    /// standby keep running. It is absent otherwise.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub promoted_from_standby: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum RegionPhase {
    #[default]
    Joining,
    Active,
    Standby,
    Fenced,
    Stopping,
    Demoting,
    HandedOver,
    TakingOver,
    Promoting,
    Rebuilding,
    #[serde(other)]
    Unknown,
}

/// An evacuation, in which the active region hands its role to the standby region without data loss.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Handover {
    /// The unique ID of the evacuation.
    pub id: String,
    /// The time at which the evacuation began, in RFC 3339 format.
    pub started_at: String,
    /// The position in the write-ahead log (WAL), in bytes, at which each shard stopped. The other region is promoted
    /// only after it has replayed all of them.
    #[serde(skip_serializing_if = "std::collections::BTreeMap::is_empty")]
    pub positions: std::collections::BTreeMap<String, i64>,
    /// The PostgreSQL timeline on which each shard was last seen streaming to the other region. The evacuation is
    /// cancelled if a shard is on a later one after its demotion.
    #[serde(skip_serializing_if = "std::collections::BTreeMap::is_empty")]
    pub timelines: std::collections::BTreeMap<String, i64>,
}

/// The other region.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct PeerStatus {
    /// The name of the other region.
    pub name: String,
    /// The phase of the other region.
    pub phase: RegionPhase,
    /// The epoch of the other region.
    pub epoch: u32,
}

/// The replication of one shard between the regions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct ReplicationStatus {
    /// The name of the shard, such as `orders-0`.
    pub name: String,
    /// True if the write-ahead log (WAL) is being streamed between the regions.
    pub streaming: bool,
    /// True if the witness has recorded that the standby region has every acknowledged write of this shard. It is absent
    /// with asynchronous replication, and while the witness cannot be reached.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub in_sync: Option<bool>,
    /// How much WAL the standby region lacks: `< 1 MiB`, `< 16 MiB` or `≥ 16 MiB`. It is absent unless the shard is
    /// streaming.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lag: Option<String>,
    /// The time of the last commit that this region has replayed, in RFC 3339 format. A failover loses all later
    /// commits. It is reported only by a standby that is not streaming and has replayed a commit since it started.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_commit: Option<String>,
}

/// What a person asks of a region. It names the ShopDeployment and the epoch, so that a copy of the annotation in
/// another cluster or in an old manifest has no effect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    pub action: Action,
    pub shop_uid: String,
    pub epoch: u32,
    pub id: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    Evacuate,
    Cancel,
    Failover,
    Rebuild,
}

impl Action {
    pub const ALL: [Self; 4] = [Self::Evacuate, Self::Cancel, Self::Failover, Self::Rebuild];

    pub fn name(self) -> &'static str {
        match self {
            Self::Evacuate => "evacuate",
            Self::Cancel => "cancel",
            Self::Failover => "failover",
            Self::Rebuild => "rebuild",
        }
    }
}

impl Request {
    /// Reads `ACTION/UID/EPOCH/ID`.
    pub fn parse(text: &str) -> Option<Self> {
        let [action, shop_uid, epoch, id] = Vec::from_iter(text.split('/')).try_into().ok()?;
        let is_id = (1..=63).contains(&id.len()) && id.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'-');
        Some(Self {
            action: Action::ALL.into_iter().find(|it| it.name() == action)?,
            shop_uid: shop_uid.into(),
            epoch: epoch.parse().ok()?,
            id: is_id.then(|| id.into())?,
        })
    }
}

impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}/{}/{}", self.action.name(), self.shop_uid, self.epoch, self.id)
    }
}

impl RegionPhase {
    /// Whether the change of roles can still be cancelled.
    pub fn can_be_cancelled(self) -> bool {
        matches!(self, Self::Stopping | Self::Demoting | Self::Rebuilding)
    }
    /// Whether the region is in the middle of a change of roles.
    pub fn is_changing(self) -> bool {
        matches!(
            self,
            Self::Stopping | Self::Demoting | Self::HandedOver | Self::TakingOver | Self::Promoting | Self::Rebuilding
        )
    }
}
