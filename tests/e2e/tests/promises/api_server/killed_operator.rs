//! After SIGKILL, the operator continues with the objects that exist. It generates no new passwords or certificates,
//! and rewrites nothing.

use std::collections::BTreeMap;

use anyhow::ensure;
use k8s_openapi::api::core::v1::Secret;
use kube::ResourceExt;
use kube::api::{Api, ListParams, Patch, PatchParams};
use serde_json::json;
use shop_e2e::control_plane::{Operator, with_exclusive_operator};
use shop_e2e::status::summary;
use shop_e2e::writes::Objects;
use shop_e2e::{SOON, Shop, eventually};

use super::creation::wait_for_objects;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs etcd and the Kubernetes API server; run ./shop test --step api-server"]
async fn a_killed_operator_keeps_secrets_and_rewrites_nothing() {
    with_exclusive_operator("killed-operator", json!({"services": null}), kill_repeatedly).await;
}

async fn kill_repeatedly(shop: Shop, operator: &mut Operator) {
    shop.create().await;
    // This Secret is among the first objects, so the operator is normally still creating the others when it is killed.
    eventually(SOON, "the passwords are generated", || shop.secret("orders-password")).await;
    operator.kill();
    let first_objects = Objects::of(&shop).await.expect("the objects can be listed");
    let first_secrets = secrets(&shop).await;
    operator.start().await.expect("the operator starts");
    wait_for_objects(&shop).await;

    // Some objects refer to volume claims, so they are final only after a reconciliation that has seen all claims.
    restart_and_reconcile(&shop, operator).await;
    let before = Objects::of(&shop).await.expect("the objects can be listed");
    restart_and_reconcile(&shop, operator).await;
    let after = Objects::of(&shop).await.expect("the objects can be listed");
    let changes = before.spec_changes_until(&after);
    assert!(changes.is_empty(), "a restart changed objects: {changes:#?}");

    for name in first_objects.names() {
        assert_eq!(after.uid(name), first_objects.uid(name), "{name} was replaced");
    }
    let last_secrets = secrets(&shop).await;
    for (name, first) in &first_secrets {
        let is_unchanged = last_secrets.get(name).is_some_and(|last| last.data == first.data);
        assert!(is_unchanged, "the values of Secret {name} changed");
    }
}

/// Kills and starts the operator, and waits until the new process has reconciled the shop. The operator writes the
/// status after all other objects, so the return of a removed status field marks the end of a reconciliation.
async fn restart_and_reconcile(shop: &Shop, operator: &mut Operator) {
    operator.kill();
    let shops = shop.cluster.raw_shops(shop.namespace());
    let removal = Patch::Merge(json!({"status": {"observedGeneration": null}}));
    let patched = shops.patch_status(&shop.name, &PatchParams::default(), &removal).await;
    patched.expect("the status can be edited");
    operator.start().await.expect("the operator starts");
    eventually(SOON, "the new process has reconciled the shop", || async {
        let seen = shop.get().await?;
        let observed = seen.status.as_ref().and_then(|status| status.observed_generation);
        ensure!(observed == seen.metadata.generation, "{}", summary(&seen));
        anyhow::Ok(())
    })
    .await;
}

async fn secrets(shop: &Shop) -> BTreeMap<String, Secret> {
    let api: Api<Secret> = shop.cluster.api(shop.namespace());
    let list = api.list(&ListParams::default()).await;
    let all = list.expect("the Secrets can be listed").items;
    all.into_iter().map(|secret| (secret.name_any(), secret)).collect()
}
