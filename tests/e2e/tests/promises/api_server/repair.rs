//! The operator recreates deleted objects and reverts manual edits.

use anyhow::ensure;
use k8s_openapi::api::apps::v1::{Deployment, StatefulSet};
use k8s_openapi::api::core::v1::{ConfigMap, Service};
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use k8s_openapi::api::rbac::v1::Role;
use kube::api::{Api, ApiResource, DynamicObject, Patch, PatchParams};
use serde_json::{Value, json};
use shop_e2e::control_plane::with_tiny_shop;
use shop_e2e::{SOON, Shop, eventually};

use super::creation::wait_for_objects;
use crate::drift_repair::comes_back;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs etcd and the Kubernetes API server; run ./shop test --step api-server"]
async fn deleted_objects_come_back_with_the_same_owner() {
    // The gateway has a PodDisruptionBudget only if it has more than one replica.
    let change = json!({"services": null, "gateway": {"replicas": 2}});
    with_tiny_shop("deleted-objects", change, |shop| async move {
        shop.create().await;
        wait_for_objects(&shop).await;
        for (kind, name) in [
            (ApiResource::erase::<Service>(&()), "tiny-redis"),
            (ApiResource::erase::<ConfigMap>(&()), "tiny-shard-map"),
            (ApiResource::erase::<Role>(&()), "tiny-gateway"),
            (ApiResource::erase::<PodDisruptionBudget>(&()), "tiny-gateway"),
            (ApiResource::erase::<Deployment>(&()), "tiny-gateway"),
            (ApiResource::erase::<StatefulSet>(&()), "tiny-payments-0"),
        ] {
            comes_back(&shop, &kind, name).await;
        }
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs etcd and the Kubernetes API server; run ./shop test --step api-server"]
async fn hand_edits_are_put_right() {
    with_tiny_shop("hand-edits", json!({}), |shop| async move {
        shop.create().await;
        wait_for_objects(&shop).await;

        let service = ApiResource::erase::<Service>(&());
        let component = "/metadata/labels/app.kubernetes.io~1component";
        let edit = json!({"metadata": {"labels": {"app.kubernetes.io/component": "mine"}}});
        is_put_right(&shop, &service, "tiny-user", component, edit).await;

        let port = first_port(&shop, "tiny-product").await;
        let edit = json!({"spec": {"ports": [{"port": port, "targetPort": 9}]}});
        is_put_right(&shop, &service, "tiny-product", "/spec/ports/0/targetPort", edit).await;

        let deployment = ApiResource::erase::<Deployment>(&());
        let image = "/spec/template/spec/containers/0/image";
        let name = container(&shop, "tiny-gateway").await;
        let containers = json!([{"name": name, "image": "registry.invalid/edited:1"}]);
        let edit = json!({"spec": {"template": {"spec": {"containers": containers}}}});
        is_put_right(&shop, &deployment, "tiny-gateway", image, edit).await;

        let config_map = ApiResource::erase::<ConfigMap>(&());
        let edit = json!({"data": {"shard-map.json": "{}"}});
        is_put_right(&shop, &config_map, "tiny-shard-map", "/data/shard-map.json", edit).await;
    })
    .await;
}

async fn first_port(shop: &Shop, service: &str) -> i32 {
    let services: Api<Service> = shop.cluster.api(shop.namespace());
    let spec = services.get(service).await.expect("the Service").spec.expect("a spec");
    spec.ports.expect("ports").remove(0).port
}

async fn container(shop: &Shop, deployment: &str) -> String {
    let deployments: Api<Deployment> = shop.cluster.api(shop.namespace());
    let template = deployments
        .get(deployment)
        .await
        .expect("the Deployment")
        .spec
        .expect("a spec")
        .template;
    template.spec.expect("a pod spec").containers.remove(0).name
}

/// Edits as `kubectl edit` would and waits until the value at `pointer` is what it was.
async fn is_put_right(shop: &Shop, kind: &ApiResource, name: &str, pointer: &str, edit: Value) {
    let api: Api<DynamicObject> = Api::namespaced_with(shop.cluster.client.clone(), shop.namespace(), kind);
    let read = |object: DynamicObject| serde_json::to_value(object).expect("JSON").pointer(pointer).cloned();
    let before = read(api.get(name).await.expect("it is there"));
    assert!(before.is_some(), "{}/{name} has nothing at {pointer}", kind.kind);
    let manager = PatchParams {
        field_manager: Some("kubectl-edit".into()),
        ..PatchParams::default()
    };
    let edited = api
        .patch(name, &manager, &Patch::Strategic(edit))
        .await
        .expect("the edit is admitted");
    assert_ne!(
        read(edited),
        before,
        "{}/{name}: the edit changed nothing at {pointer}",
        kind.kind
    );
    eventually(SOON, format!("{}/{name} {pointer} is put right", kind.kind), || async {
        let now = read(api.get(name).await?);
        ensure!(now == before, "{now:?} instead of {before:?}");
        anyhow::Ok(())
    })
    .await;
}
