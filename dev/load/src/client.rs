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
    let http = shop_kit_tls::http_client(None)
        .timeout(TIMEOUT)
        .connect_timeout(TIMEOUT)
        .no_proxy()
        .build()
        .context("cannot make an HTTP client")?;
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
