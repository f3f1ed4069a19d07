//! What runs: one folder per component. Each turns the validated shop and what was seen into objects, tasks and a
//! health, through the [`Component`] trait; none knows another one's inside, and none does anything.
//!
//! This is also the one table of engines: a new datastore gets its folder, a line in [`ENGINES`] and its types in
//! [`crate::datastore`].

mod common_objects;
pub mod external;
mod fragment;
pub mod gateway;
pub mod kafka;
mod leftover;
pub mod observability;
pub mod opensearch;
pub mod postgres;
mod prerequisites;
pub mod rabbitmq;
pub mod redis;
pub mod region_link;
pub mod self_managed;
pub(crate) mod service;
pub mod storage;
#[cfg(test)]
mod tests;
mod workload;
pub(crate) mod workload_status;

use crate::contract::{Component, Engine};
use crate::datastore::{Target, View};
use crate::names;
use crate::object::ComponentId;
use crate::observed::{Observed, Seen};
use crate::pod;
use crate::shop::ValidatedShop;
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::Pod;
pub use prerequisites::ID as PREREQUISITES;
use shop_contract::service::Uses;
use std::collections::BTreeMap;

pub const ENGINES: [&dyn Engine; 7] = [
    &postgres::Engine,
    &redis::Engine,
    &rabbitmq::Engine,
    &kafka::ENGINE,
    &opensearch::ENGINE,
    &storage::Engine,
    &observability::Engine,
];

/// Every component of a shop.
pub fn all(shop: &ValidatedShop) -> Vec<Box<dyn Component>> {
    let mut components: Vec<Box<dyn Component>> = vec![Box::new(prerequisites::Prerequisites)];
    for database in &shop.datastores.databases {
        components.push(Box::new(postgres::Postgres {
            database: database.name.clone(),
        }));
    }
    for external in &shop.datastores.external {
        components.push(Box::new(external.clone()));
    }
    if shop.datastores.external(redis::NAME).is_none() {
        components.push(Box::new(redis::Redis));
    }
    if shop.datastores.external(rabbitmq::NAME).is_none() {
        components.push(Box::new(rabbitmq::RabbitMq));
    }
    if let Some(settings) = &shop.datastores.storage {
        components.push(Box::new(storage::Storage(settings.clone())));
    }
    if let Some(settings) = &shop.datastores.kafka {
        components.push(Box::new(kafka::Kafka(settings.clone())));
    }
    if let Some(settings) = &shop.datastores.opensearch {
        components.push(Box::new(opensearch::OpenSearch(settings.clone())));
    }
    for service in &shop.services {
        components.push(Box::new(service::Service {
            name: service.name.clone(),
            built_in: service.built_in,
        }));
    }
    components.push(Box::new(gateway::Gateway));
    if let Some(settings) = &shop.region {
        components.push(Box::new(region_link::RegionLink(settings.clone())));
    }
    for part in shop.datastores.observability.iter().flat_map(observability::parts) {
        components.push(Box::new(part));
    }
    components
}

/// The engine of a component, or of the label `component`.
pub fn engine(component: &str) -> Option<&'static dyn Engine> {
    let name = component.split('/').next();
    ENGINES.into_iter().find(|engine| Some(engine.name()) == name)
}

/// No customer depends on this component. It starts after the first synthetic order, its changes wait for nothing, and it
/// stalls neither the shop nor an upgrade.
pub fn only_watches(component: &str) -> bool {
    component.split('/').next() == Some(observability::NAME)
}

pub fn is_optional(component: &str) -> bool {
    engine(component).is_some_and(Engine::is_optional)
}

/// The component that provides what a service uses, and its engine.
fn provider(uses: Uses) -> Option<(ComponentId, &'static dyn Engine)> {
    ENGINES
        .into_iter()
        .find_map(|engine| Some((engine.provides(uses)?, engine)))
}

/// Whom to ask how a shop's datastores, gateway and workers do, by workload. It follows from the pods that run.
pub fn targets(shop: &str, seen: &Observed) -> BTreeMap<String, Target> {
    let mut running: BTreeMap<String, Vec<&Pod>> = BTreeMap::new();
    let pods = seen.pods.known().into_iter().flatten();
    for pod in pods.filter(|pod| !pod::is_terminating(pod) && pod::ip(pod).is_some()) {
        if let Some(cluster) = engine_of(pod).and_then(|engine| engine.cluster_of(shop, pod)) {
            running.entry(cluster).or_default().push(pod);
        }
    }
    let target = |(cluster, pods): (String, Vec<&Pod>)| {
        let target = engine_of(pods.first()?)?.target(shop, &cluster, &pods, seen)?;
        Some((cluster, target))
    };
    running
        .into_iter()
        .filter_map(target)
        .chain(gateway::target(shop, seen))
        .chain(service::worker_reports::target(shop, seen))
        .chain(region_link::target(shop, seen))
        .collect()
}

pub fn is_of_datastore(pod: &Pod) -> bool {
    engine_of(pod).is_some()
}

fn engine_of(pod: &Pod) -> Option<&'static dyn Engine> {
    engine(pod::label(pod, names::COMPONENT)?)
}

/// What all datastores say when nothing is wrong with any of them.
pub fn if_healthy<'a>(stateful_sets: impl IntoIterator<Item = &'a StatefulSet>) -> BTreeMap<String, Seen<View>> {
    let view = |set: &StatefulSet| {
        let label = set.metadata.labels.as_ref()?.get(names::COMPONENT)?;
        Some((set.metadata.name.clone()?, Seen::Known(engine(label)?.healthy(set)?)))
    };
    stateful_sets.into_iter().filter_map(view).collect()
}
