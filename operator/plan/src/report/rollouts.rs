//! Whether a Deployment still has pods that do not match the plan. The synthetic order cannot tell, because outdated pods
//! serve it too.

use super::serves;
use crate::component::workload_status::{deployment, is_given_up, only_rolls_out};
use crate::names::TEMPLATE_ANNOTATION;
use crate::object::{Object, Plan};
use crate::observed::Observed;
use crate::{pod, template};
use k8s_openapi::api::apps::v1::Deployment;
use kube::ResourceExt;

/// Describes the first rollout that has exceeded its deadline, except those of the observability stack.
pub fn failed(seen: &Observed) -> Option<String> {
    let mut deployments = seen.deployments.known()?.iter();
    let found = deployments.find(|it| serves(&it.metadata) && has_failed(it))?;
    Some(format!("{}: its new pods do not become ready", found.name_any()))
}

/// A status that is older than the spec may describe the previous template.
fn has_failed(deployment: &Deployment) -> bool {
    let status = deployment.status.as_ref();
    status.is_some_and(|it| is_given_up(it) && it.observed_generation == deployment.metadata.generation)
}

/// Describes the first rollout that is in progress.
pub fn unfinished(plan: &Plan, seen: &Observed) -> Option<String> {
    // The health also covers `kubectl rollout restart`, which keeps the digest of the template.
    let counted = plan.health.values().find(|it| only_rolls_out(it));
    counted.map(|it| it.message.clone()).or_else(|| {
        let mut deployments = plan.objects.iter().filter(|it| it.kind() == "Deployment");
        let outdated = deployments.find(|it| is_outdated(it, plan, seen) == Some(true))?;
        Some(format!("{}: its pods are being replaced", outdated.name()))
    })
}

/// Compares digests, because the status of a Deployment shows a rollout only some time after the template was applied.
fn is_outdated(object: &Object, plan: &Plan, seen: &Observed) -> Option<bool> {
    let planned = object.applied()?;
    let found = deployment(seen, object.name())?;
    let live = &found.spec.as_ref()?.template;
    let is_held = plan.held_field(object).is_some();
    if !is_held && !template::is_live(live, template::digest(&planned["spec"]["template"])) {
        return Some(true);
    }
    if has_failed(found) {
        return Some(false);
    }
    let pods = pod::of_workload(seen, planned);
    let mut staying = pods.known()?.iter().filter(|it| !pod::is_terminating(it));
    Some(staying.any(|it| !template::is_live(live, template::annotation(&it.metadata, TEMPLATE_ANNOTATION))))
}
