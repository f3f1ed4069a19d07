//! After a rollback, an operator that finds records of a newer format changes nothing, and says so.

use anyhow::ensure;
use k8s_openapi::api::core::v1::{ConfigMap, Service};
use kube::api::{Api, DeleteParams, Patch, PatchParams};
use serde_json::{Value, json};
use shop_api::condition::STALLED;
use shop_e2e::control_plane::with_tiny_shop;
use shop_e2e::{SOON, eventually};

use super::creation::wait_for_objects;

const RECORD: &str = "tiny-accepted-spec";
const SERVICE: &str = "tiny-redis";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs etcd and the Kubernetes API server; run ./shop test --step api-server"]
async fn a_shop_with_newer_records_is_left_alone() {
    with_tiny_shop("newer-records", json!({"services": null}), |shop| async move {
        shop.create().await;
        wait_for_objects(&shop).await;
        let records: Api<ConfigMap> = shop.cluster.api(shop.namespace());
        let services: Api<Service> = shop.cluster.api(shop.namespace());
        let set_format = async |format: Value| {
            let patch = Patch::Merge(json!({"data": {"format": format}}));
            let record = records.patch(RECORD, &PatchParams::default(), &patch).await;
            record.expect("the record can be edited")
        };

        let marked = set_format(json!("999")).await;
        shop.until_condition(STALLED, "True", &["format 999"]).await;
        let deleted = services.delete(SERVICE, &DeleteParams::default()).await;
        deleted.expect("the Service can be deleted");
        let generation = shop.edit(json!({"gateway": {"replicas": 2}})).await;
        eventually(SOON, "the operator has seen the edit", || async {
            let status = shop.get().await?.status.unwrap_or_default();
            ensure!(status.observed_generation == Some(generation), "{}", status.message);
            anyhow::Ok(())
        })
        .await;
        assert_eq!(records.get(RECORD).await.expect("the record exists").data, marked.data);
        assert_eq!(services.get_opt(SERVICE).await.expect("an answer"), None);

        set_format(Value::Null).await;
        eventually(SOON, "the Service is created again", || services.get(SERVICE)).await;
    })
    .await;
}
