//! The next ruling for the witness, and the barrier's setting that follows from a ruling. Every link pod applies these
//! rules by itself, to facts that can be out of date. See docs/decisions/replication-barrier.md for the safety argument.

use super::pace::Pace;
use shop_api::region::RegionPhase::{Active, Demoting, Promoting, Standby, Stopping};
use shop_contract::barrier::Setting;
use shop_plan::datastore::region::Record;
use shop_plan::datastore::witness::{Entry, Ruling};
use std::collections::BTreeMap;
use std::time::Duration;

/// After this silence of the standby region, all shards commit alone, including the idle ones, which notice no stall. It
/// must be shorter than the least `failoverAfter`, so that a cut link causes no failover.
pub const PEER_SILENCE: Duration = Duration::from_secs(5);

/// What a link knows about the other region.
#[derive(Clone, Debug, Default)]
pub struct Peer {
    /// The last record that this process has received.
    pub record: Option<Record>,
    /// Whether the last call has returned that record.
    pub is_current: bool,
    /// For how long its link has not answered at all. A refusal is an answer.
    pub silence: Duration,
}

/// What the leader of a shard in this region is.
#[derive(Clone, Debug)]
pub enum Leader {
    Unknown,
    Primary(Pace),
    Copy {
        /// The `application_name` under which the other region's primary knows this member.
        name: String,
        /// For how long it has received nothing. `None` means that it is not connected.
        silence: Option<Duration>,
    },
}

pub struct Facts<'a> {
    pub own: &'a Record,
    pub peer: &'a Peer,
    /// Every shard, by label.
    pub leaders: &'a BTreeMap<String, Leader>,
    pub failover_after: Duration,
    /// For how long the witness has answered without a gap.
    pub witness_uptime: Duration,
}

impl Facts<'_> {
    /// The ruling that should replace the one that was read, if any.
    pub fn next(&self, found: Option<&Ruling>) -> Option<Ruling> {
        let next = match self.own.phase {
            Standby => self.as_standby(found?)?,
            _ if self.is_writer() => self.as_writer(found)?,
            _ => return None,
        };
        (Some(&next) != found).then_some(next)
    }

    /// The setting that should be written to a primary, if any. `ruling` must have been stored at the witness.
    pub fn setting(&self, label: &str, ruling: Option<&Ruling>) -> Option<Setting> {
        let Some(Leader::Primary(Pace { setting: current, .. })) = self.leaders.get(label) else {
            return None;
        };
        let wanted = match ruling.filter(|it| it.is_held_by(self.own)) {
            Some(ruling) => self.setting_of(&ruling.shards.get(label).cloned().unwrap_or_default()),
            // No standby can be in sync for an epoch that the barrier has never had, so a promoted region needs no witness.
            None if current.epoch != self.own.epoch => self.setting_of(&Entry::default()),
            None => return None,
        };
        (self.is_writer() && wanted.supersedes(current)).then_some(wanted)
    }

    /// The shards that wait for a standby in one ruling and commit alone in the next, each with the reason.
    pub fn given_up<'r>(&self, before: &'r Ruling, next: &Ruling) -> Vec<(&'r str, &'static str)> {
        let waits = |ruling: &Ruling, label: &str| ruling.shards.get(label).is_some_and(|it| it.standby.is_some());
        let reason = |label: &str| match self.leaders.get(label) {
            _ if next.epoch != before.epoch => "this region has become the writer",
            _ if !self.is_writer() || self.lacks_barrier() => "the services of one region do not use the barrier",
            _ if self.peer.silence >= PEER_SILENCE => "the link of the standby region does not answer",
            Some(Leader::Primary(pace)) if pace.is_stalled() => "its standby has stopped confirming commits",
            _ => "the witness has a ruling that is out of date",
        };
        let labels = before.shards.keys().map(String::as_str);
        let alone = labels.filter(|label| waits(before, label) && !waits(next, label));
        alone.map(|label| (label, reason(label))).collect()
    }

    fn is_writer(&self) -> bool {
        matches!(self.own.phase, Active | Stopping | Demoting | Promoting)
    }

    fn setting_of(&self, entry: &Entry) -> Setting {
        Setting {
            writer: self.own.uid.clone(),
            epoch: self.own.epoch,
            version: entry.version,
            standby: entry.standby.clone(),
        }
    }

    fn current_peer(&self) -> Option<&Record> {
        self.peer.record.as_ref().filter(|_| self.peer.is_current)
    }

    fn has_standby(&self) -> bool {
        self.current_peer()
            .is_some_and(|it| it.phase == Standby && it.epoch == self.own.epoch)
    }

    /// Whether one of the regions is known not to use the barrier.
    fn lacks_barrier(&self) -> bool {
        !self.own.has_barrier || self.current_peer().is_some_and(|it| !it.has_barrier)
    }

    fn as_writer(&self, found: Option<&Ruling>) -> Option<Ruling> {
        let own = self.own;
        let mut ruling = match found {
            Some(it) if it.is_held_by(own) => it.clone(),
            Some(it) if it.epoch < own.epoch || (it.epoch == own.epoch && it.region == own.region) => {
                claim(it, own, own.epoch)
            }
            // A missing ruling could be a deleted one that has replaced this region, or the standby could use another witness.
            None if self.has_standby() && self.current_peer().is_some_and(|it| it.lacks_ruling) => {
                claim(&Ruling::default(), own, own.epoch)
            }
            _ => return None,
        };
        for (label, leader) in self.leaders {
            self.advance(&mut ruling, label, leader);
        }
        Some(ruling)
    }

    /// A shard commits alone, then waits for a standby, and is in sync once that standby has caught up.
    fn advance(&self, ruling: &mut Ruling, label: &str, leader: &Leader) {
        let entry = ruling.shards.get(label).cloned().unwrap_or_default();
        let is_unwanted = self.lacks_barrier() || self.peer.silence >= PEER_SILENCE;
        let may_wait = !is_unwanted && self.has_standby();
        let recorded = self.setting_of(&entry);
        match leader {
            // The witness has lost its newest ruling.
            Leader::Primary(pace) if pace.setting.writer == recorded.writer && pace.setting.supersedes(&recorded) => {
                ruling.version = ruling.version.max(pace.setting.version);
                wait_for(ruling, label, None);
            }
            _ if entry.standby.is_some() && is_unwanted => wait_for(ruling, label, None),
            Leader::Primary(pace) if entry.standby.is_none() => {
                if may_wait && pace.is_steady() {
                    wait_for(ruling, label, pace.standby.clone());
                }
            }
            Leader::Primary(pace) if pace.is_stalled() => wait_for(ruling, label, None),
            Leader::Primary(pace) if may_wait && pace.setting == recorded && pace.has_caught_up() => {
                ruling.shards.entry(label.into()).or_default().is_in_sync = true;
            }
            _ => {}
        }
    }

    fn as_standby(&self, found: &Ruling) -> Option<Ruling> {
        // Only a process that has heard from the writer knows that its services use the barrier.
        let writer = self.peer.record.as_ref();
        let writer = writer.filter(|it| found.is_held_by(it) && it.epoch == self.own.epoch)?;
        if !self.own.has_barrier || !writer.has_barrier {
            let mut ruling = found.clone();
            for (label, _) in found.shards.iter().filter(|(_, it)| it.standby.is_some()) {
                wait_for(&mut ruling, label, None);
            }
            return Some(ruling);
        }
        let is_abandoned = |(label, leader): (&String, &Leader)| {
            let (Some(entry), Leader::Copy { name, silence }) = (found.shards.get(label), leader) else {
                return false;
            };
            let has_all = entry.is_in_sync && entry.standby.as_ref() == Some(name);
            has_all && silence.is_none_or(|it| it >= self.failover_after)
        };
        let is_lost = self.peer.silence >= self.failover_after && self.leaders.iter().all(is_abandoned);
        let is_complete = self.leaders.keys().eq(found.shards.keys());
        // After an outage of the witness, a writer that is only cut off gets the first turn.
        let has_waited = self.witness_uptime >= PEER_SILENCE;
        let successor = |(label, entry): (&String, &Entry)| Some((label.clone(), entry.standby.clone()?));
        (is_lost && is_complete && has_waited).then(|| Ruling {
            successors: found.shards.iter().filter_map(successor).collect(),
            ..claim(found, self.own, found.epoch.saturating_add(1))
        })
    }
}

/// A new writer commits alone.
fn claim(before: &Ruling, own: &Record, epoch: u32) -> Ruling {
    let replaced = if before.region == own.region {
        &before.replaced_uid
    } else {
        &before.uid
    };
    Ruling {
        epoch,
        region: own.region.clone(),
        uid: own.uid.clone(),
        replaced_uid: replaced.clone(),
        version: before.version,
        ..Ruling::default()
    }
}

fn wait_for(ruling: &mut Ruling, label: &str, standby: Option<String>) {
    ruling.version = ruling.version.saturating_add(1);
    let entry = Entry {
        version: ruling.version,
        standby,
        is_in_sync: false,
    };
    ruling.shards.insert(label.into(), entry);
}
