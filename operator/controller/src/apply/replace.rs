//! The API server lets nobody change the claim template of a StatefulSet. One that gets another is deleted without its
//! pods, which run on and belong to the next StatefulSet that selects them. When that may be is decided by the plan.
//! Without a next one they would be lost one by one, so nothing is deleted while the API server refuses that: the
//! StatefulSet keeps its claim template then, and all else is applied.
//! See docs/decisions/volumes.md.

use crate::context::FIELD_MANAGER;
use kube::Api;
use kube::api::{DeleteParams, DynamicObject, Patch, PatchParams, Preconditions};
use serde_json::Value;
use shop_plan::difference::difference;
use std::time::{Duration, Instant};

/// Kubernetes has to release the pods first, which takes a moment.
const DELETION_TIMEOUT: Duration = Duration::from_secs(10);
const PAUSE: Duration = Duration::from_millis(50);
/// Where a StatefulSet has its claim template.
pub const CLAIMS: &str = "/spec/volumeClaimTemplates";

/// Takes `live` away if `wanted` cannot be applied to it; whether the name is free then.
pub async fn delete_if_claims_differ(api: &Api<DynamicObject>, live: &Value, wanted: &Value) -> kube::Result<bool> {
    if !has_other_claims(live, wanted) {
        return Ok(true);
    }
    let meta = &live["metadata"];
    let (name, uid) = (meta["name"].as_str().unwrap_or_default(), meta["uid"].as_str());
    try_to_create(api, &format!("trial-{}", uid.unwrap_or_default()), wanted).await?;
    let params = DeleteParams {
        preconditions: Some(Preconditions {
            uid: uid.map(str::to_owned),
            resource_version: None,
        }),
        ..DeleteParams::orphan()
    };
    api.delete(name, &params).await.map(drop)?;
    tracing::info!(name, "recreating the StatefulSet; its pods keep running");
    let begun = Instant::now();
    while begun.elapsed() < DELETION_TIMEOUT {
        let found = api.get_metadata_opt(name).await?;
        if found.is_none_or(|found| found.metadata.uid.as_deref() != uid) {
            return Ok(true);
        }
        tokio::time::sleep(PAUSE).await;
    }
    Ok(false)
}

/// A dry run under a name that is free: a quota, a policy or a webhook may refuse what exists already.
pub async fn try_to_create(api: &Api<DynamicObject>, name: &str, wanted: &Value) -> kube::Result<()> {
    let mut trial = wanted.clone();
    trial["metadata"]["name"] = name.into();
    let params = PatchParams::apply(FIELD_MANAGER).dry_run();
    api.patch(name, &params, &Patch::Apply(&trial)).await.map(drop)
}

fn has_other_claims(live: &Value, wanted: &Value) -> bool {
    let mut differences = difference(wanted, live).into_iter();
    differences.any(|found| found.pointer.starts_with(CLAIMS))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::apply::held::with_live;
    use serde_json::json;

    /// A StatefulSet as the API server shows it, with its own defaults.
    fn set(replicas: u32, size: &str) -> Value {
        let claim = json!({
            "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "data"},
            "spec": {"resources": {"requests": {"storage": size}}, "volumeMode": "Filesystem"},
            "status": {"phase": "Pending"},
        });
        json!({"metadata": {"name": "demo-x"}, "spec": {"replicas": replicas, "volumeClaimTemplates": [claim]}})
    }

    /// A quota may have no room for the trial.
    #[test]
    fn with_the_claims_it_has_a_stateful_set_is_changed_and_not_replaced() {
        let (live, wanted) = (set(2, "1Gi"), set(3, "5Gi"));
        let rest = with_live(&wanted, &live, CLAIMS);
        assert!(has_other_claims(&live, &wanted) && !has_other_claims(&live, &rest));
        assert_eq!(rest["spec"]["replicas"], 3);
    }

    #[test]
    fn only_other_claims_cost_a_stateful_set_its_life() {
        let claim = json!({"metadata": {"name": "data"}, "spec": {"resources": {"requests": {"storage": "5Gi"}}}});
        let wanted = json!({"spec": {"replicas": 3, "volumeClaimTemplates": [claim]}});
        assert!(!has_other_claims(&set(2, "5120Mi"), &wanted));
        assert!(has_other_claims(&set(3, "1Gi"), &wanted));
        assert!(
            !has_other_claims(&json!({"spec": {}}), &json!({"spec": {"replicas": 3}})),
            "any other object"
        );
    }
}
