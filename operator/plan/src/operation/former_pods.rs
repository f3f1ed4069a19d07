//! A shop that is deleted and created again finds its former pods still terminating. Kubernetes cannot create pods of the
//! same names and tries again less and less often, up to minutes apart, so a StatefulSet waits until the first has gone.
//! Not until all have: one on a lost node may stay for hours.

use crate::contract::ComponentPlan;
use crate::health::Health;
use crate::object::{ComponentId, Object, Waiting};
use crate::observed::Observed;
use crate::pod;
use k8s_openapi::api::core::v1::Pod;

/// Leaves out the StatefulSets that have to wait, and says so. Returns them.
pub fn wait_for(id: &ComponentId, part: &mut ComponentPlan, health: &mut Health, seen: &Observed) -> Vec<Object> {
    let Some(reason) = part.objects.iter().find_map(|object| blocker(object, seen)) else {
        return Vec::new();
    };
    part.rollouts.clear();
    part.incomplete = true;
    health.message.clone_from(&reason);
    part.waiting.push(Waiting {
        component: id.clone(),
        reason,
    });
    part.objects
        .extract_if(.., |object| blocker(object, seen).is_some())
        .collect()
}

fn blocker(object: &Object, seen: &Observed) -> Option<String> {
    let sets = seen.stateful_sets.known()?;
    let exists = || {
        sets.iter()
            .any(|set| set.metadata.name.as_deref() == Some(object.name()))
    };
    if object.kind() != "StatefulSet" || exists() {
        return None;
    }
    let wanted = object.applied()?["spec"]["replicas"].as_u64()?;
    let needs_its_name =
        |found: &Pod| pod::ordinal(pod::name(found)).is_some_and(|(_, ordinal)| u64::from(ordinal) < wanted);
    let former: Vec<&Pod> = pod::of_stateful_set(seen, object.name())
        .into_iter()
        .filter(|found| needs_its_name(found) && (pod::is_terminating(found) || has_owner(found)))
        .collect();
    let first = former.first()?;
    let all_are_there = former.len() as u64 >= wanted;
    all_are_there.then(|| format!("waits until the old pod {} has terminated", pod::name(first)))
}

/// Its StatefulSet is gone, so it will be deleted. One that was left on purpose has no owner and is adopted.
fn has_owner(pod: &Pod) -> bool {
    let mut owners = pod.metadata.owner_references.iter().flatten();
    owners.any(|owner| owner.controller == Some(true))
}
