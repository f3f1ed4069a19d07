//! How the load uses the shop's client: its time limits, a word for each answer, and patience with a shop that is down.

use anyhow::Context;
use shop_client::{Client, Error};
use std::borrow::Cow;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(10);
/// Faults may begin with the load: what does not answer yet is asked again.
const ATTEMPTS: u32 = 60;
const PAUSE: Duration = Duration::from_secs(1);

pub fn connect(gateway: &str) -> anyhow::Result<Client> {
    // As a load balancer does whose connection was led to a lost node. No request is sent twice.
    let host = reqwest::Url::parse(gateway)?.host_str().unwrap_or_default().to_owned();
    let again = reqwest::retry::for_host(host).no_budget().max_retries_per_request(20);
    let again = again.classify_fn(|attempt| {
        let error = attempt.error().and_then(|error| error.downcast_ref::<reqwest::Error>());
        match error.is_some_and(reqwest::Error::is_connect) {
            true => attempt.retryable(),
            false => attempt.success(),
        }
    });
    let http = shop_kit_network::http_client(shop_kit_tls::http_client(None), &[])
        .retry(again)
        .timeout(TIMEOUT)
        .connect_timeout(shop_kit_network::ATTEMPT_DELAY)
        .no_proxy()
        .build()
        .context("cannot create an HTTP client")?;
    Ok(Client::new(http, gateway))
}

/// For the counts beside latencies: `ok`, `lost`, or the status with the kind of problem.
pub fn outcome<T>(answer: &Result<T, Error>) -> Cow<'static, str> {
    let Err(error) = answer else {
        return "ok".into();
    };
    match (error.status, error.kind()) {
        (None, _) => "lost".into(),
        (Some(status), "") => status.as_str().to_owned().into(),
        (Some(status), kind) => format!("{} {kind}", status.as_str()).into(),
    }
}

/// Asks until the answer is certain, for a minute at least.
pub async fn with_retries<T>(ask: impl AsyncFn() -> Result<T, Error>) -> Result<T, Error> {
    for _ in 0..ATTEMPTS {
        match ask().await {
            Err(error) if error.may_have_succeeded() => tokio::time::sleep(PAUSE).await,
            answer => return answer,
        }
    }
    ask().await
}
