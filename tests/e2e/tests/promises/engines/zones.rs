//! Clusters of more than three nodes keep a copy of everything in each zone.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use super::{BOTH, PODS, are_well, search, spec, stream};
use anyhow::{Context, Result, ensure};
use k8s_openapi::api::core::v1::{Node, Pod};
use kube::api::{Patch, PatchParams};
use kube::{Api, ResourceExt};
use reqwest::Method;
use serde_json::{Value, json};
use shop_contract::port::{SEARCH, SERVICE_ADMIN};
use shop_contract::stream::TOPICS;
use shop_e2e::customers::under_load;
use shop_e2e::fixture::minutes;
use shop_e2e::spec::merge;
use shop_e2e::{Shop, TIMEOUT, eventually, fault, pod};
use shop_plan::datastore::self_managed::Status;
use shop_plan::names::ZONE_LABEL;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

const SEARCH_PODS: &str = "app.kubernetes.io/component=opensearch";
const SHARDS: usize = 12;

/// The zone of each pod.
type Zones = BTreeMap<String, String>;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn six_nodes_survive_the_loss_of_a_zone_and_shrink_again() {
    let mut spec = spec();
    for name in BOTH {
        let own = json!({"matchLabels": {"app.kubernetes.io/component": name}});
        let even = json!({"maxSkew": 1, "topologyKey": ZONE_LABEL, "whenUnsatisfiable": "DoNotSchedule", "labelSelector": own});
        let section = json!({"nodes": 3, "pods": {"topologySpreadConstraints": [even]}});
        merge(&mut spec, json!({name: section}));
    }
    minutes(60)
        .with_tiny_shop("engines-zones", spec, |shop| async move {
            let shop = &shop;
            let resize = async |nodes: usize| {
                shop.edit(json!({"kafka": {"nodes": nodes}, "opensearch": {"nodes": nodes}}))
                    .await;
                let after = format!("asking for {nodes}");
                tokio::select! {
                    () = are_well(shop, &after, nodes, &[]) => {}
                    () = hasten_the_kubelets(shop) => {}
                }
            };
            let changes = async {
                are_well(shop, "the start", 3, &[]).await;
                resize(6).await;
                let zones = zones(shop).await;
                let index = json!({"settings": {"number_of_shards": SHARDS, "number_of_replicas": 2}});
                ask(shop, Method::PUT, "wide", index).await.unwrap();
                give_search_nodes_their_zones(shop, &zones).await;
                eventually(4 * TIMEOUT, "each zone has a copy of everything", || async {
                    partitions_are_spread(shop, &zones).await?;
                    shards_are_spread(shop, &zones).await
                })
                .await;

                let lost = zones.iter().filter(|(_, zone)| **zone == zones["tiny-opensearch-0"]);
                let lost = Vec::from_iter(lost.map(|(pod, _)| pod.clone()));
                let outage = fault::take_down(&shop.cluster, shop.namespace(), &lost).await;
                eventually(TIMEOUT, "the other zones have the whole index", || async {
                    let health = ask(shop, Method::GET, "_cluster/health", json!({})).await?;
                    ensure!(health["number_of_nodes"] == 4 && health["status"] != "red", "{health}");
                    ensure!(search::is_answered_by_engine(shop).await?, "PostgreSQL answers");
                    Ok(())
                })
                .await;
                outage.end().await;
                are_well(shop, "the loss of a zone", 6, &[]).await;
                resize(3).await;
            };
            let failed = under_load(shop, 1, Box::pin(changes)).await;
            stream::a_subscriber_reads_every_order_event_in_order(shop).await;
            assert!(failed.is_empty(), "{failed:#?}");
        })
        .await;
}

/// A kubelet refreshes a pod's ConfigMaps when the pod changes, and otherwise lets each of Kafka's topics wait a minute or two.
async fn hasten_the_kubelets(shop: &Shop) {
    let pods: Api<Pod> = shop.cluster.api(shop.namespace());
    for round in 0..u32::MAX {
        let change = Patch::Merge(json!({"metadata": {"annotations": {"refresh": round.to_string()}}}));
        for member in shop.pods(PODS).await.unwrap() {
            // A member that has left meanwhile needs no refresh.
            let _ = pods.patch(&member.name_any(), &PatchParams::default(), &change).await;
        }
        tokio::time::sleep(Duration::from_secs(6)).await;
    }
}

async fn zones(shop: &Shop) -> Zones {
    let (nodes, mut zones) = (Api::<Node>::all(shop.cluster.client.clone()), Zones::new());
    for pod in shop.pods(PODS).await.unwrap() {
        let node = nodes.get(shop_plan::pod::node(&pod).unwrap()).await.unwrap();
        zones.insert(pod.name_any(), node.labels()[ZONE_LABEL].clone());
    }
    zones
}

/// Kubernetes does this by itself from version 1.35. A container reads its pod's label when it starts.
async fn give_search_nodes_their_zones(shop: &Shop, zones: &Zones) {
    let pods: Api<Pod> = shop.cluster.api(shop.namespace());
    for member in shop.pods(SEARCH_PODS).await.unwrap() {
        let (name, zone) = (member.name_any(), &zones[&member.name_any()]);
        if member.labels().contains_key(ZONE_LABEL) {
            continue;
        }
        let label = Patch::Merge(json!({"metadata": {"labels": {ZONE_LABEL: zone}}}));
        pods.patch(&name, &PatchParams::default(), &label).await.unwrap();
        let mut stop = tokio::process::Command::new("kubectl");
        stop.args(["-n", shop.namespace(), "exec", &name, "--", "sh", "-c", "kill 1"]);
        assert!(stop.status().await.unwrap().success());
        eventually(TIMEOUT, format!("{name} is back with its zone"), || async {
            let status = status(&member).await?;
            ensure!(
                status.zone.as_ref() == Some(zone) && status.weakness().is_none(),
                "{status:?}"
            );
            Ok(())
        })
        .await;
    }
}

async fn status(member: &Pod) -> Result<Status> {
    let address = pod::address_of(member).context("it has no address")?;
    let request = shop_kit_tls::plain_http_client().get(format!("http://{address}:{SERVICE_ADMIN}/status"));
    Ok(request.timeout(Duration::from_secs(5)).send().await?.json().await?)
}

async fn ask(shop: &Shop, method: Method, path: &str, body: Value) -> Result<Value> {
    let (tls, members) = (shop.tls().await?, shop.ready_pods(SEARCH_PODS).await?);
    let address = members.iter().find_map(pod::address_of).context("no member is ready")?;
    let url = format!("{}://{address}:{SEARCH}/{path}", shop_kit_tls::scheme(tls.as_ref()));
    let http = shop_kit_tls::http_client(tls.as_ref()).timeout(Duration::from_secs(60));
    let mut request = http.build()?.request(method.clone(), url);
    if method != Method::GET {
        request = request.json(&body);
    }
    Ok(request.send().await?.error_for_status()?.json().await?)
}

async fn shards_are_spread(shop: &Shop, zones: &Zones) -> Result<()> {
    let copies = ask(shop, Method::GET, "_cat/shards?format=json", json!({})).await?;
    let mut spread = BTreeMap::<String, BTreeSet<&String>>::new();
    for copy in copies.as_array().context("no list")? {
        let zone = copy["node"].as_str().and_then(|it| zones.get(it));
        let of_shard = spread.entry(format!("{} {}", copy["index"], copy["shard"]));
        of_shard.or_default().extend(zone);
    }
    ensure!(
        spread.len() > SHARDS && spread.values().all(|it| it.len() == 3),
        "{spread:?}"
    );
    Ok(())
}

async fn partitions_are_spread(shop: &Shop, zones: &Zones) -> Result<()> {
    let mut layouts = Vec::new();
    for member in shop.pods("app.kubernetes.io/component=kafka").await? {
        layouts.extend(status(&member).await?.layout);
    }
    let layout = layouts.first().context("no leader reports the layout")?;
    let mut used = BTreeSet::<u16>::new();
    for partition in TOPICS.iter().flat_map(|it| &layout.topics[it.name].partitions) {
        let replicas = &partition.replicas;
        let spread = BTreeSet::from_iter(replicas.iter().map(|it| &zones[&format!("tiny-kafka-{it}")]));
        ensure!(spread.len() == 3 && replicas.len() == 3, "{partition:?} in {zones:?}");
        used.extend(replicas);
    }
    ensure!(used.len() == 6, "only the brokers {used:?} have partitions");
    Ok(())
}
