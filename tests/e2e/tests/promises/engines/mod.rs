//! Kafka and OpenSearch make a shop better, and no customer depends on them.

#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

mod external;
mod learning;
mod search;
mod stream;
mod zones;

use anyhow::{Context, ensure};
use kube::ResourceExt;
use serde_json::{Value, json};
use shop_api::condition::DEGRADED;
use shop_api::status::ComponentState;
use shop_contract::env::{KAFKA_ADDRESSES, SEARCH_URL};
use shop_e2e::customers::under_load;
use shop_e2e::fixture::minutes;
use shop_e2e::spec::merge;
use shop_e2e::{SOON, Shop, TIMEOUT, eventually, fault, seed};
use std::time::{Duration, Instant};

const BOTH: [&str; 2] = ["kafka", "opensearch"];
const PODS: &str = "app.kubernetes.io/component in (kafka, opensearch)";

/// While the Java servers of one test start on two cores, the requests of another time out at the gateway.
static JAVA_SERVERS: tokio::sync::Mutex<()> = tokio::sync::Mutex::const_new(());

fn spec() -> Value {
    let small = json!({"requests": {"cpu": "100m"}});
    let subscribers = json!([{"name": "erp", "topics": ["shop.orders"]}]);
    json!({"services": null, "kafka": {"resources": small, "subscribers": subscribers}, "opensearch": {"resources": small}})
}

/// A shop settles before its Deployments have rolled out, and a pod that knows no engine reports no degradation.
async fn services_use_both(shop: &Shop) -> anyhow::Result<()> {
    let pods = shop.pods("app.kubernetes.io/name in (all-in-one, product)").await?;
    for pod in pods.iter().filter(|pod| pod.metadata.deletion_timestamp.is_none()) {
        let variables = pod.spec.as_ref().and_then(|spec| spec.containers[0].env.as_ref());
        let has = |name| variables.is_some_and(|all| all.iter().any(|it| it.name == name));
        ensure!(
            has(SEARCH_URL) && has(KAFKA_ADDRESSES),
            "{} is an old pod",
            pod.name_any()
        );
    }
    Ok(())
}

/// With so many pods each, none of which is among the `former` uids.
async fn are_well(shop: &Shop, after: &str, nodes: usize, former: &[String]) {
    let begun = Instant::now();
    eventually(2 * TIMEOUT, format!("both engines are well after {after}"), || async {
        tokio::time::sleep(Duration::from_secs(1)).await;
        let pods = shop.ready_pods(PODS).await?;
        let status = shop.is_settled().await?.status.unwrap_or_default();
        ensure!(
            pods.iter().filter(|pod| !former.contains(&pod.uid().unwrap())).count() == 2 * nodes,
            "a pod is missing"
        );
        for name in BOTH {
            let told = status.components.iter().find(|it| it.name == name).context(name)?;
            ensure!(told.state == ComponentState::Ready, "{told:?}");
        }
        services_use_both(shop).await?;
        ensure!(search::is_answered_by_engine(shop).await?, "PostgreSQL answers");
        Ok(())
    })
    .await;
    eprintln!("well {:.0?} after {after}", begun.elapsed());
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_shop_gains_them_and_parts_with_them() {
    // The shared shop is one process already, and merging a second null would undo that.
    let sections = Value::from_iter(BOTH.map(|name| (name, spec()[name].take())));
    minutes(18)
        .with_shared_shop("engines", sections, |shop| async move {
            let _turn = JAVA_SERVERS.lock().await;
            shop.comes_up().await;
            are_well(&shop, "they were added", 1, &[]).await;
            tokio::join!(search::finds(&shop), async {
                learning::learns(&shop).await;
                learning::agrees_with_the_books(&shop).await;
                stream::a_late_and_unreadable_event_is_set_aside(&shop).await;
                stream::a_subscriber_reads_every_order_event_in_order(&shop).await;
            });
            shop.edit(json!({"kafka": null, "opensearch": null})).await;
            shop.settles().await;
        })
        .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn long_outages_kills_lost_volumes_and_upgrades_cost_no_order_and_no_event() {
    minutes(50)
        .with_tiny_shop("engines-fail", spec(), |shop| async move {
            let (shop, cluster, namespace) = (&shop, &shop.cluster, shop.namespace());
            let first = BOTH.map(|name| format!("tiny-{name}-0"));
            let uids = async |selector: &str| {
                Vec::from_iter(shop.pods(selector).await.unwrap().iter().filter_map(ResourceExt::uid))
            };
            let of_first = format!("{PODS},apps.kubernetes.io/pod-index=0");
            let faults = async {
                are_well(shop, "the start", 1, &[]).await;
                stream::a_subscriber_reads_nothing_else(shop).await;

                let outage = fault::take_down(cluster, namespace, &first).await;
                shop.until_condition(DEGRADED, "True", &["PostgreSQL answers searches"])
                    .await;
                eventually(SOON, "it does", || async {
                    ensure!(
                        !search::is_answered_by_engine(shop).await.expect("no search fails"),
                        "the engine answers"
                    );
                    Ok(())
                })
                .await;
                stream::events_outlast_two_hours(shop).await;
                outage.end().await;
                are_well(shop, "an outage", 1, &[]).await;
                stream::a_subscriber_reads_every_order_event_in_order(shop).await;

                for nodes in [1, 3] {
                    shop.edit(json!({"kafka": {"nodes": nodes}, "opensearch": {"nodes": nodes}}))
                        .await;
                    are_well(shop, &format!("asking for {nodes}"), nodes, &[]).await;
                    let former = uids(&of_first).await;
                    fault::kill(cluster, namespace, &first).await;
                    are_well(shop, "a kill", nodes, &former).await;
                    let former = uids(&of_first).await;
                    for pod in &first {
                        fault::lose_volume(cluster, namespace, pod).await;
                    }
                    are_well(shop, "a lost volume", nodes, &former).await;
                    stream::a_subscriber_reads_every_order_event_in_order(shop).await;
                }

                // By their digests, the same images are new ones to the operator.
                let former = uids(PODS).await;
                for pod in shop.pods(&of_first).await.unwrap() {
                    let container = pod.status.unwrap().container_statuses.unwrap().remove(0);
                    shop.edit(json!({container.name: {"image": container.image_id}})).await;
                }
                are_well(shop, "other images", 3, &former).await;
            };
            let failed = under_load(shop, 2, Box::pin(faults)).await;
            stream::a_subscriber_reads_every_order_event_in_order(shop).await;
            learning::agrees_with_the_books(shop).await;
            stream::a_late_and_unreadable_event_is_set_aside(shop).await;
            assert!(failed.is_empty(), "{failed:#?}");
        })
        .await;
}

/// It prints its times, and judges none.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn long_busy_outboxes() {
    minutes(20)
        .with_tiny_shop("engines-busy", spec(), |shop| async move {
            shop.comes_up().await;
            are_well(&shop, "the start", 1, &[]).await;
            stream::keeps_up_with_a_hundred_orders_a_second(&shop).await;
        })
        .await;
}

/// It prints its times, and judges none. `SHOP_E2E_PRODUCTS` changes the size of the catalogue.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn long_catalogues() {
    let products = seed::number("SHOP_E2E_PRODUCTS").unwrap_or(100_000);
    let mut spec = spec();
    if products > 100_000 {
        let room = json!({"storage": {"size": format!("{}Gi", products / 100_000)}, "resources": {"limits": {"memory": "4Gi"}}});
        merge(&mut spec, json!({"postgres": {"catalog": room}, "opensearch": room}));
    }
    minutes(60 + products / 10_000)
        .with_tiny_shop("engines-size", spec, |shop| async move {
            shop.comes_up().await;
            are_well(&shop, "the start", 1, &[]).await;
            search::at_size(&shop, products.try_into().unwrap()).await;
        })
        .await;
}
