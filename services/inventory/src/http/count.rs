//! `PUT /api/v1/stock/{product_id}/count`: sets the stock to what a merchant has counted.

use crate::databases::Route;
use crate::http::merchant::Merchant;
use crate::http::stock::{exactly, no_stock, require_stockable};
use crate::router::AppState;
use crate::stock;
use crate::store::change::MAX_UNITS;
use crate::store::count::Count;
use axum::extract::State;
use shop_contract::api::inventory::{CountStock, Stock};
use shop_kit_http::{ApiError, Json, Path};
use uuid::Uuid;

/// Sets the stock to a count.
///
/// The difference is recorded in the ledger as an adjustment. If unpaid orders have reserved more units than were counted,
/// the newest of them lose their reservations.
#[utoipa::path(
    put, path = "/api/v1/stock/{product_id}/count", operation_id = "countStock", tag = "stock",
    params(("product_id" = Uuid, Path)),
    security(("bearer" = [])),
    request_body = CountStock,
    responses((status = 200, description = "The stock after the count", body = Stock))
)]
pub async fn put(
    State(state): State<AppState>,
    Merchant(caller): Merchant,
    Path(product): Path<Uuid>,
    Json(CountStock { on_hand }): Json<CountStock>,
) -> Result<axum::Json<Stock>, ApiError> {
    if !(0..=MAX_UNITS).contains(&on_hand) {
        let detail = format!("is {on_hand}: must be between 0 and {MAX_UNITS}");
        return Err(ApiError::invalid_field("/on_hand", detail));
    }
    require_stockable(&state.databases.catalog, product).await?;
    let count = Count {
        id: Uuid::now_v7(),
        product,
        on_hand,
        taken_at: None,
        actor: caller.user,
    };
    let apply = |route: Route| async move {
        stock::count(&route, &[count]).await?;
        stock::level(&route, product).await
    };
    let level = state.databases.run(apply).await?;
    Ok(axum::Json(exactly(product, level.ok_or_else(|| no_stock(product))?)))
}
