//! A shop whose spec was accepted: every default filled in, every quantity parsed, every image chosen.
//! Builders of objects read nothing but this and what was seen.

use crate::arbiter::{Operation, Stage};
use crate::capacity::{Demand, Prices};
use crate::datastore::postgres::Database;
use crate::datastore::{Datastores, gateway, region};
use crate::object::ComponentId;
use crate::passwords::Step;
use crate::transfer::Subject;
use crate::validation::sections;
use jiff::SignedDuration;
use k8s_openapi::api::core::v1::ResourceRequirements;
use serde::Serialize;
use shop_api::ShopDeploymentSpec;
use shop_api::autoscaling::Behavior;
use shop_api::region::RegionPhase;
use shop_api::spec::{DegradeMode, GatewayServiceType, IpFamilyPolicy, Pods, ServiceMetadata};
use shop_contract::service::BuiltIn;
use std::collections::BTreeMap;
use std::net::IpAddr;

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ValidatedShop {
    pub name: String,
    pub namespace: String,
    /// Empty in an offline plan.
    pub uid: String,
    pub generation: i64,
    /// Generation of the shard map as the status last told it; 0 before the first.
    pub map_generation: u64,
    /// A synthetic order has been placed before, so the next need not wait for every part.
    pub has_sold: bool,
    /// Its first synthetic order has waited long enough.
    pub is_overdue: bool,
    /// A member of a datastore that restarts wait for, in words.
    pub member_away: Option<String>,
    /// A drill is under way.
    pub is_drilled: bool,
    #[serde(skip)]
    pub prices: Result<Prices, String>,
    #[serde(skip)]
    pub demand: Demand,
    /// By which it is carried out.
    pub release: Release,
    /// The operations in progress, except for restarts and password rotation, which only a plan reveals.
    #[serde(skip)]
    pub operations: Vec<Operation>,
    /// When its next maintenance window opens; `None`: its datastores may be restarted now.
    pub next_window: Option<String>,
    /// All workloads are scaled to zero (done once, by `plan()`, for every component).
    pub suspend: bool,
    /// Whether its parts speak TLS: as they do while any runs, else as the spec says.
    pub is_encrypted: bool,
    /// The value of [`crate::names::ROTATE_ANNOTATION`], or nothing.
    pub rotate: String,
    /// As the status last told it: only what is written there is acted on.
    #[serde(skip)]
    pub restore: Option<shop_api::backup::RestoreStatus>,
    #[serde(skip)]
    pub restored_at: Option<jiff::Timestamp>,
    /// As they were last recorded.
    #[serde(skip)]
    pub transfers: BTreeMap<Subject, shop_api::transfer::TransferStatus>,
    /// `None`: the shop runs in one region.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub region: Option<region::Settings>,
    /// See [`crate::passwords::Step`].
    pub password_step: Step,
    /// Deployments that stay at an earlier step for now.
    pub awaiting_their_turn: BTreeMap<String, Step>,
    #[serde(skip)]
    pub now: jiff::Timestamp,
    /// Namespace and name of the installation of the operator that manages it, as in `status.managedBy`.
    pub installation: String,
    /// Names of Secrets in the shop's namespace; empty: images need none.
    pub image_pull_secrets: Vec<String>,
    pub datastores: Datastores,
    pub gateway: Gateway,
    /// `None`: mails are kept and marked as not sent.
    pub email: Option<Email>,
    /// The built-in ones first, then the user's own by name.
    pub services: Vec<Service>,
    /// The spec as it was written: kept for when a later one is refused.
    pub spec: ShopDeploymentSpec,
}

/// A release of the operator with the images it was installed with.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Release {
    /// As in `status.version`.
    pub version: String,
    /// Why this is not the newest one yet. Pod templates and the files they read stay as they are then.
    pub upgrade_blocker: Option<String>,
}

/// Bytes; printed as a Kubernetes quantity.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(transparent)]
pub struct Bytes(pub u64);

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Storage {
    pub size: Bytes,
    /// `None`: the cluster's default class.
    pub class_name: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Gateway {
    pub image: String,
    pub replicas: Replicas,
    pub resources: ResourceRequirements,
    pub service_type: GatewayServiceType,
    pub node_port: Option<u16>,
    pub ip_family_policy: IpFamilyPolicy,
    /// Only nodes with a gateway pass customers on.
    pub is_local: bool,
    /// For so long a terminating pod accepts connections.
    pub drain_time: SignedDuration,
    /// What a pod may count on.
    pub memory: Bytes,
    /// `hostname`, then its aliases. Empty: any name is answered.
    pub hostnames: Vec<String>,
    /// Customers who come by HTTP are sent to HTTPS.
    pub redirects: bool,
    /// The first address of each network, and the length of its prefix.
    pub trusted_proxies: Vec<(IpAddr, u8)>,
    pub max_request_body: Bytes,
    pub request_received_timeout: SignedDuration,
    pub idle_timeout: SignedDuration,
    pub rate_limit: Option<RateLimit>,
    /// Those that are written, by the service's name.
    pub policies: BTreeMap<String, ServicePolicy>,
    pub max_outbox_events: u32,
}

/// The numbers are requests a minute.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct RateLimit {
    pub requests: u16,
    pub logins: u16,
    pub registrations: u16,
    pub checkouts: u16,
    /// These three are shared by all customers at one IP address.
    pub address_requests: u32,
    pub address_checkouts: u32,
    pub address_vouchers: u32,
    pub unpaid_orders: u16,
    pub is_global: bool,
    pub is_enforced: bool,
    pub exempt: Vec<(IpAddr, u8)>,
}

/// How a service is called.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ServicePolicy {
    pub timeout: SignedDuration,
    pub retries: u16,
    pub per_try_timeout: Option<SignedDuration>,
    pub backoff: SignedDuration,
    pub retry_budget_percent: u16,
    pub min_concurrent_retries: u16,
    pub max_connections: u16,
    pub max_pending_requests: u16,
    pub max_parallel_requests: u16,
    pub consecutive_errors: u16,
    pub base_ejection_time: SignedDuration,
    pub panic_threshold: u16,
    /// Of admission control, where that is on.
    pub latency_target: Option<SignedDuration>,
    /// `None`: its GETs do not pass the edge cache.
    pub edge: Option<EdgePolicy>,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct EdgePolicy {
    pub is_cached: bool,
    pub mode: DegradeMode,
    pub max_staleness: SignedDuration,
    /// JSON in one line.
    pub body: Option<String>,
}

/// The mail server.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Email {
    pub host: String,
    pub port: u16,
    /// As [`shop_contract::env::SMTP_TLS`] wants it.
    pub tls: &'static str,
    pub from: String,
    pub storefront_url: Option<String>,
    /// The user's own Secret with the keys `user` and `password`.
    pub secret: Option<String>,
    pub messages_per_second: Option<u16>,
    pub max_connections: Option<u16>,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Service {
    pub name: String,
    /// `None`: the user's own.
    #[serde(serialize_with = "built_in_name")]
    pub built_in: Option<&'static BuiltIn>,
    pub image: String,
    pub port: u16,
    /// It serves HTTPS while the shop is encrypted.
    #[serde(skip)]
    pub has_tls: bool,
    /// Path prefixes the gateway sends here.
    pub routes: Vec<String>,
    pub replicas: Replicas,
    /// Pods of each background worker.
    pub worker_replicas: Replicas,
    /// Waiting messages for one of them.
    pub target_backlog: u16,
    pub resources: ResourceRequirements,
    pub env: BTreeMap<String, String>,
    /// Connections one process may hold to each shard, to the catalogue, to its replicas and to the payments.
    pub pool_size: u32,
}

/// Who chooses the number of pods.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub enum Replicas {
    Fixed(u16),
    Auto(Autoscaler),
    /// The user does, and has said within which bounds.
    External {
        min: u16,
        max: u16,
    },
}

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Autoscaler {
    pub min: u16,
    pub max: u16,
    /// By the capacity model.
    pub at_peak: u16,
    /// What a pod should use.
    pub millicores: u64,
    /// The same as a share of its request, unless that is only a token.
    pub percent: Option<u16>,
    pub behavior: Behavior,
}

/// A Deployment whose number of pods the spec has a say in.
pub struct Scaled<'a> {
    /// Such as `spec.services.order.worker`.
    pub field: String,
    pub replicas: &'a Replicas,
    pub worker_of: Option<&'a Service>,
}

impl Release {
    pub fn new(version: String) -> Self {
        Self {
            version,
            upgrade_blocker: None,
        }
    }
}

impl Replicas {
    pub fn min(&self) -> u16 {
        let (Self::Fixed(min) | Self::Auto(Autoscaler { min, .. }) | Self::External { min, .. }) = self;
        *min
    }
    pub fn max(&self) -> u16 {
        let (Self::Fixed(max) | Self::Auto(Autoscaler { max, .. }) | Self::External { max, .. }) = self;
        *max
    }
}

impl ValidatedShop {
    /// The operation that keeps another from starting.
    pub fn blocker_of(&self, wanted: &Operation) -> Option<Operation> {
        let pending = [Operation::of_shop(Stage::PendingUpgrade)];
        let pending = wanted
            .blocker(&pending)
            .filter(|_| self.release.upgrade_blocker.is_some());
        pending.or(wanted.blocker(&self.operations)).cloned()
    }
    /// Whether the services wait for the standby region.
    pub fn has_barrier(&self) -> bool {
        self.region.as_ref().is_some_and(|it| it.is_synchronous())
    }

    /// Whether the shop has two regions that both run the gateway and the built-in services.
    pub fn has_serving_standby(&self) -> bool {
        self.region.as_ref().is_some_and(|it| it.has_serving_standby)
    }

    /// Whether a component has pods in a region with these settings.
    pub fn runs_in(&self, settings: &region::Settings, component: &ComponentId) -> bool {
        let is_built_in = |name: &str| self.services.iter().any(|it| it.name == name && it.built_in.is_some());
        match component.0.strip_prefix("service/") {
            Some(name) if is_built_in(name) => {
                region::runs_built_in_services(&settings.role, settings.has_serving_standby)
            }
            Some(_) => settings.phase() == RegionPhase::Active,
            None => component.0 != gateway::NAME || settings.runs_gateway(),
        }
    }

    /// Whether the shop has two regions, and this one must not take orders itself.
    pub fn is_inactive_region(&self) -> bool {
        self.region.as_ref().is_some_and(|it| it.phase() != RegionPhase::Active)
    }
    /// Whether the databases are standbys of another region, or are fenced.
    pub fn has_read_only_databases(&self) -> bool {
        self.region.as_ref().is_some_and(|it| !it.has_primaries())
    }
    /// By its label `name`.
    pub fn scaled(&self, part: &str) -> Option<Scaled<'_>> {
        let named = |name| self.services.iter().find(|service| service.name == name);
        let (field, replicas, worker_of) = if part == gateway::NAME {
            ("spec.gateway".into(), &self.gateway.replicas, None)
        } else if let Some(service) = named(part) {
            (format!("spec.services.{part}"), &service.replicas, None)
        } else {
            let service = named(part.strip_suffix("-work")?)?;
            (
                format!("spec.services.{}.worker", service.name),
                &service.worker_replicas,
                Some(service),
            )
        };
        Some(Scaled {
            field,
            replicas,
            worker_of,
        })
    }
    pub fn database(&self, name: &str) -> &Database {
        self.datastores
            .databases
            .iter()
            .find(|database| database.name == name)
            .expect("validation fills in the databases of the spec unless they are external")
    }
    /// The databases that are being added to the shop, and that nothing uses yet.
    pub fn added_databases(&self) -> impl Iterator<Item = &Database> {
        self.datastores.databases.iter().filter(|it| it.floor.is_being_added())
    }
    /// `https` or `http`, also as the name of its port.
    pub fn scheme_of(&self, service: &Service) -> &'static str {
        if self.is_encrypted && service.has_tls {
            "https"
        } else {
            "http"
        }
    }
    pub fn orders(&self) -> &Database {
        self.database(shop_contract::database::ORDERS)
    }
    /// The indexes of the shards of `orders` that serve, whoever runs them.
    pub fn order_shards(&self) -> Vec<u16> {
        match self.datastores.external(shop_contract::database::ORDERS) {
            Some(orders) => (0..).take(orders.endpoints.len()).collect(),
            None => self.orders().layout().indexes().collect(),
        }
    }
    /// What the user says of a component's pods; what comes later wins.
    pub fn pods_of(&self, component: &ComponentId) -> impl Iterator<Item = &Pods> {
        let sections = sections(&self.spec).into_iter();
        sections.filter_map(move |section| section.pods.filter(|_| section.applies_to(component)))
    }
    /// The same of its Services.
    pub fn service_metadata_of(&self, component: &ComponentId) -> impl Iterator<Item = &ServiceMetadata> {
        let sections = sections(&self.spec).into_iter();
        sections.filter_map(move |section| section.applies_to(component).then_some(section.services))
    }
}

impl std::fmt::Display for Bytes {
    /// The shortest exact quantity: `20Gi`, `512Mi`, `1000`.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        for (suffix, unit) in [("Ti", 1 << 40), ("Gi", 1 << 30), ("Mi", 1 << 20), ("Ki", 1_u64 << 10)] {
            if self.0 >= unit && self.0.is_multiple_of(unit) {
                return write!(f, "{}{suffix}", self.0 / unit);
            }
        }
        write!(f, "{}", self.0)
    }
}

fn built_in_name<S: serde::Serializer>(built_in: &Option<&'static BuiltIn>, out: S) -> Result<S::Ok, S::Error> {
    out.collect_str(built_in.map_or("", |known| known.name))
}
