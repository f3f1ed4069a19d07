//! What people do with an order: cancel, ship, deliver. The new status, its history, its event and the kept answer are one
//! transaction. The row's lock orders a person and an event that come at the same time.

use crate::SERVICE;
use crate::http::read::{SUPPORT, no_order};
use crate::progress::Progress;
use crate::router::AppState;
use crate::state::{Input, Next, next};
use crate::store::change::{StatusChange, lock, write};
use crate::store::row::StoredOrder;
use crate::store::{IDEMPOTENCY, order};
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::Response;
use shop_contract::api::order::OrderActor;
use shop_contract::api::{Order, Role};
use shop_kit_http::{ApiError, Path};
use shop_kit_idempotency::{IdempotencyKey, Ticket, commit, fingerprint, once};
use shop_kit_postgres::{Shard, Time};
use shop_kit_telemetry::Scope;
use shop_kit_token::Caller;
use std::sync::Arc;
use uuid::Uuid;

/// Who ships orders.
pub const FULFILLMENT: &[Role] = &[Role::Merchant, Role::Support, Role::Admin];

/// Cancel an order, yours or (for support) anybody's, until it is shipped. One that is cancelled already stays so.
#[utoipa::path(
    post,
    path = "/api/v1/orders/{id}/cancel",
    operation_id = "cancelOrder",
    tag = "orders",
    security(("bearer" = [])),
    params(("id" = Uuid, Path), ("Idempotency-Key" = Option<String>, Header, max_length = 255)),
    responses((status = 200, body = Order), (status = 409, description = "It is shipped")),
)]
pub async fn cancel(
    State(state): State<AppState>,
    caller: Caller,
    Path(id): Path<Uuid>,
    key: IdempotencyKey,
) -> Result<Response, ApiError> {
    let support = caller.require(SUPPORT).is_ok();
    let command = Command {
        id,
        owner: (!support).then_some(caller.user),
        input: if support {
            Input::CancelBySupport
        } else {
            Input::CancelByCustomer
        },
        by: if support {
            OrderActor::Support
        } else {
            OrderActor::Customer
        },
        actor: caller.user,
    };
    command.run(state, key).await
}

/// Mark an order as shipped.
#[utoipa::path(
    post,
    path = "/api/v1/orders/{id}/ship",
    operation_id = "shipOrder",
    tag = "orders",
    security(("bearer" = [])),
    params(("id" = Uuid, Path), ("Idempotency-Key" = Option<String>, Header, max_length = 255)),
    responses((status = 200, body = Order), (status = 409, description = "It is not confirmed")),
)]
pub async fn ship(
    State(state): State<AppState>,
    caller: Caller,
    Path(id): Path<Uuid>,
    key: IdempotencyKey,
) -> Result<Response, ApiError> {
    fulfill(caller, id, Input::Ship)?.run(state, key).await
}

/// Mark an order as delivered.
#[utoipa::path(
    post,
    path = "/api/v1/orders/{id}/deliver",
    operation_id = "deliverOrder",
    tag = "orders",
    security(("bearer" = [])),
    params(("id" = Uuid, Path), ("Idempotency-Key" = Option<String>, Header, max_length = 255)),
    responses((status = 200, body = Order), (status = 409, description = "It is not shipped")),
)]
pub async fn deliver(
    State(state): State<AppState>,
    caller: Caller,
    Path(id): Path<Uuid>,
    key: IdempotencyKey,
) -> Result<Response, ApiError> {
    fulfill(caller, id, Input::Deliver)?.run(state, key).await
}

fn fulfill(caller: Caller, id: Uuid, input: Input) -> Result<Command, ApiError> {
    caller.require(FULFILLMENT)?;
    let merchant = caller.role == Role::Merchant;
    Ok(Command {
        id,
        owner: None,
        input,
        by: if merchant {
            OrderActor::Merchant
        } else {
            OrderActor::Support
        },
        actor: caller.user,
    })
}

struct Command {
    id: Uuid,
    /// The customer whose order it must be; `None` for anybody's.
    owner: Option<Uuid>,
    input: Input,
    by: OrderActor,
    actor: Uuid,
}

impl Command {
    async fn run(self, state: AppState, IdempotencyKey(key): IdempotencyKey) -> Result<Response, ApiError> {
        Scope::current().set_order(self.id);
        let shard = match self.owner {
            Some(owner) => state.shards.of_user(owner)?,
            None => {
                let found = order::find_in_all_shards(&state.shards, self.id).await?;
                found.ok_or_else(|| no_order(self.id))?.0
            }
        };
        let print = fingerprint("change", &(self.id, format!("{:?}", self.input)))?;
        let (pool, actor) = (shard.pool.clone(), self.actor);
        let work = move |ticket: Option<Arc<Ticket>>| async move {
            self.apply(&shard, ticket.as_deref(), &state.progress).await
        };
        once(&pool, IDEMPOTENCY, actor, key, print, work).await
    }

    async fn apply(&self, shard: &Shard, ticket: Option<&Ticket>, progress: &Progress) -> Result<Response, ApiError> {
        let mut transaction = shard.pool.begin().await?;
        let locked = lock(&mut transaction, shard.index, &[self.id]).await?;
        let allowed = |stored: &StoredOrder| self.owner.is_none_or(|owner| stored.order.user_id == owner);
        let stored = locked.into_iter().find(allowed).ok_or_else(|| no_order(self.id))?;
        // A retry reaches a pod of the later version in the end.
        let unknown = || ApiError::unavailable(SERVICE, stored.unknown_state());
        let state = stored.state.ok_or_else(unknown)?;
        match next(state, self.input) {
            Next::Unchanged => commit(transaction, ticket, StatusCode::OK, None, &stored.order).await,
            Next::Refused => Err(self.refused(&stored)),
            Next::To(state) => {
                let change = StatusChange {
                    order: stored.in_state(state),
                    to: state,
                    by: self.by,
                    actor: Some(self.actor),
                    at: Time::now(),
                };
                write(&mut transaction, std::slice::from_ref(&change)).await?;
                let answer = commit(transaction, ticket, StatusCode::OK, None, &change.order.order).await?;
                progress.changed(&change);
                Ok(answer)
            }
        }
    }

    fn refused(&self, stored: &StoredOrder) -> ApiError {
        let rule = match self.input {
            Input::Ship => "only confirmed orders are shipped",
            Input::Deliver => "only shipped orders are delivered",
            Input::CancelByCustomer | Input::CancelBySupport => "orders are cancelled before they are shipped",
            Input::PaymentCaptured | Input::PaymentDeclined | Input::StockRejected => "events are never refused",
        };
        let detail = format!("order {} is {}: {rule}", self.id, stored.order.status);
        ApiError::new(StatusCode::CONFLICT, "order-state", detail)
    }
}
