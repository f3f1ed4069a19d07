//! The service in process over a database of its own, and the events other services would publish.

use axum::Router;
use axum::body::Body;
use axum::http::{HeaderMap, Request};
use prometheus::Registry;
use serde_json::{Value, json};
use shop_contract::api::{CancelReason, PricedLine, Role};
use shop_contract::event::{ORDER_CANCELLED, ORDER_CREDITED, OrderEvent, PAYMENT_AUTHORIZED, PaymentEvent};
use shop_inventory::batcher::{BatchMetrics, BatchSettings, ReservationBatcher};
use shop_inventory::databases::{Databases, Route};
use shop_inventory::job::events::InventoryHandler;
use shop_inventory::reservation::Line;
use shop_inventory::router::{AppState, router};
use shop_inventory::store::{reserve, slot};
use shop_inventory::{MIGRATIONS_TABLE, migrator};
use shop_kit_events::{HandleError, Handler, Message};
use shop_kit_http::HttpLayer;
use shop_kit_postgres::{Pool, Reads, ShardedPool};
use shop_kit_telemetry::Metrics;
use shop_kit_testshards::{OneDatabase, TIMEOUT};
use shop_kit_token::{Claims, Signer};
use std::time::{Instant, SystemTime, UNIX_EPOCH};
use tower::ServiceExt;
use uuid::Uuid;

const SEED: &str = "AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE=";
const RESERVATIONS: &str = "/internal/v1/reservations";
const TIER: &str = "postgres/catalog";
/// As far as it is read here.
const CATALOGUE: &str = "create table product_items (id uuid); create table products (id uuid primary key default gen_random_uuid(), \
    published boolean not null, variants jsonb default '[]', deleted_at timestamptz)";

pub struct Shop {
    pub app: Router,
    pub pool: Pool,
    pub database: OneDatabase,
    pub databases: Databases,
}

#[derive(Debug)]
pub struct Answer {
    pub status: u16,
    pub headers: HeaderMap,
    pub body: Value,
}

impl Shop {
    pub async fn start() -> Self {
        Self::start_with(None).await
    }

    pub async fn start_with(replica: Option<Pool>) -> Self {
        let database = OneDatabase::start(&[(migrator, MIGRATIONS_TABLE)]).await.unwrap();
        database.pool(TIER).execute(CATALOGUE).await.unwrap();
        Self::on(database, replica, None)
    }

    /// A process of the service, which has not read the location of the stock yet.
    pub fn on(database: OneDatabase, replica: Option<Pool>, shards: Option<ShardedPool>) -> Self {
        let pool = database.pool(TIER);
        let databases = Databases::new(pool.clone(), shards);
        let state = AppState {
            databases: databases.clone(),
            reads: Reads::new(pool.clone(), replica),
            batcher: batcher(databases.clone()),
            verifier: Signer::from_seed(SEED).unwrap().verifier(),
        };
        let mut layer = HttpLayer::new("inventory", Metrics::new("inventory").unwrap());
        layer.deadline = TIMEOUT;
        Self {
            app: layer.wrap(router(state)),
            pool,
            database,
            databases,
        }
    }

    pub async fn route(&self) -> Route {
        self.databases.route().await.unwrap()
    }

    pub fn handler(&self) -> InventoryHandler {
        InventoryHandler {
            databases: self.databases.clone(),
            ledger_months: None,
        }
    }

    /// As in another process of the service, with its own connections and queue.
    pub fn another_batcher(&self) -> ReservationBatcher {
        batcher(Databases::new(self.database.pool(TIER), None))
    }

    /// One that never had stock.
    pub async fn new_product(&self) -> Uuid {
        let insert = sqlx::query_scalar("insert into product_items values ($1) returning id").bind(Uuid::now_v7());
        insert.fetch_one(self.pool.executor()).await.unwrap()
    }

    /// A new product with so many units in so many slots.
    pub async fn product(&self, units: i32, slots: i16) -> Uuid {
        let product = self.new_product().await;
        slot::seed(&self.pool, &[product], units, slots).await.unwrap();
        product
    }

    /// On hand and reserved.
    pub async fn level(&self, product: Uuid) -> (i64, i64) {
        let level = slot::level(&self.pool, product).await.unwrap().unwrap();
        (level.on_hand, level.reserved)
    }

    pub async fn state_of(&self, order: Uuid) -> Option<String> {
        sqlx::query_scalar("select state from inventory_reservations where order_id = $1")
            .bind(order)
            .fetch_optional(self.pool.executor())
            .await
            .unwrap()
    }

    /// The kinds of the events written for an order, in order.
    pub async fn events(&self, order: Uuid) -> Vec<String> {
        let text = "select kind from inventory_outbox where payload::json ->> 'order_id' = $1 order by id";
        sqlx::query_scalar(text)
            .bind(order.to_string())
            .fetch_all(self.pool.executor())
            .await
            .unwrap()
    }

    pub async fn count(&self, sql: &'static str) -> i64 {
        sqlx::query_scalar(sql).fetch_one(self.pool.executor()).await.unwrap()
    }

    /// As if the hold of an order had ended.
    pub async fn make_overdue(&self, order: Uuid) {
        sqlx::query("update inventory_reservations set expires_at = now() - interval '1 second' where order_id = $1")
            .bind(order)
            .execute(self.pool.executor())
            .await
            .unwrap();
    }

    pub async fn reserve(&self, order: Uuid, lines: &[(Uuid, i32)]) -> Answer {
        let lines: Vec<Value> = lines
            .iter()
            .map(|(product, quantity)| json!({"product_id": product, "quantity": quantity}))
            .collect();
        self.post(RESERVATIONS, None, &[], &json!({"order_id": order, "lines": lines}))
            .await
    }

    pub async fn release(&self, order: Uuid) -> Answer {
        let path = format!("{RESERVATIONS}/{order}");
        self.send(Request::delete(path).body(Body::empty()).unwrap()).await
    }

    pub async fn get(&self, path: &str, role: Option<Role>) -> Answer {
        let mut request = Request::get(path);
        if let Some(role) = role {
            request = request.header("authorization", bearer(role));
        }
        self.send(request.body(Body::empty()).unwrap()).await
    }

    pub async fn post(&self, path: &str, role: Option<Role>, headers: &[(&str, &str)], body: &Value) -> Answer {
        let mut request = Request::post(path).header("content-type", "application/json");
        if let Some(role) = role {
            request = request.header("authorization", bearer(role));
        }
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        self.send(request.body(Body::from(body.to_string())).unwrap()).await
    }

    pub async fn send(&self, request: Request<Body>) -> Answer {
        let response = self.app.clone().oneshot(request).await.unwrap();
        let (parts, body) = response.into_parts();
        let bytes = axum::body::to_bytes(body, 1 << 20).await.unwrap();
        Answer {
            status: parts.status.as_u16(),
            headers: parts.headers,
            body: serde_json::from_slice(&bytes).unwrap_or(Value::Null),
        }
    }

    /// Handles messages as the worker does: again after a temporary error.
    pub async fn handle(&self, messages: &[Message]) {
        let (handler, begun) = (self.handler(), Instant::now());
        while let Err(error) = handler.handle(messages).await {
            let temporary = matches!(error, HandleError::Unavailable(_));
            assert!(temporary && begun.elapsed() < TIMEOUT, "{error}");
        }
    }
}

fn batcher(databases: Databases) -> ReservationBatcher {
    let metrics = BatchMetrics::new(&Registry::new()).unwrap();
    ReservationBatcher::new(databases, BatchSettings::default(), metrics)
}

pub fn order(id: Uuid, lines: &[(Uuid, i32)]) -> reserve::Request {
    let lines = lines.iter().map(|(product, quantity)| Line {
        product: *product,
        quantity: *quantity,
    });
    reserve::Request {
        order: id,
        lines: lines.collect(),
    }
}

/// `payment.authorized`, under a new event id.
pub fn authorized(order: Uuid, lines: &[(Uuid, i32)], synthetic: bool) -> Message {
    let event = PaymentEvent {
        event_id: Uuid::now_v7(),
        payment_id: Uuid::now_v7(),
        order_id: order,
        user_id: Uuid::from_u128(7),
        amount_minor: 100,
        currency: "EUR".to_owned(),
        refunded_minor: 0,
        dispute: None,
        reason: None,
        lines: priced(lines),
        synthetic,
        at: "2026-11-24T12:00:00Z".to_owned(),
        test_payment: false,
        in_review: false,
    };
    message(event.event_id, PAYMENT_AUTHORIZED, serde_json::to_vec(&event).unwrap())
}

/// `order.cancelled`, under a new event id.
pub fn cancelled(order: Uuid, lines: &[(Uuid, i32)]) -> Message {
    let event = OrderEvent {
        event_id: Uuid::now_v7(),
        order_id: order,
        user_id: Uuid::from_u128(7),
        total_minor: 100,
        currency: "EUR".to_owned(),
        lines: priced(lines),
        payment_token: None,
        receipt: None,
        part: None,
        cancel_reason: Some(CancelReason::Customer),
        synthetic: false,
        placed_at: "2026-11-24T12:00:00Z".to_owned(),
        at: "2026-11-24T12:00:00Z".to_owned(),
        buyer: None,
        test_payment: false,
    };
    message(event.event_id, ORDER_CANCELLED, serde_json::to_vec(&event).unwrap())
}

/// `order.credited`, under a new event id.
pub fn credited(order: Uuid, kept: &[(Uuid, i32)]) -> Message {
    let line = |(product, quantity): &(Uuid, i32)| json!({"product_id": product, "quantity": quantity});
    let (id, kept) = (Uuid::now_v7(), Vec::from_iter(kept.iter().map(line)));
    let event =
        json!({"event_id": id, "order_id": order, "user_id": Uuid::from_u128(7), "kept": kept, "credited_minor": 100});
    message(id, ORDER_CREDITED, event.to_string().into_bytes())
}

fn priced(lines: &[(Uuid, i32)]) -> Vec<PricedLine> {
    let line = |(product, quantity): &(Uuid, i32)| PricedLine {
        product_id: *product,
        quantity: quantity.unsigned_abs(),
        price_minor: 100,
    };
    lines.iter().map(line).collect()
}

pub fn message(id: Uuid, kind: &str, payload: Vec<u8>) -> Message {
    Message {
        id,
        kind: kind.to_owned(),
        payload,
        attempt: 1,
    }
}

pub fn bearer(role: Role) -> String {
    bearer_in(role, Uuid::now_v7())
}

pub fn bearer_in(role: Role, session: Uuid) -> String {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs();
    let claims = Claims::new(Uuid::from_u128(9), false, now)
        .with_role(role)
        .in_session(session);
    format!("Bearer {}", Signer::from_seed(SEED).unwrap().sign(&claims))
}
