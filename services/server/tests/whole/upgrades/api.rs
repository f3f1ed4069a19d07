//! An untyped HTTP client, which works with the API of any release.

use crate::shop::until;
use anyhow::{Context, Result, ensure};
use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use shop_kit_testshards::TIMEOUT;
use std::collections::BTreeMap;
use tokio::sync::Mutex;

pub const ADMIN: &str = "admin@example.com";
pub const ALICE: &str = "alice@example.com";
pub const BOB: &str = "bob@example.com";
pub const PASSWORD: &str = "a password for the upgrade tests";

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Request {
    /// The method and the path below `/api/v1/`, such as `GET orders`.
    pub line: String,
    /// The email address of the account that sends the request.
    pub caller: Option<String>,
    /// The `Idempotency-Key`.
    pub key: Option<String>,
    pub body: Value,
}

impl Request {
    pub fn anonymous(line: &str, body: Value) -> Self {
        Self {
            line: line.to_owned(),
            caller: None,
            key: None,
            body,
        }
    }

    pub fn new(caller: &str, line: &str, body: Value) -> Self {
        Self {
            caller: Some(caller.to_owned()),
            ..Self::anonymous(line, body)
        }
    }

    pub fn with_key(self, key: &str) -> Self {
        Self {
            key: Some(key.to_owned()),
            ..self
        }
    }
}

#[derive(Debug)]
pub struct Response {
    pub status: u16,
    pub replayed: bool,
    pub body: Value,
}

pub struct Api {
    http: reqwest::Client,
    url: String,
    access_tokens: Mutex<BTreeMap<String, String>>,
}

impl Api {
    pub fn new(url: &str) -> Result<Self> {
        Ok(Self {
            http: shop_kit_tls::http_client(None).timeout(TIMEOUT).build()?,
            url: url.to_owned(),
            access_tokens: Mutex::default(),
        })
    }

    /// The first request of each caller logs in with the password.
    pub async fn send(&self, request: &Request) -> Result<Response> {
        let Some(caller) = &request.caller else {
            return self.send_with(request, None).await;
        };
        let mut tokens = self.access_tokens.lock().await;
        if !tokens.contains_key(caller) {
            tokens.insert(caller.clone(), self.log_in(caller, "access_token").await?);
        }
        self.send_with(request, tokens.get(caller)).await
    }

    /// Returns the body of a request that must succeed.
    pub async fn call(&self, request: Request) -> Result<Value> {
        let response = self.send(&request).await?;
        ensure!(response.status < 300, "{}: {response:?}", request.line);
        Ok(response.body)
    }

    /// Polls until the response has the expected fields, and returns it.
    pub async fn wait_for(&self, caller: &str, line: &str, expected: Value) -> Result<Value> {
        let read = async || self.call(Request::new(caller, line, Value::Null)).await;
        let found = until(read, |body| differences(&expected, body).is_empty()).await;
        found.with_context(|| format!("waiting for {expected} in {line}"))
    }

    /// Starts a session, and returns its `access_token` or its `refresh_token`.
    pub async fn log_in(&self, email: &str, token: &str) -> Result<String> {
        let request = Request::anonymous("POST sessions", json!({"email": email, "password": PASSWORD}));
        let response = self.send_with(&request, None).await?;
        let token = response.body[token].as_str().map(str::to_owned);
        token.with_context(|| format!("{email} cannot log in: {response:?}"))
    }

    async fn send_with(&self, request: &Request, token: Option<&String>) -> Result<Response> {
        let (method, path) = request.line.split_once(' ').context("a request needs a method")?;
        let url = format!("{}/api/v1/{path}", self.url);
        let mut builder = self.http.request(method.parse()?, url);
        if let Some(token) = token {
            builder = builder.bearer_auth(token);
        }
        if let Some(key) = &request.key {
            builder = builder.header("idempotency-key", key);
        }
        if !request.body.is_null() {
            builder = builder.json(&request.body);
        }
        let response = builder.send().await?;
        let status = response.status().as_u16();
        let replayed = response.headers().contains_key("idempotency-replayed");
        let body = match response.text().await?.as_str() {
            "" => Value::Null,
            text => serde_json::from_str(text).with_context(|| format!("{}: {text}", request.line))?,
        };
        Ok(Response { status, replayed, body })
    }
}

/// Describes each value of `expected` that `actual` lacks. An object may have more fields, but a list not more items.
pub fn differences(expected: &Value, actual: &Value) -> Vec<String> {
    let below = |name: &str, expected, actual| {
        let found = differences(expected, actual).into_iter();
        Vec::from_iter(found.map(|difference| format!("/{name}{difference}")))
    };
    let time = |value: &Value| value.as_str()?.parse::<Timestamp>().ok();
    match (expected, actual) {
        (Value::Object(fields), Value::Object(_)) => {
            let found = fields
                .iter()
                .flat_map(|(name, value)| below(name, value, &actual[name]));
            found.collect()
        }
        (Value::Array(items), Value::Array(others)) if items.len() == others.len() => {
            let pairs = items.iter().zip(others).enumerate();
            let found = pairs.flat_map(|(index, (item, other))| below(&index.to_string(), item, other));
            found.collect()
        }
        _ if expected == actual || (time(expected).is_some() && time(expected) == time(actual)) => Vec::new(),
        _ => vec![format!(" is {actual} instead of {expected}")],
    }
}
