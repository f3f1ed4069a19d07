//! Two link pods in each region run the real rules against a model of one shard. Their reads and writes interleave at
//! random, and a write can arrive long after its pod has given up on it.

use super::*;
use proptest::prelude::*;
use proptest::test_runner::TestRunner;
use std::cell::Cell;

#[derive(Clone, Copy, Debug)]
enum Step {
    /// The next operation of a pod. Pods 0 and 1 are in the east. With `true`, a write is delayed.
    Pod(usize, bool),
    DeliverDelayed,
    Tick,
    Commit,
    Replicate,
    ToggleLink,
    ToggleWitness(usize),
    /// A local failover in the west, to a member that can be behind.
    ChangeMember,
}

#[derive(Clone)]
enum Write {
    Ruling(u32, Ruling),
    Setting(Setting),
}

#[derive(Clone, Default)]
struct Pod {
    operation: u8,
    pace: Option<Pace>,
    peer: Peer,
    leaders: BTreeMap<String, Leader>,
    found: Option<(Option<Ruling>, u32)>,
}

#[derive(Default)]
struct World {
    now: Duration,
    ruling: Option<Ruling>,
    resource_version: u32,
    primary: Primary,
    /// The position of each member in the west, and which of them leads.
    copies: [i64; 2],
    member: usize,
    cut_since: Option<Duration>,
    lacks_witness: [bool; 2],
    pods: [Pod; 4],
    delayed: Vec<Write>,
    acknowledged: i64,
    ignores_barrier: bool,
}

impl World {
    fn name(&self) -> String {
        format!("region west {}", self.member)
    }

    fn is_taken_over(&self) -> bool {
        self.ruling.as_ref().is_some_and(|it| it.region == "west")
    }

    fn step(&mut self, step: Step) {
        match step {
            Step::Pod(index, is_delayed) => self.run(index, is_delayed),
            Step::DeliverDelayed if !self.delayed.is_empty() => {
                let write = self.delayed.remove(0);
                self.apply(write);
            }
            Step::Tick => self.now += Duration::from_secs(1),
            Step::Commit => self.primary.flushed += 1,
            Step::Replicate if self.cut_since.is_none() && !self.is_taken_over() => {
                let position = self.primary.flushed.min(self.copies[self.member] + 4);
                self.copies[self.member] = position;
                self.primary.confirmed.insert(self.name(), position);
            }
            Step::ToggleLink => self.cut_since = self.cut_since.is_none().then_some(self.now),
            Step::ToggleWitness(side) => self.lacks_witness[side] ^= true,
            // The guarantee excludes a local failover in the west during the takeover itself.
            Step::ChangeMember if self.cut_since.is_none() && !self.is_taking_over() => self.member = 1 - self.member,
            Step::DeliverDelayed | Step::Replicate | Step::ChangeMember => {}
        }
        let standby = self.primary.setting.standby.as_ref().filter(|_| !self.ignores_barrier);
        let passed = standby.map_or(Some(&self.primary.flushed), |it| self.primary.confirmed.get(it));
        self.acknowledged = self.acknowledged.max(passed.copied().unwrap_or_default());
    }

    fn is_taking_over(&self) -> bool {
        let is_claim = |write: &Write| matches!(write, Write::Ruling(_, it) if it.region == "west");
        let has_waited = self.pods[2..].iter().any(|it| it.peer.silence >= FAILOVER_AFTER);
        self.is_taken_over() || has_waited || self.delayed.iter().any(is_claim)
    }

    fn apply(&mut self, write: Write) -> bool {
        match write {
            Write::Ruling(version, ruling) if version == self.resource_version => {
                (self.ruling, self.resource_version) = (Some(ruling), version + 1);
            }
            Write::Setting(setting) if setting.supersedes(&self.primary.setting) => {
                self.primary.setting = setting;
                self.primary.flushed += 1;
            }
            _ => return false,
        }
        true
    }

    fn send(&mut self, write: Write, is_delayed: bool) -> bool {
        if is_delayed {
            self.delayed.push(write);
            return false;
        }
        self.apply(write)
    }

    /// The operations are those of `Guard::step`.
    fn run(&mut self, index: usize, is_delayed: bool) {
        let (side, mut pod) = (index / 2, self.pods[index].clone());
        let records = [record("east", Active, 1), record("west", Standby, 1)];
        let (peer, leaders) = (pod.peer.clone(), pod.leaders.clone());
        let facts = Facts {
            own: &records[side],
            peer: &peer,
            leaders: &leaders,
            failover_after: FAILOVER_AFTER,
            witness_uptime: PEER_SILENCE,
        };
        match (pod.operation, pod.found.clone()) {
            (0, _) => self.observe(&mut pod, side, &records[1 - side]),
            (1, _) => pod.found = (!self.lacks_witness[side]).then(|| (self.ruling.clone(), self.resource_version)),
            (2, Some((found, version))) => {
                if let Some(next) = facts.next(found.as_ref())
                    && self.send(Write::Ruling(version, next.clone()), is_delayed)
                {
                    pod.found = Some((Some(next), version + 1));
                }
            }
            (2, None) => {}
            (_, found) => {
                if let Some(setting) = facts.setting(SHARD, found.and_then(|it| it.0).as_ref()) {
                    self.send(Write::Setting(setting), is_delayed);
                }
            }
        }
        pod.operation = (pod.operation + 1) % 4;
        self.pods[index] = pod;
    }

    fn observe(&self, pod: &mut Pod, side: usize, other: &Record) {
        let is_current = self.cut_since.is_none();
        pod.peer = Peer {
            record: is_current.then(|| other.clone()).or(pod.peer.record.take()),
            is_current,
            silence: self.cut_since.map(|since| self.now - since).unwrap_or_default(),
        };
        let leader = if side == 0 {
            let pace = Pace::after(pod.pace.take(), self.primary.clone(), self.now);
            Leader::Primary(pod.pace.insert(pace).clone())
        } else {
            let (name, silence) = (self.name(), Some(pod.peer.silence));
            Leader::Copy { name, silence }
        };
        pod.leaders = [(SHARD.into(), leader)].into();
    }

    fn has_lost_a_commit(&self) -> bool {
        self.is_taken_over() && self.acknowledged > self.copies[self.member]
    }

    fn rounds(&mut self, count: usize) {
        let pods = [0, 1, 2, 3].map(|index| [Step::Pod(index, false); 4]).concat();
        let round = [
            &pods[..],
            &[Step::Tick, Step::Commit, Step::DeliverDelayed],
            &[Step::Replicate; 40],
        ]
        .concat();
        round.repeat(count).into_iter().for_each(|step| self.step(step));
    }
}

fn run(ignores_barrier: bool, at_the_end: impl Fn(World, bool)) {
    let step = prop_oneof![
        240 => (0..4_usize, prop::bool::weighted(0.2)).prop_map(|(index, is_delayed)| Step::Pod(index, is_delayed)),
        4 => Just(Step::DeliverDelayed),
        16 => Just(Step::Tick),
        30 => Just(Step::Commit),
        30 => Just(Step::Replicate),
        1 => Just(Step::ToggleLink),
        1 => (0..2_usize).prop_map(Step::ToggleWitness),
        1 => Just(Step::ChangeMember),
    ];
    let config = ProptestConfig {
        failure_persistence: None,
        max_shrink_iters: 0,
        ..ProptestConfig::with_cases(300)
    };
    let scenario = |steps: Vec<Step>| {
        let mut world = World {
            ignores_barrier,
            ..World::default()
        };
        let mut has_lost = false;
        for step in steps {
            world.step(step);
            has_lost |= world.has_lost_a_commit();
        }
        at_the_end(world, has_lost);
        Ok(())
    };
    TestRunner::new(config)
        .run(&prop::collection::vec(step, 0..3000), scenario)
        .unwrap();
}

/// The east is cut off from everything at the worst moment, and keeps committing.
fn isolate_the_east(world: &mut World) {
    (world.cut_since, world.lacks_witness) = (world.cut_since.or(Some(world.now)), [true, false]);
    world.rounds(15);
}

#[test]
fn a_takeover_loses_no_acknowledged_commit() {
    let takeovers = Cell::new(0);
    run(false, |mut world, has_lost| {
        isolate_the_east(&mut world);
        world.lacks_witness = [false; 2];
        world.rounds(10);
        assert!(!has_lost && !world.has_lost_a_commit());
        takeovers.set(takeovers.get() + u32::from(world.is_taken_over()));
        // A region that has not been replaced sells again.
        assert!(world.is_taken_over() || world.acknowledged == world.primary.flushed);
    });
    assert!(takeovers.get() > 30, "only {} takeovers", takeovers.get());
}

#[test]
fn without_the_barrier_a_takeover_loses_commits() {
    let losses = Cell::new(0);
    run(true, |mut world, _| {
        isolate_the_east(&mut world);
        losses.set(losses.get() + u32::from(world.has_lost_a_commit()));
    });
    assert!(losses.get() > 30, "only {} losses", losses.get());
}

#[test]
fn a_healed_network_leads_back_to_protection() {
    run(false, |mut world, _| {
        (world.cut_since, world.lacks_witness) = (None, [false; 2]);
        world.rounds(40);
        assert!(world.is_taken_over() || world.ruling.unwrap().is_in_sync(SHARD));
    });
}
