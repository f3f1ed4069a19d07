//! The searches of the benchmark, and their outcomes.

use crate::service::Service;
use anyhow::{Result, ensure};
use shop_contract::api::PRODUCTS;
use shop_contract::api::product::ProductPage;
use shop_contract::degradation::DEGRADED;
use shop_workload::latency::percentiles;
use shop_workload::{open_loop, schedule};
use sqlx::Row;
use std::collections::BTreeMap;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(20);

pub struct Searches {
    http: reqwest::Client,
    url: String,
    texts: Vec<String>,
}

/// The latencies of searches, by their outcome.
#[derive(Default)]
pub struct Answers(BTreeMap<String, Vec<Duration>>);

impl Searches {
    /// Of five searches, one is a product's name with a typo, two are exact names, and two are categories.
    pub async fn for_products_of(service: &Service) -> Result<Self> {
        let select = sqlx::query("select name, categories[1] from products where published order by id limit 1000");
        let read = |row: &sqlx::postgres::PgRow| Ok((row.try_get(0)?, row.try_get(1)?));
        let products: Vec<(String, String)> = service.catalog.fetch_all(select, read).await?;
        ensure!(!products.is_empty(), "the catalogue has no products");
        let numbered = products.into_iter().enumerate();
        let texts = numbered.map(|(number, (name, category))| match number % 5 {
            0 => with_typo(&name),
            1 | 2 => name,
            _ => category,
        });
        Ok(Self {
            http: shop_kit_tls::http_client(None).timeout(TIMEOUT).build()?,
            url: format!("{}{PRODUCTS}?facets=true", service.url),
            texts: texts.collect(),
        })
    }

    /// Sends `rate` searches a second, however long the earlier ones take.
    pub async fn send(&self, rate: u32, lasting: Duration) -> Answers {
        let search = |number: usize| self.outcome(&self.texts[number % self.texts.len()]);
        let mut answers = Answers::default();
        for (outcome, took) in open_loop::run(schedule::even(rate.into(), lasting), search).await {
            let outcome = outcome.unwrap_or_else(|error| match error.status() {
                Some(status) => format!("failed with status {}", status.as_u16()),
                None => "failed without an answer".to_owned(),
            });
            answers.0.entry(outcome).or_default().push(took);
        }
        answers
    }

    async fn outcome(&self, text: &str) -> reqwest::Result<String> {
        let answer = self.http.get(&self.url).query(&[("q", text)]).send().await?;
        let is_degraded = answer.headers().contains_key(DEGRADED);
        let page: ProductPage = answer.error_for_status()?.json().await?;
        let outcome = match (is_degraded, page.items.is_empty()) {
            (true, _) => "answered by PostgreSQL",
            (false, true) => "answered by OpenSearch, without results",
            (false, false) => "answered by OpenSearch",
        };
        Ok(outcome.to_owned())
    }
}

impl Answers {
    pub fn append(&mut self, more: Self) {
        for (outcome, times) in more.0 {
            self.0.entry(outcome).or_default().extend(times);
        }
    }

    pub fn print(&self, title: &str) {
        println!("{title}:");
        for (outcome, times) in &self.0 {
            let [median, p99] = percentiles(times.iter().copied(), [50, 99]).map(|time| time.as_millis());
            println!("{:>8} {outcome}: median {median} ms, p99 {p99} ms", times.len());
        }
    }
}

/// Doubles the second letter, and leaves out the model number, which would find the product by itself.
fn with_typo(name: &str) -> String {
    let words = name.rsplit_once(' ').map_or(name, |(words, _)| words);
    words.chars().take(2).chain(words.chars().skip(1)).collect()
}
