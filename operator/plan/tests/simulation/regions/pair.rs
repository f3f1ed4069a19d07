//! Two worlds that are the regions of one shop, and what must hold between them.

use super::link::Arrivals;
use super::scenario::{Event, Side};
use crate::events;
use crate::invariants::{Checked, Violation, forbid};
use crate::world::{DATABASES, World};
use jiff::SignedDuration;
use kube::ResourceExt;
use serde_json::json;
use shop_api::condition::REGION_REPLICATING;
use shop_api::region::RegionPhase::{self, Active, Fenced, HandedOver, Promoting, Standby};
use shop_api::region::{Action, REQUEST_ANNOTATION, RegionStatus, Request};

const CONVERGES: &str = "the regions converge";
const MOST_TICKS: u32 = 400;
const MOST_ROUNDS: u32 = 12;

#[derive(Clone)]
pub struct Pair {
    pub sides: [World; 2],
    /// The side that has the acknowledged orders, and the epoch at which it got them.
    writer: usize,
    epoch: u32,
    is_cut: bool,
    /// Nothing happens in a lost region until it returns.
    lost: Option<usize>,
    /// Whether a person has accepted a loss of data.
    was_forced: bool,
}

fn role(world: &World) -> RegionStatus {
    world.status().region.unwrap_or_default()
}

impl Pair {
    /// Gives a running shop a standby region.
    pub fn around(mut east: World, standby: &str) -> Result<Self, Violation> {
        let mut spec = east.shop.spec.clone();
        let regions = ["east", "west"].map(|name| json!({"name": name, "address": format!("{name}.example.com")}));
        let section = json!({"regions": regions, "preferredRegion": "east", "replication": "Asynchronous",
            "standby": standby, "link": {"secretRef": {"name": "link"}}});
        spec.multi_region = serde_json::from_value(section).expect("the section is valid");
        let mut west = World::new(spec.clone());
        (east.region, west.region) = (Some("east"), Some("west"));
        (west.now, west.passwords) = (east.now, east.passwords.clone());
        west.shop.metadata.uid = Some("second".into());
        east.set_spec(spec);
        let mut pair = Self {
            sides: [east, west],
            writer: 0,
            epoch: 1,
            is_cut: false,
            lost: None,
            was_forced: false,
        };
        pair.converge()?;
        pair.sides.iter_mut().for_each(|it| it.coverage.clear());
        Ok(pair)
    }

    fn index(&self, side: Side) -> usize {
        match side {
            Side::Writer => self.writer,
            Side::Other => 1 - self.writer,
        }
    }

    pub fn happen(&mut self, event: &Event) {
        match event {
            Event::InBoth(event) => self.sides.iter_mut().for_each(|it| it.happen(event.clone())),
            // A new ShopDeployment cannot tell an edit that was waiting or rejected from the layout of its volumes.
            Event::In(side, events::Event::RecreateShop) => {
                let world = &mut self.sides[self.index(*side)];
                let postgres = &mut world.shop.spec.postgres;
                (postgres.orders.shards, postgres.inventory) = (Some(1), None);
                world.shop.spec.backup.iter_mut().for_each(|it| it.restore_to = None);
                world.happen(events::Event::RecreateShop);
            }
            Event::In(side, event) => self.sides[self.index(*side)].happen(event.clone()),
            Event::Request(side, action) => self.request(self.index(*side), *action),
            Event::CutLink => self.is_cut = true,
            Event::Lose(side) => self.lost = Some(self.index(*side)),
            Event::FaultsEnd => {
                (self.is_cut, self.lost) = (false, None);
                self.happen(&Event::InBoth(events::Event::FaultsEnd));
            }
        }
    }

    fn request(&mut self, side: usize, action: Action) {
        self.was_forced |= action == Action::Failover;
        let world = &mut self.sides[side];
        let request = Request {
            action,
            shop_uid: world.shop.uid().unwrap_or_default(),
            epoch: role(world).epoch,
            id: world.cluster.new_uid(),
        };
        world.record(format!("the user requests {request}"));
        let annotations = world.shop.annotations_mut();
        annotations.insert(REQUEST_ANNOTATION.into(), request.to_string());
    }

    /// Runs at most this many ticks, and returns whether both regions have stopped changing.
    pub fn run(&mut self, ticks: u32) -> Result<bool, Violation> {
        let mut quiet_ticks = 0;
        for _ in 0..ticks {
            let mut has_changed = false;
            for side in [0, 1] {
                let is_linked = !self.is_cut && self.lost.is_none();
                let arrivals = is_linked.then(|| self.sides[side].arrivals_from(&self.sides[1 - side]));
                self.sides[side].arrivals = arrivals.unwrap_or_else(Arrivals::default);
                if self.lost != Some(side) {
                    self.sides[side].tick()?;
                    self.sell(side)?;
                    has_changed |= self.sides[side].has_changed;
                }
            }
            let now = self.sides[0].now.max(self.sides[1].now);
            self.sides.iter_mut().for_each(|it| it.now = now);
            // News takes a tick to cross the link.
            quiet_ticks = if has_changed { 0 } else { quiet_ticks + 1 };
            if quiet_ticks == 2 {
                return Ok(true);
            }
        }
        Ok(false)
    }

    pub fn run_until_quiet(&mut self) -> Checked {
        let is_quiet = self.run(MOST_TICKS)?;
        forbid(CONVERGES, (!is_quiet).then(|| "they never stop changing".into()))
    }

    fn sell(&mut self, side: usize) -> Checked {
        let now = role(&self.sides[side]);
        if matches!(now.phase, Active | Promoting) && now.epoch > self.epoch {
            self.epoch = now.epoch;
            if side != self.writer {
                self.change_writer(now.handover.is_none())?;
            }
        }
        let world = &mut self.sides[side];
        let has_changed_layout = world.switches > 0 || world.coverage.contains_key("password rotations finished");
        let finding = has_changed_layout.then(|| format!("it has happened in {}", now.name));
        forbid("no move, restore or rotation takes effect in one region alone", finding)?;
        if side != self.writer {
            let finding = (world.is_selling() && !self.was_forced).then(|| format!("{} sells too", now.name));
            return forbid("only one region takes orders", finding);
        }
        world.take_an_order()?;
        world.check_data()
    }

    /// The successor of an evacuation must have the last acknowledged order, which its own checks then find out.
    fn change_writer(&mut self, is_failover: bool) -> Checked {
        let finding = (is_failover && !self.was_forced).then(|| "the standby has promoted itself".into());
        forbid("only a person starts an asynchronous failover", finding)?;
        let truth = &mut self.sides[self.writer].truth;
        let last_order = truth.last_order;
        (truth.serving, truth.has_standbys) = Default::default();
        self.writer = 1 - self.writer;
        let world = &mut self.sides[self.writer];
        world.count(if is_failover { "failovers" } else { "evacuations" });
        world.truth.serving = DATABASES.map(|it| (it, world.shards_of(it))).into();
        world.truth.last_order = last_order;
        let volumes = world.cluster.claims.values_mut().filter_map(|it| it.contents.as_mut());
        volumes
            .filter(|_| is_failover)
            .for_each(|it| it.last_order = Some(last_order));
        Ok(())
    }

    fn phases(&self) -> [RegionPhase; 2] {
        [Side::Writer, Side::Other].map(|side| role(&self.sides[self.index(side)]).phase)
    }

    /// Without faults, and with a person who keeps the writer's data and manifest, one region must sell and the other replicate.
    pub fn converge(&mut self) -> Checked {
        self.happen(&Event::FaultsEnd);
        for round in 0..MOST_ROUNDS {
            self.run_until_quiet()?;
            let (writer, other) = (self.writer, 1 - self.writer);
            let spec = self.sides[writer].shop.spec.clone();
            let statuses = self.sides.each_ref().map(World::status);
            let replicates = |side: usize| {
                let condition = statuses[side].condition(REGION_REPLICATING);
                condition.is_some_and(|it| it.status == "True")
            };
            if self.sides[writer].follow_advice(&statuses[writer]) {
                continue;
            } else if self.sides[other].shop.spec != spec {
                self.sides[other].set_spec(spec);
                continue;
            }
            match self.phases() {
                [Active, Standby] if replicates(0) && replicates(1) && self.sides[writer].is_selling() => return Ok(()),
                [Active, Fenced] => self.request(other, Action::Rebuild),
                [Fenced, _] | [HandedOver, Fenced] | [Active | Promoting, Active | Promoting] if round % 2 == 0 => {
                    self.request(writer, Action::Failover);
                }
                _ => self
                    .sides
                    .iter_mut()
                    .for_each(|it| it.now += SignedDuration::from_mins(3)),
            }
        }
        let describe = |world: &World| format!("{:?}\n  {}", role(world), world.status().message);
        Err(Violation::new(
            CONVERGES,
            self.sides.each_ref().map(describe).join("\n  "),
        ))
    }

    /// The standby region is removed, and the shop must then carry out everything that has waited.
    pub fn drop_the_standby(&mut self) -> Checked {
        let world = &mut self.sides[self.writer];
        let mut spec = world.shop.spec.clone();
        (spec.multi_region, world.arrivals) = (None, Arrivals::default());
        world.set_spec(spec);
        world.converge()
    }
}
