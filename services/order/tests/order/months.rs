//! The monthly partitions: which one an order is in, how it is found, and how they are created and detached.

use crate::fake_services::KETTLE;
use crate::saga::payment;
use crate::shop::Shop;
use jiff::{Timestamp, ToSpan, Zoned};
use prometheus::{Encoder, Registry, TextEncoder};
use shop_contract::api::order::{Charges, SoldLine};
use shop_contract::api::{Order, OrderStatus};
use shop_contract::event::{ORDER_PLACED, PAYMENT_CAPTURED};
use shop_kit_events::{Handler, Outgoing};
use shop_kit_postgres::month::Month;
use shop_kit_postgres::{Shard, Time};
use shop_kit_testshards::TIMEOUT;
use shop_order::job::partitions::maintain;
use shop_order::job::sweep::sweep;
use shop_order::metrics::OrderMetrics;
use shop_order::store::place::{NewOrder, Outcome, place};
use shop_order::{start, store};
use tokio::time::Instant;
use uuid::Uuid;

/// The first moment of the month so many months from now, in UTC.
fn month_start(months: i32) -> Timestamp {
    let now = Zoned::now().with_time_zone(jiff::tz::TimeZone::UTC);
    let first = now.first_of_month().unwrap().start_of_day().unwrap();
    first.checked_add(months.months()).unwrap().timestamp()
}

/// A UUIDv7 of this moment.
fn id_at(time: Timestamp) -> Uuid {
    let milliseconds = u128::try_from(time.as_millisecond()).unwrap();
    let random = Uuid::new_v4().as_u128() & 0x0fff_3fff_ffff_ffff_ffff;
    Uuid::from_u128((milliseconds << 80) | 0x7000_8000_0000_0000_0000 | random)
}

impl Shop {
    fn shard(&self, index: u16) -> Shard {
        self.pools.get(index).unwrap()
    }

    async fn text(&self, sql: &'static str, id: Uuid) -> String {
        let pool = self.pool(0);
        sqlx::query_scalar(sql)
            .bind(id)
            .fetch_one(pool.executor())
            .await
            .unwrap()
    }

    async fn set(&self, order: Uuid, status: &str) {
        let pool = self.pool(0);
        sqlx::query("update orders set status = $2 where id = $1")
            .bind(order)
            .bind(status)
            .execute(pool.executor())
            .await
            .unwrap();
    }

    /// Writes an order as a checkout at that moment would.
    async fn order_at(&self, user: Uuid, time: Timestamp) -> Uuid {
        let id = id_at(time);
        let order = Order {
            held: false,
            id,
            user_id: user,
            status: OrderStatus::Placed,
            total_minor: 250,
            currency: "EUR".to_owned(),
            shard: 0,
            number: String::new(),
            charges: Charges::default(),
            lines: vec![SoldLine {
                product_id: KETTLE,
                quantity: 1,
                price_minor: 250,
                ..SoldLine::default()
            }],
            cancel_reason: None,
            ship_to: None,
            record: Default::default(),
            created_at: Time::of_id(id).unwrap().to_string(),
        };
        let new = NewOrder {
            customer: None,
            order: &order,
            synthetic: false,
            payment_token: "tok_ok",
            event: Outgoing::new(Uuid::now_v7(), ORDER_PLACED, &()),
            answer: "{}",
            location: "",
            ticket: None,
            cart: None,
        };
        assert_eq!(place(&self.shard(0), &new).await.unwrap(), Outcome::Placed);
        id
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_order_is_in_the_partition_of_its_id_and_found_there() {
    let shop = Shop::start().await;
    let user = shop.two.user_in(0);
    let next = month_start(1);
    for (moment, months) in [
        (next - 1.millisecond(), 0),
        (next, 1),
        (month_start(0), 0),
        (month_start(0) - 1.millisecond(), -1),
    ] {
        let id = shop.order_at(user, moment).await;
        let month = Month::of(month_start(months)).to_string().replace('-', "_");
        let month = month.strip_suffix("_01").unwrap();
        for (table, sql) in [
            ("orders", "select tableoid::regclass::text from orders where id = $1"),
            (
                "order_lines",
                "select tableoid::regclass::text from order_lines where order_id = $1",
            ),
        ] {
            assert_eq!(shop.text(sql, id).await, format!("{table}_{month}"), "{moment}");
        }
        let shown = shop.get(user, &format!("/api/v1/orders/{id}")).await;
        let created_at = Time::of_id(id).unwrap().to_string();
        assert_eq!(shown.body["created_at"].as_str().unwrap(), created_at);
        let written = "select to_char(created_at at time zone 'utc', 'YYYY-MM-DD\"T\"HH24:MI:SS.US\"Z\"') from orders where id = $1";
        assert_eq!(shop.text(written, id).await, created_at);
        shop.saga()
            .handle(&[payment(PAYMENT_CAPTURED, user, id)])
            .await
            .unwrap();
        let sql = "select tableoid::regclass::text from order_history where order_id = $1";
        assert_eq!(shop.text(sql, id).await, format!("order_history_{month}"));
    }
    let page = shop.get(user, "/api/v1/orders?limit=100").await;
    let times: Vec<&str> = page.body["items"]
        .as_array()
        .unwrap()
        .iter()
        .map(|order| order["created_at"].as_str().unwrap())
        .collect();
    assert!(
        times.len() == 4 && times.is_sorted_by(|one, other| one > other),
        "{times:?}"
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_id_finds_its_one_partition() {
    let shop = Shop::start().await;
    let user = shop.two.user_in(0);
    let id = shop.order(user).await;
    for statement in [
        "explain (costs off) select id, (select count(*) from order_lines where order_id = orders.id) from orders where id = $1",
        "explain (costs off) select id from orders where id = any(array[$1::uuid]) for update",
        "explain (costs off) update orders set status = last.status from (select $1::uuid as id, 'x' as status) as last \
         where orders.id = last.id and orders.id = any(array[$1::uuid])",
    ] {
        let plan: Vec<String> = sqlx::query_scalar(statement)
            .bind(id)
            .fetch_all(shop.pool(0).executor())
            .await
            .unwrap();
        let touched = |plan: &String| plan.contains(" on orders_") || plan.contains("using orders_");
        let scans = plan
            .iter()
            .filter(|line| touched(line) && line.contains("Scan"))
            .count();
        assert_eq!(scans, 1, "{}", plan.join("\n"));
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn partitions_are_created_ahead_by_migration_and_worker() {
    let shop = Shop::start().await;
    let (pool, current) = (shop.pool(1), Month::of(Timestamp::now()));
    let existing = store::partition::list(&pool).await.unwrap();
    assert!(
        (-1..=3).all(|months| existing.contains(&current.plus(months))),
        "{existing:?}"
    );
    let later = month_start(7);
    assert_eq!(maintain(&pool, later, None).await.unwrap(), 3);
    let existing = store::partition::list(&pool).await.unwrap();
    assert!(
        (7..=10).all(|months| existing.contains(&current.plus(months))),
        "{existing:?}"
    );
    // Two workers at the same moment.
    let (one, other) = tokio::join!(
        maintain(&pool, month_start(20), None),
        maintain(&pool, month_start(20), None)
    );
    assert_eq!((one.unwrap(), other.unwrap()), (3, 3));
    let parts = "select count(*) from pg_inherits where inhparent in ('orders'::regclass, 'order_lines'::regclass, 'order_history'::regclass)";
    assert_eq!(shop.count(1, parts).await % 3, 0);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn migrating_again_changes_nothing() {
    let shop = Shop::start().await;
    let order = shop.order(shop.two.user_in(0)).await;
    for _ in 0..2 {
        let deadline = Instant::now() + TIMEOUT;
        start::migrate(shop.two.settings.clone(), deadline).await.unwrap();
    }
    let partitions = "select count(*) from pg_inherits where inhparent = 'orders'::regclass";
    assert_eq!(
        (shop.count(0, partitions).await, shop.count(1, partitions).await),
        (5, 5)
    );
    assert_eq!(
        shop.text("select status from orders where id = $1", order).await,
        "placed"
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn old_months_are_detached_by_policy_and_stay_as_tables() {
    let shop = Shop::start().await;
    let (user, pool) = (shop.two.user_in(0), shop.pool(0));
    let old = shop.order_at(user, month_start(0) - 1.millisecond()).await;
    let this = shop.order(user).await;
    let later = month_start(2);
    maintain(&pool, later, Some(2)).await.unwrap();
    assert_eq!(
        shop.get(user, &format!("/api/v1/orders/{old}")).await.status,
        200,
        "it still waits for its payment"
    );
    shop.saga()
        .handle(&[payment(PAYMENT_CAPTURED, user, old)])
        .await
        .unwrap();
    maintain(&pool, later, Some(3)).await.unwrap();
    assert_eq!(
        shop.get(user, &format!("/api/v1/orders/{old}")).await.status,
        200,
        "it is not old enough"
    );
    for status in ["confirmed", "packing", "shipped"] {
        shop.set(old, status).await;
        maintain(&pool, later, Some(2)).await.unwrap();
        let shown = shop.get(user, &format!("/api/v1/orders/{old}")).await.status;
        assert_eq!(shown, 200, "one that is {status} is still open");
    }
    shop.set(old, "delivered").await;
    maintain(&pool, later, Some(2)).await.unwrap();
    for path in ["", "/history"] {
        assert_eq!(shop.get(user, &format!("/api/v1/orders/{old}{path}")).await.status, 404);
    }
    assert_eq!(shop.get(user, &format!("/api/v1/orders/{this}")).await.status, 200);
    let month = Month::of(month_start(-1)).to_string().replace('-', "_");
    let month = month.strip_suffix("_01").unwrap();
    for noun in ["orders", "order_lines", "order_history"] {
        let table = format!("select count(*) from {noun}_{month}");
        let rows: i64 = sqlx::query_scalar(sqlx::AssertSqlSafe(table))
            .fetch_one(pool.executor())
            .await
            .unwrap();
        assert_eq!(rows, 1, "{noun}");
    }
    let again = maintain(&pool, later, Some(2)).await;
    assert_eq!(again.unwrap(), 3, "what is detached is not detached again");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn orders_that_wait_are_counted_by_age() {
    let shop = Shop::start().await;
    let (user, registry) = (shop.two.user_in(0), Registry::new());
    let metrics = OrderMetrics::new(&registry).unwrap();
    for _ in 0..3 {
        shop.order(user).await;
    }
    shop.confirmed_order(user).await;
    let aged = "update orders set created_at = now() - interval '20 minutes' where id = (select min(id::text)::uuid from orders)";
    assert_eq!(shop.run(0, aged).await, 1);
    let failed = sweep(&shop.shard(0), Timestamp::now(), Default::default(), &metrics).await;
    assert!(failed.is_empty(), "{failed:?}");
    let mut text = Vec::new();
    TextEncoder::new().encode(&registry.gather(), &mut text).unwrap();
    let text = String::from_utf8(text).unwrap();
    for line in [
        "shop_orders_placed{age=\"over_15m\",shard=\"0\"} 1",
        "shop_orders_placed{age=\"under_1m\",shard=\"0\"} 2",
        "shop_orders_months_ahead{shard=\"0\"} 3",
    ] {
        assert!(text.contains(line), "{line} is not in\n{text}");
    }
}
