//! `GET /api/v1/products`: a page of what a search finds, or the products of given ids. First pages come from the cache and may
//! be some seconds old.

use super::{CACHED_SECONDS, body, category, json, product, query_error, values};
use crate::cache::{Entry, Kind};
use crate::router::AppState;
use crate::search::engine::Answer;
use crate::search::{Filter, Position, SearchPage, SearchQuery, Sort};
use crate::validate::{is_attribute_key, is_slug};
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use serde::{Deserialize, Serialize};
use shop_contract::api::product::{Facets, ProductPage, Suggestions};
use shop_contract::degradation::Degradation;
use shop_kit_http::{ApiError, PageQuery, Public, Query, cursor, id_list, position};
use shop_kit_postgres::StoreError;
use std::collections::BTreeMap;
use std::time::Instant;
use uuid::Uuid;

/// For which the edge cache keeps a page, unless one of its products changes: for so long it may lack a new one.
const EDGE_SECONDS: u16 = 10;
/// Characters of a text or a value.
const MAX_LENGTH: usize = 200;
/// Values of one parameter.
const MAX_VALUES: usize = 20;

#[derive(Clone, Debug, Default, PartialEq, Deserialize, utoipa::IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct ListQuery {
    /// Words to look for; "quoted phrases", `or` and `-without` work. What only excludes finds nothing.
    #[param(max_length = 200)]
    q: Option<String>,
    /// Slug of a category; those below it count too.
    category: Option<String>,
    /// Brands, comma-separated: any of them. A backslash makes a comma, a backslash or a space part of the name:
    /// `Smith\, Sons` is one brand.
    brand: Option<String>,
    /// `key:value` of attributes and options, comma-separated: all of them. Example: `colour:blue`. Backslashes work as in `brand`.
    attributes: Option<String>,
    #[param(minimum = 0)]
    min_price: Option<i64>,
    #[param(minimum = 0)]
    max_price: Option<i64>,
    #[param(inline)]
    sort: Option<Sort>,
    /// `next_cursor` of the page before.
    #[param(max_length = 512)]
    cursor: Option<String>,
    /// Products on a page; 20 without it.
    #[param(minimum = 1, maximum = 100)]
    limit: Option<i64>,
    /// Adds the counts over everything found.
    facets: Option<bool>,
    /// Up to 100 product ids, comma-separated: these products, in this order; goes with no other parameter.
    ids: Option<String>,
}

/// Products that match, or those with the given ids.
#[utoipa::path(
    get,
    path = "/api/v1/products",
    operation_id = "listProducts",
    tag = "products",
    params(ListQuery),
    responses(
        (status = 200, description = "A page", body = ProductPage),
        (status = 504, description = "The search or its counts took too long: narrow it down")
    )
)]
pub async fn list(
    State(state): State<AppState>,
    public: Public,
    Query(query): Query<ListQuery>,
) -> Result<Response, ApiError> {
    if let Some(ids) = &query.ids {
        return product::show_many(&state, &parse_ids(&query, ids)?).await;
    }
    let (search, facets) = (search_query(&query)?, query.facets.unwrap_or_default());
    match page(&state, &public, search.clone(), facets).await {
        // Without the database there is no category either.
        Err(error) if !matches!(error, StoreError::Unavailable { .. }) => {
            let page = category_instead(&state, search).await.ok_or_else(|| error.clone())?;
            tracing::warn!("listing a category instead: {error}");
            Ok((Degradation::CategoryList.header(), json(body(&page))).into_response())
        }
        answer => Ok(answer?),
    }
}

#[derive(Deserialize, utoipa::IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct Typed {
    /// What has been typed so far.
    #[param(max_length = 200)]
    q: String,
}

/// Completes the last word of a search, from its second letter on.
#[utoipa::path(
    get,
    path = "/api/v1/products/suggestions",
    operation_id = "suggestSearches",
    tag = "products",
    params(Typed),
    responses((status = 200, description = "Best first", body = Suggestions))
)]
pub async fn suggest(
    State(state): State<AppState>,
    public: Public,
    Query(typed): Query<Typed>,
) -> Result<Response, ApiError> {
    let text = search_text(Some(&typed.q))?.unwrap_or_default();
    // An answer in the engine's place must not outlast its return for long.
    let kind = if state.engine.is_some() {
        Kind::Page
    } else {
        Kind::Facets
    };
    let (key, search, engine) = (format!("suggestions {text}"), state.search, state.engine);
    let load = async move {
        if let Some(engine) = &engine
            && let Some(items) = engine.suggest(&text).await?
        {
            return Ok(entry(&Suggestions { items }, None));
        }
        let items = search.suggest(text).await?;
        Ok(entry(&Suggestions { items }, engine.map(|_| Degradation::BasicSearch)))
    };
    Ok(answer(&public, state.cache.get(kind, &key, load).await?))
}

/// Lists have no versions, so the version of an entry is the position of its degradation here.
const DEGRADATIONS: [Option<Degradation>; 3] =
    [None, Some(Degradation::BasicSearch), Some(Degradation::NoDescriptions)];

fn entry(of: &impl Serialize, degradation: Option<Degradation>) -> Entry {
    let position = DEGRADATIONS.iter().position(|it| *it == degradation);
    Entry::found(position.unwrap_or_default() as i64, body(of))
}

fn answer(public: &Public, entry: Entry) -> Response {
    let degradation = DEGRADATIONS.get(entry.version as usize).copied().flatten();
    let (header, body) = (degradation.map(Degradation::header), entry.body.unwrap_or_default());
    match degradation {
        Some(Degradation::NoDescriptions) => (header, json(body)).into_response(),
        _ => (header, public.json(body, CACHED_SECONDS)).into_response(),
    }
}

async fn page(state: &AppState, public: &Public, search: SearchQuery, facets: bool) -> Result<Response, StoreError> {
    if public.fills_edge || search.after.is_some() {
        let (page, degradation) = load(state, search, facets).await?;
        let products = Vec::from_iter(page.items.iter().map(|product| product.id));
        let is_complete = degradation != Some(Degradation::NoDescriptions);
        let kept = public.until_changed(&products, EDGE_SECONDS).filter(|_| is_complete);
        return Ok((kept, answer(public, entry(&page, degradation))).into_response());
    }
    Ok(answer(public, cached(state, search, facets).await?))
}

async fn cached(state: &AppState, search: SearchQuery, facets: bool) -> Result<Entry, StoreError> {
    let (key, searching) = (format!("{search:?} {facets}"), state.clone());
    let load = async move {
        let (page, degradation) = load(&searching, search, facets).await?;
        Ok(entry(&page, degradation))
    };
    state.cache.get(Kind::Page, &key, load).await
}

/// For the first page of a search for words: the category that it was within, or that they name.
async fn category_instead(state: &AppState, mut search: SearchQuery) -> Option<ProductPage> {
    let text = search.filter.text.take().filter(|_| search.after.is_none())?;
    if search.filter.category.is_none() {
        search.filter.category = Some(category::named_by(state, &text).await?);
    }
    if search.sort == Sort::Relevance {
        search.sort = Sort::Newest;
    }
    Some(ProductPage {
        fallback_category: search.filter.category.clone(),
        next_cursor: None,
        ..serde_json::from_slice(&cached(state, search, false).await.ok()?.body?).ok()?
    })
}

async fn load(
    state: &AppState,
    query: SearchQuery,
    facets: bool,
) -> Result<(ProductPage, Option<Degradation>), StoreError> {
    let ((found, facets), is_basic) = find(state, query, facets).await?;
    let next_cursor = found.next.map(|next| cursor(&next)).transpose();
    let (items, lacks_descriptions) = state.content.complete_list(found.products).await;
    let page = ProductPage {
        items,
        next_cursor: next_cursor.map_err(|error| failed(error.detail))?,
        facets,
        fallback_category: None,
    };
    let degradation = lacks_descriptions.then_some(Degradation::NoDescriptions);
    Ok((page, degradation.or(is_basic.then_some(Degradation::BasicSearch))))
}

type Found = (SearchPage, Option<Facets>);

/// With whether PostgreSQL has answered in the engine's place.
async fn find(state: &AppState, query: SearchQuery, facets: bool) -> Result<(Found, bool), StoreError> {
    let Some(engine) = state.engine.as_ref().filter(|_| query.suits_engine()) else {
        return Ok((find_in_postgres(state, query, facets).await?, false));
    };
    let begun = Instant::now();
    let in_postgres = Box::pin(find_in_postgres(state, query.clone(), facets));
    let (found, is_basic) = match engine.find(&query, facets, in_postgres).await? {
        Answer::Engine(page, facets) => (Ok((page, facets)), false),
        Answer::Postgres(found) => (found, true),
    };
    engine.count_search(is_basic, begun.elapsed());
    Ok((found?, is_basic))
}

async fn find_in_postgres(state: &AppState, query: SearchQuery, facets: bool) -> Result<Found, StoreError> {
    let filter = query.filter.clone();
    let page = state.search.find(query).await?;
    let facets = match facets {
        true => Some(count(state, filter).await?),
        false => None,
    };
    Ok((page, facets))
}

/// Cached apart from the pages and for longer: counts take longer to read and are the same in every order.
async fn count(state: &AppState, filter: Filter) -> Result<Facets, StoreError> {
    let (key, search) = (format!("{filter:?}"), state.search.clone());
    let load = async move { Ok(Entry::found(0, body(&search.count(filter).await?))) };
    let entry = state.cache.get(Kind::Facets, &key, load).await?;
    serde_json::from_slice(&entry.body.unwrap_or_default()).map_err(|error| failed(error.to_string()))
}

fn failed(detail: String) -> StoreError {
    let tier = super::TIER.into();
    StoreError::Failed { tier, detail }
}

fn parse_ids(query: &ListQuery, ids: &str) -> Result<Vec<Uuid>, ApiError> {
    let only_ids = ListQuery {
        ids: query.ids.clone(),
        ..ListQuery::default()
    };
    if *query != only_ids {
        return Err(query_error("ids: goes with no other parameter"));
    }
    id_list(ids)
}

fn search_query(query: &ListQuery) -> Result<SearchQuery, ApiError> {
    let page = PageQuery {
        cursor: None,
        limit: query.limit,
    };
    let (limit, filter) = (page.limit()?, filter(query)?);
    let default = match filter.text {
        Some(_) => Sort::Relevance,
        None => Sort::Newest,
    };
    let sort = query.sort.unwrap_or(default);
    let after: Option<Position> = query.cursor.as_deref().map(position).transpose()?;
    if after.is_some_and(|after| after.sort() != sort) {
        return Err(query_error("cursor: belongs to a list in another order"));
    }
    Ok(SearchQuery {
        filter,
        sort,
        after,
        limit,
    })
}

fn search_text(typed: Option<&str>) -> Result<Option<String>, ApiError> {
    let text = typed.map(str::trim).filter(|text| !text.is_empty());
    if text.is_some_and(|text| !is_valid(text)) {
        let detail = format!("q: must be at most {MAX_LENGTH} characters on one line");
        return Err(query_error(detail));
    }
    Ok(text.map(str::to_lowercase))
}

fn filter(query: &ListQuery) -> Result<Filter, ApiError> {
    if query.category.as_deref().is_some_and(|category| !is_slug(category)) {
        return Err(query_error("category: must be a slug, such as desk-lamps"));
    }
    if query.min_price.is_some_and(|price| price < 0) || query.max_price.is_some_and(|price| price < 0) {
        return Err(query_error("min_price, max_price: must be 0 or more, in minor units"));
    }
    Ok(Filter {
        text: search_text(query.q.as_deref())?,
        category: query.category.clone(),
        brands: parse_values("brand", query.brand.as_deref())?,
        attributes: parse_attributes(query.attributes.as_deref())?,
        min_price_minor: query.min_price,
        max_price_minor: query.max_price,
    })
}

fn parse_values(name: &str, text: Option<&str>) -> Result<Vec<String>, ApiError> {
    let mut values = text.map(values::split).unwrap_or_default();
    values.sort();
    values.dedup();
    if values.len() > MAX_VALUES || !values.iter().all(|value| is_valid(value)) {
        let detail = format!("{name}: must be at most {MAX_VALUES} values, comma-separated");
        return Err(query_error(detail));
    }
    Ok(values)
}

fn parse_attributes(text: Option<&str>) -> Result<BTreeMap<String, String>, ApiError> {
    let mut attributes = BTreeMap::new();
    for pair in parse_values("attributes", text)? {
        let (key, value) = pair.split_once(':').unwrap_or_default();
        let new = is_attribute_key(key) && attributes.insert(key.to_owned(), value.to_owned()).is_none();
        if !new || value.is_empty() {
            let detail = "attributes: must be key:value, comma-separated, each key once";
            return Err(query_error(detail));
        }
    }
    Ok(attributes)
}

pub(super) fn is_valid(text: &str) -> bool {
    text.chars().count() <= MAX_LENGTH && !text.chars().any(char::is_control)
}
