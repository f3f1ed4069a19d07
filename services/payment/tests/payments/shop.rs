//! The payment service with a database of its own. Requests go to the router and events to the handler directly; one test
//! uses RabbitMQ.

use crate::history::Entry;
use axum::Router;
use axum::body::Body;
use axum::http::{HeaderMap, Request};
use prometheus::Registry;
use serde_json::Value;
use shop_contract::api::Role;
use shop_kit_config::Secret;
use shop_kit_events::{Handler, Message};
use shop_kit_http::HttpLayer;
use shop_kit_postgres::Pool;
use shop_kit_telemetry::Metrics;
use shop_kit_testshards::{OneDatabase, TIMEOUT};
use shop_kit_token::{Claims, Signer, now};
use shop_payment::databases::Databases;
use shop_payment::effects::{AfterCommit, Call};
use shop_payment::job::answers::RetrySettings;
use shop_payment::job::calls::{CallSettings, Calls};
use shop_payment::job::events::{PaymentHandler, PaymentInput, apply};
use shop_payment::job::retry::retry_due;
use shop_payment::job::{statements, sweep};
use shop_payment::metrics::{PaymentMetrics, WorkerMetrics};
use shop_payment::provider::{Provider, TestProvider, TestSettings, deliver_webhooks};
use shop_payment::router::{AppState, router};
use shop_payment::{MIGRATIONS_TABLE, migrator};
use sqlx::Row;
use std::time::{Duration, Instant};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use tower::ServiceExt;
use uuid::Uuid;

pub const WEBHOOK_SECRET: &str = "webhook-secret";
const SEED: &str = "AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE=";

pub struct Shop {
    /// The database `payments`.
    pub pool: Pool,
    pub databases: Databases,
    pub app: Router,
}

#[derive(Debug)]
pub struct Answer {
    pub status: u16,
    pub headers: HeaderMap,
    pub body: Value,
}

/// A worker without RabbitMQ.
pub struct Worker<P> {
    pub handler: PaymentHandler<P>,
    stop: CancellationToken,
    tasks: JoinSet<()>,
}

/// With short times, so that lost calls are repeated soon.
pub fn fast() -> CallSettings {
    CallSettings {
        timeout: Duration::from_millis(400),
        concurrency: 256,
        retry: RetrySettings {
            lease: Duration::from_secs(2),
            first_delay: Duration::from_millis(20),
        },
    }
}

/// For tests that expect exactly one attempt: a call that is only slow is not repeated.
pub fn patient() -> CallSettings {
    CallSettings {
        timeout: Duration::from_secs(60),
        retry: CallSettings::default().retry,
        ..fast()
    }
}

impl Shop {
    pub async fn start() -> Self {
        let database = OneDatabase::start(&[(migrator, MIGRATIONS_TABLE)]).await.unwrap();
        Self::with(database.pool("postgres/payments"))
    }

    pub fn with(pool: Pool) -> Self {
        Self::on(Databases::new(pool, None))
    }

    pub fn on(databases: Databases) -> Self {
        let state = AppState {
            databases: databases.clone(),
            verifier: Signer::from_seed(SEED).unwrap().verifier(),
            webhook_secret: Secret::new(WEBHOOK_SECRET),
            stripe_webhook_secret: None,
            metrics: PaymentMetrics::new(&Registry::new()).unwrap(),
        };
        let mut layer = HttpLayer::new("payment", Metrics::new("payment").unwrap());
        layer.deadline = TIMEOUT;
        Self {
            pool: databases.central.clone(),
            databases,
            app: layer.wrap(router(state)),
        }
    }

    pub fn provider(&self) -> TestProvider {
        TestProvider::new(self.databases.clone(), TestSettings::default())
    }

    pub fn worker(&self) -> Worker<TestProvider> {
        self.worker_with(self.provider(), fast())
    }

    pub fn worker_with<P: Provider>(&self, provider: P, settings: CallSettings) -> Worker<P> {
        let (calls, answers) = Calls::new(provider, settings, &Registry::new()).unwrap();
        let (stop, databases) = (CancellationToken::new(), self.databases.clone());
        let mut tasks = JoinSet::new();
        let (finishing, ended) = (calls.clone(), stop.clone());
        let ended = async move {
            ended.cancelled().await;
            finishing.finish().await;
        };
        tasks.spawn(answers.run(databases.clone(), calls.clone(), ended));
        tasks.spawn(retry_due(databases.clone(), calls.clone(), stop.clone()));
        let (secret, metrics) = (Secret::new(WEBHOOK_SECRET), calls.metrics.clone());
        tasks.spawn(deliver_webhooks(databases.clone(), secret, metrics, stop.clone()));
        Worker {
            handler: PaymentHandler { databases, calls },
            stop,
            tasks,
        }
    }

    /// Applies an event without making the calls that follow.
    pub async fn apply(&self, message: &Message, lease: Duration) -> Vec<Call> {
        self.apply_all(std::slice::from_ref(message), lease).await
    }

    /// Applies a batch of events without making the calls that follow.
    pub async fn apply_all(&self, batch: &[Message], lease: Duration) -> Vec<Call> {
        let inputs: Vec<PaymentInput> = batch.iter().map(|event| PaymentInput::read(event).unwrap()).collect();
        let mut done = AfterCommit::default();
        apply(&self.pool, &inputs, lease, &mut done).await.unwrap();
        done.calls
    }

    /// Returns the metrics that the sweep has measured.
    pub async fn sweep(&self) -> WorkerMetrics {
        let metrics = WorkerMetrics::new(&Registry::new()).unwrap();
        sweep::sweep(&self.databases, &metrics, None).await.unwrap();
        metrics
    }

    /// The state of an order's payment; empty when there is none.
    pub async fn state(&self, order: Uuid) -> String {
        let state = sqlx::query_scalar("select state from payments where order_id = $1").bind(order);
        let state: Option<String> = state.fetch_optional(self.pool.executor()).await.unwrap();
        state.unwrap_or_default()
    }

    pub async fn until(&self, order: Uuid, wanted: &str) {
        let begun = Instant::now();
        loop {
            let state = self.state(order).await;
            if state == wanted {
                return;
            }
            assert!(
                begun.elapsed() < TIMEOUT,
                "payment of {order} is `{state}`, not `{wanted}`"
            );
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    }

    pub async fn payment_of(&self, order: Uuid) -> Uuid {
        let id = sqlx::query_scalar("select id from payments where order_id = $1").bind(order);
        id.fetch_one(self.pool.executor()).await.unwrap()
    }

    pub async fn count(&self, sql: &'static str) -> i64 {
        sqlx::query_scalar(sql).fetch_one(self.pool.executor()).await.unwrap()
    }

    pub async fn until_none(&self, sql: &'static str) {
        let begun = Instant::now();
        while self.count(sql).await > 0 {
            assert!(begun.elapsed() < TIMEOUT, "still there: {sql}");
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    }

    pub async fn run(&self, sql: &'static str) {
        sqlx::query(sql).execute(self.pool.executor()).await.unwrap();
    }

    /// Published events about an order, oldest first.
    pub async fn events(&self, order: Uuid) -> Vec<(String, Value)> {
        let rows = sqlx::query("select kind, payload from payment_outbox where payload like $1 order by id")
            .bind(format!("%\"order_id\":\"{order}\"%"))
            .fetch_all(self.pool.executor())
            .await
            .unwrap();
        let read = |row: &sqlx::postgres::PgRow| {
            let payload: String = row.get("payload");
            (row.get("kind"), serde_json::from_str(&payload).unwrap())
        };
        rows.iter().map(read).collect()
    }

    pub async fn kinds(&self, order: Uuid) -> Vec<String> {
        self.events(order).await.into_iter().map(|(kind, _)| kind).collect()
    }

    /// The provider's ledger.
    pub async fn ledger(&self) -> Vec<Entry> {
        let rows = sqlx::query("select * from provider_ledger order by at, key");
        let rows = rows.fetch_all(self.pool.executor()).await.unwrap();
        let read = |row: &sqlx::postgres::PgRow| Entry {
            order_id: row.get("order_id"),
            operation: row.get("operation"),
            amount_minor: row.get("amount_minor"),
            took_effect: row.get::<bool, _>("took_effect") && row.get::<String, _>("outcome") == "done",
            attempts: row.get("attempts"),
        };
        rows.iter().map(read).collect()
    }

    pub async fn get(&self, bearer: &str, path: &str) -> Answer {
        let request = Request::builder().uri(path).header("authorization", bearer);
        self.send(request.body(Body::empty()).unwrap()).await
    }

    pub async fn post(&self, headers: &[(&str, &str)], path: &str, body: &[u8]) -> Answer {
        let mut request = Request::builder().method("POST").uri(path);
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        self.send(request.body(Body::from(body.to_vec())).unwrap()).await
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
}

impl<P: Provider> Worker<P> {
    /// Adds the jobs that only a real provider needs.
    pub fn with_provider_jobs(mut self) -> Self {
        let (calls, databases) = (self.handler.calls.clone(), self.handler.databases.clone());
        let stop = self.stop.clone();
        self.tasks.spawn(async move {
            tokio::join!(calls.provider.run(&stop), statements::run(&databases, &calls, &stop));
        });
        self
    }

    pub async fn handle(&self, batch: &[Message]) {
        self.handler.handle(batch).await.unwrap();
    }

    /// Finishes the calls in progress.
    pub async fn stop(mut self) {
        self.stop.cancel();
        let ended = async { while self.tasks.join_next().await.is_some() {} };
        tokio::time::timeout(TIMEOUT, ended).await.expect("the worker stops");
    }

    /// The calls in progress are lost.
    pub async fn crash(mut self) {
        self.tasks.shutdown().await;
    }
}

pub fn bearer(user: Uuid, role: Role) -> String {
    let claims = Claims::new(user, false, now()).with_role(role);
    format!("Bearer {}", Signer::from_seed(SEED).unwrap().sign(&claims))
}
