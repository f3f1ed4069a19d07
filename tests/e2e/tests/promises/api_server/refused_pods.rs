//! If the API server refuses to create the pods of a database, the `Stalled` condition names the rule and the field to
//! change.

use anyhow::ensure;
use k8s_openapi::api::core::v1::ResourceQuota;
use kube::api::{Api, PostParams};
use serde_json::json;
use shop_api::condition::STALLED;
use shop_e2e::control_plane::with_tiny_shop;
use shop_e2e::{SOON, eventually};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs etcd and the Kubernetes API server; run ./shop test --step api-server"]
async fn a_quota_that_refuses_pods_is_named() {
    with_tiny_shop("refused-pods", json!({"services": null}), |shop| async move {
        let quotas: Api<ResourceQuota> = shop.cluster.api(shop.namespace());
        let none = json!({"metadata": {"name": "none"}, "spec": {"hard": {"pods": "0"}}});
        let none: ResourceQuota = serde_json::from_value(none).expect("a ResourceQuota");
        let made = quotas.create(&PostParams::default(), &none).await;
        made.expect("it can be made");
        // The API server enforces a quota only after the controller manager has written its status.
        eventually(SOON, "the quota is enforced", || async {
            let used = quotas.get("none").await?.status.and_then(|status| status.used);
            ensure!(used.is_some(), "it has no status yet");
            anyhow::Ok(())
        })
        .await;
        shop.create().await;
        let refused = "tiny-orders-0: its pods are refused: exceeded quota: none";
        let stalled = shop.until_condition(STALLED, "True", &[refused]).await;
        let way_out = "raise this ResourceQuota or request less in spec.postgres.orders";
        assert!(stalled.message.contains(way_out), "{}", stalled.message);
    })
    .await;
}
