//! The drills that target the link between two regions: their guards, and when they have ended. Pure.

use crate::duration;
use crate::world::World;
use anyhow::{Context as _, Result, ensure};
use shop_api::condition::{Condition, REGION_REDUNDANT, REGION_REPLICATING};
use shop_api::drill::{Action, FailoverDrillSpec};
use shop_api::region::{MultiRegion, RegionPhase, RegionStatus};
use std::time::Duration;

/// The operator needs up to this long to report a cut link, which is the evidence that the fault has had an effect.
const SHORTEST_CUT: Duration = Duration::from_secs(30);

/// A refusal for which a scheduled run does not wait. Both clusters have the same drills, and the run in the standby region
/// would otherwise begin after the run in the active region has made it active.
#[derive(Debug)]
pub struct NotActive(String);

impl std::error::Error for NotActive {}

impl std::fmt::Display for NotActive {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "{}: this drill runs only in the active region", self.0)
    }
}

/// How far a shop has come since the fault.
#[derive(Debug, PartialEq, Eq)]
pub enum Recovery {
    Pending(String),
    Done,
    Failed(String),
    /// The shop has shown no effect of the fault.
    Unaffected(String),
}

fn settings(world: &World) -> Result<MultiRegion> {
    let settings = serde_json::from_value(world.spec["multiRegion"].clone());
    settings.ok().with_context(|| format!("{} has one region", world.name))
}

fn role(world: &World) -> Result<&RegionStatus> {
    let role = world.status.region.as_ref();
    role.with_context(|| format!("{} has one region", world.name))
}

/// The name of this region, if it is the active one.
pub fn active(world: &World) -> Result<&str> {
    let RegionStatus { name, phase, .. } = role(world)?;
    ensure!(
        *phase == RegionPhase::Active,
        NotActive(format!("region {name} is {phase:?}"))
    );
    Ok(name)
}

/// The URL of the other region's gateway.
pub fn other_gateway(world: &World) -> Result<String> {
    let (own, settings) = (&role(world)?.name, settings(world)?);
    let other = settings.regions.into_iter().find(|it| it.name != *own);
    let other = other.context("the shop has no other region")?;
    let url = other
        .gateway_url
        .with_context(|| format!("region {} has no gatewayUrl in spec.multiRegion.regions", other.name))?;
    Ok(url.trim_end_matches('/').to_owned())
}

/// These apply whatever `spec.guards` says, because a run without them could not pass.
pub fn guards(spec: &FailoverDrillSpec, world: &World) -> Result<()> {
    let settings = settings(world)?;
    if spec.target.action == Action::RegionCut {
        ensure!(
            duration(&spec.target.duration) >= SHORTEST_CUT,
            "regionCut needs a spec.target.duration of at least {SHORTEST_CUT:?}"
        );
        return Ok(());
    }
    let redundant = world.status.condition(REGION_REDUNDANT);
    let redundant = redundant.context("it is not known whether the other region could take over")?;
    ensure!(
        redundant.status == "True",
        "the other region would not take over: {}",
        redundant.message
    );
    ensure!(
        settings.has_serving_standby(),
        "regionLoss needs spec.multiRegion.standby: Serving, so that it can test the other gateway before the fault"
    );
    other_gateway(world)?;
    let failover_after = settings.failover_after.as_deref().unwrap_or("15s");
    ensure!(
        duration(&spec.hypothesis.recovery_time) > duration(failover_after),
        "spec.hypothesis.recoveryTime must be longer than the shop's failoverAfter of {failover_after}"
    );
    Ok(())
}

/// The condition that was true before the fault, and that a cut link makes false.
fn protection<'a>(before: &World, world: &'a World) -> Option<&'a Condition> {
    let was_redundant = before.status.condition(REGION_REDUNDANT);
    world.status.condition(match was_redundant {
        Some(it) if it.status == "True" => REGION_REDUNDANT,
        _ => REGION_REPLICATING,
    })
}

/// A lost region has recovered when it has given way. Its rebuild can take hours, and is not part of the drill.
pub fn recovery(action: Action, before: &World, now: &World) -> Result<Recovery> {
    let (epoch, own) = (role(before)?.epoch, role(now)?);
    if action == Action::RegionLoss {
        return Ok(match &own.peer {
            None => Recovery::Pending("the other region cannot be reached".into()),
            Some(peer) if peer.epoch <= epoch => Recovery::Failed(format!("region {} has not taken over", peer.name)),
            Some(peer) if peer.phase != RegionPhase::Active => {
                Recovery::Pending(format!("region {} is {:?}", peer.name, peer.phase))
            }
            Some(_) if own.phase == RegionPhase::Active => {
                Recovery::Pending(format!("region {} is not fenced", own.name))
            }
            Some(_) => Recovery::Done,
        });
    }
    if own.epoch != epoch {
        return Ok(Recovery::Failed("the cut link has caused a failover".into()));
    }
    let conditions = protection(before, before).zip(protection(before, now));
    let (old, new) = conditions.context("the shop does not report its replication")?;
    Ok(if new.status != "True" {
        Recovery::Pending(format!("{} is {}: {}", new.kind, new.status, new.message))
    } else if new.last_transition_time == old.last_transition_time {
        Recovery::Unaffected(format!("{} has stayed true", new.kind))
    } else {
        Recovery::Done
    })
}
