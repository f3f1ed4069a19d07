//! `/api/v1/products/search`: what merchants tell the search engine, and how its index is.

use super::Merchant;
use crate::router::AppState;
use crate::store::search;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use shop_contract::api::product::{SearchIndex, Synonyms};
use shop_kit_http::ApiError;

const MAX_GROUPS: usize = 1_000;
const MAX_TERMS: usize = 10;
const MAX_TERM_LENGTH: usize = 60;

/// All synonyms.
#[utoipa::path(
    get,
    path = "/api/v1/products/search/synonyms",
    operation_id = "listSynonyms",
    tag = "products",
    responses((status = 200, description = "As they were written", body = Synonyms)),
    security(("bearer" = []))
)]
pub async fn synonyms(State(state): State<AppState>, _: Merchant) -> Result<Json<Synonyms>, ApiError> {
    Ok(Json(search::synonyms(&state.catalog).await?))
}

/// Replaces all synonyms. They need a search engine, and no rebuild.
#[utoipa::path(
    put,
    path = "/api/v1/products/search/synonyms",
    operation_id = "putSynonyms",
    tag = "products",
    request_body = Synonyms,
    responses((status = 200, description = "Done", body = Synonyms)),
    security(("bearer" = []))
)]
pub async fn put_synonyms(
    State(state): State<AppState>,
    _: Merchant,
    shop_kit_http::Json(new): shop_kit_http::Json<Synonyms>,
) -> Result<Json<Synonyms>, ApiError> {
    if new.groups.len() > MAX_GROUPS {
        return Err(ApiError::invalid_field(
            "/groups",
            format!("must be at most {MAX_GROUPS}"),
        ));
    }
    let is_term = |term: &String| {
        term.chars().count() <= MAX_TERM_LENGTH
            && term.contains(char::is_alphanumeric)
            && !term.contains(char::is_control)
    };
    let is_group = |terms: &[String]| (2..=MAX_TERMS).contains(&terms.len()) && terms.iter().all(is_term);
    if let Some(index) = new.groups.iter().position(|terms| !is_group(terms)) {
        let detail = format!("must be 2 to {MAX_TERMS} words or phrases of at most {MAX_TERM_LENGTH} characters");
        return Err(ApiError::invalid_field(format!("/groups/{index}"), detail));
    }
    search::put_synonyms(&state.catalog, &new).await?;
    Ok(Json(new))
}

/// The state of the search engine's index.
#[utoipa::path(
    get,
    path = "/api/v1/products/search/index",
    operation_id = "showSearchIndex",
    tag = "products",
    responses((status = 200, description = "As it is now", body = SearchIndex)),
    security(("bearer" = []))
)]
pub async fn index(State(state): State<AppState>, _: Merchant) -> Result<Json<SearchIndex>, ApiError> {
    Ok(Json(match &state.engine {
        Some(engine) => engine.index(&state.catalog).await?,
        None => SearchIndex::default(),
    }))
}

/// Asks for a new index. The one in use answers until that is complete.
#[utoipa::path(
    put,
    path = "/api/v1/products/search/rebuild",
    operation_id = "rebuildSearchIndex",
    tag = "products",
    responses(
        (status = 202, description = "It will be built", body = SearchIndex),
        (status = 409, description = "The shop has no search engine")
    ),
    security(("bearer" = []))
)]
pub async fn rebuild(State(state): State<AppState>, _: Merchant) -> Result<(StatusCode, Json<SearchIndex>), ApiError> {
    let engine = state
        .engine
        .ok_or_else(|| ApiError::conflict("this shop has no search engine"))?;
    search::ask_for_rebuild(&state.catalog).await?;
    Ok((StatusCode::ACCEPTED, Json(engine.index(&state.catalog).await?)))
}
