//! Patroni's records in the API server, with the pod's own account.

use super::takeover::{Name, Record, Records};
use crate::variable;
use anyhow::{Context, Result};
use jiff::fmt::rfc2822::DateTimeParser;
use reqwest::{Certificate, Method, RequestBuilder};
use serde_json::{Value, json};
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::sleep;

const ACCOUNT: &str = "/var/run/secrets/kubernetes.io/serviceaccount";
const DEADLINE: Duration = Duration::from_secs(2);
/// Of one watch, which may have been cut off unnoticed.
const WATCH: Duration = Duration::from_secs(120);

#[derive(Clone)]
pub struct Kubernetes {
    client: reqwest::Client,
    /// Of its namespace.
    url: String,
    scope: String,
}

impl Kubernetes {
    #[allow(clippy::disallowed_methods)]
    pub fn new(scope: String) -> Result<Self> {
        let authorities = Certificate::from_pem_bundle(account("ca.crt")?.as_bytes())?;
        let client = reqwest::Client::builder().no_proxy().tls_certs_only(authorities);
        let client = client.timeout(DEADLINE).pool_idle_timeout(DEADLINE).build()?;
        let (host, port) = (
            variable("KUBERNETES_SERVICE_HOST")?,
            variable("KUBERNETES_SERVICE_PORT")?,
        );
        let host = if host.contains(':') { format!("[{host}]") } else { host };
        let namespace = account("namespace")?;
        let url = format!("https://{host}:{port}/api/v1/namespaces/{namespace}");
        Ok(Self { client, url, scope })
    }

    /// Tells when the pod of a primary of this shard is deleted. Patroni notices that only at its next look.
    pub async fn watch_deletions(self, tell: mpsc::Sender<()>) {
        loop {
            // The next begins at once, unless this one has failed at once.
            let _ = tokio::join!(self.watch(&tell), sleep(DEADLINE));
        }
    }

    async fn watch(&self, tell: &mpsc::Sender<()>) -> Result<()> {
        let shard = format!("shop-operator.io/scope={}", self.scope);
        let request = self.request_to(Method::GET, "pods")?.timeout(WATCH);
        let request = request.query(&[("watch", "1"), ("resourceVersion", "0"), ("labelSelector", &shard)]);
        let request = request.header("accept", "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1");
        let (mut answer, mut unread) = (request.send().await?.error_for_status()?, Vec::new());
        while let Some(chunk) = answer.chunk().await? {
            unread.extend(chunk);
            while let Some(end) = unread.iter().position(|byte| *byte == b'\n') {
                let event: Value = serde_json::from_slice(unread.drain(..=end).as_slice())?;
                if event["type"] == "DELETED" && event["object"]["metadata"]["labels"]["role"] == "primary" {
                    let _ = tell.try_send(());
                }
            }
        }
        Ok(())
    }

    fn request(&self, method: Method, name: Name) -> Result<RequestBuilder> {
        let suffix = match name {
            Name::Lock => "",
            Name::Sync => "-sync",
            Name::Switchover => "-failover",
        };
        self.request_to(method, &format!("endpoints/{}{suffix}", self.scope))
    }

    pub fn request_to(&self, method: Method, path: &str) -> Result<RequestBuilder> {
        let request = self.client.request(method, format!("{}/{path}", self.url));
        Ok(request.bearer_auth(account("token")?))
    }
}

impl Records for Kubernetes {
    async fn read(&self, name: Name) -> Result<Record> {
        let answer = self.request(Method::GET, name)?.send().await?;
        let date = answer
            .headers()
            .get("date")
            .context("the API server's response has no Date header")?;
        let read_at = DateTimeParser::new().parse_timestamp(date.as_bytes())?;
        // Patroni makes a record when it first needs it.
        let mut object: Value = match answer.status() {
            reqwest::StatusCode::NOT_FOUND => json!({}),
            _ => answer.error_for_status()?.json().await?,
        };
        let metadata = &mut object["metadata"];
        Ok(Record {
            version: metadata["resourceVersion"].as_str().unwrap_or_default().to_owned(),
            values: serde_json::from_value(metadata["annotations"].take()).unwrap_or_default(),
            read_at,
        })
    }

    async fn is_member(&self, pod: &str) -> Result<bool> {
        let answer = self.request_to(Method::GET, &format!("pods/{pod}"))?.send().await?;
        if answer.status() == reqwest::StatusCode::NOT_FOUND {
            return Ok(false);
        }
        Ok(has_reported(&answer.error_for_status()?.json().await?))
    }

    async fn write(&self, name: Name, version: &str, values: Value) -> Result<()> {
        // Without a version it would be written whatever it is by now.
        anyhow::ensure!(!version.is_empty(), "Patroni's record {name:?} is missing");
        let patch = json!({"metadata": {"resourceVersion": version, "annotations": values}});
        let request = self.request(Method::PATCH, name)?.body(patch.to_string());
        let answer = request.header("content-type", "application/merge-patch+json").send();
        answer.await?.error_for_status()?;
        Ok(())
    }
}

/// The Patroni of a pod that was deleted by force may report itself on the next pod of its name, with its own address.
fn has_reported(pod: &Value) -> bool {
    let told = pod["metadata"]["annotations"]["status"].as_str().unwrap_or_default();
    let is_told = |ip: &str| told.contains(&format!("//{ip}:")) || told.contains(&format!("//[{ip}]:"));
    pod["status"]["podIP"].as_str().is_some_and(is_told)
}

fn account(file: &str) -> Result<String> {
    std::fs::read_to_string(format!("{ACCOUNT}/{file}")).with_context(|| format!("cannot read {ACCOUNT}/{file}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_pod_is_no_member_by_what_its_predecessor_reports() {
        let pod = |told: &str, ip: Option<&str>| {
            let told = json!({"api_url": format!("https://{told}:8008/patroni")}).to_string();
            has_reported(&json!({"metadata": {"annotations": {"status": told}}, "status": {"podIP": ip}}))
        };
        assert!(pod("10.0.0.1", Some("10.0.0.1")) && pod("[fd00::1]", Some("fd00::1")));
        assert!(!pod("10.0.0.1", None) && !pod("10.0.0.12", Some("10.0.0.1")));
    }
}
