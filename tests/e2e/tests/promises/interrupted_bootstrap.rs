//! A database that was interrupted during bootstrap or cloning is recreated: Patroni alone would run half of it, or wait for a
//! person, for ever.

use anyhow::Context;
use k8s_openapi::api::core::v1::Pod;
use kube::api::{Api, AttachParams};
use serde_json::json;
use shop_e2e::fixture::minutes;
use shop_e2e::pod::run;
use shop_e2e::status::summary;
use shop_e2e::{Shop, TIMEOUT, eventually};
use tokio::io::AsyncReadExt;

/// Waits until some of it is there, without taking the processor from those it waits for, and ends everything in the
/// container as a power cut would.
const INTERRUPT: &str = "echo; until test -d /data/postgres/base/1; do sleep 0.02; done; kill -9 -1";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_database_interrupted_during_bootstrap_is_recreated() {
    // What the next promise on this shop needs starts with it.
    let change = json!({"postgres": {"orders": {"replicas": 1}}, "redis": {"replicas": 1}});
    minutes(10)
        .with_shared_shop("interrupted", change, |shop| async move {
            shop.create().await;
            tokio::join!(interrupt(&shop, "catalog-0-0"), interrupt(&shop, "orders-0-1"));
            shop.becomes_ready().await;
            eventually(TIMEOUT, "the clone streams", || async {
                let seen = shop.get().await?;
                let parts = seen.status.iter().flat_map(|status| &status.components);
                let in_sync: u32 = parts.flat_map(|part| &part.shards).map(|shard| shard.in_sync).sum();
                anyhow::ensure!(in_sync == 1, "{}", summary(&seen));
                anyhow::Ok(())
            })
            .await;
            for pod in ["catalog-0-0", "orders-0-1"] {
                eventually(TIMEOUT, format!("the mark of {pod} is gone"), || {
                    has_no_mark(&shop, pod)
                })
                .await;
            }
        })
        .await;
}

/// Else a whole database would be taken for one that never started.
async fn has_no_mark(shop: &Shop, pod: &str) -> anyhow::Result<()> {
    let command = ["/usr/bin/test", "!", "-e", "/data/.unfinished"];
    run(shop, &format!("{}-{pod}", shop.name), &command).await
}

async fn interrupt(shop: &Shop, pod: &str) {
    let pods: Api<Pod> = shop.cluster.api(shop.namespace());
    let name = format!("{}-{pod}", shop.name);
    let container = AttachParams::default().container("postgres");
    let (cut, _output) = eventually(TIMEOUT, format!("{name} runs"), || async {
        let mut cut = pods.exec(&name, ["/bin/sh", "-c", INTERRUPT], &container).await?;
        // The API server of Kubernetes 1.34 accepts the connection even if the container has not started.
        let mut output = cut.stdout().context("no output is attached")?;
        output.read_u8().await.context("the command did not start")?;
        anyhow::Ok((cut, output))
    })
    .await;
    // The connection ends with the container.
    let _ = cut.join().await;
    eventually(TIMEOUT, format!("{name} was interrupted"), || async {
        let status = pods.get(&name).await?.status.unwrap_or_default();
        let restarts = status.container_statuses.iter().flatten().map(|one| one.restart_count);
        anyhow::ensure!(restarts.sum::<i32>() > 0, "it was not");
        anyhow::Ok(())
    })
    .await;
}
