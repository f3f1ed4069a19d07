//! `GET /api/v1/recommendations/…`. Without the database, best sellers fill the list up. A process that has never read them
//! fails if it has nothing else: an empty list would take the place of those that the edge cache has.

use super::query_error;
use crate::router::AppState;
use crate::store::{pairs, recent};
use axum::Json;
use axum::extract::State;
use axum::response::Response;
use serde::Deserialize;
use shop_contract::api::recommendation::{Reason, Recommendation, Recommendations};
use shop_kit_http::{ApiError, Path, Public, Query};
use shop_kit_postgres::StoreError;
use shop_kit_token::Caller;
use uuid::Uuid;

/// Least, default and most.
const LIMIT: (i64, i64, i64) = (1, 10, 50);
/// Of what a customer bought, so many products, the newest, are the basis of recommendations.
const BASIS_PRODUCTS: usize = 20;
/// For which caches may keep what is the same for everybody.
const CACHED_SECONDS: u16 = 30;

#[derive(Deserialize, utoipa::IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct LimitQuery {
    /// Products at most; 10 without it.
    #[param(minimum = 1, maximum = 50)]
    limit: Option<i64>,
}

/// What others bought in one order with this product.
#[utoipa::path(
    get,
    path = "/api/v1/recommendations/bought-together/{product_id}",
    operation_id = "boughtTogether",
    tag = "recommendations",
    params(("product_id" = Uuid, Path), LimitQuery),
    responses((status = 200, description = "Best first", body = Recommendations))
)]
pub async fn bought_together(
    State(state): State<AppState>,
    public: Public,
    Path(product): Path<Uuid>,
    Query(query): Query<LimitQuery>,
) -> Result<Response, ApiError> {
    let limit = query.limit()?;
    let related = or_empty(pairs::bought_with(&state.pool, &[product], &[product], limit).await);
    for_everybody(&public, &with_best_sellers(&state, related, &[product], limit).await?.0)
}

/// What the caller may like, after what they bought last.
#[utoipa::path(
    get,
    path = "/api/v1/recommendations/for-you",
    operation_id = "recommendedForYou",
    tag = "recommendations",
    params(LimitQuery),
    responses((status = 200, description = "Best first", body = Recommendations)),
    security(("bearer" = []))
)]
pub async fn for_you(
    State(state): State<AppState>,
    caller: Caller,
    Query(query): Query<LimitQuery>,
) -> Result<Json<Recommendations>, ApiError> {
    let limit = query.limit()?;
    let bought = or_empty(recent::of_user(&state.pool, caller.user).await);
    let related = match &bought[..bought.len().min(BASIS_PRODUCTS)] {
        [] => Vec::new(),
        basis => or_empty(pairs::bought_with(&state.pool, basis, &bought, limit).await),
    };
    with_best_sellers(&state, related, &bought, limit).await
}

/// What sold most in the last seven days.
#[utoipa::path(
    get,
    path = "/api/v1/recommendations/best-sellers",
    operation_id = "bestSellers",
    tag = "recommendations",
    params(LimitQuery),
    responses((status = 200, description = "Best first", body = Recommendations))
)]
pub async fn best_sellers(
    State(state): State<AppState>,
    public: Public,
    Query(query): Query<LimitQuery>,
) -> Result<Response, ApiError> {
    let limit = query.limit()?;
    for_everybody(&public, &with_best_sellers(&state, Vec::new(), &[], limit).await?.0)
}

fn for_everybody(public: &Public, list: &Recommendations) -> Result<Response, ApiError> {
    let body = serde_json::to_vec(list).map_err(|error| ApiError::internal("service/recommendation", error))?;
    Ok(public.json(body.into(), CACHED_SECONDS))
}

/// Fills a list up to `limit` with best sellers that are neither in it nor `excluded`.
async fn with_best_sellers(
    state: &AppState,
    related: Vec<(Uuid, f64)>,
    excluded: &[Uuid],
    limit: i64,
) -> Result<Json<Recommendations>, ApiError> {
    let limit = usize::try_from(limit).unwrap_or_default();
    let recommend = |reason| {
        move |(product_id, score)| Recommendation {
            product_id,
            reason,
            score,
        }
    };
    let mut items: Vec<Recommendation> = related.into_iter().map(recommend(Reason::BoughtTogether)).collect();
    if items.len() < limit {
        let unknown = || ApiError::unavailable(&**state.pool.tier(), "the best sellers have not been read yet");
        let ranking = match state.best_sellers.ranking().await {
            None if items.is_empty() => return Err(unknown()),
            ranking => ranking.unwrap_or_default(),
        };
        let more = ranking
            .iter()
            .filter(|(product, _)| !excluded.contains(product) && items.iter().all(|item| item.product_id != *product))
            .map(|(product, sold)| (*product, *sold as f64))
            .map(recommend(Reason::BestSeller));
        let more: Vec<Recommendation> = more.take(limit - items.len()).collect();
        items.extend(more);
    }
    Ok(Json(Recommendations { items }))
}

fn or_empty<T>(read: Result<Vec<T>, StoreError>) -> Vec<T> {
    read.unwrap_or_else(|error| {
        tracing::warn!("recommending best sellers instead: {error}");
        Vec::new()
    })
}

impl LimitQuery {
    fn limit(&self) -> Result<i64, ApiError> {
        let (min, default, max) = LIMIT;
        let limit = self.limit.unwrap_or(default);
        if (min..=max).contains(&limit) {
            return Ok(limit);
        }
        Err(query_error(format!(
            "limit is {limit}: must be between {min} and {max}"
        )))
    }
}
