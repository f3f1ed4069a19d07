//! Temporary S3 credentials for the pod's ServiceAccount, through IAM roles for service accounts (IRSA). The cluster sets
//! `AWS_ROLE_ARN` and `AWS_WEB_IDENTITY_TOKEN_FILE`. No instance metadata service is ever asked.

use axum::body::Bytes;
use axum::http;
use reqsign_aws_core::AssumeRoleWithWebIdentityCredentialProvider as WebIdentity;
use reqsign_core::{Context, Error, FileRead, HttpSend, ProvideCredential};
use rusty_s3::Credentials;
use shop_kit_tls::read_body;
use std::time::{Duration, Instant, SystemTime};
use tokio::sync::Mutex;

/// Credentials are renewed when less than this remains. They last an hour by default.
const RENEW_BEFORE: Duration = Duration::from_secs(15 * 60);
const RETRY_AFTER: Duration = Duration::from_secs(5);
const TIMEOUT: Duration = Duration::from_secs(3);
const MOST_BYTES: usize = 64 << 10;

#[derive(Debug)]
pub struct Identity {
    context: Context,
    state: Mutex<State>,
}

#[derive(Debug, Default)]
struct State {
    /// With the time at which they expire.
    credentials: Option<(Credentials, SystemTime)>,
    /// When and why the last exchange failed.
    failure: Option<(Instant, String)>,
}

impl Identity {
    pub fn new(client: reqwest::Client, environment: impl reqsign_core::Env) -> Self {
        let context = Context::new().with_env(environment).with_file_read(Files);
        Self {
            context: context.with_http_send(Http(client)),
            state: Mutex::default(),
        }
    }

    /// Returns credentials that remain valid for at least `lifetime`. Those are used while their renewal fails.
    pub async fn credentials(&self, lifetime: Duration) -> Result<Credentials, String> {
        let mut state = self.state.lock().await;
        let may_try = state.failure.as_ref().is_none_or(|(at, _)| at.elapsed() > RETRY_AFTER);
        if state.valid_for(RENEW_BEFORE).is_none() && may_try {
            // This stays if the caller is cancelled, or if the new credentials expire too soon.
            state.failure = Some((Instant::now(), "AWS STS has not issued usable credentials".into()));
            match self.exchange().await {
                Ok(credentials) => state.credentials = Some(credentials),
                Err(why) => {
                    tracing::warn!(why, "cannot obtain credentials for the picture bucket");
                    state.failure = Some((Instant::now(), "the pod's workload identity was not accepted".into()));
                }
            }
        }
        let why = || state.failure.clone().map(|(_, why)| why).unwrap_or_default();
        state.valid_for(lifetime).ok_or_else(why)
    }

    async fn exchange(&self) -> Result<(Credentials, SystemTime), String> {
        let provider = WebIdentity::new().with_role_session_name("shop-product".into());
        let issued = provider.provide_credential(&self.context).await;
        let issued = issued.map_err(|error| error.to_string())?;
        let issued =
            issued.ok_or("AWS_ROLE_ARN or AWS_WEB_IDENTITY_TOKEN_FILE is not set: check the ServiceAccount")?;
        let (token, expires) = (issued.session_token.zip(issued.expires_in)).ok_or("the credentials are incomplete")?;
        let credentials = Credentials::new_with_token(issued.access_key_id, issued.secret_access_key, token);
        Ok((credentials, expires.as_system_time()))
    }
}

impl State {
    fn valid_for(&self, duration: Duration) -> Option<Credentials> {
        let (credentials, expires) = self.credentials.as_ref()?;
        (*expires > SystemTime::now() + duration).then(|| credentials.clone())
    }
}

#[derive(Debug)]
struct Files;

impl FileRead for Files {
    async fn file_read(&self, path: &str) -> reqsign_core::Result<Vec<u8>> {
        tokio::fs::read(path).await.map_err(unexpected)
    }
}

#[derive(Debug)]
struct Http(reqwest::Client);

impl HttpSend for Http {
    async fn http_send(&self, request: http::Request<Bytes>) -> reqsign_core::Result<http::Response<Bytes>> {
        let (head, body) = request.into_parts();
        let request = self.0.request(head.method, head.uri.to_string()).headers(head.headers);
        // The URL may contain the token.
        let sent = request.body(body).timeout(TIMEOUT).send().await;
        let response = sent.map_err(|error| unexpected(error.without_url()))?;
        let builder = http::Response::builder().status(response.status());
        let body = read_body(response, MOST_BYTES).await;
        let body = body.map_err(|_| unexpected("the response of AWS STS cannot be read"))?;
        builder.body(body.into()).map_err(unexpected)
    }
}

fn unexpected(cause: impl ToString) -> Error {
    Error::unexpected(cause.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqsign_core::StaticEnv;
    use reqsign_core::time::Timestamp;
    use std::sync::Arc;

    const MINUTE: Duration = Duration::from_secs(60);

    /// A stand-in for AWS STS. Each request takes the next number of minutes, and is refused if there is none.
    async fn identity(name: &str, minutes: Vec<u32>) -> Identity {
        let minutes = Arc::new(std::sync::Mutex::new(minutes.into_iter()));
        let answer = move |uri: http::Uri, body: String| async move {
            let has_token = format!("{uri}{body}").contains("WebIdentityToken=of-the-pod");
            let Some(minutes) = minutes.lock().unwrap().next().filter(|_| has_token) else {
                return (http::StatusCode::FORBIDDEN, String::new());
            };
            let expires = Timestamp::now().saturating_add(minutes * MINUTE).format_rfc3339_zulu();
            let document = format!(
                "<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>\
                 <AccessKeyId>for-{minutes}</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>\
                 <SessionToken>session</SessionToken><Expiration>{expires}</Expiration>\
                 </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>"
            );
            (http::StatusCode::OK, document)
        };
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let endpoint = format!("http://{}", listener.local_addr().unwrap());
        tokio::spawn(async move { axum::serve(listener, axum::Router::new().fallback(answer)).await });
        let token = std::env::temp_dir().join(format!("shop-identity-{name}"));
        std::fs::write(&token, "of-the-pod").unwrap();
        let variables = [
            ("AWS_ENDPOINT_URL_STS", endpoint),
            ("AWS_EC2_METADATA_DISABLED", "true".into()),
            ("AWS_ROLE_ARN", "arn:aws:iam::111122223333:role/pictures".into()),
            ("AWS_WEB_IDENTITY_TOKEN_FILE", token.display().to_string()),
        ];
        let environment = StaticEnv {
            home_dir: None,
            envs: variables.map(|(name, value)| (name.to_owned(), value)).into(),
        };
        Identity::new(shop_kit_tls::plain_http_client(), environment)
    }

    async fn key(identity: &Identity) -> Result<String, String> {
        let credentials = identity.credentials(5 * MINUTE).await?;
        assert_eq!(credentials.token(), Some("session"));
        identity.state.lock().await.failure = None;
        Ok(credentials.key().to_owned())
    }

    #[tokio::test]
    async fn credentials_are_renewed_before_they_expire_and_then_reused() {
        let identity = identity("renewed", vec![10, 60, 61]).await;
        for expected in ["for-10", "for-60", "for-60"] {
            assert_eq!(key(&identity).await.as_deref(), Ok(expected));
        }
    }

    #[tokio::test]
    async fn a_failed_renewal_matters_only_when_a_signed_url_would_outlive_the_credentials() {
        let identity = identity("failing", vec![10]).await;
        for _ in 0..2 {
            assert_eq!(key(&identity).await.as_deref(), Ok("for-10"));
        }
        let refused = identity.credentials(11 * MINUTE).await.unwrap_err();
        assert!(refused.contains("was not accepted"), "{refused}");
    }
}
