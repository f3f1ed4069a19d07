//! `POST /api/v1/stock/{product_id}/restocks` and `…/adjustments`, for merchants. Both need an Idempotency-Key, because a
//! repeated restock would add units that do not exist.

use crate::databases::Route;
use crate::http::merchant::Merchant;
use crate::http::stock::{no_stock, require_stockable};
use crate::router::AppState;
use crate::store::change::{Change, ChangeOutcome, MAX_UNITS, apply};
use crate::store::{IDEMPOTENCY, copy};
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::Response;
use serde::Serialize;
use shop_contract::api::STOCK;
use shop_contract::api::inventory::{AdjustStock, MovementKind, Restock, StockChange};
use shop_kit_http::{ApiError, Json, Path};
use shop_kit_idempotency::{IdempotencyKey, Ticket, commit, fingerprint, once};
use shop_kit_token::Caller;
use std::sync::Arc;
use uuid::Uuid;

/// Units in one change.
const MAX_QUANTITY: i32 = 1_000_000;
const MAX_REASON: usize = 500;

#[utoipa::path(
    post, path = "/api/v1/stock/{product_id}/restocks", operation_id = "restock", tag = "stock",
    params(("product_id" = Uuid, Path), ("idempotency-key" = String, Header)),
    security(("bearer" = [])),
    request_body = Restock,
    responses((status = 201, description = "Done; the same key again gives the same answer", body = StockChange))
)]
pub async fn restock(
    State(state): State<AppState>,
    Merchant(caller): Merchant,
    Path(product): Path<Uuid>,
    key: IdempotencyKey,
    Json(body): Json<Restock>,
) -> Result<Response, ApiError> {
    if !(1..=MAX_QUANTITY).contains(&body.quantity) {
        let detail = format!("is {}: must be between 1 and {MAX_QUANTITY}", body.quantity);
        return Err(ApiError::invalid_field("/quantity", detail));
    }
    let change = change(caller, product, MovementKind::Restocked, body.quantity, None);
    apply_once(state, key, &body, change).await
}

#[utoipa::path(
    post, path = "/api/v1/stock/{product_id}/adjustments", operation_id = "adjustStock", tag = "stock",
    params(("product_id" = Uuid, Path), ("idempotency-key" = String, Header)),
    security(("bearer" = [])),
    request_body = AdjustStock,
    responses(
        (status = 201, description = "Done; the same key again gives the same answer", body = StockChange),
        (status = 409, description = "Orders hold what would be taken away")
    )
)]
pub async fn adjust(
    State(state): State<AppState>,
    Merchant(caller): Merchant,
    Path(product): Path<Uuid>,
    key: IdempotencyKey,
    Json(body): Json<AdjustStock>,
) -> Result<Response, ApiError> {
    if body.quantity == 0 || !(-MAX_QUANTITY..=MAX_QUANTITY).contains(&body.quantity) {
        let detail = format!(
            "is {}: must be between -{MAX_QUANTITY} and {MAX_QUANTITY}, and not 0",
            body.quantity
        );
        return Err(ApiError::invalid_field("/quantity", detail));
    }
    let reason = body.reason.trim();
    // Postgres does not store NUL in a text.
    if !(1..=MAX_REASON).contains(&reason.chars().count()) || reason.contains('\0') {
        let detail = format!("must have 1 to {MAX_REASON} characters");
        return Err(ApiError::invalid_field("/reason", detail));
    }
    let reason = Some(reason.to_owned());
    let change = change(caller, product, MovementKind::Adjusted, body.quantity, reason);
    apply_once(state, key, &body, change).await
}

fn change(caller: Caller, product: Uuid, kind: MovementKind, quantity: i32, reason: Option<String>) -> Change {
    Change {
        id: Uuid::now_v7(),
        product,
        kind,
        quantity,
        reason,
        actor: caller.user,
    }
}

async fn apply_once(
    state: AppState,
    key: IdempotencyKey,
    body: &impl Serialize,
    change: Change,
) -> Result<Response, ApiError> {
    let key = key.required("the same request again must not change the stock twice")?;
    let print = fingerprint(&format!("{} {}", change.kind, change.product), body)?;
    let (key, print, change) = (&key, &print, &change);
    let attempt = |route: Route| async move {
        if let Some(shards) = route.incomplete_shards() {
            route.bring_products(&[change.product]).await?;
            copy::answer(&route.catalog, shards, change.actor, key).await?;
        }
        // In a shard, the answer has to move with the product.
        let (owner, key) = match route.shards {
            Some(_) => (change.product, format!("{}:{key}", change.actor)),
            None => (change.actor, key.clone()),
        };
        let (pool, change) = (route.of_product(change.product)?, change.clone());
        let work = move |ticket: Option<Arc<Ticket>>| async move { write(&route, &change, ticket.as_deref()).await };
        once(&pool, IDEMPOTENCY, owner, Some(key), print.clone(), work).await
    };
    state.databases.run(attempt).await
}

async fn write(route: &Route, change: &Change, ticket: Option<&Ticket>) -> Result<Response, ApiError> {
    if change.kind == MovementKind::Restocked {
        require_stockable(&route.catalog, change.product).await?;
    }
    let mut transaction = route.of_product(change.product)?.begin().await?;
    let outcome = apply(&mut transaction, change).await?;
    let body = view(change, outcome)?;
    let location = format!("{STOCK}/{}/movements", change.product);
    commit(transaction, ticket, StatusCode::CREATED, Some(&location), &body).await
}

fn view(change: &Change, outcome: ChangeOutcome) -> Result<StockChange, ApiError> {
    match outcome {
        ChangeOutcome::Done { on_hand, free } => Ok(StockChange {
            id: change.id,
            product_id: change.product,
            quantity: change.quantity,
            on_hand,
            reserved: on_hand - free,
        }),
        ChangeOutcome::Reserved { free } => {
            let detail = format!("only {free} units are free: orders hold the others");
            Err(ApiError::new(StatusCode::CONFLICT, "stock-held", detail))
        }
        ChangeOutcome::TooMany => {
            let detail = format!("a product has at most {MAX_UNITS} units");
            Err(ApiError::invalid_field("/quantity", detail))
        }
        ChangeOutcome::NoStock => Err(no_stock(change.product)),
    }
}
