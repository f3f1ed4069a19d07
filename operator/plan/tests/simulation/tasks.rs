//! Carries out the tasks of a plan, as operator/controller/src/execute does. Every task ends within its reconcile.

use crate::invariants::{Checked, Violation};
use crate::planner::{DatastoreTask, Observed, Planned, PostgresTask, SyntheticOrder, Task, TaskOutcome, names};
use crate::regions::link::Role;
use crate::world::World;
use k8s_openapi::apimachinery::pkg::api::resource::Quantity;

type Outcome = Result<String, String>;

/// The StatefulSet behind the host name of a shard.
fn shard_at(host: &str) -> &str {
    host.split('.').next().unwrap_or_default()
}

impl World {
    pub fn execute(&mut self, planned: &Planned, seen: &Observed) -> Checked {
        let mut is_disrupting = false;
        for task in &planned.plan.tasks {
            // The controller does not start a disruptive task while another one is running.
            if task.disruption().is_some() && std::mem::replace(&mut is_disrupting, true) {
                continue;
            }
            let outcome = self.run_task(task, planned, seen)?;
            let outcome = TaskOutcome {
                succeeded: outcome.is_ok(),
                message: outcome.unwrap_or_else(|why| why),
                digest: task.digest(),
            };
            self.has_changed |= self.memory.done.insert(task.key(), outcome.clone()) != Some(outcome);
        }
        Ok(())
    }

    fn run_task(&mut self, task: &Task, planned: &Planned, seen: &Observed) -> Result<Outcome, Violation> {
        match task {
            Task::RestartPod { pod, uid, .. } => {
                if self
                    .cluster
                    .pods
                    .get(pod)
                    .is_some_and(|it| it.uid == *uid && it.deleted.is_none())
                {
                    self.check_disruption(pod, seen)?;
                    let member = self.cluster.pods.get_mut(pod).expect("it exists");
                    self.truth
                        .restarting
                        .extend(member.is_ready.then(|| (pod.clone(), self.now)));
                    member.terminate(self.now);
                    self.note_task("pods restarted", task);
                }
            }
            Task::DeleteVolume { claim, uid } | Task::ReplaceVolume { claim, uid, .. } => {
                let found = self.cluster.claims.get(claim);
                if found.is_some_and(|it| it.object.metadata.uid.as_ref() == Some(uid) && !it.is_deleted()) {
                    let is_replaced = matches!(task, Task::ReplaceVolume { .. });
                    self.note_task(
                        if is_replaced {
                            "volumes replaced"
                        } else {
                            "volumes deleted"
                        },
                        task,
                    );
                    self.check_deletion(claim, planned)?;
                    let claim = self.cluster.claims.get_mut(claim).expect("it exists");
                    claim.object.metadata.deletion_timestamp = Some(self.now.into());
                }
            }
            Task::GrowVolume { claim, from, to, .. } => {
                let Some(claim) = self.cluster.claims.get_mut(claim) else {
                    return Ok(Err("the claim does not exist".into()));
                };
                let resources = claim
                    .object
                    .spec
                    .get_or_insert_default()
                    .resources
                    .get_or_insert_default();
                match resources.requests.get_or_insert_default().get_mut("storage") {
                    Some(Quantity(size)) if size == from => size.clone_from(to),
                    _ => return Ok(Err("the claim has changed".into())),
                }
                claim.bind();
                self.note_task("volumes expanded", task);
            }
            Task::DeletePatroniState { scope, .. } => {
                self.shards.insert(scope.clone(), Default::default());
                self.note_task("Patroni states deleted", task);
            }
            Task::MarkVolumeInUse { claim, uid } => {
                let found = self.cluster.claims.get_mut(claim).map(|it| &mut it.object.metadata);
                if let Some(metadata) = found.filter(|it| it.uid.as_ref() == Some(uid)) {
                    let annotations = metadata.annotations.get_or_insert_default();
                    annotations.insert(names::IN_USE_ANNOTATION.into(), "true".into());
                    self.note_task("volumes marked", task);
                }
            }
            Task::PlaceSyntheticOrder { generation, .. } => {
                self.memory.repeats_order = Some(*generation);
                self.repeat_synthetic_order();
            }
            Task::Datastore(DatastoreTask::Postgres(inner)) => return self.run_postgres_task(task, inner, seen),
            // The world has no model of what Redis and RabbitMQ contain.
            Task::Datastore(_) => {}
        }
        Ok(Ok(String::new()))
    }

    fn run_postgres_task(&mut self, task: &Task, inner: &PostgresTask, seen: &Observed) -> Result<Outcome, Violation> {
        let failure = |why: &str| Ok(Err(why.to_owned()));
        match inner {
            PostgresTask::EnsureDatabase { scope, .. } if self.primary(scope).is_none() => {
                return failure("there is no primary");
            }
            PostgresTask::EnsureConfig { scope, config, .. } => {
                if let Some(role) = Role::of(config) {
                    self.set_role(scope, role);
                }
            }
            PostgresTask::MarkHandover { host, id, .. } => {
                if self.primary(shard_at(host)).is_none() {
                    return failure("there is no primary");
                }
                self.write(shard_at(host), |it| it.handover = Some(id.clone()));
            }
            PostgresTask::Switchover { scope, from, to, .. } => {
                if self.primary(scope) != Some(from.as_str()) || !self.standbys(scope).contains(to) {
                    return failure("the members have other roles");
                }
                self.check_disruption(from, seen)?;
                self.note_task("switchovers", task);
                self.set_primary(scope, Some(to.clone()));
            }
            PostgresTask::Restore { host, order, .. } => {
                if self.primary(shard_at(host)).is_none() {
                    return failure("there is no primary");
                }
                let shard = self.shards.get_mut(shard_at(host)).expect("it has a primary");
                self.has_changed |= std::mem::replace(&mut shard.agent_order, order.clone()) != *order;
            }
            PostgresTask::MakeRestorePoint { primaries, .. } => {
                let shards = Vec::from_iter(primaries.iter().map(|it| shard_at(&it.host).to_owned()));
                self.check_point(&shards)?;
                return Ok(self.make_restore_point(shards));
            }
            _ => {}
        }
        Ok(Ok(String::new()))
    }

    fn note_task(&mut self, counter: &'static str, task: &Task) {
        self.writes += 1;
        self.count(counter);
        self.record(format!("the operator runs {}", task.key()));
    }

    pub fn repeat_synthetic_order(&mut self) {
        let Some(generation) = self.memory.repeats_order else {
            return;
        };
        let succeeded = self.is_selling();
        let before = self.memory.synthetic_order.replace(SyntheticOrder {
            at: self.now.to_string(),
            generation,
            succeeded,
            tier: None,
            message: String::new(),
        });
        self.has_changed |= before.is_none_or(|it| (it.generation, it.succeeded) != (generation, succeeded));
    }
}
