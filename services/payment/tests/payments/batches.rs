//! Batches are written without a transaction, and a change is decided again if its payment was changed in the meantime.

use crate::events::{Order, TOTAL};
use crate::shop::{Shop, patient};
use shop_kit_events::Message;
use shop_kit_testshards::{OneDatabase, TIMEOUT};
use shop_payment::effects::{AfterCommit, Call};
use shop_payment::job::answers::{Answer, apply};
use shop_payment::machine::Operation;
use shop_payment::provider::Outcome;
use shop_payment::{MIGRATIONS_TABLE, migrator};

/// Counts the executions of the session's prepared statements, without those of the jobs that poll in a test.
const STATEMENTS: &str = "select coalesce(sum(generic_plans + custom_plans), 0)::bigint from pg_prepared_statements \
     where statement !~ 'pg_prepared_statements|pg_catalog|select next calls|provider_webhooks'";

/// Returns a shop with a single connection, whose statements can be counted, and another shop on the same database.
async fn counted() -> (Shop, Shop) {
    let mut database = OneDatabase::start(&[(migrator, MIGRATIONS_TABLE)]).await.unwrap();
    let observer = Shop::with(database.pool("postgres/payments"));
    database.timeouts.connections = 1;
    (Shop::with(database.pool("postgres/payments")), observer)
}

/// Answers the calls in one batch.
async fn succeed(shop: &Shop, calls: &[Call]) -> AfterCommit {
    let answer = |call: &Call| Answer {
        key: call.key,
        subject: call.charge.subject(),
        outcome: Outcome::Done,
        payment: call.payment.clone(),
    };
    let answers: Vec<Answer> = calls.iter().map(answer).collect();
    let mut done = AfterCommit::default();
    apply(&shop.pool, &answers, patient().retry, &mut done).await.unwrap();
    done
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_lone_payment_takes_seven_statements() {
    let ((shop, observer), order) = (counted().await, Order::new("tok_ok"));
    let mut settings = patient();
    settings.retry.lease = TIMEOUT;
    let worker = shop.worker_with(shop.provider(), settings);
    worker.handle(&[order.placed()]).await;
    observer.until(order.id, "authorized").await;
    worker.handle(&[order.claimed()]).await;
    observer.until(order.id, "captured").await;
    worker.stop().await;
    let statements = shop.count(STATEMENTS).await;
    assert!(statements <= 7, "{statements} statements");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_payments_of_a_batch_share_their_statements() {
    let (shop, observer) = counted().await;
    let orders: Vec<Order> = (0..20).map(|_| Order::new("tok_ok")).collect();
    let placed: Vec<Message> = orders.iter().map(Order::placed).collect();
    let claimed: Vec<Message> = orders.iter().map(Order::claimed).collect();
    for batch in [placed, claimed] {
        let calls = shop.apply_all(&batch, TIMEOUT).await;
        assert_eq!(succeed(&shop, &calls).await.events.len(), 20);
    }
    let captured = "select count(*) from payments where state = 'captured'";
    assert_eq!(observer.count(captured).await, 20);
    let statements = shop.count(STATEMENTS).await;
    assert!(statements <= 5, "{statements} statements");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_cancellation_during_a_call_is_not_overwritten_by_the_answer() {
    let shop = Shop::start().await;
    let [authorizing, capturing, untouched] = [(); 3].map(|()| Order::new("tok_ok"));
    succeed(&shop, &shop.apply(&capturing.placed(), TIMEOUT).await).await;
    let batch = [authorizing.placed(), capturing.claimed(), untouched.placed()];
    let calls = shop.apply_all(&batch, TIMEOUT).await;
    shop.apply_all(&[authorizing.cancelled(), capturing.cancelled()], TIMEOUT)
        .await;

    let done = succeed(&shop, &calls).await;
    let next: Vec<Operation> = done.calls.iter().map(|call| call.key.operation()).collect();
    assert_eq!(next, [Operation::Void]);
    // A worker repeats the batch if it does not learn whether the batch was committed.
    let again = succeed(&shop, &calls).await;
    assert!(again.calls.is_empty() && again.events.is_empty());
    for (order, state, kinds) in [
        (authorizing, "voiding", vec![]),
        (capturing, "refunding", vec!["payment.authorized", "payment.captured"]),
        (untouched, "authorized", vec!["payment.authorized"]),
    ] {
        assert_eq!(shop.state(order.id).await, state);
        assert_eq!(shop.kinds(order.id).await, kinds);
    }
    let refunded = "select sum(amount_minor)::bigint from payment_refunds";
    assert_eq!(shop.count(refunded).await, TOTAL);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_duplicate_event_does_not_bring_back_a_removed_payment() {
    let (shop, removed, other) = (Shop::start().await, Order::new("tok_ok"), Order::new("tok_ok"));
    let placed = removed.placed();
    shop.apply(&placed, TIMEOUT).await;
    shop.run("delete from payments").await;
    let calls = shop.apply_all(&[placed, other.placed()], TIMEOUT).await;
    let called: Vec<_> = calls.iter().map(|call| call.charge.order_id).collect();
    assert_eq!(called, [other.id]);
    assert_eq!(shop.state(removed.id).await, "");
}
