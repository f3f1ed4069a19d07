//! The HTTP calls to the management interface. Names go into the address as encoded segments, never as text.

use super::{Admin, RabbitError};
use crate::cause::innermost;
use crate::limit;
use reqwest::{Client, Method, RequestBuilder, Response, StatusCode, Url};
use serde::de::DeserializeOwned;
use serde_json::Value;
use shop_kit_tls::{BodyError, Tls, http_client, read_body, scheme};
use shop_plan::names::host_port;
use std::time::Duration;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
const ANSWER_TIMEOUT: Duration = Duration::from_secs(8);
/// Of an answer that is not a success, what is kept for the message.
const SHOWN_BODY_LENGTH: usize = 200;

/// A write as data.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Request {
    pub method: Method,
    pub path: Vec<String>,
    pub body: Value,
}

pub(super) struct Api<'a> {
    admin: &'a Admin,
    client: Client,
    base: Url,
}

/// A client for the management API on `host`.
pub(super) fn client(host: &str, tls: Option<&Tls>) -> Result<Client, RabbitError> {
    let client = http_client(tls)
        .connect_timeout(CONNECT_TIMEOUT)
        .timeout(ANSWER_TIMEOUT);
    client.build().map_err(|error| unusable(host, error.to_string()))
}

fn unusable(host: &str, cause: String) -> RabbitError {
    RabbitError::Unreachable {
        host: host.to_owned(),
        action: "preparing the calls".to_owned(),
        cause,
    }
}

impl<'a> Api<'a> {
    pub fn new(admin: &'a Admin) -> Result<Self, RabbitError> {
        Self::with_client(admin, client(&admin.host, admin.tls.as_ref())?)
    }

    pub fn with_client(admin: &'a Admin, client: Client) -> Result<Self, RabbitError> {
        let Admin { host, port, .. } = admin;
        let base = format!("{}://{}/api", scheme(admin.tls.as_ref()), host_port(host, *port));
        let base = Url::parse(&base).map_err(|error| unusable(host, error.to_string()))?;
        Ok(Self { admin, client, base })
    }

    /// None when there is no such thing.
    pub async fn get<T: DeserializeOwned>(&self, path: &[&str]) -> Result<Option<T>, RabbitError> {
        self.read(self.request(Method::GET, path), path).await
    }

    /// The same without statistics, which the server would collect from all nodes.
    pub async fn get_definition<T: DeserializeOwned>(&self, path: &[&str]) -> Result<Option<T>, RabbitError> {
        let request = self.request(Method::GET, path).query(&[("disable_stats", "true")]);
        self.read(request, path).await
    }

    async fn read<T: DeserializeOwned>(
        &self,
        request: RequestBuilder,
        path: &[&str],
    ) -> Result<Option<T>, RabbitError> {
        let action = format!("reading {}", path.join("/"));
        let response = self.call(request, &action).await?;
        if response.status() == StatusCode::NOT_FOUND {
            return Ok(None);
        }
        let response = self.success(response, &action).await?;
        let body = match read_body(response, limit::LIST).await {
            Err(BodyError::Transport(error)) => return Err(self.failed(&action, &error)),
            read => read.map_err(|error| error.to_string()),
        };
        body.and_then(|body| serde_json::from_slice(&body).map_err(|error| error.to_string()))
            .map(Some)
            .map_err(|cause| RabbitError::Unreadable {
                host: self.admin.host.clone(),
                action,
                cause,
            })
    }

    pub async fn send(&self, Request { method, path, body }: &Request, action: &str) -> Result<(), RabbitError> {
        let path: Vec<&str> = path.iter().map(String::as_str).collect();
        let response = self
            .call(self.request(method.clone(), &path).json(body), action)
            .await?;
        self.success(response, action).await.map(|_| ())
    }

    fn request(&self, method: Method, path: &[&str]) -> RequestBuilder {
        let mut url = self.base.clone();
        if let Ok(mut segments) = url.path_segments_mut() {
            segments.extend(path);
        }
        self.client
            .request(method, url)
            .basic_auth(&self.admin.user, Some(&self.admin.password))
    }

    async fn call(&self, request: RequestBuilder, action: &str) -> Result<Response, RabbitError> {
        let response = request.send().await.map_err(|error| self.failed(action, &error))?;
        match response.status() {
            StatusCode::UNAUTHORIZED => Err(RabbitError::LoginRefused {
                host: self.admin.host.clone(),
                user: self.admin.user.clone(),
            }),
            _ => Ok(response),
        }
    }

    async fn success(&self, response: Response, action: &str) -> Result<Response, RabbitError> {
        let status = response.status();
        if status.is_success() {
            return Ok(response);
        }
        let body = read_body(response, limit::REPORT).await.unwrap_or_default();
        let body = String::from_utf8_lossy(&body)
            .trim()
            .chars()
            .take(SHOWN_BODY_LENGTH)
            .collect();
        let (host, action) = (self.admin.host.clone(), action.to_owned());
        Err(RabbitError::Refused {
            host,
            action,
            status: status.as_u16(),
            body,
        })
    }

    fn failed(&self, action: &str, error: &reqwest::Error) -> RabbitError {
        let (host, action) = (self.admin.host.clone(), action.to_owned());
        if error.is_timeout() && !error.is_connect() {
            return RabbitError::Deadline {
                host,
                action,
                seconds: ANSWER_TIMEOUT.as_secs(),
            };
        }
        RabbitError::Unreachable {
            host,
            action,
            cause: innermost(error),
        }
    }
}
