//! A preflight pod is smaller and plainer than the pod it stands for, and a LimitRange or a policy may refuse only that one.
//! So before it is created, the API server is asked whether it would admit the real one. Writes nothing.
//! See docs/decisions/rolling-restarts.md.

use super::object::api;
use super::{Applier, ApplyError, refused};
use crate::context::FIELD_MANAGER;
use crate::kinds::index_of;
use kube::api::{Patch, PatchParams};
use serde_json::{Value, json};
use shop_plan::names;
use shop_plan::object::{Object, Plan};
use shop_plan::volume::{CLAIM, claim_of};

/// `Ok` also for any other object than a preflight pod that has yet to be created.
pub async fn try_real_pod(applier: &Applier<'_>, plan: &Plan, object: &Object) -> Result<(), ApplyError> {
    let (Some(kind), Some(preflight)) = (index_of("Pod").filter(|_| object.kind() == "Pod"), object.applied()) else {
        return Ok(());
    };
    let name = preflight["metadata"]["labels"][names::NAME]
        .as_str()
        .unwrap_or_default();
    let is_it = |set: &&Object| (set.kind(), set.name()) == ("StatefulSet", name);
    let is_new = applier.context.cache.entry(applier.key, kind, object.name()).is_none();
    let Some(set) = plan
        .objects
        .iter()
        .find(is_it)
        .and_then(Object::applied)
        .filter(|_| is_new)
    else {
        return Ok(());
    };
    let trial = format!("{name}-trial");
    let (params, pod) = (PatchParams::apply(FIELD_MANAGER).dry_run(), pod_of(set, &trial));
    match api(applier, kind).patch(&trial, &params, &Patch::Apply(pod)).await {
        // The old pod will make room; whether that is enough is shown by the preflight pod.
        Err(error) if !error.to_string().contains("exceeded quota") => {
            Err(refused(&object.component, "new pod of StatefulSet", name, &error))
        }
        _ => Ok(()),
    }
}

/// As the StatefulSet would make it.
fn pod_of(set: &Value, name: &str) -> Value {
    let mut pod = set["spec"]["template"].clone();
    (pod["apiVersion"], pod["kind"], pod["metadata"]["name"]) = (json!("v1"), json!("Pod"), json!(name));
    let claim = json!({"name": CLAIM, "persistentVolumeClaim": {"claimName": claim_of(name)}});
    let others = pod["spec"]["volumes"].as_array().cloned().unwrap_or_default();
    pod["spec"]["volumes"] = others.into_iter().chain([claim]).collect();
    pod
}
