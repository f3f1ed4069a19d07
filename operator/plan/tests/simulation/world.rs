//! The state of the simulation and its clock.

use crate::cluster::Cluster;
use crate::edits::Edit;
use crate::events::Faults;
use crate::invariants::{Checked, Truth, Violation};
use crate::planner::Passwords;
use crate::postgres::Shard;
use crate::reconcile::Memory;
use crate::regions::link::Arrivals;
use jiff::{SignedDuration, Timestamp};
use shop_api::{ShopDeployment, ShopDeploymentSpec, ShopDeploymentStatus};
use shop_contract::database::{CATALOG, ORDERS, PAYMENTS};
use std::collections::BTreeMap;

pub const SHOP: &str = "demo";
pub const NAMESPACE: &str = "default";
pub const DATABASES: [&str; 3] = [CATALOG, ORDERS, PAYMENTS];

/// The time between two reconciles.
const TICK: SignedDuration = SignedDuration::from_secs(5);
/// A world that still changes after this many reconciles without any event is in a loop.
const MOST_RECONCILES: u32 = 400;

/// How often each notable thing has happened.
pub type Coverage = BTreeMap<&'static str, u64>;

#[derive(Clone)]
pub struct World {
    pub now: Timestamp,
    /// How often Kubernetes, Patroni and the movers act between two reconciles.
    pub steps_per_reconcile: u32,
    pub shop: ShopDeployment,
    /// The operator's chart value `region`.
    pub region: Option<&'static str>,
    pub arrivals: Arrivals,
    /// The edits that would revert those made so far.
    pub reverts: Vec<Edit>,
    /// The installed release of the operator, and what its process remembers.
    pub release: u32,
    pub memory: Memory,
    pub cluster: Cluster,
    /// The state of the two Secrets with the passwords.
    pub passwords: Option<Passwords>,
    /// The state of Patroni, by StatefulSet.
    pub shards: BTreeMap<String, Shard>,
    /// The restore points, each with the StatefulSets that it covers.
    pub points: BTreeMap<String, Vec<String>>,
    pub faults: Faults,
    pub truth: Truth,
    /// Whether anything has changed during the present tick.
    pub has_changed: bool,
    /// Counts the objects that the operator has written or deleted, and the pods and claims that it has touched.
    pub writes: u64,
    /// Counts the cutovers, and the shards that have switched to restored data.
    pub switches: u64,
    pub history: Vec<String>,
    pub coverage: Coverage,
}

impl World {
    /// An empty cluster in which a shop with this spec has just been created.
    pub fn new(spec: ShopDeploymentSpec) -> Self {
        let mut shop = ShopDeployment::new(SHOP, spec);
        shop.metadata.namespace = Some(NAMESPACE.into());
        (shop.metadata.uid, shop.metadata.generation) = (Some("first".into()), Some(1));
        Self {
            now: "2027-01-01T00:00:00Z".parse().expect("a valid time"),
            steps_per_reconcile: 1,
            shop,
            region: None,
            arrivals: Arrivals::default(),
            reverts: Vec::new(),
            release: 1,
            memory: Memory::default(),
            cluster: Cluster::new(),
            passwords: None,
            shards: BTreeMap::new(),
            points: BTreeMap::new(),
            faults: Faults::default(),
            truth: Truth::default(),
            has_changed: false,
            writes: 0,
            switches: 0,
            history: Vec::new(),
            coverage: Coverage::new(),
        }
    }

    /// A shop that has been created with this spec, has converged and has taken orders.
    pub fn running(spec: ShopDeploymentSpec) -> Self {
        let mut world = Self::new(spec);
        if let Err(violation) = world.converge() {
            panic!("a new shop does not start: {violation:?}\n{}", world.history.join("\n"));
        }
        world.history.clear();
        world.coverage.clear();
        world
    }

    pub fn status(&self) -> ShopDeploymentStatus {
        self.shop.status.clone().unwrap_or_default()
    }

    /// Notes a change in the history that a failure prints.
    pub fn record(&mut self, change: String) {
        self.has_changed = true;
        self.history.push(format!("{} {change}", self.now.strftime("%d %T")));
    }

    pub fn count(&mut self, what: &'static str) {
        *self.coverage.entry(what).or_default() += 1;
    }

    /// One reconcile, and what Kubernetes and the datastores do until the next.
    pub fn tick(&mut self) -> Checked {
        self.has_changed = false;
        self.now += TICK;
        self.reconcile()?;
        for _ in 0..self.steps_per_reconcile {
            self.has_changed |= self.cluster.step(self.now);
            self.step_postgres();
            self.step_movers()?;
        }
        let pods = &self.cluster.pods;
        self.truth
            .restarting
            .retain(|name, _| !pods.get(name).is_some_and(|it| it.is_ready));
        self.step_backup_agents()
    }

    /// Runs at most this many reconciles, and returns whether the world has stopped changing.
    pub fn run(&mut self, reconciles: u32) -> Result<bool, Violation> {
        for _ in 0..reconciles {
            self.tick()?;
            self.take_an_order()?;
            self.check_data()?;
            if !self.has_changed {
                return Ok(true);
            }
        }
        Ok(false)
    }

    pub fn run_until_quiet(&mut self) -> Checked {
        self.run_until(|_| false)
    }

    /// Also ends when the world is quiet.
    pub fn run_until(&mut self, is_reached: impl Fn(&Self) -> bool) -> Checked {
        for _ in 0..MOST_RECONCILES {
            if self.run(1)? || is_reached(self) {
                return Ok(());
            }
        }
        let detail = format!("it still changes after {MOST_RECONCILES} reconciles");
        Err(Violation::new("the shop converges", detail))
    }

    /// Lets time pass in a quiet world. The controller repeats the synthetic order meanwhile.
    pub fn wait(&mut self, duration: SignedDuration) -> Checked {
        self.now += duration;
        self.record(format!("{duration:#} have passed"));
        self.repeat_synthetic_order();
        self.run_until_quiet()
    }
}
