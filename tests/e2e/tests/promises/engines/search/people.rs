//! A visitor who searches past the caches, and a merchant who changes products and the index.

use anyhow::{Result, ensure};
use reqwest::{Method, RequestBuilder};
use serde_json::{Value, json};
use shop_client::Client;
use shop_contract::api::PRODUCTS;
use shop_contract::api::product::{ProductPage, SearchIndex, SearchIndexState};
use shop_contract::degradation::DEGRADED;
use shop_e2e::catalogue::run_in_pod;
use shop_e2e::{SOON, Shop, TIMEOUT, eventually};
use shop_stories::{PASSWORD, Person, customer, log_in};
use std::time::{Duration, Instant};
use tokio::sync::Mutex;
use uuid::Uuid;

/// An access token lasts 15 minutes.
const RENEW_TOKEN_AFTER: Duration = Duration::from_secs(10 * 60);

pub struct Visitor {
    http: reqwest::Client,
    address: String,
}

impl Visitor {
    pub async fn of(shop: &Shop) -> Result<Self> {
        Ok(Self {
            http: shop_kit_tls::http_client(None)
                .timeout(Duration::from_secs(10))
                .build()?,
            address: shop.gateway().await?.address,
        })
    }

    /// No cache has it, because of a highest price that excludes nothing.
    pub fn request(&self, words: &str, more: &str) -> RequestBuilder {
        let price = (1_u64 << 40) + u64::from(rand::random::<u32>());
        let url = format!("{}{PRODUCTS}?max_price={price}{more}", self.address);
        self.http.get(url).query(&[("q", words)])
    }

    /// Fails unless the engine has answered.
    pub async fn search(&self, words: &str, more: &str) -> Result<ProductPage> {
        let answer = self.request(words, more).send().await?.error_for_status()?;
        let degraded = answer.headers().get(DEGRADED).cloned();
        ensure!(degraded.is_none(), "the answer is {degraded:?}");
        Ok(answer.json().await?)
    }

    pub async fn page(&self, words: &str, more: &str) -> ProductPage {
        eventually(SOON, format!("the engine answers `{words}`"), || {
            self.search(words, more)
        })
        .await
    }

    pub async fn finds(&self, words: &str, expected: &[Uuid]) {
        eventually(SOON, format!("`{words}` finds {expected:?}"), || async {
            let found = ids(&self.search(words, "").await?);
            ensure!(found == expected, "{found:?}");
            Ok(())
        })
        .await;
    }
}

pub struct Merchant {
    nobody: Person,
    email: String,
    /// The client with the latest token, and the time of that login.
    session: Mutex<(Client, Instant)>,
}

impl Merchant {
    pub async fn of(shop: &Shop) -> Self {
        let nobody = Person(shop.gateway().await.unwrap().api);
        let (_, email) = customer(&nobody).await;
        run_in_pod(shop, "user", &["grant", "--email", &email, "--role", "merchant"])
            .await
            .unwrap();
        let session = Mutex::new((log_in(&nobody, &email, PASSWORD).await.0, Instant::now()));
        Self { nobody, email, session }
    }

    pub async fn client(&self) -> Client {
        let mut session = self.session.lock().await;
        if session.1.elapsed() > RENEW_TOKEN_AFTER {
            *session = (log_in(&self.nobody, &self.email, PASSWORD).await.0, Instant::now());
        }
        session.0.clone()
    }

    pub async fn send(&self, method: Method, below: &str, body: Value) -> Value {
        let (path, key) = (format!("{PRODUCTS}{below}"), Uuid::now_v7());
        let client = self.client().await;
        eventually(SOON, format!("{method} {path}"), || {
            client.send::<Value>(method.clone(), path.clone(), &body, key)
        })
        .await
    }

    pub async fn create(&self, name: &str, language: &str, colour: &str) -> Uuid {
        let new = json!({
            "name": name, "description": "Searched for.", "language": language, "attributes": {"colour": colour},
            "price_minor": 1_500, "currency": "EUR",
        });
        self.send(Method::POST, "", new).await["id"]
            .as_str()
            .unwrap()
            .parse()
            .unwrap()
    }

    pub async fn change(&self, id: Uuid, change: Value) {
        self.send(Method::PATCH, &format!("/{id}"), change).await;
    }

    /// Waits for one that is current and as wanted.
    pub async fn index(&self, what: &str, is_wanted: impl Fn(&SearchIndex) -> bool) -> SearchIndex {
        self.index_within(TIMEOUT * 2, what, is_wanted).await
    }

    pub async fn index_within(
        &self,
        deadline: Duration,
        what: &str,
        is_wanted: impl Fn(&SearchIndex) -> bool,
    ) -> SearchIndex {
        eventually(deadline, format!("the index {what}"), || async {
            let client = self.client().await;
            let index: SearchIndex = client.get(format!("{PRODUCTS}/search/index")).await?;
            ensure!(
                index.state == SearchIndexState::Current && is_wanted(&index),
                "{index:?}"
            );
            Ok(index)
        })
        .await
    }
}

pub fn ids(page: &ProductPage) -> Vec<Uuid> {
    page.items.iter().map(|product| product.id).collect()
}
