//! What a database meets once in a long while: a stale volume that is attached first, the loss of all volumes, a quota that
//! has no room for a change, a volume that is full, a StatefulSet that is deleted in the middle of a change.

use anyhow::{Context, Result, ensure};
use k8s_openapi::api::admissionregistration::v1::{ValidatingAdmissionPolicy, ValidatingAdmissionPolicyBinding};
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::{LimitRange, Namespace, Node, Pod, ResourceQuota};
use kube::ResourceExt;
use kube::api::{Api, DeleteParams, Patch, PatchParams, PostParams};
use serde_json::json;
use shop_api::condition::{DEGRADED, READY, REDUNDANT, STALLED};
use shop_e2e::fixture::{alone, with_tiny_shop};
use shop_e2e::{Customer, SOON, Shop, TIMEOUT, eventually, fault, pod, postgres, throughout};
use std::time::Duration;

const ORDERS: &str = "app.kubernetes.io/component=postgres,app.kubernetes.io/name=orders-0";
const SET: &str = "tiny-orders-0";
const FIRST: &str = "tiny-orders-0-0";
const SECOND: &str = "tiny-orders-0-1";
const NOWHERE: &str = "registry.invalid/nobody/nothing:1";

/// The primary no longer has the WAL that a member needs which left before.
const DROP_WAL: &str = r#"sql() { psql -c "$1" > /dev/null; }
sql "select pg_drop_replication_slot(slot_name) from pg_replication_slots"
for _ in 1 2 3 4 5 6; do sql "select pg_logical_emit_message(true, '', ''), pg_switch_wal()"; sql checkpoint; done"#;
/// Leaves 3 % of 1 GiB.
const FILL: &str = r#"set -- $(df -m --output=source,avail /data | tail -n 1)
case $1 in /dev/loop*) fallocate -l $(($2 - 30))MiB /data/ballast ;; *) echo "$1 is shared" >&2; exit 1 ;; esac"#;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_stale_volume_neither_leads_nor_stays_behind() {
    let with_standby = json!({"services": null, "postgres": {"orders": {"replicas": 1}}});
    alone()
        .with_tiny_shop("stale-volume", with_standby, |shop| async move {
            shop.comes_up().await;
            let storefront = shop.storefront().await;
            let customer = eventually(SOON, "a customer registers", || storefront.register()).await;
            shop.edit(json!({"postgres": {"orders": {"replicas": 0}}})).await;
            let primary = eventually(TIMEOUT, "the standby is gone", || only_pod(&shop)).await;
            let order = eventually(SOON, "an order is placed", || customer.buy()).await;
            let drop_wal = ["sh", "-ec", DROP_WAL];
            eventually(SOON, "old WAL is dropped", || pod::run(&shop, FIRST, &drop_wal)).await;

            let node = primary.spec.and_then(|spec| spec.node_name).expect("it has a node");
            make_again_without(&shop, &node).await;
            eventually(TIMEOUT, "the stale member is cloned again", || async {
                ensure!(shop.ready_pods(ORDERS).await?.len() == 2, "not both are ready");
                anyhow::Ok(())
            })
            .await;
            let rows = postgres::rows_of_order(&shop, 0, order.id).await;
            assert_eq!(rows.expect("the shard answers"), 1, "the newest order is lost");
        })
        .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_smaller_shop_finds_the_newest_data_and_tells_of_their_loss() {
    let with_standby = json!({"services": null, "postgres": {"orders": {"replicas": 1}}});
    alone()
        .with_tiny_shop("smaller", with_standby, |shop| async move {
            shop.comes_up().await;
            let storefront = shop.storefront().await;
            let customer = eventually(SOON, "a customer registers", || storefront.register()).await;
            comes_back_without_a_standby(&shop, &customer).await;

            shop.edit(json!({"postgres": {"orders": {"replicas": 1}}})).await;
            has_synchronous_standby(&shop).await;
            fault::while_cordoned(&shop.cluster, || async {
                for member in [SECOND, FIRST] {
                    fault::lose_volume(&shop.cluster, shop.namespace(), member).await;
                }
            })
            .await;
            let lost = ["The data is lost only if", "data are lost"];
            shop.until_condition(DEGRADED, "True", &lost).await;
        })
        .await;
}

/// Then only the other parts of a tiny shop keep it from being redundant.
async fn has_synchronous_standby(shop: &Shop) {
    shop.settles().await;
    shop.until_condition(REDUNDANT, "False", &["SingleInstance"]).await;
}

/// Although only the second volume has the newest order.
async fn comes_back_without_a_standby(shop: &Shop, customer: &Customer) {
    has_synchronous_standby(shop).await;
    let outage = fault::take_down(&shop.cluster, shop.namespace(), &[FIRST.to_owned()]).await;
    let order = eventually(TIMEOUT, "an order is placed in the second", || async {
        let primary = shop.pod_names(&format!("{ORDERS},role=primary")).await;
        ensure!(primary.contains(&SECOND.to_owned()), "{primary:?} leads");
        anyhow::Ok(customer.at(&shop.gateway().await?).buy().await?)
    })
    .await;
    shop.delete().await.expect("it is not protected");
    let sets: Api<StatefulSet> = shop.cluster.api(shop.namespace());
    eventually(SOON, "nothing makes its pods again", || async {
        ensure!(sets.get_opt(SET).await?.is_none(), "the StatefulSet exists");
        anyhow::Ok(())
    })
    .await;
    outage.end().await;
    is_gone(shop).await;
    let smaller = Shop::tiny(&shop.cluster, shop.namespace(), json!({"services": null}));
    smaller.comes_up().await;
    eventually(SOON, "it is scaled down", || only_pod(shop)).await;
    let rows = postgres::rows_of_order(shop, 0, order.id).await;
    assert_eq!(rows.expect("the shard answers"), 1, "the newest order is lost");
}

async fn is_gone(shop: &Shop) {
    eventually(TIMEOUT, "its pods are gone", || async {
        ensure!(shop.pods("").await?.is_empty(), "some are left");
        anyhow::Ok(())
    })
    .await;
}

/// Deletes the shop and creates it with a standby, while the node with the newest data takes no pod for a while.
async fn make_again_without(shop: &Shop, node: &str) {
    shop.delete().await.expect("it is not protected");
    is_gone(shop).await;
    let nodes: Api<Node> = Api::all(shop.cluster.client.clone());
    nodes.cordon(node).await.expect("the node can be cordoned");
    shop.create().await;
    let stale = shop.clone();
    let waited = tokio::spawn(async move {
        eventually(TIMEOUT, "the stale member runs", || pod::run(&stale, SECOND, &["true"])).await;
        throughout(Duration::from_secs(20), "it does not lead", || async {
            ensure!(
                stale.pods(&format!("{ORDERS},role=primary")).await?.is_empty(),
                "it does"
            );
            anyhow::Ok(())
        })
        .await;
    })
    .await;
    nodes.uncordon(node).await.expect("the node takes pods again");
    waited.expect("the stale member waits");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn the_only_instance_survives_a_tight_quota_and_a_full_volume() {
    with_tiny_shop("tight", json!({"services": null}), |shop| async move {
        let quotas: Api<ResourceQuota> = shop.cluster.api(shop.namespace());
        let quota = json!({"metadata": {"name": "memory"}, "spec": {"hard": {"limits.memory": "12Gi"}}});
        let quota: ResourceQuota = serde_json::from_value(quota).expect("a ResourceQuota");
        quotas
            .create(&PostParams::default(), &quota)
            .await
            .expect("it can be made");
        shop.comes_up().await;
        let uid = || async { anyhow::Ok(only_pod(&shop).await?.uid()) };
        let before = uid().await.expect("orders runs");
        let limit = |memory: &str| json!({"postgres": {"orders": {"resources": {"limits": {"memory": memory}}}}});
        shop.edit(limit("12Gi")).await;
        shop.until_condition(STALLED, "True", &["exceeded quota"]).await;
        let ranges: Api<LimitRange> = shop.cluster.api(shop.namespace());
        let most = json!({"type": "Container", "max": {"memory": "2Gi"}});
        let range = json!({"metadata": {"name": "memory"}, "spec": {"limits": [most]}});
        let range: LimitRange = serde_json::from_value(range).expect("a LimitRange");
        ranges
            .create(&PostParams::default(), &range)
            .await
            .expect("it can be made");
        shop.edit(limit("2100Mi")).await;
        shop.until_condition(STALLED, "True", &["maximum memory usage"]).await;
        assert_eq!(uid().await.expect("orders runs"), before, "it was given up");
        shop.edit(limit("2Gi")).await;
        eventually(TIMEOUT, "a change that fits is carried out", || async {
            ensure!(uid().await? != before, "still the old pod");
            anyhow::Ok(())
        })
        .await;
        shop.settles().await;

        pod::run(&shop, FIRST, &["sh", "-ec", FILL])
            .await
            .expect("the volume can be filled");
        shop.until_condition(DEGRADED, "True", &["refuses writes"]).await;
        shop.until_condition(READY, "False", &[]).await;
        shop.edit(json!({"postgres": {"orders": {"storage": {"size": "2Gi"}}}}))
            .await;
        shop.settles().await;
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_deleted_stateful_set_comes_back_as_it_was_unless_that_is_refused() {
    with_tiny_shop("deleted-set", json!({"services": null}), |shop| async move {
        shop.comes_up().await;
        let before = only_pod(&shop).await.expect("orders runs");
        shop.edit(json!({"postgres": {"image": NOWHERE}})).await;
        shop.until_condition(STALLED, "True", &[NOWHERE]).await;
        assert_ne!(image_after_deletion(&shop).await, NOWHERE);
        admit_only(&shop, NOWHERE).await;
        assert_eq!(image_after_deletion(&shop).await, NOWHERE);
        throughout(Duration::from_secs(20), "its pod runs on", || async {
            ensure!(only_pod(&shop).await?.uid() == before.uid(), "it was given up");
            anyhow::Ok(())
        })
        .await;
    })
    .await;
}

/// That of the StatefulSet which takes the place of a deleted one.
async fn image_after_deletion(shop: &Shop) -> String {
    let sets: Api<StatefulSet> = shop.cluster.api(shop.namespace());
    let before = sets.get(SET).await.expect("it exists").uid();
    sets.delete(SET, &DeleteParams::orphan()).await.expect("it is deleted");
    eventually(SOON, "the StatefulSet is there again", || async {
        let set = sets.get(SET).await?;
        ensure!(set.uid() != before, "it is still the old one");
        let pod = set.spec.and_then(|spec| spec.template.spec).context("it has no pod")?;
        pod.containers[0].image.clone().context("it has no image")
    })
    .await
}

/// For new StatefulSets of the shop's namespace, as long as that exists.
async fn admit_only(shop: &Shop, image: &str) {
    let (name, client) = (shop.namespace(), &shop.cluster.client);
    let namespaces: Api<Namespace> = Api::all(client.clone());
    let uid = namespaces.get(name).await.expect("it exists").uid();
    let object = |kind: &str, spec| {
        let owner = json!({"apiVersion": "v1", "kind": "Namespace", "name": name, "uid": uid});
        let metadata = json!({"name": name, "ownerReferences": [owner]});
        Patch::Apply(
            json!({"apiVersion": "admissionregistration.k8s.io/v1", "kind": kind, "metadata": metadata, "spec": spec}),
        )
    };
    let rule =
        json!({"apiGroups": ["apps"], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["statefulsets"]});
    let here = json!({"matchLabels": {"kubernetes.io/metadata.name": name}});
    let policy = json!({
        "matchConstraints": {"namespaceSelector": here, "resourceRules": [rule]},
        "validations": [{"expression": format!("object.spec.template.spec.containers[0].image == '{image}'")}],
    });
    let (as_test, policy) = (
        PatchParams::apply("promise"),
        object("ValidatingAdmissionPolicy", policy),
    );
    let policies: Api<ValidatingAdmissionPolicy> = Api::all(client.clone());
    policies.patch(name, &as_test, &policy).await.expect("it is created");
    let binding = json!({"policyName": name, "validationActions": ["Deny"]});
    let binding = object("ValidatingAdmissionPolicyBinding", binding);
    let bindings: Api<ValidatingAdmissionPolicyBinding> = Api::all(client.clone());
    bindings.patch(name, &as_test, &binding).await.expect("it is created");
    let sets: Api<StatefulSet> = shop.cluster.api(name);
    eventually(SOON, "the policy is in force", || async {
        let mut trial = sets.get(SET).await?;
        trial.metadata = serde_json::from_value(json!({"name": "trial"}))?;
        let dry_run = PostParams {
            dry_run: true,
            ..PostParams::default()
        };
        let refusal = sets.create(&dry_run, &trial).await.err().context("it is admitted")?;
        ensure!(refusal.to_string().contains("ValidatingAdmissionPolicy"), "{refusal}");
        anyhow::Ok(())
    })
    .await;
}

async fn only_pod(shop: &Shop) -> Result<Pod> {
    let mut pods = shop.pods(ORDERS).await?;
    ensure!(pods.len() == 1, "orders has {} pods", pods.len());
    pods.pop().filter(pod::is_ready).context("it is not ready")
}
