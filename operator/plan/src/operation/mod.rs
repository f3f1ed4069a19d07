//! Changes that take more than one reconcile: moves, backups and restores, upgrades, restarts, rotations and scaling.
//! An operation reads what the components have planned, and decides what may happen now. The [`crate::arbiter`] decides
//! which operations may overlap. See docs/operations.md.

pub mod autoscale;
pub mod backup;
pub mod certificate_renewal;
mod deletion;
pub mod former_pods;
pub mod held_templates;
pub mod lost_volume;
pub mod maintenance;
pub(crate) mod migrate_from_single_process;
pub mod moves;
pub mod password_rotation;
mod planned_set;
mod preflight;
pub mod region;
pub(crate) mod restore;
pub mod rollout;
pub mod rotate;
pub(crate) mod suspension;
pub mod synthetic_order;
#[cfg(test)]
mod tests;
pub(crate) mod transfer;
pub(crate) mod turns;
pub mod upgrade;
pub mod volumes;

use crate::component::{PREREQUISITES, service};
use crate::health::{Health, State};
use crate::object::{ComponentId, Object, Plan};
use crate::observed::Observed;
use crate::shop::ValidatedShop;

/// The operations that act on the whole plan, in the order in which they see it.
const SHOP_WIDE: [fn(&ValidatedShop, &Observed, &mut Plan); 9] = [
    migrate_from_single_process::migrate_services,
    password_rotation::plan,
    |shop, seen, plan| {
        if !restore::delays_first_order(shop, seen) {
            plan.tasks
                .extend(synthetic_order::plan_synthetic_order(shop, &plan.health));
        }
    },
    |shop, seen, plan| plan.tasks.extend(backup::restore_point(shop, seen)),
    restore::plan,
    moves::plan,
    transfer::plan,
    region::plan,
    deletion::gate,
];

/// Adds the next step of each shop-wide operation to a plan that has the objects and the health of all components.
pub(crate) fn advance(shop: &ValidatedShop, seen: &Observed, plan: &mut Plan) {
    for operation in SHOP_WIDE {
        operation(shop, seen, plan);
    }
}

/// The objects that a component has only while an operation is in progress.
pub(crate) fn objects(shop: &ValidatedShop, component: &ComponentId, seen: &Observed) -> Vec<Object> {
    moves::objects(shop, component, seen)
}

/// Whether a component must have no pods now.
pub(crate) fn stops(shop: &ValidatedShop, component: &ComponentId, seen: &Observed) -> bool {
    shop.suspend || region::stops(shop, component) || restore::stops(shop, component, seen)
}

/// The database that must answer before a component may start.
pub(crate) fn awaited_by(shop: &ValidatedShop, component: &ComponentId, seen: &Observed) -> Option<String> {
    let is_service = component.0.split('/').next() == Some(service::NAME);
    is_service.then(|| restore::awaited_database(shop, seen)).flatten()
}

/// Reports a rotation that needs attention in the health of the component that owns the Secrets.
pub(crate) fn add_problems(shop: &ValidatedShop, component: &ComponentId, seen: &Observed, health: &mut Health) {
    if component.0 != PREREQUISITES || health.state != State::Ready {
        return;
    }
    let mut problems = certificate_renewal::problems(shop, seen);
    problems.extend(password_rotation::problems(shop, seen));
    problems.extend(rotate::problem(shop));
    if !problems.is_empty() {
        *health = Health::new(State::Degraded, problems.join("; "), 0, 0);
    }
}
