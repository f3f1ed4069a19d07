//! Answers that are the same for everybody, with the headers by which browsers, a CDN and the edge cache keep them.

use axum::body::Bytes;
use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use shop_contract::edge::{FILLS, SURROGATE_CONTROL, SURROGATE_KEY};
use std::convert::Infallible;
use twox_hash::XxHash64;
use uuid::Uuid;

/// What a request says of caches.
pub struct Public {
    known: Option<HeaderValue>,
    /// The edge cache will keep the answer, so it must not come from a cache that hears of no change.
    pub fills_edge: bool,
}

impl<S: Sync> FromRequestParts<S> for Public {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Infallible> {
        Ok(Self {
            known: parts.headers.get(header::IF_NONE_MATCH).cloned(),
            fills_edge: parts.headers.contains_key(FILLS),
        })
    }
}

impl Public {
    /// JSON that any cache may keep for `seconds`; 304 if the client has it.
    pub fn json(&self, body: Bytes, seconds: u16) -> Response {
        let tag = format!("\"{:016x}\"", XxHash64::oneshot(0, &body));
        let known = self.known.as_ref().and_then(|known| known.to_str().ok());
        // A CDN that compresses makes a tag weak.
        let is_it = |known: &str| ["*", &tag].contains(&known.trim().trim_start_matches("W/"));
        let is_known = known.is_some_and(|known| known.split(',').any(is_it));
        // With `public`, a CDN could show everybody what a rule of the gateway keeps for those with a token.
        let lifetime = format!("max-age={seconds}, stale-if-error=3600");
        let headers = [(header::ETAG, tag), (header::CACHE_CONTROL, lifetime)];
        match is_known {
            true => (StatusCode::NOT_MODIFIED, headers).into_response(),
            false => (headers, [(header::CONTENT_TYPE, "application/json")], body).into_response(),
        }
    }

    /// Headers by which the edge cache alone keeps an answer for `seconds`, or until one of these products changes.
    pub fn until_changed(&self, products: &[Uuid], seconds: u16) -> Option<[(&'static str, String); 2]> {
        self.fills_edge.then(|| {
            let keys = Vec::from_iter(products.iter().map(Uuid::to_string)).join(" ");
            [(SURROGATE_CONTROL, format!("max-age={seconds}")), (SURROGATE_KEY, keys)]
        })
    }
}
