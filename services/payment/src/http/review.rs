//! `POST /api/v1/payments/{id}/dismiss-warning`: support decides to ship an order despite a fraud warning.

use super::no_payment;
use crate::router::AppState;
use crate::store::reference;
use crate::store::view::{self, Filter};
use axum::extract::State;
use axum::http::StatusCode;
use shop_contract::api::{PAYMENTS, Role};
use shop_kit_http::{ApiError, Path};
use shop_kit_token::Caller;
use uuid::Uuid;

/// Releases an order that is held because of an early fraud warning. A Radar review must be approved in Stripe instead.
#[utoipa::path(
    post, context_path = PAYMENTS, path = "/{id}/dismiss-warning", operation_id = "dismissFraudWarning", tag = "payments",
    security(("bearer" = [])), params(("id" = Uuid, Path)),
    responses(
        (status = 202, description = "`in_review` ends shortly, unless a Radar review is open"),
        (status = 409, description = "The payment is not in review")
    )
)]
pub async fn dismiss_warning(
    State(state): State<AppState>,
    caller: Caller,
    Path(id): Path<Uuid>,
) -> Result<StatusCode, ApiError> {
    caller.require(&[Role::Support, Role::Admin])?;
    let route = state.databases.current_route().await?;
    let (pool, _) = route.locate(id).await?.ok_or_else(|| no_payment(id))?;
    if reference::dismiss_warning(&pool, id, caller.user).await? {
        return Ok(StatusCode::ACCEPTED);
    }
    let filter = Filter {
        id: Some(id),
        ..Filter::default()
    };
    Err(match view::list(route, filter, None, 1).await?.pop() {
        Some(_) => ApiError::conflict("The payment is not in review, so there is no warning to dismiss."),
        None => no_payment(id),
    })
}
