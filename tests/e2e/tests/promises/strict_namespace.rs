//! A shop runs, and then rests, in a namespace with the rules of a shared cluster: restricted Pod Security, user IDs that
//! admission assigns, a quota on limits, raised requests and a default-deny policy.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use std::time::Duration;

use anyhow::ensure;
use jiff::Timestamp;
use k8s_openapi::api::apps::v1::{Deployment, StatefulSet};
use k8s_openapi::api::core::v1::{Pod, ResourceQuota};
use k8s_openapi::api::networking::v1::NetworkPolicy;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use kube::api::{ApiResource, PostParams};
use serde_json::{Value, from_value, json};
use shop_e2e::backup::{self, KEY, next_point, put_secret};
use shop_e2e::fixture::minutes;
use shop_e2e::spec::merge;
use shop_e2e::writes::Objects;
use shop_e2e::{SOON, Shop, event, eventually, pod, throughout, webhook};

const USER: u32 = 1_000_680_000;

/// OpenShift leaves the primary group at 0, and refuses a pod that names a user outside the namespace's range.
fn admit(object: &mut Value) {
    webhook::raise_request(object);
    if object["kind"] == "Pod" {
        let context = &mut object["spec"]["securityContext"];
        let id = if context["runAsUser"].is_null() { USER } else { 0 };
        (context["runAsUser"], context["fsGroup"]) = (json!(id), json!(id));
    }
}

async fn restrict(shop: &Shop) {
    let (cluster, namespace, how) = (&shop.cluster, shop.namespace(), PostParams::default());
    let kinds = [
        ApiResource::erase::<Pod>(&()),
        ApiResource::erase::<Deployment>(&()),
        ApiResource::erase::<StatefulSet>(&()),
    ];
    webhook::install(cluster, namespace, &kinds, admit).await.unwrap();
    let deny = json!({"metadata": {"name": "default-deny"}, "spec": {"podSelector": {}, "policyTypes": ["Ingress"]}});
    cluster
        .api::<NetworkPolicy>(namespace)
        .create(&how, &from_value(deny).unwrap())
        .await
        .unwrap();
    let hard =
        json!({"limits.cpu": "100", "limits.memory": "100Gi", "requests.cpu": "100", "requests.memory": "100Gi"});
    let (quotas, quota) = (
        cluster.api::<ResourceQuota>(namespace),
        json!({"metadata": {"name": "limits"}, "spec": {"hard": hard}}),
    );
    quotas.create(&how, &from_value(quota).unwrap()).await.unwrap();
    eventually(SOON, "the quota is enforced", || async {
        ensure!(quotas.get("limits").await?.status.is_some_and(|it| it.used.is_some()));
        Ok(())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_shop_follows_the_rules_of_a_shared_cluster() {
    let test = async |shop: Shop| {
        restrict(&shop).await;
        let told = shop.plugin(&["check", "--pre"]).await.unwrap();
        assert!(told.contains("set spec.defaultCpuLimit"), "{told}");
        put_secret(&shop, json!({}), KEY).await;
        shop.comes_up().await;
        let named = format!(r#"[ "$(id -u) $(id -un)" = "{USER} postgres" ]"#);
        pod::run(&shop, "tiny-orders-0-0", &["sh", "-ec", &named])
            .await
            .unwrap();
        let limited = "grep -E '^Max open files +65536 ' /proc/1/limits || [ $(ulimit -Hn) -lt 65536 ]";
        pod::run(&shop, "tiny-rabbitmq-0", &["sh", "-ec", limited])
            .await
            .unwrap();
        shop.plugin(&["switchover", "orders-0", "--yes"]).await.unwrap();
        next_point(&shop, Timestamp::UNIX_EPOCH).await;
        let budgets = shop.cluster.api::<PodDisruptionBudget>(shop.namespace());
        eventually(SOON, "the former primary could take over again", || async {
            let status = budgets.get("tiny-orders-0").await?.status;
            ensure!(status.is_some_and(|it| it.disruptions_allowed == 1));
            Ok(())
        })
        .await;
        shop.settles().await;

        let before = Objects::of(&shop).await.unwrap();
        // A replaced pod changes the status of its workload, which makes the operator compare it again.
        let gateways = shop.pod_names("app.kubernetes.io/name=gateway").await;
        shop_e2e::fault::kill(&shop.cluster, shop.namespace(), &gateways).await;
        throughout(
            Duration::from_secs(20),
            "the operator leaves its objects alone",
            || async {
                let mut changes = before.spec_changes_until(&Objects::of(&shop).await?);
                changes.retain(|it| !it.starts_with("Pod/"));
                ensure!(changes.is_empty(), "{changes:?}");
                Ok(())
            },
        )
        .await;
        let events = event::about(&shop).await.unwrap();
        let reverted = events.iter().find(|it| it.reason.as_deref() == Some("EditReverted"));
        assert_eq!(reverted.map(event::message), None);
    };
    let mut spec = backup::spec();
    merge(
        &mut spec,
        json!({"podSecurity": {"assignedIds": true}, "defaultCpuLimit": 2, "postgres": {"orders": {"replicas": 1}}}),
    );
    // Merging removes a null.
    spec["services"] = Value::Null;
    minutes(20).with_tiny_shop("strict-namespace", spec, test).await;
}
