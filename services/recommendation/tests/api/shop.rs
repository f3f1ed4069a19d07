//! The service over real Postgres. The router is called in process, so that no port has to be waited for.

use axum::Router;
use axum::body::Body;
use axum::http::Request;
use axum::http::request::Builder;
use prometheus::{Registry, TextEncoder};
use serde_json::{Value, json};
use shop_contract::api::Role;
use shop_contract::api::recommendation::CLICK_VIEWED;
use shop_kit_events::stream::Projection;
use shop_kit_events::{Message, Outgoing};
use shop_kit_http::HttpLayer;
use shop_kit_postgres::{DatabaseSettings, Pool, Reads};
use shop_kit_telemetry::Metrics;
use shop_kit_testshards::{OneDatabase, TIMEOUT};
use shop_kit_token::{Claims, Signer};
use shop_recommendation::best_sellers::BestSellers;
use shop_recommendation::config::Storage;
use shop_recommendation::databases::Databases;
use shop_recommendation::http::click::Clicks;
use shop_recommendation::job::gauges::Gauges;
use shop_recommendation::job::projection::AnalyticsProjection;
use shop_recommendation::router::{AppState, router};
use shop_recommendation::{MIGRATIONS_TABLE, migrator};
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use tower::ServiceExt;
use uuid::Uuid;

pub struct Shop {
    app: Router,
    signer: Signer,
    /// The catalogue.
    pub pool: Pool,
    pub databases: Databases,
    pub storage: Storage,
    /// What went to the stream.
    pub sent: Arc<Mutex<Vec<Message>>>,
    registry: Registry,
    gauges: Gauges,
}

impl Shop {
    pub async fn start() -> Self {
        Self::new(false, false).await
    }

    pub async fn with_stream() -> Self {
        Self::new(true, false).await
    }

    /// A shop with a stream and the database `analytics`, whose transfer has not begun.
    pub async fn with_analytics() -> Self {
        Self::new(true, true).await
    }

    /// Best sellers are not cached.
    async fn new(has_stream: bool, has_analytics: bool) -> Self {
        let database = OneDatabase::start(&[
            (
                || shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/../product/migrations"),
                "product_migrations",
            ),
            (
                || shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/../inventory/migrations"),
                "inventory_migrations",
            ),
            (migrator, MIGRATIONS_TABLE),
        ]);
        let settings = |database: OneDatabase| DatabaseSettings {
            credentials: database.credentials,
            pooler: database.address.clone(),
            primary: database.address,
            replica: None,
            timeouts: database.timeouts,
        };
        let database = database.await.unwrap();
        let pool = database.pool("postgres/catalog");
        let mut storage = Storage {
            catalog: settings(database),
            analytics: None,
            may_begin_transfer: has_analytics,
        };
        if has_analytics {
            let database = OneDatabase::start(&[(migrator, MIGRATIONS_TABLE)]);
            storage.analytics = Some(settings(database.await.unwrap()));
        }
        let analytics = storage.analytics.as_ref().map(DatabaseSettings::pool);
        let databases = Databases::new(pool.clone(), Reads::new(pool.clone(), None), analytics);
        catalogue(&pool).await;
        let signer = Signer::from_seed("AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=").unwrap();
        let mut layer = HttpLayer::new("recommendation", Metrics::new("recommendation").unwrap());
        layer.deadline = TIMEOUT;
        let (sent, registry) = (Arc::new(Mutex::new(Vec::new())), Registry::new());
        let stream = sent.clone();
        let offer = move |_, event: Outgoing| {
            stream.lock().unwrap().push(Message {
                id: event.id,
                kind: event.kind.to_owned(),
                payload: event.payload.into_bytes(),
                attempt: 1,
            });
        };
        let state = AppState {
            clicks: has_stream.then(|| Clicks::new(&registry, offer).unwrap()),
            databases: databases.clone(),
            best_sellers: BestSellers::with_max_age(databases.clone(), Duration::ZERO),
            verifier: signer.verifier(),
        };
        Self {
            app: layer.wrap(router(state)),
            signer,
            sent,
            gauges: Gauges::new(&registry, has_stream).unwrap(),
            registry,
            pool,
            databases,
            storage,
        }
    }

    pub async fn get(&self, path: &str, caller: Option<(Uuid, Role)>) -> (u16, Value) {
        self.send(Request::get(path), Body::empty(), caller).await
    }

    pub async fn post(&self, request: Builder, body: &Value, caller: Option<(Uuid, Role)>) -> (u16, Value) {
        self.send(
            request.header("content-type", "application/json"),
            body.to_string().into(),
            caller,
        )
        .await
    }

    async fn send(&self, mut request: Builder, body: Body, caller: Option<(Uuid, Role)>) -> (u16, Value) {
        if let Some((user, role)) = caller {
            let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs();
            let token = self.signer.sign(&Claims::new(user, false, now).with_role(role));
            request = request.header("authorization", format!("Bearer {token}"));
        }
        let request = request.body(body).unwrap();
        let response = self.app.clone().oneshot(request).await.unwrap();
        let status = response.status().as_u16();
        let bytes = axum::body::to_bytes(response.into_body(), 1 << 20).await.unwrap();
        (status, serde_json::from_slice(&bytes).unwrap_or(Value::Null))
    }

    pub async fn merchant(&self, path: &str) -> Value {
        let (status, body) = self.get(path, Some((Uuid::now_v7(), Role::Merchant))).await;
        assert_eq!(status, 200, "{path}: {body}");
        body
    }

    pub async fn project(&self, batch: &[Message]) {
        let mut transaction = self.databases.pool().await.unwrap().begin().await.unwrap();
        AnalyticsProjection.apply(&mut transaction, batch).await.unwrap();
        transaction.commit().await.unwrap();
    }

    pub async fn metric(&self, series: &str) -> Option<f64> {
        self.gauges.refresh(&self.pool).await.unwrap();
        let text = TextEncoder::new().encode_to_string(&self.registry.gather()).unwrap();
        text.lines().find_map(|it| it.strip_prefix(series)?.trim().parse().ok())
    }

    /// All rows of this service's counts, as text that can be compared.
    pub async fn counts(&self) -> Vec<String> {
        let mut all = Vec::new();
        for query in [
            "select row(t.*)::text from recommendation_items t order by product_id",
            "select row(t.*)::text from recommendation_pairs t order by product_id, other_id",
            "select row(t.*)::text from recommendation_sales t order by day, product_id",
            "select row(t.*)::text from recommendation_recent t order by user_id, product_id",
            "select row(t.*)::text from analytics_sales t order by hour, currency",
            "select row(t.*)::text from analytics_funnel t order by hour, step, reason",
        ] {
            let rows: Vec<String> = sqlx::query_scalar(query).fetch_all(self.pool.executor()).await.unwrap();
            all.extend(rows);
        }
        all
    }
}

/// A hundred published products with stock, in the tables of `product` and `inventory`.
async fn catalogue(pool: &Pool) {
    let insert = sqlx::query(
        "with stock as (insert into stock_slots select unnest($1::uuid[]), 0, 5) \
         insert into products (id, name, description, price_minor, currency) select unnest($1), 'Cup', '', 100, 'EUR'",
    );
    let ids: Vec<Uuid> = (0..100).map(product).collect();
    pool.execute(insert.bind(ids)).await.unwrap();
}

/// The n-th product.
pub fn product(n: u128) -> Uuid {
    Uuid::from_u128(0x0190_0000_0000_8000_8000_0000_0000_0000 + n)
}

/// An order event of now, with one unit of each product for 1.00.
pub fn order(kind: &str, id: Uuid, user: Uuid, products: &[u128]) -> Message {
    let lines: Vec<Value> = products
        .iter()
        .map(|n| json!({"product_id": product(*n), "quantity": 1, "price_minor": 100}))
        .collect();
    message(
        kind,
        json!({"order_id": id, "user_id": user, "lines": lines, "total_minor": 100 * products.len()}),
    )
}

/// Of a customer, now.
pub fn view(user: Uuid, n: u128) -> Message {
    message(CLICK_VIEWED, json!({"user_id": user, "product_id": product(n)}))
}

/// An order event; what is not given is filled in.
pub fn message(kind: &str, mut given: Value) -> Message {
    let (event, now) = (Uuid::now_v7(), now());
    let defaults = json!({"event_id": event, "order_id": Uuid::now_v7(), "user_id": Uuid::now_v7(), "total_minor": 100,
        "currency": "EUR", "lines": [], "synthetic": false, "placed_at": now, "at": now});
    for (key, value) in defaults.as_object().unwrap() {
        let fields = given.as_object_mut().unwrap();
        fields.entry(key).or_insert(value.clone());
    }
    Message {
        id: event,
        kind: kind.to_owned(),
        payload: given.to_string().into_bytes(),
        attempt: 1,
    }
}

/// RFC 3339.
pub fn now() -> String {
    jiff::Timestamp::now().to_string()
}
