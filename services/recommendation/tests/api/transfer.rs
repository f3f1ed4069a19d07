//! The transfer from `catalog` into the database `analytics`.

use crate::recommendations::bought;
use crate::shop::Shop;
use crate::two_databases::{assert_same, contents, deliver, deliver_all, events, run, texts};
use prometheus::{Registry, TextEncoder};
use shop_contract::database::RELAY_LOCK;
use shop_contract::event::{ANALYTICS_WORK, ORDER_CONFIRMED, RECOMMENDATION_WORK};
use shop_kit_events::{HandleError, Message};
use shop_kit_postgres::{Pool, Reads};
use shop_kit_testbroker::TestBroker;
use shop_kit_testshards::TIMEOUT;
use shop_recommendation::config::{Storage, WorkConfig};
use shop_recommendation::databases::{Databases, Location};
use shop_recommendation::job::transfer::{Pace, Transfer, percent_gauge};
use shop_recommendation::start;
use shop_recommendation::store::copy::TABLES;
use shop_recommendation::store::transfer;
use std::cell::Cell;
use std::future::poll_fn;
use std::task::Poll;
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};
use tokio_util::sync::CancellationToken;

/// Rows of the tables that events do not fill.
const OTHER_ROWS: &str = r"
    insert into recommendation_set_aside select 'analytics', 'a ''b'', \c', 0, n, 'kind', '\x00ff', 'why' from generate_series(1, 30) as n;
    insert into recommendation_neighbours values (3, md5('a')::uuid, array[md5('b')::uuid], '{0.33333334}');
    update recommendation_training set run = 3, model_run = 3, model = 'null'";

/// Drops `work` when it has waited `waits` times, as if its process had been killed there.
async fn interrupt<T>(work: impl Future<Output = T>, mut waits: u64) -> Option<T> {
    let mut work = Box::pin(work);
    poll_fn(|context| match work.as_mut().poll(context) {
        Poll::Ready(done) => Poll::Ready(Some(done)),
        Poll::Pending if waits == 0 => Poll::Ready(None),
        Poll::Pending => {
            waits -= 1;
            Poll::Pending
        }
    })
    .await
}

/// A process of its own, which learns of the switch only when it is refused.
async fn consume(databases: &Databases, event: &Message) {
    while let Err(error) = deliver(databases, event).await {
        assert!(matches!(error, HandleError::Unavailable(_)), "{error:?}");
        databases.locate().await.unwrap();
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_transfer_by_interrupted_workers_under_load_counts_every_event_once() {
    let (shop, plain) = tokio::join!(Shop::with_analytics(), Shop::with_stream());
    let earlier = events(0, 12);
    for shop in [&shop, &plain] {
        run(&shop.pool, OTHER_ROWS).await;
        deliver_all(shop, &earlier).await;
    }
    let (steps, interrupted, is_finished) = (Cell::new(0), Cell::new(0), Cell::new(false));
    let work = async |seed: u64| {
        let worker = Transfer {
            databases: shop.storage.open(),
            ..shop.worker(60)
        };
        for round in seed.. {
            match Box::pin(interrupt(worker.step(), round * 37 % 61 * (1 + round % 3))).await {
                Some(Ok(Pace::Later)) => sleep(Duration::from_millis(5)).await,
                Some(Ok(_)) => steps.update(|it| it + 1),
                // A writer has held a lock for too long.
                Some(Err(error)) => assert!(error.to_string().contains("lock timeout"), "{error}"),
                None => interrupted.update(|it| it + 1),
            }
            if transfer::read(&shop.pool)
                .await
                .unwrap()
                .is_some_and(|it| it.is_finished)
            {
                return is_finished.set(true);
            }
        }
    };
    // The events keep pace with the steps, so that they neither run out nor outrun a slow machine. Early ones come again.
    let lane = async |lane| {
        let (databases, events) = (shop.storage.open(), events(lane, 400));
        let (mut sent, mut after_the_switch) = (0, 0);
        while after_the_switch < 5 {
            while steps.get() < 2 * sent && !is_finished.get() {
                sleep(Duration::from_millis(1)).await;
            }
            consume(&databases, &events[sent]).await;
            consume(&databases, &events[sent / 2]).await;
            sent += 1;
            after_the_switch += u32::from(is_finished.get());
        }
        for sent in 0..sent {
            deliver_all(&plain, &[events[sent].clone(), events[sent / 2].clone()]).await;
        }
    };
    let all = async { tokio::join!(work(0), work(1_000), lane(1), lane(2)) };
    timeout(TIMEOUT, Box::pin(all)).await.unwrap();

    assert!(interrupted.get() > 0);
    let expected = contents(&plain.pool).await;
    assert_same(&contents(shop.analytics()).await, &expected);
    for table in TABLES {
        assert!(expected.iter().any(|it| it.starts_with(table)), "{table} is empty");
    }
    assert_eq!(transfer::read(&shop.pool).await.unwrap().unwrap().pass, 2);
}

/// Returns statements that undo every later commit in a database, as a failover to a standby that lags behind does.
async fn snapshot(pool: &Pool) -> String {
    let mut undo = "set local shop.analytics_transfer = 'on';".to_owned();
    let state = [
        "recommendation_transfer_log",
        "recommendation_transfer_copy",
        "recommendation_transfer",
    ];
    for table in TABLES.into_iter().chain(state) {
        run(pool, &format!("create table saved_{table} as table {table}")).await;
        undo += &format!("delete from {table}; insert into {table} overriding system value table saved_{table};");
    }
    undo
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn commits_that_either_database_loses_during_the_copy_are_noticed() {
    for is_catalog_lost in [false, true] {
        let shop = Shop::with_analytics().await;
        deliver_all(&shop, &events(0, 3)).await;
        shop.transfer_until(|it| it.pass == 2 && it.percent > 90).await;
        let failing = if is_catalog_lost { &shop.pool } else { shop.analytics() };
        let undo = snapshot(failing).await;
        deliver_all(&shop, &events(1, 3)).await;
        shop.transfer_until(|it| it.is_frozen).await;
        run(failing, &undo).await;
        shop.transfer().await;
        assert_same(&contents(shop.analytics()).await, &contents(&shop.pool).await);
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_switch_survives_a_failover_of_either_database() {
    let shop = Shop::with_analytics().await;
    deliver_all(&shop, &events(0, 3)).await;
    shop.transfer_until(|it| it.pass == 2).await;
    let (undo_catalog, undo_analytics) = (snapshot(&shop.pool).await, snapshot(shop.analytics()).await);
    deliver_all(&shop, &events(1, 3)).await;
    shop.transfer().await;

    run(shop.analytics(), &undo_analytics).await;
    let event = bought(&[1, 2]);
    let refused = deliver(&shop.databases, &event).await;
    assert!(matches!(refused, Err(HandleError::Unavailable(_))), "{refused:?}");
    shop.worker(100).round().await.unwrap();
    deliver(&shop.databases, &event).await.unwrap();
    shop.transfer().await;
    let expected = contents(&shop.pool).await;
    assert_same(&contents(shop.analytics()).await, &expected);

    run(&shop.pool, &undo_catalog).await;
    assert_eq!(shop.storage.open().locate().await.unwrap(), Location::Analytics);
    shop.transfer().await;
    assert_same(&contents(shop.analytics()).await, &expected);
    let unaware = Databases::new(shop.pool.clone(), Reads::new(shop.pool.clone(), None), None);
    let refused = deliver(&unaware, &event).await;
    assert!(matches!(refused, Err(HandleError::Unavailable(_))), "{refused:?}");

    // Much later, the old tables are too far behind to replace a database that has lost its data.
    run(
        &shop.pool,
        "update recommendation_transfer set finished_at = now() - interval '2 hours'",
    )
    .await;
    run(shop.analytics(), &undo_analytics).await;
    let error = shop.worker(100).round().await.unwrap_err();
    assert!(error.to_string().contains("restore the shop"), "{error}");
    assert!(shop.databases.locate().await.is_err() && shop.databases.pool().await.is_err());
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn verification_corrects_rows_that_differ_and_is_then_repeated() {
    let shop = Shop::with_analytics().await;
    deliver_all(&shop, &events(0, 3)).await;
    shop.transfer_until(|it| it.pass == 2).await;
    let damage = "set local shop.analytics_transfer = 'on'; update recommendation_sales set quantity = 99; delete from analytics_sales; \
         insert into recommendation_items select md5(n::text)::uuid, 1 from generate_series(1, 450) as n";
    run(shop.analytics(), damage).await;
    shop.transfer().await;
    assert_same(&contents(shop.analytics()).await, &contents(&shop.pool).await);
    assert_eq!(transfer::read(&shop.pool).await.unwrap().unwrap().pass, 3);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_transfer_waits_for_permission_and_restores_and_then_shuts_out_pods_without_the_database() {
    let shop = Shop::with_analytics().await;
    let without = Storage {
        analytics: None,
        ..shop.storage.clone()
    };
    let start = async |storage: &Storage| start::migrate(storage.clone(), Instant::now() + TIMEOUT).await;
    let mut worker = shop.worker(100);
    worker.may_begin = false;
    assert_eq!(worker.step().await.unwrap(), Pace::Later);
    worker.may_begin = true;
    let restore_point = format!("select pg_advisory_xact_lock({RELAY_LOCK})");
    for pool in [&shop.pool, shop.analytics()] {
        let mut transaction = pool.begin().await.unwrap();
        transaction
            .execute(sqlx::AssertSqlSafe(restore_point.as_str()))
            .await
            .unwrap();
        assert_eq!(worker.step().await.unwrap(), Pace::Later);
        transaction.rollback().await.unwrap();
    }
    run(&shop.pool, "create schema shop_restored").await;
    assert_eq!(worker.step().await.unwrap(), Pace::Later);
    run(&shop.pool, "drop schema shop_restored").await;
    start(&without).await.unwrap();

    shop.transfer_until(|_| true).await;
    let error = start(&without).await.unwrap_err();
    assert!(error.to_string().contains("set spec.postgres.analytics"), "{error}");
    start(&shop.storage).await.unwrap();
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_gauge_has_one_series_for_each_phase_in_turn() {
    let (shop, registry) = (Shop::with_analytics().await, Registry::new());
    let worker = Transfer {
        percent: percent_gauge(&registry).unwrap(),
        ..shop.worker(100)
    };
    let (mut shown, begun) = (Vec::<String>::new(), Instant::now());
    while shown.last().is_none_or(|it| !it.contains("completed")) {
        assert!(begun.elapsed() < TIMEOUT, "{shown:?}");
        worker.round().await.unwrap();
        let text = TextEncoder::new().encode_to_string(&registry.gather()).unwrap();
        let series = text
            .lines()
            .filter_map(|it| it.strip_prefix("shop_analytics_transfer_percent"));
        shown.push(series.collect());
    }
    shown.dedup();
    // The only row is that of the training.
    let phases = [
        ("preparing", 0),
        ("copying", 0),
        ("copying", 99),
        ("verifying", 0),
        ("verifying", 99),
        ("completed", 100),
    ];
    assert_eq!(
        shown,
        phases.map(|(phase, percent)| format!("{{phase=\"{phase}\"}} {percent}"))
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_running_worker_transfers_switches_and_mirrors_without_a_dead_letter() {
    let queues = [RECOMMENDATION_WORK, ANALYTICS_WORK];
    let (shop, broker) = (Shop::with_analytics().await, TestBroker::start_with(&queues).await);
    let (stop, registry) = (CancellationToken::new(), Registry::new());
    let config = WorkConfig {
        storage: shop.storage.clone(),
        broker: broker.broker.clone(),
    };
    let publish = async |product| {
        let event = bought(&[product]);
        broker.publish(ORDER_CONFIRMED, event.id, &event.payload).await;
    };
    let customers = async {
        let (mut orders, begun) = (1, Instant::now());
        while !transfer::is_open(shop.analytics()).await.unwrap() {
            assert!(begun.elapsed() < TIMEOUT, "{:?}", transfer::read(&shop.pool).await);
            publish(1).await;
            orders += 1;
            sleep(Duration::from_millis(30)).await;
        }
        publish(2).await;
        let counted = "select concat((select sum(orders) from analytics_sales), ' ', (select sum(orders) from recommendation_items))";
        let mirrored = "select count(*)::text from recommendation_best_sellers";
        loop {
            let found = [
                texts(shop.analytics(), counted).await,
                texts(&shop.pool, mirrored).await,
            ]
            .concat();
            if found == [format!("{orders} {orders}"), "2".to_owned()] {
                break stop.cancel();
            }
            assert!(begun.elapsed() < TIMEOUT, "{found:?} of {orders} orders");
            sleep(Duration::from_millis(50)).await;
        }
    };
    tokio::join!(start::work(config, &registry, stop.clone()), customers)
        .0
        .unwrap();
}
