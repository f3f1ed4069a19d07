//! Moves between real servers, with the services' tables and through their pools.

// Test code may stop at the first surprise; clippy counts only the tests themselves as such, not what they call.
#![allow(clippy::unwrap_used)]

mod analytics;
mod content;
mod resharding;
mod servers;
mod stock;
mod verification;

use futures::future::join_all;
use servers::Servers;
use shop_api::moves::{Order, Phase, Report};
use shop_contract::bucket::bucket_of_key;
use shop_contract::shard_map::even_range;
use shop_kit_postgres::Timeouts;
use sqlx::{Connection, Executor, Row};
use std::cell::Cell;
use std::collections::BTreeSet;
use std::time::Duration;
use tokio::time::sleep;
use uuid::Uuid;

const PATIENCE: Duration = Duration::from_secs(180);
const TIMEOUTS: Timeouts = Timeouts {
    acquire: PATIENCE,
    statement: PATIENCE,
    connections: 4,
    barrier: None,
    accepts_standby: false,
};

/// The products that belong in one of so many shards with equal ranges of buckets.
fn even_share(products: &BTreeSet<Uuid>, position: u16, shards: usize) -> Vec<Uuid> {
    let (first, last) = even_range(position, shards.try_into().unwrap());
    let is_own = |product: &&Uuid| (first..=last).contains(&bucket_of_key(product.as_bytes()).0);
    let own = Vec::from_iter(products.iter().filter(is_own).copied());
    assert!(!own.is_empty(), "shard {position} has no product");
    own
}

/// What four customers have been told while `work` went on.
async fn under_load<T>(customer: impl AsyncFn() -> T, work: impl Future<Output = ()>) -> Vec<T> {
    let is_done = Cell::new(false);
    let load = join_all((0..4).map(async |_| {
        let mut all = Vec::new();
        while !is_done.get() {
            all.push(customer().await);
            sleep(Duration::from_millis(30)).await;
        }
        all
    }));
    let work = async {
        work.await;
        is_done.set(true);
    };
    tokio::join!(load, work).0.into_iter().flatten().collect()
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_database_moves_past_obstacles_and_comes_back() {
    let servers = Servers::start("catalog", 2, &["product", "inventory", "recommendation"]).await;
    let (pool, order) = (servers.settings().pool(), servers.order([0, 1, 2]));
    pool.execute("create table numbers (number serial, twice int generated always as (2 * number) stored)")
        .await
        .unwrap();
    let mut migration = servers.session(0).await;
    migration
        .execute("set application_name = 'shop-migration'")
        .await
        .unwrap();
    servers
        .until(&order, |it| it.message.contains("a migration is under way"))
        .await;
    migration.close().await.unwrap();
    servers.sql(0, "create schema own; create table own.notes ()").await;
    servers
        .until(&order, |it| it.message.contains("own.notes would stay behind"))
        .await;
    servers.sql(0, "drop schema own cascade").await;

    let work = async {
        servers
            .reach(
                &Order {
                    hold: Some(String::new()),
                    ..order.clone()
                },
                Phase::Verified,
            )
            .await;
        assert!(
            pool.execute("alter table numbers add later int")
                .await
                .unwrap_err()
                .is_unavailable()
        );
        // As a mover leaves it that ends in a pause.
        servers
            .sql(0, "revoke usage on schema public from public, pg_database_owner")
            .await;
        servers.reach(&order, Phase::Switched).await;
        let limit = pool
            .fetch_one(sqlx::query("show statement_timeout"), |it| it.try_get::<String, _>(0))
            .await;
        assert_eq!(limit.unwrap(), "3min");
        let stream = servers.sql(0, "select subname from pg_subscription").await;
        servers.sql(0, &format!("drop subscription {stream}")).await;
        servers
            .reach(
                &Order {
                    undo: true,
                    undo_seconds: 0,
                    ..order.clone()
                },
                Phase::Cancelled,
            )
            .await;
    };
    let count = under_load(
        async || pool.execute("insert into numbers default values").await.unwrap(),
        work,
    )
    .await
    .len();
    let found = "select concat_ws(' ', count(*), count(distinct twice), (select count(*) from pg_replication_slots)) from numbers";
    assert_eq!(servers.sql(0, found).await, format!("{count} {count} 0"));
    pool.execute("alter table numbers add later int").await.unwrap();
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_commit_that_waits_for_a_standby_is_reported() {
    let servers = Servers::start("payments", 2, &["payment"]).await;
    let standbys = async |names: &str| {
        servers
            .sql(1, &format!("alter system set synchronous_standby_names = '{names}'"))
            .await;
        servers.sql(1, "select pg_reload_conf()").await;
    };
    standbys("absent").await;
    // The checkpointer tells the other processes that commits must wait, and reloads its settings before it works.
    servers.sql(1, "checkpoint").await;
    let mut mover = servers.mover();
    let (order, mut reports) = (servers.order([0, 1, 2]), mover.reports());
    let names_it = |it: &Option<Report>| {
        it.as_ref()
            .is_some_and(|it| it.status.message.contains("commit on payments-1"))
    };
    tokio::select! {
        () = async { loop { mover.step(&order).await; } } => {}
        found = tokio::time::timeout(PATIENCE, reports.wait_for(names_it)) => assert!(matches!(found, Ok(Ok(_)))),
    }
    drop(mover);
    standbys("").await;
    servers.reach(&order, Phase::Switched).await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_move_continues_after_a_switchover_and_copies_again_after_a_failover() {
    let mut servers = Servers::start("payments", 2, &["payment"]).await;
    assert!(
        servers.all[0].version() >= 17,
        "this test needs the servers that ./shop test installs"
    );
    servers.sql(0, "create table numbers (number serial primary key)").await;
    let held = |servers: &Servers| Order {
        hold: Some(String::new()),
        ..servers.order([0, 1, 2])
    };
    let write_and_verify = async |servers: &Servers| {
        servers.sql(0, "insert into numbers default values").await;
        servers.reach(&held(servers), Phase::Verified).await;
    };
    // A new copy creates the tables again.
    let table = "select 'numbers'::regclass::oid";
    write_and_verify(&servers).await;
    for (index, is_planned) in [(0, true), (1, true), (0, true), (0, false), (1, false)] {
        let before = servers.sql(1, table).await;
        servers.replace_primary(index, is_planned, write_and_verify).await;
        write_and_verify(&servers).await;
        assert_eq!(servers.sql(1, table).await == before, is_planned, "payments-{index}");
    }

    // A change that a switchover has lost after all.
    servers.replace_primary(1, true, write_and_verify).await;
    servers.sql(1, "delete from numbers where number = 1").await;
    servers.reach(&servers.order([0, 1, 2]), Phase::Switched).await;
    let rows = "select string_agg(number::text, ' ' order by number) from numbers";
    let found = servers.sql(1, rows).await;
    assert!(
        found.starts_with("1 ") && found == servers.sql(0, rows).await,
        "{found}"
    );
}
