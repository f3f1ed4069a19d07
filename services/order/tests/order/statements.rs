//! The two statements that handle a batch of events: what they cost, and what can happen between them.

use crate::fake_services::KETTLE;
use crate::proxy::{Fault, Proxy};
use crate::saga::payment;
use crate::shop::{Shop, app_of, eventually, line, of, post};
use futures::FutureExt;
use serde_json::json;
use shop_contract::event::{PAYMENT_CAPTURED, PAYMENT_DECLINED};
use shop_kit_events::{HandleError, Handler};
use shop_order::job::saga::Saga;
use shop_order::store::change::Changes;
use shop_order::store::{save, snapshot};
use sqlx::Row;
use std::time::Duration;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_batch_of_events_takes_two_round_trips() {
    let shop = Shop::start().await;
    let (proxy, user) = (Proxy::default(), shop.two.user_in(0));
    let saga = Saga {
        shards: proxy.open(&shop.two.settings, 0).await,
        ..shop.saga()
    };
    for kinds in [
        vec![PAYMENT_CAPTURED],
        vec![PAYMENT_CAPTURED, PAYMENT_DECLINED, PAYMENT_CAPTURED],
    ] {
        let mut batch = Vec::new();
        for kind in kinds {
            batch.push(payment(kind, user, shop.order(user).await));
        }
        let before = proxy.statements();
        saga.handle(&batch).await.unwrap();
        assert_eq!(proxy.statements() - before, 2);
    }
    assert_eq!(shop.count(0, "select count(*) from order_history").await, 4);
}

/// PostgreSQL plans the first five executions of a statement, and all later ones if its generic plan looks worse.
#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_statements_of_a_checkout_keep_their_plans_and_lock_one_month() {
    let shop = Shop::start().await;
    let (mut settings, user) = (shop.two.settings.clone(), shop.two.user_in(0));
    settings.timeouts.connections = 1;
    let shards = settings.open(CancellationToken::new()).unwrap();
    let app = app_of(shop.state(shards.clone(), &shop.services.url, &shop.services.url));
    let (shard, token) = (shards.get(0).unwrap(), shop.log_in(user).await);
    let saga = Saga { shards, ..shop.saga() };
    let (body, mut order) = (of(json!([line(KETTLE, 1)])), Uuid::nil());
    for key in ["1", "2", "3", "4", "5", "6", "7"] {
        order = post(&app, &token, &[("idempotency-key", key)], &body).await.id();
        saga.handle(&[payment(PAYMENT_CAPTURED, user, order)]).await.unwrap();
    }
    let planned = sqlx::query("select statement from pg_prepared_statements where custom_plans > 5");
    let planned: Vec<String> = shard.pool.fetch_all(planned, |row| row.try_get(0)).await.unwrap();
    assert!(planned.is_empty(), "{planned:?}");

    let mut transaction = shard.pool.begin().await.unwrap();
    let generic = "set local plan_cache_mode = force_generic_plan";
    transaction.execute(generic).await.unwrap();
    let locked = snapshot::lock(&mut transaction, 0, order).await.unwrap();
    save::write(&mut transaction, &locked, &Changes::default())
        .await
        .unwrap();
    let partitions = sqlx::query(
        "select distinct relname::text from pg_locks join pg_class on pg_class.oid = relation \
         where pid = pg_backend_pid() and relispartition and relkind = 'r'",
    );
    let partitions: Vec<String> = transaction.fetch_all(partitions, |row| row.try_get(0)).await.unwrap();
    assert_eq!(
        partitions.len(),
        2,
        "one for the order and one for its lines: {partitions:?}"
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn nothing_is_written_on_the_basis_of_an_outdated_snapshot() {
    let shop = Shop::start().await;
    let (shard, nothing) = (shop.pools.get(0).unwrap(), Changes::default());
    let (orders, events) = ([shop.order(shop.two.user_in(0)).await], [Uuid::nil(), Uuid::max()]);
    for change in [
        "update orders set status = 'confirmed'",
        "update orders set record = jsonb_build_object('refunded_minor', 1)",
        "update orders set user_id = gen_random_uuid()",
        // Another worker handles the first event.
        "insert into inbox values ('order.work', '00000000-0000-0000-0000-000000000000')",
        // A former primary had more or fewer rows than the current one.
        "delete from inbox",
        "update orders set id = (left(id::text, 24) || '000000000000')::uuid, payment_token = id",
        "update orders set id = payment_token::uuid",
    ] {
        let found = snapshot::read(&shard, &orders, &events).await.unwrap();
        assert_eq!(shop.run(0, change).await, 1, "{change}");
        assert!(!save::commit(&shard.pool, &found, &nothing).await.unwrap(), "{change}");
    }
    assert_eq!(shop.count(0, "select count(*) from inbox").await, 0);
    let found = snapshot::read(&shard, &orders, &events).await.unwrap();
    assert!(save::commit(&shard.pool, &found, &nothing).await.unwrap());
    assert_eq!(shop.count(0, "select count(*) from inbox").await, 2);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_unanswered_write_takes_effect_once() {
    let shop = Shop::start().await;
    let user = shop.two.user_in(0);
    for fault in [Fault::DropRequest, Fault::DropAnswer, Fault::DelayRequest] {
        let (proxy, order) = (Proxy::failing_at("order.confirmed", fault), shop.order(user).await);
        let saga = Saga {
            shards: proxy.open(&shop.two.settings, 0).await,
            ..shop.saga()
        };
        let batch = [payment(PAYMENT_CAPTURED, user, order)];
        let failed = saga.handle(&batch).await;
        assert!(matches!(failed, Err(HandleError::Unavailable(_))), "{failed:?}");
        eventually(async || saga.handle(&batch).await).await.unwrap();
        if fault == Fault::DelayRequest {
            proxy.deliver().await;
        }
        assert_eq!(
            shop.events(0, order).await,
            ["order.placed", "order.confirmed"],
            "{fault:?}"
        );
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn events_wait_only_once_for_a_shard_that_is_read_only() {
    let shop = Shop::start().await;
    let (mut settings, user) = (shop.two.settings.clone(), shop.two.user_in(0));
    let batch = [payment(PAYMENT_CAPTURED, user, shop.order(user).await)];
    let read_only = "do $$ begin \
        execute format('alter database %I set default_transaction_read_only = on', current_database()); end $$";
    shop.run(0, read_only).await;
    settings.timeouts.acquire = Duration::from_millis(500);
    let saga = Saga {
        shards: settings.open(CancellationToken::new()).unwrap(),
        ..shop.saga()
    };
    assert!(saga.handle(&batch).await.is_err());
    let at_once = saga.handle(&batch).now_or_never();
    assert!(matches!(at_once, Some(Err(HandleError::Unavailable(_)))), "{at_once:?}");
}
