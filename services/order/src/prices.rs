//! Offers, markets and vouchers, from the product service. Each is cached for one second from when it was requested, so an order is
//! charged a price the catalogue had at most a second before. Products the catalogue does not have are not cached.

use crate::quote::Choices;
use crate::service_client::ServiceClient;
use prometheus::{IntCounterVec, Opts, Registry};
use reqwest::StatusCode;
use shop_contract::api::pricing::{Market, OTHER_COUNTRIES, Offer, Offers, Voucher, voucher_code};
use shop_contract::api::{OFFERS, OrderLine};
use shop_kit_http::{ApiError, RequestId};
use std::collections::HashMap;
use std::hash::Hash;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};
use uuid::Uuid;

const TIME_TO_LIVE: Duration = Duration::from_secs(1);
/// Entries of a cache, of about a kilobyte each.
const CAPACITY: usize = 2_000;

type Terms = (Option<Market>, Option<Voucher>);

/// Clones share the cache.
#[derive(Clone)]
pub struct Prices {
    pub product: ServiceClient,
    offers: Arc<Cache<Uuid, Offer>>,
    /// By the query that asks for them.
    terms: Arc<Cache<String, Terms>>,
    lookups: IntCounterVec,
}

impl Prices {
    pub fn new(product: ServiceClient, registry: &Registry) -> prometheus::Result<Self> {
        let name = Opts::new("shop_order_prices_total", "Price lookups, by source.");
        let lookups = IntCounterVec::new(name, &["from"])?;
        registry.register(Box::new(lookups.clone()))?;
        Ok(Self {
            product,
            offers: Arc::default(),
            terms: Arc::default(),
            lookups,
        })
    }

    /// With one call at most. There is a line, and the choices are valid.
    pub async fn find(&self, lines: &[OrderLine], choices: &Choices, request: &RequestId) -> Result<Offers, ApiError> {
        let mut terms = format!("&country={}", choices.country.as_deref().unwrap_or(OTHER_COUNTRIES));
        if let Some(code) = choices.voucher.as_deref().and_then(voucher_code) {
            terms += &format!("&voucher={code}");
        }
        let count = |from| self.lookups.with_label_values(&[from]).inc_by(lines.len() as u64);
        let items = lines.iter().map(|line| self.offers.get(&line.product_id)).collect();
        let known = match (items, self.terms.get(&terms)) {
            (Some(items), Some((market, voucher))) => {
                count("memory");
                return Ok(Offers { items, market, voucher });
            }
            (_, known) => known,
        };
        count("product");
        let requested = Instant::now();
        let mut offers = self
            .fetch(lines, if known.is_some() { "" } else { &terms }, request)
            .await?;
        match known {
            Some(known) => (offers.market, offers.voucher) = known,
            None => self
                .terms
                .put(terms, (offers.market.clone(), offers.voucher.clone()), requested),
        }
        for offer in &offers.items {
            self.offers.put(offer.id, offer.clone(), requested);
        }
        Ok(offers)
    }

    async fn fetch(&self, lines: &[OrderLine], terms: &str, request: &RequestId) -> Result<Offers, ApiError> {
        let response = self
            .product
            .get(&format!("{OFFERS}?ids={}{terms}", crate::lines::ids(lines)), request)
            .await?;
        if response.status != StatusCode::OK {
            return Err(self.product.unexpected_status(&response));
        }
        serde_json::from_slice(&response.body).map_err(|error| self.product.unreadable(&error))
    }
}

#[derive(Default)]
struct Cache<K, V>(Mutex<HashMap<K, (Instant, V)>>);

impl<K: Hash + Eq, V: Clone> Cache<K, V> {
    fn get(&self, key: &K) -> Option<V> {
        let entries = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let (requested, value) = entries.get(key)?;
        (requested.elapsed() < TIME_TO_LIVE).then(|| value.clone())
    }

    fn put(&self, key: K, value: V, requested: Instant) {
        let mut entries = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if entries.len() >= CAPACITY {
            entries.clear();
        }
        entries.insert(key, (requested, value));
    }
}
