//! Sends exports to the user's endpoint. Its Secret is read each time, so that a new token needs no restart; nothing of
//! it appears in a message.

use super::{PATH, PROTOBUF};
use crate::client::{Client, DEADLINE, Failure, url};
use axum::body::Bytes;
use http::header::{CONTENT_LENGTH, CONTENT_TYPE};
use http::{HeaderName, HeaderValue, Request};
use percent_encoding::percent_decode_str;
use shop_plan::component::observability::collector::{AUTHORITY, HEADERS, Otlp};
use std::path::Path;

/// Its value of the label `destination`.
pub const NAME: &str = "otlp";
const FIELD: &str = "spec.observability.traces.otlp";

pub struct Forwarder {
    otlp: Otlp,
    /// With the authority that it trusts.
    client: Option<(Option<String>, Client)>,
    /// The last export was not even tried.
    is_secret_unusable: bool,
}

impl Forwarder {
    pub fn new(otlp: Otlp) -> Self {
        Self {
            otlp,
            client: None,
            is_secret_unusable: false,
        }
    }

    pub async fn send(&mut self, export: Bytes) -> Result<(), Failure> {
        self.is_secret_unusable = true;
        let read = |key| std::fs::read_to_string(Path::new(self.otlp.secret.as_ref()?).join(key)).ok();
        let (headers, authority) = (read(HEADERS), read(AUTHORITY));
        if self.otlp.secret.is_some() && headers.is_none() && authority.is_none() {
            return Err(Failure::Other("it is missing or has neither key".into()));
        }
        let unreadable = |key| Failure::Other(format!("{key} is malformed"));
        let mut request = Request::post(url(&self.otlp.endpoint, PATH, &[]))
            .header(CONTENT_TYPE, PROTOBUF)
            .header(CONTENT_LENGTH, export.len());
        for pair in headers
            .unwrap_or_default()
            .split(',')
            .filter(|pair| !pair.trim().is_empty())
        {
            let (name, value) = header(pair).ok_or_else(|| unreadable(HEADERS))?;
            request = request.header(name, value);
        }
        let client = match self.client.take() {
            Some((trusted, client)) if trusted == authority => client,
            _ => Client::new(authority.as_deref()).map_err(|_| unreadable(AUTHORITY))?,
        };
        self.is_secret_unusable = false;
        let (_, client) = self.client.insert((authority, client));
        client.send(request, export, DEADLINE).await.map(drop)
    }

    /// The last failure, with the way out.
    pub fn problem(&self, failure: &Failure) -> String {
        if self.is_secret_unusable {
            return format!(
                "the Secret in {FIELD}.secretRef cannot be used ({failure}): it needs the key {HEADERS} \
                 (comma-separated name=value pairs), {AUTHORITY} (PEM) or both"
            );
        }
        let check = |key| format!("check the key {key} of the Secret in {FIELD}.secretRef");
        let way_out = match failure {
            Failure::Status(status) if matches!(status.as_u16(), 401 | 403) => check(HEADERS),
            Failure::Other(why) if why.contains("certificate") => check(AUTHORITY),
            _ => "it must be the base URL of a running OTLP receiver that uses HTTP, not gRPC".to_owned(),
        };
        format!(
            "{FIELD}.endpoint {} does not accept traces ({failure}): {way_out}",
            self.otlp.endpoint
        )
    }
}

fn header(pair: &str) -> Option<(HeaderName, HeaderValue)> {
    let (name, value) = pair.split_once('=')?;
    let value = Vec::from_iter(percent_decode_str(value.trim()));
    Some((name.trim().parse().ok()?, value.try_into().ok()?))
}
