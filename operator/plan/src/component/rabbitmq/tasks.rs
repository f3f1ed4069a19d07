//! When users and topology are made: after the start, and whenever something of them is seen missing.

use super::Broker;
use super::Task;
use super::{ADMIN_PASSWORD, NAME, USER_PASSWORD, object_name, view};
use crate::component::workload_status::WorkloadStatus;
use crate::names;
use crate::observed::Observed;
use crate::passwords::Step;
use crate::shop::ValidatedShop;
use crate::task::SecretRef;

/// `Err` says what is waited for.
pub fn plan(shop: &ValidatedShop, seen: &Observed) -> Result<Option<crate::Task>, String> {
    if shop.suspend {
        return Ok(None);
    }
    let status = WorkloadStatus::of(seen, NAME, NAME).map_err(|why| format!("rabbitmq: {why}"))?;
    if status.ready < majority(shop) {
        let (ready, nodes) = (status.ready, shop.datastores.rabbitmq.nodes);
        return Err(format!("rabbitmq: {ready} of {nodes} nodes are running"));
    }
    let missing = view(shop, seen).known().is_some_and(|view| !view.missing.is_empty());
    let task = task(shop);
    Ok(if missing { Some(task) } else { seen.due(task) })
}

pub fn majority(shop: &ValidatedShop) -> u32 {
    u32::from(shop.datastores.rabbitmq.nodes) / 2 + 1
}

pub fn task(shop: &ValidatedShop) -> crate::Task {
    Task::EnsureTopology(of(shop)).into()
}

pub fn purge(shop: &ValidatedShop, restore: &str) -> crate::Task {
    Task::Purge(of(shop), restore.into()).into()
}

pub fn refill(shop: &ValidatedShop, promotion: &str) -> crate::Task {
    Task::Refill(of(shop), promotion.into()).into()
}

/// The same task whatever number of nodes is wanted.
pub fn set_leaving(shop: &ValidatedShop, pod: Option<&str>) -> crate::Task {
    Task::SetLeaving(Broker { nodes: 0, ..of(shop) }, pod.map(str::to_owned)).into()
}

fn of(shop: &ValidatedShop) -> Broker {
    let host = names::host(&shop.namespace, &object_name(&shop.name));
    broker(&shop.name, host, shop.datastores.rabbitmq.nodes, shop.password_step)
}

pub fn broker(shop: &str, host: String, nodes: u16, step: Step) -> Broker {
    Broker {
        host,
        admin_password: SecretRef::of(shop, ADMIN_PASSWORD),
        user_password: SecretRef::of(shop, USER_PASSWORD),
        nodes,
        step,
    }
}
