//! A typed client of a shop's public API. In: the gateway's address and, where a call needs one, an access token. Out: the
//! bodies of shop-contract, or an [`Error`] that says what was asked and what came back. It repeats no request and keeps no
//! state: the caller decides what a failure means.

mod account;
mod catalogue;
mod error;
mod order;
pub mod synthetic;

pub use error::Error;
pub use order::{at_any_price, one_piece};
pub use reqwest::StatusCode;

use reqwest::{Method, RequestBuilder};
use serde::Serialize;
use serde::de::DeserializeOwned;
use shop_contract::probe::SYNTHETIC_HEADER;
use std::borrow::Cow;
use std::sync::Arc;
use uuid::Uuid;

/// Payment tokens of the test provider.
pub mod payment_token {
    /// Authorised and captured at once.
    pub const PAYS: &str = "tok_ok";
    pub const DECLINED: &str = "tok_declined";
    /// Succeeds after failures of the provider.
    pub const FLAKY: &str = "tok_flaky";
}

/// In bytes. The responses to a synthetic customer have a few hundred.
pub const SYNTHETIC_RESPONSE_LIMIT: usize = 64 << 10;

/// One caller of one shop. Clones are cheap and share the connections. Not `Debug`: it holds secrets.
#[derive(Clone)]
pub struct Client {
    http: reqwest::Client,
    base: Arc<str>,
    token: Option<Arc<str>>,
    synthetic_key: Option<Arc<str>>,
    traceparent: Option<Arc<str>>,
    /// In bytes.
    response_limit: usize,
}

impl Client {
    /// `base` is an address such as `http://198.18.0.11:30080`; time limits are those of `http`.
    pub fn new(http: reqwest::Client, base: &str) -> Self {
        Self {
            http,
            base: base.into(),
            token: None,
            synthetic_key: None,
            traceparent: None,
            response_limit: usize::MAX,
        }
    }

    /// The same caller for a shop that it does not trust. A response with more bytes is an error.
    pub fn with_response_limit(self, response_limit: usize) -> Self {
        Self { response_limit, ..self }
    }

    /// The same shop for the owner of an access token.
    pub fn with_token(&self, token: &str) -> Self {
        Self {
            token: Some(token.into()),
            ..self.clone()
        }
    }

    /// The same for the operator, which proves with this key that its customers and orders are synthetic.
    pub fn with_synthetic_key(&self, key: &str) -> Self {
        Self {
            synthetic_key: Some(key.into()),
            ..self.clone()
        }
    }

    /// The same caller within a trace, when it talks to a service directly: the gateway begins its own.
    pub fn with_traceparent(&self, traceparent: &str) -> Self {
        Self {
            traceparent: Some(traceparent.into()),
            ..self.clone()
        }
    }

    /// The same caller at another address of the shop.
    pub fn at(&self, base: &str) -> Self {
        Self {
            base: base.into(),
            ..self.clone()
        }
    }

    /// The same caller by other connections.
    pub fn through(&self, http: &reqwest::Client) -> Self {
        Self {
            http: http.clone(),
            ..self.clone()
        }
    }

    /// Any document below the address, with its query.
    pub async fn get<T: DeserializeOwned>(&self, path: impl Into<Cow<'static, str>>) -> Result<T, Error> {
        self.request(Method::GET, path).read().await
    }

    /// Any call with a body, under an idempotency key.
    pub async fn send<T: DeserializeOwned>(
        &self,
        method: Method,
        path: String,
        body: &impl Serialize,
        key: Uuid,
    ) -> Result<T, Error> {
        self.request(method, path).body(body).key(key).read().await
    }

    fn request(&self, method: Method, path: impl Into<Cow<'static, str>>) -> Request {
        let path = path.into();
        let mut request = self.http.request(method.clone(), format!("{}{path}", self.base));
        if let Some(token) = &self.token {
            request = request.bearer_auth(token);
        }
        if let Some(key) = &self.synthetic_key {
            request = request.header(SYNTHETIC_HEADER, &**key);
        }
        if let Some(traceparent) = &self.traceparent {
            request = request.header("traceparent", &**traceparent);
        }
        Request {
            method,
            path,
            request,
            response_limit: self.response_limit,
        }
    }
}

/// A request under construction, and what an error says of it.
struct Request {
    method: Method,
    path: Cow<'static, str>,
    request: RequestBuilder,
    response_limit: usize,
}

impl Request {
    /// The same key again is the same request: it takes effect once.
    fn key(mut self, key: Uuid) -> Self {
        self.request = self.request.header("idempotency-key", key.to_string());
        self
    }

    fn body(mut self, body: &impl Serialize) -> Self {
        self.request = self.request.json(body);
        self
    }

    /// The body of a success.
    async fn read<T: DeserializeOwned>(self) -> Result<T, Error> {
        let (method, path, status, body) = self.answer().await?;
        serde_json::from_slice(&body).map_err(|error| Error::unreadable(method, path, status, &error))
    }

    /// A success without a body.
    async fn done(self) -> Result<(), Error> {
        self.answer().await.map(drop)
    }

    async fn answer(self) -> Result<(Method, Cow<'static, str>, StatusCode, Vec<u8>), Error> {
        let Self {
            method,
            path,
            request,
            response_limit,
        } = self;
        let receive = async {
            let (mut answer, mut body) = (request.send().await?, Vec::new());
            while body.len() <= response_limit
                && let Some(chunk) = answer.chunk().await?
            {
                body.extend_from_slice(&chunk);
            }
            Ok((answer.status(), body))
        };
        match receive.await {
            Ok((status, body)) if body.len() > response_limit => Err(Error::unreadable(
                method,
                path,
                status,
                &format!("it has more than {response_limit} bytes"),
            )),
            Ok((status, body)) if status.is_success() => Ok((method, path, status, body)),
            Ok((status, body)) => Err(Error::refused(method, path, status, &body)),
            // An answer that breaks off in its body is no answer.
            Err(error) => Err(Error::no_answer(method, path, &error)),
        }
    }
}
