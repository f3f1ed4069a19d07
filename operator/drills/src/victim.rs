//! What a run hits, and the guards that refuse it. Pure.

use crate::region;
use crate::world::World;
use anyhow::{Context as _, Result, ensure};
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::core::v1::Pod;
use shop_api::condition::{DEGRADED, READY, RECONCILING, REDUNDANT, SPREAD_OVER_ZONES, STALLED};
use shop_api::drill::{Action, FailoverDrillSpec, Target};
use shop_contract::database::{self, INVENTORY, ORDERS};
use shop_plan::arbiter::{self, Operation, Stage};
use shop_plan::component::postgres::records::{Role, Shard};
use shop_plan::datastore::region::LINK;
use shop_plan::operation::maintenance;
use shop_plan::{names, pod};
use std::collections::BTreeSet;

/// Over all shards. Each is kept in memory, and read again in the end.
const MOST_ORDERS_PER_SECOND: usize = 512;

const CALM_FOR: SignedDuration = SignedDuration::from_mins(10);

pub struct Victim {
    pub action: Action,
    /// The one that is meant comes first.
    pub pods: Vec<Pod>,
    /// Whose primary that is.
    pub shard: Option<Shard>,
    /// The name of the region whose link is hit.
    pub region: Option<String>,
}

impl Victim {
    /// Each run has the next shard or pod.
    pub fn of(target: &Target, run: u32, world: &World) -> Result<Self> {
        let Target {
            action,
            component,
            shard,
            ..
        } = target;
        if action.hits_region() {
            return Self::of_region(target, world);
        }
        // A service has the same name, and stays the target unless only a database can be meant.
        let is_service = component == INVENTORY
            && shard.is_none()
            && !matches!(action, Action::Switchover | Action::DiskHang | Action::Move);
        let engine = if database::KNOWN.contains(&component.as_str()) && !is_service {
            "postgres"
        } else {
            component
        };
        ensure!(
            !world.spec[engine]["external"].is_object(),
            "{component} is external, so only its provider can make it fail: target another component, such as gateway"
        );
        let turn = |among: usize| (run as usize).saturating_sub(1) % among.max(1);
        let shards = Vec::from_iter(
            world
                .shards
                .iter()
                .filter(|one| one.database == *component && !is_service),
        );
        ensure!(
            is_service || !world.lacks_database(component),
            "{} has no database {component}",
            world.name
        );
        ensure!(
            !is_service || world.part(component).next().is_some() || world.lacks_database(INVENTORY),
            "{} has no pods of the service inventory: set target.shard to target the database",
            world.name
        );
        let shard = match shard {
            None => shards.get(turn(shards.len())),
            Some(index) => Some(shards.get(usize::from(*index)).with_context(|| {
                format!(
                    "{component} has no shard {index}: it has {}, counted from 0",
                    shards.len()
                )
            })?),
        };
        let meant = match shard {
            Some(shard) => {
                let primary = shard
                    .primary()
                    .with_context(|| format!("{} has no primary", shard.name))?;
                world.pods.iter().find(|pod| pod::name(pod) == primary.pod)
            }
            None => {
                let staying = Vec::from_iter(world.part(component).filter(|pod| !pod::is_terminating(pod)));
                staying.get(turn(staying.len())).copied()
            }
        };
        let is_database = |part: &&str| world.shards.iter().any(|shard| shard.name == *part);
        let meant = meant.filter(|_| !is_database(&component.as_str())).with_context(|| {
            let mut parts = Vec::from_iter(world.shards.iter().map(|shard| shard.database.as_str()));
            parts.dedup();
            parts.extend(world.ready_by_part().into_keys().filter(|part| !is_database(part)));
            format!(
                "{component} is not a component of {}, which has {}",
                world.name,
                parts.join(", ")
            )
        })?;
        ensure!(
            *action != Action::ZoneLoss || pod::zone(meant).is_some(),
            "the node of {} has no label {}",
            pod::name(meant),
            names::ZONE_LABEL
        );
        let goes_too = |pod: &&Pod| match action {
            Action::NodeCut | Action::NodeKill => pod::node(pod) == pod::node(meant),
            Action::ZoneLoss => pod::zone(pod) == pod::zone(meant),
            Action::DependencyDown => pod::label(pod, names::NAME) == Some(component),
            Action::PodKill
            | Action::Switchover
            | Action::ProcessHang
            | Action::DiskHang
            | Action::SlowNetwork
            | Action::RegionCut
            | Action::RegionLoss
            | Action::Restore
            | Action::Move => false,
        };
        let others = world.pods.iter().filter(|pod| pod::name(pod) != pod::name(meant));
        Ok(Self {
            action: *action,
            pods: [meant].into_iter().chain(others.filter(goes_too)).cloned().collect(),
            shard: shard.copied().cloned(),
            region: None,
        })
    }

    fn of_region(target: &Target, world: &World) -> Result<Self> {
        ensure!(
            target.component == ORDERS && target.shard.is_none(),
            "{} targets the whole region: remove target.component and target.shard",
            target.action
        );
        let region = Some(region::active(world)?.to_owned());
        let pods = Vec::from_iter(world.part(LINK).cloned());
        ensure!(!pods.is_empty(), "the link of {} has no pods", world.name);
        ensure!(
            !pods.iter().any(pod::is_terminating),
            "the link of {} is being updated",
            world.name
        );
        Ok(Self {
            action: target.action,
            pods,
            shard: None,
            region,
        })
    }

    /// Those that go away as a whole.
    pub fn nodes(&self) -> BTreeSet<&str> {
        let pods = self.pods.iter().filter(|_| self.action.hits_node());
        pods.filter_map(pod::node).collect()
    }

    pub fn zone(&self) -> Option<&str> {
        pod::zone(&self.pods[0]).filter(|_| self.action == Action::ZoneLoss)
    }

    pub fn words(&self) -> String {
        if let Some(region) = &self.region {
            return format!("{} of region {region}", self.action);
        }
        let (action, meant, others) = (self.action, pod::name(&self.pods[0]), self.pods.len() - 1);
        match (self.zone().or(self.nodes().first().copied()), others) {
            (Some(node), _) => format!("{action} of {node}, with {meant} and {others} more pods of the shop"),
            (None, 0) => format!("{action} of {meant}"),
            (None, _) => format!("{action} of {meant} and {others} more"),
        }
    }

    pub fn uids(&self) -> Vec<&str> {
        self.pods.iter().map(pod::uid).collect()
    }

    /// Whether the fault accounts for a restart of this pod.
    pub fn may_restart(&self, name: &str) -> bool {
        self.hits(name) && self.action.is_lasting() && self.action != Action::SlowNetwork
    }

    fn hits(&self, name: &str) -> bool {
        self.pods.iter().any(|pod| pod::name(pod) == name)
    }
}

/// What was found to be so; the error is the reason for a refusal.
pub fn guards(spec: &FailoverDrillSpec, victim: &Victim, world: &World, now: Timestamp) -> Result<String> {
    is_in_window(spec, now)?;
    is_well(world)?;
    let own = world.shards.iter().filter(|shard| shard.database == ORDERS).count();
    let external = world.spec["postgres"]["external"]["orders"]["endpoints"].as_array();
    let shards = external.map_or(own, Vec::len);
    ensure!(
        shards * usize::from(spec.orders_per_second) <= MOST_ORDERS_PER_SECOND,
        "spec.ordersPerSecond times {shards} shards must be at most {MOST_ORDERS_PER_SECOND}"
    );
    let mut passed = vec!["the shop is healthy".to_owned()];
    if victim.action.hits_region() {
        region::guards(spec, world)?;
        passed.push("replicating".into());
    } else if spec.guards.redundancy {
        is_redundant(victim, world, now).map_err(|why| anyhow::anyhow!("{why} (spec.guards.redundancy)"))?;
        passed.push("redundant".into());
    }
    let (least, stores) = (spec.guards.error_budget_left, &world.spec["observability"]);
    let is_watched =
        stores["mode"] == "embedded" || (stores["mode"] == "external" && stores["prometheusUrl"].is_string());
    let left = world.status.error_budget_left.get("checkouts");
    match left.and_then(|left| left.trim_end_matches(['%', ' ']).parse::<u8>().ok()) {
        Some(left) => {
            ensure!(
                left >= least,
                "{left} % of the error budget is left, and spec.guards.errorBudgetLeft is {least}"
            );
            passed.push(format!("error budget {left} %"));
        }
        None if is_watched => ensure!(least == 0, "the error budget of checkouts is not known"),
        None => passed.push("no error budget is tracked".into()),
    }
    Ok(passed.join(", ") + ", no other drill")
}

pub fn is_in_window(spec: &FailoverDrillSpec, now: Timestamp) -> Result<()> {
    if let Some(next) = maintenance::next_opening(&spec.guards.windows, now) {
        anyhow::bail!("the current time is outside spec.guards.windows; the next window opens {next}");
    }
    Ok(())
}

/// Nobody wants a fault in the moment in which a real one is over.
pub fn is_calm(world: &World, now: Timestamp) -> Result<()> {
    let conditions = [READY, DEGRADED]
        .into_iter()
        .filter_map(|kind| world.status.condition(kind));
    let since = conditions.filter_map(|it| it.last_transition_time.parse().ok()).max();
    ensure!(
        since.is_some_and(|since| now.duration_since(since) >= CALM_FOR),
        "{} has been healthy for less than {CALM_FOR:#}",
        world.name
    );
    Ok(())
}

pub fn is_well(world: &World) -> Result<()> {
    let (name, status) = (&world.name, &world.status);
    ensure!(
        status.observed_generation == world.generation,
        "the operator has not seen the last edit of {name} yet"
    );
    if let Some(other) = Operation::of_shop(Stage::Drill).blocker(&arbiter::in_status(status)) {
        anyhow::bail!("{name} is busy with {other}");
    }
    for (kind, wanted) in [
        (READY, "True"),
        (DEGRADED, "False"),
        (STALLED, "False"),
        (RECONCILING, "False"),
    ] {
        let found = status
            .condition(kind)
            .with_context(|| format!("{name} has no condition {kind} yet"))?;
        ensure!(
            found.status == wanted,
            "{name} is not healthy: {kind} is {}: {}",
            found.status,
            found.message
        );
    }
    let mut pods = world
        .pods
        .iter()
        .filter(|pod| !pod::is_terminating(pod) || !pod::is_of_deployment(pod));
    if let Some(pod) = pods.find(|pod| !pod::is_ready(pod)) {
        anyhow::bail!("{name} is not healthy: pod {} is not ready", pod::name(pod));
    }
    Ok(())
}

fn is_redundant(victim: &Victim, world: &World, now: Timestamp) -> Result<()> {
    let is_hit = |shard: &&Shard| shard.primary().is_some_and(|primary| victim.hits(&primary.pod));
    for shard @ Shard { name, .. } in world.shards.iter().filter(is_hit) {
        let has_successor = shard
            .standbys()
            .any(|it| it.role == Role::Synchronous && !victim.hits(&it.pod));
        ensure!(
            shard.synchronous && has_successor,
            "{name} has no synchronous standby to take over"
        );
        // Only a silent primary counts against the policy's limits. Beyond them the outage is Patroni's 25 s.
        let Some(policy) = shard.policy.filter(|_| victim.action.is_lasting()) else {
            continue;
        };
        let within = |seconds| {
            shard
                .failovers
                .iter()
                .filter(|at| now.duration_since(**at).as_secs() < seconds)
                .count()
        };
        ensure!(
            within(policy.cool_down_seconds) == 0,
            "{name} has failed over within the shop's spec.policies.failover.coolDown"
        );
        ensure!(
            within(3600) + 1 < policy.max_per_hour.into(),
            "{name} would have no failover left for a real failure under the shop's spec.policies.failover.maxPerHour"
        );
    }
    let redundant = world
        .status
        .condition(REDUNDANT)
        .context("it is not known whether the shop is redundant")?;
    ensure!(
        redundant.status == "True",
        "{} is not redundant: {}",
        world.name,
        redundant.message
    );
    ensure!(
        victim.action != Action::ZoneLoss || redundant.reason == SPREAD_OVER_ZONES,
        "{} is not meant to survive the loss of a zone: set its spec.failureDomain to Zone",
        world.name
    );
    let part = pod::label(&victim.pods[0], names::NAME).unwrap_or_default();
    let has_other = world
        .part(part)
        .any(|pod| pod::is_ready(pod) && !victim.hits(pod::name(pod)));
    ensure!(
        has_other || victim.action == Action::DependencyDown,
        "{part} has no other pod that does the same work"
    );
    Ok(())
}

#[cfg(test)]
mod tests;
