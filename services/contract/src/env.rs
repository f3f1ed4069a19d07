//! The environment of a service's process: every name the operator sets and a service reads.

/// The shop's name, for logs and metrics.
pub const SHOP: &str = "SHOP_NAME";
/// The pod's name, for spans. Set by the container runtime.
pub const POD: &str = "HOSTNAME";
/// Address the API listens on; default `[::]:8080`, which is every address, IPv4 too.
pub const LISTEN: &str = "SHOP_LISTEN";
/// Address of health and metrics; default `[::]:8081`.
pub const LISTEN_ADMIN: &str = "SHOP_LISTEN_ADMIN";
/// The container's CPU request in millicores, which determines the number of threads; default one thread per core.
pub const CPU_REQUEST: &str = "SHOP_CPU_REQUEST";
/// The UDP address on which a worker receives wake-up calls; default `[::]:8083`.
pub const LISTEN_WAKE: &str = "SHOP_LISTEN_WAKE";
/// The workers of this process's service, as `host:port` entries separated by commas. A name can resolve to many workers.
/// Without this variable, workers poll for the work that other processes write.
pub const WORKERS: &str = "SHOP_WORKERS";
/// The folder with its certificate, see [`crate::tls`]; without it the process serves and calls in clear text.
pub const TLS: &str = "SHOP_TLS";
/// Path of the mounted shard map.
pub const SHARD_MAP: &str = "SHOP_SHARD_MAP";
/// The `orders` database: role and password, the same in every shard.
pub const ORDERS_USER: &str = "SHOP_ORDERS_USER";
pub const ORDERS_PASSWORD: &str = "SHOP_ORDERS_PASSWORD";
/// The `catalog` database: its pooler, and its primary for migrations.
pub const CATALOG_HOST: &str = "SHOP_CATALOG_HOST";
pub const CATALOG_PORT: &str = "SHOP_CATALOG_PORT";
pub const CATALOG_PRIMARY_HOST: &str = "SHOP_CATALOG_PRIMARY_HOST";
pub const CATALOG_PRIMARY_PORT: &str = "SHOP_CATALOG_PRIMARY_PORT";
pub const CATALOG_USER: &str = "SHOP_CATALOG_USER";
pub const CATALOG_PASSWORD: &str = "SHOP_CATALOG_PASSWORD";
/// The names of the databases on external servers; default `catalog`, `orders` and `payments`.
pub const CATALOG_DATABASE: &str = "SHOP_CATALOG_DATABASE";
pub const ORDERS_DATABASE: &str = "SHOP_ORDERS_DATABASE";
pub const PAYMENTS_DATABASE: &str = "SHOP_PAYMENTS_DATABASE";
/// The catalogue's replicas, for reads that may lag; unset where there is none.
pub const CATALOG_REPLICA_HOST: &str = "SHOP_CATALOG_REPLICA_HOST";
pub const CATALOG_REPLICA_PORT: &str = "SHOP_CATALOG_REPLICA_PORT";
/// The `payments` database: its pooler, and its primary for migrations.
pub const PAYMENTS_HOST: &str = "SHOP_PAYMENTS_HOST";
pub const PAYMENTS_PORT: &str = "SHOP_PAYMENTS_PORT";
pub const PAYMENTS_PRIMARY_HOST: &str = "SHOP_PAYMENTS_PRIMARY_HOST";
pub const PAYMENTS_PRIMARY_PORT: &str = "SHOP_PAYMENTS_PRIMARY_PORT";
pub const PAYMENTS_USER: &str = "SHOP_PAYMENTS_USER";
pub const PAYMENTS_PASSWORD: &str = "SHOP_PAYMENTS_PASSWORD";
/// Set if payments are to be stored in the shards of `orders`: [`TRANSFER_PREPARE`] or [`TRANSFER_START`].
pub const PAYMENT_TRANSFER: &str = "SHOP_PAYMENT_TRANSFER";
/// The `inventory` database: its shard map as JSON, and the role and password of every shard.
pub const INVENTORY_SHARDS: &str = "SHOP_INVENTORY_SHARDS";
pub const INVENTORY_USER: &str = "SHOP_INVENTORY_USER";
pub const INVENTORY_PASSWORD: &str = "SHOP_INVENTORY_PASSWORD";
/// With that database: [`TRANSFER_PREPARE`], which is the default, or [`TRANSFER_START`].
pub const STOCK_TRANSFER: &str = "SHOP_STOCK_TRANSFER";
/// The `content` database: its shard map as JSON, and the role and password of every shard.
pub const CONTENT_SHARDS: &str = "SHOP_CONTENT_SHARDS";
pub const CONTENT_USER: &str = "SHOP_CONTENT_USER";
pub const CONTENT_PASSWORD: &str = "SHOP_CONTENT_PASSWORD";
/// With that database: [`TRANSFER_PREPARE`], which is the default, or [`TRANSFER_START`].
pub const CONTENT_TRANSFER: &str = "SHOP_CONTENT_TRANSFER";
/// The `analytics` database: its pooler, and its primary for migrations.
pub const ANALYTICS_HOST: &str = "SHOP_ANALYTICS_HOST";
pub const ANALYTICS_PORT: &str = "SHOP_ANALYTICS_PORT";
pub const ANALYTICS_PRIMARY_HOST: &str = "SHOP_ANALYTICS_PRIMARY_HOST";
pub const ANALYTICS_PRIMARY_PORT: &str = "SHOP_ANALYTICS_PRIMARY_PORT";
pub const ANALYTICS_USER: &str = "SHOP_ANALYTICS_USER";
pub const ANALYTICS_PASSWORD: &str = "SHOP_ANALYTICS_PASSWORD";
/// With that database: [`TRANSFER_PREPARE`], which is the default, or [`TRANSFER_START`].
pub const ANALYTICS_TRANSFER: &str = "SHOP_ANALYTICS_TRANSFER";
/// The standbys that reconciliation reads, as `host:port`; unset where it reads the primaries. In the host of a database with
/// shards, [`SHARD_PLACEHOLDER`] stands for the index of the shard, so that resharding does not change the value.
pub const ORDERS_STANDBYS: &str = "SHOP_ORDERS_STANDBYS";
pub const PAYMENTS_STANDBYS: &str = "SHOP_PAYMENTS_STANDBYS";
pub const INVENTORY_STANDBYS: &str = "SHOP_INVENTORY_STANDBYS";
pub const SHARD_PLACEHOLDER: &str = "{shard}";
/// Redis: `host:port`, comma-separated seeds; `cluster` or `single`.
pub const REDIS_ADDRESSES: &str = "SHOP_REDIS_ADDRESSES";
pub const REDIS_MODE: &str = "SHOP_REDIS_MODE";
pub const REDIS_USER: &str = "SHOP_REDIS_USER";
pub const REDIS_PASSWORD: &str = "SHOP_REDIS_PASSWORD";
/// The text before each key; default `shop:`.
pub const REDIS_PREFIX: &str = "SHOP_REDIS_PREFIX";
/// RabbitMQ: `host:port`, comma-separated; the services' own virtual host.
pub const RABBITMQ_ADDRESSES: &str = "SHOP_RABBITMQ_ADDRESSES";
pub const RABBITMQ_VHOST: &str = "SHOP_RABBITMQ_VHOST";
pub const RABBITMQ_USER: &str = "SHOP_RABBITMQ_USER";
pub const RABBITMQ_PASSWORD: &str = "SHOP_RABBITMQ_PASSWORD";
/// Kafka: `host:port`, comma-separated; unset where the shop has no event stream.
pub const KAFKA_ADDRESSES: &str = "SHOP_KAFKA_ADDRESSES";
pub const KAFKA_USER: &str = "SHOP_KAFKA_USER";
pub const KAFKA_PASSWORD: &str = "SHOP_KAFKA_PASSWORD";
/// One of [`crate::stream::SASL_MECHANISMS`].
pub const KAFKA_MECHANISM: &str = "SHOP_KAFKA_MECHANISM";
/// The text before each topic name; default none.
pub const KAFKA_PREFIX: &str = "SHOP_KAFKA_PREFIX";
/// The partitions of each topic; default [`crate::stream::PARTITIONS`].
pub const KAFKA_PARTITIONS: &str = "SHOP_KAFKA_PARTITIONS";
/// OpenSearch: a base URL; unset where PostgreSQL searches.
pub const SEARCH_URL: &str = "SHOP_SEARCH_URL";
/// For basic authentication at an external OpenSearch.
pub const SEARCH_USER: &str = "SHOP_SEARCH_USER";
pub const SEARCH_PASSWORD: &str = "SHOP_SEARCH_PASSWORD";
/// The text before each index name; default none.
pub const SEARCH_PREFIX: &str = "SHOP_SEARCH_PREFIX";
/// Where `order` reads products: a base URL.
pub const PRODUCT_URL: &str = "SHOP_PRODUCT_URL";
/// Where `order` reserves stock: a base URL.
pub const INVENTORY_URL: &str = "SHOP_INVENTORY_URL";
/// The key (HMAC-SHA-256) the payment provider signs its webhooks with. One in each line: all are accepted, the first signs.
pub const WEBHOOK_SECRET: &str = "SHOP_WEBHOOK_SECRET";
/// Stripe; without a URL everybody pays at the test provider.
pub const STRIPE_URL: &str = "SHOP_STRIPE_URL";
pub const STRIPE_KEY: &str = "SHOP_STRIPE_KEY";
pub const STRIPE_WEBHOOK_SECRET: &str = "SHOP_STRIPE_WEBHOOK_SECRET";
/// The calls per second that all payment workers together may make to Stripe; default 100.
pub const STRIPE_RATE: &str = "SHOP_STRIPE_RATE";
/// `spec.payment.publishableKey`, whose mode (test or live) must be that of the secret key.
pub const STRIPE_PUBLISHABLE_KEY: &str = "SHOP_STRIPE_PUBLISHABLE_KEY";
/// `stripe` if customers pay there, so that `order` refuses a total that Stripe cannot charge.
pub const PAYMENT_PROVIDER: &str = "SHOP_PAYMENT_PROVIDER";
/// For how many days after a paid order the details of its buyer outlive the erasure of the account; default 180.
pub const EVIDENCE_DAYS: &str = "SHOP_EVIDENCE_DAYS";
/// Without it the shop takes no pictures. Its store: a base URL, and `true` for the shop's own; PEM of further authorities.
pub const PICTURE_BUCKET: &str = "SHOP_PICTURE_BUCKET";
pub const STORAGE_URL: &str = "SHOP_STORAGE_URL";
pub const STORAGE_IS_OWN: &str = "SHOP_STORAGE_IS_OWN";
pub const STORAGE_AUTHORITY: &str = "SHOP_STORAGE_AUTHORITY";
pub const STORAGE_REGION: &str = "SHOP_STORAGE_REGION";
pub const STORAGE_ACCESS_KEY: &str = "SHOP_STORAGE_ACCESS_KEY";
pub const STORAGE_SECRET_KEY: &str = "SHOP_STORAGE_SECRET_KEY";
/// `true` if requests name the bucket in the host name instead of the path.
pub const STORAGE_VIRTUAL_HOST: &str = "SHOP_STORAGE_VIRTUAL_HOST";
/// `true` if the pod's ServiceAccount token is exchanged for temporary credentials.
pub const STORAGE_WORKLOAD_IDENTITY: &str = "SHOP_STORAGE_WORKLOAD_IDENTITY";
/// Set in a copy that was restored for a rehearsal.
pub const REHEARSAL: &str = "SHOP_REHEARSAL";
/// `spec.staffLogin` as JSON, and what its Secret has.
pub const OIDC: &str = "SHOP_OIDC";
pub const OIDC_SECRET: &str = "SHOP_OIDC_SECRET";
pub const OIDC_AUTHORITY: &str = "SHOP_OIDC_AUTHORITY";
/// `spec.staff` as JSON.
pub const STAFF: &str = "SHOP_STAFF";
/// `spec.webhooks` as JSON. The secret of the first is in `SHOP_WEBHOOKS_0`, and so on.
pub const WEBHOOKS: &str = "SHOP_WEBHOOKS";
/// Orders that reconciliation may repair in an hour; default 100.
pub const REPAIRS_PER_HOUR: &str = "SHOP_REPAIRS_PER_HOUR";
/// The mail server. Without a host, mails are kept and marked as not sent.
pub const SMTP_HOST: &str = "SHOP_SMTP_HOST";
pub const SMTP_PORT: &str = "SHOP_SMTP_PORT";
/// `none`, `starttls` or `tls`.
pub const SMTP_TLS: &str = "SHOP_SMTP_TLS";
pub const SMTP_USER: &str = "SHOP_SMTP_USER";
pub const SMTP_PASSWORD: &str = "SHOP_SMTP_PASSWORD";
pub const SMTP_FROM: &str = "SHOP_SMTP_FROM";
/// The messages per second, and the connections, that each process may use at the mail server.
pub const SMTP_RATE: &str = "SHOP_SMTP_RATE";
pub const SMTP_CONNECTIONS: &str = "SHOP_SMTP_CONNECTIONS";
/// PEM certificates of an authority of one's own that signed the mail server's.
pub const SMTP_AUTHORITY: &str = "SHOP_SMTP_AUTHORITY";
/// Where links in mails lead: a base URL. Without it mails show tokens.
pub const STOREFRONT_URL: &str = "SHOP_STOREFRONT_URL";
/// Ed25519: the 32-byte seed (base64) that signs access tokens; only `user` has it.
pub const TOKEN_SEED: &str = "SHOP_TOKEN_SEED";
/// Ed25519: the public keys (base64) that check them, comma-separated: a new key is added to every verifier before it
/// signs, and an old one stays until its last token has ended.
pub const TOKEN_PUBLIC_KEY: &str = "SHOP_TOKEN_PUBLIC_KEY";
/// Tokens that were issued earlier have ended; seconds since 1970, default 0.
pub const TOKENS_SINCE: &str = "SHOP_TOKENS_SINCE";
/// The value of [`crate::probe::SYNTHETIC_HEADER`] that proves a request comes from the operator. One in each line.
pub const SYNTHETIC_KEY: &str = "SHOP_SYNTHETIC_KEY";
/// Connections one process may hold to each shard and to the catalogue.
pub const POOL_SIZE: &str = "SHOP_POOL_SIZE";
/// With `true`, nothing leaves a database before the standby region has it; default `false`.
pub const REPLICATION_BARRIER: &str = "SHOP_REPLICATION_BARRIER";
/// With `true`, a process also starts on the databases of a standby region, and its workers wait for their promotion;
/// default `false`.
pub const SERVING_STANDBY: &str = "SHOP_SERVING_STANDBY";
/// Log filter, as `tracing` reads it; default `info`. Set in the spec of a shop, not by the operator.
pub const LOG: &str = "RUST_LOG";
/// Base URL to which spans are sent by OTLP/HTTP; without it nothing is traced.
pub const OTLP_ENDPOINT: &str = "OTEL_EXPORTER_OTLP_ENDPOINT";

/// The variable that is set only if this datastore, such as `orders` or `redis`, is external. Its value is [`PLAINTEXT`],
/// or the path of the CA certificates for TLS. If that file does not exist, the public CAs are trusted.
pub fn external(datastore: &str) -> String {
    format!("SHOP_EXTERNAL_{}", datastore.to_uppercase())
}

/// See [`external`].
pub const PLAINTEXT: &str = "plaintext";

/// The process can reach the shards, and uses them as soon as another process has started the transfer.
pub const TRANSFER_PREPARE: &str = "prepare";
/// Every process that uses the data has been prepared, so a worker may start the transfer.
pub const TRANSFER_START: &str = "start";
