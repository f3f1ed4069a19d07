//! The little of Stripe's HTTP API that is used (docs.stripe.com/api).

use reqwest::RequestBuilder;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use shop_kit_config::Secret;
use shop_kit_postgres::StoreError;
use std::collections::BTreeMap;

/// So that a setting of the account changes no answer.
const VERSION: &str = "2024-06-20";

#[derive(Clone)]
pub struct StripeSettings {
    pub url: String,
    pub key: Secret,
}

#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// Nothing was done, and it would be refused again.
    #[error("{0}")]
    Refused(String),
    #[error("{0}")]
    Unknown(String),
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// A PaymentIntent, a Refund or a Dispute.
#[derive(Deserialize)]
pub struct Object {
    pub id: String,
    pub status: String,
    pub amount: i64,
    pub amount_received: Option<i64>,
    pub client_secret: Option<String>,
    pub last_payment_error: Option<Problem>,
    pub metadata: Option<BTreeMap<String, String>>,
    pub reason: Option<String>,
    pub evidence_details: Option<Evidence>,
}

#[derive(Deserialize)]
pub struct Evidence {
    pub due_by: Option<i64>,
}

#[derive(Deserialize)]
pub struct Problem {
    pub code: Option<String>,
    pub message: Option<String>,
    #[serde(rename = "type")]
    kind: Option<String>,
}

#[derive(Deserialize)]
struct Failure {
    error: Problem,
}

#[derive(Deserialize)]
struct List {
    data: Vec<Object>,
    has_more: bool,
}

pub struct Api {
    pub http: reqwest::Client,
    pub settings: StripeSettings,
}

impl Api {
    pub async fn get(&self, path: &str) -> Result<Object, Error> {
        self.read(self.http.get(self.url(path))).await
    }

    /// All of a PaymentIntent, newest first.
    pub async fn list(&self, path: &str, intent: &str) -> Result<Vec<Object>, Error> {
        let mut all: Vec<Object> = Vec::new();
        loop {
            let mut query = vec![("payment_intent", intent), ("limit", "100")];
            query.extend(all.last().map(|it| ("starting_after", it.id.as_str())));
            let page: List = self.read(self.http.get(self.url(path)).query(&query)).await?;
            all.extend(page.data);
            if !page.has_more {
                return Ok(all);
            }
        }
    }

    pub async fn post(&self, path: &str, key: Option<&str>, form: &[(&str, &str)]) -> Result<Object, Error> {
        let request = self.http.post(self.url(path)).form(form);
        self.send(
            key.into_iter()
                .fold(request, |it, key| it.header("idempotency-key", key)),
        )
        .await
    }

    fn url(&self, path: &str) -> String {
        format!("{}/v1/{path}", self.settings.url.trim_end_matches('/'))
    }

    /// What is not found may be there all the same: the key may be another account's.
    async fn read<T: DeserializeOwned>(&self, request: RequestBuilder) -> Result<T, Error> {
        self.send(request)
            .await
            .map_err(|error| Error::Unknown(error.to_string()))
    }

    async fn send<T: DeserializeOwned>(&self, request: RequestBuilder) -> Result<T, Error> {
        let unknown = |error: reqwest::Error| Error::Unknown(format!("{:#}", anyhow::Error::from(error)));
        let request = request
            .bearer_auth(self.settings.key.expose().trim())
            .header("stripe-version", VERSION);
        let answer = request.send().await.map_err(unknown)?;
        let status = answer.status();
        if status.is_success() {
            return answer.json().await.map_err(unknown);
        }
        // Its messages are for developers, and may quote the key.
        Err(match (status.as_u16(), answer.json().await) {
            (400 | 402 | 404, Ok(Failure { error })) if error.kind.as_deref() != Some("idempotency_error") => {
                Error::Refused(format!(
                    "Stripe refuses it: {}",
                    error.code.unwrap_or(status.to_string())
                ))
            }
            (401 | 403, _) => {
                tracing::error!("nobody can pay: Stripe refuses the key in the Secret of spec.payment");
                Error::Unknown(format!("Stripe answers {status}"))
            }
            _ => Error::Unknown(format!("Stripe answers {status}")),
        })
    }
}
