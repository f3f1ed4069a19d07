//! Whether a new answer of a datastore can change the plan or the status. Lag, free space and queue lengths differ at
//! almost every poll, so they count only when they cross a threshold.
//! See docs/decisions/reconcile-triggers.md.

use crate::datastore::View;
use crate::observed::Observed;
use crate::pod;
use crate::shop::ValidatedShop;
use crate::volume::Volume;
use std::collections::BTreeMap;

/// What the comparison needs to know about one shop.
#[derive(Clone, Debug, Default)]
pub struct Thresholds {
    /// The bytes that count as 100 % of a volume, by the name of its pod.
    volumes: BTreeMap<String, u64>,
    /// Up to this many waiting messages in all queues together raise no minimum. `None` if there is no autoscaler.
    harmless_backlog: Option<u64>,
}

impl Thresholds {
    /// `shop` is `None` if the shop has no valid spec.
    pub fn of(shop: Option<&ValidatedShop>, seen: &Observed) -> Self {
        let names = seen.pods.known().into_iter().flatten().map(pod::name);
        let volumes = names.filter_map(|name| Some((name.to_owned(), Volume::of(seen, name)?.counted_bytes())));
        let services = shop.into_iter().flat_map(|shop| &shop.services);
        let smallest_target = services.map(|service| u64::from(service.target_backlog)).min();
        let has_autoscalers = seen.autoscalers.known().is_some_and(|all| !all.is_empty());
        Self {
            volumes: volumes.collect(),
            harmless_backlog: smallest_target.filter(|_| has_autoscalers),
        }
    }

    pub fn differ(&self, before: &View, now: &View) -> bool {
        before != now && (before.steady() != now.steady() || self.levels(before) != self.levels(now))
    }

    /// The figures that [`View::steady`] omits or rounds, as precisely as decisions use them.
    fn levels<'a>(&self, view: &'a View) -> Vec<(&'a str, u64)> {
        let mut levels = view.free_space();
        for (pod, free) in &mut levels {
            let whole = self.volumes.get(*pod);
            *free = whole.map_or(0, |whole| (free.saturating_mul(100) / whole).min(100));
        }
        if let Some(view) = view.postgres() {
            let members = view.members.iter();
            levels.extend(members.map(|member| (member.name.as_str(), u64::from(member.is_caught_up()))));
        }
        if let (Some(view), Some(harmless)) = (view.rabbitmq(), self.harmless_backlog)
            && view.backlogs.values().map(|backlog| backlog.waiting).sum::<u64>() > harmless
        {
            levels.extend(view.backlogs.iter().map(|(queue, it)| (queue.as_str(), it.waiting)));
        }
        levels
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::component::{postgres, rabbitmq};

    fn thresholds() -> Thresholds {
        Thresholds {
            volumes: [("demo-orders-0-0".to_owned(), 10_000)].into(),
            harmless_backlog: Some(4),
        }
    }

    fn shard(lag: u64, free_space: u64) -> View {
        let mut view = postgres::View::healthy("demo-orders-0", 2, 0);
        (view.members[1].lag_bytes, view.free_space) = (Some(lag), Some(free_space));
        View::Postgres(view)
    }

    fn broker(waiting: u64, arriving: u64) -> View {
        View::RabbitMq(rabbitmq::View {
            backlogs: [("work".to_owned(), rabbitmq::Backlog { waiting, arriving })].into(),
            ..rabbitmq::View::default()
        })
    }

    #[test]
    fn lag_and_free_space_count_when_they_cross_a_threshold() {
        let differs = |(lag, free_space)| thresholds().differ(&shard(0, 550), &shard(lag, free_space));
        let answers = [(4096, 500), (1 << 20, 550), (64 << 20, 550), (0, 499)];
        assert_eq!(answers.map(differs), [false, true, true, true]);
    }

    #[test]
    fn a_backlog_counts_as_soon_as_it_can_raise_a_minimum() {
        assert!(!thresholds().differ(&broker(0, 0), &broker(4, 100)));
        assert!(thresholds().differ(&broker(4, 0), &broker(5, 0)));
        assert!(!Thresholds::default().differ(&broker(4, 0), &broker(5, 0)));
    }
}
