//! The product service with a database of its own, with Redis or without. Requests go to the router directly.

use axum::Router;
use axum::body::Body;
use axum::http::Request;
use prometheus::Registry;
use serde_json::{Value, json};
use shop_contract::api::Role;
use shop_kit_config::{HostPort, Secret};
use shop_kit_http::HttpLayer;
use shop_kit_postgres::{DatabaseSettings, Pool, Reads};
use shop_kit_telemetry::Metrics;
use shop_kit_testbed::Redis;
use shop_kit_testshards::OneDatabase;
pub use shop_kit_testshards::TIMEOUT;
use shop_kit_token::{Claims, Signer, now};
use shop_product::cache::{Cache, CacheMetrics, Entry, Kind, RedisCache};
use shop_product::config::{ApiConfig, RedisSettings, Storage};
use shop_product::content::Content;
use shop_product::offer_source::{Limits, OfferSource};
use shop_product::router::{AppState, router};
use shop_product::search::PostgresSearch;
use shop_product::search::engine::{Client, Engine};
use shop_product::{MIGRATIONS_TABLE, migrator};
use std::sync::Arc;
use std::time::Duration;
use tokio_util::sync::CancellationToken;
use tower::ServiceExt;
use uuid::Uuid;

pub const TIER: &str = "postgres/catalog";
/// Of each pool.
const CONNECTIONS: u32 = 4;

pub struct Catalogue {
    pub app: Router,
    signer: Signer,
    pub merchant: Uuid,
    pub pool: Pool,
    pub content: Content,
    pub redis: RedisCache,
    pub cache: Cache,
    pub registry: Registry,
}

#[derive(Debug)]
pub struct Answer {
    pub status: u16,
    pub body: Value,
    pub text: String,
    pub location: Option<String>,
    pub replayed: bool,
    pub headers: axum::http::HeaderMap,
}

impl Catalogue {
    pub async fn start(redis: &HostPort, password: &str) -> Self {
        Self::start_with(redis, password, false, None).await
    }

    pub async fn start_with(redis: &HostPort, password: &str, cluster: bool, replica: Option<Pool>) -> Self {
        Self::assemble(redis, password, cluster, replica, None).await
    }

    /// Uncached, with a search engine at this address.
    pub async fn with_engine(url: &str) -> Self {
        Self::assemble(&nowhere(), "none", false, None, Some(Client::new(url, None).unwrap())).await
    }

    async fn assemble(
        redis: &HostPort,
        password: &str,
        cluster: bool,
        replica: Option<Pool>,
        engine: Option<Client>,
    ) -> Self {
        let pool = database().await;
        let settings = RedisSettings {
            prefix: "shop:".into(),
            tls: None,
            addresses: vec![redis.clone()],
            cluster,
            user: "shop".to_owned(),
            password: Secret::new(password),
        };
        let redis = RedisCache::start_with(settings, Duration::from_secs(20), CancellationToken::new());
        let mut layer = HttpLayer::new("product", Metrics::new("product").unwrap());
        layer.deadline = TIMEOUT;
        let registry = Registry::new();
        let reads = Reads::new(pool.clone(), replica);
        let signer = Signer::from_seed("AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=").unwrap();
        let search = Arc::new(PostgresSearch::new(reads.clone(), CONNECTIONS));
        let state = AppState {
            catalog: pool.clone(),
            reads,
            content: Content::default(),
            offers: OfferSource::new(pool.clone(), None, Limits::default(), &registry).unwrap(),
            cache: Cache::new(Some(redis.clone()), CacheMetrics::new(&registry).unwrap()),
            engine: engine.map(|client| Arc::new(Engine::new(client, search.clone(), &registry).unwrap())),
            search,
            changes: Default::default(),
            pictures: None,
            verifier: signer.verifier(),
            uncached: Arc::new(tokio::sync::Semaphore::new(2)),
            stop: CancellationToken::new(),
        };
        Self {
            cache: state.cache.clone(),
            app: layer.wrap(router(state)),
            signer,
            merchant: Uuid::now_v7(),
            pool,
            content: Content::default(),
            redis,
            registry,
        }
    }

    /// Started as in a pod, with this database and without Redis.
    pub async fn on(catalog: DatabaseSettings, stop: CancellationToken) -> Self {
        Self::on_storage(Storage { catalog, content: None }, stop).await
    }

    pub async fn on_storage(storage: Storage, stop: CancellationToken) -> Self {
        let mut this = Self::uncached().await;
        (this.pool, this.registry) = (storage.catalog.pool(), Registry::new());
        this.content = Content::open(storage.content.as_ref());
        let config = ApiConfig {
            storage,
            redis: None,
            pictures: None,
            search: None,
            verifier: this.signer.verifier(),
        };
        let routes = shop_product::start::api(config, &this.registry, stop).await.unwrap();
        let mut layer = HttpLayer::new("product", Metrics::new("product").unwrap());
        layer.deadline = TIMEOUT;
        this.app = layer.wrap(routes);
        this
    }

    /// With Redis. The tests share its server: each has products of its own, but the keys of lists may be the same, so most
    /// tests of lists use `uncached`.
    pub async fn cached() -> Self {
        let server = Redis::shared().await.unwrap();
        let at = HostPort {
            host: server.host(),
            port: server.port(),
        };
        let this = Self::start(&at, server.password()).await;
        until("Redis is in use", || this.redis.is_connected()).await;
        this
    }

    /// With a Redis that does not answer.
    pub async fn uncached() -> Self {
        Self::start(&nowhere(), "none").await
    }

    pub async fn get(&self, path: &str) -> (u16, Value) {
        let answer = self.ask("GET", path, None, None, &[]).await;
        (answer.status, answer.body)
    }

    /// As a merchant.
    pub async fn send(&self, method: &str, path: &str, body: Value) -> Answer {
        self.ask(method, path, Some(Role::Merchant), Some(body), &[]).await
    }

    /// With a role, or without a token.
    pub async fn ask(
        &self,
        method: &str,
        path: &str,
        role: Option<Role>,
        body: Option<Value>,
        headers: &[(&str, &str)],
    ) -> Answer {
        let mut request = Request::builder().method(method).uri(path);
        if let Some(role) = role {
            request = request.header("authorization", format!("Bearer {}", self.token(role)));
        }
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        let request = match body {
            Some(body) => request
                .header("content-type", "application/json")
                .body(Body::from(body.to_string())),
            None => request.body(Body::empty()),
        };
        self.answer(request.unwrap()).await
    }

    /// A file of products, as a merchant.
    pub async fn upload(&self, query: &str, file: impl Into<Body>) -> Answer {
        self.send_file("POST", &format!("/api/v1/products/imports?{query}"), file)
            .await
    }

    pub async fn send_file(&self, method: &str, path: &str, file: impl Into<Body>) -> Answer {
        let request = Request::builder()
            .method(method)
            .uri(path)
            .header("authorization", format!("Bearer {}", self.token(Role::Merchant)))
            .header("content-type", "text/csv");
        self.answer(request.body(file.into()).unwrap()).await
    }

    async fn answer(&self, request: Request<Body>) -> Answer {
        let response = self.app.clone().oneshot(request).await.unwrap();
        let (parts, body) = response.into_parts();
        let status = parts.status.as_u16();
        let header = |name: &str| {
            let value = parts.headers.get(name)?;
            Some(value.to_str().unwrap().to_owned())
        };
        let (location, replayed) = (header("location"), header("idempotency-replayed").is_some());
        let bytes = axum::body::to_bytes(body, 1 << 20).await.unwrap();
        Answer {
            status,
            body: serde_json::from_slice(&bytes).unwrap_or(Value::Null),
            text: String::from_utf8_lossy(&bytes).into_owned(),
            location,
            replayed,
            headers: parts.headers,
        }
    }

    /// Creates a product and returns its id.
    pub async fn create(&self, change: Value) -> Uuid {
        let mut new = json!({"name": "Kettle", "description": "Boils.", "price_minor": 100, "currency": "EUR"});
        for (key, value) in change.as_object().unwrap() {
            new[key] = value.clone();
        }
        let created = self.send("POST", "/api/v1/products", new).await;
        assert_eq!(created.status, 201, "{created:?}");
        created.body["id"].as_str().unwrap().parse().unwrap()
    }

    /// Without the service, so without an event and the cache.
    pub async fn insert(&self, id: Uuid, name: &str) {
        insert(&self.pool, id, name).await;
    }

    /// A product's entry in Redis.
    pub async fn cached_entry(&self, id: Uuid) -> Option<Entry> {
        self.cache.get_many(Kind::Product, &[id.to_string()]).await.remove(0)
    }

    /// A counter of this service, 0 when it was never raised.
    pub fn counter(&self, name: &str, labels: &[(&str, &str)]) -> f64 {
        let families = self.registry.gather();
        let metrics = families.iter().filter(|family| family.name() == name);
        let mut metrics = metrics.flat_map(|family| family.get_metric());
        let found = metrics.find(|metric| {
            let has = |(name, value): &(&str, &str)| {
                let mut pairs = metric.get_label().iter();
                pairs.any(|pair| pair.name() == *name && pair.value() == *value)
            };
            labels.iter().all(has)
        });
        found.map_or(0.0, |metric| metric.get_counter().get_value())
    }

    fn token(&self, role: Role) -> String {
        self.signer
            .sign(&Claims::new(self.merchant, false, now()).with_role(role))
    }
}

/// Nothing listens there.
pub fn nowhere() -> HostPort {
    HostPort {
        host: "127.0.0.1".to_owned(),
        port: 1,
    }
}

pub async fn database() -> Pool {
    let migrations: (fn() -> sqlx::migrate::Migrator, &'static str) = (migrator, MIGRATIONS_TABLE);
    // Twice: the second time there is nothing to do.
    let mut database = OneDatabase::start(&[migrations, migrations]).await.unwrap();
    database.timeouts.connections = CONNECTIONS;
    database.pool(TIER)
}

pub async fn insert(pool: &Pool, id: Uuid, name: &str) {
    sqlx::query(
        "insert into products (id, name, description, price_minor, currency) values ($1, $2, 'text', 100, 'EUR')",
    )
    .bind(id)
    .bind(name)
    .execute(pool.executor())
    .await
    .unwrap();
}

pub async fn until(what: &str, holds: impl Fn() -> bool) {
    let begun = std::time::Instant::now();
    while !holds() {
        assert!(begun.elapsed() < TIMEOUT, "not within {} s: {what}", TIMEOUT.as_secs());
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}
