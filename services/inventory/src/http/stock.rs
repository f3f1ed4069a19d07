//! `GET /api/v1/stock/{product_id}`: whether a product is in stock and roughly how much; exact numbers for merchants.
//! `GET /api/v1/stock/{product_id}/movements`: the ledger, for merchants.

use crate::databases::Route;
use crate::http::merchant::Merchant;
use crate::router::AppState;
use crate::stock;
use crate::store::slot;
use axum::Json;
use axum::extract::State;
use shop_contract::api::Page;
use shop_contract::api::inventory::{Stock, StockLevel, StockMovement};
use shop_kit_http::{ApiError, PageQuery, Path, Query, id_list, page};
use shop_kit_postgres::Pool;
use uuid::Uuid;

#[derive(serde::Deserialize, utoipa::IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct Listing {
    /// Of up to 100 products or variants, comma-separated.
    ids: String,
}

#[utoipa::path(
    get, path = "/api/v1/stock", operation_id = "listStock", tag = "stock",
    params(Listing),
    responses((status = 200, description = "About how many there are of each, in this order", body = Page<Stock>))
)]
pub async fn list(
    State(state): State<AppState>,
    Query(listing): Query<Listing>,
) -> Result<Json<Page<Stock>>, ApiError> {
    let ids = &id_list(&listing.ids)?;
    let reads = &state.reads;
    let read = |route: Route| async move {
        match route.shards {
            Some(_) => stock::free(&route, ids).await,
            None => reads.run(|pool| async move { slot::free(&pool, ids).await }).await,
        }
    };
    let free = ids.iter().zip(state.databases.run(read).await?);
    let items = free.map(|(id, free)| roughly(*id, free.unwrap_or(0))).collect();
    Ok(Json(Page {
        items,
        next_cursor: None,
    }))
}

#[utoipa::path(
    get, path = "/api/v1/stock/{product_id}", operation_id = "getStock", tag = "stock",
    params(("product_id" = Uuid, Path)),
    security((), ("bearer" = [])),
    responses(
        (status = 200, description = "About how many there are; exactly, with a valid token of a merchant", body = Stock)
    )
)]
pub async fn show(
    State(state): State<AppState>,
    merchant: Result<Merchant, ApiError>,
    Path(product): Path<Uuid>,
) -> Result<Json<Stock>, ApiError> {
    let (exact, reads) = (merchant.is_ok(), &state.reads);
    let read = |route: Route| async move {
        match exact || route.shards.is_some() {
            true => stock::level(&route, product).await,
            false => reads.run(|pool| async move { slot::level(&pool, product).await }).await,
        }
    };
    let level = state.databases.run(read).await?;
    let level = level.ok_or_else(|| no_stock(product))?;
    Ok(Json(match exact {
        true => exactly(product, level),
        false => roughly(product, level.on_hand - level.reserved),
    }))
}

#[utoipa::path(
    get, path = "/api/v1/stock/{product_id}/movements", operation_id = "listStockMovements", tag = "stock",
    params(("product_id" = Uuid, Path), PageQuery),
    security(("bearer" = [])),
    responses((status = 200, description = "Newest first", body = Page<StockMovement>))
)]
pub async fn movements(
    State(state): State<AppState>,
    _: Merchant,
    Path(product): Path<Uuid>,
    Query(query): Query<PageQuery>,
) -> Result<Json<Page<StockMovement>>, ApiError> {
    let (limit, before) = (query.limit()?, query.position::<i64>()?);
    let read = |route: Route| async move {
        let entries = stock::movements(&route, product, before, limit + 1).await?;
        if entries.is_empty() && before.is_none() && stock::level(&route, product).await?.is_none() {
            return Err(no_stock(product));
        }
        Ok(entries)
    };
    let entries = state.databases.run(read).await?;
    let Page { items, next_cursor } = page(entries, limit, |entry| entry.id)?;
    let items = items.into_iter().map(|entry| entry.movement).collect();
    Ok(Json(Page { items, next_cursor }))
}

pub fn no_stock(product: Uuid) -> ApiError {
    ApiError::not_found(format!("there is no stock of a product {product}"))
}

pub async fn require_stockable(pool: &Pool, product: Uuid) -> Result<(), ApiError> {
    if slot::can_be_stocked(pool, product).await? {
        return Ok(());
    }
    let detail = format!("{product} is neither a variant nor a product without variants");
    Err(ApiError::not_found(detail))
}

pub fn exactly(product: Uuid, level: slot::Level) -> Stock {
    Stock {
        on_hand: Some(level.on_hand),
        reserved: Some(level.reserved),
        ..roughly(product, level.on_hand - level.reserved)
    }
}

fn roughly(product_id: Uuid, free: i64) -> Stock {
    Stock {
        product_id,
        available: free > 0,
        level: stock_level(free),
        on_hand: None,
        reserved: None,
    }
}

fn stock_level(free: i64) -> StockLevel {
    match free {
        ..=0 => StockLevel::None,
        1..=9 => StockLevel::Low,
        10..=99 => StockLevel::Medium,
        100.. => StockLevel::High,
    }
}
