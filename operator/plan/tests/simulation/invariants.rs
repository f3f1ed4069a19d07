//! What must hold at every moment. The checks rely on the world's own record of the data, and not on the planner's.

use crate::cluster::{DEPLOYMENT, Pod, STATEFUL_SET, ordinal};
use crate::observe::Source;
use crate::planner::{DatastoreTask, Observed, Plan, Planned, PostgresTask, Seen, Task};
use crate::postgres::database_of;
use crate::world::{DATABASES, World};
use jiff::{SignedDuration, Timestamp};
use std::collections::{BTreeMap, BTreeSet};

/// After this time, a restarted pod that has not come back no longer delays the restarts of other datastores.
const RESTART_PATIENCE: SignedDuration = SignedDuration::from_mins(5);

#[derive(Debug)]
pub struct Violation {
    pub invariant: &'static str,
    pub detail: String,
}

pub type Checked = Result<(), Violation>;

impl Violation {
    pub fn new(invariant: &'static str, detail: String) -> Self {
        Self { invariant, detail }
    }
}

pub fn forbid(invariant: &'static str, finding: Option<String>) -> Checked {
    finding.map_or(Ok(()), |detail| Err(Violation::new(invariant, detail)))
}

/// What has really happened, and what the user has asked for.
#[derive(Clone, Default)]
pub struct Truth {
    /// The number of the last order that was acknowledged to a customer.
    pub last_order: u64,
    /// The StatefulSets that take the writes of each database.
    pub serving: BTreeMap<&'static str, Vec<String>>,
    /// For each shard, the number of members that were up and whether it had a backup, when it was last polled.
    pub redundant_copies: BTreeMap<String, (usize, bool)>,
    /// The databases that have had standbys since their `replicas` field was last edited.
    pub has_standbys: BTreeSet<&'static str>,
    /// Whether the operator has completely applied a spec with `moves.hold`, and no other spec since.
    pub is_held: bool,
    pub confirmed_restores: BTreeSet<String>,
    /// The pods that the operator has deleted and that are not ready again.
    pub restarting: BTreeMap<String, Timestamp>,
}

impl World {
    fn serves(&self, shard: &str) -> bool {
        self.truth.serving.values().flatten().any(|it| it == shard)
    }

    pub fn redundant_copies(&self) -> BTreeMap<String, (usize, bool)> {
        let of = |shard: &String| {
            let members = self.primary(shard).map_or(0, |_| 1 + self.standbys(shard).len());
            (members, self.shop.spec.backup.is_none() || self.has_backup(shard))
        };
        self.shards.keys().map(|it| (it.clone(), of(it))).collect()
    }

    /// Runs at the end of every tick.
    pub fn check_data(&self) -> Checked {
        let has_last_order = |shard: &&String| {
            let mut volumes = self.cluster.volumes_of(shard).filter_map(|it| it.contents.as_ref());
            volumes.any(|it| it.last_order == Some(self.truth.last_order))
        };
        let lost = self.truth.serving.values().flatten().find(|it| !has_last_order(it));
        let finding = lost.map(|shard| format!("no volume of {shard} has the last acknowledged order"));
        forbid("the last copy of the data is never deleted", finding)
    }

    /// Runs before the operator deletes a claim.
    pub fn check_deletion(&self, name: &str, planned: &Planned) -> Checked {
        let claim = &self.cluster.claims[name];
        if self.cluster.node(&claim.node).is_none() {
            return Ok(());
        }
        let finding = claim.is_foreign.then(|| format!("{name} was deleted"));
        forbid("a volume that this shop did not create is never deleted", finding)?;
        let has_data = claim.contents.as_ref().is_some_and(|it| it.last_order.is_some());
        // Only a region without the acknowledged orders has no shard that serves.
        let is_copy = self.region.is_some() && self.truth.serving.is_empty();
        let Some(database) = database_of(&claim.stateful_set).filter(|_| has_data && !is_copy) else {
            return Ok(());
        };
        let finding = self
            .serves(&claim.stateful_set)
            .then(|| format!("{name} belongs to a shard that serves"));
        forbid("the last copy of the data is never deleted", finding)?;
        let wanted = 1 + usize::from(planned.shop.database(database).replicas.min(1));
        let finding = self.truth.serving[database].iter().find_map(|shard| {
            let (members, has_backup) = self.truth.redundant_copies[shard];
            let state = format!("{members} of {wanted} members (backed up: {has_backup})");
            (members < wanted || !has_backup).then(|| format!("{name} was deleted while {shard} had {state}"))
        });
        forbid("the only redundant copy is never deleted", finding)
    }

    /// Runs before a mover empties a shard.
    pub fn check_overwrite(&self, shard: &str) -> Checked {
        let is_foreign = self.cluster.volumes_of(shard).any(|it| it.is_foreign);
        let finding = is_foreign.then(|| format!("a move has emptied {shard}"));
        forbid("a volume that this shop did not create is never deleted", finding)
    }

    /// Runs before the operator prunes an object.
    pub fn check_removal(&self, (kind, name): &(String, String)) -> Checked {
        let finding = (kind == STATEFUL_SET && self.serves(name)).then(|| format!("{name} was pruned"));
        forbid("the servers that serve are never removed", finding)
    }

    pub fn check_cutover(&self, database: &str) -> Checked {
        let finding = self.truth.is_held.then(|| format!("{database} has cut over"));
        forbid("no cutover happens while moves.hold is set", finding)
    }

    /// Runs before a shard switches to restored data.
    pub fn check_restore(&self, shard: &str, id: &str) -> Checked {
        let finding = (!self.truth.confirmed_restores.contains(id)).then(|| format!("{shard} switches to {id}"));
        forbid("no data is replaced without a confirmation", finding)
    }

    /// Runs before an order is taken.
    pub fn check_databases_agree(&self) -> Checked {
        // An optional database may be younger than the last restore.
        let is_optional = |it: &str| database_of(it).is_some_and(|it| !DATABASES.contains(&it));
        let is_younger = |it: &str| is_optional(it) && self.read(it).is_some_and(|it| it.live.is_none());
        let shards = self.truth.serving.values().flatten().filter(|it| !is_younger(it));
        let restores = BTreeMap::from_iter(shards.filter_map(|it| Some((&self.read(it)?.live, it))));
        let finding = (restores.len() > 1).then(|| format!("the shards have the restores {restores:?}"));
        forbid("a partly restored shop takes no orders", finding)
    }

    /// Runs after a plan has been applied completely.
    pub fn note_standbys(&mut self, planned: &Planned) {
        for database in DATABASES.into_iter().filter(|_| planned.shop.spec == self.shop.spec) {
            let mut shards = self.truth.serving.get(database).into_iter().flatten();
            if planned.shop.database(database).replicas > 0 && shards.any(|it| !self.standbys(it).is_empty()) {
                self.truth.has_standbys.insert(database);
            }
        }
    }

    /// Runs before a StatefulSet is written. It has no pods at all while the shop is suspended.
    pub fn check_standbys(&self, name: &str, replicas: u32) -> Checked {
        let had_standbys = database_of(name).is_some_and(|it| self.truth.has_standbys.contains(it));
        let finding = (had_standbys && replicas == 1).then(|| format!("{name} has one instance"));
        forbid("only an edit of replicas removes the last standby", finding)
    }

    /// Runs before the operator restarts a member or takes the primary role from it.
    pub fn check_disruption(&self, name: &str, seen: &Observed) -> Checked {
        let pod = &self.cluster.pods[name];
        if !pod.is_ready {
            return Ok(());
        }
        let set = &pod.owner.1;
        let is_fresh = |source| !self.faults.stale.contains_key(&source);
        let is_member = |other: &str| {
            let set = other
                .rsplit_once('-')
                .and_then(|(set, _)| self.cluster.get(STATEFUL_SET, set));
            set.is_some_and(|it| ordinal(other) < it.replicas())
        };
        let is_sibling = |other: &str| other.rsplit_once('-').is_some_and(|(it, _)| it == set);
        let is_on_its_way = |other: &String, since: Timestamp| {
            let node = |pod: &Pod| self.cluster.node(pod.node.as_ref()?);
            let has_node = self
                .cluster
                .pods
                .get(other)
                .is_none_or(|it| node(it).is_some_and(|it| it.lost_since.is_none()));
            is_fresh(Source::Pods) && has_node && self.now < since + RESTART_PATIENCE
        };
        let restarting = self.truth.restarting.iter().filter(|(other, _)| is_member(other));
        let mut restarting = restarting.filter(|(other, since)| is_sibling(other) || is_on_its_way(other, **since));
        let was_seen_down = |other: &&String| {
            let is_down = self.cluster.pods.get(*other).is_some_and(|it| !it.is_ready);
            is_down && is_fresh(Source::Pods) && seen.pods.known().is_some()
        };
        let siblings = self.cluster.pods_of(set).map(|(other, _)| other);
        let down = siblings.filter(|other| is_member(other)).find(was_seen_down);
        let other = restarting.next().map(|(other, _)| other).or(down);
        let finding = other.map(|other| format!("{name} is disrupted while {other} is down"));
        forbid("one member is disrupted at a time", finding)
    }

    /// What a plan would destroy or take away for good.
    fn destructive_actions(&self, plan: &Plan) -> BTreeSet<String> {
        let task = |task: &Task| match task {
            Task::DeleteVolume { .. } | Task::ReplaceVolume { .. } => Some(task.key()),
            Task::Datastore(DatastoreTask::Postgres(PostgresTask::Restore { host, order, .. })) => {
                (!order.starts_with("load")).then(|| format!("{order} on {host}"))
            }
            _ => None,
        };
        let shrinking = plan
            .objects
            .iter()
            .filter(|it| it.kind() == STATEFUL_SET)
            .filter_map(|it| {
                let replicas = it.applied()?["spec"]["replicas"].as_u64()?;
                let is_fewer = replicas < self.cluster.get(STATEFUL_SET, it.name())?.replicas().into();
                is_fewer.then(|| format!("scale down {}", it.name()))
            });
        let pruned = self.surplus(plan).into_iter();
        let pruned = pruned.filter(|(kind, _)| [STATEFUL_SET, DEPLOYMENT].contains(&kind.as_str()));
        let pruned = pruned.map(|(kind, name)| format!("prune {kind} {name}"));
        plan.tasks
            .iter()
            .filter_map(task)
            .chain(shrinking)
            .chain(pruned)
            .collect()
    }

    /// A plan that lacks an observation may destroy only what the plan with that observation would destroy too, and it
    /// may not disrupt a database that it cannot see.
    pub fn check_plan(&mut self, planned: &Planned, seen: &Observed) -> Checked {
        const INVARIANT: &str = "nothing destructive follows from an unknown observation";
        for task in &planned.plan.tasks {
            let Task::RestartPod { pod, .. } = task else { continue };
            let pod = self
                .cluster
                .pods
                .get(pod)
                .filter(|it| it.is_ready && database_of(&it.owner.1).is_some());
            let is_blind = pod.is_some_and(|it| matches!(seen.datastore(&it.owner.1, Some), Seen::Unknown(_)));
            let is_fresh = !self.faults.stale.contains_key(&Source::Pods);
            forbid(INVARIANT, (is_blind && is_fresh).then(|| task.key()))?;
        }
        let is_blind =
            !self.faults.unknown.is_empty() || !self.faults.silent.is_empty() || seen.datastores.known().is_none();
        if !is_blind || !self.faults.stale.is_empty() {
            return Ok(());
        }
        self.count("plans with an unknown observation");
        let mut actions = self.destructive_actions(&planned.plan);
        if !actions.is_empty() {
            let silent = std::mem::take(&mut self.faults.silent);
            let everything = self.observe();
            self.faults.silent = silent;
            if let (Some(informed), _) = self.decide(&everything)? {
                actions = &actions - &self.destructive_actions(&informed.plan);
            }
        }
        forbid(INVARIANT, actions.pop_first())
    }
}
