//! OpenID Connect for staff: the authorization code flow with PKCE (RFC 7636). The ID token comes straight from the issuer, so TLS
//! vouches for it in place of its signature (OpenID Connect Core 1.0, 3.1.3.7).

use axum::http::StatusCode;
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use reqwest::{RequestBuilder, Url};
use serde::Deserialize;
use serde_json::Value;
use sha2::{Digest, Sha256};
use shop_contract::api::Role;
use shop_contract::api::user::{OidcCode, OidcRequest};
use shop_contract::env;
use shop_kit_config::{Env, Secret};
use shop_kit_http::ApiError;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::OnceCell;
use uuid::Uuid;

const TIMEOUT: Duration = Duration::from_secs(4);

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Settings {
    issuer: String,
    client_id: String,
    redirect_url: String,
    scopes: Option<String>,
    groups_claim: Option<String>,
    roles: Vec<GroupRole>,
}

#[derive(Deserialize)]
struct GroupRole {
    group: String,
    role: Role,
}

#[derive(Clone)]
pub struct Oidc {
    settings: Arc<Settings>,
    secret: Secret,
    http: reqwest::Client,
    /// For authorization, and for tokens.
    endpoints: Arc<OnceCell<(Url, Url)>>,
}

pub struct Person {
    /// From issuer and subject. An address is no proof of who somebody is, so it links to no other account.
    pub id: Uuid,
    pub email: String,
    pub name: String,
    pub role: Option<Role>,
}

impl Oidc {
    /// `None` is a problem, `Some(None)` a shop without.
    pub fn read(env: &Env) -> Option<Option<Self>> {
        let Some(text) = env.optional(env::OIDC) else {
            return Some(None);
        };
        let http = shop_kit_tls::public_http_client(&env.optional(env::OIDC_AUTHORITY).unwrap_or_default());
        Some(Some(Self {
            settings: Arc::new(
                serde_json::from_str(&text)
                    .map_err(|error| env.problem(env::OIDC, error))
                    .ok()?,
            ),
            secret: env.secret(env::OIDC_SECRET)?,
            http: http.map_err(|error| env.problem(env::OIDC_AUTHORITY, error)).ok()?,
            endpoints: Arc::default(),
        }))
    }

    /// Nothing is stored: the nonce follows from the verifier, which only the browser has.
    pub async fn begin(&self) -> Result<OidcRequest, ApiError> {
        let [state, verifier] = rand::random::<[[u8; 32]; 2]>().map(|it| URL_SAFE_NO_PAD.encode(it));
        let (mut url, challenge) = (self.endpoints().await?.0.clone(), challenge(&verifier));
        url.query_pairs_mut().extend_pairs([
            ("response_type", "code"),
            ("client_id", &self.settings.client_id),
            ("redirect_uri", &self.settings.redirect_url),
            (
                "scope",
                self.settings.scopes.as_deref().unwrap_or("openid email profile"),
            ),
            ("state", &state),
            ("nonce", &challenge),
            ("code_challenge", &challenge),
            ("code_challenge_method", "S256"),
        ]);
        Ok(OidcRequest {
            url: url.into(),
            state,
            verifier,
        })
    }

    pub async fn finish(&self, OidcCode { code, verifier }: &OidcCode) -> Result<Person, ApiError> {
        let form = [
            ("grant_type", "authorization_code"),
            ("code", code),
            ("code_verifier", verifier),
            ("redirect_uri", &self.settings.redirect_url),
        ];
        // RFC 6749, 2.3.1.
        let [id, secret] = [&self.settings.client_id, self.secret.expose().trim()]
            .map(|it| String::from_iter(form_urlencoded::byte_serialize(it.as_bytes())));
        let answer = ask(self
            .http
            .post(self.endpoints().await?.1.clone())
            .basic_auth(id, Some(secret))
            .form(&form))
        .await?;
        if answer["error"] == "invalid_client" {
            return Err(failed("it refuses the clientId or its secret".to_owned()));
        }
        let claims = answer["id_token"].as_str().and_then(claims_of);
        let claims = claims.ok_or_else(|| {
            ApiError::unauthorized(format!("the identity provider gives no ID token: {}", answer["error"]))
        })?;
        let person = self
            .settings
            .person(&claims, &challenge(verifier), shop_kit_token::now());
        person.ok_or_else(|| ApiError::unauthorized("the ID token is not for this log-in"))
    }

    async fn endpoints(&self) -> Result<&(Url, Url), ApiError> {
        let issuer = &self.settings.issuer;
        let discover = async {
            let found = ask(self.http.get(format!(
                "{}/.well-known/openid-configuration",
                issuer.trim_end_matches('/')
            )))
            .await?;
            let url = |key| {
                Url::parse(found[key].as_str()?)
                    .ok()
                    .filter(|it| it.scheme() == "https" || issuer.starts_with("http:"))
            };
            let both = url("authorization_endpoint")
                .zip(url("token_endpoint"))
                .filter(|_| found["issuer"] == **issuer);
            both.ok_or_else(|| {
                failed(format!(
                    "it calls itself {}, or has no endpoints with TLS",
                    found["issuer"]
                ))
            })
        };
        self.endpoints.get_or_try_init(|| discover).await
    }
}

impl Settings {
    fn person(&self, claims: &Value, nonce: &str, now: u64) -> Option<Person> {
        let has = |claim: &str, value: &str| {
            claims[claim] == value || claims[claim].as_array().is_some_and(|all| all.contains(&value.into()))
        };
        let is_ours = has("aud", &self.client_id) && (claims["azp"].is_null() || has("azp", &self.client_id));
        if !(is_ours
            && claims["iss"] == *self.issuer
            && claims["nonce"] == nonce
            && claims["exp"].as_f64()? > now as f64)
        {
            return None;
        }
        let groups = self.groups_claim.as_deref().unwrap_or("groups");
        let hash = Sha256::digest(format!("{} {}", self.issuer, claims["sub"].as_str()?));
        let [email, name] = ["email", "name"].map(|it| claims[it].as_str().unwrap_or_default().to_owned());
        Some(Person {
            id: uuid::Builder::from_custom_bytes(*hash.first_chunk()?).into_uuid(),
            email,
            name,
            role: self.roles.iter().find(|it| has(groups, &it.group)).map(|it| it.role),
        })
    }
}

fn challenge(verifier: &str) -> String {
    URL_SAFE_NO_PAD.encode(Sha256::digest(verifier))
}

fn claims_of(token: &str) -> Option<Value> {
    serde_json::from_slice(&URL_SAFE_NO_PAD.decode(token.split('.').nth(1)?).ok()?).ok()
}

async fn ask(request: RequestBuilder) -> Result<Value, ApiError> {
    let answer = async { request.timeout(TIMEOUT).send().await?.json().await };
    answer
        .await
        .map_err(|error| failed(format!("{:#}", anyhow::Error::from(error))))
}

/// Not 5xx, for which the gateway would take pods away from customers.
fn failed(why: String) -> ApiError {
    tracing::warn!("the identity provider fails: {why}");
    ApiError::new(
        StatusCode::FAILED_DEPENDENCY,
        "identity-provider",
        "the identity provider fails: the log of `user` says how",
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_token_for_somebody_else_is_nobody() {
        let settings = json!({"issuer": "https://a", "clientId": "shop", "redirectUrl": "", "roles": [{"group": "g", "role": "support"}]});
        let settings: Settings = serde_json::from_value(settings).unwrap();
        let right =
            json!({"iss": "https://a", "aud": ["shop"], "sub": "1", "nonce": "n", "exp": 11, "groups": ["f", "g"]});
        assert_eq!(settings.person(&right, "n", 10).unwrap().role, Some(Role::Support));
        let wrong = json!({"iss": "https://b", "aud": "other", "azp": "other", "sub": null, "nonce": "m", "exp": 10});
        for (claim, value) in wrong.as_object().unwrap() {
            let mut claims = right.clone();
            claims[claim] = value.clone();
            assert!(settings.person(&claims, "n", 10).is_none(), "{claim}");
        }
    }
}
