//! Writes the changes of a batch in one statement: payments, inbox and outbox. The statement makes no decisions. It skips
//! every change whose assumptions no longer hold, and the caller decides that change again while holding a lock.
//! See docs/decisions/payment-calls.md.

use crate::effects::{AfterCommit, Change};
use crate::machine::Phase;
use crate::store::payment::Payment;
use crate::store::refund;
use crate::{TABLES, wake};
use serde_json::{Value, json};
use shop_contract::event::PAYMENT_WORK;
use shop_kit_events::wake_relay;
use shop_kit_postgres::month::id_range;
use shop_kit_postgres::{Pool, StoreError, Transaction};
use sqlx::postgres::PgArguments;
use sqlx::query::Query;
use sqlx::{AssertSqlSafe, Postgres, Row};
use uuid::Uuid;

/// Returns the IDs of the payments whose changes were written. The statement waits for no row lock and inserts in the
/// order of `order_id`, so two batches cannot deadlock. Every table is accessed through an array of keys whose length
/// the planner cannot see, so one generic plan with index scans serves all batches. `range` limits the partitions.
fn text(range: &str) -> String {
    format!("\
/* write payments */
with change as (
    select * from jsonb_to_recordset($1) as change (id uuid, order_id uuid, user_id uuid, state text, claimed boolean,
        cancelled boolean, amount_minor bigint, currency text, token text, lines text, refunded_minor bigint, reason text,
        synthetic boolean, attempts integer, traceparent text, due_in double precision, expected jsonb, handled uuid[],
        test_payment boolean, in_review boolean, ship_to jsonb)
), fresh as (
    select * from change where not handled && array(
        select event_id from payment_inbox where consumer = $3 and event_id = any(array(select unnest(handled) from change)))
), stored as (
    select id, jsonb_build_array(state, claimed, cancelled, user_id, amount_minor, refunded_minor, attempts, reason,
        dispute ->> 'status', test_payment, in_review) as expected
    from payments where order_id = any(array(select order_id from fresh where expected is not null)) and order_id {range}
    for update skip locked
), matched as (
    select fresh.* from fresh join stored using (id, expected)
), inserted as (
    insert into payments (id, order_id, user_id, state, claimed, cancelled, amount_minor, currency, token, lines, reason,
        synthetic, test_payment, traceparent, due_at)
    select id, order_id, user_id, state, claimed, cancelled, amount_minor, currency, token, lines, reason,
        synthetic, test_payment, traceparent, now() + due_in * interval '1 second'
    from fresh where expected is null order by order_id
    on conflict (order_id) do nothing returning id
), written as (
    select id from matched union all select id from inserted
), updated as (
    update payments set state = matched.state, claimed = matched.claimed, cancelled = matched.cancelled,
        amount_minor = matched.amount_minor, currency = matched.currency, token = matched.token,
        lines = coalesce(matched.lines, payments.lines), refunded_minor = matched.refunded_minor, reason = matched.reason,
        attempts = matched.attempts, traceparent = matched.traceparent, due_at = now() + due_in * interval '1 second',
        test_payment = matched.test_payment, in_review = matched.in_review,
        client_secret = case when matched.state = 'authorizing' and not matched.cancelled then client_secret end
    from matched
    where payments.order_id = matched.order_id and payments.order_id {range}
        and payments.order_id = any(array(select order_id from matched where due_in is not null))
), addresses as (
    insert into payment_addresses (payment_id, user_id, ship_to)
    select id, user_id, ship_to from fresh where ship_to is not null and id = any(array(table written)) on conflict do nothing
), inbox as (
    insert into payment_inbox (consumer, event_id)
    select $3, unnest(handled) from fresh where id = any(array(table written)) on conflict do nothing
), outbox as (
    insert into payment_outbox (id, kind, payload)
    select id, kind, payload from jsonb_to_recordset($2) as event (payment_id uuid, id uuid, kind text, payload text)
    where payment_id = any(array(table written))
)
select id from written")
}

/// Writes without a transaction, in one round trip. After an error, the changes may have been committed all the same.
///
/// Changes that add a refund are always skipped. The amount depends on the payment's other refunds, and only a statement
/// that starts after the payment was locked is certain to see all of them.
pub async fn write_unlocked(pool: &Pool, mut changes: Vec<Change>) -> Result<AfterCommit, StoreError> {
    changes.retain(|change| change.refund.is_none());
    let mut done = AfterCommit::default();
    if changes.is_empty() {
        return Ok(done);
    }
    let written: Result<Vec<Uuid>, StoreError> = pool.fetch_all(statement(&changes), |row| row.try_get(0)).await;
    WakeUps::of(&changes).send(pool.current_shard());
    let written = written?;
    for change in changes {
        if written.contains(&change.payment.id) {
            done.add(change);
        }
    }
    Ok(done)
}

/// Writes in a transaction that has locked the stored payments. A change is still skipped if another worker was first to
/// add its payment or to handle one of its events.
pub async fn write_locked(transaction: &mut Transaction, changes: Vec<Change>) -> Result<AfterCommit, StoreError> {
    let mut done = AfterCommit::default();
    if changes.is_empty() {
        return Ok(done);
    }
    let written: Vec<Uuid> = transaction.fetch_all(statement(&changes), |row| row.try_get(0)).await?;
    let (wake_ups, shard) = (WakeUps::of(&changes), transaction.shard());
    transaction.after_commit(move || wake_ups.send(shard));
    for change in changes {
        if !written.contains(&change.payment.id) {
            continue;
        }
        if let Some(delay) = change.refund {
            refund::insert_remaining(transaction, change.payment.id, delay).await?;
        }
        done.add(change);
    }
    Ok(done)
}

/// The jobs that have work if the changes were committed.
struct WakeUps {
    relay: bool,
    calls: bool,
}

impl WakeUps {
    fn of(changes: &[Change]) -> Self {
        Self {
            relay: changes.iter().any(|change| !change.published.is_empty()),
            calls: changes.iter().any(Change::has_early_call),
        }
    }

    fn send(self, shard: Option<u16>) {
        if self.relay {
            wake_relay(&TABLES, shard);
        }
        if self.calls {
            shop_kit_wake::announce(wake::CALLS.in_shard(shard));
        }
    }
}

fn statement(changes: &[Change]) -> Query<'static, Postgres, PgArguments> {
    let mut events = Vec::new();
    for change in changes {
        for (event, _) in &change.published {
            let payment_id = change.payment.id;
            events
                .push(json!({"payment_id": payment_id, "id": event.id, "kind": event.kind, "payload": event.payload}));
        }
    }
    let orders = Vec::from_iter(changes.iter().map(|change| change.payment.order_id));
    sqlx::query(AssertSqlSafe(text(&id_range(&orders))))
        .bind(Value::Array(changes.iter().map(record).collect()))
        .bind(Value::Array(events))
        .bind(PAYMENT_WORK.name)
}

fn record(change: &Change) -> Value {
    let (before, payment) = (change.before.as_ref(), &change.payment);
    // The lines can be long, and they never change after `order.placed`.
    let lines = before
        .is_none_or(|before| before.state.phase == Phase::New)
        .then(|| serde_json::to_string(&payment.lines).expect("structs of plain values become JSON"));
    json!({
        "id": payment.id,
        "order_id": payment.order_id,
        "user_id": payment.user_id,
        "state": payment.state.phase,
        "claimed": payment.state.claimed,
        "cancelled": payment.state.cancelled,
        "amount_minor": payment.amount_minor,
        "currency": payment.currency,
        "token": payment.token,
        "lines": lines,
        "refunded_minor": payment.refunded_minor,
        "reason": payment.reason,
        "test_payment": payment.test_payment,
        "in_review": payment.in_review,
        "ship_to": change.ship_to.as_ref().filter(|_| payment.state.phase == Phase::Authorizing),
        "synthetic": payment.synthetic,
        "attempts": payment.attempts,
        "traceparent": payment.cause.map(|span| span.to_string()),
        "due_in": change.due_in().map(|delay| delay.as_secs_f64()),
        "expected": before.map(expected),
        "handled": change.handled,
    })
}

/// The values that can change and on which a decision or an event depends, in the order of `stored` in [`text`]. The
/// currency, the token and the lines change only together with the state.
fn expected(payment: &Payment) -> Value {
    json!([
        payment.state.phase,
        payment.state.claimed,
        payment.state.cancelled,
        payment.user_id,
        payment.amount_minor,
        payment.refunded_minor,
        payment.attempts,
        payment.reason,
        payment.dispute,
        payment.test_payment,
        payment.in_review,
    ])
}
