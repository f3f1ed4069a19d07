//! The part of `Redundant` that concerns zones. It is evaluated only for a shop that survives the loss of a node.

use super::redundant::{needed_pods, restart_command};
use crate::component::postgres::Shard;
use crate::component::rabbitmq;
use crate::names::ZONE_LABEL;
use crate::observed::Observed;
use crate::pod;
use crate::shop::ValidatedShop;
use crate::volume::claim_of;
use k8s_openapi::api::core::v1::Pod;
use shop_api::condition::SPREAD_OVER_ZONES;
use std::collections::BTreeSet;

const SURVIVES_A_NODE: &str = "the shop survives the loss of any one node";

/// The status, the reason and the message.
pub fn verdict(shop: &ValidatedShop, seen: &Observed) -> (&'static str, &'static str, String) {
    let pods = seen.pods.known().into_iter().flatten();
    let placed = pods.filter(|it| pod::node(it).is_some() && pod::is_ready(it));
    if !shop.spec.spans_zones() {
        let hint = match BTreeSet::from_iter(placed.filter_map(pod::zone)).len() {
            0 | 1 => "",
            _ => "; to survive the loss of a zone, set spec.failureDomain to Zone",
        };
        return ("True", "NoSingleInstance", format!("{SURVIVES_A_NODE}{hint}"));
    }
    if let Some(node) = placed.filter(|it| pod::zone(it).is_none()).find_map(pod::node) {
        let message = format!(
            "the zone of node {node} is unknown: it needs the label {ZONE_LABEL}, and the operator must be allowed to \
             list nodes; {SURVIVES_A_NODE}"
        );
        return ("Unknown", "ZoneUnknown", message);
    }
    let exposure = databases(shop, seen).or_else(|| broker(shop, seen));
    match exposure.or_else(|| deployments(shop, seen)) {
        Some(message) => ("False", "SharedZone", message),
        None => ("True", SPREAD_OVER_ZONES, format!("{SURVIVES_A_NODE} or zone")),
    }
}

fn databases(shop: &ValidatedShop, seen: &Observed) -> Option<String> {
    let mut shards = shop.datastores.databases.iter().flat_map(|it| Shard::all_of(shop, it));
    shards.find_map(|shard| {
        let (view, pods) = (*shard.view(seen).known()?, pod::of_stateful_set(seen, &shard.scope()));
        let zone_of = |name: &str| pod::zone(pods.iter().find(|it| pod::name(it) == name)?);
        let zone = zone_of(&view.primary()?.name)?;
        let standby = &view.members.iter().find(|member| member.is_synchronous())?.name;
        zone_of(standby).filter(|its| *its == zone)?;
        let advice = match pods.iter().any(|it| pod::zone(it) != Some(zone)) {
            true => "a standby in another zone takes that role once it has caught up".into(),
            false => format!(
                "to clone the standby in another zone: {}",
                replace_command(shop, standby)
            ),
        };
        Some(format!(
            "the primary of {} and its synchronous standby are both in {zone}; {advice}",
            shard.words()
        ))
    })
}

fn broker(shop: &ValidatedShop, seen: &Observed) -> Option<String> {
    let all = pod::of_stateful_set(seen, &rabbitmq::object_name(&shop.name));
    let ready = Vec::from_iter(all.iter().copied().filter(|it| pod::is_ready(it)));
    let is_vital = |one: &&&Pod| {
        let elsewhere = ready.iter().filter(|other| pod::zone(other) != pod::zone(one));
        elsewhere.count() <= usize::from(shop.datastores.rabbitmq.nodes) / 2
    };
    let member = ready.iter().rfind(is_vital)?;
    let advice = match ready.len() == usize::from(shop.datastores.rabbitmq.nodes) {
        true => format!(
            "to rebuild a member in another zone: {}",
            replace_command(shop, pod::name(member))
        ),
        false => "not all its members are ready".into(),
    };
    Some(format!(
        "rabbitmq would have no majority without {}; {advice}",
        pod::zone(member)?
    ))
}

fn deployments(shop: &ValidatedShop, seen: &Observed) -> Option<String> {
    needed_pods(shop, seen).into_iter().find_map(|(part, pods)| {
        let mut zones = BTreeSet::from_iter(pods.iter().filter_map(|it| pod::zone(it)));
        let zone = zones.pop_first().filter(|_| zones.is_empty())?;
        let command = restart_command(shop, part);
        Some(format!(
            "all scheduled pods of {part} are in {zone}; once another zone has capacity: {command}"
        ))
    })
}

fn replace_command(shop: &ValidatedShop, pod: &str) -> String {
    format!("kubectl delete -n {} pvc/{} pod/{pod}", shop.namespace, claim_of(pod))
}
