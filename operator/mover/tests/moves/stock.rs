//! The products of the database `inventory` are split into more shards and merged again.

use super::{Servers, even_share, under_load};
use shop_api::moves::{Order, Phase};
use shop_contract::database::INVENTORY;
use shop_kit_postgres::ShardedPool;
use sqlx::AssertSqlSafe;
use std::collections::BTreeSet;
use uuid::Uuid;

/// Each table in which [`sell_out`] leaves rows of a product, with the column of its ID and the number of those rows.
const PLACED: [(&str, &str, usize); 7] = [
    ("stock_slots", "product_id", 1),
    ("inventory_reservations", "product_id", 1),
    ("stock_movements", "product_id", 2),
    ("stock_changes", "product_id", 1),
    ("stock_counts", "product_id", 1),
    ("stock_availability_changes", "product_id", 2),
    ("inventory_idempotency", "owner", 1),
];
const WRONG_BALANCES: &str = "select count(*) from stock_slots left join stock_balances as balance using (product_id)
    where on_hand <> coalesce(balance.quantity, 0) + (select coalesce(sum(later.quantity), 0) from stock_movements as later
        where later.product_id = stock_slots.product_id and later.id > coalesce(balance.added_through, 0))";

async fn start(count: u16) -> (Servers, ShardedPool) {
    let servers = Servers::start(INVENTORY, count, &["inventory/shards"]).await;
    let months = "select create_stock_movement_partitions(now())";
    servers.settings().pool().execute(months).await.unwrap();
    let shards = servers.product_shards();
    (servers, shards)
}

/// Stocks a new product and sells all of it, which fires both triggers of `stock_slots`.
async fn sell_out(shards: &ShardedPool) -> Uuid {
    let (product, order) = (Uuid::new_v4(), Uuid::now_v7());
    let pool = shards.of_key(product.as_bytes()).unwrap().pool;
    for statements in [
        format!(
            "insert into stock_slots (product_id, slot, on_hand) values ('{product}', 0, 3);
             insert into stock_movements (product_id, kind, quantity) values ('{product}', 'seeded', 3);
             insert into stock_changes (id, product_id, kind, quantity, actor) values ('{order}', '{product}', 'seeded', 3, '{order}');
             insert into stock_counts values ('{product}', '{order}');
             insert into inventory_idempotency values ('{product}', '', '', '{order}')"
        ),
        format!("select inventory_reserve('{order}', '{{{product}}}', '{{3}}', 900)"),
        format!(
            "update stock_slots set on_hand = 0, reserved = 0 where product_id = '{product}';
             update inventory_reservations set state = 'claimed' where order_id = '{order}';
             insert into stock_movements (product_id, order_id, kind, quantity) values ('{product}', '{order}', 'claimed', -3);
             insert into inventory_inbox values ('', '{product}');
             insert into inventory_outbox (id, kind, payload) values ('{product}', '', '')"
        ),
        "select advance_stock_balances(100)".to_owned(),
    ] {
        pool.execute(AssertSqlSafe(statements)).await.unwrap();
    }
    product
}

impl Servers {
    /// Checks that these servers have all rows of the products, in equal ranges of buckets.
    async fn have_all_of(&self, indexes: &[usize], products: &BTreeSet<Uuid>) {
        let mut events = Vec::new();
        for (position, &index) in (0..).zip(indexes) {
            let own = even_share(products, position, indexes.len());
            for (table, column, rows) in PLACED {
                let expected = Vec::from_iter(own.iter().flat_map(|it| vec![*it; rows]));
                assert_eq!(self.ids(index, table, column).await, expected, "{table} of {index}");
            }
            let handled = self.ids(index, "inventory_inbox", "event_id").await;
            assert!(own.iter().all(|it| handled.contains(it)), "the inbox of {index}");
            let balances = self.ids(index, "stock_balances", "product_id").await;
            assert!(!balances.is_empty() && balances.iter().all(|it| own.contains(it)));
            assert_eq!(self.sql(index, WRONG_BALANCES).await, "0");
            assert_eq!(self.sql(index, "select count(*) from stock_balances_cursor").await, "1");
            let continues = "select nextval('stock_movements_id_seq') > greatest((select max(id) from stock_movements), seen_through)
                from stock_balances_cursor";
            assert_eq!(self.sql(index, continues).await, "t", "the ledger of {index}");
            events.extend(self.ids(index, "inventory_outbox", "id").await);
        }
        events.sort();
        assert_eq!(events, Vec::from_iter(products.iter().copied()));
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn products_are_split_and_merged_while_they_sell() {
    let (servers, shards) = start(6).await;
    let mut products = BTreeSet::new();
    for _ in 0..60 {
        products.insert(sell_out(&shards).await);
    }
    let ending = |order: &Order| Order {
        undo_seconds: 0,
        ..order.clone()
    };

    let split = ending(&servers.order([0, 1, 4]));
    let work = async { drop(servers.reach(&split, Phase::Completed).await) };
    products.extend(under_load(async || sell_out(&shards).await, work).await);
    servers.have_all_of(&[1, 2, 3], &products).await;

    // The first new shard has two sources, and must continue above the one that is far ahead.
    let ahead = "select setval('stock_movements_id_seq', nextval('stock_movements_id_seq') + 1000000)";
    let ahead = servers.sql(1, ahead).await;
    let merge = servers.order([1, 4, 6]);
    let work = async {
        servers.reach(&merge, Phase::Switched).await;
        let undo = Order {
            undo: true,
            ..merge.clone()
        };
        assert!(!servers.reach(&undo, Phase::Switched).await.is_switched);
        servers.reach(&ending(&merge), Phase::Completed).await;
    };
    products.extend(under_load(async || sell_out(&shards).await, work).await);
    servers.have_all_of(&[4, 5], &products).await;
    for index in [4, 5] {
        let is_above = format!("select nextval('stock_movements_id_seq') > {ahead}");
        assert_eq!(servers.sql(index, &is_above).await, "t");
    }
    let changed = shards.all()[0].pool.execute("delete from stock_movements").await;
    assert!(changed.unwrap_err().to_string().contains("append-only"));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn stock_in_the_wrong_shard_is_found() {
    let (servers, shards) = start(3).await;
    for _ in 0..40 {
        sell_out(&shards).await;
    }
    let order = servers.held([0, 1, 3]);
    servers.copy(&order).await;
    let row = "delete from stock_counts where product_id = (select product_id from stock_counts limit 1)
        returning to_json(stock_counts)";
    let row = servers.sql(1, row).await;
    let insert = format!("insert into stock_counts select * from json_populate_record(null::stock_counts, '{row}')");
    servers.sql(2, &insert).await;
    assert_eq!(
        servers.verdict(&order).await,
        "rows of stock_counts would be in another product's shard"
    );
}
