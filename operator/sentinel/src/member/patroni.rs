//! The Patroni beside it: its copy of the shard's settings, and its REST interface.

use crate::{AUTHORITIES, CERTIFICATE, KEY, certificate_folder, password, variable};
use anyhow::{Context, Result};
use reqwest::{Certificate, Identity, Method, RequestBuilder};
use serde::Deserialize;
use serde_json::json;
use std::time::Duration;
use tokio::io::AsyncWriteExt;

const SETTINGS: &str = "/data/postgres/patroni.dynamic.json";
const TRIAL: &str = "/data/.sentinel";
const DEADLINE: Duration = Duration::from_secs(2);

/// `spec.policies.failover`, as the operator puts it among Patroni's settings.
#[derive(Deserialize)]
pub struct Policy {
    /// The poolers, and a member.
    pub voters: usize,
    detection_milliseconds: u64,
    pub cool_down_seconds: i64,
    pub max_per_hour: usize,
}

impl Policy {
    pub fn detection_time(&self) -> Duration {
        Duration::from_millis(self.detection_milliseconds)
    }

    #[cfg(test)]
    pub fn example() -> Self {
        Self {
            voters: 3,
            detection_milliseconds: 2000,
            cool_down_seconds: 60,
            max_per_hour: 3,
        }
    }
}

/// None also while Patroni leaves failover to people.
pub fn policy() -> Option<Policy> {
    #[derive(Deserialize)]
    struct Settings {
        sentinel: Option<Policy>,
        #[serde(default)]
        pause: bool,
    }
    let settings: Settings = serde_json::from_slice(&std::fs::read(SETTINGS).ok()?).ok()?;
    settings.sentinel.filter(|_| !settings.pause)
}

pub async fn write_to_disk() -> std::io::Result<()> {
    let mut file = tokio::fs::File::create(TRIAL).await?;
    file.write_all(b"written\n").await?;
    file.sync_data().await
}

/// A leader lock is of no use to a member that nobody promotes.
pub async fn runs() -> Result<()> {
    let answer = request(Method::GET, "/liveness")?.send().await;
    let answer = answer.and_then(reqwest::Response::error_for_status);
    answer.map(drop).context("this member's Patroni is not running")
}

pub async fn has_lock() -> Result<bool> {
    Ok(request(Method::GET, "/leader")?.send().await?.status().is_success())
}

/// It looks at its standbys every five seconds, and after a change of its settings, even one that changes nothing.
pub async fn wake() -> Result<()> {
    let request = request(Method::PATCH, "/config")?.json(&json!({"no_such_setting": null}));
    let request = request.basic_auth(variable("REST_USER")?, Some(password("postgres-patroni")?));
    let answer = request.send().await.and_then(reqwest::Response::error_for_status);
    answer.map(drop).context("Patroni cannot be woken")
}

fn request(method: Method, path: &str) -> Result<RequestBuilder> {
    request_to(&variable("REST_PORT")?, method, path)
}

/// With the certificate of this moment.
#[allow(clippy::disallowed_methods)]
pub fn request_to(port: &str, method: Method, path: &str) -> Result<RequestBuilder> {
    let client = reqwest::Client::builder().no_proxy().timeout(DEADLINE);
    let (client, scheme) = match certificate_folder() {
        None => (client.tls_certs_only([]), "http"),
        Some(folder) => {
            let read = |file| std::fs::read(folder.join(file));
            let client = client
                .tls_certs_only(Certificate::from_pem_bundle(&read(AUTHORITIES)?)?)
                .tls_danger_accept_invalid_hostnames(true)
                .identity(Identity::from_pem(&[read(CERTIFICATE)?, read(KEY)?].join(&b'\n'))?);
            (client, "https")
        }
    };
    let url = format!("{scheme}://127.0.0.1:{port}{path}");
    Ok(client.build()?.request(method, url))
}
