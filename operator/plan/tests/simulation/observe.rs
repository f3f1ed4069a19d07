//! What the operator sees of the world, as operator/controller/src/observe would deliver it.

use crate::cluster::{self, CONFIG_MAP, DEPLOYMENT, POD, STATEFUL_SET, Stored};
use crate::mover::mover_name;
use crate::planner::{Journal, Observed, POSTGRES, ROLE_LABEL, Seen, View, accepted, claim_of, if_healthy, names};
use crate::regions::link::link_name;
use crate::world::{NAMESPACE, SHOP, World};
use k8s_openapi::api::apps::v1::{Deployment, DeploymentSpec, StatefulSet, StatefulSetSpec};
use k8s_openapi::api::core::v1::{
    ConfigMap, ContainerState, ContainerStateTerminated, ContainerStatus, Pod, PodCondition, PodSpec, PodStatus,
    PodTemplateSpec,
};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{ObjectMeta, OwnerReference};
use serde::Deserialize;
use serde_json::Value;
use shop_contract::database::KNOWN;
use shop_contract::gateway;
use shop_contract::shard_map::{self, ShardMap};
use std::collections::BTreeMap;

/// A watch or a poll. The controller puts its own writes into its cache, so they are never stale.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Source {
    Datastores,
    Pods,
    Claims,
    StatefulSets,
    Deployments,
    /// Of these, only the reports of movers can be stale.
    ConfigMaps,
}

impl Source {
    pub const ALL: [Self; 6] = [
        Self::Datastores,
        Self::Pods,
        Self::Claims,
        Self::StatefulSets,
        Self::Deployments,
        Self::ConfigMaps,
    ];
}

fn field<'a, T: Deserialize<'a>>(value: &'a Value) -> T {
    T::deserialize(value).expect("the planner writes valid objects")
}

fn metadata(stored: &Stored) -> ObjectMeta {
    ObjectMeta {
        uid: Some(stored.uid.clone()),
        ..field(&stored.body["metadata"])
    }
}

fn template(stored: &Stored) -> PodTemplateSpec {
    PodTemplateSpec {
        metadata: Some(stored.template.metadata.clone()),
        spec: None,
    }
}

fn stateful_set(stored: &Stored) -> StatefulSet {
    let spec = &stored.body["spec"];
    StatefulSet {
        metadata: metadata(stored),
        spec: Some(StatefulSetSpec {
            replicas: field(&spec["replicas"]),
            service_name: field(&spec["serviceName"]),
            pod_management_policy: field(&spec["podManagementPolicy"]),
            selector: field(&spec["selector"]),
            volume_claim_templates: field(&spec["volumeClaimTemplates"]),
            template: template(stored),
            ..StatefulSetSpec::default()
        }),
        status: None,
    }
}

fn deployment(stored: &Stored) -> Deployment {
    Deployment {
        metadata: metadata(stored),
        spec: Some(DeploymentSpec {
            replicas: Some(stored.replicas() as i32),
            template: template(stored),
            ..DeploymentSpec::default()
        }),
        status: None,
    }
}

fn condition(kind: &str, holds: bool) -> PodCondition {
    PodCondition {
        type_: kind.into(),
        status: if holds { "True" } else { "False" }.into(),
        ..PodCondition::default()
    }
}

fn unknown<T>() -> Seen<T> {
    Seen::Unknown("the simulation hides it".into())
}

impl World {
    /// The present state of everything.
    pub fn observe(&self) -> Observed {
        let sets = Vec::from_iter(self.cluster.all(STATEFUL_SET).map(|(_, it)| stateful_set(it)));
        let record = self.config_map(&names::accepted_spec(SHOP));
        let journal = |database: &str| {
            let mut journal = Journal::read(self.config_map(&mover_name(database)).known()?)?;
            let report = self.cluster.get(CONFIG_MAP, &mover_name(database))?.report.clone();
            journal.report = report.filter(|it| it.id == journal.order.to.first);
            Some((database.to_owned(), journal))
        };
        let map = self.file(&names::shard_map(SHOP), shard_map::FILE);
        let claims = self.cluster.claims.values();
        let without_node = claims.clone().filter(|it| self.cluster.node(&it.node).is_none());
        Observed {
            datastores: Seen::Known(self.datastores(&sets)),
            stateful_sets: Seen::Known(sets),
            deployments: Seen::Known(self.cluster.all(DEPLOYMENT).map(|(_, it)| deployment(it)).collect()),
            pods: Seen::Known(self.cluster.pods.iter().map(|(name, it)| self.pod(name, it)).collect()),
            claims_without_node: without_node
                .filter_map(|it| Some((it.object.metadata.uid.clone()?, it.node.clone())))
                .collect(),
            claims: Seen::Known(claims.map(|it| it.object.clone()).collect()),
            passwords: self.passwords.clone().map_or(Seen::Absent, Seen::Known),
            shard_map: map.map_or(Seen::Absent, |it| {
                Seen::Known(ShardMap::parse(it).expect("the map is valid"))
            }),
            accepted_spec: accepted::read(&record),
            obstacle: record.known().and_then(accepted::obstacle),
            moves: KNOWN.into_iter().filter_map(journal).collect(),
            synthetic_order: self.memory.synthetic_order.clone().map_or_else(unknown, Seen::Known),
            done: self.memory.done.clone(),
            ..Observed::nothing()
        }
    }

    /// The same through the faults of the watches and polls. A new process has not polled the datastores yet.
    pub fn observe_with_faults(&mut self) -> Observed {
        let mut seen = self.observe();
        let is_stale = |source| self.faults.stale.contains_key(&source);
        if self.memory.last_seen.is_none() || !is_stale(Source::Datastores) {
            self.truth.redundant_copies = self.redundant_copies();
        }
        match self.memory.last_seen.take() {
            None => seen.datastores = unknown(),
            Some(before) => {
                if is_stale(Source::Datastores) {
                    seen.datastores = before.datastores;
                }
                if is_stale(Source::Pods) {
                    seen.pods = before.pods;
                }
                if is_stale(Source::Claims) {
                    seen.claims = before.claims;
                }
                for (database, journal) in seen.moves.iter_mut().filter(|_| is_stale(Source::ConfigMaps)) {
                    if let Some(old) = before.moves.get(database).filter(|it| it.order.to == journal.order.to) {
                        journal.report.clone_from(&old.report);
                    }
                }
            }
        }
        for source in self.faults.unknown.keys() {
            match source {
                Source::Datastores => seen.datastores = unknown(),
                Source::Pods => seen.pods = unknown(),
                Source::Claims => seen.claims = unknown(),
                Source::StatefulSets => seen.stateful_sets = unknown(),
                Source::Deployments => seen.deployments = unknown(),
                Source::ConfigMaps => {
                    (seen.shard_map, seen.accepted_spec) = (unknown(), unknown());
                    seen.moves.clear();
                }
            }
        }
        seen
    }

    fn config_map(&self, name: &str) -> Seen<ConfigMap> {
        self.cluster.get(CONFIG_MAP, name).map_or(Seen::Absent, |stored| {
            Seen::Known(ConfigMap {
                metadata: metadata(stored),
                data: field(&stored.body["data"]),
                ..ConfigMap::default()
            })
        })
    }

    fn file(&self, config_map: &str, key: &str) -> Option<&str> {
        self.cluster.get(CONFIG_MAP, config_map)?.body["data"][key].as_str()
    }

    /// Datastores other than PostgreSQL are healthy whenever one of their pods is ready.
    fn datastores(&self, sets: &[StatefulSet]) -> BTreeMap<String, Seen<View>> {
        let mut views = if_healthy(sets);
        views.retain(|name, _| self.cluster.pods_of(name).any(|(_, pod)| pod.deleted.is_none()));
        for (name, view) in &mut views {
            if self.shards.contains_key(name) {
                *view = self
                    .view(name)
                    .map_or_else(unknown, |it| Seen::Known(View::Postgres(it)));
            } else if !self.cluster.has_ready_pod(name) {
                *view = unknown();
            }
        }
        let name = names::gateway(SHOP);
        let report = gateway::Report {
            version: self.file(&name, gateway::VERSION).unwrap_or_default().into(),
            ..gateway::Report::default()
        };
        let reports = self
            .cluster
            .pods_of(&name)
            .map(|(pod, _)| (pod.clone(), report.clone()));
        views.insert(name.clone(), Seen::Known(View::Gateway(reports.collect())));
        views.insert(format!("{SHOP}-worker-reports"), Seen::Known(self.worker_reports()));
        views.extend(self.link_view().map(|it| (link_name(), Seen::Known(it))));
        views
    }

    fn pod(&self, name: &str, pod: &cluster::Pod) -> Pod {
        let (kind, owner) = (pod.owner.0.as_str(), &pod.owner.1);
        let mut metadata = ObjectMeta {
            name: Some(name.into()),
            namespace: Some(NAMESPACE.into()),
            uid: Some(pod.uid.clone()),
            creation_timestamp: Some(pod.created.into()),
            deletion_timestamp: pod.deleted.map(Into::into),
            owner_references: Some(vec![OwnerReference {
                kind: if kind == DEPLOYMENT { "ReplicaSet" } else { kind }.into(),
                controller: Some(true),
                ..OwnerReference::default()
            }]),
            ..pod.template.metadata.clone()
        };
        if kind == STATEFUL_SET && pod.template.component() == POSTGRES {
            let role = if self.primary(owner) == Some(name) {
                "primary"
            } else {
                "replica"
            };
            metadata
                .labels
                .get_or_insert_default()
                .insert(ROLE_LABEL.into(), role.into());
        }
        let is_scheduled = kind != STATEFUL_SET || pod.node.is_some();
        let mut conditions = vec![
            condition("Ready", pod.is_ready),
            condition("PodScheduled", is_scheduled),
        ];
        conditions[0].last_transition_time = Some(pod.ready_changed.into());
        if !is_scheduled {
            let claim = self.cluster.claims.get(&claim_of(name));
            conditions[1].message = Some(match claim.and_then(|it| self.cluster.node(&it.node)) {
                Some(_) => "1 node(s) had untolerated taint {node.kubernetes.io/unreachable: }".into(),
                None => "3 node(s) didn't match PersistentVolume's node affinity".into(),
            });
        }
        if pod.is_stranded {
            conditions.push(PodCondition {
                reason: Some("DeletionByTaintManager".into()),
                ..condition("DisruptionTarget", true)
            });
        }
        let has_passed_its_test = |container: &k8s_openapi::api::core::v1::Container| ContainerStatus {
            name: container.name.clone(),
            state: Some(ContainerState {
                terminated: Some(ContainerStateTerminated::default()),
                ..ContainerState::default()
            }),
            ..ContainerStatus::default()
        };
        let containers = &pod.template.containers;
        Pod {
            metadata,
            spec: Some(PodSpec {
                node_name: pod.node.clone(),
                containers: containers.clone(),
                ..PodSpec::default()
            }),
            status: Some(PodStatus {
                conditions: Some(conditions),
                pod_ip: is_scheduled.then(|| "192.0.2.1".into()),
                container_statuses: (kind == POD).then(|| containers.iter().map(has_passed_its_test).collect()),
                ..PodStatus::default()
            }),
        }
    }
}
