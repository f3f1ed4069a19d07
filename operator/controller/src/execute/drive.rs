//! One task → one call: of a datastore's driver, of the API server for a pod or a volume, or of the shop itself for a
//! synthetic order.
//! Decides nothing.

use super::patroni_state;
use super::synthetic_order::{self, Wanted};
use crate::cache::ShopKey;
use crate::context::Context;
use crate::events::{self, EventText};
use crate::memory::Shared;
use crate::observe::external::UserSecrets;
use crate::observe::{deleted_nodes, secrets};
use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Pod};
use kube::api::{DeleteParams, Patch, PatchParams, Preconditions};
use kube::{Api, Client};
use serde_json::json;
use shop_contract::shard_map::ShardMap;
use shop_plan::component::postgres;
use shop_plan::datastore::DatastoreTask;
use shop_plan::names::IN_USE_ANNOTATION;
use shop_plan::task::{SecretRef, Task};

/// What was done, or why it failed, in words.
pub type Outcome = Result<String, String>;

/// Runs a task to its end.
pub async fn run(context: &Context, key: &ShopKey, memory: &Shared, task: &Task, map: Option<&ShardMap>) -> Outcome {
    match task {
        Task::Datastore(task @ DatastoreTask::External(external)) => {
            let users = UserSecrets::read(context, key, &[external.datastore()]).await;
            let values = |wanted: &SecretRef| users.value(wanted);
            let done = shop_drivers::run(
                task,
                &shop_drivers::Secrets {
                    values: &values,
                    tls: None,
                },
            )
            .await;
            done.map_err(|error| error.to_string())
        }
        Task::Datastore(task) => {
            let wanted = task.summary().secrets;
            let read = secrets::refresh_unwatched(context, key, memory, &wanted).await;
            read.map_err(|error| format!("a Secret cannot be read: {error}"))?;
            let values = |wanted: &SecretRef| secrets::value(memory, wanted);
            let tls = memory.lock().certificates.tls.clone();
            let done = shop_drivers::run(task, &shop_drivers::Secrets { values: &values, tls }).await;
            let done = done.map_err(|error| error.to_string())?;
            if let DatastoreTask::Postgres(postgres::Task::EnsureConfig { scope, .. }) = task
                && !done.is_empty()
            {
                let note = format!("updated the Patroni configuration of {scope}: {done}");
                tell(context, key, false, "DatabaseConfigured", &note).await;
            }
            Ok(done)
        }
        Task::RestartPod { pod, uid, reason } => restart(context, key, pod, uid, reason).await,
        Task::GrowVolume { claim, from, to, .. } => grow(context, key, claim, from, to).await,
        Task::MarkVolumeInUse { claim, uid } => mark_in_use(context, key, claim, uid).await,
        Task::DeleteVolume { claim, uid } => {
            let api: Api<PersistentVolumeClaim> = Api::namespaced(context.client.clone(), &key.namespace);
            let note = format!("volume {claim} is no longer needed");
            if was_there(api.delete(claim, &only(uid)).await)? {
                tell(context, key, false, "VolumeDeleted", &note).await;
            }
            Ok(note)
        }
        Task::DeletePatroniState { scope, endpoints, .. } => {
            patroni_state::delete(&context.client, &key.namespace, scope, endpoints).await
        }
        Task::ReplaceVolume { claim, uid, node } => {
            let outcome = replace(context, key, claim, uid, node).await?;
            memory.lock().deleted_nodes.replaced(claim);
            Ok(outcome)
        }
        Task::PlaceSyntheticOrder {
            gateway,
            synthetic_key,
            shards: _,
            generation,
            interval: _,
        } => {
            let wanted = Wanted {
                gateway,
                key: secrets::value(memory, synthetic_key)?,
                generation: *generation,
            };
            synthetic_order::place(context, key, memory, wanted, map).await
        }
    }
}

/// Only from the size that was seen: somebody may have asked for more meanwhile.
async fn grow(context: &Context, key: &ShopKey, claim: &str, from: &str, to: &str) -> Outcome {
    let api: Api<PersistentVolumeClaim> = Api::namespaced(context.client.clone(), &key.namespace);
    let size = "/spec/resources/requests/storage";
    let steps = json!([{"op": "test", "path": size, "value": from}, {"op": "replace", "path": size, "value": to}]);
    let patch = serde_json::from_value(steps).map_err(|error| error.to_string())?;
    match api
        .patch(claim, &PatchParams::default(), &Patch::Json::<()>(patch))
        .await
    {
        Ok(_) => {
            tracing::info!(shop = %key, claim, from, to, "expanding volume");
            Ok(format!("requested {to}"))
        }
        Err(kube::Error::Api(status)) => Err(status.message),
        Err(error) => Err(error.to_string()),
    }
}

/// The API server refuses the patch if the claim has been replaced by one with another UID.
async fn mark_in_use(context: &Context, key: &ShopKey, claim: &str, uid: &str) -> Outcome {
    let api: Api<PersistentVolumeClaim> = Api::namespaced(context.client.clone(), &key.namespace);
    let patch = Patch::Merge(json!({"metadata": {"uid": uid, "annotations": {IN_USE_ANNOTATION: "true"}}}));
    was_there(api.patch(claim, &PatchParams::default(), &patch).await)?;
    Ok(format!("volume {claim} is in use"))
}

/// Its StatefulSet makes another.
async fn replace(context: &Context, key: &ShopKey, claim: &str, uid: &str, node: &str) -> Outcome {
    if !delete_claim(&context.client, &key.namespace, claim, uid, node).await? {
        return Ok("the node is back, or the volume claim is already deleted".into());
    }
    let note = format!(
        "volume {claim} was lost with node {node}; its member gets a new volume and copies the data from the \
         other members"
    );
    tracing::warn!(shop = %key, claim, node, "replacing volume");
    tell(context, key, true, "VolumeReplaced", &note).await;
    Ok(note)
}

async fn tell(context: &Context, key: &ShopKey, warning: bool, reason: &str, note: &str) {
    if let Some(shop) = context.cache.shop(key) {
        let text = EventText {
            warning,
            action: "Reconcile",
            reason,
            note,
        };
        events::publish(context, &shop, text).await;
    }
}

/// Unless its node has come back since it was last missed; whether it was deleted.
async fn delete_claim(client: &Client, namespace: &str, claim: &str, uid: &str, node: &str) -> Result<bool, String> {
    let api: Api<PersistentVolumeClaim> = Api::namespaced(client.clone(), namespace);
    let is_back = deleted_nodes::node_exists(client, node).await;
    Ok(!is_back.map_err(|error| error.to_string())? && was_there(api.delete(claim, &only(uid)).await)?)
}

async fn restart(context: &Context, key: &ShopKey, pod: &str, uid: &str, reason: &str) -> Outcome {
    let api: Api<Pod> = Api::namespaced(context.client.clone(), &key.namespace);
    if !was_there(api.delete(pod, &only(uid)).await)? {
        return Ok("already gone".into());
    }
    tracing::info!(shop = %key, pod, reason, "restarting pod");
    Ok(format!("restarted: {reason}"))
}

/// Only this very object: its successor of the same name has another uid.
pub(super) fn only(uid: &str) -> DeleteParams {
    DeleteParams::default().preconditions(Preconditions {
        uid: Some(uid.to_owned()),
        resource_version: None,
    })
}

pub(super) fn was_there<T>(deleted: kube::Result<T>) -> Result<bool, String> {
    match deleted {
        Ok(_) => Ok(true),
        Err(kube::Error::Api(status)) if status.is_not_found() || status.is_conflict() => Ok(false),
        Err(error) => Err(error.to_string()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::http::StatusCode;
    use axum::routing::{delete, get};
    use axum::{Json, Router};
    use serde_json::Value;
    use std::sync::mpsc;

    /// The uids that were to be deleted, when the list of nodes is answered so.
    async fn deleted(status: StatusCode, nodes: Value) -> Vec<Value> {
        let (asked, uids) = mpsc::channel();
        let list = async move || (status, Json(json!({"metadata": {}, "items": nodes})));
        let remove = async move |Json(options): Json<Value>| {
            asked
                .send(options["preconditions"]["uid"].clone())
                .expect("the test waits");
            Json(json!({"metadata": {}}))
        };
        let server = Router::new()
            .route("/api/v1/nodes", get(list))
            .route("/api/v1/namespaces/shop/persistentvolumeclaims/data", delete(remove));
        let _ = delete_claim(&Client::new(server, "shop"), "shop", "data", "its-uid", "node2").await;
        uids.try_iter().collect()
    }

    #[tokio::test]
    async fn a_claim_stays_unless_its_node_is_still_missing() {
        assert_eq!(deleted(StatusCode::OK, json!([])).await, ["its-uid"]);
        let back = json!([{"metadata": {"name": "node2"}}]);
        assert!(deleted(StatusCode::OK, back).await.is_empty());
        assert!(deleted(StatusCode::FORBIDDEN, json!([])).await.is_empty());
    }
}
