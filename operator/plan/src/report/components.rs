//! A line for each component and shard, the columns of `kubectl get shop`, the release, and where the gateway answers.

use super::Running;
use crate::component::{external, observability};
use crate::health::Health;
use crate::names;
use crate::object::ComponentId;
use crate::observed::Observed;
use crate::operation::upgrade;
use shop_api::ShopDeploymentStatus;
use shop_api::status::{ComponentState, ComponentStatus};
use shop_contract::database::ORDERS;

pub fn fill(status: &mut ShopDeploymentStatus, running: Running, seen: &Observed) {
    let Running {
        shop,
        plan,
        trouble: _,
        refusal: _,
    } = running;
    set_release(status, running, seen);
    let of = |prefix: &'static str| plan.health.iter().filter(move |(id, _)| id.0.starts_with(prefix));
    let own = shop.datastores.databases.iter().map(|database| {
        let shards = plan
            .health
            .get(&database.component())
            .into_iter()
            .flat_map(|it| &it.shards);
        let primaries = shards.filter(|shard| shard.primary.is_some()).count();
        (&database.name, primaries, usize::from(database.shards))
    });
    let others = shop.datastores.external.iter().filter(|it| it.is_postgres()).map(|it| {
        let usable = external::view(it, seen).map_or(0, |view| view.usable.into());
        (&it.name, usable, it.endpoints.len())
    });
    let (mut primaries, mut wanted) = (0, 0);
    for (name, has, needs) in own.chain(others) {
        (primaries, wanted) = (primaries + has, wanted + needs);
        if name == ORDERS {
            status.shards = format!("{has}/{needs}");
        }
    }
    status.primaries = format!("{primaries}/{wanted}");
    status.moves = crate::operation::moves::status(shop, &status.moves);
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
