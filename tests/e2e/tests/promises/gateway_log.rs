//! Which failed requests the gateway logs. Part of `custom_service`, whose shop it shares.

use crate::gateway_policies::{EXEMPT, ask};
use anyhow::{Context, Result, ensure};
use k8s_openapi::api::core::v1::Pod;
use kube::ResourceExt;
use kube::api::{Api, LogParams};
use shop_e2e::{SOON, Shop, eventually};

const SHED_REQUESTS: usize = 20;

/// The service's policy must tolerate this many errors in a row.
pub async fn only_a_sample_of_shed_requests(shop: &Shop, gateway: &Pod) -> Result<()> {
    let mut shed = Vec::new();
    for _ in 0..SHED_REQUESTS {
        shed.push(rejected(gateway, "POST /mine/shed").await?);
    }
    let failed = rejected(gateway, "POST /mine/down").await?;
    let pods: Api<Pod> = shop.cluster.api(shop.namespace());
    let log = eventually(SOON, "the gateway logs a failed request", || async {
        let log = pods.logs(&gateway.name_any(), &LogParams::default()).await?;
        ensure!(log.contains(&failed), "{failed} is not in its log");
        Ok(log)
    })
    .await;
    let logged = shed.iter().filter(|id| log.contains(*id)).count();
    ensure!(logged < SHED_REQUESTS / 2, "{logged} shed requests were logged");
    Ok(())
}

/// Returns the ID of a request that the service answers with 503.
async fn rejected(gateway: &Pod, call: &str) -> Result<String> {
    let (status, response) = ask(gateway, EXEMPT, call, "").await?;
    ensure!(status == 503, "{call}: {response}");
    let id = response.lines().find_map(|line| line.strip_prefix("x-request-id: "));
    Ok(id.context("the response has no request ID")?.to_owned())
}
