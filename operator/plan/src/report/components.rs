//! A line for each component and shard, the columns of `kubectl get shop`, the release, and where the gateway answers.

use super::Running;
use crate::component::observability;
use crate::health::Health;
use crate::names;
use crate::object::ComponentId;
use crate::observed::Observed;
use crate::operation::upgrade;
use shop_api::ShopDeploymentStatus;
use shop_api::status::{ComponentState, ComponentStatus};

pub fn fill(status: &mut ShopDeploymentStatus, running: Running, seen: &Observed) {
    let Running {
        shop,
        plan,
        trouble: _,
        refusal: _,
    } = running;
    set_release(status, running, seen);
    let of = |prefix: &'static str| plan.health.iter().filter(move |(id, _)| id.0.starts_with(prefix));
    let shards = |health: &Health| health.shards.iter().filter(|shard| shard.primary.is_some()).count();
    let orders = plan.health.get(&shop.orders().component()).map_or(0, shards);
    let primaries: usize = plan.health.values().map(shards).sum();
    let wanted: u32 = shop
        .datastores
        .databases
        .iter()
        .map(|database| u32::from(database.shards))
        .sum();
    status.moves = crate::operation::moves::status(shop, &status.moves);
    status.shards = format!("{orders}/{}", shop.orders().shards);
    status.primaries = format!("{primaries}/{wanted}");
    status.services = format!(
        "{}/{}",
        of("service/").filter(|(_, health)| health.serves()).count(),
        of("service/").count()
    );
    status.components = plan.health.iter().map(|(id, health)| line(id, health)).collect();
    let ready = plan
        .health
        .values()
        .filter(|health| health.state == ComponentState::Ready)
        .count();
    status.summary = format!("{ready}/{} ready", plan.health.len());
    let gateway = names::host(&shop.namespace, &names::gateway(&shop.name));
    status.endpoint = Some(match shop.gateway.node_port {
        Some(node_port) => format!("http://{gateway} (port {node_port} of every node)"),
        None => format!("http://{gateway}"),
    });
    let collector = observability::status(shop, seen);
    let budgets = collector.known().into_iter().flat_map(|told| &told.error_budget_left);
    status.error_budget_left = budgets.map(|(slo, left)| (slo.clone(), format!("{left}%"))).collect();
    if let Some(map) = seen.shard_map.known() {
        status.shard_map_generation = Some(map.generation);
    }
}

/// A new shop has never run another release. Taking an unfinished upgrade back is an upgrade too: some pods had it.
/// `status` still has the conditions of before.
fn set_release(status: &mut ShopDeploymentStatus, running: Running, seen: &Observed) {
    let release = &running.shop.release.version;
    let is_settled = status.version == *release && status.upgrading_to.is_none();
    if is_settled || status.version.is_empty() || upgrade::is_finished(running.shop, running.plan, seen) {
        status.version.clone_from(release);
        status.upgrading_to = None;
        status.unwell_before_upgrade = false;
        return;
    }
    if status.upgrading_to.as_ref() != Some(release) {
        status.unwell_before_upgrade = !upgrade::is_well(status);
    }
    status.upgrading_to = Some(release.clone());
}

fn line(id: &ComponentId, health: &Health) -> ComponentStatus {
    let Health {
        state,
        message,
        ready,
        wanted,
        shards,
    } = health.clone();
    ComponentStatus {
        name: id.0.clone(),
        state,
        message,
        ready,
        wanted,
        shards,
    }
}
