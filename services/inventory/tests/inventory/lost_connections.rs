//! Connections to Postgres that break in the middle of a transaction.

use crate::consistency::check;
use crate::shop::{Shop, authorized, order};
use shop_inventory::batcher::ReservationBatcher;
use shop_inventory::decide::{Command, Outcome};
use shop_inventory::reservation::Line;
use shop_inventory::store::execute::execute_with_locks;
use shop_kit_testshards::TIMEOUT;
use std::time::Instant;
use tokio::task::JoinSet;
use uuid::Uuid;

const KILL_ONE: &str = "select count(pg_terminate_backend(pid)) from (select pid from pg_stat_activity \
     where datname = current_database() and query like 'select request.%' \
     and pid <> pg_backend_pid() order by random() limit 1) as victim";

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_claim_that_dies_before_its_commit_did_nothing_and_is_done_again() {
    let shop = Shop::start().await;
    let (product, id) = (shop.product(5, 1).await, Uuid::now_v7());
    let lines = [(product, 2)];
    shop.reserve(id, &lines).await;
    let mut transaction = shop.pool.begin().await.unwrap();
    let commands = [Command::Claim {
        order: id,
        lines: vec![Line { product, quantity: 2 }],
    }];
    let outcomes = execute_with_locks(&mut transaction, &commands).await.unwrap();
    assert_eq!(outcomes.unwrap(), [Outcome::Claimed]);
    let pid: i32 = sqlx::query_scalar("select pg_backend_pid()")
        .fetch_one(&mut *transaction)
        .await
        .unwrap();
    sqlx::query("select pg_terminate_backend($1)")
        .bind(pid)
        .execute(shop.pool.executor())
        .await
        .unwrap();
    assert!(transaction.commit().await.unwrap_err().is_unavailable());
    assert_eq!(
        (shop.level(product).await, shop.state_of(id).await.as_deref()),
        ((5, 2), Some("reserved"))
    );
    shop.handle(&[authorized(id, &lines, false)]).await;
    assert_eq!(shop.level(product).await, (3, 0));
    check(&shop.pool).await;
}

/// Every order commands until it has an answer; a killer ends connections meanwhile.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn nothing_is_lost_or_sold_twice_when_connections_die() {
    let shop = Shop::start().await;
    let product = shop.product(60, 4).await;
    let batchers = [shop.another_batcher(), shop.another_batcher()];
    let (mut asking, mut held, mut killed, begun) = (JoinSet::new(), 0, 0, Instant::now());
    // As many orders as it takes: those that find nothing left use a connection all the same.
    for order in 0..=usize::MAX {
        if order >= 100 && killed >= 10 {
            break;
        }
        assert!(
            begun.elapsed() < TIMEOUT,
            "only {killed} connections were there to be killed"
        );
        let batcher = batchers[order % 2].clone();
        asking.spawn(async move { until_answered(&batcher, product).await });
        if asking.len() >= 20 {
            killed += shop.count(KILL_ONE).await;
            held += usize::from(asking.join_next().await.unwrap().unwrap());
        }
    }
    held += asking.join_all().await.into_iter().filter(|held| *held).count();
    assert_eq!((held, shop.level(product).await), (60, (60, 60)));
    check(&shop.pool).await;
}

async fn until_answered(batcher: &ReservationBatcher, product: Uuid) -> bool {
    let (id, begun) = (Uuid::now_v7(), Instant::now());
    loop {
        match batcher.reserve(order(id, &[(product, 1)])).await {
            Ok(Outcome::Reserved(_) | Outcome::Unchanged(_)) => return true,
            Ok(Outcome::Short(_)) => return false,
            Ok(other) => panic!("{other:?}"),
            Err(error) => assert!(begun.elapsed() < TIMEOUT, "{error}"),
        }
    }
}
