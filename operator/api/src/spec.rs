//! The wish: everything a user may ask of a shop. Each field's doc says its unit, its default and what a change restarts;
//! `kubectl explain` prints it. Sections live in `component/`.

// Clippy takes the repeated keys of printer columns for repeated attributes.
#![allow(clippy::duplicated_attributes)]

pub use crate::autoscaling::{Autoscaling, Worker};
use crate::backup::{Backup, RestoreFrom};
pub use crate::cluster::{FailureDomain, PodSecurity};
pub use crate::component::email::{Email, EmailSecretRef, EmailTls};
pub use crate::component::external::{ExternalAccess, ExternalPostgres};
pub use crate::component::gateway::{
    AuthorizationRule, Cidr, ClientAddress, Cors, ExternalTrafficPolicy, Gateway, GatewayHttp, GatewayLimits,
    GatewaySecretRef, GatewayServiceType, GatewayTls, HttpMethod, IpFamilyPolicy, Role,
};
pub use crate::component::kafka::{Kafka, Subscriber};
pub use crate::component::members::{Members, OpenSearch};
pub use crate::component::observability::{Observability, ObservabilityMode};
pub use crate::component::pods::{Affinity, Pods, ServiceMetadata};
pub use crate::component::postgres::{
    Database, PaymentsDatabase, Pooler, Postgres, ProductDatabase, ReplicationSlot, ShardedDatabase,
};
pub use crate::component::rabbitmq::RabbitMq;
pub use crate::component::redis::Redis;
pub use crate::component::resources::{ResourceList, Resources, Storage};
pub use crate::component::service::{EnvFrom, Service};
pub use crate::component::storage::{
    AddressingStyle, ExternalStorage, ObjectStorage, StorageSecretRef, StoreProvider, WorkloadIdentity,
};
pub use crate::component::storefront::{Storefront, StorefrontLink};
pub use crate::erasure::Erasure;
pub use crate::integration::{EventWebhook, GroupRole, Payment, PaymentProvider, StaffLogin};
pub use crate::maintenance::{Day, MaintenanceWindow};
pub use crate::network::{IssuerRef, NetworkPolicy, Tls};
pub use crate::policy::{Failover, Policies};
pub use crate::quantity::{Count, Quantity};
use crate::region::MultiRegion;
use crate::rule;
pub use crate::staff::Staff;
use crate::status::ShopDeploymentStatus;
pub use crate::traffic::{
    AdmissionControl, CircuitBreaker, Degrade, DegradeMode, Outbox, OutlierDetection, RateLimit, RateLimitScope, Retry,
    ServicePolicy,
};
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The desired state of the shop: its databases, cache, message broker, gateway and services. The operator creates and
/// repairs these components and reports their state in `status`.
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
#[kube(doc = "ShopDeployment describes an e-commerce platform: its databases, cache, broker, gateway and services.")]
#[kube(validation = rule::short_name())]
#[kube(validation = rule::the_database_stays("inventory", "stockTransfer"))]
#[kube(validation = rule::the_database_stays("content", "contentTransfer"))]
#[kube(validation = rule::the_database_stays("analytics", "analyticsTransfer"))]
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
#[schemars(extend("x-kubernetes-validations" = [rule::policies_have_a_service(), rule::rate_limit_needs_addresses(), rule::a_provider_stays(), rule::staff_can_log_in()]))]
pub struct ShopDeploymentSpec {
    /// The expected load of the shop. The operator derives every size from it that is not set explicitly elsewhere in
    /// the spec; an explicit value always takes precedence. Pod counts, CPU and volume sizes come from the capacity
    /// model, and `kubectl shop capacity` shows each figure with its formula.
    ///
    /// The number of daily active users selects one of five sizes, by default `small`. Below, 1+2 means one primary
    /// with two standbys or replicas.
    ///
    /// `tiny` (up to 10k users) runs one instance of each component, without standbys, and runs all built-in services
    /// in one process unless one of them is listed in `services`. All larger sizes stay available when any single node
    /// is lost.
    ///
    /// `small` (up to 100k) has 2 `orders` shards of 1+1, `catalog` and `payments` of 1+1, 3 Redis shards of 1+1, 3
    /// RabbitMQ nodes, and 2 pods each of the gateway and of every component that an order needs.
    ///
    /// `medium` (up to 1M) has 4 `orders` shards of 1+2, `catalog` of 1+3 and `payments` of 1+1.
    ///
    /// `large` (up to 10M) has at least 4 `orders` shards of 1+2, 6 Redis shards of 1+1 and 5 RabbitMQ nodes.
    ///
    /// `huge` (above 10M) has at least 4 `orders` shards of 1+2, and 12 Redis shards of 1+2.
    ///
    /// A new shop gets more `orders` shards if the expected orders need them, and more database memory if the working
    /// set of its data needs it.
    ///
    /// Changing the audience triggers a rolling restart of the components whose size changes. The shards, volumes and
    /// RabbitMQ nodes of an existing shop change only when they are set explicitly. Lowering the audience leaves the
    /// databases their standbys and memory until `replicas` or `resources` is set.
    pub audience: Audience,
    /// Reduces resource requests so that a shop can be evaluated on a small or shared cluster. If true, most pods
    /// request 5% of the CPU and a quarter of the memory that they are sized for. Limits and explicitly set requests
    /// are not affected. Defaults to false. Changing it triggers a rolling restart of all pods.
    pub overcommit: bool,
    /// The CPU limit of every container that has no limit of its own, such as `2`. Set it if a ResourceQuota or a policy
    /// requires CPU limits. A container that requests more is limited to its request. By default, containers have no
    /// CPU limit. Changing it triggers a rolling restart of all pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub default_cpu_limit: Option<Quantity>,
    /// The largest failure that the shop must survive: `Node` or `Zone`. With `Zone`, the scheduler must spread the pods
    /// of each component over the zones, synchronous standbys and Redis replicas are chosen in another zone than their
    /// primary, and the `Redundant` condition checks the result. It requires at least three zones, and the label
    /// `topology.kubernetes.io/zone` on the nodes. Defaults to `Node`. Changing it triggers a rolling update of the
    /// stateless pods. Datastores are not restarted, and their volumes stay in their zones.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failure_domain: Option<FailureDomain>,
    /// Adds a standby region, to which all databases replicate and to which the shop can be evacuated or failed over.
    /// Apply the same manifest to the clusters of both regions. By default, the shop runs in one region. Adding it to a
    /// running shop restarts no pods. It can be removed only in the active region.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub multi_region: Option<MultiRegion>,
    /// The user and group IDs of all pods. They own the files on the volumes, so they cannot be changed once the
    /// shop's pods have run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pod_security: Option<PodSecurity>,
    /// Scheduling constraints, labels and annotations for all pods of the shop. By default, pods can run on any node.
    /// Each component also has a `pods` field, which is merged with this one and takes precedence. Changing it triggers
    /// a rolling restart of all pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pods: Option<Pods>,
    #[serde(flatten)]
    pub service_metadata: ServiceMetadata,
    /// Configures the PostgreSQL databases: `catalog`, `orders` (sharded by customer), `payments` and, optionally,
    /// `inventory` and `content` (both sharded by product) and `analytics`.
    pub postgres: Postgres,
    /// Configures Redis, which caches the product catalogue.
    pub redis: Redis,
    /// Configures RabbitMQ, the message broker that delivers events from the services to their workers.
    pub rabbitmq: RabbitMq,
    /// Enables Kafka, the event stream that recommendations learn from and that your own systems can subscribe to. Set
    /// it to `{}` to use the default settings. By default, Kafka is not deployed. Adding or removing it triggers a
    /// rolling update of the services. Its volumes are retained when it is removed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kafka: Option<Kafka>,
    /// Enables OpenSearch as the product search engine. It requires `kafka`. Set it to `{}` to use the default
    /// settings. By default, OpenSearch is not deployed and searches run in PostgreSQL. Adding or removing it triggers
    /// a rolling update of the `product` service.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub opensearch: Option<OpenSearch>,
    /// Configures the gateway, which is the public entry point of the shop.
    pub gateway: Gateway,
    /// Enables the web storefront and its back office, which the gateway serves. Set it to `{}` to use the default
    /// settings. By default, the shop serves only its API. Changing it does not restart any pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub storefront: Option<Storefront>,
    /// The SMTP server that sends email to customers. If unset, messages are stored and marked as not sent. Changing it
    /// triggers a rolling update of the `user` service.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub email: Option<Email>,
    /// The payment provider. Defaults to the test provider, which charges no money, so every order is free. Changing it
    /// triggers a rolling update of the `payment` service, and changing the provider also of the `order` service.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub payment: Option<Payment>,
    /// An OpenID Connect provider through which staff log in. By default, none is used. Changing it triggers a rolling
    /// update of the `user` service.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub staff_login: Option<StaffLogin>,
    /// The rules for staff logins and sessions. Changing them triggers a rolling update of the `user` service.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub staff: Option<Staff>,
    /// What the shop retains when a customer's account is erased. Changing it triggers a rolling update of the `order`
    /// service.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub erasure: Option<Erasure>,
    /// The merchant's endpoints that are notified of orders, returns, refunds and disputes. At most 8 are allowed, and
    /// there are none by default. Changing the list triggers a rolling update of the `user` service.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8), extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub webhooks: Vec<EventWebhook>,
    /// The maximum number of orders that the `reconciliation` service repairs per hour, from 0 to 60000. Further
    /// repairs wait, and an alert fires. With 0, the service only reports inconsistencies. Defaults to 100. Changing it
    /// replaces the pods of that service.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(0, 60000)]))]
    pub repairs_per_hour: Option<u16>,
    /// Enables S3-compatible object storage for files. By default, the shop has no object store. Unless `external` is
    /// set, the shop runs its own server at `https://<shop>-storage:7070` inside the cluster, with path-style
    /// addressing and the region `us-east-1`. That server uses `http` if `spec.tls` is disabled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub storage: Option<ObjectStorage>,
    /// Enables encrypted backups and WAL archiving for all databases, with a restore point for the whole shop every two
    /// minutes. By default, no backups are taken. Adding or removing this field, or changing one of its Secret
    /// references, triggers a rolling restart of the databases.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backup: Option<Backup>,
    /// Initializes a new shop from a restore point in the backups of another or an earlier shop. Those backups are only
    /// read. By default, a new shop starts empty. The shop must have as many shards of each database as the restore
    /// point. The field can be removed once the shop is ready, which triggers a rolling restart of the databases.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub restore_from: Option<RestoreFrom>,
    /// Configures the collection of metrics, logs and traces, and alerting. By default, nothing is collected. Requests
    /// never wait for these components, and changes in this section do not restart any datastore.
    pub observability: Observability,
    /// Controls which clients can connect to the pods of the shop. By default, each component accepts connections only
    /// from the components that need it. Changing it does not restart any pods.
    pub network_policy: NetworkPolicy,
    /// Configures mutual TLS (mTLS) between the components of the shop. It is enabled by default.
    pub tls: Tls,
    /// Policies for failover, rate limiting, calls to services, graceful degradation and autoscaling. By default,
    /// databases fail over automatically within a few seconds. Changing a policy does not restart any pods.
    pub policies: Policies,
    /// Settings for built-in services and definitions of custom services, keyed by name, with at most 32 entries. The
    /// built-in services are `user`, `product`, `order`, `inventory`, `payment`, `recommendation` and `reconciliation`;
    /// they run whether or not they are listed. Any other name defines a custom service, which requires `image` and
    /// `port`.
    #[schemars(extend("maxProperties" = 32))]
    #[schemars(extend("x-kubernetes-validations" = [rule::custom_services_are_complete(), rule::built_in_services_keep_their_port()]))]
    pub services: BTreeMap<String, Service>,
    /// The periods in which the shop may be upgraded to a new operator release, and in which datastore pods may be
    /// restarted to apply a changed pod template. At most 16 are allowed. By default, maintenance can happen at any
    /// time. Outside the windows, failures are still repaired and spec changes still take effect immediately, except on
    /// running datastores. Changing the list does not restart any pods.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    pub maintenance_windows: Vec<MaintenanceWindow>,
    /// If true, every workload is scaled to zero and all data is retained. Setting it back to false starts the pods
    /// again. Defaults to false.
    pub suspend: bool,
    /// If true, requests to delete this ShopDeployment are rejected. Volumes are retained on deletion regardless of
    /// this setting. Defaults to true. Changing it does not restart any pods.
    pub deletion_protection: bool,
    /// The operator installation that manages this shop, given as the namespace and name of its Lease, such as
    /// `shop-system/shop-operator`. Defaults to the first installation that sees the shop, which is reported in
    /// `status.managedBy`. Changing it hands the shop over to another installation, and restarts the pods for which
    /// that installation has different images.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 3, max = 317), regex(pattern = r"^[a-z0-9-]+/[a-z0-9.-]+$"))]
    pub managed_by: Option<String>,
}

impl ShopDeploymentSpec {
    pub fn spans_zones(&self) -> bool {
        self.failure_domain == Some(FailureDomain::Zone)
    }

    /// The payment settings, if the provider is Stripe.
    pub fn stripe(&self) -> Option<&Payment> {
        self.payment
            .as_ref()
            .filter(|it| it.provider == PaymentProvider::Stripe)
    }

    /// Whether the spec shows that customers pay with test cards, so that no money is charged.
    pub fn takes_test_payments(&self) -> bool {
        let is_test_key = |key: &str| key.starts_with("pk_test_");
        self.stripe()
            .is_none_or(|stripe| stripe.publishable_key.as_deref().is_some_and(is_test_key))
    }

    /// Those of all datastores.
    fn volumes_mut(&mut self) -> impl Iterator<Item = &mut Storage> {
        let own_store = self.storage.as_mut().map(|store| &mut store.volume);
        let volumes = [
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
            .chain(self.opensearch.iter_mut().map(|it| &mut it.members));
        volumes
            .into_iter()
            .chain(self.postgres.databases_mut().map(|it| &mut it.storage))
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
            .chain(self.opensearch.iter_mut().map(|it| &mut it.members))
        {
            (it.nodes, it.service_metadata) = Default::default();
        }
        if let Some(it) = &mut self.backup {
            (it.full_schedule, it.incremental_schedule, it.retention_days) = Default::default();
            (it.repository.path, it.key_is_kept_elsewhere, it.restore_to) = Default::default();
            it.repository.parallelism = None;
        }
        if let Some(it) = &mut self.restore_from {
            it.repository.parallelism = None;
        }
        (self.policies.failover, self.policies.autoscaling) = Default::default();
        self.audience.growth_percent_per_year = None;
        (self.gateway.tls.secret_ref, self.gateway.tls.issuer_ref) = (None, None);
        self.gateway.load_balancer_source_ranges = None;
        let Self { postgres, redis, .. } = self;
        for database in postgres.databases_mut() {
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
            default_cpu_limit: None,
            failure_domain: None,
            multi_region: None,
            pod_security: None,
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
            staff: None,
            erasure: None,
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
    /// The number of people who visit the shop per day, such as `250000` or `250k`, up to `1G`. It selects the size of
    /// the shop. Defaults to `100k`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::at_most(Audience::MOST_USERS)]))]
    pub daily_active_users: Option<Count>,
    /// The number of API requests in the busiest second, up to `1M`. Defaults to 7 per 10,000 daily active users. A
    /// value above one hundredth of the daily active users raises the size of the shop.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::at_most(Audience::MOST_REQUESTS)]))]
    pub peak_requests_per_second: Option<Count>,
    /// The number of orders placed per day, up to `100M`. It determines most of the CPU and volume sizes. Defaults to
    /// 3% of the daily active users. A value above the number of daily active users raises the size of the shop.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::at_most(Audience::MOST_ORDERS)]))]
    pub orders_per_day: Option<Count>,
    /// The number of products in the catalogue, up to `2G`. It determines the size of the cache and of the `catalog`
    /// volumes. Defaults to one tenth of the daily active users.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::at_most(Audience::MOST_PRODUCTS)]))]
    pub products: Option<Count>,
    /// The expected growth of requests and orders over the next year, in percent, from 0 to 1000. It is used to size
    /// volumes and to predict when a component will become too small. Defaults to 0. The other audience fields describe
    /// the current load and should be kept up to date.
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
