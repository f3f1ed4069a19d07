//! What claims and background jobs cost at the database, and what can happen between the two statements of a claim.

use crate::consistency::check;
use crate::shop::{Shop, authorized};
use prometheus::Registry;
use shop_inventory::databases::Databases;
use shop_inventory::job::events::InventoryHandler;
use shop_inventory::job::housekeeping::keep_house;
use shop_inventory::job::sweep::{due_gauge, expire_due};
use shop_inventory::store::survey::{Survey, survey};
use shop_kit_events::Handler;
use shop_kit_postgres::Pool;
use shop_kit_testshards::TIMEOUT;
use sqlx::Row;
use std::time::{Duration, Instant};
use uuid::Uuid;

/// A shop, and another pool of its database. That pool has one connection, which therefore sees all its statements.
async fn shop_and_connection() -> (Shop, Pool) {
    let mut shop = Shop::start().await;
    shop.database.timeouts.connections = 1;
    let pool = shop.database.pool("postgres/catalog");
    (shop, pool)
}

/// How many prepared statements the connection has executed, and how often it has planned one of them at most.
async fn executions_and_plans(pool: &Pool) -> (i64, i64) {
    let query = sqlx::query(
        "select coalesce(sum(generic_plans + custom_plans), 0)::bigint, coalesce(max(custom_plans), 0) \
         from pg_prepared_statements where statement not like '%pg_prepared_statements%'",
    );
    pool.fetch_one(query, |row| Ok((row.try_get(0)?, row.try_get(1)?)))
        .await
        .unwrap()
}

/// PostgreSQL plans the first five executions of a statement, and all later ones if its generic plan looks worse.
#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_batch_of_claims_takes_two_statements_that_keep_their_plans() {
    let (shop, pool) = shop_and_connection().await;
    let (handler, lines) = (
        InventoryHandler {
            ledger_months: None,
            databases: Databases::new(pool.clone(), None),
        },
        [(shop.product(20, 2).await, 1)],
    );
    for size in [1, 1, 1, 1, 1, 1, 3] {
        let mut batch = Vec::new();
        for _ in 0..size {
            let order = Uuid::now_v7();
            assert_eq!(shop.reserve(order, &lines).await.status, 201);
            batch.push(authorized(order, &lines, false));
        }
        handler.handle(&batch).await.unwrap();
    }
    assert_eq!(executions_and_plans(&pool).await, (14, 5));
    assert_eq!(shop.level(lines[0].0).await, (11, 0));
    check(&shop.pool).await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_claim_whose_reservation_ends_before_its_write_is_decided_again() {
    let shop = Shop::start().await;
    let product = shop.product(5, 1).await;
    let lines = [(product, 2)];
    for (state, reply) in [("expired", "stock.claimed"), ("released", "stock.rejected")] {
        let order = Uuid::now_v7();
        assert_eq!(shop.reserve(order, &lines).await.status, 201);
        let mut other = shop.pool.begin().await.unwrap();
        let end = sqlx::query("update inventory_reservations set state = $2 where order_id = $1");
        other.execute(end.bind(order).bind(state)).await.unwrap();
        other.execute("update stock_slots set reserved = 0").await.unwrap();
        let commit_when_the_claim_waits = async {
            let waiting = "select count(*) from pg_stat_activity where datname = current_database() \
                           and wait_event_type = 'Lock'";
            let begun = Instant::now();
            while shop.count(waiting).await == 0 {
                assert!(begun.elapsed() < TIMEOUT, "the claim does not wait for the reservation");
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
            other.commit().await.unwrap();
        };
        let batch = [authorized(order, &lines, false)];
        tokio::join!(shop.handle(&batch), commit_when_the_claim_waits);
        assert_eq!(shop.events(order).await, [reply]);
        assert_eq!(shop.level(product).await, (3, 0));
    }
    check(&shop.pool).await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn each_background_job_takes_one_statement_until_something_is_due() {
    let (shop, pool) = shop_and_connection().await;
    let (overdue, databases) = (due_gauge(&Registry::new()).unwrap(), Databases::new(pool.clone(), None));
    assert_eq!(expire_due(&databases, &overdue).await.unwrap(), Duration::from_secs(60));
    keep_house(&pool).await.unwrap();
    assert_eq!(executions_and_plans(&pool).await.0, 2);

    let (product, late, soon) = (shop.product(5, 1).await, Uuid::now_v7(), Uuid::now_v7());
    for order in [late, soon] {
        assert_eq!(shop.reserve(order, &[(product, 1)]).await.status, 201);
    }
    let shorten = "update inventory_reservations set expires_at = now() + interval '59 seconds'";
    shop.pool.execute(shorten).await.unwrap();
    shop.make_overdue(late).await;
    assert!(expire_due(&databases, &overdue).await.unwrap() < Duration::from_secs(60));
    assert_eq!((shop.level(product).await, overdue.get()), ((5, 1), 0));

    for statement in [
        "update inventory_reservations set settled_at = now() - interval '8 days' where state = 'expired'",
        "insert into inventory_idempotency (owner, key, fingerprint, token, created_at) \
         values (gen_random_uuid(), 'k', '', gen_random_uuid(), now() - interval '49 hours')",
        "do $$ begin execute format('drop table stock_movements_%s', \
         to_char(now() at time zone 'utc' + interval '3 months', 'YYYY_MM')); end $$",
    ] {
        shop.pool.execute(statement).await.unwrap();
    }
    let everything = Survey {
        has_old_reservations: true,
        has_expired_keys: true,
        lacks_partitions: true,
        has_new_movements: true,
    };
    assert_eq!(survey(&pool).await.unwrap(), everything);
    keep_house(&pool).await.unwrap();
    // A movement is added to its balance in the round after the one that first saw it.
    let rest = Survey {
        has_new_movements: true,
        ..Survey::default()
    };
    assert_eq!(survey(&pool).await.unwrap(), rest);
}
