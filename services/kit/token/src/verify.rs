//! Checking. The header's key id must be one of the known public keys and its algorithm `EdDSA`; whatever else a header
//! asks for is refused before any signature is looked at.

use crate::keys::{ALGORITHM, Header, bytes, key_id, listed};
use crate::{Claims, Jwk, Jwks, KeyError};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ed25519_dalek::{Signature, VerifyingKey};
use futures::future::BoxFuture;
use futures::{FutureExt, TryFutureExt};
use serde::Deserialize;
use shop_contract::env;
use shop_kit_config::Env;
use shop_kit_http::ApiError;
use std::sync::Arc;
use uuid::Uuid;

/// Longer than any token made here.
const LONGEST: usize = 2048;

#[derive(Debug, thiserror::Error, PartialEq, Eq)]
pub enum TokenError {
    #[error("the token is malformed")]
    Malformed,
    #[error("the token was signed by an algorithm or a key that is not known here")]
    Key,
    #[error("the token's signature does not match")]
    Signature,
    #[error("the token's claim `{0}` is not acceptable")]
    Claim(&'static str),
    #[error("the token has expired: log in again")]
    Expired,
}

/// Checks tokens. Cloning shares the keys.
#[derive(Clone)]
pub struct Verifier {
    keys: Arc<[Key]>,
    /// See [`env::TOKENS_SINCE`].
    since: u64,
    pub(crate) is_logged_in: Option<Arc<SessionCheck>>,
}

type SessionCheck = dyn Fn(Uuid, Uuid) -> BoxFuture<'static, Result<bool, ApiError>> + Send + Sync;

#[derive(Clone, Debug, PartialEq)]
struct Key {
    kid: String,
    key: VerifyingKey,
}

impl Verifier {
    /// From public keys in base64, comma-separated; at least one.
    pub fn from_public_key(keys: &str) -> Result<Self, KeyError> {
        let parse = |key| VerifyingKey::from_bytes(&bytes(key)?).map_err(|_| KeyError::Point);
        let keys: Result<Vec<VerifyingKey>, KeyError> = listed(keys).map(parse).collect();
        let keys = keys?;
        if keys.is_empty() {
            return Err(KeyError::Length { expected: 32 });
        }
        Ok(Self::of(keys))
    }

    /// From the variables the operator sets.
    pub fn read(env: &Env) -> Option<Self> {
        let keys = env.text(env::TOKEN_PUBLIC_KEY)?;
        let since = env.parsed_or(env::TOKENS_SINCE, 0)?;
        Self::from_public_key(&keys)
            .map(|it| Self { since, ..it })
            .map_err(|error| env.problem(env::TOKEN_PUBLIC_KEY, error))
            .ok()
    }

    pub(crate) fn of(keys: impl IntoIterator<Item = VerifyingKey>) -> Self {
        let keys = keys.into_iter().map(|key| Key { kid: key_id(&key), key });
        Self {
            keys: keys.collect(),
            since: 0,
            is_logged_in: None,
        }
    }

    /// One that knows the keys of both.
    pub fn and(&self, other: &Self) -> Self {
        let new = other.keys.iter().filter(|key| !self.keys.contains(key));
        Self {
            keys: self.keys.iter().chain(new).cloned().collect(),
            since: self.since.max(other.since),
            ..self.clone()
        }
    }

    /// With it a [`crate::Caller`] is refused as soon as the session has ended. `goes_on` gets the account and the session.
    pub fn checking_sessions<F, E>(self, goes_on: impl Fn(Uuid, Uuid) -> F + Send + Sync + 'static) -> Self
    where
        F: Future<Output = Result<bool, E>> + Send + 'static,
        E: Into<ApiError>,
    {
        Self {
            is_logged_in: Some(Arc::new(move |user, session| goes_on(user, session).err_into().boxed())),
            ..self
        }
    }

    /// The claims of a token that is valid at `now`, in seconds since 1970.
    pub fn check(&self, token: &str, now: u64) -> Result<Claims, TokenError> {
        if token.len() > LONGEST {
            return Err(TokenError::Malformed);
        }
        let (signed, signature) = token.rsplit_once('.').ok_or(TokenError::Malformed)?;
        let (header, claims) = signed.split_once('.').ok_or(TokenError::Malformed)?;
        let header: Header = read(header)?;
        if header.alg != ALGORITHM || header.crit.is_some() {
            return Err(TokenError::Key);
        }
        let known = self.keys.iter().find(|key| header.kid.as_ref() == Some(&key.kid));
        let known = known.ok_or(TokenError::Key)?;
        let signature = URL_SAFE_NO_PAD.decode(signature).map_err(|_| TokenError::Malformed)?;
        let signature = Signature::from_slice(&signature).map_err(|_| TokenError::Malformed)?;
        known
            .key
            .verify_strict(signed.as_bytes(), &signature)
            .map_err(|_| TokenError::Signature)?;
        let claims: Claims = read(claims)?;
        claims.check(now)?;
        if claims.iat < self.since {
            return Err(TokenError::Expired);
        }
        Ok(claims)
    }

    /// The keys for programs outside the shop that verify tokens.
    pub fn jwks(&self) -> Jwks {
        let keys = self.keys.iter();
        Jwks {
            keys: keys.map(|key| Jwk::ed25519(&key.kid, key.key.as_bytes())).collect(),
        }
    }
}

fn read<T: for<'a> Deserialize<'a>>(part: &str) -> Result<T, TokenError> {
    let bytes = URL_SAFE_NO_PAD.decode(part).map_err(|_| TokenError::Malformed)?;
    serde_json::from_slice(&bytes).map_err(|_| TokenError::Malformed)
}
