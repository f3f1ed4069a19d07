//! `CapacitySufficient`, `status.capacity` and `status.autoscaling`.

use super::Running;
use super::conditions::Conditions;
use crate::capacity::Resource;
use crate::topology::sizing;
use shop_api::condition::{CAPACITY_SUFFICIENT, SUSPENDED};
use shop_api::status::{CapacityStatus, ShopDeploymentStatus};

const VOLUME_TOO_SMALL: &str = "VolumeTooSmall";

pub fn fill(status: &mut ShopDeploymentStatus, running: Running) {
    let capacity = &running.plan.capacity;
    let cost = capacity.cost.as_ref();
    status.autoscaling = running.plan.autoscaling.iter().map(|it| it.status.clone()).collect();
    status.capacity = Some(CapacityStatus {
        size: capacity.size.clone(),
        requests: capacity.requests(),
        connections: capacity.connections.iter().map(ToString::to_string).collect(),
        cost: capacity.cost_in_words(None),
        monthly_cents: cost.map(|it| (it.total * 100.0).round() as i64),
        currency: cost.map(|it| it.currency.clone()).unwrap_or_default(),
        ..status.capacity.take().unwrap_or_default()
    });
}

pub fn set(Running { shop, plan, .. }: Running, conditions: &mut Conditions) {
    if shop.suspend {
        return conditions.set(CAPACITY_SUFFICIENT, "Unknown", SUSPENDED, "");
    }
    let foreseen = plan.capacity.needs.iter().filter_map(|need| {
        let reason = match need.resource {
            Resource::Cpu => "TooLittleCpu",
            Resource::Memory => "TooLittleMemory",
            Resource::Volume => VOLUME_TOO_SMALL,
            Resource::Calls => "PaymentRateTooLow",
        };
        Some((reason, need.warning()?))
    });
    let mut problems = Vec::from_iter(
        plan.autoscaling
            .iter()
            .filter_map(|it| it.problem.clone())
            .chain(foreseen)
            .chain(
                plan.capacity
                    .missing_search_engine
                    .clone()
                    .map(|why| ("SearchEngineMissing", why)),
            ),
    );
    problems.dedup();
    if let Some((reason, _)) = problems.first() {
        let all = Vec::from_iter(problems.iter().map(|(_, words)| words.as_str()));
        return conditions.set(CAPACITY_SUFFICIENT, "False", reason, &all.join(". "));
    }
    // A database that does not answer has no more room than before.
    let was_short = conditions
        .before(CAPACITY_SUFFICIENT)
        .is_some_and(|it| it.reason == VOLUME_TOO_SMALL);
    if was_short && plan.capacity.needs.iter().any(|need| need.is_unseen) {
        return;
    }
    if sizing::reserves_cpu(&shop.spec) {
        conditions.set(CAPACITY_SUFFICIENT, "True", "EnoughForThreeMonths", "");
    } else {
        let message = "a tiny or overcommitted shop uses the spare CPU of its nodes; its other resources are enough \
                       for three months";
        conditions.set(CAPACITY_SUFFICIENT, "True", "CpuNotReserved", message);
    }
}
