//! A model of the inventory workers, and what must hold while the stock gets a database of its own.

use crate::cluster::Pod;
use crate::invariants::{Checked, forbid};
use crate::planner::{Subject, Transfer, View, WorkerReport, names};
use crate::world::World;
use shop_contract::database::INVENTORY;
use shop_contract::env::TRANSFER_START;

fn mode(pod: &Pod) -> Option<&str> {
    let annotations = pod.template.metadata.annotations.as_ref()?;
    annotations.get(Subject::Stock.terms().annotation).map(String::as_str)
}

fn uses_stock(pod: &Pod) -> bool {
    let name = pod.template.metadata.labels.as_ref().and_then(|it| it.get(names::NAME));
    name.is_some_and(|it| Subject::Stock.terms().users.contains(&it.as_str()))
}

impl World {
    fn has_transferred_stock(&self) -> bool {
        self.truth.serving.contains_key(INVENTORY)
    }

    /// The first pod that may transfer the stock does so with the next order, if the shards are up.
    pub fn transfer_stock(&mut self) -> Checked {
        let (shards, pods) = (self.shards_of(INVENTORY), self.cluster.pods.values());
        let may_begin = pods.clone().any(|it| it.is_ready && mode(it) == Some(TRANSFER_START));
        if self.has_transferred_stock() || !may_begin || shards.iter().any(|it| self.read(it).is_none()) {
            return Ok(());
        }
        let mut serving = pods.filter(|it| it.is_ready && it.deleted.is_none() && !it.is_stranded);
        let unprepared = serving.find(|it| uses_stock(it) && mode(it).is_none());
        let finding = unprepared.map(|it| format!("a pod of {} lacks the database", it.owner.1));
        forbid("the stock is transferred only when every pod can follow it", finding)?;
        self.truth.serving.insert(INVENTORY, shards);
        self.record("the stock is transferred".into());
        self.count("stock transferred");
        Ok(())
    }

    pub fn worker_reports(&self) -> View {
        let report = WorkerReport {
            stock_transfer: self.has_transferred_stock().then_some(Transfer::Completed),
            ..WorkerReport::default()
        };
        let pods = self
            .cluster
            .pods
            .iter()
            .filter(|(_, it)| it.is_ready && mode(it).is_some());
        View::Workers(pods.map(|(name, _)| (name.clone(), report)).collect())
    }

    /// Runs before a restore point is created.
    pub fn check_point(&self, shards: &[String]) -> Checked {
        let is_covered = shards.iter().any(|it| it.contains(INVENTORY));
        let finding = (self.has_transferred_stock() && !is_covered).then(|| format!("it has only {shards:?}"));
        forbid("a restore point has the stock", finding)
    }
}
