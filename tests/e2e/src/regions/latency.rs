//! What the distance between the regions adds to a request. This is a benchmark, and asserts no time.

use super::Regions;
use super::wire::ROUND_TRIP;
use crate::Customer;
use anyhow::Result;
use serde_json::Value;
use shop_contract::api::PRODUCTS;
use shop_workload::latency::percentiles;
use std::time::{Duration, Instant};
use uuid::Uuid;

const SAMPLES: usize = 30;
/// The workers finish an order before the next request is timed.
const PAUSE: Duration = Duration::from_millis(300);

async fn median(mut request: impl AsyncFnMut() -> Result<()>) -> Result<u128> {
    let mut times = Vec::new();
    for _ in 0..SAMPLES {
        tokio::time::sleep(PAUSE).await;
        let begun = Instant::now();
        request().await?;
        times.push(begun.elapsed());
    }
    let [median] = percentiles(times, [50]);
    Ok(median.as_millis())
}

impl Regions {
    /// Prints the median times at each gateway, and returns the orders that it has placed.
    pub async fn compare_round_trips(&self, customer: &Customer) -> Result<Vec<Uuid>> {
        let mut orders = Vec::new();
        for milliseconds in [0, 60, 120] {
            self.wire.set_round_trip(Duration::from_millis(milliseconds));
            for shop in [&self.east, &self.west] {
                let gateway = shop.gateway().await?;
                // No cache has the result of a new search.
                let search = async || {
                    let path = format!("{PRODUCTS}?q={}", Uuid::new_v4().simple());
                    Ok(gateway.api.get::<Value>(path).await.map(drop)?)
                };
                let (search, customer) = (median(search).await?, customer.at(&gateway));
                let checkout = median(async || Ok(customer.buy().await.map(|order| orders.push(order.id))?)).await?;
                let region = shop.namespace();
                eprintln!("round trip {milliseconds} ms, {region}: search {search} ms, checkout {checkout} ms");
            }
        }
        self.wire.set_round_trip(ROUND_TRIP);
        Ok(orders)
    }
}
