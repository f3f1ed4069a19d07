//! `Redundant`: whether customers go on buying, and no acknowledged order is lost, when any one node or volume is lost.
//! [`super::zones`] extends that to zones.

use super::Running;
use super::conditions::Conditions;
use super::ready::Facts;
use crate::component::{ENGINES, workload_status};
use crate::datastore::postgres::Database;
use crate::health::State;
use crate::observed::Observed;
use crate::shop::{Replicas, Service, ValidatedShop};
use crate::topology::sizing::{self, Tier};
use crate::{names, pod};
use k8s_openapi::api::core::v1::Pod;
use shop_api::condition::REDUNDANT;
use std::collections::BTreeMap;

pub fn set(facts: &Facts, conditions: &mut Conditions) {
    let Running {
        shop,
        plan,
        trouble: _,
        refusal: _,
    } = facts.running;
    let databases = &shop.datastores.databases;
    let (mut exposed, mut together) = (Vec::new(), Vec::new());
    for database in databases.iter().filter(|database| database.replicas > 0) {
        let id = database.component();
        let Some(health) = plan.health.get(&id) else {
            continue;
        };
        if health.state == State::Unknown {
            let message = format!("{}: {}", database.name, health.message);
            return conditions.set(REDUNDANT, "Unknown", "NotObserved", &message);
        }
        for shard in &health.shards {
            let name = name(database, shard.index);
            if shard.in_sync == 0 {
                exposed.push(name);
            } else if let Some(node) = shard
                .primary
                .as_ref()
                .and_then(|primary| shared_node(primary, facts.seen))
            {
                together.push(format!("{name} on {node}"));
            }
        }
    }
    if !exposed.is_empty() {
        let message = format!("no synchronous replica: {}", exposed.join(", "));
        return conditions.set(REDUNDANT, "False", "NoSynchronousReplica", &message);
    }
    if !together.is_empty() {
        let message = format!("all instances share a node: {}", together.join(", "));
        return conditions.set(REDUNDANT, "False", "SharedNode", &message);
    }
    let single = single_instances(shop, facts.seen);
    if single.is_empty() {
        return match ENGINES.iter().find_map(|engine| engine.exposure(shop, facts.seen)) {
            Some(message) => conditions.set(REDUNDANT, "False", "NoSpareMember", &message),
            None => match on_one_node(shop, facts.seen) {
                Some(message) => conditions.set(REDUNDANT, "False", "PodsOnOneNode", &message),
                None => {
                    let (status, reason, message) = super::zones::verdict(shop, facts.seen);
                    conditions.set(REDUNDANT, status, reason, &(message + &not_covered(shop)));
                }
            },
        };
    }
    let mut message = format!(
        "orders depend on components with a single instance: {}",
        single.join(", ")
    );
    if databases.iter().any(|database| database.replicas == 0) {
        message.push_str("; losing a volume loses its data");
    }
    conditions.set(REDUNDANT, "False", "SingleInstance", &message);
}

fn not_covered(shop: &ValidatedShop) -> String {
    let names = Vec::from_iter(shop.datastores.external.iter().map(|it| it.name.as_str()));
    match names.is_empty() {
        true => String::new(),
        false => format!(
            "; this does not cover the external datastores, whose redundancy is up to their provider: {}",
            names.join(", ")
        ),
    }
}

/// What an order needs and the spec, or the user's autoscaler, asks for only once. Pods that restart change nothing here.
fn single_instances(shop: &ValidatedShop, seen: &Observed) -> Vec<String> {
    let asked = |part: &str, replicas: &Replicas| {
        let live = workload_status::replicas(seen, &names::service(&shop.name, part));
        let live = live.filter(|_| !shop.suspend && matches!(replicas, Replicas::External { .. }));
        live.and_then(|pods| pods.max(1).try_into().ok())
            .unwrap_or(replicas.min())
    };
    let gateway = ("gateway".to_owned(), asked("gateway", &shop.gateway.replicas), 2);
    // A small shop has two pods of whatever an order needs, and one of the rest.
    let small = sizing::sizes(Tier::Small);
    let built_in = shop.services.iter().filter(|service| service.built_in.is_some());
    let services = built_in.flat_map(|service| {
        let (id, needed) = (format!("service/{}", service.name), small.pods_of(&service.name));
        let worker = format!("{id} worker");
        [
            (id, asked(&service.name, &service.replicas), needed.api),
            (
                worker,
                asked(&format!("{}-work", service.name), &service.worker_replicas),
                needed.worker,
            ),
        ]
    });
    let all = shop.datastores.instances().into_iter().chain([gateway]).chain(services);
    all.filter(|(_, instances, needed)| instances < needed)
        .map(|(name, ..)| name)
        .collect()
}

/// The pods of each Deployment that an order needs, by their label `name`.
pub(super) fn needed_pods<'a>(shop: &ValidatedShop, seen: &'a Observed) -> BTreeMap<&'a str, Vec<&'a Pod>> {
    let small = sizing::sizes(Tier::Small);
    let is_needed = |component: &str, part: &str| {
        let service = part.strip_suffix("-work");
        let pods = small.pods_of(service.unwrap_or(part));
        let is_built_in = |one: &Service| one.built_in.is_some() && one.name == service.unwrap_or(part);
        match component {
            "service" => shop.services.iter().any(is_built_in) && service.map_or(pods.api, |_| pods.worker) > 1,
            _ => component == "gateway" || (part.ends_with("-pooler") && !part.ends_with("-readers-pooler")),
        }
    };
    let mut parts = BTreeMap::<&str, Vec<&Pod>>::new();
    let pods = seen.pods.known().into_iter().flatten();
    for one in pods.filter(|one| pod::is_of_deployment(one) && !pod::is_replaced(one) && !pod::is_terminating(one)) {
        let label = |key| pod::label(one, key).unwrap_or_default();
        if is_needed(label(names::COMPONENT), label(names::NAME)) {
            parts.entry(label(names::NAME)).or_default().push(one);
        }
    }
    parts
}

/// The first of these Deployments whose pods all run on one node. The scheduler puts them there when no other node takes
/// them, and never moves them.
fn on_one_node(shop: &ValidatedShop, seen: &Observed) -> Option<String> {
    needed_pods(shop, seen).into_iter().find_map(|(part, pods)| {
        let node =
            pod::node(pods[0]).filter(|node| pods.len() > 1 && pods.iter().all(|it| pod::node(it) == Some(node)))?;
        let command = restart_command(shop, part);
        Some(format!(
            "all pods of {part} run on {node}; once another node has capacity: {command}"
        ))
    })
}

pub(super) fn restart_command(shop: &ValidatedShop, part: &str) -> String {
    format!(
        "kubectl rollout restart deployment/{}-{part} -n {}",
        shop.name, shop.namespace
    )
}

/// The node that runs the primary and every other instance of its shard.
fn shared_node<'a>(primary: &str, seen: &'a Observed) -> Option<&'a str> {
    let (stateful_set, _) = pod::ordinal(primary)?;
    let pods = pod::of_stateful_set(seen, stateful_set);
    let node = pod::node(pods.first()?)?;
    (pods.len() > 1 && pods.iter().all(|pod| pod::node(pod) == Some(node))).then_some(node)
}

fn name(database: &Database, index: u16) -> String {
    if database.shards > 1 {
        format!("{} shard {index}", database.name)
    } else {
        database.name.clone()
    }
}
