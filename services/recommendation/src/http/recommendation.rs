//! `GET /api/v1/recommendations/…`. Without the database, best sellers fill the list up. A process that has never read them
//! fails if it has nothing else: an empty list would take the place of those that the edge cache has.

use super::query_error;
use crate::router::AppState;
use crate::store::{model, pairs, recent, sales, viewed};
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

/// What others viewed or bought with this product.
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
    let related = related(&state, &[product], &[product], limit).await;
    for_everybody(&public, &with_best_sellers(&state, related, &[product], limit).await?.0)
}

/// What the caller may like, after what they viewed and bought last.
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
    let (basis, known) = or_empty(history(&state, caller.user).await);
    let related = related(&state, &basis, &known, limit).await;
    with_best_sellers(&state, related, &known, limit).await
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

/// The products that a customer's recommendations are based on, and all that they know already.
async fn history(state: &AppState, user: Uuid) -> Result<(Vec<Uuid>, Vec<Uuid>), StoreError> {
    let pool = state.databases.pool().await?;
    let mut known = recent::of_user(&pool, user).await?;
    let mut basis = known[..known.len().min(BASIS_PRODUCTS)].to_vec();
    if state.has_stream() {
        let mut viewed = viewed::of_user(&pool, user).await?;
        viewed.retain(|it| !basis.contains(it));
        basis.extend(&viewed);
        known.extend(viewed);
    }
    Ok((basis, known))
}

/// Asks one source after the other, until the list is full or the database fails.
async fn related(state: &AppState, basis: &[Uuid], excluded: &[Uuid], limit: i64) -> Vec<Recommendation> {
    let Some(route) = &or_empty(state.databases.route().await.map(Some)) else {
        return Vec::new();
    };
    let (mut items, mut excluded) = (Vec::new(), excluded.to_vec());
    for reason in Reason::ALL {
        let missing = limit - items.len() as i64;
        let found = match reason {
            _ if missing == 0 || basis.is_empty() => break,
            Reason::AlsoLiked if state.has_stream() => model::also_liked(route, basis, &excluded, missing).await,
            Reason::BoughtTogether => pairs::bought_with(route, basis, &excluded, missing).await,
            Reason::SameCategory if state.has_stream() => {
                sales::of_same_category(route, basis, &excluded, missing).await
            }
            _ => continue,
        };
        let Some(found) = or_empty(found.map(Some)) else { break };
        excluded.extend(found.iter().map(|it| it.0));
        items.extend(found.into_iter().map(recommend(reason)));
    }
    items
}

fn recommend(reason: Reason) -> impl Fn((Uuid, f64)) -> Recommendation {
    move |(product_id, score)| Recommendation {
        product_id,
        reason,
        score,
    }
}

/// Fills a list up to `limit` with best sellers that are neither in it nor `excluded`.
async fn with_best_sellers(
    state: &AppState,
    mut items: Vec<Recommendation>,
    excluded: &[Uuid],
    limit: i64,
) -> Result<Json<Recommendations>, ApiError> {
    let limit = usize::try_from(limit).unwrap_or_default();
    if items.len() < limit {
        let unknown = || ApiError::unavailable(&*state.databases.tier(), "the best sellers have not been read yet");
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

fn or_empty<T: Default>(read: Result<T, StoreError>) -> T {
    read.unwrap_or_else(|error| {
        tracing::warn!("recommending best sellers instead: {error}");
        T::default()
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
