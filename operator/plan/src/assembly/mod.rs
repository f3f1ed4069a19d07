//! Joins the plans of all components, lets the operations act on the result, and checks it. This layer adds what no
//! component should have to think of: owners, annotations, digests and network isolation.

mod capacity_estimates;
mod capacity_needs;
pub mod check;
pub mod decide;
mod isolation;
mod metadata;
pub mod validate;

use crate::contract::{Component, ComponentPlan, PlanError};
use crate::health::{Health, State};
use crate::object::{ComponentId, Plan, Waiting, Wave};
use crate::observed::{Observed, Seen};
use crate::operation;
use crate::operation::turns::{Turns, plan_rollout};
use crate::operation::{autoscale, certificate_renewal, former_pods, held_templates, lost_volume, suspension, volumes};
use crate::shop::{Release, ValidatedShop};
use crate::{capacity, component, names, template};
use metadata::{add_metadata, confine_to_zones};
use std::collections::BTreeMap;

/// Everything a shop needs now.
pub fn plan(shop: &ValidatedShop, seen: &Observed) -> Result<Plan, PlanError> {
    plan_with(&component::all(shop), shop, seen)
}

/// The same with chosen components, for their tests.
pub fn plan_with(components: &[Box<dyn Component>], shop: &ValidatedShop, seen: &Observed) -> Result<Plan, PlanError> {
    let mut health = healths(components, shop, seen);
    let (mut plan, mut parts) = (Plan::default(), Vec::new());
    let mut turns = Turns::new(shop);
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
        part.objects.splice(..0, operation::objects(shop, &id, seen));
        capacity::part::add(&mut parts, shop, &part.objects, seen);
        let policies = isolation::policies(shop, &part.objects, &component.listeners(shop));
        part.objects.extend(policies);
        for object in &mut part.objects {
            add_metadata(object, shop);
            confine_to_zones(object, shop, seen);
        }
        let mut left_out = Vec::new();
        if let Some(health) = health.get_mut(&id) {
            volumes::plan(&id, &mut part, health, shop.suspend, seen);
            part.tasks
                .extend(lost_volume::replace(&id, &part.rollouts, health, seen));
            left_out = former_pods::wait_for(&id, &mut part, health, seen);
        }
        let is_stopped = operation::stops(shop, &id, seen);
        if !is_stopped {
            plan.autoscaling
                .extend(autoscale::plan(shop, &mut part.objects, &health, seen));
        }
        let mut goes_live = None;
        if is_stopped {
            suspension::suspend(&id, &mut part, seen);
        } else if operation::region::defers(shop, &id) {
            defer_start(&mut part, &id, "this region to get its role");
            part.tasks.clear();
        } else if let Some(need) = first_unserved(component.as_ref(), &health)?
            && !has_run(&id, seen)
        {
            defer_start(&mut part, &id, &need.0);
        } else if let Some(datastore) = component::external::gate::awaited_by(shop, &id, seen) {
            defer_start(&mut part, &id, &format!("{datastore} to pass its preflight check"));
        } else if let Some(database) = operation::awaited_by(shop, &id, seen) {
            defer_start(
                &mut part,
                &id,
                &format!("{database} to report that no restore was interrupted"),
            );
        } else if only_watches && !shop.has_sold && !shop.is_inactive_region() && !has_run(&id, seen) {
            defer_start(&mut part, &id, "the first synthetic order");
        } else {
            let planned = plan.objects.len();
            turns.admit_switchovers(&mut part, seen);
            goes_live = plan_rollout(&part, &id, &mut turns, shop, seen, &mut plan);
            plan.objects[planned..]
                .iter_mut()
                .for_each(|object| add_metadata(object, shop));
        }
        let objects = Vec::from_iter(part.objects.iter().chain(&left_out));
        let held = held_templates::held(shop, &objects, seen, goes_live.as_deref());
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
    plan.certificates = certificate_renewal::plan(shop, components, seen);
    plan.health = health;
    plan.knows_autoscalers = seen.autoscalers.known().is_some();
    plan.capacity = capacity_needs::capacity(shop, parts, seen);
    operation::advance(shop, seen, &mut plan);
    plan.objects
        .sort_by(|a, b| (a.wave, a.kind(), a.name()).cmp(&(b.wave, b.kind(), b.name())));
    Ok(plan)
}

fn healths(components: &[Box<dyn Component>], shop: &ValidatedShop, seen: &Observed) -> BTreeMap<ComponentId, Health> {
    let of = |component: &dyn Component| {
        let mut health = component.health(shop, seen);
        operation::add_problems(shop, &component.id(), seen, &mut health);
        if shop.suspend {
            // What still runs is counted: it is on its way out.
            health = Health::new(State::Suspended, "suspended; the data is kept", health.ready, 0);
        } else if let Some(why) = operation::region::why_stopped(shop, &component.id()) {
            health = Health::new(State::Suspended, why, health.ready, 0);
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
