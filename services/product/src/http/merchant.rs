//! What merchants do to products. A change is committed together with its event, then written to the cache, then answered,
//! also when the client has hung up. While Redis is down, the event brings the change to the cache later.

use super::list::is_valid;
use super::product::shown;
use super::{Merchant, ProductId, body, json, no_product, query_error};
use crate::cache::{Entry, Kind};
use crate::router::AppState;
use crate::save::save;
use crate::store::{history, product};
use crate::{IDEMPOTENCY, edit};
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::Response;
use serde::Deserialize;
use shop_contract::api::product::{CatalogProduct, NewPrice, NewProduct, ProductChange, ProductStatus, Revision};
use shop_contract::api::{PRODUCTS, Page};
use shop_kit_http::{ApiError, Json, PageQuery, Query, page, run_to_completion};
use shop_kit_idempotency::{IdempotencyKey, Ticket, commit, fingerprint, once};
use std::sync::Arc;
use uuid::Uuid;

/// Adds a product.
#[utoipa::path(
    post,
    path = "/api/v1/products",
    operation_id = "createProduct",
    tag = "products",
    params(("Idempotency-Key" = Option<String>, Header, description = "The same key and body again give the same answer")),
    request_body = NewProduct,
    responses((status = 201, description = "Created", body = CatalogProduct, headers(("location" = String)))),
    security(("bearer" = []))
)]
pub async fn create(
    State(state): State<AppState>,
    Merchant(caller): Merchant,
    IdempotencyKey(key): IdempotencyKey,
    Json(new): Json<NewProduct>,
) -> Result<Response, ApiError> {
    let (fingerprint, pool) = (fingerprint(PRODUCTS, &new)?, state.catalog.clone());
    let new = edit::create(Uuid::now_v7(), new)?;
    let work =
        move |ticket: Option<Arc<Ticket>>| async move { insert(&state, caller.user, new, ticket.as_deref()).await };
    once(&pool, IDEMPOTENCY, caller.user, key, fingerprint, work).await
}

async fn insert(
    state: &AppState,
    actor: Uuid,
    mut product: CatalogProduct,
    ticket: Option<&Ticket>,
) -> Result<Response, ApiError> {
    let mut transaction = state.catalog.begin().await?;
    save(&mut transaction, actor, None, &mut product).await?;
    let location = format!("{PRODUCTS}/{}", product.id);
    let answer = commit(transaction, ticket, StatusCode::CREATED, Some(&location), &product).await?;
    write_through(state, product.id, &shown(&product)).await;
    Ok(answer)
}

/// Changes what is given, and nothing else.
#[utoipa::path(
    patch,
    path = "/api/v1/products/{id}",
    operation_id = "changeProduct",
    tag = "products",
    params(("id" = Uuid, Path)),
    request_body = ProductChange,
    responses(
        (status = 200, description = "The changed product", body = CatalogProduct),
        (status = 409, description = "`stale-version`: somebody has changed it meanwhile")
    ),
    security(("bearer" = []))
)]
pub async fn change(
    State(state): State<AppState>,
    Merchant(caller): Merchant,
    ProductId(id): ProductId,
    Json(change): Json<ProductChange>,
) -> Result<Response, ApiError> {
    if change
        == (ProductChange {
            version: change.version,
            ..ProductChange::default()
        })
    {
        return Err(ApiError::invalid_field("", "must say what to change"));
    }
    update(state, caller.user, id, change.version, |old| edit::change(old, change)).await
}

/// Sets the price: from this answer on, the product is sold at it.
///
/// It is shown a second later; when Redis lost it, within six minutes.
#[utoipa::path(
    put,
    path = "/api/v1/products/{id}/price",
    operation_id = "setPrice",
    tag = "products",
    params(("id" = Uuid, Path)),
    request_body = NewPrice,
    responses(
        (status = 200, description = "The changed product", body = CatalogProduct),
        (status = 409, description = "`stale-version`: somebody has changed it meanwhile")
    ),
    security(("bearer" = []))
)]
pub async fn set_price(
    State(state): State<AppState>,
    Merchant(caller): Merchant,
    ProductId(id): ProductId,
    Json(price): Json<NewPrice>,
) -> Result<Response, ApiError> {
    update(state, caller.user, id, price.version, |old| edit::set_price(old, price)).await
}

/// Removes a product from the catalogue. Orders that contain it stay as they are.
#[utoipa::path(
    delete,
    path = "/api/v1/products/{id}",
    operation_id = "removeProduct",
    tag = "products",
    params(("id" = Uuid, Path)),
    responses((status = 204, description = "Removed")),
    security(("bearer" = []))
)]
pub async fn remove(
    State(state): State<AppState>,
    Merchant(caller): Merchant,
    ProductId(id): ProductId,
) -> Result<StatusCode, ApiError> {
    run_to_completion(async move {
        state.content.wait_for_shard(&state.catalog, id).await?;
        let mut transaction = state.catalog.begin().await?;
        let before = product::lock(&mut transaction, &state.content, id)
            .await?
            .ok_or_else(|| no_product(id))?;
        product::remove(&mut transaction, id).await?;
        history::add(
            &mut transaction,
            id,
            caller.user,
            edit::differences(Some(&before), None),
        )
        .await?;
        transaction.commit().await?;
        write_through(&state, id, &Entry::absent(before.version + 1)).await;
        Ok(StatusCode::NO_CONTENT)
    })
    .await
}

#[derive(Deserialize, utoipa::IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct Listing {
    status: Option<ProductStatus>,
    /// Of a product or of one of its variants.
    sku: Option<String>,
    /// `next_cursor` of the page before.
    #[param(max_length = 512)]
    cursor: Option<String>,
    /// Products on a page; 20 without it.
    #[param(minimum = 1, maximum = 100)]
    limit: Option<i64>,
}

/// Products of every status, newest first.
#[utoipa::path(
    get,
    path = "/api/v1/products/all",
    operation_id = "listAllProducts",
    tag = "products",
    params(Listing),
    responses((status = 200, description = "A page", body = Page<CatalogProduct>)),
    security(("bearer" = []))
)]
pub async fn list(
    State(state): State<AppState>,
    _: Merchant,
    Query(listing): Query<Listing>,
) -> Result<axum::Json<Page<CatalogProduct>>, ApiError> {
    let (paging, sku) = (
        PageQuery {
            cursor: listing.cursor,
            limit: listing.limit,
        },
        listing.sku.as_deref(),
    );
    if !sku.is_none_or(is_valid) {
        return Err(query_error("sku: must be one short line"));
    }
    let (limit, before) = (paging.limit()?, paging.position()?.unwrap_or(Uuid::max()));
    let found = product::list(&state.catalog, listing.status, sku, before, limit + 1).await?;
    page(state.content.complete(found).await?, limit, |last| last.id).map(axum::Json)
}

/// Who changed what, newest first; also of a removed product.
#[utoipa::path(
    get,
    path = "/api/v1/products/{id}/history",
    operation_id = "listRevisions",
    tag = "products",
    params(("id" = Uuid, Path), PageQuery),
    responses((status = 200, description = "A page", body = Page<Revision>)),
    security(("bearer" = []))
)]
pub async fn revisions(
    State(state): State<AppState>,
    _: Merchant,
    ProductId(id): ProductId,
    Query(query): Query<PageQuery>,
) -> Result<axum::Json<Page<Revision>>, ApiError> {
    let (limit, before) = (query.limit()?, query.position()?.unwrap_or(i64::MAX));
    let found = state.content.history(&state.catalog, id, before, limit + 1).await?;
    if found.is_empty() && product::find(&state.catalog, &state.content, &[id]).await?.is_empty() {
        return Err(no_product(id));
    }
    let Page { items, next_cursor } = page(found, limit, |(position, _)| *position)?;
    let items = items.into_iter().map(|(_, revision)| revision).collect();
    Ok(axum::Json(Page { items, next_cursor }))
}

async fn update(
    state: AppState,
    actor: Uuid,
    id: Uuid,
    version: Option<i64>,
    edit: impl FnOnce(CatalogProduct) -> Result<CatalogProduct, ApiError> + Send + 'static,
) -> Result<Response, ApiError> {
    run_to_completion(async move {
        state.content.wait_for_shard(&state.catalog, id).await?;
        let mut transaction = state.catalog.begin().await?;
        let before = product::lock(&mut transaction, &state.content, id)
            .await?
            .ok_or_else(|| no_product(id))?;
        if version.is_some_and(|edited| edited != before.version) {
            let detail = format!("nothing was changed: the product is at version {} now", before.version);
            return Err(ApiError::new(StatusCode::CONFLICT, "stale-version", detail));
        }
        let mut after = edit(before.clone())?;
        after.version += 1;
        save(&mut transaction, actor, Some(&before), &mut after).await?;
        transaction.commit().await?;
        write_through(&state, id, &shown(&after)).await;
        Ok(json(body(&after)))
    })
    .await
}

async fn write_through(state: &AppState, id: Uuid, entry: &Entry) {
    if state.cache.put(Kind::Product, &id.to_string(), entry).await.is_err() {
        tracing::info!(product = %id, "redis is down: the event will bring the change to the cache");
    }
}
