//! What a pod's status says, and commands in it.

use anyhow::{Result, ensure};
use k8s_openapi::api::core::v1::Pod;
use kube::api::{Api, AttachParams};
use tokio::io::AsyncReadExt;

use crate::Shop;

pub fn is_ready(pod: &Pod) -> bool {
    let conditions = pod.status.as_ref().and_then(|status| status.conditions.as_ref());
    pod.metadata.deletion_timestamp.is_none()
        && conditions.is_some_and(|all| all.iter().any(|one| one.type_ == "Ready" && one.status == "True"))
}

pub fn address_of(pod: &Pod) -> Option<String> {
    pod.status.as_ref()?.pod_ip.as_deref().map(in_url)
}

/// An IPv6 address stands in brackets.
pub fn in_url(ip: &str) -> String {
    if ip.contains(':') {
        format!("[{ip}]")
    } else {
        ip.to_owned()
    }
}

/// `Ok` when the command succeeded.
pub async fn run(shop: &Shop, pod: &str, command: &[&str]) -> Result<()> {
    let pods: Api<Pod> = shop.cluster.api(shop.namespace());
    // Output that nobody reads would hold it up.
    let mut running = pods
        .exec(pod, command.iter().copied(), &AttachParams::default().stdout(false))
        .await?;
    let ended = running.take_status();
    let mut errors = String::new();
    if let Some(mut stderr) = running.stderr() {
        stderr.read_to_string(&mut errors).await?;
    }
    let status = match ended {
        Some(ended) => ended.await,
        None => None,
    };
    let succeeded = status.as_ref().and_then(|status| status.status.as_deref()) == Some("Success");
    let message = status.and_then(|status| status.message);
    let message = message.as_deref().unwrap_or("no exit status");
    ensure!(succeeded, "{command:?} in {pod}: {message}: {errors}");
    Ok(())
}
