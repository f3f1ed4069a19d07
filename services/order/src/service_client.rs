//! An HTTP client for another service of the shop. In: a path and a body. Out: the response, or an error that names the
//! service as the failed tier. A call whose connection broke, as happens when a pod is replaced, or that a pod answered
//! with 500, is repeated as the service's policy says, so each must be idempotent. The timeout is for all attempts together.

use crate::circuit_breaker::CircuitBreaker;
use reqwest::{Client, Method, RequestBuilder, StatusCode};
use serde::Serialize;
use shop_contract::degradation::Degradation;
use shop_contract::problem::Problem;
use shop_kit_http::{ApiError, RequestId};
use shop_kit_telemetry::trace::{Span, TRACEPARENT};
use std::time::{Duration, Instant};

#[derive(Clone)]
pub struct ServiceClient {
    client: Client,
    url: String,
    /// Such as `service/product`.
    tier: &'static str,
    /// Unless the policy's is shorter.
    timeout: Duration,
    pub breaker: CircuitBreaker,
}

pub struct Response {
    pub status: StatusCode,
    pub body: Vec<u8>,
}

impl Response {
    pub fn problem(&self) -> Option<Problem> {
        serde_json::from_slice(&self.body).ok()
    }
}

impl ServiceClient {
    pub fn new(client: Client, tier: &'static str, url: &str, timeout: Duration) -> Self {
        Self {
            client,
            url: url.to_owned(),
            tier,
            timeout,
            breaker: CircuitBreaker::default(),
        }
    }

    pub async fn get(&self, path: &str, id: &RequestId) -> Result<Response, ApiError> {
        self.call("GET", || self.request(Method::GET, path, id)).await
    }

    pub async fn delete(&self, path: &str, id: &RequestId) -> Result<Response, ApiError> {
        self.call("DELETE", || self.request(Method::DELETE, path, id)).await
    }

    pub async fn post(&self, path: &str, body: &impl Serialize, id: &RequestId) -> Result<Response, ApiError> {
        self.call("POST", || self.request(Method::POST, path, id).json(body))
            .await
    }

    /// The error for a status that was not expected. Names the tier the service blames, or the service.
    pub fn unexpected_status(&self, response: &Response) -> ApiError {
        let tier = response.problem().and_then(|problem| problem.tier);
        let detail = format!("{} answered {}", self.tier, response.status.as_u16());
        ApiError::unavailable(tier.unwrap_or_else(|| self.tier.to_owned()), detail)
    }

    /// The error for a body that cannot be parsed.
    pub fn unreadable(&self, error: &serde_json::Error) -> ApiError {
        tracing::warn!(tier = self.tier, "unreadable response: {error}");
        ApiError::unavailable(self.tier, format!("{} sent an unreadable response", self.tier))
    }

    fn request(&self, method: Method, path: &str, id: &RequestId) -> RequestBuilder {
        let url = format!("{}{path}", self.url);
        self.client.request(method, url).header("x-request-id", &id.0)
    }

    async fn call(&self, method: &'static str, request: impl Fn() -> RequestBuilder) -> Result<Response, ApiError> {
        let service = self.tier.trim_start_matches("service/");
        let mut span = Span::client(format_args!("{method} {service}"))
            .with("http.request.method", method)
            .with("peer.service", service);
        let traced = || match span.context() {
            Some(context) => request().header(TRACEPARENT, context.to_string()),
            None => request(),
        };
        let response = self.send_with_retries(method, traced).await;
        let response = response.inspect_err(|error| span.fail(error.kind, &error.detail))?;
        span.set("http.response.status_code", i64::from(response.status.as_u16()));
        // A 4xx, such as "out of stock", is an answer like any other here.
        if response.status.is_server_error() {
            span.fail(response.status.as_str().to_owned(), response.status);
        }
        Ok(response)
    }

    async fn send_with_retries(
        &self,
        method: &str,
        request: impl Fn() -> RequestBuilder,
    ) -> Result<Response, ApiError> {
        let Some(mut call) = self.breaker.begin(Instant::now()) else {
            let detail = format!("the circuit breaker of {} is open", self.tier);
            return Err(ApiError::refused(Degradation::BreakerOpen, self.tier, detail));
        };
        let timeout = self.timeout.min(Duration::from_millis(call.policy.timeout_ms.into()));
        let per_try = call.policy.per_try_timeout_ms.filter(|_| method == "GET");
        let request = || match per_try {
            Some(milliseconds) => request().timeout(Duration::from_millis(milliseconds.into())),
            None => request(),
        };
        let attempts = async {
            loop {
                let sent = send(request()).await;
                let Some(pause) = is_pods_fault(&sent).then(|| call.retry()).flatten() else {
                    return sent;
                };
                tokio::time::sleep(pause).await;
            }
        };
        let ended = tokio::time::timeout(timeout, attempts).await;
        call.end(ended.as_ref().map_or(true, is_pods_fault), Instant::now());
        let detail = match ended {
            Ok(Ok(response)) => return Ok(response),
            Ok(Err(error)) => {
                tracing::warn!(tier = self.tier, "{error}");
                "does not answer"
            }
            Err(_) => "does not answer in time",
        };
        Err(ApiError::unavailable(self.tier, format!("{} {detail}", self.tier)))
    }
}

/// With 503 and 504 a service tells of its datastores.
fn is_pods_fault(sent: &reqwest::Result<Response>) -> bool {
    sent.as_ref()
        .map_or(true, |response| (500..503).contains(&response.status.as_u16()))
}

async fn send(request: RequestBuilder) -> reqwest::Result<Response> {
    let response = request.send().await?;
    let status = response.status();
    let body = response.bytes().await?.to_vec();
    Ok(Response { status, body })
}
