//! Payments as the worker handles them: read, changed in memory, and written back by `changes`. Rows are locked in the order
//! of `order_id`, so that transactions wait for each other instead of deadlocking.

use crate::machine::State;
use crate::provider::Charge;
use shop_contract::api::payment::DisputeStatus;
use shop_contract::api::{PricedLine, RESERVATION_TTL};
use shop_kit_postgres::month::id_range;
use shop_kit_postgres::{Pool, StoreError, Time, Transaction, parsed_optional, purge, traceparent};
use shop_kit_telemetry::trace::SpanContext;
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};
use std::fmt;
use std::time::Duration;
use uuid::Uuid;

pub(super) const COLUMNS: &str = "id, order_id, user_id, state, claimed, cancelled, amount_minor, currency, token, lines, \
     refunded_minor, reason, synthetic, attempts, traceparent, dispute ->> 'status' as dispute, test_payment, in_review";

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Payment {
    pub id: Uuid,
    pub order_id: Uuid,
    pub user_id: Uuid,
    pub state: State,
    pub amount_minor: i64,
    pub currency: String,
    pub token: String,
    pub lines: Vec<PricedLine>,
    pub refunded_minor: i64,
    pub reason: Option<String>,
    pub dispute: Option<DisputeStatus>,
    /// `None` before `order.placed`, and for a payment that an earlier release has made.
    pub test_payment: Option<bool>,
    pub in_review: bool,
    pub synthetic: bool,
    /// Calls without an answer since the state was entered.
    pub attempts: i32,
    /// The span that made the last call due.
    pub cause: Option<SpanContext>,
}

/// The order and the customer of a payment, which determine its partition and its shard.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Subject {
    pub order_id: Uuid,
    pub user_id: Uuid,
}

/// A payment in a state that only a later version of this service knows. Nobody here may change it.
#[derive(Clone, Debug)]
pub struct UnknownState {
    pub payment: Uuid,
    state: String,
}

#[derive(Debug, Default)]
pub struct Locked {
    pub known: Vec<Payment>,
    pub unknown: Vec<UnknownState>,
}

impl fmt::Display for UnknownState {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { payment, state } = self;
        write!(
            formatter,
            "payment {payment} is `{state}`, which only a later version of this service knows; it is being rolled out"
        )
    }
}

/// Whether the order was placed more than `age` ago.
pub fn is_older(order: Uuid, age: Duration) -> bool {
    Time::of_id(order).is_some_and(|placed| placed.0 < Time::now().0 - age)
}

impl Payment {
    pub fn is_overdue(&self) -> bool {
        is_older(self.order_id, RESERVATION_TTL)
    }

    pub fn is_test(&self) -> bool {
        self.test_payment
            .unwrap_or(self.token.starts_with("tok_") && self.amount_minor > 0)
    }

    pub fn charge(&self) -> Charge {
        Charge {
            payment_id: self.id,
            order_id: self.order_id,
            user_id: self.user_id,
            token: self.token.clone(),
            amount_minor: self.amount_minor,
            currency: self.currency.clone(),
            synthetic: self.synthetic,
        }
    }
}

/// Reads without a lock, and leaves out payments in an unknown state.
pub async fn find_by_order(pool: &Pool, orders: &[Uuid]) -> Result<Vec<Payment>, StoreError> {
    // The subquery hides the length of the array. PostgreSQL would otherwise plan the statement again for each small batch.
    let range = id_range(orders);
    let select =
        format!("select {COLUMNS} from payments where order_id = any((select $1)::uuid[]) and order_id {range}");
    let payments = pool
        .fetch_all(sqlx::query(AssertSqlSafe(select)).bind(orders), read)
        .await?;
    Ok(payments.into_iter().flatten().collect())
}

pub async fn subject(pool: &Pool, id: Uuid) -> Result<Option<Subject>, StoreError> {
    let select = sqlx::query("select order_id, user_id from payments where id = $1");
    pool.fetch_optional(select.bind(id), read_subject).await
}

pub async fn user_of_order(pool: &Pool, order: Uuid) -> Result<Option<Uuid>, StoreError> {
    let select = sqlx::query("select user_id from payments where order_id = $1");
    pool.fetch_optional(select.bind(order), |row| row.try_get(0)).await
}

pub async fn lock_by_order(transaction: &mut Transaction, orders: &[Uuid]) -> Result<Locked, StoreError> {
    let select = format!("select {COLUMNS} from payments where order_id = any($1) order by order_id for update");
    let select = sqlx::query(AssertSqlSafe(select)).bind(orders);
    let mut locked = Locked::default();
    for row in transaction.fetch_all(select, read).await? {
        match row {
            Ok(payment) => locked.known.push(payment),
            Err(unknown) => locked.unknown.push(unknown),
        }
    }
    Ok(locked)
}

/// Payments whose call is due. For the time of `lease` nobody else takes them. Up to `limit` of them have begun at the
/// provider or have expired, and up to `new_limit` more have yet to begin there.
pub async fn take_due(pool: &Pool, lease: Duration, limit: i64, new_limit: i64) -> Result<Vec<Payment>, StoreError> {
    let due = "select id from payments where state in ('authorizing', 'capturing', 'voiding') and due_at <= now()";
    let is_new = "(state = 'authorizing' and reference is null and starts_with(token, 'pm_') \
         and created_at > now() - $4 * interval '1 second')";
    let update = format!(
        "update payments set due_at = now() + $1 * interval '1 second' where id = any( \
         array({due} and not {is_new} order by due_at limit $2 for update skip locked) || \
         array({due} and {is_new} order by due_at limit $3 for update skip locked)) returning {COLUMNS}"
    );
    let update = sqlx::query(AssertSqlSafe(update)).bind(lease.as_secs_f64()).bind(limit);
    let update = update.bind(new_limit).bind(RESERVATION_TTL.as_secs_f64());
    let payments = pool.fetch_all(update, read).await?;
    Ok(payments.into_iter().flatten().collect())
}

/// Removes the operator's synthetic payments after ten minutes, and the notes of webhooks after a month.
pub async fn remove_old(pool: &Pool) -> Result<(), StoreError> {
    let synthetic = "synthetic and created_at < now() - interval '10 minutes'";
    purge(pool, "payments", synthetic).await?;
    purge(pool, "payment_webhooks", "received_at < now() - interval '30 days'").await?;
    Ok(())
}

/// Removes the payments that only guard against late events, after a month.
pub async fn remove_old_tombstones(pool: &Pool) -> Result<(), StoreError> {
    let tombstones = "state = 'tombstone' and created_at < now() - interval '30 days'";
    purge(pool, "payments", tombstones).await.map(drop)
}

pub(super) fn read_subject(row: &PgRow) -> sqlx::Result<Subject> {
    Ok(Subject {
        order_id: row.try_get("order_id")?,
        user_id: row.try_get("user_id")?,
    })
}

pub(super) fn read(row: &PgRow) -> sqlx::Result<Result<Payment, UnknownState>> {
    let (payment, state): (Uuid, String) = (row.try_get("id")?, row.try_get("state")?);
    let Ok(phase) = state.parse() else {
        return Ok(Err(UnknownState { payment, state }));
    };
    Ok(Ok(Payment {
        id: payment,
        order_id: row.try_get("order_id")?,
        user_id: row.try_get("user_id")?,
        state: State {
            phase,
            claimed: row.try_get("claimed")?,
            cancelled: row.try_get("cancelled")?,
        },
        amount_minor: row.try_get("amount_minor")?,
        currency: row.try_get("currency")?,
        token: row.try_get("token")?,
        lines: serde_json::from_str(row.try_get("lines")?).map_err(|error| sqlx::Error::Decode(error.into()))?,
        refunded_minor: row.try_get("refunded_minor")?,
        reason: row.try_get("reason")?,
        dispute: parsed_optional(row, "dispute")?,
        test_payment: row.try_get("test_payment")?,
        in_review: row.try_get("in_review")?,
        synthetic: row.try_get("synthetic")?,
        attempts: row.try_get("attempts")?,
        cause: traceparent(row)?,
    }))
}
