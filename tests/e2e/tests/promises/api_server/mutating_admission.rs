//! What a mutating webhook changes is no manual edit, and is not applied again.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use anyhow::ensure;
use k8s_openapi::api::apps::v1::Deployment;
use kube::api::{Api, ApiResource, DeleteParams, ListParams, Patch, PatchParams};
use serde_json::json;
use shop_e2e::control_plane::with_tiny_shop;
use shop_e2e::webhook::{self, RAISED_CPU};
use shop_e2e::{SOON, event, eventually};

use super::creation::wait_for_objects;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs etcd and the Kubernetes API server; run ./shop test --step api-server"]
async fn raised_requests_are_not_reported_as_reverted_edits() {
    with_tiny_shop("mutating-admission", json!({"services": null}), |shop| async move {
        let kinds = [ApiResource::erase::<Deployment>(&())];
        webhook::install(&shop.cluster, shop.namespace(), &kinds, webhook::raise_request)
            .await
            .unwrap();
        shop.create().await;
        wait_for_objects(&shop).await;
        let deployments: Api<Deployment> = shop.cluster.api(shop.namespace());
        let gateway = async || anyhow::Ok(json!(deployments.get("tiny-gateway").await?));
        let patch = async |name, change| {
            deployments
                .patch(name, &PatchParams::default(), &Patch::Merge(change))
                .await
                .unwrap()
        };
        let container = &gateway().await.unwrap()["spec"]["template"]["spec"]["containers"][0];
        assert_eq!(container["resources"]["requests"]["cpu"], RAISED_CPU);

        // Both change the Deployment's version, and neither is an edit of what the operator manages.
        let pods = shop.cluster.api::<k8s_openapi::api::core::v1::Pod>(shop.namespace());
        let of_gateway = ListParams::default().labels("app.kubernetes.io/name=gateway");
        pods.delete_collection(&DeleteParams::default(), &of_gateway)
            .await
            .unwrap();
        patch(
            "tiny-gateway",
            json!({"metadata": {"annotations": {"example.com/note": "1"}}}),
        )
        .await;

        patch("tiny-orders-0-pooler", json!({"spec": {"revisionHistoryLimit": 9}})).await;
        event::is_told(
            &shop,
            "Normal",
            &["EditReverted"],
            "tiny-orders-0-pooler: an edit of spec.revisionHistoryLimit",
        )
        .await;
        patch("tiny-gateway", json!({"spec": {"revisionHistoryLimit": 9}})).await;
        event::is_told(
            &shop,
            "Normal",
            &["EditReverted"],
            "tiny-gateway: an edit of spec.revisionHistoryLimit",
        )
        .await;
        eventually(SOON, "the edit is reverted", || async {
            ensure!(gateway().await?["spec"]["revisionHistoryLimit"] == 2);
            Ok(())
        })
        .await;
        let events = event::about(&shop).await.unwrap();
        let blamed = Vec::from_iter(
            events
                .iter()
                .map(event::message)
                .filter(|it| it.contains("requests.cpu")),
        );
        assert_eq!(blamed, [""; 0]);
    })
    .await;
}
