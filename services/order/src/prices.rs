//! Prices of products, from the product service. Each is cached for one second from when it was requested, so an order is
//! charged a price the catalogue had at most a second before. Products the catalogue does not have are not cached.

use crate::service_client::ServiceClient;
use prometheus::{IntCounterVec, Opts, Registry};
use reqwest::StatusCode;
use serde::Deserialize;
use shop_contract::api::PRODUCTS;
use shop_kit_http::{ApiError, RequestId};
use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};
use uuid::Uuid;

const TIME_TO_LIVE: Duration = Duration::from_secs(1);
/// Cached prices, about a hundred bytes each.
const CAPACITY: usize = 10_000;

/// What an order needs to know of a product.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct ProductPrice {
    pub id: Uuid,
    pub price_minor: i64,
    pub currency: String,
}

#[derive(Deserialize)]
struct ProductList {
    items: Vec<ProductPrice>,
}

/// Clones share the cache.
#[derive(Clone)]
pub struct Prices {
    pub product: ServiceClient,
    cache: Arc<Mutex<HashMap<Uuid, (Instant, ProductPrice)>>>,
    lookups: IntCounterVec,
}

impl Prices {
    pub fn new(product: ServiceClient, registry: &Registry) -> prometheus::Result<Self> {
        let name = Opts::new("shop_order_prices_total", "Prices looked up, by where they were found");
        let lookups = IntCounterVec::new(name, &["from"])?;
        registry.register(Box::new(lookups.clone()))?;
        Ok(Self {
            product,
            cache: Arc::default(),
            lookups,
        })
    }

    /// One entry per id, in the same order; `None` for a product the catalogue does not have.
    pub async fn find(&self, ids: &[Uuid], request: &RequestId) -> Result<Vec<Option<ProductPrice>>, ApiError> {
        let requested = Instant::now();
        let mut found = self.cached(ids, requested);
        self.lookups.with_label_values(&["memory"]).inc_by(found.len() as u64);
        let missing = ids.iter().filter(|id| !found.contains_key(*id));
        let missing: Vec<String> = missing.map(Uuid::to_string).collect();
        if !missing.is_empty() {
            self.lookups
                .with_label_values(&["product"])
                .inc_by(missing.len() as u64);
            let fetched = self.fetch(&missing, request).await?;
            self.store(&fetched, requested);
            found.extend(fetched.into_iter().map(|price| (price.id, price)));
        }
        Ok(ids.iter().map(|id| found.get(id).cloned()).collect())
    }

    async fn fetch(&self, ids: &[String], request: &RequestId) -> Result<Vec<ProductPrice>, ApiError> {
        let path = format!("{PRODUCTS}?ids={}", ids.join(","));
        let response = self.product.get(&path, request).await?;
        if response.status != StatusCode::OK {
            return Err(self.product.unexpected_status(&response));
        }
        let list: ProductList =
            serde_json::from_slice(&response.body).map_err(|error| self.product.unreadable(&error))?;
        Ok(list.items)
    }

    fn cached(&self, ids: &[Uuid], now: Instant) -> HashMap<Uuid, ProductPrice> {
        let cache = self.cache.lock().unwrap_or_else(PoisonError::into_inner);
        let fresh = |id: &Uuid| {
            let (requested, price) = cache.get(id)?;
            (now.duration_since(*requested) < TIME_TO_LIVE).then(|| (*id, price.clone()))
        };
        ids.iter().filter_map(fresh).collect()
    }

    fn store(&self, prices: &[ProductPrice], requested: Instant) {
        let mut cache = self.cache.lock().unwrap_or_else(PoisonError::into_inner);
        if cache.len() + prices.len() > CAPACITY {
            cache.retain(|_, (before, _)| requested.duration_since(*before) < TIME_TO_LIVE);
        }
        if cache.len() + prices.len() > CAPACITY {
            cache.clear();
        }
        cache.extend(prices.iter().map(|price| (price.id, (requested, price.clone()))));
    }
}
