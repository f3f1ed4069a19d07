//! Deletes the Endpoints in which Patroni keeps the state of a shard.

use super::drive::{Outcome, only, was_there};
use k8s_openapi::api::core::v1::{Endpoints, Pod};
use kube::api::ListParams;
use kube::{Api, Client};
use shop_plan::component::postgres::names::SCOPE_LABEL;

/// The Endpoints are read before the pods are listed, so the state of a member that starts meanwhile is never deleted.
pub async fn delete(client: &Client, namespace: &str, scope: &str, names: &[String]) -> Outcome {
    let endpoints: Api<Endpoints> = Api::namespaced(client.clone(), namespace);
    let mut found = Vec::new();
    for name in names {
        let object = endpoints
            .get_metadata_opt(name)
            .await
            .map_err(|error| error.to_string())?;
        found.extend(object.and_then(|it| Some((name, it.metadata.uid?))));
    }
    let members = ListParams::default().labels(&format!("{SCOPE_LABEL}={scope}"));
    let pods: Api<Pod> = Api::namespaced(client.clone(), namespace);
    let pods = pods.list_metadata(&members).await.map_err(|error| error.to_string())?;
    if !pods.items.is_empty() {
        return Err(format!("{scope} still has a pod"));
    }
    for (name, uid) in found {
        was_there(endpoints.delete(name, &only(&uid)).await)?;
    }
    Ok(format!("deleted the state of {scope}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::routing::get;
    use axum::{Json, Router};
    use serde_json::{Value, json};
    use std::sync::mpsc;

    #[tokio::test]
    async fn the_state_of_a_shard_with_a_pod_is_kept() {
        for (pods, expected) in [(json!([]), vec![json!("read")]), (json!([{"metadata": {}}]), vec![])] {
            let (deleted, uids) = mpsc::channel();
            let list = async move || Json(json!({"metadata": {}, "items": pods}));
            let read = async || Json(json!({"metadata": {"uid": "read"}}));
            let remove = async move |Json(options): Json<Value>| {
                deleted
                    .send(options["preconditions"]["uid"].clone())
                    .expect("the test waits");
                Json(json!({"metadata": {}}))
            };
            let server = Router::new()
                .route("/api/v1/namespaces/shop/pods", get(list))
                .route("/api/v1/namespaces/shop/endpoints/a-config", get(read).delete(remove));
            let outcome = delete(&Client::new(server, "shop"), "shop", "a", &["a-config".into()]).await;
            assert_eq!(outcome.is_ok(), !expected.is_empty(), "{outcome:?}");
            assert_eq!(Vec::from_iter(uids.try_iter()), expected);
        }
    }
}
