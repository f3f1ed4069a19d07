//! How a set of pods does, read once for every component. Comes in: what was seen. Goes out: counts and the first thing
//! that is wrong, in words that name the object. Must not decide what a component makes of it.

use crate::health::{Health, State};
use crate::names;
use crate::observed::{Observed, Seen};
use crate::pod;
use crate::shop::{Replicas, ValidatedShop};
use crate::volume::claim_of;
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::apps::v1::{Deployment, DeploymentStatus, StatefulSet};
use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Pod};

/// The pods of one workload.
pub struct WorkloadStatus<'a> {
    pub pods: Vec<&'a Pod>,
    pub ready: u32,
    /// The first thing waiting does not cure.
    pub problem: Option<String>,
}

impl<'a> WorkloadStatus<'a> {
    /// `Err` says why the pods could not be looked at.
    pub fn of(seen: &'a Observed, component: &str, name: &str) -> Result<Self, String> {
        let pods = match pod::pods_of(seen, component, name) {
            Seen::Known(pods) => pods,
            Seen::Absent => Vec::new(),
            Seen::Unknown(why) => return Err(why),
        };
        let ready = pods.iter().filter(|pod| pod::is_ready(pod)).count();
        let refused = || pod::refusal::of(seen, component, name);
        let stuck = || {
            let staying = pods.iter().filter(|pod| !pod::is_terminating(pod));
            staying.copied().find_map(pod::problem_of)
        };
        let lost = || pods.iter().copied().find_map(pod::lost_node);
        Ok(Self {
            ready: u32::try_from(ready).unwrap_or(u32::MAX),
            problem: pending_claim(seen, &pods).or_else(stuck).or_else(lost).or_else(refused),
            pods,
        })
    }
}

/// A claim that waits because the cluster has no default storage class: the one thing a pod's own message hides.
fn pending_claim(seen: &Observed, pods: &[&Pod]) -> Option<String> {
    let claims = seen.claims.known()?;
    pods.iter().find_map(|pod| {
        let name = claim_of(pod::name(pod));
        let claim = claims
            .iter()
            .find(|claim| claim.metadata.name.as_deref() == Some(&name))?;
        (is_pending(claim) && class_of(claim).is_none()).then(|| {
            format!(
                "pod {}: PersistentVolumeClaim {name} is Pending: no default StorageClass; name one in \
                 storage.className or mark one as default",
                pod::name(pod)
            )
        })
    })
}

fn is_pending(claim: &PersistentVolumeClaim) -> bool {
    claim.status.as_ref().and_then(|status| status.phase.as_deref()) == Some("Pending")
}

fn class_of(claim: &PersistentVolumeClaim) -> Option<&str> {
    let class = claim.spec.as_ref()?.storage_class_name.as_deref();
    class.filter(|class| !class.is_empty())
}

/// How many pods a StatefulSet has, or would have if the shop were not suspended; `None` when there is none. While one
/// is being replaced, the pods that run on tell.
pub fn existing_replicas(seen: &Observed, name: &str) -> Option<u32> {
    let is_it = |set: &&StatefulSet| set.metadata.name.as_deref() == Some(name);
    let Some(set) = seen.stateful_sets.known()?.iter().find(is_it) else {
        let pods = pod::of_stateful_set(seen, name);
        let (_, last) = pod::ordinal(pod::name(pods.last()?))?;
        return Some(last + 1);
    };
    let runs = set.spec.as_ref()?.replicas.and_then(|count| u32::try_from(count).ok());
    let annotations = set.metadata.annotations.as_ref();
    let noted = annotations.and_then(|all| all.get(names::REPLICAS_ANNOTATION)?.parse().ok());
    runs.max(noted)
}

pub fn deployment<'a>(seen: &'a Observed, name: &str) -> Option<&'a Deployment> {
    let is_it = |found: &&Deployment| found.metadata.name.as_deref() == Some(name);
    seen.deployments.known()?.iter().find(is_it)
}

/// Of a Deployment, whoever has set them.
pub fn replicas(seen: &Observed, name: &str) -> Option<i32> {
    deployment(seen, name)?.spec.as_ref()?.replicas
}

/// How many pods should be ready now. Those that an autoscaler has just added are not missed yet.
pub fn wanted(shop: &ValidatedShop, seen: &Observed, component: &str, name: &str, replicas: &Replicas) -> u32 {
    let least = u32::from(replicas.min());
    let live = self::replicas(seen, &names::service(&shop.name, name));
    let (Some(asked), Replicas::Auto(_) | Replicas::External { .. }) = (live, replicas) else {
        return least;
    };
    let pods = pod::pods_of(seen, component, name);
    let staying = pods
        .known()
        .into_iter()
        .flatten()
        .filter(|pod| !pod::is_terminating(pod));
    let due = staying
        .filter(|pod| pod::is_ready(pod) || !is_young(pod, shop.now))
        .count() as u32;
    due.max(least).min(asked.unsigned_abs()).max(1)
}

fn is_young(pod: &Pod, now: Timestamp) -> bool {
    expected_at(pod).is_some_and(|expected| now < expected)
}

/// The time from which a pod that an autoscaler has added counts as missing if it is not ready.
fn expected_at(pod: &Pod) -> Option<Timestamp> {
    let made = pod.metadata.creation_timestamp.as_ref()?;
    made.0.checked_add(SignedDuration::from_mins(2)).ok()
}

/// The times at which [`wanted`] can change.
pub fn deadlines(seen: &Observed) -> Vec<Timestamp> {
    let pods = seen.pods.known().into_iter().flatten();
    pods.filter(|pod| !pod::is_ready(pod)).filter_map(expected_at).collect()
}

/// Which they do once every datastore has served.
pub fn services_exist(seen: &Observed) -> bool {
    let is_service = |found: &Deployment| {
        let labels = found.metadata.labels.as_ref();
        labels.is_some_and(|all| all.get(names::COMPONENT).is_some_and(|is| is == super::service::NAME))
    };
    seen.deployments.known().is_none_or(|all| all.iter().any(is_service))
}

/// Ends the message of a part that has all its pods ready, and nothing wrong but former pods among them.
pub const ROLLS_OUT: &str = "pods are replaced so far";

pub fn only_rolls_out(health: &Health) -> bool {
    health.message.ends_with(ROLLS_OUT)
}

/// By Kubernetes, after the Deployment's `progressDeadlineSeconds`.
pub fn is_given_up(status: &DeploymentStatus) -> bool {
    let mut conditions = status.conditions.iter().flatten();
    conditions.any(|it| it.reason.as_deref() == Some("ProgressDeadlineExceeded"))
}

/// The health of pods that hold no data: any ready one serves.
pub fn stateless(seen: &Observed, component: &str, name: &str, object: &str, wanted: u32) -> Health {
    let WorkloadStatus { pods, ready, problem } = match WorkloadStatus::of(seen, component, name) {
        Ok(status) => status,
        Err(why) => return Health::unknown(format!("{object}: {why}")),
    };
    let health = |state, message| Health::new(state, message, ready, wanted);
    let counted = || format!("{object}: {ready} of {wanted} pods are ready");
    if let Some(problem) = problem {
        // Pods that were ready once and are not any more did not just start.
        let state = if ready == 0 {
            State::Unavailable
        } else {
            State::Degraded
        };
        return health(state, problem);
    }
    if ready == 0 {
        return health(State::Progressing, counted());
    }
    if ready < wanted {
        return health(State::Degraded, counted());
    }
    let status = deployment(seen, object).and_then(|found| found.status.as_ref());
    if status.is_some_and(is_given_up) && pods.len() as u64 > u64::from(ready) {
        let message = format!("{object}: its new pods do not become ready, so the old pods keep running");
        return health(State::Degraded, message);
    }
    match status.and_then(|status| replaced(status, pods.len(), wanted)) {
        Some(replaced) => health(State::Degraded, format!("{object}: {replaced} of {wanted} {ROLLS_OUT}")),
        None => health(State::Ready, String::new()),
    }
}

/// How many pods a rollout has replaced, or `None` if it has ended. Kubernetes counts a new pod as updated before it is
/// ready, so the last one has replaced nothing for as long as an old pod remains.
fn replaced(status: &DeploymentStatus, pods: usize, wanted: u32) -> Option<u32> {
    let [all, updated] = [status.replicas, status.updated_replicas].map(|count| count.map(i32::unsigned_abs));
    let old = all.unwrap_or(0).saturating_sub(updated.unwrap_or(0));
    match updated {
        _ if old > 0 => Some(wanted.saturating_sub(old)),
        Some(updated) if updated < wanted && pods > updated as usize => Some(updated),
        Some(_) | None => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rollout_lasts_until_the_last_old_pod_is_gone() {
        // Kubernetes omits a count of zero.
        for (replicas, updated_replicas, wanted, expected) in [
            (1, None, 1, Some(0)),
            (2, Some(1), 1, Some(0)),
            (1, Some(1), 1, None),
            (3, Some(2), 2, Some(1)),
            (3, Some(3), 2, None),
        ] {
            let status = DeploymentStatus {
                replicas: Some(replicas),
                updated_replicas,
                ..DeploymentStatus::default()
            };
            assert_eq!(replaced(&status, replicas as usize, wanted), expected, "{status:?}");
        }
    }
}
