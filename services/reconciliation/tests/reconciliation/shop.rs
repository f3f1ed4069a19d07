//! A shop's four databases with the services' own tables, and rows as the services would write them.

use prometheus::Registry;
use serde_json::json;
use shop_contract::api::PricedLine;
use shop_kit_postgres::{Pool, ShardedPool};
use shop_kit_testbed::Postgres;
use shop_kit_testshards::{Migrations, OneDatabase, TwoShards};
use shop_reconciliation::metrics::ReconciliationMetrics;
use shop_reconciliation::read::Sources;
use sqlx::AssertSqlSafe;
use sqlx::migrate::Migrator;
use uuid::{NoContext, Timestamp, Uuid};

/// What every order here buys: two units for 10 euros.
pub const LAMP: Uuid = Uuid::from_u128(7);
pub const TOTAL: i64 = 1_000;
const QUANTITY: i32 = 2;
const OF_ORDERS: [Migrations; 2] = [(orders, "order_migrations"), (users, "user_migrations")];
const OF_PAYMENTS: [Migrations; 2] = [
    (payment, "payment_migrations"),
    (shop_reconciliation::migrator, shop_reconciliation::MIGRATIONS_TABLE),
];

fn orders() -> Migrator {
    shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/../order/migrations")
}

fn users() -> Migrator {
    shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/../user/migrations")
}

fn products() -> Migrator {
    shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/../product/migrations")
}

fn inventory() -> Migrator {
    shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/../inventory/migrations")
}

fn payment() -> Migrator {
    shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/../payment/migrations")
}

pub async fn catalog_on(server: &Postgres) -> OneDatabase {
    OneDatabase::start_on(
        server,
        &[(products, "product_migrations"), (inventory, "inventory_migrations")],
    )
    .await
    .unwrap()
}

/// That nobody looks at.
pub fn metrics() -> ReconciliationMetrics {
    ReconciliationMetrics::new(&Registry::new()).unwrap()
}

pub struct Shop {
    pub two: TwoShards,
    pub catalog: Pool,
    pub payments: Pool,
    pub sources: Sources,
}

/// An order and where it lies.
#[derive(Clone, Copy, Debug)]
pub struct Placed {
    pub id: Uuid,
    pub user: Uuid,
    pub shard: u16,
}

impl Shop {
    pub async fn start() -> Self {
        Self::start_with(catalog_on(Postgres::shared().await.unwrap()).await, 4).await
    }

    /// Each pool has so many connections.
    pub async fn start_with(catalog: OneDatabase, connections: u32) -> Self {
        let two = TwoShards::start(&OF_ORDERS).await.unwrap();
        Self::of(
            two,
            catalog,
            OneDatabase::start(&OF_PAYMENTS).await.unwrap(),
            connections,
        )
        .await
    }

    /// Each server has a shard, and the first has the other databases too. Each pool has one connection. Also returns the
    /// database `payments`.
    pub async fn start_on(servers: [&Postgres; 2]) -> (Self, OneDatabase) {
        let two = TwoShards::start_on(servers, &OF_ORDERS).await.unwrap();
        let payments = OneDatabase::start_on(servers[0], &OF_PAYMENTS).await.unwrap();
        (
            Self::of(two, catalog_on(servers[0]).await, payments.clone(), 1).await,
            payments,
        )
    }

    async fn of(mut two: TwoShards, mut catalog: OneDatabase, mut payments: OneDatabase, connections: u32) -> Self {
        for timeouts in [
            &mut two.settings.timeouts,
            &mut catalog.timeouts,
            &mut payments.timeouts,
        ] {
            timeouts.connections = connections;
        }
        let (catalog, payments) = (catalog.pool("postgres/catalog"), payments.pool("postgres/payments"));
        let sources = Sources {
            shards: two.open(),
            catalog: catalog.clone(),
            standbys: Default::default(),
            payment_location: Default::default(),
            stock_location: Default::default(),
            payments: payments.clone(),
        };
        let shop = Self {
            two,
            catalog,
            payments,
            sources,
        };
        shop.stock(LAMP, 100).await;
        shop
    }

    /// The same databases as seen when a shard does not answer.
    pub async fn without(&self, shard: u16) -> Sources {
        Sources {
            shards: self.two.open_without(shard).await.unwrap(),
            ..self.sources.clone()
        }
    }

    pub async fn stock(&self, product: Uuid, on_hand: i32) {
        self.catalog(format!(
            "insert into stock_slots (product_id, slot, on_hand) values ('{product}', 0, {on_hand})"
        ))
        .await;
        let moved = format!(
            "insert into stock_movements (product_id, kind, quantity) values ('{product}', 'seeded', {on_hand})"
        );
        self.catalog(moved).await;
    }

    /// An order of ten minutes ago, in this status, without payment and stock.
    pub async fn order(&self, shard: u16, status: &str) -> Placed {
        let ago = jiff::Timestamp::now().as_second().unsigned_abs() - 600;
        // The random part keeps ids of one second apart.
        let id = Uuid::new_v7(Timestamp::from_unix(NoContext, ago, 0));
        let order = Placed {
            id,
            user: self.two.user_in(shard),
            shard,
        };
        let reason = if status == "cancelled" { "'customer'" } else { "null" };
        self.shard(
            shard,
            format!(
                "insert into orders (id, user_id, status, total_minor, currency, created_at, cancel_reason, payment_token) \
                 values ('{id}', '{}', '{status}', {TOTAL}, 'EUR', now() - interval '10 minutes', {reason}, 'tok_ok')",
                order.user
            ),
        )
        .await;
        self.shard(
            shard,
            format!(
                "insert into order_lines (order_id, position, product_id, quantity, price_minor) \
                 values ('{id}', 1, '{LAMP}', {QUANTITY}, 500)"
            ),
        )
        .await;
        order
    }

    /// Its payment in this state, with these entries of the provider's ledger.
    pub async fn pay(&self, order: Placed, state: &str, ledger: &[(&str, i64)]) {
        let line = PricedLine {
            product_id: LAMP,
            quantity: QUANTITY as u32,
            price_minor: 500,
        };
        let refunded: i64 = ledger
            .iter()
            .filter(|(operation, _)| *operation == "refund")
            .map(|(_, amount_minor)| amount_minor)
            .sum();
        let (lines, payment) = (json!([line]), Uuid::now_v7());
        self.payments(format!(
            "insert into payments (id, order_id, user_id, state, amount_minor, currency, token, lines, refunded_minor, synthetic) \
             values ('{payment}', '{}', '{}', '{state}', {TOTAL}, 'EUR', 'tok_ok', '{lines}', {refunded}, false)",
            order.id, order.user
        ))
        .await;
        for (operation, amount_minor) in ledger {
            self.note(order.id, operation, *amount_minor).await;
        }
    }

    /// An entry of the provider's ledger.
    pub async fn note(&self, order: Uuid, operation: &str, amount_minor: i64) {
        let key = Uuid::now_v7();
        self.payments(format!(
            "insert into provider_ledger (key, operation, payment_id, order_id, amount_minor, currency, outcome, synthetic) \
             select '{key}', '{operation}', coalesce((select id from payments where order_id = '{order}'), '{key}'), \
             '{order}', {amount_minor}, 'EUR', 'done', false"
        ))
        .await;
    }

    /// Its stock in this state: `reserved` or `claimed` as inventory writes it.
    pub async fn reserve(&self, order: Uuid, state: &str) {
        let column = match state {
            "reserved" => "reserved = reserved + 2",
            "claimed" => "on_hand = on_hand - 2",
            _ => "reserved = reserved",
        };
        self.catalog(format!("update stock_slots set {column} where product_id = '{LAMP}'"))
            .await;
        self.catalog(format!(
            "insert into inventory_reservations (order_id, state, products, slots, quantities, expires_at) \
             values ('{order}', '{state}', array['{LAMP}'::uuid], array[0::smallint], array[{QUANTITY}], now() + interval '5 minutes')"
        ))
        .await;
        if state == "claimed" {
            self.moved(order, "claimed", -QUANTITY).await;
        }
    }

    pub async fn moved(&self, order: Uuid, kind: &str, quantity: i32) {
        self.catalog(format!(
            "insert into stock_movements (product_id, order_id, kind, quantity) values ('{LAMP}', '{order}', '{kind}', {quantity})"
        ))
        .await;
    }

    /// Notes in its history that it was cancelled so many seconds ago.
    pub async fn cancelled_ago(&self, order: Placed, seconds: i64) {
        let entry = format!(
            "insert into order_history (order_id, status, actor, at) \
             values ('{}', 'cancelled', 'customer', now() - interval '{seconds} seconds')",
            order.id
        );
        self.shard(order.shard, entry).await;
    }

    /// A refund that the provider has not confirmed.
    pub async fn refund(&self, order: Placed, amount_minor: i64) {
        self.payments(format!(
            "insert into payment_refunds (id, payment_id, amount_minor) \
             select gen_random_uuid(), id, {amount_minor} from payments where order_id = '{}'",
            order.id
        ))
        .await;
    }

    /// Detaches the months of the orders here.
    pub async fn detach(&self, shard: u16) {
        for ago in ["0 months", "1 month"] {
            self.shard(
                shard,
                format!("select detach_order_partitions((date_trunc('month', now() at time zone 'utc') - interval '{ago}')::date)"),
            )
            .await;
        }
    }

    /// An order that went well from end to end.
    pub async fn confirmed(&self, shard: u16) -> Placed {
        let order = self.order(shard, "confirmed").await;
        self.pay(order, "captured", &[("authorize", TOTAL), ("capture", TOTAL)])
            .await;
        self.reserve(order.id, "claimed").await;
        order
    }

    pub async fn shard(&self, shard: u16, statement: String) {
        run(&self.shards().get(shard).unwrap().pool, statement).await;
    }

    pub async fn catalog(&self, statement: String) {
        run(&self.catalog, statement).await;
    }

    pub async fn payments(&self, statement: String) {
        run(&self.payments, statement).await;
    }

    /// Events waiting in an outbox, as kind and payload.
    pub async fn outbox(&self, pool: &Pool, table: &str) -> Vec<(String, serde_json::Value)> {
        let text = format!("select kind, payload from {table} where published_at is null order by id");
        let rows: Vec<(String, String)> = sqlx::query_as(AssertSqlSafe(text))
            .fetch_all(pool.executor())
            .await
            .unwrap();
        rows.into_iter()
            .map(|(kind, payload)| (kind, serde_json::from_str(&payload).unwrap()))
            .collect()
    }

    pub fn shards(&self) -> &ShardedPool {
        &self.sources.shards
    }
}

async fn run(pool: &Pool, statement: String) {
    let done = pool.execute(AssertSqlSafe(statement.clone())).await;
    if let Err(error) = done {
        panic!("{statement}: {error}");
    }
}
