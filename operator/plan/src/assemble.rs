//! The table of contents of the operator: every component's plan, joined and finished the same way.
//! Adds what no component should have to think of: owner, annotations, digests, isolation, suspension, restarts, the synthetic order.

use crate::capacity::{self, Capacity};
use crate::component;
use crate::component::postgres::{backup, moves};
use crate::contract::{Component, ComponentPlan, PlanError};
use crate::digest::digest_of_json;
use crate::health::{Health, State};
use crate::names;
use crate::object::{Body, ComponentId, Object, Plan, Waiting, Wave};
use crate::observed::{Observed, Seen};
use crate::operation::{Operation, Stage};
use crate::policy::{
    autoscale, certificates, former_pods, isolation, lost_volume, migrate_from_single_process, passwords, rollout,
    synthetic_order, template, volumes,
};
use crate::shop::{Release, ValidatedShop};
use crate::task::Task;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// Everything a shop needs now.
pub fn plan(shop: &ValidatedShop, seen: &Observed) -> Result<Plan, PlanError> {
    plan_with(&component::all(shop), shop, seen)
}

/// The same with chosen components, for their tests.
pub fn plan_with(components: &[Box<dyn Component>], shop: &ValidatedShop, seen: &Observed) -> Result<Plan, PlanError> {
    let mut health = healths(components, shop, seen);
    let (mut plan, mut parts) = (Plan::default(), Vec::new());
    let mut turns = Turns {
        first: BTreeMap::new(),
        disruption: shop.member_away.clone(),
    };
    let at_any_time = ValidatedShop {
        next_window: None,
        release: Release::new(shop.release.version.clone()),
        ..shop.clone()
    };
    for component in components {
        let id = component.id();
        let only_watches = component::only_watches(&id.0);
        let shop = if only_watches { &at_any_time } else { shop };
        let mut part = component.plan(shop, seen)?;
        capacity::part::add(&mut parts, shop, &part.objects, seen);
        let policies = isolation::policies(shop, &part.objects, &component.listeners(shop));
        part.objects.extend(policies);
        part.objects.iter_mut().for_each(|object| add_metadata(object, shop));
        let mut left_out = Vec::new();
        if let Some(health) = health.get_mut(&id) {
            volumes::plan(&id, &mut part, health, shop.suspend, seen);
            part.tasks
                .extend(lost_volume::replace(&id, &part.rollouts, health, seen));
            left_out = former_pods::wait_for(&id, &mut part, health, seen);
        }
        let is_stopped = shop.suspend || backup::in_place::stops(shop, &id, seen);
        if !is_stopped {
            plan.autoscaling
                .extend(autoscale::plan(shop, &mut part.objects, &health, seen));
        }
        let mut goes_live = None;
        if is_stopped {
            suspend(&id, &mut part, seen);
        } else if let Some(need) = first_unserved(component.as_ref(), &health)?
            && !has_run(&id, seen)
        {
            defer_start(&mut part, &id, &need.0);
        } else if only_watches && !shop.has_sold && !has_run(&id, seen) {
            defer_start(&mut part, &id, "the first synthetic order");
        } else {
            goes_live = plan_rollout(&part, &id, &mut turns, shop, seen, &mut plan);
        }
        let objects = Vec::from_iter(part.objects.iter().chain(&left_out));
        let held = template::held(shop, &objects, seen, goes_live.as_deref());
        plan.held.extend(held);
        plan.objects.append(&mut part.objects);
        plan.tasks.append(&mut part.tasks);
        plan.waiting.append(&mut part.waiting);
        plan.keep.extend(part.incomplete.then_some(id));
    }
    if anything_unknown(seen) || shop.release.upgrade_blocker.is_some() {
        // Also those that a newer release no longer has.
        let ids = components.iter().map(|component| component.id());
        plan.keep = ids.chain(running(seen)).collect();
    }
    plan.certificates = certificates::plan(shop, components, seen);
    migrate_from_single_process::migrate_services(shop, seen, &health, &mut plan);
    plan.health = health;
    plan.knows_autoscalers = seen.autoscalers.known().is_some();
    plan.capacity = Capacity::of(shop, parts, seen);
    passwords::plan(shop, seen, &mut plan);
    plan.tasks
        .extend(synthetic_order::plan_synthetic_order(shop, &plan.health));
    plan.tasks.extend(backup::restore_point(shop, seen));
    backup::in_place::plan(shop, seen, &mut plan);
    moves::plan(shop, seen, &mut plan);
    plan.objects
        .sort_by(|a, b| (a.wave, a.kind(), a.name()).cmp(&(b.wave, b.kind(), b.name())));
    Ok(plan)
}

fn healths(components: &[Box<dyn Component>], shop: &ValidatedShop, seen: &Observed) -> BTreeMap<ComponentId, Health> {
    let of = |component: &dyn Component| {
        let mut health = component.health(shop, seen);
        if shop.suspend {
            // What still runs is counted: it is on its way out.
            health = Health::new(State::Suspended, "suspended; the data is kept", health.ready, 0);
        }
        (component.id(), health)
    };
    components.iter().map(|component| of(component.as_ref())).collect()
}

/// The first need that does not serve yet.
fn first_unserved(
    component: &dyn Component,
    health: &BTreeMap<ComponentId, Health>,
) -> Result<Option<ComponentId>, PlanError> {
    for need in component.needs() {
        match health.get(&need) {
            Some(health) if health.serves() => {}
            Some(_) => return Ok(Some(need)),
            None => {
                let reason = format!("needs {need}, which is not a component of this shop");
                return Err(PlanError {
                    component: component.id(),
                    reason,
                });
            }
        }
    }
    Ok(None)
}

fn is_unknown(seen: &Observed) -> bool {
    matches!(seen.stateful_sets, Seen::Unknown(_)) || matches!(seen.deployments, Seen::Unknown(_))
}

/// A component may leave out an object it cannot decide about: nothing is pruned then.
fn anything_unknown(seen: &Observed) -> bool {
    is_unknown(seen)
        || matches!(seen.autoscalers, Seen::Unknown(_))
        || matches!(seen.pods, Seen::Unknown(_))
        || matches!(seen.claims, Seen::Unknown(_))
        || matches!(seen.passwords, Seen::Unknown(_))
        || matches!(seen.certificates, Seen::Unknown(_))
        || matches!(seen.shard_map, Seen::Unknown(_))
}

/// Whether a workload of this component exists. What is unknown may exist.
fn has_run(id: &ComponentId, seen: &Observed) -> bool {
    is_unknown(seen) || running(seen).any(|found| found == *id)
}

/// The component of each workload that exists.
fn running(seen: &Observed) -> impl Iterator<Item = ComponentId> {
    let sets = seen.stateful_sets.known().into_iter().flatten();
    let deployments = seen.deployments.known().into_iter().flatten();
    let workloads = sets
        .map(|set| &set.metadata)
        .chain(deployments.map(|one| &one.metadata));
    workloads.filter_map(|meta| template::annotation(meta, names::COMPONENT_ANNOTATION).map(ComponentId::from))
}

/// Before its needs serve, a new component's pods would only fail and back off.
fn defer_start(part: &mut ComponentPlan, id: &ComponentId, need: &str) {
    part.objects
        .retain(|object| matches!(object.wave, Wave::Prerequisites | Wave::Network));
    part.waiting = vec![Waiting {
        component: id.clone(),
        reason: format!("waits for {need}"),
    }];
    part.incomplete = true;
}

/// What the components that are planned later have to wait for.
struct Turns {
    /// Per engine. Its databases have nearly the same template: the first goes through with it before the next begins.
    first: BTreeMap<String, ComponentId>,
    /// One at a time in a shop.
    disruption: Option<String>,
}

/// Returns the StatefulSet whose new template takes effect now.
fn plan_rollout(
    part: &ComponentPlan,
    id: &ComponentId,
    turns: &mut Turns,
    shop: &ValidatedShop,
    seen: &Observed,
    plan: &mut Plan,
) -> Option<String> {
    let engine = id.0.split('/').next().unwrap_or_default().to_owned();
    let serves = !component::only_watches(&id.0);
    let database = shop.datastores.databases.iter().find(|it| it.component() == *id);
    let blocker = database.and_then(|it| shop.blocker_of(&Operation::of_database(Stage::Restart, &it.name)));
    let turn = rollout::Turn {
        blocker: blocker.as_ref(),
        before: turns.first.get(&engine),
        disruption: turns.disruption.as_deref().filter(|_| serves),
    };
    let step = rollout::next_step(shop, &part.rollouts, &part.objects, turn, seen);
    if step.unfinished && serves {
        turns.first.entry(engine).or_insert_with(|| id.clone());
    }
    // One that is refused again and again does not keep its turn.
    let mut promising = step
        .tasks
        .iter()
        .filter(|task| serves && seen.failure_of(task).is_none());
    if let Some(disruption) = promising.find_map(Task::disruption) {
        turns.disruption.get_or_insert(disruption.description);
    }
    if step.is_restart_due {
        let doing = || step.tasks.iter().find_map(|it| Some(it.disruption()?.description));
        let message = step.waiting.clone().or_else(doing).unwrap_or_default();
        plan.restarts.insert(id.clone(), message);
    }
    plan.tasks.extend(step.tasks);
    for mut object in step.objects {
        add_metadata(&mut object, shop);
        plan.objects.push(object);
    }
    plan.waiting.extend(step.waiting.map(|reason| Waiting {
        component: id.clone(),
        reason,
    }));
    step.goes_live
}

/// Pods go, everything else stays. Pods whose data would go with them stay, too.
fn suspend(id: &ComponentId, part: &mut ComponentPlan, seen: &Observed) {
    part.tasks.clear();
    part.waiting.clear();
    for object in &mut part.objects {
        if let Body::Applied(value) = &mut object.body
            && matches!(value["kind"].as_str(), Some("StatefulSet" | "Deployment"))
        {
            match volumes::last_copy(value["metadata"]["name"].as_str().unwrap_or_default(), seen) {
                None => value["spec"]["replicas"] = json!(0),
                Some(reason) => part.waiting.push(Waiting {
                    component: id.clone(),
                    reason,
                }),
            }
        }
    }
}

fn add_metadata(object: &mut Object, shop: &ValidatedShop) {
    let component = object.component.0.clone();
    let Body::Applied(value) = &mut object.body else { return };
    let kind = value["kind"].as_str().unwrap_or_default().to_owned();
    value["metadata"]["namespace"] = json!(shop.namespace);
    value["metadata"]["annotations"][names::COMPONENT_ANNOTATION] = json!(component);
    if kind != "PersistentVolumeClaim" && !shop.uid.is_empty() {
        // What a component put there owns the object as well.
        let others = value["metadata"]["ownerReferences"].take();
        let owners = std::iter::once(owner(shop)).chain(others.as_array().into_iter().flatten().cloned());
        value["metadata"]["ownerReferences"] = owners.collect();
    }
    if kind == "StatefulSet" || kind == "Deployment" {
        stamp_template(&mut value["spec"]["template"]);
    }
    if kind == "StatefulSet" {
        let replicas = value["spec"]["replicas"].to_string();
        value["metadata"]["annotations"][names::REPLICAS_ANNOTATION] = json!(replicas);
        allow_eviction(&mut value["spec"]);
    }
}

/// By the cluster autoscaler, where another member takes over. Not part of the digest: a first standby restarts nobody.
fn allow_eviction(set: &mut Value) {
    let annotations = &set["template"]["metadata"]["annotations"];
    if set["replicas"].as_u64() > Some(1) && annotations[names::SAFE_TO_EVICT_ANNOTATION].is_null() {
        set["template"]["metadata"]["annotations"][names::SAFE_TO_EVICT_ANNOTATION] = json!("true");
    }
}

/// Not `blockOwnerDeletion`: deleting a shop must never wait for a datastore.
fn owner(shop: &ValidatedShop) -> Value {
    json!({
        "apiVersion": "shop-operator.io/v1alpha1",
        "kind": "ShopDeployment",
        "name": shop.name,
        "uid": shop.uid,
        "controller": true,
    })
}

fn stamp_template(template: &mut Value) {
    let digest = digest_of_json(template);
    template["metadata"]["annotations"][names::TEMPLATE_ANNOTATION] = json!(digest);
}
