//! Payments in two shards, and their transfer from the database `payments`.

mod partitions;
mod requests;
mod restores;
mod transfer;

use crate::events::Order;
use crate::shop::{Shop, Worker, bearer};
use prometheus::Registry;
use serde_json::Value;
use shop_contract::api::Role;
use shop_kit_postgres::{Pool, ShardedPool};
use shop_kit_testshards::{OneDatabase, TIMEOUT, TwoShards};
use shop_payment::databases::Databases;
use shop_payment::job::transfer::Transfer;
use shop_payment::metrics::TransferMetrics;
use shop_payment::provider::Provider;
use shop_payment::{MIGRATIONS_TABLE, migrator};
use sqlx::{AssertSqlSafe, Row};
use std::time::{Duration, Instant};
use uuid::{NoContext, Timestamp, Uuid};

pub struct Sharded {
    pub two: TwoShards,
    pub central: Pool,
    pub shards: ShardedPool,
}

impl Sharded {
    /// Before the transfer, when the shards have no tables.
    pub async fn start() -> Self {
        let central = OneDatabase::start(&[(migrator, MIGRATIONS_TABLE)]).await.unwrap();
        let two = TwoShards::start(&[]).await.unwrap();
        Self {
            central: central.pool("postgres/payments"),
            shards: two.open(),
            two,
        }
    }

    /// A process that has just started, and so knows nothing of a transfer.
    pub fn process(&self) -> Shop {
        Shop::on(Databases::new(self.central.clone(), Some(self.shards.clone())))
    }

    pub fn transfer(&self) -> Transfer {
        Transfer {
            databases: self.process().databases,
            orders: self.two.settings.clone(),
            shards: self.shards.clone(),
            may_begin: true,
            metrics: TransferMetrics::new(&Registry::new()).unwrap(),
        }
    }

    /// Copies nothing. Returns a process that knows of the transfer.
    pub async fn begin(&self) -> Shop {
        assert!(self.transfer().begin().await.unwrap());
        let shop = self.process();
        shop.databases.read_progress().await.unwrap();
        shop
    }

    /// Each step is taken by a new process. Returns whether the transfer had already finished.
    pub async fn step(&self) -> bool {
        let transfer = self.transfer();
        let progress = transfer.databases.read_progress().await.unwrap().unwrap();
        if !progress.is_finished {
            transfer.step(progress).await.unwrap();
        }
        progress.is_finished
    }

    pub async fn finish(&self) -> Shop {
        let shop = self.begin().await;
        for _ in 0..20 {
            if self.step().await {
                shop.databases.read_progress().await.unwrap();
                return shop;
            }
        }
        panic!("the transfer does not finish");
    }

    pub fn shard(&self, index: u16) -> Pool {
        self.shards.get(index).unwrap().pool
    }

    pub fn order_in(&self, shard: u16) -> Order {
        Order::of(self.two.user_in(shard))
    }

    /// Waits until the payment has this state in its customer's shard.
    pub async fn until(&self, order: Order, state: &str) {
        let shard = self.shards.of_user(order.user).unwrap().pool;
        Shop::with(shard).until(order.id, state).await;
    }

    /// The rows of a query with one text column in both shards, sorted.
    pub async fn in_shards(&self, select: &str) -> Vec<String> {
        let mut rows = [texts(&self.shard(0), select).await, texts(&self.shard(1), select).await].concat();
        rows.sort();
        rows
    }
}

/// The rows of a query with one text column, sorted.
pub async fn texts(pool: &Pool, select: &str) -> Vec<String> {
    let select = sqlx::query(AssertSqlSafe(select.to_owned()));
    let mut rows: Vec<String> = pool.fetch_all(select, |row| row.try_get(0)).await.unwrap();
    rows.sort();
    rows
}

pub async fn run(pool: &Pool, statements: impl Into<String>) {
    pool.execute(AssertSqlSafe(statements.into())).await.unwrap();
}

/// Pays an order and returns the ID of its payment, wherever that is stored.
pub async fn pay<P: Provider>(shop: &Shop, worker: &Worker<P>, order: Order) -> Uuid {
    worker.handle(&[order.placed(), order.claimed()]).await;
    let payment = shown(shop, order, |payment| payment["status"] == "captured").await;
    payment["id"].as_str().unwrap().parse().unwrap()
}

/// Waits until the API shows the order's payment as wanted.
pub async fn shown(shop: &Shop, order: Order, is_wanted: impl Fn(&Value) -> bool) -> Value {
    let (begun, path) = (Instant::now(), format!("/api/v1/payments?order_id={}", order.id));
    loop {
        let payment = shop.get(&support(), &path).await.body["items"][0].take();
        if is_wanted(&payment) {
            return payment;
        }
        assert!(begun.elapsed() < TIMEOUT, "last seen: {payment}");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

pub fn support() -> String {
    bearer(Uuid::from_u128(1), Role::Support)
}

pub fn id_days_ago(days: u64) -> Uuid {
    let seconds = shop_kit_token::now() - days * 24 * 3600;
    Uuid::new_v7(Timestamp::from_unix(NoContext, seconds, 0))
}

/// Adds a captured payment with its ledger row, as a worker would have written them.
pub async fn add_captured(pool: &Pool, order: Uuid, user: Uuid) {
    let insert = format!(
        "insert into payments (id, order_id, user_id, state, claimed, amount_minor, currency, token, lines, synthetic) \
         values ('{order}', '{order}', '{user}', 'captured', true, 1500, 'EUR', 'tok_ok', '[]', false); \
         insert into provider_ledger (key, operation, payment_id, order_id, user_id, amount_minor, currency, outcome, synthetic) \
         values ('{order}/capture', 'capture', '{order}', '{order}', '{user}', 1500, 'EUR', 'done', false)"
    );
    run(pool, insert).await;
}
