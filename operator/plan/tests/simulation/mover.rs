//! A model of the mover. It follows `next` in operator/mover/src/decide.rs, but each step is atomic: the mover's own
//! simulation covers what happens when a step is interrupted.

use crate::cluster::CONFIG_MAP;
use crate::invariants::Checked;
use crate::postgres::shard_name;
use crate::world::{SHOP, World};
use jiff::{SignedDuration, Timestamp};
use shop_api::moves::{Layout, MoveStatus, ORDER_FILE, Order, Phase, Report};
use shop_contract::bucket::BUCKETS;
use shop_contract::database::KNOWN;
use shop_contract::shard_map::{FORMAT, Shard, ShardMap, even_range};

/// The progress of a move, of which every server has a copy.
#[derive(Clone, Default, PartialEq)]
pub struct State {
    id: u16,
    version: u64,
    generation: u64,
    switches: u64,
    switched_at: Timestamp,
    /// The timelines of all servers when the replication was set up. A promotion on either side breaks it.
    timelines: Vec<u32>,
    is_copying: bool,
    is_trusted: bool,
    is_proven: bool,
    has_ended: bool,
}

#[derive(Debug, PartialEq)]
enum Step {
    Wait(String),
    Plan,
    Copy,
    AwaitCopy,
    Verify,
    Follow,
    Switch,
    End,
    Ended,
}

/// The name of a mover's ConfigMap and Deployment.
pub fn mover_name(database: &str) -> String {
    format!("{SHOP}-{database}-mover")
}

fn shards(order: &Order, layout: Layout) -> Vec<String> {
    layout.indexes().map(|it| shard_name(&order.database, it)).collect()
}

fn all_shards(order: &Order) -> Vec<String> {
    [shards(order, order.from), shards(order, order.to)].concat()
}

impl State {
    fn is_switched(&self) -> bool {
        self.switches % 2 == 1
    }

    /// The layout that serves, and the one that follows.
    fn sides(&self, order: &Order) -> [Layout; 2] {
        match self.is_switched() {
            true => [order.to, order.from],
            false => [order.from, order.to],
        }
    }

    fn map(&self, order: &Order) -> ShardMap {
        let [serving, _] = self.sides(order);
        let all = order.from.indexes().chain(order.to.indexes()).zip(&order.addresses);
        let shard = |(index, addresses): (u16, &(_, _))| {
            let (pooler, primary) = addresses.clone();
            Shard {
                index,
                buckets: vec![even_range(index - serving.first, serving.shards)],
                pooler,
                primary,
            }
        };
        ShardMap {
            format: FORMAT,
            generation: self.generation + self.switches,
            buckets: BUCKETS,
            shards: all
                .filter(|(it, _)| serving.indexes().contains(it))
                .map(shard)
                .collect(),
        }
    }
}

impl World {
    pub fn order(&self, database: &str) -> Option<Order> {
        let stored = self.cluster.get(CONFIG_MAP, &mover_name(database))?;
        serde_json::from_str(stored.body["data"][ORDER_FILE].as_str()?).ok()
    }

    pub fn step_movers(&mut self) -> Checked {
        for database in KNOWN {
            let is_running = self.cluster.has_ready_pod(&mover_name(database));
            if let Some(order) = self.order(database).filter(|_| is_running) {
                let states = all_shards(&order).into_iter();
                let states = states.filter_map(|it| self.read(&it)?.move_state.clone());
                let known = states.filter(|it| it.id == order.to.first).max_by_key(|it| it.version);
                let step = self.next_step(&order, known.as_ref());
                // As in the real mover, the report is always one step behind the servers.
                self.publish_report(database, &order, known.as_ref(), &step);
                self.take_step(database, &order, known, &step)?;
            }
        }
        Ok(())
    }

    fn timelines(&self, order: &Order) -> Vec<u32> {
        all_shards(order).iter().map(|it| self.shards[it].timeline).collect()
    }

    fn next_step(&self, order: &Order, known: Option<&State>) -> Step {
        let state = known.cloned().unwrap_or_default();
        let [serving, following] = state.sides(order).map(|it| shards(order, it));
        let find = |side: &[String], has_tables: Option<bool>, why: &str| {
            let mut all = side.iter();
            let shard = all.find(|it| self.read(it).map(|it| it.last_order.is_some()) == has_tables)?;
            Some(Step::Wait(format!("{shard} {why}")))
        };
        let away = |side: &[String]| find(side, None, "does not answer");
        if let Some(doubt) = away(&serving).or(find(&serving, Some(false), "has no tables")) {
            return doubt;
        }
        if known.is_none() {
            return find(&following, Some(true), "has tables that this move did not create")
                .or(away(&following).filter(|_| order.is_adopted))
                .or(order.undo.then_some(Step::Ended))
                .or(away(&following))
                .unwrap_or(Step::Plan);
        }
        let has_arrived = state.is_switched() != order.undo;
        let is_due = self.now >= state.switched_at + SignedDuration::from_secs(order.undo_seconds);
        match away(&following) {
            _ if state.has_ended => Step::Ended,
            _ if has_arrived && (state.switches == 0 || (state.is_proven && is_due)) => Step::End,
            Some(wait) => wait,
            None if state.timelines != self.timelines(order) => Step::Copy,
            None if state.is_copying => Step::AwaitCopy,
            None if !state.is_trusted || (has_arrived && !state.is_proven) => Step::Verify,
            None if has_arrived || order.hold.is_some() => Step::Follow,
            None => Step::Switch,
        }
    }

    fn take_step(&mut self, database: &'static str, order: &Order, known: Option<State>, step: &Step) -> Checked {
        let mut state = known.clone().unwrap_or_default();
        let [serving, following] = state.sides(order).map(|it| shards(order, it));
        match step {
            Step::Wait(_) | Step::Ended | Step::Follow => {}
            Step::Plan => {
                let maps = serving.iter().filter_map(|it| self.read(it)?.note.map.as_ref());
                state.generation = maps.map(|it| it.generation).fold(order.generation, u64::max);
                state.id = order.to.first;
            }
            Step::Copy => {
                for shard in &following {
                    self.check_overwrite(shard)?;
                    self.write(shard, |it| it.last_order = Some(0));
                }
                (state.timelines, state.is_copying, state.is_trusted) = (self.timelines(order), true, false);
            }
            Step::AwaitCopy => state.is_copying = false,
            Step::Verify => (state.is_trusted, state.is_proven) = (true, true),
            Step::Switch => {
                let source = self.read(&serving[0]).expect("the primary answers").clone();
                for shard in &following {
                    self.write(shard, |it| {
                        (it.last_order, it.live) = (source.last_order, source.live.clone())
                    });
                }
                self.check_cutover(database)?;
                self.truth.serving.insert(database, following);
                self.switches += 1;
                (state.switches, state.switched_at, state.is_proven) = (state.switches + 1, self.now, false);
                self.count(if order.undo { "cutovers back" } else { "cutovers" });
            }
            Step::End => {
                state.has_ended = true;
                self.count(if order.undo {
                    "moves cancelled"
                } else {
                    "moves completed"
                });
            }
        }
        if state != known.unwrap_or_default() {
            state.version += 1;
            self.record(format!("the mover of {database} takes the step {step:?}"));
        }
        if state.version > 0 {
            self.settle(order, &state);
        }
        Ok(())
    }

    /// Gives the state to every server that answers and does not have it yet.
    fn settle(&mut self, order: &Order, state: &State) {
        for layout in [order.from, order.to] {
            for (position, shard) in (0..).zip(shards(order, layout)) {
                if self
                    .read(&shard)
                    .is_some_and(|it| it.move_state.as_ref() != Some(state))
                {
                    self.write(&shard, |contents| {
                        contents.move_state = Some(state.clone());
                        contents.note.buckets = Some(even_range(position, layout.shards));
                        contents.note.map = Some(state.map(order));
                    });
                }
            }
        }
    }

    fn publish_report(&mut self, database: &str, order: &Order, known: Option<&State>, step: &Step) {
        let state = known.cloned().unwrap_or_default();
        let key = (CONFIG_MAP.into(), mover_name(database));
        let stored = self.cluster.objects.get_mut(&key).expect("the order was read from it");
        let before = stored.report.as_ref().filter(|it| it.id == order.to.first);
        let same_phase = before.map(|it| it.status.phase).unwrap_or_default();
        let (phase, message) = match step {
            Step::Ended if state.is_switched() => (Phase::Completed, "it has ended".into()),
            Step::Ended => (Phase::Cancelled, "it has ended".into()),
            Step::Wait(why) => (same_phase, why.clone()),
            Step::Copy | Step::AwaitCopy => (Phase::Copying, "copying".into()),
            Step::Verify => (Phase::Verifying, "comparing".into()),
            Step::Switch => (Phase::Switching, "switching".into()),
            Step::Follow if state.is_switched() == order.undo => {
                let hold = order.hold.as_deref().unwrap_or_default();
                (Phase::Verified, format!("the cutover waits for {hold}"))
            }
            Step::Follow => (Phase::Switched, "replicating back".into()),
            Step::Plan | Step::End => (same_phase, "changing the replication".into()),
        };
        let report = Report {
            id: order.to.first,
            map: known.map(|it| it.map(order)),
            status: MoveStatus {
                phase,
                message,
                is_stuck: matches!(step, Step::Wait(_)),
                is_switched: state.is_switched(),
                has_cut_over: state.switches > 0,
                ..MoveStatus::default()
            },
        };
        // A mover that reaches only some servers must not replace a report that knows more.
        let rank = |it: &Report| {
            (
                it.id,
                it.status.phase.has_ended(),
                it.map.as_ref().map(|it| it.generation),
            )
        };
        if stored
            .report
            .as_ref()
            .is_none_or(|it| *it != report && rank(it) <= rank(&report))
        {
            let line = format!("the mover of {database} reports {phase:?}: {}", report.status.message);
            stored.report = Some(report);
            self.record(line);
        }
    }
}
