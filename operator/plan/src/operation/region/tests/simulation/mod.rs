//! Two regions run the real rules against a model of their databases, in a random order and with stale observations.

mod scenarios;

use super::super::roles::Facts;
use crate::component::region_link::replication::{Problem, Regions};
use crate::datastore::region::{Leader, Record, is_promoted_from_standby, runs_built_in_services};
use proptest::prelude::*;
use shop_api::region::Action;
use shop_api::region::RegionPhase::{
    self, Active, Demoting, Fenced, HandedOver, Promoting, Rebuilding, Standby, Stopping, TakingOver,
};
use std::collections::BTreeMap;

const SHARDS: [&str; 2] = ["catalog-0", "orders-0"];

#[derive(Clone, Debug, PartialEq)]
enum Entry {
    Order(u32),
    Mark(String),
    /// What PostgreSQL writes by itself, for example at a shutdown.
    Checkpoint(u32),
    /// The start of the timeline with this number.
    Promotion(u32),
}

#[derive(Clone, Debug, Default)]
struct Database {
    log: Vec<Entry>,
    is_primary: bool,
    /// A rebuild has deleted it, and it has not been cloned yet.
    is_deleted: bool,
}

#[derive(Clone, Debug)]
struct Region {
    /// As the status has it.
    role: Record,
    /// As the link serves it.
    published: Record,
    peer: Option<Record>,
    leaders: BTreeMap<String, Option<Leader>>,
    databases: [Database; 2],
    has_services: bool,
    promoted_from_standby: bool,
}

#[derive(Clone, Copy, Debug)]
enum Step {
    Decide,
    Publish,
    PollPeer,
    PollLeaders,
    ScaleServices,
    Configure(usize),
    Replicate(usize),
    Sell(usize),
    Checkpoint(usize),
    /// A local failover during an evacuation. It loses the last record, unless that is an order.
    FailLocally(usize),
    ToggleLink,
    Request(Action),
}

const ROUND: [Step; 9] = [
    Step::Decide,
    Step::Publish,
    Step::ScaleServices,
    Step::Configure(0),
    Step::Configure(1),
    Step::Replicate(0),
    Step::Replicate(1),
    Step::PollLeaders,
    Step::PollPeer,
];

struct World {
    regions: [Region; 2],
    has_serving_standby: bool,
    is_linked: bool,
    acknowledged: Vec<(usize, Entry)>,
    /// Whether a person has accepted a loss of data.
    was_forced: bool,
    /// Whether a rebuild has begun, whose cancellation fences the region.
    was_rebuilt: bool,
    clock: u32,
    handovers: u32,
    rebuilds: u32,
}

impl Database {
    fn timeline(&self) -> i64 {
        let promotions = self.log.iter().filter_map(|entry| match entry {
            Entry::Promotion(timeline) => Some(*timeline),
            _ => None,
        });
        promotions.max().unwrap_or_default().into()
    }
}

impl Region {
    fn status(&self) -> shop_api::region::RegionStatus {
        shop_api::region::RegionStatus {
            phase: self.role.phase,
            promoted_from_standby: self.promoted_from_standby,
            ..Default::default()
        }
    }

    fn can_sell(&self) -> bool {
        self.has_services && self.databases.iter().any(|it| it.is_primary)
    }

    fn regions(&self) -> Regions {
        let unreachable = Problem {
            reason: "PeerUnreachable",
            message: "the link is cut".into(),
        };
        Regions {
            own: self.role.clone(),
            peer: self.peer.clone().ok_or(unreachable),
            leaders: self.leaders.clone(),
            secret: String::new(),
            witness: Ok(None),
        }
    }
}

impl World {
    fn new(has_serving_standby: bool) -> Self {
        let region = |name: &str, phase| {
            let role = Record {
                region: name.into(),
                phase,
                epoch: 1,
                passwords: "same".into(),
                has_datastores: true,
                has_leaders: true,
                ..Record::default()
            };
            let database = Database {
                is_primary: phase == Active,
                ..Database::default()
            };
            Region {
                published: role.clone(),
                role,
                peer: None,
                leaders: SHARDS.map(|it| (it.to_owned(), None)).into(),
                databases: [database.clone(), database],
                has_services: false,
                promoted_from_standby: false,
            }
        };
        Self {
            regions: [region("east", Active), region("west", Standby)],
            has_serving_standby,
            is_linked: true,
            acknowledged: Vec::new(),
            was_forced: false,
            was_rebuilt: false,
            clock: 0,
            handovers: 0,
            rebuilds: 0,
        }
    }

    fn step(&mut self, side: usize, step: Step) {
        self.clock += 1;
        let [own, other] = self.regions.get_disjoint_mut([side, 1 - side]).unwrap();
        let follows = |region: &Region| matches!(region.role.phase, Standby | TakingOver);
        let may_stream = self.is_linked && follows(own) && other.published.is_source_for(own.published.epoch);
        match step {
            Step::Decide | Step::Request(_) => self.decide(side, step),
            Step::Publish => {
                own.published = Record {
                    has_services: own.has_services && own.role.phase != Standby,
                    has_leaders: own.databases.iter().all(|it| !it.is_deleted),
                    ..own.role.clone()
                }
            }
            Step::PollPeer => own.peer = self.is_linked.then(|| other.published.clone()),
            Step::PollLeaders => {
                let is_streaming = self.is_linked && (follows(own) || follows(other));
                let leader = |it: &Database, copy: &Database| Leader {
                    is_in_recovery: !it.is_primary,
                    position: it.log.len() as i64,
                    timeline: it.timeline(),
                    handover: it.log.iter().rev().find_map(|entry| match entry {
                        Entry::Mark(id) => Some(id.clone()),
                        _ => None,
                    }),
                    lag_bytes: (is_streaming && (!it.is_primary || it.log.starts_with(&copy.log))).then_some(0),
                    last_commit: None,
                };
                let leaders = SHARDS.iter().zip(own.databases.iter().zip(&other.databases));
                own.leaders = leaders
                    .map(|(name, (it, copy))| (name.to_string(), (!it.is_deleted).then(|| leader(it, copy))))
                    .collect();
            }
            Step::ScaleServices => own.has_services = runs_built_in_services(&own.status(), self.has_serving_standby),
            Step::Configure(shard) if own.role.phase == Rebuilding => {
                let has_source = own.regions().source().is_ok_and(|it| it.epoch == own.role.epoch);
                let database = &mut own.databases[shard];
                database.is_primary = false;
                if has_source {
                    (database.log, database.is_deleted) = (Vec::new(), true);
                }
            }
            Step::Configure(shard) if own.databases[shard].is_deleted => {}
            Step::Configure(shard) => {
                let database = &mut own.databases[shard];
                let is_primary = matches!(own.role.phase, Active | Stopping | Promoting);
                if std::mem::replace(&mut database.is_primary, is_primary) != is_primary {
                    let entry = if is_primary {
                        Entry::Promotion
                    } else {
                        Entry::Checkpoint
                    };
                    database.log.push(entry(self.clock));
                }
                if let (Stopping, false, Some(handover)) = (own.role.phase, own.has_services, &own.role.handover)
                    && own.leaders[SHARDS[shard]].as_ref().and_then(|it| it.handover.as_ref()) != Some(&handover.id)
                    && !database.log.contains(&Entry::Mark(handover.id.clone()))
                {
                    database.log.push(Entry::Mark(handover.id.clone()));
                }
            }
            Step::Replicate(shard) if other.databases[shard].is_deleted => {}
            Step::Replicate(shard) if may_stream && own.databases[shard].is_deleted => {
                own.databases[shard] = Database {
                    is_primary: false,
                    ..other.databases[shard].clone()
                };
            }
            Step::Replicate(shard) if may_stream && !own.databases[shard].is_primary => {
                let (copy, source) = (&mut own.databases[shard].log, &other.databases[shard]);
                let common = copy.iter().zip(&source.log).take_while(|(a, b)| a == b).count();
                // Patroni rewinds a standby only to a primary.
                if source.is_primary {
                    copy.truncate(common);
                }
                if copy.len() == common {
                    copy.extend(source.log.get(common).cloned());
                }
            }
            Step::Sell(shard) if own.has_services && own.databases[shard].is_primary => {
                own.databases[shard].log.push(Entry::Order(self.clock));
                self.acknowledged.push((shard, Entry::Order(self.clock)));
            }
            Step::Checkpoint(shard) if own.databases[shard].is_primary => {
                own.databases[shard].log.push(Entry::Checkpoint(self.clock));
            }
            Step::FailLocally(shard)
                if matches!(own.role.phase, Stopping | Demoting) && own.databases[shard].is_primary =>
            {
                let log = &mut own.databases[shard].log;
                log.pop_if(|it| matches!(it, Entry::Mark(_) | Entry::Checkpoint(_)));
                log.push(Entry::Promotion(self.clock));
            }
            Step::ToggleLink => self.is_linked = !self.is_linked,
            Step::Replicate(_) | Step::Sell(_) | Step::Checkpoint(_) | Step::FailLocally(_) => {}
        }
    }

    fn decide(&mut self, side: usize, step: Step) {
        let own = &mut self.regions[side];
        let has_data = own.databases.iter().any(|it| !it.is_deleted);
        let facts = Facts {
            regions: own.regions(),
            undeleted: has_data.then(|| "a volume".into()),
            protected_epoch: None,
            running: own.has_services.then(|| "a service".into()),
            unprepared: None,
            now: jiff::Timestamp::from_second(self.clock.into()).unwrap(),
        };
        let mut role = facts.next();
        if let Step::Request(action) = step
            && (role.phase, role.epoch) == (own.role.phase, own.role.epoch)
            && let Ok(requested) = facts.on_request(action, &self.clock.to_string())
        {
            self.was_forced |= action == Action::Failover;
            self.was_rebuilt |= action == Action::Rebuild;
            role = requested;
        }
        self.handovers += u32::from((own.role.phase, role.phase) == (HandedOver, Standby));
        self.rebuilds += u32::from((own.role.phase, role.phase) == (Rebuilding, Standby));
        own.promoted_from_standby = is_promoted_from_standby(&own.status(), role.phase);
        (own.role.phase, own.role.epoch, own.role.handover) = (role.phase, role.epoch, role.handover);
    }

    fn check(&self) -> Result<(), TestCaseError> {
        let [east, west] = &self.regions;
        let is_whole = |region: &Region| region.databases.iter().all(|it| !it.is_deleted);
        prop_assert!(is_whole(east) || is_whole(west), "both regions have deleted a database");
        if self.was_forced {
            return Ok(());
        }
        prop_assert!(!(east.can_sell() && west.can_sell()), "both regions serve customers");
        prop_assert!(
            self.was_rebuilt || !self.phases().contains(&Fenced),
            "a region was fenced without a failover"
        );
        for region in self.regions.iter().filter(|it| it.can_sell()) {
            let has = |(shard, order): &(usize, Entry)| region.databases[*shard].log.contains(order);
            prop_assert!(self.acknowledged.iter().all(has), "an acknowledged order is lost");
        }
        Ok(())
    }

    fn phases(&self) -> [RegionPhase; 2] {
        [0, 1].map(|side| self.regions[side].role.phase)
    }

    fn settle(&mut self) -> Result<(), TestCaseError> {
        self.is_linked = true;
        let longest = self.regions.iter().flat_map(|it| &it.databases).map(|it| it.log.len());
        for _ in 0..20 + longest.max().unwrap() {
            for (side, step) in [0, 1].into_iter().flat_map(|side| ROUND.map(|step| (side, step))) {
                self.step(side, step);
                self.check()?;
            }
        }
        Ok(())
    }
}
