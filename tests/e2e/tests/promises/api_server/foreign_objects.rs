//! The operator does not modify an object that has one of the shop's names but belongs to somebody else, and reports it
//! in the status. Deleting a namespace also deletes a shop that has deletion protection.

use anyhow::ensure;
use k8s_openapi::api::core::v1::{Namespace, Service};
use kube::api::{Api, DeleteParams, PostParams};
use serde_json::json;
use shop_e2e::control_plane::with_tiny_shop;
use shop_e2e::status::summary;
use shop_e2e::{SOON, TIMEOUT, eventually};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs etcd and the Kubernetes API server; run ./shop test --step api-server"]
async fn an_object_of_somebody_else_is_named_and_not_touched() {
    let change = json!({"services": null, "deletionProtection": true});
    with_tiny_shop("others", change, |shop| async move {
        let services: Api<Service> = shop.cluster.api(shop.namespace());
        let mine = json!({"metadata": {"name": "tiny-gateway"}, "spec": {"ports": [{"port": 4444}]}});
        let mine: Service = serde_json::from_value(mine).expect("a Service");
        let made = services.create(&PostParams::default(), &mine).await;
        let made = made.expect("it can be made").metadata;
        shop.create().await;
        eventually(TIMEOUT, "the status names it", || async {
            let seen = shop.get().await?;
            let status = serde_json::to_string(&seen.status)?;
            let named = status.contains("Service tiny-gateway: already exists and belongs to no shop");
            ensure!(named, "{}", summary(&seen));
            anyhow::Ok(())
        })
        .await;
        let now = services.get("tiny-gateway").await.expect("still there").metadata;
        assert_eq!((now.uid, now.resource_version), (made.uid, made.resource_version));
        let removed = services.delete("tiny-gateway", &DeleteParams::default()).await;
        removed.expect("it can be deleted");
        eventually(TIMEOUT, "the shop has a Service of its own there", || async {
            services.get("tiny-gateway").await
        })
        .await;

        let shops = shop.cluster.raw_shops(shop.namespace());
        let dry_run = DeleteParams::default().dry_run();
        eventually(SOON, "the chart's admission policy protects the shop", || async {
            let refusal = shops.delete(&shop.name, &dry_run).await.err();
            let refusal = format!("{refusal:?}");
            ensure!(refusal.contains("is protected against deletion"), "refusal: {refusal}");
            anyhow::Ok(())
        })
        .await;
        let namespaces: Api<Namespace> = Api::all(shop.cluster.client.clone());
        let deleted = namespaces.delete(shop.namespace(), &DeleteParams::default()).await;
        deleted.expect("the namespace can be deleted");
        eventually(TIMEOUT, "the namespace is gone with the protected shop", || async {
            let left = namespaces.get_opt(shop.namespace()).await?;
            ensure!(left.is_none(), "{:?}", left.and_then(|left| left.status));
            anyhow::Ok(())
        })
        .await;
    })
    .await;
}
