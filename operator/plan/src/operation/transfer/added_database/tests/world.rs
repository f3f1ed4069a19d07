//! A cluster that carries out every plan at once, around a shop whose status is what the planner reports.

use crate::component::postgres::{Shard, backup};
use crate::datastore::View;
use crate::datastore::postgres::backup::Report;
use crate::datastore::postgres::moves::Journal;
use crate::datastore::workers;
use crate::decide::{self, Planned, Refused};
use crate::fixtures::{self, deployment, empty_world, inputs};
use crate::object::Object;
use crate::observed::{SyntheticOrder, TaskOutcome};
use crate::report::{Outcome, Running, report};
use crate::shop::ValidatedShop;
use crate::volume::claim_of;
use crate::{Observed, Plan, Seen, Task, accepted, component, names};
use k8s_openapi::api::core::v1::Pod;
use kube::ResourceExt;
use serde::de::DeserializeOwned;
use serde_json::{Value, from_value, json};
use shop_api::ShopDeploymentStatus;
use shop_contract::shard_map::{FILE, ShardMap};
use std::collections::BTreeMap;

pub struct World {
    pub seen: Observed,
    pub status: ShopDeploymentStatus,
    pub shop: ValidatedShop,
    pub plan: Plan,
    /// The workloads whose names begin with this have no pods.
    pub down: &'static str,
    /// The shards whose names begin with this have no backup.
    pub without_backup: &'static str,
    /// The tasks whose keys contain this do not run.
    pub undone: &'static str,
    pub sells: bool,
    /// The first member of each StatefulSet gets a claim.
    pub has_claims: bool,
    pub workers: workers::Report,
}

pub const NOTHING: &str = "nothing";

impl World {
    pub fn empty() -> Self {
        Self {
            seen: empty_world(),
            status: ShopDeploymentStatus::default(),
            shop: fixtures::shop(),
            plan: Plan::default(),
            down: NOTHING,
            without_backup: NOTHING,
            undone: NOTHING,
            sells: true,
            has_claims: false,
            workers: workers::Report::default(),
        }
    }

    pub fn running(spec: &str) -> Self {
        let mut world = Self::empty();
        world.settle(spec);
        world
    }

    pub fn settle(&mut self, spec: &str) {
        (0..6).for_each(|_| self.reconcile(spec).unwrap());
    }

    pub fn reconcile(&mut self, spec: &str) -> Result<(), Refused> {
        let mut object = deployment(spec);
        object.status = Some(self.status.clone()).filter(|it| !it.conditions.is_empty());
        let valid = decide::validated(&object, &inputs(), &self.seen)?;
        let Planned { shop, plan } = decide::checked(decide::planned(valid, &self.seen)?, &self.seen)?;
        let running = Some(Running {
            shop: &shop,
            plan: &plan,
            trouble: None,
            refusal: None,
        });
        self.status = report(&object, Outcome { refused: None, running }, &self.seen, shop.now);
        (self.shop, self.plan) = (shop, plan);
        self.apply();
        if self.has_claims {
            self.create_claims();
        }
        self.run();
        Ok(())
    }

    fn bodies(&self) -> impl Iterator<Item = &Value> {
        self.plan.objects.iter().filter_map(Object::applied)
    }

    fn all<T: DeserializeOwned>(&self, kind: &str) -> Vec<T> {
        let of_kind = self.bodies().filter(|it| it["kind"] == kind);
        of_kind.map(|it| from_value(it.clone()).unwrap()).collect()
    }

    /// The pod template of each workload, as text.
    pub fn templates(&self) -> BTreeMap<String, String> {
        let workloads = self.bodies().filter(|it| it["spec"]["template"].is_object());
        let entry = |it: &Value| (name(it).to_owned(), it["spec"]["template"].to_string());
        workloads.map(entry).collect()
    }

    /// What the backup agent of a database's first shard reads.
    pub fn backup_file(&self, database: &str) -> Value {
        let shards = Shard::all_of(&self.shop, self.shop.database(database));
        serde_json::from_str(&backup::file(&shards[0]).unwrap()).unwrap()
    }

    fn apply(&mut self) {
        let record = self.bodies().find(|it| it["data"][accepted::FILE].is_string());
        let accepted_spec = accepted::read(&Seen::Known(from_value(record.unwrap().clone()).unwrap()));
        let map = self
            .bodies()
            .find_map(|it| ShardMap::parse(it["data"][FILE].as_str()?).ok());
        let journals = self.all("ConfigMap");
        let journals = journals.iter().filter_map(Journal::read);
        let up = self.bodies().filter(|it| !name(it).starts_with(self.down));
        self.seen = Observed {
            accepted_spec,
            shard_map: map.map_or(Seen::Absent, Seen::Known),
            moves: journals.map(|it| (it.order.database.clone(), it)).collect(),
            stateful_sets: Seen::Known(self.all("StatefulSet")),
            deployments: Seen::Known(self.all("Deployment")),
            pods: Seen::Known(up.flat_map(pods).collect()),
            ..self.seen.clone()
        };
    }

    fn create_claims(&mut self) {
        let mut claims = self.seen.claims.known().cloned().unwrap_or_default();
        for set in self.bodies().filter(|it| it["kind"] == "StatefulSet") {
            let (name, mut claim) = (
                claim_of(&names::pod(name(set), 0)),
                set["spec"]["volumeClaimTemplates"][0].clone(),
            );
            (claim["metadata"]["name"], claim["metadata"]["uid"]) = (json!(name), json!(name));
            if claims.iter().all(|it| it.name_any() != name) {
                claims.push(from_value(claim).unwrap());
            }
        }
        self.seen.claims = Seen::Known(claims);
    }

    fn run(&mut self) {
        let mut views = component::if_healthy(self.seen.stateful_sets.known().unwrap());
        views.retain(|name, _| !name.starts_with(self.down));
        for (name, view) in &mut views {
            if let (Seen::Known(View::Postgres(view)), Some(backup)) = (view, &self.shop.spec.backup) {
                view.backup = Some(Box::new(Report {
                    place: backup::place(&self.shop, &backup.repository),
                    is_continuous: !name.starts_with(self.without_backup),
                    restore: Some(Default::default()),
                    ..Report::default()
                }));
            }
        }
        let workers = View::Workers([("worker".to_owned(), self.workers)].into());
        views.insert("demo-worker-reports".into(), Seen::Known(workers));
        self.seen.datastores = Seen::Known(views);
        for task in self.plan.tasks.iter().filter(|it| !it.key().contains(self.undone)) {
            if let (Task::MarkVolumeInUse { claim, .. }, Seen::Known(claims)) = (task, &mut self.seen.claims) {
                let found = claims.iter_mut().find(|it| it.name_any() == *claim).unwrap();
                found
                    .annotations_mut()
                    .insert(names::IN_USE_ANNOTATION.into(), "true".into());
            }
            let outcome = TaskOutcome {
                succeeded: true,
                message: String::new(),
                digest: task.digest(),
            };
            self.seen.done.insert(task.key(), outcome);
        }
        self.seen.synthetic_order = Seen::Known(SyntheticOrder {
            at: self.shop.now.to_string(),
            generation: self.shop.generation,
            succeeded: self.sells,
            tier: None,
            message: String::new(),
        });
    }
}

fn name(object: &Value) -> &str {
    object["metadata"]["name"].as_str().unwrap()
}

fn pods(workload: &Value) -> Vec<Pod> {
    let template = &workload["spec"]["template"]["metadata"];
    let count = workload["spec"]["replicas"].as_u64().unwrap_or(2) as u32;
    let pod = |ordinal| {
        let mut metadata = template.clone();
        metadata["name"] = json!(names::pod(name(workload), ordinal));
        Pod {
            metadata: from_value(metadata).unwrap(),
            ..fixtures::pod("demo", "", "", "")
        }
    };
    (0..count).filter(|_| template.is_object()).map(pod).collect()
}
