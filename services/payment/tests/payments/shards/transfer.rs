//! The transfer loses nothing and charges nobody twice, whatever runs beside it.

use super::{Sharded, add_captured, id_days_ago, pay, run, shown, texts};
use crate::events::Order;
use crate::providers::Silent;
use crate::shop::{Shop, fast, patient};
use shop_contract::database::RELAY_LOCK;
use shop_kit_events::{HandleError, Handler};
use shop_kit_testshards::TIMEOUT;
use shop_payment::databases::Location;
use shop_payment::store::transfer;
use uuid::Uuid;

const COLUMNS: &str = "select concat_ws(' ', table_name, column_name, data_type) from information_schema.columns \
    where table_schema = 'public' and table_name ~ '^(payment|provider)[a-z_]+$' and table_name !~ \
    '(migrations|transfer|retention|ended_sessions|workers|event_cursors|restored_orders)$'";

/// The copy matches columns by name, and would drop one that the shards lack.
#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn both_layouts_have_the_same_columns() {
    let sharded = Sharded::start().await;
    sharded.begin().await;
    let central = texts(&sharded.central, COLUMNS).await;
    assert!(central.contains(&"payments reference text".to_owned()));
    assert_eq!(texts(&sharded.shard(0), COLUMNS).await, central);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn every_row_arrives_unchanged_and_a_lost_copy_is_made_again() {
    let sharded = Sharded::start().await;
    let central = &sharded.central;
    // More than two batches, spread over two years, as an earlier release wrote them.
    let history = "with paid as (insert into payments (id, order_id, user_id, state, amount_minor, refunded_minor, currency, \
             token, lines, synthetic, reference, dispute, statement_due_at) \
           select gen_random_uuid(), (lpad(to_hex((extract(epoch from now() - n * interval '7 hours') * 1000)::bigint), 12, '0') \
               || '70008000000000000000')::uuid, gen_random_uuid(), 'captured', 1500, n % 2, 'EUR', 'pm_\"é', '[]', false, 'pi_' || n, \
             case when n % 100 = 0 then '{\"status\": \"won\"}'::jsonb end, case when n = 1 then 'epoch'::timestamptz end \
           from generate_series(1, 2100) as n returning *), \
         refunded as (insert into payment_refunds (id, payment_id, amount_minor, state) \
           select gen_random_uuid(), id, 1, 'done' from paid where refunded_minor = 1) \
         insert into provider_ledger (key, operation, payment_id, order_id, amount_minor, currency, outcome, synthetic) \
         select id || '/capture', 'capture', id, order_id, 1500, 'EUR', 'done', false from paid";
    run(central, history).await;
    let damaged = id_days_ago(1000);
    add_captured(central, damaged, Uuid::now_v7()).await;
    run(central, format!("delete from payments where order_id = '{damaged}'")).await;

    sharded.begin().await;
    for _ in 0..3 {
        assert!(!sharded.step().await);
    }
    // As after the failover of a shard without a synchronous standby.
    let lost = "(select order_id from payments order by order_id desc limit 5)";
    let loss =
        format!("delete from provider_ledger where order_id in {lost}; delete from payments where order_id in {lost}");
    run(&sharded.shard(1), loss).await;
    let shop = sharded.finish().await;
    assert_eq!(transfer::read(central).await.unwrap().unwrap().pass, 3);

    let tables = [
        ("to_jsonb(payments)::text from payments", 2100),
        (
            "(to_jsonb(it) - 'user_id' - 'order_id')::text from payment_refunds as it",
            1050,
        ),
        ("(to_jsonb(it) - 'user_id')::text from provider_ledger as it", 2101),
    ];
    for (rows, count) in tables {
        let select = format!("select {rows}");
        let before = texts(central, &select).await;
        assert_eq!(before.len(), count);
        assert!(sharded.in_shards(&select).await == before, "{rows}");
    }
    for shard in sharded.shards.all() {
        let owners = "select user_id::text from payments union select user_id::text from payment_refunds \
             union select user_id::text from provider_ledger";
        for user in texts(&shard.pool, owners).await {
            assert_eq!(
                sharded.shards.of_user(user.parse().unwrap()).unwrap().index,
                shard.index
            );
        }
    }

    transfer::empty_when_due(central).await.unwrap();
    assert_eq!(shop.count("select count(*) from payments").await, 2100);
    run(
        central,
        "update payment_transfer set finished_at = now() - interval '25 hours'",
    )
    .await;
    transfer::empty_when_due(central).await.unwrap();
    assert_eq!(shop.count("select count(*) from provider_ledger").await, 0);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn payments_that_are_under_way_continue_in_their_shards_and_are_charged_once() {
    let sharded = Sharded::start().await;
    let [paid, authorized, unanswered, new] = [0, 1, 0, 1].map(|shard| sharded.order_in(shard));
    let shop = sharded.process();
    let worker = shop.worker_with(shop.provider(), patient());
    pay(&shop, &worker, paid).await;
    worker.handle(&[authorized.placed()]).await;
    shop.until(authorized.id, "authorized").await;
    worker.stop().await;
    let silent = shop.worker_with(Silent(shop.provider()), fast());
    silent.handle(&[unanswered.placed(), unanswered.claimed()]).await;
    shop.until_none("select 4 - count(*) from provider_ledger").await;
    silent.crash().await;
    // These fill the first batch, so that the unanswered payment is not copied merely because its turn has come.
    let earlier = "insert into payments (id, order_id, user_id, state, amount_minor, currency, token, lines, synthetic) \
         select gen_random_uuid(), ('01900000000070008000' || lpad(to_hex(n), 12, '0'))::uuid, gen_random_uuid(), 'declined', \
         1, 'EUR', '', '[]', false from generate_series(1, 1000) as n";
    run(&sharded.central, earlier).await;
    assert!(sharded.transfer().begin().await.unwrap());

    // This process has not heard of the transfer, and the shards have nothing yet.
    assert_eq!(shop.databases.location(), Location::Central);
    let worker = shop.worker_with(shop.provider(), patient());
    let repeated = [paid.placed(), paid.claimed(), authorized.placed()];
    worker.handle(&repeated).await;
    worker
        .handle(&[authorized.claimed(), new.placed(), new.claimed()])
        .await;
    sharded.step().await;
    for order in [paid, authorized, unanswered, new] {
        sharded.until(order, "captured").await;
    }
    let charges = sharded.in_shards("select operation from provider_ledger").await;
    assert_eq!(charges, [["authorize"; 4], ["capture"; 4]].concat());

    // A later pass does not replace what has changed in the shard.
    worker.handle(&[paid.cancelled()]).await;
    sharded.until(paid, "refunded").await;
    let shop = sharded.finish().await;
    shown(&shop, paid, |payment| payment["status"] == "refunded").await;
    assert_eq!(shop.state(paid.id).await, "captured");
    worker.stop().await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_process_without_the_shards_can_no_longer_write_and_its_events_wait() {
    let sharded = Sharded::start().await;
    let unprepared = Shop::with(sharded.central.clone());
    let worker = unprepared.worker();
    sharded.begin().await;
    let refused = worker.handler.handle(&[Order::new("tok_ok").placed()]).await;
    assert!(matches!(refused, Err(HandleError::Unavailable(_))), "{refused:?}");
    assert_eq!(unprepared.count("select count(*) from payments").await, 0);
    worker.stop().await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_transfer_gives_way_to_writers_restore_points_and_restores() {
    let sharded = Sharded::start().await;
    let (central, order) = (&sharded.central, sharded.order_in(0));
    let shop = sharded.process();
    shop.apply(&order.placed(), TIMEOUT).await;

    let mut writer = central.begin().await.unwrap();
    writer.execute("update payments set attempts = 1").await.unwrap();
    let error = sharded.transfer().begin().await.unwrap_err();
    assert!(error.to_string().contains("lock timeout"), "{error}");
    writer.commit().await.unwrap();

    // While the transfer waits for a vacuum, payments are written.
    let mut vacuum = central.begin().await.unwrap();
    vacuum
        .execute("lock table payments in share update exclusive mode")
        .await
        .unwrap();
    let waiting = "select mode from pg_locks where not granted and relation = 'payments'::regclass \
        and database = (select oid from pg_database where datname = current_database())";
    let awaited_lock = async {
        loop {
            if let Some(mode) = texts(central, waiting).await.pop() {
                break mode;
            }
        }
    };
    let attempts = async { while transfer::begin(central).await.is_err() {} };
    tokio::select! {
        mode = awaited_lock => assert_eq!(mode, "ShareUpdateExclusiveLock"),
        () = attempts => panic!("the transfer does not wait"),
    }
    run(central, "create schema shop_restored").await;
    vacuum.commit().await.unwrap();
    assert!(!sharded.transfer().begin().await.unwrap());
    run(central, "drop schema shop_restored").await;

    let hold_events = async || {
        let mut restore_point = central.begin().await.unwrap();
        let lock = sqlx::query("select pg_advisory_xact_lock($1)").bind(RELAY_LOCK);
        restore_point.execute(lock).await.unwrap();
        restore_point
    };
    let restore_point = hold_events().await;
    assert!(!sharded.transfer().begin().await.unwrap());
    restore_point.commit().await.unwrap();

    sharded.begin().await;
    let (restore_point, before) = (hold_events().await, transfer::read(central).await.unwrap());
    sharded.step().await;
    assert_eq!(transfer::read(central).await.unwrap(), before);
    restore_point.commit().await.unwrap();
    assert_eq!(sharded.in_shards("select attempts::text from payments").await, ["1"]);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn new_and_copied_payments_need_neither_the_old_database_nor_another_shard() {
    let sharded = Sharded::start().await;
    let copied = sharded.order_in(0);
    add_captured(&sharded.central, copied.id, copied.user).await;
    let shop = sharded.begin().await;
    shown(&shop, copied, |payment| payment["status"] == "captured").await;
    let worker = shop.worker_with(shop.provider(), patient());
    sharded.central.close().await;
    sharded.shard(1).close().await;
    let (served, unserved) = (sharded.order_in(0), sharded.order_in(1));
    let batch = [unserved.placed(), served.placed(), served.claimed()];
    let handled = worker.handler.handle(&batch).await;
    assert!(matches!(handled, Err(HandleError::Unavailable(_))), "{handled:?}");
    sharded.until(served, "captured").await;
    worker.handle(&[copied.cancelled()]).await;
    sharded.until(copied, "refunded").await;
    worker.stop().await;
}
