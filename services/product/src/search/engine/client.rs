//! Requests to OpenSearch.

use reqwest::{Method, RequestBuilder, StatusCode, Url};
use serde_json::Value;
use shop_contract::env;
use shop_kit_config::{Env, Secret};
use shop_kit_tls::Tls;
use std::fmt;
use std::time::Duration;

const ALIAS: &str = "products";
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
const TIMEOUT: Duration = Duration::from_secs(40);

#[derive(Clone, Debug)]
pub struct Client {
    http: reqwest::Client,
    base: String,
    login: Option<(String, Secret)>,
    alias: String,
}

#[derive(Debug)]
pub(crate) struct EngineError {
    /// `None`: there was no answer.
    pub status: Option<StatusCode>,
    detail: String,
}

impl Client {
    /// `Some(None)` in a shop without a search engine.
    pub fn read(env: &Env) -> Option<Option<Self>> {
        if env.optional(env::SEARCH_URL).is_none() {
            return Some(None);
        }
        let url: Url = env.parsed(env::SEARCH_URL)?;
        let client = Self::new(url.as_str(), Tls::for_datastore(env, "opensearch").as_ref());
        let mut client = client.map_err(|error| env.problem(env::SEARCH_URL, error)).ok()?;
        if let Some(user) = env.optional(env::SEARCH_USER) {
            client.login = Some((user, env.secret(env::SEARCH_PASSWORD)?));
        }
        client.alias = env.optional(env::SEARCH_PREFIX).unwrap_or_default() + ALIAS;
        Some(Some(client))
    }

    pub fn new(url: &str, tls: Option<&Tls>) -> reqwest::Result<Self> {
        let http = shop_kit_tls::http_client(tls).connect_timeout(CONNECT_TIMEOUT);
        Ok(Self {
            http: http.timeout(TIMEOUT).build()?,
            base: url.trim_end_matches('/').to_owned(),
            login: None,
            alias: ALIAS.into(),
        })
    }

    /// The alias of the index in use. The names of all indexes of this shop start with it.
    pub fn alias(&self) -> &str {
        &self.alias
    }

    pub(crate) async fn get(&self, path: &str) -> Result<Value, EngineError> {
        answer(self.request(Method::GET, path)).await
    }

    pub(crate) async fn delete(&self, index: &str) -> Result<Value, EngineError> {
        answer(self.request(Method::DELETE, index)).await
    }

    pub(crate) async fn send(&self, method: Method, path: &str, body: &Value) -> Result<Value, EngineError> {
        answer(self.request(method, path).json(body)).await
    }

    pub(crate) async fn search(&self, index: &str, body: &Value, limit: Duration) -> Result<Value, EngineError> {
        let path = format!("{index}/_search?allow_partial_search_results=false");
        answer(self.request(Method::POST, &path).json(body).timeout(limit)).await
    }

    pub(crate) async fn bulk(&self, index: &str, lines: String, refresh: bool) -> Result<Value, EngineError> {
        let path = format!("{index}/_bulk?timeout=5s&refresh={refresh}&filter_path=items.*.status,items.*.error");
        let request = self.request(Method::POST, &path);
        answer(request.header("content-type", "application/x-ndjson").body(lines)).await
    }

    fn request(&self, method: Method, path: &str) -> RequestBuilder {
        let request = self.http.request(method, format!("{}/{path}", self.base));
        match &self.login {
            Some((user, password)) => request.basic_auth(user, Some(password.expose())),
            None => request,
        }
    }
}

async fn answer(request: RequestBuilder) -> Result<Value, EngineError> {
    let lost = |error: reqwest::Error| EngineError {
        status: None,
        detail: format!("{:#}", anyhow::Error::from(error)),
    };
    let answer = request.send().await.map_err(lost)?;
    let (status, path) = (answer.status(), answer.url().path().to_owned());
    let body = answer.json::<Value>().await;
    if status.is_success() {
        return body.map_err(lost);
    }
    // The body of status 413 is empty, and that of a proxy is no JSON.
    let body = body.unwrap_or_default();
    Err(EngineError {
        status: Some(status),
        detail: format!(
            "{path}: {status}: {} {}",
            body["error"]["type"], body["error"]["reason"]
        ),
    })
}

/// Of an array in an answer.
pub(crate) fn entries(array: &Value) -> impl Iterator<Item = &Value> {
    array.as_array().into_iter().flatten()
}

impl fmt::Display for EngineError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "search engine: {}", self.detail)
    }
}

impl std::error::Error for EngineError {}
