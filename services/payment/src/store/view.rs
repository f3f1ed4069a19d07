//! Payments as the API shows them, in the form of the contract's `Payment`. States are shown as they are stored: during an
//! update, the earlier version also shows the states of the later one.

use super::copy::Selection;
use crate::databases::Route;
use serde::{Deserialize, Deserializer, Serialize};
use shop_contract::api::payment::Authentication;
use shop_kit_postgres::{Pool, StoreError, Time};
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use sqlx::{AssertSqlSafe, Row};
use uuid::Uuid;

/// An earlier release did not store the mark, but its tokens tell which payments the test provider took.
const IS_TEST: &str = "coalesce(test_payment, starts_with(token, 'tok_') and amount_minor > 0)";
/// The refunds are read in the same statement as their payment, so that they agree with its `refunded_minor`.
const REFUNDS: &str = "(select coalesce(json_agg(refund order by created_at, id), '[]') from ( \
    select id, payment_id, amount_minor, state as status, created_at, case when $7 then requested_by end as requested_by, \
    case when $7 and state = 'pending' then pending_reason end as pending_reason, \
    case when requested_by is null or $7 then reason end as reason from payment_refunds where payment_id = payments.id) as refund)";

/// `None` matches every payment.
#[derive(Clone, Copy, Debug, Default)]
pub struct Filter {
    pub user: Option<Uuid>,
    pub order: Option<Uuid>,
    pub id: Option<Uuid>,
    pub only_disputed: bool,
    /// Is shown the secrets of own payments.
    pub reader: Uuid,
}

#[derive(Clone, Debug, Serialize)]
pub struct Payment {
    pub id: Uuid,
    pub order_id: Uuid,
    pub user_id: Uuid,
    pub status: String,
    pub amount_minor: i64,
    pub refunded_minor: i64,
    pub currency: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    pub refunds: Vec<Refund>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reference: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub authentication: Option<Authentication>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dispute: Option<serde_json::Value>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub test_payment: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub in_review: bool,
    pub created_at: String,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Refund {
    pub id: Uuid,
    pub payment_id: Uuid,
    pub amount_minor: i64,
    pub status: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requested_by: Option<Uuid>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pending_reason: Option<String>,
    #[serde(deserialize_with = "time")]
    pub created_at: String,
}

impl Filter {
    /// The condition, the order and the limit of a page. Its parameters are `user`, `order`, `id`, the ID before which the
    /// page starts, and the limit.
    pub(super) fn page(&self) -> String {
        let disputed = if self.only_disputed {
            "and dispute is not null"
        } else {
            ""
        };
        format!(
            "($1::uuid is null or user_id = $1) and ($2::uuid is null or order_id = $2) and ($3::uuid is null or id = $3) \
             and id < $4 and state not in ('new', 'tombstone') {disputed} order by id desc limit $5"
        )
    }
}

/// Newest first, older than `before`. Leaves out payments whose order was never placed. Without a customer, every shard is
/// asked. All of them must answer, unless the one payment that was asked for is found.
pub async fn list(
    route: Route<'_>,
    filter: Filter,
    before: Option<Uuid>,
    limit: i64,
) -> Result<Vec<Payment>, StoreError> {
    match filter.order {
        Some(order) => route.bring_orders(vec![order]).await?,
        None => route.bring(Selection::Page { filter, before, limit }).await?,
    }
    if let Some(user) = filter.user {
        return list_in(route.of_user(user)?, filter, before, limit).await;
    }
    let (mut found, mut failure) = (Vec::new(), None);
    for answer in route.in_all(|pool| list_in(pool, filter, before, limit)).await {
        match answer {
            Ok(payments) => found.extend(payments),
            Err(error) => failure = Some(error),
        }
    }
    let is_complete = filter.order.or(filter.id).is_some() && !found.is_empty();
    if let Some(error) = failure.filter(|_| !is_complete) {
        return Err(error);
    }
    found.sort_unstable_by_key(|payment| std::cmp::Reverse(payment.id));
    found.truncate(usize::try_from(limit).unwrap_or_default());
    Ok(found)
}

async fn list_in(pool: Pool, filter: Filter, before: Option<Uuid>, limit: i64) -> Result<Vec<Payment>, StoreError> {
    let page = filter.page();
    // What support has noted, and a suspicion of fraud, are not meant for the customer.
    let is_for_support = filter.user != Some(filter.reader);
    let select = format!(
        "select id, order_id, user_id, state, amount_minor, refunded_minor, currency, reason, created_at, reference, dispute, \
         {IS_TEST} as test_payment, in_review and $7 as in_review, {REFUNDS} as refunds, \
         case when user_id = $6 then client_secret end as client_secret from payments where {page}",
    );
    let select = sqlx::query(AssertSqlSafe(select))
        .bind(filter.user)
        .bind(filter.order)
        .bind(filter.id);
    let select = select
        .bind(before.unwrap_or(Uuid::max()))
        .bind(limit)
        .bind(filter.reader)
        .bind(is_for_support);
    pool.fetch_all(select, payment).await
}

fn payment(row: &PgRow) -> sqlx::Result<Payment> {
    Ok(Payment {
        id: row.try_get("id")?,
        order_id: row.try_get("order_id")?,
        user_id: row.try_get("user_id")?,
        status: row.try_get("state")?,
        amount_minor: row.try_get("amount_minor")?,
        refunded_minor: row.try_get("refunded_minor")?,
        currency: row.try_get("currency")?,
        reason: row.try_get("reason")?,
        refunds: row.try_get::<Json<_>, _>("refunds")?.0,
        reference: row.try_get("reference")?,
        authentication: row
            .try_get::<Option<_>, _>("client_secret")?
            .map(|client_secret| Authentication { client_secret }),
        dispute: row.try_get("dispute")?,
        test_payment: row.try_get("test_payment")?,
        in_review: row.try_get("in_review")?,
        created_at: row.try_get::<Time, _>("created_at")?.to_string(),
    })
}

/// Converts PostgreSQL's notation of a time to the API's.
fn time<'de, D: Deserializer<'de>>(stored: D) -> Result<String, D::Error> {
    let time = String::deserialize(stored)?.parse().map_err(serde::de::Error::custom)?;
    Ok(Time(time).to_string())
}
