//! When low CPU or a long queue says nothing about how many pods are needed.

use crate::component::postgres;
use crate::component::workload_status::deployment;
use crate::health::Health;
use crate::object::ComponentId;
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use shop_api::ShopDeployment;
use std::collections::BTreeMap;

/// For customers to come back, and for the autoscaler to see it.
const AFTERWARDS: SignedDuration = SignedDuration::from_mins(2);
/// A run that seems older has lost its runner.
const LONGEST_DRILL: SignedDuration = SignedDuration::from_hours(1);

/// Each keeps all pods.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum Hold {
    /// It adds none either.
    BacklogUnknown,
    /// These two add none for a backlog, which is not for want of workers.
    Drill,
    Failover,
    Disruption,
    Rollout,
    Until(Timestamp),
}

pub fn is_drilled(shop: &ShopDeployment, now: Timestamp) -> bool {
    drill_deadline(shop).is_some_and(|deadline| now < deadline)
}

/// The time from which no drill counts as running, whatever the status says.
pub fn drill_deadline(shop: &ShopDeployment) -> Option<Timestamp> {
    let drills = shop.status.iter().flat_map(|status| &status.drills);
    let begun = drills.filter_map(|drill| drill.running_since.as_ref()?.parse::<Timestamp>().ok());
    begun.max()?.checked_add(LONGEST_DRILL).ok()
}

impl Hold {
    pub fn of(
        name: &str,
        shop: &ValidatedShop,
        health: &BTreeMap<ComponentId, Health>,
        seen: &Observed,
    ) -> Option<Self> {
        let mut databases = health.iter().filter(|(id, _)| id.0.starts_with(postgres::NAME));
        let lacks_primary = databases.any(|(_, it)| it.shards.iter().any(|shard| shard.primary.is_none()));
        let fails = seen.synthetic_order.known().is_some_and(|order| !order.succeeded);
        let status = deployment(seen, name).and_then(|found| found.status.as_ref());
        let causes = [
            (shop.is_drilled, Self::Drill),
            (lacks_primary, Self::Failover),
            (fails || shop.member_away.is_some(), Self::Disruption),
            (
                status.is_some_and(|it| it.replicas > it.updated_replicas),
                Self::Rollout,
            ),
        ];
        causes.into_iter().find_map(|(is_so, hold)| is_so.then_some(hold))
    }

    /// What is left of it when its cause is gone.
    pub fn fading(self, now: Timestamp) -> Option<Self> {
        match self {
            Self::Until(end) => (now < end).then_some(self),
            _ => Some(Self::Until(now + AFTERWARDS)),
        }
    }

    pub fn words(self) -> &'static str {
        match self {
            Self::BacklogUnknown => "not scaled while RabbitMQ does not report its backlog",
            Self::Drill => "not scaled down during a drill",
            Self::Failover => "not scaled down while a database has no primary",
            Self::Disruption => "not scaled down while a datastore's pod is unavailable or orders fail",
            Self::Rollout => "not scaled down during its rollout",
            Self::Until(_) => "not scaled down for two minutes after a rollout, drill or failure",
        }
    }
}
