//! The member's pod and Patroni's records in the API server.

use crate::member::kubernetes::Kubernetes;
use anyhow::{Context, Result};
use reqwest::{Method, StatusCode};
use serde_json::{Value, json};
use std::time::Duration;

/// After a power failure, a pod can start before the network does.
const RETRIES: u32 = 30;
const TIMEOUT: Duration = Duration::from_secs(10);

/// Paths are relative to the pod's namespace.
pub trait Api {
    /// Returns `None` if the object does not exist, or if a write conflicts with another.
    async fn send(&self, method: Method, path: &str, body: Option<&Value>) -> Result<Option<Value>>;

    /// Returns null if the object does not exist.
    async fn get(&self, path: &str) -> Result<Value> {
        Ok(self.send(Method::GET, path, None).await?.unwrap_or_default())
    }

    /// Returns whether the object was changed.
    async fn patch(&self, path: &str, patch: &Value) -> Result<bool> {
        Ok(self.send(Method::PATCH, path, Some(patch)).await?.is_some())
    }

    /// A null value removes an annotation.
    async fn annotate(&self, path: &str, annotations: Value) -> Result<()> {
        let patch = json!({"metadata": {"annotations": annotations}});
        self.patch(path, &patch).await.map(drop)
    }
}

pub fn annotation<'a>(object: &'a Value, key: &str) -> Option<&'a str> {
    object["metadata"]["annotations"][key].as_str()
}

impl Api for Kubernetes {
    async fn send(&self, method: Method, path: &str, body: Option<&Value>) -> Result<Option<Value>> {
        for _ in 0..RETRIES {
            if let Ok(object) = attempt(self, &method, path, body).await {
                return Ok(object);
            }
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
        let last = attempt(self, &method, path, body).await;
        last.with_context(|| format!("{method} {path}"))
    }
}

async fn attempt(api: &Kubernetes, method: &Method, path: &str, body: Option<&Value>) -> Result<Option<Value>> {
    let mut request = api.request_to(method.clone(), path)?.timeout(TIMEOUT);
    if let Some(body) = body {
        let kind = match *method {
            Method::PATCH => "application/merge-patch+json",
            _ => "application/json",
        };
        request = request.header("content-type", kind).body(body.to_string());
    }
    // The shop's status quotes only the beginning of the error, and the URL is long.
    let response = request.send().await.map_err(reqwest::Error::without_url)?;
    if matches!(response.status(), StatusCode::NOT_FOUND | StatusCode::CONFLICT) {
        return Ok(None);
    }
    let response = response.error_for_status().map_err(reqwest::Error::without_url)?;
    Ok(Some(response.json().await?))
}
