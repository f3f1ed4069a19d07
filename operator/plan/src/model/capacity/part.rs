//! What a plan's workloads request, added up by part. It is read from their objects, so nothing that runs can be forgotten.

use crate::object::{ComponentId, Object};
use crate::observed::Observed;
use crate::shop::{Replicas, ValidatedShop};
use crate::{names, pod, quantity};
use serde::Serialize;
use serde_json::Value;
use shop_contract::database::{ANALYTICS, CONTENT, INVENTORY};

#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Part {
    /// `order-work`, `orders`, `orders-pooler`.
    pub name: String,
    pub component: ComponentId,
    /// Of a database; else 1.
    pub shards: u32,
    /// In all shards: at least, at the audience's mean load, and at most.
    pub min_pods: u32,
    pub pods: u32,
    pub max_pods: u32,
    /// Of each pod.
    pub millicores: u64,
    pub memory_bytes: u64,
    pub volume_bytes: u64,
    /// Less than `millicores` while a datastore's pods wait for their restart.
    #[serde(skip)]
    pub millicores_now: u64,
}

/// What a pod of a planned workload requests, and what each of its ready ones does, or all if none is; without sidecars of others.
pub fn millicores(workload: &Value, seen: &Observed) -> (u64, Vec<u64>) {
    fn sum<'a>(requests: impl Iterator<Item = &'a str>) -> u64 {
        requests
            .filter_map(|it| quantity::millicores(it).ok())
            .fold(0, u64::saturating_add)
    }
    let planned = workload["spec"]["template"]["spec"]["containers"]
        .as_array()
        .into_iter()
        .flatten();
    let pods = pod::of_workload(seen, workload);
    let pods = pods.known().into_iter().flatten();
    let any_ready = pods.clone().any(|it| pod::is_ready(it));
    let counted = pods.filter(|it| pod::is_ready(it) == any_ready);
    let running = counted.filter_map(|it| it.spec.as_ref()).map(|spec| {
        let ours = spec
            .containers
            .iter()
            .filter(|it| planned.clone().any(|ours| ours["name"] == it.name));
        let requests = ours.filter_map(|it| it.resources.as_ref()?.requests.as_ref());
        sum(requests.filter_map(|it| Some(it.get("cpu")?.0.as_str())))
    });
    (
        sum(planned
            .clone()
            .filter_map(|it| it["resources"]["requests"]["cpu"].as_str())),
        running.filter(|it| *it > 0).collect(),
    )
}

/// `objects` are as their component has planned them.
pub fn add(parts: &mut Vec<Part>, shop: &ValidatedShop, objects: &[Object], seen: &Observed) {
    for part in objects.iter().filter_map(|object| of(shop, object, seen)) {
        match parts
            .iter_mut()
            .find(|other| (&other.name, &other.component) == (&part.name, &part.component))
        {
            Some(all) => {
                all.shards += 1;
                all.millicores_now = all.millicores_now.min(part.millicores_now);
                all.pods += part.pods;
                (all.min_pods, all.max_pods) = (all.pods, all.pods);
            }
            None => parts.push(part),
        }
    }
}

/// Of the part that a workload belongs to: without the number of its shard.
pub fn name(shop: &ValidatedShop, workload: &Value) -> Option<String> {
    let label = workload["metadata"]["labels"][names::NAME].as_str()?;
    let is_index = |word: &str| word.parse::<u16>().is_ok() && shop.scaled(label).is_none();
    let name = Vec::from_iter(label.split('-').filter(|word| !is_index(word))).join("-");
    Some(if name == label {
        name
    } else {
        of_database(&name).to_owned()
    })
}

/// The name of the part that the servers of a database are. A service may have the name of an optional database.
pub fn of_database(database: &str) -> &str {
    match database {
        INVENTORY => "inventory-database",
        CONTENT => "content-database",
        ANALYTICS => "analytics-database",
        _ => database,
    }
}

fn of(shop: &ValidatedShop, object: &Object, seen: &Observed) -> Option<Part> {
    let body = object.applied()?;
    let planned = u16::try_from(body["spec"]["replicas"].as_u64()?).ok()?;
    let label = body["metadata"]["labels"][names::NAME].as_str()?;
    if shop.datastores.databases.iter().any(|it| it.is_only_for_move(label)) {
        return None;
    }
    let containers = body["spec"]["template"]["spec"]["containers"].as_array()?;
    let requests = |name| containers.iter().map(move |it| &it["resources"]["requests"][name]);
    let bytes = |value: &Value| Some(quantity::bytes(value.as_str()?).ok()?.0);
    let (millicores, running) = millicores(body, seen);
    let scaled = shop.scaled(label);
    let [min_pods, pods, max_pods] = match scaled.as_ref().map(|it| it.replicas) {
        Some(Replicas::Auto(it)) => {
            let needed = shop.demand.mean.pods(label, it.millicores);
            [it.min, needed.clamp(it.min, it.max), it.max]
        }
        Some(other) => [other.min(), other.min(), other.max()],
        None => [planned; 3],
    }
    .map(u32::from);
    Some(Part {
        name: name(shop, body)?,
        component: object.component.clone(),
        shards: 1,
        min_pods,
        pods,
        max_pods,
        millicores,
        millicores_now: running
            .into_iter()
            .filter(|_| scaled.is_none())
            .fold(millicores, u64::min),
        memory_bytes: requests("memory").filter_map(bytes).fold(0, u64::saturating_add),
        volume_bytes: bytes(&body["metadata"]["annotations"][names::VOLUME_SIZE_ANNOTATION]).unwrap_or_default(),
    })
}
