//! An operator with a list of namespaces manages the shops in each of them with Roles alone, even if it has lost one.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use k8s_openapi::api::rbac::v1::RoleBinding;
use kube::api::DeleteParams;
use serde_json::json;
use shop_e2e::Shop;
use shop_e2e::control_plane::{install_another, with_namespace};

use super::creation::wait_for_objects;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs etcd and the Kubernetes API server; run ./shop test --step api-server"]
async fn each_listed_namespace_is_managed_and_no_other() {
    with_namespace("watched", |cluster, first| async move {
        let [second, lost, other] = ["second", "lost", "other"].map(|name| format!("{first}-{name}"));
        for namespace in [&second, &lost, &other] {
            cluster.create_namespace(namespace).await;
        }
        let list = format!("watchNamespaces={}", json!([first, second, lost]));
        let mut operator = install_another("watcher", &[&list]).await.unwrap();
        let bindings = cluster.api::<RoleBinding>(&lost);
        bindings
            .delete("shop-operator", &DeleteParams::default())
            .await
            .unwrap();
        let change = json!({"services": null, "managedBy": "watcher/shop-operator"});
        let [ignored, managed @ ..] = [&other, &first, &second].map(|it| Shop::tiny(&cluster, it, change.clone()));
        for shop in [&ignored].into_iter().chain(&managed) {
            shop.create().await;
        }
        operator.start().await.unwrap();
        for shop in &managed {
            wait_for_objects(shop).await;
        }
        assert_eq!(ignored.get().await.unwrap().status.unwrap().managed_by, None);
        for namespace in [&second, &lost, &other] {
            cluster.begin_to_delete_namespace(namespace).await;
        }
    })
    .await;
}
