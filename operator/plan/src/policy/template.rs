//! Which pod templates are live. A StatefulSet's new template takes effect when `rollout` says so, and all templates of a
//! new release when `upgrade` does. Until then the live one stays, with the files it reads, so that a pod that is
//! restarted, evicted or deleted comes back as it was. Comes in: the planned objects and what was seen. Goes out: the
//! fields that stay as they are.
//! See docs/decisions/rolling-restarts.md.

use super::certificates;
use crate::component::gateway;
use crate::names;
use crate::object::{Held, Object, Plan};
use crate::observed::{Observed, Seen};
use crate::pod;
use crate::shop::ValidatedShop;
use k8s_openapi::api::apps::v1::{Deployment, StatefulSet};
use k8s_openapi::api::core::v1::PodTemplateSpec;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use serde_json::Value;

/// What a StatefulSet makes its pods from now; `None` while it does not exist.
pub fn live<'a>(seen: &'a Observed, stateful_set: &str) -> Option<&'a PodTemplateSpec> {
    let is_it = |set: &&StatefulSet| set.metadata.name.as_deref() == Some(stateful_set);
    let set = seen.stateful_sets.known()?.iter().find(is_it)?;
    Some(&set.spec.as_ref()?.template)
}

pub fn annotation<'a>(meta: &'a ObjectMeta, key: &str) -> Option<&'a str> {
    Some(meta.annotations.as_ref()?.get(key)?)
}

/// The digest of a planned template.
pub fn digest(template: &Value) -> Option<&str> {
    template["metadata"]["annotations"][names::TEMPLATE_ANNOTATION].as_str()
}

/// Whether pods are made from the template with this digest.
pub fn is_live(live: &PodTemplateSpec, digest: Option<&str>) -> bool {
    let meta = live.metadata.as_ref();
    meta.and_then(|meta| annotation(meta, names::TEMPLATE_ANNOTATION)) == digest
}

/// Of StatefulSets, and of Deployments only while an upgrade waits, unless it may bring the image that their pods lack.
/// `goes_live`: the StatefulSet whose planned template takes effect with this plan.
pub fn held(shop: &ValidatedShop, objects: &[&Object], seen: &Observed, goes_live: Option<&str>) -> Vec<Held> {
    let waits = shop.release.upgrade_blocker.is_some();
    let holds = |object: &&Object| match object.kind() {
        "StatefulSet" => true,
        "Deployment" => waits && !lacks_image(object, seen),
        _ => false,
    };
    let mut held = Vec::new();
    for workload in objects.iter().copied().filter(holds) {
        let Some(planned) = workload.applied().map(|body| &body["spec"]["template"]) else {
            continue;
        };
        let stays = goes_live != Some(workload.name()) && stays(workload, planned, seen);
        // The gateway would take new files while it runs.
        let is_running_gateway = || {
            let live = live_of_deployment(seen, workload.name());
            workload.component.0 == gateway::NAME && live.is_some_and(|live| is_live(live, digest(planned)))
        };
        if !stays && !is_running_gateway() {
            continue;
        }
        held.extend(stays.then(|| field(workload, "/spec/template")));
        let read = |object: &&Object| object.kind() == "ConfigMap" && mounts(planned, object.name());
        held.extend(objects.iter().copied().filter(read).map(|files| field(files, "/data")));
    }
    held
}

/// Of a suspended StatefulSet: the pods that will start with its former template, and then restart.
pub fn restarts_after_resuming(plan: &Plan, set: &Object) -> u32 {
    let planned = set.applied().filter(|_| plan.held_field(set).is_some());
    let noted = planned.and_then(|it| it["metadata"]["annotations"][names::REPLICAS_ANNOTATION].as_str());
    noted.and_then(|pods| pods.parse().ok()).unwrap_or_default()
}

fn lacks_image(workload: &Object, seen: &Observed) -> bool {
    let Some(body) = workload.applied() else { return false };
    let pods = pod::of_workload(seen, body);
    pods.known().is_some_and(|pods| pod::all_lack_image(pods))
}

/// What cannot be looked at may be there, and what was deleted comes back as it was.
fn stays(workload: &Object, planned: &Value, seen: &Observed) -> bool {
    let (unknown, live) = if workload.kind() == "Deployment" {
        let unknown = matches!(seen.deployments, Seen::Unknown(_));
        (unknown, live_of_deployment(seen, workload.name()))
    } else {
        let unknown = matches!(seen.stateful_sets, Seen::Unknown(_));
        (unknown, live(seen, workload.name()))
    };
    let comes_back = || seen.held_before.contains(workload.name());
    // That changes only while nothing runs, and in all parts at once: they could not talk to each other otherwise.
    let speaks_alike =
        |live| certificates::has_tls(live) == planned["metadata"]["labels"][names::TLS_LABEL].is_string();
    unknown || live.map_or_else(comes_back, |live| !is_live(live, digest(planned)) && speaks_alike(live))
}

fn live_of_deployment<'a>(seen: &'a Observed, name: &str) -> Option<&'a PodTemplateSpec> {
    let is_it = |found: &&Deployment| found.metadata.name.as_deref() == Some(name);
    let found = seen.deployments.known()?.iter().find(is_it)?;
    Some(&found.spec.as_ref()?.template)
}

fn mounts(template: &Value, config_map: &str) -> bool {
    let mut volumes = template["spec"]["volumes"].as_array().into_iter().flatten();
    volumes.any(|volume| volume["configMap"]["name"] == config_map)
}

fn field(object: &Object, field: &str) -> Held {
    Held {
        kind: object.kind().into(),
        name: object.name().into(),
        field: field.into(),
    }
}
