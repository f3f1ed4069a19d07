//! The next step that brings the partitions of a cluster with more than three members to where they belong. It follows from
//! the reported layout alone, so the operator can restart at any point. See docs/decisions/kafka.md.

use super::assignment::{Member, are_same, assign};
use super::partitions;
use crate::component::self_managed::{COPIES, View};
use crate::datastore::self_managed::{Layout, Partition, TopicLayout};
use serde::Serialize;
use shop_contract::stream::TOPICS;
use std::collections::BTreeMap;
use std::fmt;

/// The `min.insync.replicas` of a replicated topic.
const LEAST_IN_SYNC: usize = 2;

/// An instruction in `config.json`. Kafka's leader skips it unless the partition has the replicas `from`.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Reassignment {
    pub topic: String,
    pub partition: usize,
    pub from: Vec<u16>,
    /// `None` cancels the running reassignment.
    pub to: Option<Vec<u16>>,
}

#[derive(Debug, PartialEq)]
pub enum Step {
    Apply(Vec<Reassignment>),
    Wait(String),
}

/// The default is for a cluster whose layout is unknown: nothing moves, and no retention limit changes.
#[derive(Debug, Default)]
pub struct Progress {
    /// `None` if there is nothing to do.
    pub step: Option<Step>,
    /// The present `retention.bytes` of each topic whose partitions are not yet where they belong.
    unsettled: Option<BTreeMap<String, i64>>,
}

pub struct Cluster<'a> {
    pub layout: &'a Layout,
    pub staying: u16,
    /// By ordinal, if the zones of all staying members are known.
    pub zones: Option<Vec<&'a str>>,
    /// A controller runs an earlier image. As the leader, it would undo every move to other members than those that
    /// [`partitions::replicas`] lists.
    pub has_earlier_image: bool,
}

impl<'a> Cluster<'a> {
    /// `None` unless the leader reports the layout, and every member that could take its place has read which members stay.
    pub fn of(view: &'a View, staying: &[String], zones: Option<Vec<&'a str>>) -> Option<Self> {
        let count = u16::try_from(staying.len()).ok()?;
        let controllers = staying.get(..COPIES.into())?.iter().map(|pod| view.get(pod));
        let controllers = controllers.collect::<Option<Vec<_>>>()?;
        let layouts = controllers.iter().filter_map(|it| it.layout.as_ref());
        let layout = layouts.max_by_key(|it| it.epoch)?;
        let (earlier, current): (Vec<&_>, Vec<&_>) = controllers.into_iter().partition(|it| it.vacated.is_some());
        current.iter().all(|it| it.staying == Some(count)).then_some(Self {
            layout,
            staying: count,
            zones,
            has_earlier_image: !earlier.is_empty(),
        })
    }

    pub fn progress(&self) -> Progress {
        let (mut unsettled, mut next) = (BTreeMap::new(), None);
        for (name, topic) in &self.layout.topics {
            let moves = self.moves(name, topic);
            if !moves.is_empty() || topic.partitions.iter().any(Partition::is_moving) {
                unsettled.insert(name.clone(), topic.retention_bytes);
                next.get_or_insert((topic, moves));
            }
        }
        // A volume has room for the old and the new replicas of one topic, but not of all.
        let step = next.map(|(topic, moves)| self.while_moving().unwrap_or_else(|| self.start(topic, moves)));
        Progress {
            step,
            unsettled: Some(unsettled),
        }
    }

    fn moves(&self, name: &str, topic: &TopicLayout) -> Vec<Reassignment> {
        let all = topic.partitions.iter().zip(self.target(name, topic)).enumerate();
        let misplaced = all.filter(|(_, (present, to))| !are_same(&present.replicas, to));
        let reassignment = |(partition, (present, to)): (usize, (&Partition, _))| Reassignment {
            topic: name.to_owned(),
            partition,
            from: present.replicas.clone(),
            to: Some(to),
        };
        misplaced.map(reassignment).collect()
    }

    /// The controllers hold the consumer offsets, and any topic or partition that the shop cannot have created.
    fn target(&self, name: &str, topic: &TopicLayout) -> Vec<Vec<u16>> {
        let spread = &topic.partitions[..topic.partitions.len().min(partitions::MOST.into())];
        let index = (0..).zip(TOPICS).find(|(_, it)| it.name == name);
        let mut target = match index.filter(|_| self.staying > COPIES) {
            None => Vec::new(),
            Some((index, _)) if self.has_earlier_image => {
                partitions::replicas(index, spread.len() as u16, self.staying)
            }
            Some(_) => {
                let present = Vec::from_iter(spread.iter().map(|it| it.replicas.as_slice()));
                assign(&present, &self.members_beside(name))
            }
        };
        let on_controllers = (0..COPIES)
            .cycle()
            .map(|first| Vec::from_iter((first..first + COPIES).map(|it| it % COPIES)));
        target.extend(on_controllers.take(topic.partitions.len()).skip(target.len()));
        target
    }

    fn members_beside(&self, topic: &str) -> Vec<Member<'a>> {
        let member = |ordinal: u16| Member {
            zone: self
                .zones
                .as_ref()
                .and_then(|all| all.get(usize::from(ordinal)).copied()),
            ..Member::default()
        };
        let mut members = Vec::from_iter((0..self.staying).map(member));
        let others = self.partitions().filter(|(name, ..)| *name != topic);
        for (rank, ordinal) in others.flat_map(|(.., partition)| partition.replicas.iter().enumerate()) {
            if let Some(member) = members.get_mut(usize::from(*ordinal)) {
                member.load = member.load.saturating_add(1);
                member.leads = member.leads.saturating_add((rank == 0).into());
            }
        }
        members
    }

    /// A reassignment to a leaving member is cancelled, because that member may never start. Others run to their end.
    fn while_moving(&self) -> Option<Step> {
        let running = Vec::from_iter(self.partitions().filter(|(.., it)| it.is_moving()));
        let (topic, ..) = running.first()?;
        let is_obsolete = |it: &Partition| it.adding.iter().any(|member| *member >= self.staying);
        let cancelled = running.iter().filter(|(.., it)| is_obsolete(it) && can_cancel(it));
        let cancelled = Vec::from_iter(cancelled.map(|(topic, partition, present)| Reassignment {
            topic: (*topic).to_owned(),
            partition: *partition,
            from: present.replicas.clone(),
            to: None,
        }));
        Some(if cancelled.is_empty() {
            Step::Wait(format!("the new replicas of {topic} are catching up"))
        } else {
            Step::Apply(cancelled)
        })
    }

    /// A leaving member may be down, because its replicas can be copied from the others.
    fn start(&self, topic: &TopicLayout, moves: Vec<Reassignment>) -> Step {
        if let Some(member) = (0..self.staying).find(|it| !self.layout.brokers.contains(it)) {
            return Step::Wait(format!("broker {member} is not in the cluster"));
        }
        let is_behind = |it: &Partition| {
            let mut staying = it.replicas.iter().filter(|member| **member < self.staying);
            it.in_sync.is_empty() || staying.any(|member| !it.in_sync.contains(member))
        };
        match moves.iter().find(|it| is_behind(&topic.partitions[it.partition])) {
            Some(Reassignment { topic, partition, .. }) => Step::Wait(format!(
                "the replicas of partition {partition} of {topic} are not in sync"
            )),
            None => Step::Apply(moves),
        }
    }

    fn partitions(&self) -> impl Iterator<Item = (&'a str, usize, &'a Partition)> {
        self.layout.topics.iter().flat_map(|(name, topic)| {
            let numbered = topic.partitions.iter().enumerate();
            numbered.map(|(number, it)| (name.as_str(), number, it))
        })
    }
}

/// Cancelling drops the new replicas, so enough of the old ones must be in sync.
fn can_cancel(partition: &Partition) -> bool {
    let old = |all: &[u16]| all.iter().filter(|it| !partition.adding.contains(it)).count();
    old(&partition.in_sync) >= old(&partition.replicas).min(LEAST_IN_SYNC)
}

impl Progress {
    /// The room that further members add is there only when the partitions have moved to them. A lower limit applies at
    /// once, so that the remaining members have room for what they take over.
    pub fn keeps_retention(&self, topic: &str, wanted: u64) -> bool {
        let is_raised = |present: &i64| u64::try_from(*present).is_ok_and(|it| 0 < it && it < wanted);
        self.unsettled
            .as_ref()
            .is_none_or(|all| all.get(topic).is_some_and(is_raised))
    }
}

impl fmt::Display for Step {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Step::Wait(why) => formatter.write_str(why),
            Step::Apply(all) => {
                let first = all.first();
                let verb = if first.is_some_and(|it| it.to.is_some()) {
                    "start"
                } else {
                    "cancel"
                };
                let topic = first.map(|it| it.topic.as_str()).unwrap_or_default();
                write!(formatter, "the brokers are asked to {verb} the move of {topic}")
            }
        }
    }
}
