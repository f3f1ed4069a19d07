//! `/api/v1/categories`.

use super::{CACHED_SECONDS, Merchant, body};
use crate::cache::{Entry, Kind};
use crate::router::AppState;
use crate::store::category::{self, Refusal};
use crate::validate::{is_slug, new_category};
use axum::body::Bytes;
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::Response;
use shop_contract::api::product::{Categories, NewCategory};
use shop_kit_http::{ApiError, Json, Path, Public};
use shop_kit_postgres::StoreError;

/// The cache's key: one entry holds all categories.
const TREE: &str = "tree";

/// All categories, two levels.
#[utoipa::path(
    get,
    path = "/api/v1/categories",
    operation_id = "listCategories",
    tag = "categories",
    responses((status = 200, description = "The tree", body = Categories))
)]
pub async fn list(State(state): State<AppState>, public: Public) -> Result<Response, ApiError> {
    Ok(public.json(tree(&state).await?, CACHED_SECONDS))
}

/// The slug of the category whose name has most words of a search; of equals, one of the lower level.
pub(super) async fn named_by(state: &AppState, text: &str) -> Option<String> {
    let all: Categories = serde_json::from_slice(&tree(state).await.ok()?).ok()?;
    let upper = all.items.iter().map(|upper| (&upper.slug, &upper.name));
    let lower = all
        .items
        .iter()
        .flat_map(|upper| &upper.children)
        .map(|lower| (&lower.slug, &lower.name));
    let matches = |name: &str| {
        let name = name.to_lowercase();
        let is_in_name = |word: &&str| word.len() > 2 && name.split_whitespace().any(|its| its.starts_with(word));
        text.split_whitespace().filter(is_in_name).count()
    };
    let (slug, name) = upper.chain(lower).max_by_key(|(_, name)| matches(name))?;
    (matches(name) > 0).then(|| slug.clone())
}

async fn tree(state: &AppState) -> Result<Bytes, StoreError> {
    let reads = state.reads.clone();
    let load = async move {
        let items = reads.run(|pool| async move { category::tree(&pool).await }).await?;
        Ok(Entry::found(0, body(&Categories { items })))
    };
    let tree = state.cache.get(Kind::Categories, TREE, load).await?;
    Ok(tree.body.unwrap_or_default())
}

/// Creates or changes a category. Lists show it within a minute.
#[utoipa::path(
    put,
    path = "/api/v1/categories/{slug}",
    operation_id = "putCategory",
    tag = "categories",
    params(("slug" = String, Path)),
    request_body = NewCategory,
    responses((status = 204, description = "Done"), (status = 409, description = "It has subcategories")),
    security(("bearer" = []))
)]
pub async fn put(
    State(state): State<AppState>,
    _: Merchant,
    Path(slug): Path<String>,
    Json(new): Json<NewCategory>,
) -> Result<StatusCode, ApiError> {
    if !is_slug(&slug) {
        let detail = "a slug is at most 60 lower-case letters, digits and single hyphens";
        return Err(ApiError::not_found(detail));
    }
    ApiError::reject_if_any(new_category(&new))?;
    match category::put(&state.catalog, &slug, &new).await? {
        Ok(()) => Ok(StatusCode::NO_CONTENT),
        Err(Refusal::Parent) => Err(ApiError::invalid_field(
            "/parent",
            "there is no such category of the upper level",
        )),
        Err(Refusal::HasChildren) => Err(ApiError::conflict(format!("{slug} has categories below it"))),
    }
}

/// Removes an empty category.
#[utoipa::path(
    delete,
    path = "/api/v1/categories/{slug}",
    operation_id = "removeCategory",
    tag = "categories",
    params(("slug" = String, Path)),
    responses((status = 204, description = "Removed"), (status = 409, description = "It has products or subcategories")),
    security(("bearer" = []))
)]
pub async fn remove(
    State(state): State<AppState>,
    _: Merchant,
    Path(slug): Path<String>,
) -> Result<StatusCode, ApiError> {
    let unknown = || ApiError::not_found("there is no such category");
    let slug = Some(slug).filter(|slug| is_slug(slug)).ok_or_else(unknown)?;
    match category::remove(&state.catalog, &slug).await?.ok_or_else(unknown)? {
        true => Ok(StatusCode::NO_CONTENT),
        false => Err(ApiError::conflict(format!(
            "{slug} has products, published or not, or categories below it"
        ))),
    }
}
