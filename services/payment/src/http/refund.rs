//! `POST /api/v1/payments/{id}/refunds`: support refunds a captured payment or a part of it. The refund is written here and
//! made by the worker. The payment's row is locked, so the sum of all refunds never exceeds what was captured.

use super::no_payment;
use crate::databases::Location;
use crate::effects::event;
use crate::machine::Phase;
use crate::router::AppState;
use crate::store::payment::Payment;
use crate::store::refund::{self, NewRefund};
use crate::store::{payment, write};
use crate::{IDEMPOTENCY, TABLES};
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::Response;
use shop_contract::api::payment::{DisputeStatus, Refund, RefundStatus, RequestRefund};
use shop_contract::api::{PAYMENTS, Role};
use shop_contract::event::PAYMENT_REFUND_REQUESTED;
use shop_contract::problem::FieldError;
use shop_kit_events::append_all;
use shop_kit_http::{ApiError, Json, Path};
use shop_kit_idempotency::{IdempotencyKey, Ticket, commit, fingerprint, once};
use shop_kit_postgres::{Pool, Transaction};
use shop_kit_telemetry::Scope;
use shop_kit_token::Caller;
use std::sync::Arc;
use uuid::Uuid;

const SUPPORT: [Role; 2] = [Role::Support, Role::Admin];
/// Characters.
const MAX_REASON: usize = 200;

/// Refunds a captured payment or a part of it. Cancelled orders are refunded without a request.
#[utoipa::path(
    post,
    path = "/api/v1/payments/{id}/refunds",
    operation_id = "createRefund",
    tag = "payments",
    params(
        ("id" = Uuid, Path),
        ("Idempotency-Key" = String, Header, description = "The same key and body again give the same answer")
    ),
    request_body = RequestRefund,
    responses(
        (status = 201, description = "The refund, which the provider has not confirmed yet", body = Refund, headers(("location" = String))),
        (status = 409, description = "Nothing was captured, it is disputed, or all of it is or was refunded")
    ),
    security(("bearer" = []))
)]
pub async fn create(
    State(state): State<AppState>,
    caller: Caller,
    Path(id): Path<Uuid>,
    key: IdempotencyKey,
    Json(body): Json<RequestRefund>,
) -> Result<Response, ApiError> {
    caller.require(&SUPPORT)?;
    let key = key.required("a refund must not be made twice")?;
    ApiError::reject_if_any(problems(&body))?;
    let fingerprint = fingerprint(&format!("{PAYMENTS}/{id}/refunds"), &body)?;
    let route = state.databases.current_route().await?;
    let (pool, subject) = route.locate(id).await?.ok_or_else(|| no_payment(id))?;
    // The answer is committed with the refund, so in a shard it has to move with the customer.
    let (owner, key) = match route.location() {
        Location::Central => (caller.user, key),
        Location::InTransit { .. } | Location::Shards => (subject.user_id, format!("{} {key}", caller.user)),
    };
    let database = pool.clone();
    let work = move |ticket: Option<Arc<Ticket>>| async move {
        insert(&database, caller.user, id, subject.order_id, &body, ticket.as_deref()).await
    };
    once(&pool, IDEMPOTENCY, owner, Some(key), fingerprint, work).await
}

async fn insert(
    pool: &Pool,
    requested_by: Uuid,
    payment_id: Uuid,
    order_id: Uuid,
    body: &RequestRefund,
    ticket: Option<&Ticket>,
) -> Result<Response, ApiError> {
    let mut transaction = pool.begin().await?;
    let (payment, refundable) = lock_refundable(&mut transaction, payment_id, order_id).await?;
    if body.amount_minor > refundable {
        let detail = format!("is {}: only {refundable} can still be refunded", body.amount_minor);
        return Err(ApiError::invalid_field("/amount_minor", detail));
    }
    let refund = NewRefund {
        id: Uuid::now_v7(),
        payment_id,
        amount_minor: body.amount_minor,
        reason: body.reason.as_deref(),
        requested_by,
    };
    let created_at = refund::insert(&mut transaction, &refund).await?;
    // The order must not refund the same goods again while the provider is holding this refund.
    let requested = refund::requested_minor(&mut transaction, payment_id).await?;
    let (outgoing, _) = event(&payment, PAYMENT_REFUND_REQUESTED, requested);
    append_all(&mut transaction, &TABLES, &[outgoing]).await?;
    write::set_cause(&mut transaction, payment_id, Scope::current().span()).await?;
    let answer = Refund {
        id: refund.id,
        payment_id,
        amount_minor: body.amount_minor,
        status: RefundStatus::Pending,
        reason: body.reason.clone(),
        requested_by: Some(requested_by),
        pending_reason: None,
        created_at: created_at.to_string(),
    };
    let location = format!("{PAYMENTS}/{payment_id}");
    commit(transaction, ticket, StatusCode::CREATED, Some(&location), &answer).await
}

/// Locks the payment, and returns it with the amount that was captured and is neither refunded nor being refunded.
async fn lock_refundable(transaction: &mut Transaction, id: Uuid, order: Uuid) -> Result<(Payment, i64), ApiError> {
    let mut locked = payment::lock_by_order(transaction, &[order]).await?;
    if let Some(unknown) = locked.unknown.pop() {
        return Err(ApiError::conflict(unknown.to_string()));
    }
    let payment = locked.known.pop().ok_or_else(|| no_payment(id))?;
    Scope::current().set_order(payment.order_id);
    match payment.state.phase {
        Phase::Captured if payment.dispute == Some(DisputeStatus::Open) => {
            Err(ApiError::conflict("it is disputed: answer at the provider"))
        }
        Phase::Captured => {
            let pending = refund::pending_minor(transaction, id).await?;
            let refundable = payment.amount_minor - payment.refunded_minor - pending;
            Ok((payment, refundable))
        }
        Phase::New | Phase::Tombstone => Err(no_payment(id)),
        Phase::Refunding | Phase::Refunded => Err(ApiError::conflict("all of it is or was refunded")),
        Phase::Authorizing
        | Phase::Authorized
        | Phase::Declined
        | Phase::Capturing
        | Phase::Voiding
        | Phase::Voided => Err(ApiError::conflict("nothing was captured")),
    }
}

fn problems(body: &RequestRefund) -> Vec<FieldError> {
    let mut errors = Vec::new();
    if body.amount_minor < 1 {
        let detail = format!("is {}: must be at least 1", body.amount_minor);
        errors.push(FieldError::new("/amount_minor", detail));
    }
    let invalid = |text: &str| text.chars().count() > MAX_REASON || text.contains(char::is_control);
    if body.reason.as_deref().is_some_and(invalid) {
        let detail = format!("must have at most {MAX_REASON} characters on one line");
        errors.push(FieldError::new("/reason", detail));
    }
    errors
}
