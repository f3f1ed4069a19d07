//! A shop with the database `inventory` in two shards. Every order buys two units of a product in each shard.

use crate::shop::{LAMP, Placed, Shop, TOTAL};
use shop_kit_postgres::ShardedPool;
use shop_kit_testshards::TwoShards;
use shop_reconciliation::check::Limits;
use shop_reconciliation::invariant::Invariant;
use shop_reconciliation::job::report::Report;
use shop_reconciliation::read::{Sources, StockLocation};
use sqlx::AssertSqlSafe;
use sqlx::migrate::Migrator;
use std::time::Duration;
use uuid::Uuid;

pub fn inventory_shard() -> Migrator {
    shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/../inventory/shards/migrations")
}

pub struct StockShop {
    pub shop: Shop,
    pub shards: ShardedPool,
    /// A product that is not in the shard of [`LAMP`].
    pub shade: Uuid,
    pub two: TwoShards,
}

impl StockShop {
    /// The catalogue has 100 units of each product, and the transfer has not begun.
    pub async fn start() -> Self {
        let two = TwoShards::start(&[(inventory_shard, "inventory_migrations")]);
        Self::of(Shop::start().await, two.await.unwrap()).await
    }

    /// The same with these shards of `inventory`.
    pub async fn of(mut shop: Shop, two: TwoShards) -> Self {
        let shards = two.open();
        let index = |product: Uuid| shards.of_key(product.as_bytes()).unwrap().index;
        let shade = (8..100).map(Uuid::from_u128).find(|it| index(*it) != index(LAMP));
        let shade = shade.unwrap();
        shop.stock(shade, 100).await;
        shop.sources.stock_location = StockLocation::new(Some(shards.clone()));
        Self {
            shop,
            shards,
            shade,
            two,
        }
    }

    /// The same after the transfer.
    pub async fn transferred() -> Self {
        let this = Self::start().await;
        this.transfer().await;
        this
    }

    pub async fn transfer(&self) {
        self.begin_transfer().await;
        self.copy("stock_slots", &[LAMP, self.shade]).await;
        self.copy("stock_movements", &[LAMP, self.shade]).await;
        self.finish_transfer().await;
    }

    pub async fn begin_transfer(&self) {
        self.shop.catalog("select begin_stock_transfer(1)".to_owned()).await;
    }

    /// Also empties the catalogue's reservations, so that a test fails if they are still read.
    pub async fn finish_transfer(&self) {
        let finish = "update stock_transfer set finished_at = now(); truncate inventory_reservations";
        self.shop.catalog(finish.to_owned()).await;
    }

    /// Copies the products' rows of a table from the catalogue to their shards.
    pub async fn copy(&self, table: &str, products: &[Uuid]) {
        let rows = match table {
            "inventory_reservations" => {
                "(select order_id, product_id, state, array[product_id] as products, array[0] as slots, \
                 array[quantity] as quantities, expires_at, created_at \
                 from inventory_reservations, unnest(products, quantities) as line (product_id, quantity))"
            }
            table => table,
        };
        for product in products {
            let select = format!("select json_agg(copied)::text from {rows} as copied where product_id = '{product}'");
            let copied = sqlx::query_scalar(AssertSqlSafe(select)).fetch_one(self.shop.catalog.executor());
            let copied: String = copied.await.unwrap();
            let insert = format!(
                "insert into {table} overriding system value \
                 select * from json_populate_recordset(null::{table}, '{copied}') on conflict do nothing"
            );
            self.run(*product, insert).await;
        }
    }

    /// Runs a statement in the product's shard.
    pub async fn run(&self, product: Uuid, statement: String) {
        let pool = self.shards.of_key(product.as_bytes()).unwrap().pool;
        pool.execute(AssertSqlSafe(statement.clone())).await.expect(&statement);
    }

    /// The same databases as seen when the product's shard does not answer.
    pub async fn without(&self, product: Uuid) -> Sources {
        let lost = self.shards.of_key(product.as_bytes()).unwrap().index;
        Sources {
            stock_location: StockLocation::new(Some(self.two.open_without(lost).await.unwrap())),
            ..self.shop.sources.clone()
        }
    }

    /// An order with the payment that fits its status, and without stock.
    pub async fn order(&self, status: &str) -> Placed {
        let order = self.shop.order(0, status).await;
        let line = format!(
            "insert into order_lines (order_id, position, product_id, quantity, price_minor) values ('{}', 2, '{}', 2, 0)",
            order.id, self.shade
        );
        self.shop.shard(0, line).await;
        let (state, ledger): (_, &[_]) = match status {
            "confirmed" => ("captured", &[("authorize", TOTAL), ("capture", TOTAL)]),
            "placed" => ("authorized", &[("authorize", TOTAL)]),
            _ => ("declined", &[]),
        };
        self.shop.pay(order, state, ledger).await;
        order
    }

    /// An order whose stock is in the catalogue, `reserved` until five minutes from now or `claimed`.
    pub async fn order_in_catalog(&self, status: &str, state: &str) -> Placed {
        let order = self.order(status).await;
        let (id, shade) = (order.id, self.shade);
        let insert = format!(
            "insert into inventory_reservations (order_id, state, products, slots, quantities, expires_at) values \
             ('{id}', '{state}', array['{LAMP}', '{shade}']::uuid[], '{{0, 0}}', '{{2, 2}}', now() + interval '5 minutes'); {} {}",
            effect(id, LAMP, state),
            effect(id, shade, state)
        );
        self.shop.catalog(insert).await;
        order
    }

    /// An order whose lines are in these states in the shards. The line of [`LAMP`] comes first.
    pub async fn order_in_shards(&self, status: &str, states: [&str; 2]) -> Placed {
        let order = self.order(status).await;
        for (product, state) in [LAMP, self.shade].into_iter().zip(states) {
            self.line(order.id, product, state).await;
        }
        order
    }

    pub async fn line(&self, order: Uuid, product: Uuid, state: &str) {
        let insert = format!(
            "insert into inventory_reservations (order_id, product_id, state, products, slots, quantities, expires_at) values \
             ('{order}', '{product}', '{state}', array['{product}'::uuid], '{{0}}', '{{2}}', now() + interval '5 minutes'); {}",
            effect(order, product, state)
        );
        self.run(product, insert).await;
    }

    pub async fn report(&self) -> Report {
        let limits = Limits::default();
        Report::new(&self.shop.sources, &limits, Duration::ZERO).await.unwrap()
    }

    /// Asserts that a full check finds exactly these invariants violated by these orders or products.
    pub async fn finds(&self, expected: &[(Invariant, Uuid)]) {
        let report = self.report().await;
        let id = |object: &str| object.split_once('/').unwrap().1.parse::<Uuid>().unwrap();
        let mut found = Vec::from_iter(report.findings.iter().map(|it| (it.invariant, id(&it.object))));
        let mut expected = expected.to_vec();
        expected.sort();
        found.sort();
        assert_eq!((found, report.unknown_orders), (expected, 0), "{report}");
    }
}

/// What a line in this state has done to the slots and the ledger.
fn effect(order: Uuid, product: Uuid, state: &str) -> String {
    match state {
        "reserved" => format!("update stock_slots set reserved = reserved + 2 where product_id = '{product}';"),
        "claimed" => format!(
            "update stock_slots set on_hand = on_hand - 2 where product_id = '{product}'; \
             insert into stock_movements (product_id, order_id, kind, quantity) values ('{product}', '{order}', 'claimed', -2);"
        ),
        _ => String::new(),
    }
}
