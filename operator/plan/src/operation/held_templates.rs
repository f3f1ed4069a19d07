//! Which pod templates are live. A StatefulSet's new template takes effect when `rollout` says so, and all templates of a
//! new release when `upgrade` does. Until then the live one stays, with the files it reads, so that a pod that is
//! restarted, evicted or deleted comes back as it was. Comes in: the planned objects and what was seen. Goes out: the
//! fields that stay as they are.
//! See docs/decisions/rolling-restarts.md.

use crate::certificates;
use crate::component::gateway;
use crate::names;
use crate::object::{FORMER_KEYS, Held, Object, Plan};
use crate::observed::{Observed, Seen};
use crate::pod;
use crate::shop::ValidatedShop;
use crate::template::{annotation, digest, is_live, live};
use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::core::v1::PodTemplateSpec;
use serde_json::Value;

/// Of StatefulSets, and of Deployments only while an upgrade waits, unless it may bring the image that their pods lack.
/// `goes_live`: the StatefulSet whose planned template takes effect with this plan.
pub fn held(shop: &ValidatedShop, objects: &[&Object], seen: &Observed, goes_live: Option<&str>) -> Vec<Held> {
    let waits = shop.release.upgrade_blocker.is_some();
    let holds = |object: &&Object| match object.kind() {
        // With the files of its time as the active region, an empty member would create a database instead of cloning one.
        "StatefulSet" => !super::region::rebuilds(shop, &object.component),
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
        let files = if stays || is_running_gateway() {
            "/data"
        } else if reads_former_files(workload, planned, seen) {
            FORMER_KEYS
        } else {
            continue;
        };
        held.extend(stays.then(|| field(workload, "/spec/template")));
        let read = |object: &&Object| object.kind() == "ConfigMap" && mounts(planned, object.name());
        held.extend(objects.iter().copied().filter(read).map(|it| field(it, files)));
    }
    held
}

/// Of a suspended StatefulSet: the pods that will start with its former template, and then restart.
pub fn restarts_after_resuming(plan: &Plan, set: &Object) -> u32 {
    let planned = set.applied().filter(|_| plan.held_field(set).is_some());
    let noted = planned.and_then(|it| it["metadata"]["annotations"][names::REPLICAS_ANNOTATION].as_str());
    noted.and_then(|pods| pods.parse().ok()).unwrap_or_default()
}

/// Whether a pod of the StatefulSet may need files that only an earlier release put into its ConfigMaps.
fn reads_former_files(set: &Object, planned: &Value, seen: &Observed) -> bool {
    let Some(wanted) = planned["metadata"]["annotations"][names::FILES_ANNOTATION].as_str() else {
        return false;
    };
    let template = live(seen, set.name()).and_then(|live| live.metadata.as_ref());
    let pods = pod::of_stateful_set(seen, set.name());
    let mut all = pods.iter().map(|pod| &pod.metadata).chain(template);
    matches!(seen.pods, Seen::Unknown(_)) || all.any(|meta| annotation(meta, names::FILES_ANNOTATION) != Some(wanted))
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
