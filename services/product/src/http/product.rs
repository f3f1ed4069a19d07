//! `GET /api/v1/products/{id}`, and many products by their ids. Both come from the cache, which is filled from the primary. A single
//! product may be a second old, and comes from a replica while Redis is down.

use super::{CACHED_SECONDS, Merchant, ProductId, TIER, body, json, no_product};
use crate::cache::{Down, Entry, Kind};
use crate::content::Content;
use crate::router::AppState;
use crate::store::product::{self, Found};
use axum::body::Bytes;
use axum::extract::State;
use axum::http::header::CACHE_CONTROL;
use axum::response::{IntoResponse, Response};
use futures::future::join_all;
use shop_contract::api::product::{CatalogProduct, ProductStatus};
use shop_contract::degradation::Degradation;
use shop_contract::probe::SYNTHETIC_PRODUCT;
use shop_kit_http::{ApiError, Public};
use shop_kit_postgres::{Pool, StoreError};
use std::collections::HashMap;
use std::time::{Duration, Instant};
use uuid::Uuid;

/// For which the edge cache keeps a product that does not change.
const EDGE_SECONDS: u16 = 300;
/// For a turn to read past Redis: as long as for a connection, because no turn comes while the primary changes.
const TURN_TIMEOUT: Duration = Duration::from_secs(5);

/// One product. With a merchant's token also a draft, and from no cache.
#[utoipa::path(
    get,
    path = "/api/v1/products/{id}",
    operation_id = "getProduct",
    tag = "products",
    params(("id" = Uuid, Path)),
    responses((status = 200, description = "The product", body = CatalogProduct))
)]
pub async fn show(
    State(state): State<AppState>,
    public: Public,
    merchant: Result<Merchant, ApiError>,
    ProductId(id): ProductId,
) -> Result<Response, ApiError> {
    if merchant.is_ok() {
        return match product::find(&state.catalog, &state.content, &[id]).await?.pop() {
            Some(Found::Product(product)) => Ok(([(CACHE_CONTROL, "no-store")], json(body(&product))).into_response()),
            _ => Err(no_product(id)),
        };
    }
    let (cache, key) = (state.cache.clone(), id.to_string());
    let local = (!public.fills_edge).then(|| cache.get_local(Kind::Product, &key));
    let (entry, down) = match local.flatten() {
        Some(entry) => (entry, None),
        None => {
            cache
                .get_shared(Kind::Product, &key, |down| load_one(state, id, down))
                .await?
        }
    };
    let answer = public.json(entry.body.ok_or_else(|| no_product(id))?, CACHED_SECONDS);
    // A replica or a standby region may be behind the changes that the edge cache has heard of.
    let may_be_behind = down.is_some() || cache.is_in_standby();
    let kept = public.until_changed(&[id], if may_be_behind { CACHED_SECONDS } else { EDGE_SECONDS });
    Ok((kept, down.map(|_| Degradation::Uncached.header()), answer).into_response())
}

/// Without Redis every read comes here, and must leave the primary and the connections to it to checkouts.
async fn load_one(state: AppState, id: Uuid, redis: Option<Down>) -> Result<Entry, StoreError> {
    let only = |mut found: Vec<Found>| found.pop().map_or(Entry::absent(0), |found| entry(found).1);
    if redis.is_none() {
        return product::find(&state.catalog, &state.content, &[id]).await.map(only);
    }
    let turn = tokio::time::timeout(TURN_TIMEOUT, state.uncached.acquire()).await;
    let turn = turn.map_err(|_| StoreError::TimedOut {
        tier: TIER.into(),
        detail: "too many reads past Redis at the same time".to_owned(),
    })?;
    let rows = state
        .reads
        .run(|pool| async move { product::find_rows(&pool, &[id]).await })
        .await?;
    // A shard of `content` that is down must neither hold the turn nor count against the replica.
    drop(turn);
    rows.complete(&state.content).await.map(only)
}

/// In the order of `ids`; unknown ones are left out.
pub(super) async fn show_many(state: &AppState, ids: &[Uuid]) -> Result<Response, ApiError> {
    let keys: Vec<String> = ids.iter().map(Uuid::to_string).collect();
    let cached = state.cache.get_many(Kind::Product, &keys).await;
    let missing = ids.iter().zip(&cached).filter(|(_, entry)| entry.is_none());
    let (missing, begun) = (Vec::from_iter(missing.map(|(id, _)| *id)), Instant::now());
    let (found, lacks_descriptions) = match missing.is_empty() {
        true => (Vec::new(), false),
        false => {
            product::find_rows(&state.catalog, &missing)
                .await?
                .complete_list(&state.content)
                .await
        }
    };
    let filled = entries(&missing, found).into_iter().map(|(id, mut entry)| async move {
        if !lacks_descriptions {
            entry = state.cache.fill(Kind::Product, &id.to_string(), entry, begun).await;
        }
        (id, entry.body)
    });
    let cached = ids.iter().copied().zip(cached.into_iter().map(|entry| entry?.body));
    let mut bodies: HashMap<Uuid, Option<Bytes>> = cached.collect();
    bodies.extend(join_all(filled).await);
    let items: Vec<&[u8]> = ids.iter().filter_map(|id| bodies.get(id)?.as_deref()).collect();
    let items = items.join(&b","[..]);
    let degraded = lacks_descriptions.then(|| Degradation::NoDescriptions.header());
    Ok((degraded, json([b"{\"items\":[", &items[..], b"]}"].concat().into())).into_response())
}

pub(crate) async fn load(pool: &Pool, content: &Content, ids: &[Uuid]) -> Result<HashMap<Uuid, Entry>, StoreError> {
    Ok(entries(ids, product::find(pool, content, ids).await?))
}

/// One entry per id; version 0 for what never existed.
fn entries(ids: &[Uuid], found: Vec<Found>) -> HashMap<Uuid, Entry> {
    let absent = ids.iter().map(|id| (*id, Entry::absent(0)));
    absent.chain(found.into_iter().map(entry)).collect()
}

fn entry(found: Found) -> (Uuid, Entry) {
    match found {
        Found::Removed { id, version } => (id, Entry::absent(version)),
        Found::Product(product) => (product.id, shown(&product)),
    }
}

/// What everybody may see of it.
pub(super) fn shown(product: &CatalogProduct) -> Entry {
    match product.status == ProductStatus::Draft || product.id == SYNTHETIC_PRODUCT {
        true => Entry::absent(product.version),
        false => Entry::found(product.version, body(product)),
    }
}
