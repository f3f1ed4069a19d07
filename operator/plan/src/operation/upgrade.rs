//! Which release a shop is carried out by. After an upgrade or a rollback of the operator one shop after another takes
//! the release over, the smallest audience first, each within its maintenance windows; so a release that fails in one
//! shop reaches none after it. Comes in: the shop, the release it was given last, and the other shops of the installation.
//! Goes out: its release, why that is not the newest one yet, and later whether all of it runs.
//! See docs/decisions/upgrades.md.

use super::maintenance;
use crate::arbiter::{self, Operation, Stage};
use crate::component::workload_status;
use crate::component::{gateway, is_optional, only_watches};
use crate::inputs::Inputs;
use crate::names;
use crate::object::{ComponentId, Object, Plan};
use crate::observed::{Observed, Seen};
use crate::peer::Peer;
use crate::pod;
use crate::shop::{Release, Replicas, ValidatedShop};
use crate::template;
use crate::unreadable;
use jiff::Timestamp;
use k8s_openapi::api::core::v1::Pod;
use shop_api::condition::{NODE_LOST, READY, STALLED};
use shop_api::region::Replication;
use shop_api::spec::{Audience, Observability, Service};
use shop_api::{ShopDeployment, ShopDeploymentSpec, ShopDeploymentStatus};
use std::sync::Arc;

pub fn peer(shop: &ShopDeployment) -> Peer {
    let status = shop.status.as_ref();
    Peer {
        namespace: shop.metadata.namespace.clone().unwrap_or_default(),
        name: shop.metadata.name.clone().unwrap_or_default(),
        users: shop
            .spec
            .audience
            .daily_active_users
            .unwrap_or(Audience::DEFAULT_USERS)
            .0,
        windows: shop.spec.maintenance_windows.clone(),
        version: status.map(|it| it.version.clone()).unwrap_or_default(),
        upgrading_to: status.and_then(|it| it.upgrading_to.clone()),
        unwell_before_upgrade: status.is_some_and(|it| it.unwell_before_upgrade),
        is_readable: unreadable::problem(shop).is_none(),
        has_sold: status.is_some_and(ShopDeploymentStatus::has_sold),
        has_problem: status.is_some_and(|it| !is_well(it)),
        only_lacks_node: status.is_some_and(only_lacks_node),
        blocker: status.and_then(blocking_operation),
    }
}

/// It is read from the status, which reports a cutover only after a plan has given the services the new addresses.
fn blocking_operation(status: &ShopDeploymentStatus) -> Option<Operation> {
    let running = arbiter::in_status(status);
    Operation::of_shop(Stage::Upgrade).blocker(&running).cloned()
}

/// `Err`: nobody knows which one the shop was given last.
pub fn release(shop: &ShopDeployment, inputs: &Inputs, seen: &Observed) -> Result<Release, String> {
    let newest = inputs.release();
    let (accepted, status) = match (&seen.accepted_spec, &shop.status) {
        (Seen::Unknown(why), _) => return Err(format!("the release of this shop is unknown: {why}")),
        (Seen::Known(accepted), Some(status)) => (accepted, status),
        (Seen::Known(_) | Seen::Absent, _) => return Ok(Release::new(newest)),
    };
    let given = accepted.release.as_ref().unwrap_or(&status.version);
    let goes_on = *given == newest || is_broken(status);
    let has_failed = |other: &Arc<Peer>| has_failed(other, &newest);
    let is_needed = restarts_pods(&accepted.spec, &shop.spec)
        && !seen.others.iter().any(has_failed)
        && (blocking_operation(status).is_none() || !is_well(status));
    if goes_on || !status.is_established() || is_needed {
        return Ok(Release::new(newest));
    }
    Ok(match blocker(&peer(shop), &newest, inputs.now, seen) {
        None => Release::new(newest),
        Some(blocker) => Release {
            version: given.clone(),
            upgrade_blocker: Some(blocker),
        },
    })
}

/// A release may size a shop otherwise, and its numbers of pods are for its own templates. So while those wait, the numbers that
/// nobody has written stay as they are.
pub fn keep_pod_counts(shop: &mut ValidatedShop, seen: &Observed) {
    if shop.release.upgrade_blocker.is_none() {
        return;
    }
    let live = |part: &str| {
        let pods = workload_status::replicas(seen, &names::service(&shop.name, part))?;
        u16::try_from(pods).ok().filter(|pods| *pods > 0)
    };
    let keep = |part: &str, replicas: &mut Replicas| {
        let name = Some(names::service(&shop.name, part));
        let autoscaler = seen
            .autoscalers
            .known()
            .and_then(|all| all.iter().find(|it| it.metadata.name == name));
        match (replicas, autoscaler.and_then(|it| it.spec.as_ref()), live(part)) {
            (Replicas::Auto(auto), Some(spec), _) => auto.max = auto.min.max(spec.max_replicas as u16),
            (Replicas::Auto(_), ..) if shop.spec.policies.autoscaling.is_some() => {}
            (replicas, None, Some(pods)) => *replicas = Replicas::Fixed(pods),
            _ => {}
        }
    };
    if shop.spec.gateway.replicas.is_none() && shop.spec.gateway.autoscaling.is_none() {
        keep(gateway::NAME, &mut shop.gateway.replicas);
    }
    for service in &mut shop.services {
        let written = shop.spec.services.get(&service.name).cloned().unwrap_or_default();
        if written.replicas.is_none() && written.autoscaling.is_none() {
            keep(&service.name, &mut service.replicas);
        }
        if written.worker.is_none() {
            keep(&format!("{}-work", service.name), &mut service.worker_replicas);
        }
    }
    for database in &mut shop.datastores.databases {
        if let Some(pods) = live(&format!("{}-{}-pooler", database.name, database.first)) {
            database.pooler.replicas = pods.max(database.pooler.replicas.min(2));
        }
    }
}

/// Whether an edit may.
fn restarts_pods(before: &ShopDeploymentSpec, after: &ShopDeploymentSpec) -> bool {
    without_harmless(before) != without_harmless(after)
}

/// Without the fields that restart no pod that customers need. Whoever needs more pods, a larger volume or another on-call
/// address needs it now, and no new release.
fn without_harmless(spec: &ShopDeploymentSpec) -> ShopDeploymentSpec {
    let mut spec = ShopDeploymentSpec {
        maintenance_windows: Vec::new(),
        deletion_protection: true,
        managed_by: None,
        multi_region: spec
            .multi_region
            .clone()
            .filter(|it| it.replication == Replication::Synchronous || it.has_serving_standby()),
        observability: Observability {
            mode: spec.observability.mode,
            traces: spec.observability.traces.clone(),
            ..Observability::default()
        },
        ..spec.clone()
    };
    spec.clear_live_settings();
    (spec.gateway.replicas, spec.gateway.autoscaling) = (None, None);
    spec.services.retain(|_, service| {
        (service.replicas, service.autoscaling, service.worker) = (None, None, None);
        *service != Service::default()
    });
    spec
}

fn blocker(shop: &Peer, newest: &str, now: Timestamp, seen: &Observed) -> Option<String> {
    if let Some(other) = &shop.blocker {
        return Some(format!("the upgrade to {newest} waits for {other}"));
    }
    if let Some(opens) = maintenance::next_opening(&shop.windows, now) {
        return Some(format!(
            "the upgrade to {newest} waits for the maintenance window of {opens}"
        ));
    }
    let ahead = seen.others.iter().filter(|other| is_ahead(other, shop, newest, now));
    let first = ahead.min_by_key(|&other| (!is_canary(other, newest), place(other)))?;
    Some(format!("the upgrade to {newest} waits for {}", describe(first, newest)))
}

/// In the queue of all shops. Where there is a problem already, an upgrade may never end: those come last.
fn place(shop: &Peer) -> (bool, u64, &str, &str) {
    (shop.has_problem, shop.users, &shop.namespace, &shop.name)
}

/// Whether it is being upgraded, and was well before: what happens to it tells whether the release works.
fn is_canary(shop: &Peer, newest: &str) -> bool {
    shop.upgrading_to.as_deref() == Some(newest) && !shop.unwell_before_upgrade
}

/// Whether the release may be to blame for a problem of this shop. It is not for a lost node.
fn has_failed(shop: &Peer, newest: &str) -> bool {
    is_canary(shop, newest) && shop.has_sold && shop.has_problem && !shop.only_lacks_node
}

fn only_lacks_node(status: &ShopDeploymentStatus) -> bool {
    is_true(status, READY)
        && status
            .condition(STALLED)
            .is_some_and(|stalled| stalled.reason == NODE_LOST)
}

/// Whether an upgrade broke it that has not ended: it needs the next release, or the one before, at once. So does a shop
/// in which nobody can buy, whatever the reason.
fn is_broken(status: &ShopDeploymentStatus) -> bool {
    let is_well = if status.unwell_before_upgrade {
        is_true(status, READY)
    } else {
        is_well(status) || only_lacks_node(status)
    };
    status.upgrading_to.is_some() && !is_well
}

pub fn is_well(status: &ShopDeploymentStatus) -> bool {
    is_true(status, READY) && !is_true(status, STALLED)
}

fn is_true(status: &ShopDeploymentStatus, condition: &str) -> bool {
    status.condition(condition).is_some_and(|found| found.status == "True")
}

/// Whether `shop` has to wait for another one. Nobody waits for one that has never sold, that only waits for a
/// maintenance window, a move or a lost node, or that had a problem before its upgrade, which may never end.
fn is_ahead(other: &Peer, shop: &Peer, newest: &str, now: Timestamp) -> bool {
    if !other.has_sold || !other.is_readable {
        return false;
    }
    let is_open = maintenance::next_opening(&other.windows, now).is_none() && other.blocker.is_none();
    if is_canary(other, newest) {
        return has_failed(other, newest) || (is_open && !other.only_lacks_node);
    }
    let given = other.upgrading_to.as_ref().unwrap_or(&other.version);
    is_open && given != newest && place(other) < place(shop)
}

/// Which shop it is, and how far it has come.
fn describe(shop: &Peer, newest: &str) -> String {
    let Peer { name, namespace, .. } = shop;
    let state = if has_failed(shop, newest) {
        format!(
            "has a problem: see kubectl describe shop {name} -n {namespace}. Edits that restart pods also wait until \
             the problem is fixed or you run helm rollback"
        )
    } else if shop.has_problem {
        format!("has a problem: see kubectl describe shop {name} -n {namespace}")
    } else if is_canary(shop, newest) {
        "is in progress".to_owned()
    } else {
        "comes first".to_owned()
    };
    format!("shop {namespace}/{name}, whose upgrade from {} {state}", shop.version)
}

/// Whether every pod comes from the release's templates, and an order has passed since all of them are ready. Custom
/// services do not count: a release does not bring them. Nor does what only watches the shop.
pub fn is_finished(shop: &ValidatedShop, plan: &Plan, seen: &Observed) -> bool {
    let order = seen.synthetic_order.known().filter(|order| order.succeeded);
    let tested: Option<Timestamp> = order.and_then(|order| order.at.parse().ok());
    // A region that is not active takes no orders, so its pods only have to be ready.
    let Some(tested) = shop.is_inactive_region().then_some(shop.now).or(tested) else {
        return false;
    };
    let counts = |id: &ComponentId| {
        let mut custom = shop.services.iter().filter(|service| service.built_in.is_none());
        let is_stopped = super::region::stops(shop, id);
        !only_watches(&id.0)
            && !is_stopped
            && !custom.any(|service| id.0.strip_prefix("service/") == Some(service.name.as_str()))
    };
    let mut health = plan.health.iter().filter(|(id, _)| counts(id));
    let mut objects = plan.objects.iter().filter(|object| counts(&object.component));
    health.all(|(id, health)| (health.serves() || is_optional(&id.0)) && health.ready >= health.wanted)
        && objects.all(|object| !has_pods(object) || is_tested(object, tested, seen))
}

fn has_pods(object: &Object) -> bool {
    matches!(object.kind(), "StatefulSet" | "Deployment")
}

/// Whether all pods of a workload come from its planned template, and were ready at that moment.
fn is_tested(workload: &Object, at: Timestamp, seen: &Observed) -> bool {
    let Some(body) = workload.applied() else { return false };
    let planned = template::digest(&body["spec"]["template"]);
    let is_new = |pod: &Pod| template::annotation(&pod.metadata, names::TEMPLATE_ANNOTATION) == planned;
    let was_ready = |pod: &Pod| ready_since(pod).is_some_and(|since| since < at);
    let found = pod::of_workload(seen, body);
    let pods = found.known();
    pods.is_some_and(|pods| {
        pods.iter()
            .all(|pod| pod::is_stranded(pod) || (is_new(pod) && was_ready(pod)))
    })
}

fn ready_since(pod: &Pod) -> Option<Timestamp> {
    let mut conditions = pod.status.as_ref()?.conditions.iter().flatten();
    let ready = conditions.find(|condition| condition.type_ == "Ready" && condition.status == "True")?;
    Some(ready.last_transition_time.as_ref()?.0)
}

#[cfg(test)]
mod tests;
