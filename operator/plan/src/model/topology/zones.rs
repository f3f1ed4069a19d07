//! How many members of a datastore may share a zone when `spec.failureDomain` is `Zone`.
//! See docs/decisions/scheduling.md.

use crate::names::{self, MEMBERS_PER_ZONE_ANNOTATION, ZONE_LABEL};
use crate::observed::Observed;
use crate::volume::claim_of;
use crate::{pod, template};
use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Pod};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// With a third of the members in each zone, any two zones have a majority.
const ZONES: u32 = 3;
/// More zones than any cluster has. The scheduler then compares each zone with an empty one, so that `maxSkew` is a
/// fixed limit. An even spread would keep a member from returning to its volume while another zone is down.
const MIN_DOMAINS: u32 = 64;

/// The limit in the StatefulSet's current pod template.
pub fn live_limit(seen: &Observed, stateful_set: &str) -> Option<u32> {
    limit_in(template::live(seen, stateful_set)?.metadata.as_ref()?)
}

/// The limit of a pod or a pod template.
pub fn limit_in(metadata: &ObjectMeta) -> Option<u32> {
    template::annotation(metadata, MEMBERS_PER_ZONE_ANNOTATION)?
        .parse()
        .ok()
}

/// The limit for the next pod template. It always admits every member to the zone of its volume, so it is introduced or
/// lowered only while all these zones are known. Volumes that predate the StatefulSet may share a zone, which shows
/// only when the scheduler refuses one of their pods.
pub fn limit(seen: &Observed, stateful_set: &str, members: u32) -> Option<u32> {
    let is_kept_out = |it: &&Pod| pod::is_over_spread_limit(it) && has_lasting_volume(seen, pod::name(it));
    let pods = pod::of_stateful_set(seen, stateful_set);
    let too_low = pods
        .into_iter()
        .filter(is_kept_out)
        .filter_map(|it| limit_in(&it.metadata));
    let wanted = too_low.fold(members.div_ceil(ZONES), |wanted, it| {
        wanted.max(it.saturating_add(1)).min(members)
    });
    let present = most_in_one_zone(seen, stateful_set, members).or_else(|| live_limit(seen, stateful_set))?;
    (members > 1).then_some(wanted.max(present))
}

/// Among the members whose volume is bound and is not being deleted.
fn most_in_one_zone(seen: &Observed, stateful_set: &str, members: u32) -> Option<u32> {
    seen.claims.known()?;
    let pods = pod::of_stateful_set(seen, stateful_set);
    let mut zones = BTreeMap::<&str, u32>::new();
    for name in (0..members).map(|ordinal| names::pod(stateful_set, ordinal)) {
        if has_lasting_volume(seen, &name) {
            let member = pods.iter().find(|it| pod::name(it) == name)?;
            *zones.entry(pod::zone(member)?).or_default() += 1;
        }
    }
    Some(zones.into_values().max().unwrap_or_default())
}

fn has_lasting_volume(seen: &Observed, member: &str) -> bool {
    let (mut claims, name) = (seen.claims.known().into_iter().flatten(), Some(claim_of(member)));
    claims.any(|it| it.metadata.name == name && is_lasting(it))
}

fn is_lasting(claim: &PersistentVolumeClaim) -> bool {
    let is_bound = claim.spec.as_ref().is_some_and(|spec| spec.volume_name.is_some());
    is_bound && claim.metadata.deletion_timestamp.is_none()
}

/// Adds the limit to a planned StatefulSet. Its running pods already satisfy it, so it is not part of the template's digest.
pub fn confine(set: &mut Value, seen: &Observed) {
    let members = set["spec"]["replicas"].as_u64().and_then(|it| it.try_into().ok());
    let name = set["metadata"]["name"].as_str().unwrap_or_default();
    let Some(limit) = limit(seen, name, members.unwrap_or_default()) else {
        return;
    };
    let constraint = json!({
        "topologyKey": ZONE_LABEL,
        "whenUnsatisfiable": "DoNotSchedule",
        "maxSkew": limit,
        "minDomains": MIN_DOMAINS,
        "labelSelector": set["spec"]["selector"],
    });
    let template = &mut set["spec"]["template"];
    template["metadata"]["annotations"][MEMBERS_PER_ZONE_ANNOTATION] = json!(limit.to_string());
    if let Some(all) = template["spec"]["topologySpreadConstraints"].as_array_mut() {
        all.push(constraint);
    }
}

/// Gives a pod template that is held the limit of the planned one. The number of members is not held, and new members
/// need the limit that goes with it.
pub fn carry_over(planned: &Value, held: &mut Value) {
    const RULES: &str = "/spec/topologySpreadConstraints";
    let is_limit = |rule: &Value| rule["topologyKey"] == ZONE_LABEL && rule["minDomains"] == MIN_DOMAINS;
    let Some(rules) = held.pointer_mut(RULES).and_then(Value::as_array_mut) else {
        return;
    };
    rules.retain(|rule| !is_limit(rule));
    let wanted = planned.pointer(RULES).and_then(Value::as_array).into_iter().flatten();
    rules.extend(wanted.filter(|rule| is_limit(rule)).cloned());
    if let Some(annotations) = held.pointer_mut("/metadata/annotations").and_then(Value::as_object_mut) {
        match &planned["metadata"]["annotations"][MEMBERS_PER_ZONE_ANNOTATION] {
            Value::Null => annotations.remove(MEMBERS_PER_ZONE_ANNOTATION),
            limit => annotations.insert(MEMBERS_PER_ZONE_ANNOTATION.into(), limit.clone()),
        };
    }
}

/// What a member fails together with: its zone if its StatefulSet is confined, and otherwise its node.
pub fn domain<'a>(member: &'a Pod, seen: &Observed) -> Option<&'a str> {
    let is_confined = pod::ordinal(pod::name(member)).is_some_and(|(set, _)| live_limit(seen, set).is_some());
    pod::zone(member).filter(|_| is_confined).or(pod::node(member))
}
