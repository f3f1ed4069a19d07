//! Calls to other servers, limited in time and size. A failure is told in few words that stay the same, and without the
//! answer's body, because it may end up in the shop's status.

use anyhow::Context as _;
use axum::body::Bytes;
use http::{Request, StatusCode, request};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use shop_drivers::cause::innermost;
use shop_kit_tls::{http_client, public_client_config};
use std::fmt;
use std::time::Duration;

/// For calls that are little work for the server.
pub const DEADLINE: Duration = Duration::from_secs(10);
const MAX_ANSWER_BYTES: usize = 4 << 20;
/// Many servers close a connection after a minute of silence, and a request at that moment fails.
const IDLE_TIMEOUT: Duration = Duration::from_secs(20);

/// It uses no proxy, because most of its servers are inside the cluster, and it follows no redirect.
pub struct Client(reqwest::Client);

#[derive(Debug, PartialEq, Eq)]
pub enum Failure {
    Status(StatusCode),
    Other(String),
}

impl Client {
    /// `authority` is trusted besides the public ones: certificates in PEM.
    pub fn new(authority: Option<&str>) -> Result<Self, String> {
        let trusted = public_client_config(authority.unwrap_or_default()).map_err(|error| error.to_string())?;
        let client = http_client(None)
            .tls_backend_preconfigured(trusted)
            .redirect(reqwest::redirect::Policy::none())
            .pool_idle_timeout(IDLE_TIMEOUT);
        client.build().map(Self).map_err(|error| error.to_string())
    }

    pub async fn get(&self, url: &str) -> Result<String, Failure> {
        self.send(Request::get(url), Bytes::new(), DEADLINE).await
    }

    pub async fn send(&self, request: request::Builder, body: Bytes, deadline: Duration) -> Result<String, Failure> {
        let call = async {
            let request = reqwest::Request::try_from(request.body(body)?)?;
            let mut answer = self.0.execute(request).await?;
            let mut body = Vec::new();
            while let Some(chunk) = answer.chunk().await? {
                if body.len() + chunk.len() > MAX_ANSWER_BYTES {
                    return Err(axum::BoxError::from("the response is too large"));
                }
                body.extend_from_slice(&chunk);
            }
            Ok::<_, axum::BoxError>((answer.status(), body))
        };
        match tokio::time::timeout(deadline, call).await {
            Ok(Ok((status, body))) if status.is_success() => Ok(String::from_utf8_lossy(&body).into_owned()),
            Ok(Ok((status, _))) => Err(Failure::Status(status)),
            Ok(Err(error)) => Err(Failure::Other(innermost(&*error))),
            Err(_) => Err(Failure::Other(format!("no answer within {} s", deadline.as_secs()))),
        }
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Status(status) => write!(out, "HTTP {status}"),
            Self::Other(why) => out.write_str(why),
        }
    }
}

pub fn url(base: &str, path: &str, query: &[(&str, &str)]) -> String {
    let mut url = format!("{}{path}", base.trim_end_matches('/'));
    for (index, (name, value)) in query.iter().enumerate() {
        let separator = if index == 0 { '?' } else { '&' };
        url += &format!("{separator}{name}={}", utf8_percent_encode(value, NON_ALPHANUMERIC));
    }
    url
}

/// It does not retry: 503 is how the API server says that a store or the metrics API is down.
pub async fn kubernetes() -> anyhow::Result<kube::Client> {
    let config = kube::Config::infer().await;
    let mut config =
        config.context("cannot connect to a cluster: not running in a pod, and KUBECONFIG is not readable")?;
    config.default_retry = false;
    Ok(config.try_into()?)
}
