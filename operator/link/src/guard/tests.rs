mod loopback;
mod simulation;

use super::hearing::Hearing;
use super::pace::{PROBATION, Pace, Primary, STALL};
use super::rules::{Facts, Leader, PEER_SILENCE, Peer};
use crate::peer::Refusal;
use anyhow::anyhow;
use shop_api::region::RegionPhase::{self, Active, Fenced, HandedOver, Promoting, Standby};
use shop_contract::barrier::Setting;
use shop_plan::datastore::region::Record;
use shop_plan::datastore::witness::{Entry, Ruling};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

const SHARD: &str = "orders-0";
const MEMBER: &str = "region west 0";
const FAILOVER_AFTER: Duration = Duration::from_secs(10);

fn record(region: &str, phase: RegionPhase, epoch: u32) -> Record {
    Record {
        region: region.into(),
        uid: format!("uid of {region}"),
        phase,
        epoch,
        has_barrier: true,
        lacks_ruling: true,
        ..Record::default()
    }
}

/// East is the writer of epoch 3, and its only shard is in sync.
#[derive(Clone)]
struct Scene {
    own: Record,
    peer: Peer,
    leaders: BTreeMap<String, Leader>,
    found: Option<Ruling>,
    witness_uptime: Duration,
}

fn waiting() -> Setting {
    Setting {
        writer: "uid of east".into(),
        epoch: 3,
        version: 7,
        standby: Some(MEMBER.into()),
    }
}

fn primary(setting: Setting) -> Leader {
    let confirmed = [(MEMBER.into(), 1)].into();
    let reading = Primary {
        setting,
        flushed: 1,
        confirmed,
    };
    Leader::Primary(Pace::after(None, reading, Duration::ZERO))
}

impl Scene {
    fn in_east() -> Self {
        let entry = Entry {
            version: 7,
            standby: Some(MEMBER.into()),
            is_in_sync: true,
        };
        let ruling = Ruling {
            epoch: 3,
            region: "east".into(),
            uid: "uid of east".into(),
            version: 7,
            shards: [(SHARD.into(), entry)].into(),
            ..Ruling::default()
        };
        Self {
            own: record("east", Active, 3),
            peer: Peer {
                record: Some(record("west", Standby, 3)),
                is_current: true,
                silence: Duration::ZERO,
            },
            leaders: [(SHARD.into(), primary(waiting()))].into(),
            found: Some(ruling),
            witness_uptime: PEER_SILENCE,
        }
    }

    /// East has just been silent for long enough.
    fn in_west() -> Self {
        let (name, silence) = (MEMBER.into(), None);
        Self {
            own: record("west", Standby, 3),
            peer: Peer {
                record: Some(record("east", Active, 3)),
                is_current: false,
                silence: FAILOVER_AFTER,
            },
            leaders: [(SHARD.into(), Leader::Copy { name, silence })].into(),
            ..Self::in_east()
        }
    }

    fn with(mut self, change: impl FnOnce(&mut Self)) -> Self {
        change(&mut self);
        self
    }

    fn facts(&self) -> Facts<'_> {
        Facts {
            own: &self.own,
            peer: &self.peer,
            leaders: &self.leaders,
            failover_after: FAILOVER_AFTER,
            witness_uptime: self.witness_uptime,
        }
    }

    fn next(&self) -> Option<Ruling> {
        self.facts().next(self.found.as_ref())
    }

    fn lead(&mut self, leader: Leader) {
        self.leaders.insert(SHARD.into(), leader);
    }

    fn ruling(&mut self) -> &mut Ruling {
        self.found.as_mut().unwrap()
    }

    fn heard(&mut self) -> &mut Record {
        self.peer.record.as_mut().unwrap()
    }
}

type Change = fn(&mut Scene);

#[test]
fn the_standby_takes_over_only_from_a_silent_writer_whose_commits_it_has() {
    let ruling = Scene::in_west().next().unwrap();
    assert!(ruling.has_promoted(&record("west", Standby, 3)) && ruling.has_replaced(&record("east", Active, 3)));
    fn copy(name: &str, silence: Option<Duration>) -> Leader {
        let name = name.into();
        Leader::Copy { name, silence }
    }
    let obstacles: [(&str, Change); 12] = [
        ("witness just back", |it| it.witness_uptime /= 2),
        ("short silence", |it| it.peer.silence /= 2),
        ("never heard", |it| it.peer.record = None),
        ("another writer", |it| it.heard().uid = "new".into()),
        ("another epoch", |it| it.own.epoch = 2),
        ("fenced", |it| it.own.phase = Fenced),
        ("no ruling", |it| it.found = None),
        ("catching up", |it| {
            it.ruling().shards.get_mut(SHARD).unwrap().is_in_sync = false
        }),
        ("missing shard", |it| {
            drop(it.ruling().shards.insert("orders-1".into(), Entry::default()))
        }),
        ("no leader", |it| it.lead(Leader::Unknown)),
        ("another member", |it| it.lead(copy("region west 1", None))),
        ("WAL arrives", |it| it.lead(copy(MEMBER, Some(STALL)))),
    ];
    for (name, obstacle) in obstacles {
        assert_eq!(Scene::in_west().with(obstacle).next(), None, "{name}");
    }
}

#[test]
fn either_region_ends_the_protection_when_it_no_longer_holds() {
    assert_eq!(Scene::in_east().next(), None);
    let scenes = [
        Scene::in_east().with(|it| it.own.has_barrier = false),
        Scene::in_east().with(|it| it.heard().has_barrier = false),
        Scene::in_east().with(|it| it.peer.silence = PEER_SILENCE),
        Scene::in_west().with(|it| it.own.has_barrier = false),
        Scene::in_west().with(|it| it.heard().has_barrier = false),
    ];
    for scene in scenes {
        let next = scene.next().unwrap();
        let alone = Entry {
            version: 8,
            ..Entry::default()
        };
        assert_eq!((next.epoch, &next.shards[SHARD]), (3, &alone));
    }
}

#[test]
fn a_missing_or_foreign_ruling_lifts_no_barrier() {
    let lifts = |scene: &Scene| {
        let ruling = scene.next().or(scene.found.clone());
        let setting = scene.facts().setting(SHARD, ruling.as_ref());
        setting.is_some_and(|it| it.standby.is_none())
    };
    let cut_off = Scene::in_east().with(|it| (it.peer.is_current, it.peer.silence) = (false, PEER_SILENCE));
    assert!(lifts(&cut_off));
    assert!(!lifts(&cut_off.clone().with(|it| it.found = None)));
    assert!(!lifts(&cut_off.clone().with(|it| it.found = Scene::in_west().next())));
    assert!(!lifts(&cut_off.clone().with(|it| it.own.phase = HandedOver)));
    // A deleted ruling is created again while the other region is known to be the standby.
    assert!(lifts(&Scene::in_east().with(|it| it.found = None)));
    let with_other_witness = Scene::in_east().with(|it| (it.found, it.heard().lacks_ruling) = (None, false));
    assert_eq!(with_other_witness.next(), None);
    // A region that a person or an evacuation has promoted needs no witness.
    let promoted = cut_off.with(|it| (it.own, it.found) = (record("west", Promoting, 4), None));
    assert!(lifts(&promoted));
}

#[test]
fn a_standby_is_given_up_after_a_stall_and_awaited_again_after_its_probation() {
    let read = |before, flushed, confirmed, now| {
        let reading = Primary {
            flushed,
            confirmed: [(MEMBER.into(), confirmed)].into(),
            ..Primary::default()
        };
        Pace::after(before, reading, now)
    };
    let behind = read(None, 10, 5, Duration::ZERO);
    assert!(!behind.has_caught_up() && !behind.is_stalled());
    assert!(read(Some(behind.clone()), 20, 9, STALL).is_stalled());
    let caught_up = read(Some(behind), 20, 10, STALL);
    assert!(caught_up.has_caught_up() && !caught_up.is_stalled() && !caught_up.is_steady());
    assert!(read(Some(caught_up.clone()), 30, 20, STALL + PROBATION).is_steady());
    assert!(!read(Some(caught_up), 30, 19, STALL + PROBATION).is_steady());
}

#[test]
fn a_refusal_is_no_silence() {
    let (mut hearing, start) = (Hearing::default(), Instant::now());
    hearing.note(Ok(record("east", Active, 3)), start);
    for seconds in [20, 23] {
        hearing.note(Err(anyhow!("timed out")), start + Duration::from_secs(seconds));
    }
    let peer = hearing.peer();
    assert_eq!(
        (peer.silence.as_secs(), peer.is_current, peer.record.is_some()),
        (3, false, true)
    );
    let refusal = anyhow!(Refusal("it cannot read its record".into())).context("its address");
    hearing.note(Err(refusal), start + Duration::from_secs(30));
    assert_eq!(hearing.peer().silence, Duration::ZERO);
}

#[test]
fn only_an_automatic_takeover_names_the_members_that_have_every_commit() {
    let taken_over = Scene::in_west().next().unwrap();
    assert_eq!(taken_over.successors, [(SHARD.into(), MEMBER.into())].into());
    let forced = Scene::in_west().with(|it| (it.own, it.found) = (record("west", Promoting, 5), Some(taken_over)));
    let forced = forced.next().unwrap();
    assert_eq!((forced.epoch, forced.successors.len()), (5, 0));
}

#[test]
fn a_shard_that_is_given_up_is_reported_with_the_reason() {
    let reading = Primary {
        setting: waiting(),
        flushed: 9,
        ..Primary::default()
    };
    let stalled = Pace::after(Some(Pace::after(None, reading.clone(), Duration::ZERO)), reading, STALL);
    let stalled = [(SHARD.into(), Leader::Primary(stalled))].into();
    for (scene, expected) in [
        (Scene::in_east().with(|it| it.leaders = stalled), "stopped confirming"),
        (
            Scene::in_east().with(|it| it.peer.silence = PEER_SILENCE),
            "does not answer",
        ),
        (
            Scene::in_east().with(|it| it.own.has_barrier = false),
            "do not use the barrier",
        ),
        (Scene::in_west(), "has become the writer"),
    ] {
        let (facts, before) = (scene.facts(), scene.found.as_ref().unwrap());
        let reported = facts.given_up(before, &facts.next(Some(before)).unwrap());
        assert!(
            matches!(reported[..], [(SHARD, reason)] if reason.contains(expected)),
            "{reported:?}"
        );
        assert_eq!(facts.given_up(before, before), []);
    }
}
