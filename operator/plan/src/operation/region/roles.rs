//! The roles of the two regions, and the steps from one to another. Each region decides alone, from its own record and the
//! other region's, either of which can be out of date. See docs/decisions/standby-region.md for the safety argument.

use crate::component::region_link::replication::Regions;
use crate::datastore::postgres::FAR_BEHIND;
use crate::datastore::region::{Leader, Record};
use jiff::{SignedDuration, Timestamp};
use shop_api::region::RegionPhase::{
    self, Active, Demoting, Fenced, HandedOver, Joining, Promoting, Rebuilding, Standby, Stopping, TakingOver, Unknown,
};
use shop_api::region::{Action, Handover};
use std::collections::BTreeMap;

/// An evacuation that is younger waits for a successor that does not answer, because one poll can fail on a busy node.
const PATIENCE: SignedDuration = SignedDuration::from_mins(1);

/// An evacuation that is younger waits for a standby that is not streaming. The shop is closed meanwhile.
const REWIND: SignedDuration = SignedDuration::from_mins(2);

const FENCED: &str = "the databases are read-only and unchanged, because they may have commits that the other region \
    lacks. If the other region is active, save what you need and run kubectl shop region rebuild. If this \
    region has the newest data, run kubectl shop region failover";

/// Whether a region is the writer of its epoch, or is becoming it.
fn claims(region: &Record) -> bool {
    matches!(region.phase, Active | Stopping | Demoting | TakingOver | Promoting)
}

/// The role that a region has next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Role {
    pub phase: RegionPhase,
    pub epoch: u32,
    pub handover: Option<Handover>,
    /// What the role means, or what the step waits for.
    pub message: String,
    /// Why an evacuation was cancelled in this step.
    pub cancellation: Option<String>,
}

/// What a region knows when it decides.
pub struct Facts {
    pub regions: Regions,
    /// What must stop before an evacuation can continue, in words.
    pub running: Option<String>,
    /// What must be emptied before the databases are promoted, in words.
    pub unprepared: Option<String>,
    /// What a rebuild must still delete, in words.
    pub undeleted: Option<String>,
    /// See `status.region.protectedEpoch`.
    pub protected_epoch: Option<u32>,
    pub now: Timestamp,
}

impl Facts {
    fn own(&self) -> &Record {
        &self.regions.own
    }

    fn peer(&self) -> Option<&Record> {
        self.regions.peer.as_ref().ok()
    }

    fn role(&self, phase: RegionPhase, message: impl Into<String>) -> Role {
        Role {
            phase,
            epoch: self.own().epoch,
            handover: self.own().handover.clone(),
            message: message.into(),
            cancellation: None,
        }
    }

    fn stay(&self, message: impl Into<String>) -> Role {
        self.role(self.own().phase, message)
    }

    fn enter(&self, phase: RegionPhase, epoch: u32, handover: Option<Handover>) -> Role {
        Role {
            epoch,
            handover,
            ..self.role(phase, "the role is changing")
        }
    }

    /// Applies a request, or says why it is refused. `id` is unique.
    pub fn on_request(&self, action: Action, id: &str) -> Result<Role, String> {
        let own = self.own();
        match (action, own.phase) {
            (Action::Evacuate, Active) => {
                self.regions.check().map_err(|problem| problem.message)?;
                let is_close = |_: &str, leader: &Leader| leader.lag_bytes.is_some_and(|lag| lag < FAR_BEHIND);
                if let Some(label) = self.regions.shard_without(is_close) {
                    return Err(format!("the standby of {label} is 16 MiB or more behind"));
                }
                let handover = Handover {
                    id: id.into(),
                    started_at: format!("{:.0}", self.now),
                    ..Handover::default()
                };
                Ok(self.enter(Stopping, own.epoch, Some(handover)))
            }
            (Action::Cancel, Stopping | Demoting) => Ok(self.resume()),
            (Action::Cancel, Rebuilding) => Ok(self.enter(Fenced, own.epoch, None)),
            (Action::Rebuild, Standby | Fenced) => {
                let source = self.regions.source()?;
                // Only a write to the witness lets the active region continue without its standby.
                if own.phase == Standby && source.has_barrier && !source.has_witness {
                    return Err(format!(
                        "region {} cannot use the witness, so its writes would fail",
                        source.region
                    ));
                }
                Ok(self.enter(Rebuilding, source.epoch, None))
            }
            (Action::Failover, Active | TakingOver | Promoting) if self.has_rival() => {
                Ok(self.enter(own.phase, own.epoch.saturating_add(1), None))
            }
            (Action::Failover, Standby | Fenced | HandedOver) => {
                if let Some(label) = self.regions.shard_without(|_, _| true) {
                    return Err(format!("{label} has no running copy in this region"));
                }
                // Only a standby may go on receiving WAL, because that can rewind its data.
                let phase = if own.phase == Standby { TakingOver } else { Promoting };
                Ok(self.enter(phase, self.highest_epoch().saturating_add(1), None))
            }
            (_, phase) => Err(format!("region {} is {phase:?}", own.region)),
        }
    }

    /// Whether the other region claims the same epoch, so that neither is fenced.
    fn has_rival(&self) -> bool {
        self.peer()
            .is_some_and(|peer| claims(peer) && peer.epoch == self.own().epoch)
    }

    /// A region that has lost its status and has not heard from the other cannot know it. The minutes since 1970 exceed
    /// any counted epoch, and grow with each such failover.
    fn highest_epoch(&self) -> u32 {
        let known = match (self.own().epoch, self.peer()) {
            (0, None) => u32::try_from(self.now.as_second() / 60).unwrap_or_default(),
            (own, peer) => own.max(peer.map_or(0, |it| it.epoch)),
        };
        known.max(self.regions.ruling().map_or(0, |it| it.epoch))
    }

    /// The step that follows from the two records and the databases.
    pub fn next(&self) -> Role {
        if let Some(peer) = self.peer().filter(|peer| self.is_replaced_by(peer)) {
            return self.enter(Fenced, self.own().epoch.max(peer.epoch), None);
        }
        let ruling = self.regions.ruling();
        if let Some(ruling) = ruling.filter(|it| claims(self.own()) && it.has_replaced(self.own())) {
            return self.enter(Fenced, ruling.epoch, None);
        }
        match self.own().phase {
            Joining => self.join(),
            Active => self.stay("this region serves customers"),
            Standby => self.follow(),
            Fenced => self.rejoin(),
            Rebuilding => self.rebuild(),
            Stopping => self.stop(),
            Demoting => self.demote(),
            HandedOver => self.await_successor(),
            TakingOver | Promoting => self.promote(),
            Unknown => self.stay("a newer release of the operator has recorded this role"),
        }
    }

    /// Whether the other region has become the writer without receiving all of this region's data.
    fn is_replaced_by(&self, peer: &Record) -> bool {
        let (own, claims) = (self.own(), claims(peer));
        match own.phase {
            Joining | Fenced | Unknown => false,
            HandedOver => claims && peer.epoch >= own.epoch && !self.is_taken_over(peer),
            // A writer with a lower epoch has been restored from an older copy.
            Standby | Rebuilding => claims && peer.epoch != own.epoch,
            // A region that has handed over at a higher epoch has been the writer since this one was.
            Active | Stopping | Demoting | TakingOver | Promoting => {
                (claims || peer.phase == HandedOver) && peer.epoch > own.epoch
            }
        }
    }

    fn is_taken_over(&self, peer: &Record) -> bool {
        let id = |record: &Record| record.handover.as_ref().map(|it| it.id.clone());
        peer.epoch == self.own().epoch && id(peer) == id(self.own())
    }

    fn join(&self) -> Role {
        let own = self.own();
        let peer = match &self.regions.peer {
            Ok(peer) => peer,
            Err(problem) => return self.stay(&problem.message),
        };
        match peer.phase {
            Joining if peer.preferred_region != own.preferred_region => {
                self.stay("spec.multiRegion.preferredRegion differs between the regions")
            }
            Joining if own.region == own.preferred_region => self.enter(Active, 1, None),
            Joining => self.stay(format!("waiting for region {} to create the databases", peer.region)),
            Active => match self.regions.compatible_peer() {
                Err(problem) => self.stay(problem.message),
                Ok(peer) if peer.has_leaders => self.enter(Standby, peer.epoch, None),
                Ok(peer) => self.stay(format!("waiting for the databases of region {}", peer.region)),
            },
            phase => self.stay(format!(
                "this region has no data, and region {0} is {phase:?}: to serve customers, run kubectl shop region \
                 failover in region {0}",
                peer.region
            )),
        }
    }

    /// A fenced region gives up its data by itself only if the successor has all that this region has acknowledged.
    fn rejoin(&self) -> Role {
        let next_epoch = self.protected_epoch.and_then(|it| it.checked_add(1));
        let has_all = |peer: &&Record| peer.lossless_takeover && Some(peer.epoch) == next_epoch;
        // A primary that is stopped would wait for a standby to take over.
        let is_demoted = self.regions.leaders.values().flatten().all(|it| it.is_in_recovery);
        if is_demoted && let Some(source) = self.regions.source().ok().filter(has_all) {
            return self.enter(Rebuilding, source.epoch, None);
        }
        Role {
            epoch: self.own().epoch.max(self.peer().map_or(0, |peer| peer.epoch)),
            ..self.stay(FENCED)
        }
    }

    fn rebuild(&self) -> Role {
        match (self.regions.source(), &self.undeleted) {
            (Err(why), _) => self.stay(format!("the rebuild waits, because {why}")),
            (Ok(_), Some(step)) => self.stay(step),
            (Ok(source), None) => self.enter(Standby, source.epoch, None),
        }
    }

    fn follow(&self) -> Role {
        let offer = self
            .peer()
            .filter(|it| it.phase == HandedOver && it.epoch > self.own().epoch);
        let Some((peer, handover)) = offer.and_then(|peer| Some((peer, peer.handover.as_ref()?))) else {
            return match self.regions.ruling().filter(|it| it.has_promoted(self.own())) {
                Some(ruling) => self.enter(TakingOver, ruling.epoch, None),
                None => self.stay("this region keeps a copy of the databases"),
            };
        };
        let has_all = |label: &str, leader: &Leader| {
            let has_end = handover.positions.get(label).is_some_and(|end| leader.position >= *end);
            has_end && leader.handover.as_ref() == Some(&handover.id)
        };
        match self.regions.shard_without(has_all) {
            Some(label) => self.stay(format!(
                "waiting for {label} to replay the last WAL of region {}",
                peer.region
            )),
            None => self.enter(TakingOver, peer.epoch, Some(handover.clone())),
        }
    }

    fn has_mark(&self, leader: &Leader) -> bool {
        leader.handover.as_ref() == self.own().handover.as_ref().map(|it| &it.id)
    }

    fn of_leaders(&self, value: impl Fn(&Leader) -> i64) -> BTreeMap<String, i64> {
        let leaders = self.regions.leaders.iter();
        let values = leaders.filter_map(|(label, leader)| Some((label.clone(), value(leader.as_ref()?))));
        values.collect()
    }

    /// Ends an evacuation before the handover. The other region has not been offered anything yet.
    fn resume(&self) -> Role {
        let phase = if self.own().phase == Stopping {
            Active
        } else {
            Promoting
        };
        // A handover without positions tells the promotion that the queues and the cache are current.
        let handover = self.own().handover.clone().filter(|_| phase == Promoting);
        self.enter(phase, self.own().epoch, handover)
    }

    fn cancel(&self, why: String) -> Role {
        Role {
            cancellation: Some(format!("the evacuation was cancelled, because {why}")),
            ..self.resume()
        }
    }

    /// Whether the evacuation began less than this time ago.
    fn is_younger_than(&self, age: SignedDuration) -> bool {
        let started = self.own().handover.as_ref().and_then(|it| it.started_at.parse().ok());
        started.is_some_and(|at| self.now.duration_since(at) < age)
    }

    /// The step that is due if the other region is not known to be the standby.
    fn without_successor(&self) -> Option<Role> {
        Some(match &self.regions.peer {
            Ok(peer) if peer.phase == Standby => return None,
            Ok(peer) => self.cancel(format!("region {} is {:?}", peer.region, peer.phase)),
            Err(problem) if self.is_younger_than(PATIENCE) => self.stay(&problem.message),
            Err(problem) => self.cancel(problem.message.clone()),
        })
    }

    fn stop(&self) -> Role {
        if let Some(role) = self.without_successor() {
            return role;
        }
        if let Some(running) = &self.running {
            return self.stay(format!("waiting for {running} to stop"));
        }
        if let Some(label) = self.regions.shard_without(|_, leader| self.has_mark(leader)) {
            return self.stay(format!("marking the last commit in {label}"));
        }
        // After a local failover, the standby can be ahead, and Patroni rewinds it only while its source is a primary.
        match self.regions.shard_without(|_, leader| leader.lag_bytes.is_some()) {
            Some(label) if !self.is_younger_than(REWIND) => {
                self.cancel(format!("{label} does not stream to the other region"))
            }
            Some(label) => self.stay(format!("waiting for {label} to stream to the other region again")),
            None => Role {
                handover: Some(Handover {
                    timelines: self.of_leaders(|leader| leader.timeline),
                    ..self.own().handover.clone().unwrap_or_default()
                }),
                ..self.role(Demoting, "demoting the databases")
            },
        }
    }

    fn demote(&self) -> Role {
        if let Some(role) = self.without_successor() {
            return role;
        }
        if let Some(label) = self.regions.shard_without(|_, leader| leader.is_in_recovery) {
            return self.stay(format!("waiting for {label} to restart as a standby"));
        }
        if let Some(label) = self.regions.shard_without(|_, leader| self.has_mark(leader)) {
            return self.cancel(format!("a failover of {label} has lost its last commit"));
        }
        let mut handover = self.own().handover.clone().unwrap_or_default();
        // The other region may be ahead of the new primary, and cannot be rewound now that this one is demoted.
        let has_same_primary =
            |label: &str, leader: &Leader| handover.timelines.get(label).is_none_or(|it| leader.timeline <= *it);
        if let Some(label) = self.regions.shard_without(has_same_primary) {
            return self.cancel(format!("{label} changed its primary just before its demotion"));
        }
        handover.positions = self.of_leaders(|leader| leader.position);
        self.enter(HandedOver, self.own().epoch.saturating_add(1), Some(handover))
    }

    fn await_successor(&self) -> Role {
        match &self.regions.peer {
            Ok(peer) if peer.phase == Active && self.is_taken_over(peer) => self.enter(Standby, peer.epoch, None),
            Ok(peer) => self.stay(format!("waiting for region {} to take over", peer.region)),
            Err(problem) => self.stay(format!(
                "{}. If that region is lost, run kubectl shop region failover here, which loses any orders that it has taken",
                problem.message
            )),
        }
    }

    fn promote(&self) -> Role {
        if let Some(unprepared) = &self.unprepared {
            return self.stay(unprepared);
        }
        let serves = |peer: &&Record| peer.has_services || peer.phase == Active;
        if let Some(peer) = self.peer().filter(serves) {
            return self.stay(format!(
                "waiting for region {} to stop its services; if its operator is not running, turn that region off",
                peer.region
            ));
        }
        if self.own().phase == TakingOver {
            return self.role(Promoting, "promoting the databases");
        }
        match self.regions.shard_without(|_, leader| !leader.is_in_recovery) {
            Some(label) => self.stay(format!("waiting for {label} to accept writes")),
            None => self.role(Active, "this region serves customers"),
        }
    }
}
