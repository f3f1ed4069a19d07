//! The wish: everything a user may ask of a shop. Each field's doc says its unit, its default and what a change restarts;
//! `kubectl explain` prints it. Sections live in `component/`.

// Clippy takes the repeated keys of printer columns for repeated attributes.
#![allow(clippy::duplicated_attributes)]

pub use crate::autoscaling::{Autoscaling, Worker};
use crate::backup::{Backup, RestoreFrom};
pub use crate::component::email::{Email, EmailSecretRef, EmailTls};
pub use crate::component::gateway::{
    AuthorizationRule, Cidr, ClientAddress, Cors, ExternalTrafficPolicy, Gateway, GatewayHttp, GatewayLimits,
    GatewaySecretRef, GatewayServiceType, GatewayTls, HttpMethod, IpFamilyPolicy, Role,
};
pub use crate::component::kafka::{Kafka, Subscriber};
pub use crate::component::members::Members;
pub use crate::component::observability::{Observability, ObservabilityMode};
pub use crate::component::pods::{Affinity, Pods, ServiceMetadata};
pub use crate::component::postgres::{Database, Postgres, ShardedDatabase};
pub use crate::component::rabbitmq::RabbitMq;
pub use crate::component::redis::Redis;
pub use crate::component::resources::{ResourceList, Resources, Storage};
pub use crate::component::service::Service;
pub use crate::component::storage::{ExternalStorage, ObjectStorage, StorageSecretRef};
pub use crate::component::storefront::{Storefront, StorefrontLink};
pub use crate::integration::{EventWebhook, GroupRole, Payment, PaymentProvider, StaffLogin};
pub use crate::maintenance::{Day, MaintenanceWindow};
pub use crate::network::{IssuerRef, NetworkPolicy, Tls};
pub use crate::policy::{Failover, Policies};
pub use crate::quantity::{Count, Quantity};
use crate::rule;
use crate::status::ShopDeploymentStatus;
pub use crate::traffic::{
    AdmissionControl, CircuitBreaker, Degrade, DegradeMode, Outbox, OutlierDetection, RateLimit, RateLimitScope, Retry,
    ServicePolicy,
};
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A whole shop: databases, cache, broker, gateway and services, made, repaired and reported by the operator.
#[derive(CustomResource, Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(
    group = "shop-operator.io",
    version = "v1alpha1",
    kind = "ShopDeployment",
    namespaced
)]
#[kube(
    status = "ShopDeploymentStatus",
    shortname = "shop",
    category = "all",
    derive = "PartialEq"
)]
#[kube(
    doc = "A whole shop: databases, cache, broker, gateway and services, made, repaired and reported by the operator."
)]
#[kube(validation = rule::short_name())]
#[kube(printcolumn(
    name = "Ready",
    type_ = "string",
    json_path = r#".status.conditions[?(@.type=="Ready")].status"#
))]
#[kube(printcolumn(name = "Shards", type_ = "string", json_path = ".status.shards"))]
#[kube(printcolumn(name = "Primaries", type_ = "string", json_path = ".status.primaries"))]
#[kube(printcolumn(name = "Services", type_ = "string", json_path = ".status.services"))]
#[kube(printcolumn(name = "Version", type_ = "string", json_path = ".status.version"))]
#[kube(printcolumn(name = "Message", type_ = "string", json_path = ".status.message"))]
#[kube(printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp"))]
#[kube(printcolumn(
    name = "Redundant",
    type_ = "string",
    json_path = r#".status.conditions[?(@.type=="Redundant")].status"#,
    priority = 1
))]
#[kube(printcolumn(name = "Endpoint", type_ = "string", json_path = ".status.endpoint", priority = 1))]
#[kube(printcolumn(name = "Components", type_ = "string", json_path = ".status.summary", priority = 1))]
#[kube(printcolumn(
    name = "Map",
    type_ = "integer",
    json_path = ".status.shardMapGeneration",
    priority = 1
))]
#[serde(rename_all = "camelCase", default)]
#[schemars(extend("x-kubernetes-validations" = [rule::policies_have_a_service(), rule::rate_limit_needs_addresses(), rule::a_provider_stays()]))]
pub struct ShopDeploymentSpec {
    /// Who the shop is for. It sizes everything that is not written below; whatever is written below wins.
    /// The sizes, by daily active users (default: small):
    /// tiny, up to 10k: one of everything, no standby, and all built-in services in one process (unless one of them is
    /// named in `services`). From small on, customers go on buying when any one node is lost. Small, up to 100k: orders
    /// 2 shards of 1+1, catalog and payments 1+1, Redis 3×(1+1), RabbitMQ 3, and 2 pods of the gateway and of whatever
    /// an order needs. Medium, up to 1M: orders 4 shards of 1+2, catalog 1+3, payments 1+1. Large, up
    /// to 10M: orders 16 shards of 1+2, Redis 6×(1+1), RabbitMQ 5. Huge, above: orders 64 shards, Redis 12×(1+2).
    /// Pods, CPU and volumes follow from the capacity model: `kubectl shop capacity` shows each with its formula.
    pub audience: Audience,
    /// For trying a shop out on a small or shared cluster: most pods request 5 % of the CPU and a quarter of the memory
    /// they are sized for. Limits, and requests that are written below, stay as they are. Default false. A change
    /// restarts every pod, one at a time.
    pub overcommit: bool,
    /// Which nodes all pods of the shop run on, and labels and annotations they carry; default: any node. The sections
    /// below have the same field: what they say of their own pods is added, and wins. A change restarts every pod, one
    /// at a time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pods: Option<Pods>,
    #[serde(flatten)]
    pub service_metadata: ServiceMetadata,
    /// The three databases: `catalog`, `orders` (sharded by customer) and `payments`.
    pub postgres: Postgres,
    /// The cache of the catalogue.
    pub redis: Redis,
    /// The broker that carries events from the services to their workers.
    pub rabbitmq: RabbitMq,
    /// The event stream, from which recommendations learn and to which your systems may subscribe; `{}` for the defaults. Default: none.
    /// Adding or removing it replaces the pods of the services gradually. Its volumes are kept.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kafka: Option<Kafka>,
    /// The search engine, which needs `kafka`; `{}` for the defaults. Default: none, PostgreSQL searches. Adding or removing it
    /// replaces the pods of `product` gradually.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub opensearch: Option<Members>,
    /// The public entry point.
    pub gateway: Gateway,
    /// The web shop and its back office, served by the gateway; `{}` for the defaults. Default: none, only the API. A change restarts nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub storefront: Option<Storefront>,
    /// The mail server for mails to customers; default: none, mails are then kept and marked as not sent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub email: Option<Email>,
    /// Who takes the money; default: the test provider, where everything is free. A change replaces the pods of `payment` gradually.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub payment: Option<Payment>,
    /// An OpenID Connect provider at which staff log in; default: none. A change replaces the pods of `user` gradually.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub staff_login: Option<StaffLogin>,
    /// At most 8 systems of the merchant that are told of orders, returns, refunds and disputes; default: none. A change replaces the
    /// pods of `user` gradually.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8), extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub webhooks: Vec<EventWebhook>,
    /// Orders that reconciliation may repair in an hour, 0 to 60000; default 100. Further ones wait, and an alert fires. With 0 it only
    /// reports. A change replaces its pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(0, 60000)]))]
    pub repairs_per_hour: Option<u16>,
    /// Buckets for files; default: none, and no object store.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub storage: Option<ObjectStorage>,
    /// Backups of the databases; default: none. Adding or removing it, or naming another Secret, restarts them one at a time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backup: Option<Backup>,
    /// A restore point with which a new shop begins; default: it begins empty. It needs as many shards of `orders` as the
    /// point has. It may be removed once the shop is ready, which restarts the databases one at a time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub restore_from: Option<RestoreFrom>,
    /// Metrics, logs, traces and alerts; default: nothing collects them.
    pub observability: Observability,
    /// Who may connect to the pods of the shop; default: only its own parts, each where it needs to. A change restarts nothing.
    pub network_policy: NetworkPolicy,
    /// Encryption between the parts of the shop; default: on.
    pub tls: Tls,
    /// What the shop does by itself when something fails; default: databases fail over in a few seconds.
    pub policies: Policies,
    /// The built-in services by name (`user`, `product`, `order`, `inventory`, `payment`, `recommendation`, `reconciliation`), and
    /// custom services (with `image` and `port`). A built-in service runs whether or not it is named here. At most 32.
    #[schemars(extend("maxProperties" = 32))]
    #[schemars(extend("x-kubernetes-validations" = [rule::custom_services_are_complete(), rule::built_in_services_keep_their_port()]))]
    pub services: BTreeMap<String, Service>,
    /// When this shop may be upgraded to a new release of the operator, and pods of datastores restarted for a changed
    /// template; default: at any time. At most 16. Outside of them an edit of the spec still takes effect at once, except
    /// on datastores that run, and what is broken is repaired. A change restarts nothing.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    pub maintenance_windows: Vec<MaintenanceWindow>,
    /// Scale every workload to zero and keep all data; default false. Stops every pod; false starts them again.
    pub suspend: bool,
    /// Refuse deletion of this resource while true; default true. Restarts nothing. Volumes are kept in any case.
    pub deletion_protection: bool,
    /// The installation of the operator that manages this shop, by namespace and name of its Lease, such as
    /// `shop-system/shop-operator`; default: the first one that sees the shop, which `status.managedBy` names. A change moves
    /// the shop to another installation. Pods restart where that one has other images.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 3, max = 317), regex(pattern = r"^[a-z0-9-]+/[a-z0-9.-]+$"))]
    pub managed_by: Option<String>,
}

impl ShopDeploymentSpec {
    /// Those of all datastores.
    fn volumes_mut(&mut self) -> impl Iterator<Item = &mut Storage> {
        let own_store = self.storage.as_mut().map(|store| &mut store.volume);
        let volumes = [
            &mut self.postgres.catalog.storage,
            &mut self.postgres.orders.database.storage,
            &mut self.postgres.payments.storage,
            &mut self.redis.storage,
            &mut self.rabbitmq.storage,
            &mut self.observability.metrics.storage,
            &mut self.observability.logs.storage,
            &mut self.observability.alerts.storage,
        ];
        let engines = self
            .kafka
            .iter_mut()
            .map(|it| &mut it.members)
            .chain(&mut self.opensearch);
        volumes
            .into_iter()
            .chain(own_store)
            .chain(engines.map(|it| &mut it.storage))
    }

    /// Takes out what of datastores and Services changes while their pods run.
    pub fn clear_live_settings(&mut self) {
        self.volumes_mut().for_each(|volume| *volume = Storage::default());
        self.network_policy = NetworkPolicy::default();
        self.tls = Tls::default();
        if let Some(it) = &mut self.kafka {
            (it.retention_days, it.subscribers) = Default::default();
        }
        for it in self
            .kafka
            .iter_mut()
            .map(|it| &mut it.members)
            .chain(&mut self.opensearch)
        {
            (it.nodes, it.service_metadata) = Default::default();
        }
        if let Some(it) = &mut self.backup {
            (it.full_schedule, it.incremental_schedule, it.retention_days) = Default::default();
            (it.repository.path, it.key_is_kept_elsewhere, it.restore_to) = Default::default();
        }
        (self.policies.failover, self.policies.autoscaling) = Default::default();
        self.audience.growth_percent_per_year = None;
        (self.gateway.tls.secret_ref, self.gateway.tls.issuer_ref) = (None, None);
        let Self { postgres, redis, .. } = self;
        for database in [
            &mut postgres.catalog,
            &mut postgres.orders.database,
            &mut postgres.payments,
        ] {
            (database.replicas, database.synchronous) = (None, None);
            database.parameters.retain(|name, _| name == "shared_buffers");
        }
        postgres.moves = None;
        redis.replicas = None;
        let sections = [
            &mut self.service_metadata,
            &mut postgres.service_metadata,
            &mut redis.service_metadata,
            &mut self.rabbitmq.service_metadata,
            &mut self.gateway.service_metadata,
        ];
        let store = self.storage.iter_mut().map(|store| &mut store.service_metadata);
        let services = self.services.values_mut().map(|service| &mut service.service_metadata);
        for metadata in sections.into_iter().chain(store).chain(services) {
            *metadata = ServiceMetadata::default();
        }
    }
}

impl Default for ShopDeploymentSpec {
    fn default() -> Self {
        Self {
            audience: Audience::default(),
            overcommit: false,
            pods: None,
            service_metadata: ServiceMetadata::default(),
            postgres: Postgres::default(),
            redis: Redis::default(),
            rabbitmq: RabbitMq::default(),
            gateway: Gateway::default(),
            kafka: None,
            opensearch: None,
            storefront: None,
            email: None,
            payment: None,
            staff_login: None,
            webhooks: Vec::new(),
            repairs_per_hour: None,
            storage: None,
            backup: None,
            restore_from: None,
            observability: Observability::default(),
            network_policy: NetworkPolicy::default(),
            tls: Tls::default(),
            policies: Policies::default(),
            services: BTreeMap::new(),
            maintenance_windows: Vec::new(),
            suspend: false,
            deletion_protection: true,
            managed_by: None,
        }
    }
}

/// What the shop is for; sizes everything that is not written elsewhere. A change restarts what changes its size, one pod at
/// a time; shards, volumes and nodes of the broker change only where they are written.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Audience {
    /// People who visit on one day, up to 1G: `250000` or `250k`; default 100k. Chooses the size.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::at_most(Audience::MOST_USERS)]))]
    pub daily_active_users: Option<Count>,
    /// Requests to the API in the busiest second, up to 1M; default: 7 for 10,000 daily users. Raises the size when it is more
    /// than a hundredth of the daily users.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::at_most(Audience::MOST_REQUESTS)]))]
    pub peak_requests_per_second: Option<Count>,
    /// Orders placed on one day, up to 100M; default: 3 % of the daily users. Sizes most of the CPU and the volumes. Raises the
    /// size when it is more than the daily users.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::at_most(Audience::MOST_ORDERS)]))]
    pub orders_per_day: Option<Count>,
    /// Products in the catalogue, up to 2G; default: a tenth of the daily users. Sizes the cache and the volume of `catalog`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::at_most(Audience::MOST_PRODUCTS)]))]
    pub products: Option<Count>,
    /// By how much requests and orders will have grown a year from now, 0 to 1000; default 0. Sizes the volumes, and tells when
    /// a part will be too small. The other figures are today's: keep them up to date.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(0, 1000)]))]
    pub growth_percent_per_year: Option<u16>,
}

impl Audience {
    pub const DEFAULT_USERS: Count = Count(100_000);
    /// Beyond these it is a typing error.
    pub const MOST_USERS: Count = Count(1_000_000_000);
    pub const MOST_REQUESTS: Count = Count(1_000_000);
    pub const MOST_ORDERS: Count = Count(100_000_000);
    pub const MOST_PRODUCTS: Count = Count(2_000_000_000);
}
