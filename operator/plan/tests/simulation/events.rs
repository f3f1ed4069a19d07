//! What users and faults do to the world. An event that does not apply to the present state does nothing.

use crate::edits::{Edit, section};
use crate::invariants::Checked;
use crate::observe::Source;
use crate::planner::names;
use crate::reconcile::Interruption;
use crate::world::{DATABASES, World};
use jiff::SignedDuration;
use kube::ResourceExt;
use shop_api::ShopDeploymentSpec;
use shop_api::backup::CONFIRM_ANNOTATION;
use shop_contract::database::{CONTENT, KNOWN, ORDERS};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Debug)]
pub struct Step {
    pub event: Event,
    pub pause: Pause,
}

/// How long the world runs before the next event.
#[derive(Clone, Copy, Debug)]
pub enum Pause {
    Reconciles(u32),
    UntilQuiet,
    /// Until a move cuts over or one shard switches to restored data, or else until the world is quiet.
    UntilSwitch,
    Minutes(i64),
}

/// A database name with a number stands for one of the shards that the database has at that time.
#[derive(Clone, Debug)]
pub enum Event {
    Edit(Edit),
    /// Reverts the latest edit, or the one that many edits before it.
    Revert(usize),
    /// Sets the shards and the revision of every moving database back to those of its old servers.
    UndoMoves,
    /// Sets `restoreTo` to the newest restore point.
    RequestRestore,
    ConfirmRestore,
    /// Sets the sections of these optional databases in one edit, which cannot be reverted.
    AddDatabases(Vec<&'static str>),
    RotatePasswords,
    UpgradeOperator,
    RollBackOperator,
    /// Deletes the shop with everything that it owns, and applies the same manifest again.
    RecreateShop,
    /// The shop is restored with its objects but without its status, so the operator remembers nothing of it.
    LoseStatus,
    /// The claims of an earlier shop appear, `gap` indexes above those that the database has used.
    EarlierClaimsReturn {
        database: &'static str,
        gap: u16,
        is_slow: bool,
    },
    StandbyFails(&'static str, usize),
    BackupsFail(&'static str, usize),
    PrimaryCrashes(&'static str, usize),
    PatroniIsSilent(&'static str, usize),
    LoseNode(usize),
    /// Replaces a node with an empty one, unless it has the only current copy of some data.
    DeleteNode(usize),
    /// The source does not change for this many reconciles.
    Stale(Source, u32),
    /// The source cannot be read for this many reconciles.
    Unknown(Source, u32),
    Interrupt(Interruption),
    RestartOperator,
    FaultsEnd,
}

/// The faults that last until [`Event::FaultsEnd`] at the latest.
#[derive(Clone, Default)]
pub struct Faults {
    pub failed_pods: BTreeSet<String>,
    /// These two hold names of StatefulSets.
    pub failing_backups: BTreeSet<String>,
    pub silent: BTreeSet<String>,
    pub stale: BTreeMap<Source, u32>,
    pub unknown: BTreeMap<Source, u32>,
    pub interruption: Option<Interruption>,
}

impl World {
    pub fn play(&mut self, steps: &[Step]) -> Checked {
        for Step { event, pause } in steps {
            self.happen(event.clone());
            match *pause {
                Pause::Reconciles(count) => {
                    self.run(count)?;
                }
                Pause::UntilQuiet => self.run_until_quiet()?,
                Pause::UntilSwitch => {
                    let before = self.switches;
                    self.run_until(|world| world.switches > before)?;
                }
                Pause::Minutes(minutes) => {
                    self.run_until_quiet()?;
                    self.wait(SignedDuration::from_mins(minutes))?;
                }
            }
        }
        self.happen(Event::FaultsEnd);
        self.converge()
    }

    pub fn happen(&mut self, event: Event) {
        self.record(format!("event: {event:?}"));
        match event {
            Event::Edit(edit) => {
                let mut spec = self.shop.spec.clone();
                self.reverts.push(edit.apply(&mut spec));
                self.set_spec(spec);
            }
            Event::Revert(age) => {
                if let Some(position) = self.reverts.len().checked_sub(age + 1) {
                    let mut spec = self.shop.spec.clone();
                    self.reverts.remove(position).apply(&mut spec);
                    self.set_spec(spec);
                }
            }
            Event::UndoMoves => {
                for database in KNOWN {
                    let Some(order) = self.order(database) else { continue };
                    self.happen(Event::Edit(Edit::Revision(database, Some(order.from.revision))));
                    if database == ORDERS {
                        self.happen(Event::Edit(Edit::Shards(Some(order.from.shards))));
                    } else if database == CONTENT {
                        self.happen(Event::Edit(Edit::ContentShards(Some(order.from.shards))));
                    }
                }
            }
            Event::RequestRestore => {
                if let Some(point) = self.points.keys().next_back() {
                    self.happen(Event::Edit(Edit::RestoreTo(Some(point.clone()))));
                }
            }
            Event::ConfirmRestore => {
                if let Some(code) = self.status().restore.and_then(|it| it.confirmation) {
                    self.truth.confirmed_restores.insert(code.clone());
                    self.shop.annotations_mut().insert(CONFIRM_ANNOTATION.into(), code);
                }
            }
            Event::AddDatabases(databases) => {
                let mut spec = self.shop.spec.clone();
                for database in databases {
                    section(&mut spec, database);
                }
                self.set_spec(spec);
            }
            Event::RotatePasswords => {
                let request = format!("passwords/{}", self.cluster.new_uid());
                let annotations = self.shop.annotations_mut();
                annotations.insert(names::ROTATE_ANNOTATION.into(), request);
            }
            Event::UpgradeOperator => self.install(self.release + 1),
            Event::RollBackOperator => self.install(self.release.saturating_sub(1)),
            Event::RecreateShop => self.recreate_shop(),
            Event::LoseStatus => (self.shop.status, self.memory) = Default::default(),
            Event::EarlierClaimsReturn { database, gap, is_slow } => self.bring_claims_back(database, gap, is_slow),
            Event::StandbyFails(database, nth) => {
                let standby = self.nth_shard(database, nth).and_then(|it| self.standbys(&it).pop());
                self.faults.failed_pods.extend(standby);
            }
            Event::BackupsFail(database, nth) => {
                let shard = self.nth_shard(database, nth);
                self.faults.failing_backups.extend(shard);
            }
            Event::PatroniIsSilent(database, nth) => {
                let shard = self.nth_shard(database, nth);
                self.faults.silent.extend(shard);
            }
            Event::PrimaryCrashes(database, nth) => {
                let shard = self.nth_shard(database, nth);
                if let Some(pod) = shard.and_then(|it| self.primary(&it).map(str::to_owned)) {
                    self.cluster.crash(&pod);
                }
            }
            Event::LoseNode(nth) => self.cluster.nodes[nth].lost_since = Some(self.now),
            Event::DeleteNode(nth) if self.can_do_without(nth) => self.cluster.replace_node(nth),
            Event::DeleteNode(_) => {}
            Event::Stale(source, reconciles) => drop(self.faults.stale.insert(source, reconciles)),
            Event::Unknown(source, reconciles) => drop(self.faults.unknown.insert(source, reconciles)),
            Event::Interrupt(interruption) => self.faults.interruption = Some(interruption),
            Event::RestartOperator => self.memory = Default::default(),
            Event::FaultsEnd => {
                self.faults = Faults::default();
                self.cluster.nodes.iter_mut().for_each(|node| node.lost_since = None);
            }
        }
    }

    pub fn set_spec(&mut self, mut spec: ShopDeploymentSpec) {
        for database in DATABASES {
            let [before, after] = [&mut self.shop.spec, &mut spec].map(|it| section(it, database).replicas);
            if before != after {
                self.truth.has_standbys.remove(database);
            }
        }
        if spec != self.shop.spec {
            self.shop.spec = spec;
            self.shop.metadata.generation = self.shop.metadata.generation.map(|it| it + 1);
        }
    }

    fn install(&mut self, release: u32) {
        (self.release, self.memory) = (release, Default::default());
    }

    /// Claims and passwords have no owner, so they stay.
    fn recreate_shop(&mut self) {
        self.shop.metadata.uid = Some(self.cluster.new_uid());
        (self.shop.metadata.generation, self.shop.status) = (Some(1), None);
        self.cluster.objects.clear();
        self.cluster.terminate_all(self.now);
        self.memory = Default::default();
        // The new shop has only its manifest to go by.
        self.truth.has_standbys.clear();
        self.truth.is_held = false;
    }

    fn nth_shard(&self, database: &str, nth: usize) -> Option<String> {
        let shards = self.shards_of(database);
        shards.get(nth % shards.len().max(1)).cloned()
    }
}
