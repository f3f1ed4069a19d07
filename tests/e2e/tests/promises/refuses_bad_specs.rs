//! An invalid edit of a running shop's spec or passwords is reported, and does not affect the shop.

use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::core::v1::Secret;
use kube::api::{Api, DeleteParams, Patch, PatchParams};
use serde_json::json;
use shop_api::condition::VALID;
use shop_e2e::fixture::with_demo_shop;
use shop_e2e::writes::Objects;
use shop_e2e::{SOON, Shop, eventually};

/// Two problems that only the whole spec shows, so admission lets them pass.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn an_invalid_edit_touches_nothing_and_all_problems_are_named() {
    with_demo_shop(|demo| async move {
        let before = Objects::of(&demo).await.expect("objects");
        let nonsense = json!({
            "redis": {"maxMemory": "100Gi"},
            "gateway": {"resources": {"requests": {"memory": "2Gi"}, "limits": {"memory": "1Gi"}}},
        });
        demo.edit(nonsense).await;
        let verdict = demo.until_condition(VALID, "False", &["spec.redis.maxMemory"]).await;
        let second = "spec.gateway.resources.requests.memory";
        assert!(
            verdict.message.contains(second),
            "only one of two problems is told: {}",
            verdict.message
        );
        let mut changes = before.spec_changes_until(&Objects::of(&demo).await.expect("objects"));
        // Budgets follow the health of their members, which may still recover from the test before.
        changes.retain(|change| !change.starts_with("ShopDeployment/") && !change.starts_with("PodDisruptionBudget/"));
        assert!(
            changes.is_empty(),
            "an invalid spec changed running things: {changes:#?}"
        );
        goes_on_being_repaired(&demo).await;
        let storefront = demo.storefront().await;
        let customer = eventually(SOON, "the shop still serves", || storefront.register()).await;
        eventually(SOON, "and takes orders", || customer.buy()).await;
    })
    .await;
}

/// By the spec that was accepted last.
async fn goes_on_being_repaired(shop: &Shop) {
    let deployments: Api<Deployment> = shop.cluster.api(shop.namespace());
    let name = format!("{}-gateway", shop.name);
    let before = deployments.get(&name).await.expect("the gateway runs").metadata.uid;
    let deleted = deployments.delete(&name, &DeleteParams::default()).await;
    deleted.expect("it can be deleted");
    eventually(SOON, format!("Deployment {name} comes back"), || async {
        let now = deployments.get(&name).await?.metadata.uid;
        anyhow::ensure!(now != before, "still the old one");
        anyhow::Ok(())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_bad_password_is_named_and_an_edit_of_those_in_use_is_undone() {
    with_demo_shop(|demo| async move {
        let secrets: Api<Secret> = demo.cluster.api(demo.namespace());
        let set = async |secret: &str, value: &str| {
            let edit = Patch::Merge(json!({"stringData": {"orders-password": value}}));
            secrets
                .patch(secret, &PatchParams::default(), &edit)
                .await
                .expect("it is admitted");
        };
        let before = demo.in_use("orders-password").await.expect("it has one");
        set("demo-secrets", "short").await;
        demo.until_condition("Degraded", "True", &["orders-password of Secret demo-secrets must be"])
            .await;
        set("demo-secrets", &before).await;
        set("demo-secrets-in-use", "by-hand-and-long-enough").await;
        shop_e2e::eventually(shop_e2e::SOON, "the password is as it was", || async {
            anyhow::ensure!(demo.in_use("orders-password").await? == before, "it is another");
            anyhow::Ok(())
        })
        .await;
    })
    .await;
}
