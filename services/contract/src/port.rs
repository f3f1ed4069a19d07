//! Ports, each named once.

/// A service's API.
pub const SERVICE: u16 = 8080;
/// A service's health and metrics; never behind the gateway.
pub const SERVICE_ADMIN: u16 = 8081;
/// The UDP port on which a worker receives wake-up calls from the other pods of its service.
pub const WAKE: u16 = 8083;
/// The gateway's listeners.
pub const GATEWAY: u16 = 8080;
pub const GATEWAY_TLS: u16 = 8443;
/// Where gateways count requests for each other.
pub const GATEWAY_RATE_LIMIT: u16 = 8082;
/// Where the gateway takes the requests that the other region's gateway has forwarded.
pub const GATEWAY_REGION: u16 = 8084;
/// Envoy's own admin interface and the agent beside it, inside the pod only.
pub const GATEWAY_ADMIN: u16 = 9901;
pub const GATEWAY_AGENT: u16 = 9902;
/// The edge cache, and where it takes its misses back to Envoy: inside the pod only, and as in `images/gateway`.
pub const GATEWAY_EDGE: u16 = 9903;
pub const GATEWAY_ORIGIN: u16 = 9904;
/// Where the agent serves the storefront, inside the pod only.
pub const GATEWAY_FILES: u16 = 9905;
pub const POSTGRES: u16 = 5432;
pub const PATRONI: u16 = 8008;
pub const PGBOUNCER: u16 = 6432;
pub const REDIS: u16 = 6379;
pub const REDIS_BUS: u16 = 16379;
pub const AMQP: u16 = 5672;
pub const AMQP_TLS: u16 = 5671;
pub const RABBITMQ_MANAGEMENT: u16 = 15672;
pub const RABBITMQ_MANAGEMENT_TLS: u16 = 15671;
pub const RABBITMQ_METRICS: u16 = 15692;
/// Erlang's port mapper and the port between RabbitMQ nodes.
pub const RABBITMQ_EPMD: u16 = 4369;
pub const RABBITMQ_CLUSTER: u16 = 25672;
/// For services, among its members (two), and for subscribers: as in `images/kafka`.
pub const KAFKA: u16 = 9092;
pub const KAFKA_CONTROLLER: u16 = 9093;
pub const KAFKA_REPLICATION: u16 = 9094;
pub const KAFKA_SUBSCRIBERS: u16 = 9095;
/// OpenSearch's API, and the port between its members.
pub const SEARCH: u16 = 9200;
pub const SEARCH_TRANSPORT: u16 = 9300;
/// The object store's S3 API.
pub const STORAGE: u16 = 7070;
/// Where a pod tells the free space of its volume, if its server does not.
pub const FREE_SPACE: u16 = 7071;
/// The region link's ports for the other region, for this region's standby leaders, and for the operator.
pub const LINK_PEER: u16 = 7443;
pub const LINK_REPLICATION: u16 = 7432;
pub const LINK_CONTROL: u16 = 7444;
/// The region link's port for the requests that this region's gateway forwards.
pub const LINK_GATEWAY: u16 = 7480;
/// The operator's health and metrics.
pub const OPERATOR_ADMIN: u16 = 8080;
/// Where the collector takes spans; its health and metrics are at [`SERVICE_ADMIN`].
pub const OTLP_HTTP: u16 = 4318;
pub const VICTORIA_METRICS: u16 = 8428;
pub const VMALERT: u16 = 8880;
pub const VICTORIA_LOGS: u16 = 9428;
pub const ALERTMANAGER: u16 = 9093;
