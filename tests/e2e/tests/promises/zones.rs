//! A database with more instances than zones keeps its synchronous standby in another zone than its primary, and can be
//! promoted by force when both are lost.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use k8s_openapi::api::core::v1::Node;
use kube::{Api, ResourceExt};
use serde_json::json;
use shop_e2e::fixture::{Exclusive, minutes};
use shop_e2e::{Shop, TIMEOUT, eventually, node};

const MEMBERS: &str = "app.kubernetes.io/name=catalog-0";

/// The node and the zone of each member.
async fn places(shop: &Shop) -> BTreeMap<String, (String, String)> {
    let (nodes, mut places) = (Api::<Node>::all(shop.cluster.client.clone()), BTreeMap::new());
    for pod in shop.pods(MEMBERS).await.unwrap() {
        let node = nodes
            .get(pod.spec.as_ref().and_then(|it| it.node_name.as_ref()).unwrap())
            .await
            .unwrap();
        places.insert(
            pod.name_any(),
            (node.name_any(), node.labels()["topology.kubernetes.io/zone"].clone()),
        );
    }
    places
}

async fn query(shop: &Shop, statement: &str) -> Result<String> {
    shop.plugin(&["psql", "catalog", "--write", "--", "-qAtc", statement])
        .await
}

/// The primary and its synchronous standby, once they are in different zones.
async fn protected_pair(shop: &Shop) -> [String; 2] {
    let places = places(shop).await;
    eventually(TIMEOUT, "the synchronous standby is in another zone", || async {
        let primary = shop
            .pod_names(&format!("{MEMBERS},role=primary"))
            .await
            .pop()
            .context("no primary")?;
        let standby = query(
            shop,
            "select application_name from pg_stat_replication where sync_state = 'sync'",
        )
        .await?;
        let zone = &places.get(&standby).context("no synchronous standby")?.1;
        ensure!(*zone != places[&primary].1, "{primary} and {standby} are in {zone}");
        Ok([primary, standby])
    })
    .await
}

/// Leaves the primary's neighbour as the only standby for a while, so that Patroni has to choose it.
async fn a_standby_in_the_same_zone_is_only_a_last_resort(shop: &Shop) {
    let places = places(shop).await;
    let shares_zone = |pod: &String| places.values().filter(|(_, zone)| *zone == places[pod].1).count() == 2;
    let [primary, _] = protected_pair(shop).await;
    let fence = async |pods: &[&String], flag| {
        for pod in pods {
            shop.plugin(&["fence", pod, flag]).await.unwrap();
        }
    };
    let alone = Vec::from_iter(places.keys().filter(|pod| !shares_zone(pod)));
    assert_eq!(alone.len(), 2, "four members take three zones: {places:?}");
    // A primary among them hands over to one of the pair.
    let (last, first): (Vec<_>, Vec<_>) = alone.iter().partition(|pod| ***pod == primary);
    for pods in [first, last] {
        fence(&pods, "--yes").await;
        eventually(TIMEOUT, "a running standby is synchronous", || async {
            let standby = query(
                shop,
                "select application_name from pg_stat_replication where sync_state = 'sync'",
            )
            .await?;
            ensure!(
                places.contains_key(&standby) && shares_zone(&standby),
                "it is {standby}"
            );
            Ok(())
        })
        .await;
    }
    fence(&alone, "--lift").await;
    protected_pair(shop).await;
    shop.settles().await;
}

async fn a_forced_promotion_keeps_what_was_replicated(shop: &Shop) {
    let refused = shop
        .plugin(&["promote", "catalog", "--yes"])
        .await
        .unwrap_err()
        .to_string();
    assert!(refused.contains("has every commit"), "{refused}");
    query(shop, "create table kept as select 1 as one").await.unwrap();
    let (places, [primary, standby]) = (places(shop).await, protected_pair(shop).await);
    // The standby goes first, and the primary before it has chosen another.
    let promote = async {
        let preview = eventually(TIMEOUT, "a promotion is possible", || {
            shop.plugin(&["promote", "catalog", "--dry-run"])
        })
        .await;
        assert!(preview.contains("is lost, including acknowledged orders"), "{preview}");
        shop.plugin(&["promote", "catalog", "--yes"]).await.unwrap();
        assert_eq!(
            query(shop, "insert into kept values (2); select sum(one) from kept")
                .await
                .unwrap(),
            "3"
        );
    };
    node::while_lost(&places[&standby].0, node::while_lost(&places[&primary].0, promote)).await;
    shop.settles().await;
    protected_pair(shop).await;
    assert_eq!(query(shop, "select sum(one) from kept").await.unwrap(), "3");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_database_is_protected_across_zones_and_can_be_promoted_by_force() {
    let test = async |shop: Shop, _exclusive: Exclusive| {
        shop.comes_up().await;
        a_standby_in_the_same_zone_is_only_a_last_resort(&shop).await;
        // Without fast failover, the primary keeps its synchronous standby for the seconds between the two losses.
        shop.edit(json!({"policies": {"failover": {"enabled": false}}})).await;
        shop.settles().await;
        a_forced_promotion_keeps_what_was_replicated(&shop).await;
    };
    let spec = json!({"services": null, "failureDomain": "Zone", "postgres": {"catalog": {"replicas": 3}}});
    minutes(35).with_exclusive_start("zones", spec, test).await;
}
