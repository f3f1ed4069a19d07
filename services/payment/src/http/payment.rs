//! `GET /api/v1/payments` and `/{id}`: the caller's own; those of all customers for support and admins.

use super::no_payment;
use crate::router::AppState;
use crate::store::view::{self, Filter};
use crate::store::write;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use serde::Deserialize;
use shop_contract::api::payment::Payment;
use shop_contract::api::{PAYMENTS, Page, Role};
use shop_kit_http::{ApiError, PageQuery, Path, Query, page};
use shop_kit_token::Caller;
use uuid::Uuid;

#[derive(Deserialize, utoipa::IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct ListQuery {
    /// Only the payment of this order.
    order_id: Option<Uuid>,
    /// Only those of this customer; ignored unless support asks.
    user_id: Option<Uuid>,
    /// With true, only those that are or were disputed.
    disputed: Option<bool>,
    /// `next_cursor` of the page before.
    #[param(max_length = 512)]
    cursor: Option<String>,
    /// Payments on a page; 20 without it.
    #[param(minimum = 1, maximum = 100)]
    limit: Option<i64>,
}

/// Payments, newest first. An order has one at most.
#[utoipa::path(
    get,
    path = "/api/v1/payments",
    operation_id = "listPayments",
    tag = "payments",
    params(ListQuery),
    responses((status = 200, description = "A page", body = Page<Payment>)),
    security(("bearer" = []))
)]
pub async fn list(
    State(state): State<AppState>,
    caller: Caller,
    Query(query): Query<ListQuery>,
) -> Result<Json<Page<view::Payment>>, ApiError> {
    let page_query = PageQuery {
        cursor: query.cursor,
        limit: query.limit,
    };
    let (limit, before) = (page_query.limit()?, page_query.position::<Uuid>()?);
    let filter = Filter {
        user: visible_to(caller).or(query.user_id),
        order: query.order_id,
        id: None,
        only_disputed: query.disputed.unwrap_or_default(),
        reader: caller.user,
    };
    let route = state.databases.current_route().await?;
    let found = view::list(route, filter, before, limit + 1).await?;
    page(found, limit, |last| last.id).map(Json)
}

/// A payment with its refunds.
#[utoipa::path(
    get,
    path = "/api/v1/payments/{id}",
    operation_id = "getPayment",
    tag = "payments",
    params(("id" = Uuid, Path)),
    responses((status = 200, description = "The payment", body = Payment)),
    security(("bearer" = []))
)]
pub async fn show(
    State(state): State<AppState>,
    caller: Caller,
    Path(id): Path<Uuid>,
) -> Result<Json<view::Payment>, ApiError> {
    let filter = Filter {
        user: visible_to(caller),
        id: Some(id),
        reader: caller.user,
        ..Filter::default()
    };
    let route = state.databases.current_route().await?;
    let found = view::list(route, filter, None, 1).await?.pop();
    found.map(Json).ok_or_else(|| no_payment(id))
}

/// I am back from my bank: ask the provider now, not within 30 seconds.
#[utoipa::path(
    post, context_path = PAYMENTS, path = "/{id}/resume", operation_id = "resumePayment", tag = "payments",
    security(("bearer" = [])), params(("id" = Uuid, Path)),
    responses((status = 202, description = "The order shows what comes of it"))
)]
pub async fn resume(
    State(state): State<AppState>,
    caller: Caller,
    Path(id): Path<Uuid>,
) -> Result<StatusCode, ApiError> {
    let own = Filter {
        user: Some(caller.user),
        id: Some(id),
        ..Filter::default()
    };
    let route = state.databases.current_route().await?;
    view::list(route, own, None, 1)
        .await?
        .pop()
        .ok_or_else(|| no_payment(id))?;
    write::resume(&route.of_user(caller.user)?, id).await?;
    Ok(StatusCode::ACCEPTED)
}

/// The customer whose payments the caller may see; `None` means all.
fn visible_to(caller: Caller) -> Option<Uuid> {
    match caller.role {
        Role::Support | Role::Admin => None,
        Role::Customer | Role::Merchant | Role::Shipper => Some(caller.user),
    }
}
