//! Step 1: caches and last known answers of the datastores → `Observed`. No request is made here, so that the first write
//! after an edit waits for nobody; the datastores are asked in the background by [`datastores`].

pub mod certificates;
mod connections;
pub mod contested;
pub mod datastores;
pub mod deleted_nodes;
pub mod external;
mod lag;
pub mod refusals;
pub mod secrets;
pub mod zones;

use crate::cache::{Cache, ShopKey};
use crate::kinds::index_of;
use crate::memory::Shared;
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::{ConfigMap, Pod};
use shop_contract::shard_map::{self, ShardMap};
use shop_plan::accepted::{self, AcceptedSpec};
use shop_plan::component::is_of_datastore;
use shop_plan::component::postgres::{self, ROLE_LABEL};
use shop_plan::datastore::postgres::moves::Journal;
use shop_plan::digest::digest_of;
use shop_plan::names;
use shop_plan::observed::{Observed, Seen};
use shop_plan::pod::{self, refusal};
use std::collections::BTreeMap;
use std::time::Instant;

/// Everything known about a shop at this moment.
pub fn observe(cache: &Cache, key: &ShopKey, memory: &Shared) -> Observed {
    let pods: Seen<Vec<Pod>> = cache.list(key, "Pod");
    let mut stateful_sets: Seen<Vec<StatefulSet>> = cache.list(key, "StatefulSet");
    let mut memory = memory.lock();
    if let (Seen::Known(sets), Some(pods)) = (&mut stateful_sets, pods.known()) {
        refusal::add_conditions(sets, pods, &memory.refusals.events);
    }
    let fingerprint = fingerprint(&pods);
    if memory.pods != fingerprint {
        memory.pods = fingerprint;
        memory.pods_changed = true;
        memory.pace.hurry();
    }
    let journal = |database: &str| {
        let found = config_map(cache, key, &postgres::names::mover(&key.name, database));
        Some((database.to_owned(), Journal::read(found.known()?)?))
    };
    let record = config_map(cache, key, &names::accepted_spec(&key.name));
    Observed {
        stateful_sets,
        deployments: cache.list(key, "Deployment"),
        autoscalers: cache.list(key, "HorizontalPodAutoscaler"),
        pods,
        claims: cache.list(key, "PersistentVolumeClaim"),
        claims_without_node: memory.deleted_nodes.certain(),
        passwords: secrets::observe(cache, key, &mut memory),
        certificates: certificates::observe(cache, key, &mut memory),
        shard_map: shard_map_of(
            config_map(cache, key, &names::shard_map(&key.name)),
            &names::shard_map(&key.name),
        ),
        accepted_spec: accepted_spec(accepted::read(&record), &mut memory.accepted_spec),
        obstacle: record.known().and_then(accepted::obstacle),
        moves: shop_contract::database::KNOWN.into_iter().filter_map(journal).collect(),
        others: Vec::new(),
        datastores: memory.datastores.clone(),
        synthetic_order: memory.synthetic_order.clone().map_or_else(
            || Seen::Unknown("this process has not tried yet".to_owned()),
            Seen::Known,
        ),
        held_before: memory
            .stayed
            .keys()
            .filter_map(|path| path.split_once('/').filter(|(kind, _)| *kind != "ConfigMap"))
            .map(|(_, name)| name.to_owned())
            .collect(),
        contested: memory.contested.at(Instant::now()),
        done: memory.done.clone(),
    }
}

/// What decides whether the datastores should be asked again: which pods there are, and how theirs are. Not whether those of
/// services are ready, which on a saturated node changes all the time.
fn fingerprint(pods: &Seen<Vec<Pod>>) -> String {
    let state = |pod: &Pod| {
        let [address, role] = [pod::ip(pod), pod::label(pod, ROLE_LABEL)].map(|text| text.map(str::to_owned));
        (address, role, pod::is_ready(pod))
    };
    let pods = pods.known().into_iter().flatten();
    let seen = pods.map(|pod| (pod::uid(pod), is_of_datastore(pod).then(|| state(pod))));
    digest_of(&BTreeMap::from_iter(seen))
}

/// One of the shop's ConfigMaps, by its name.
fn config_map(cache: &Cache, key: &ShopKey, name: &str) -> Seen<ConfigMap> {
    let kind = index_of("ConfigMap").expect("ConfigMap is in the table of kinds");
    if !cache.known(key, kind) {
        return Seen::Unknown("ConfigMap: the first list is not complete".to_owned());
    }
    match cache.entry(key, kind, name) {
        None => Seen::Absent,
        Some(entry) => serde_json::from_value(entry.value())
            .map_or_else(|error| Seen::Unknown(format!("ConfigMap {name}: {error}")), Seen::Known),
    }
}

/// Without its ConfigMap it is still known from the last pass, and written again with the next plan.
fn accepted_spec(found: Seen<AcceptedSpec>, last: &mut Option<AcceptedSpec>) -> Seen<AcceptedSpec> {
    match &found {
        Seen::Known(accepted) => *last = Some(accepted.clone()),
        Seen::Absent => return last.clone().map_or(Seen::Absent, Seen::Known),
        Seen::Unknown(_) => {}
    }
    found
}

fn shard_map_of(map: Seen<ConfigMap>, name: &str) -> Seen<ShardMap> {
    let map = match map {
        Seen::Known(map) => map,
        Seen::Absent => return Seen::Absent,
        Seen::Unknown(why) => return Seen::Unknown(why),
    };
    let data = map.data.unwrap_or_default();
    let text = data.get(shard_map::FILE).map(String::as_str).unwrap_or_default();
    match ShardMap::parse(text) {
        Ok(map) => Seen::Known(map),
        Err(error) if is_newer(text) => Seen::Unknown(format!("ConfigMap {name}: {error}")),
        Err(error) => {
            tracing::warn!(config_map = name, %error, "invalid ConfigMap; rewriting it");
            Seen::Absent
        }
    }
}

/// A later operator's document must survive an earlier operator.
fn is_newer(text: &str) -> bool {
    serde_json::from_str::<serde_json::Value>(text)
        .is_ok_and(|document| document["format"].as_u64() > Some(u64::from(shard_map::FORMAT)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn maps(text: &str) -> Seen<ConfigMap> {
        let map = json!({"metadata": {"name": "demo-shard-map"}, "data": {"shard-map.json": text}});
        Seen::Known(serde_json::from_value(map).expect("a config map"))
    }

    #[test]
    fn datastores_are_asked_again_when_their_pods_change_and_not_when_a_service_is_slow() {
        let of = |component: &str, role: &str, ready: &str| {
            let pod = serde_json::json!({
                "metadata": {"uid": "one", "labels": {names::COMPONENT: component, ROLE_LABEL: role}},
                "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": ready}]},
            });
            fingerprint(&Seen::Known(vec![serde_json::from_value(pod).unwrap()]))
        };
        assert_eq!(of("service", "", "True"), of("service", "", "False"));
        assert_ne!(of("postgres", "replica", "True"), of("postgres", "replica", "False"));
        assert_ne!(of("postgres", "replica", "True"), of("postgres", "primary", "True"));
    }

    #[test]
    fn an_accepted_spec_outlives_its_config_map() {
        let (shop, spec) = ("uid".to_owned(), shop_api::ShopDeploymentSpec::default());
        let accepted = AcceptedSpec {
            shop,
            spec,
            release: None,
            floors: Default::default(),
        };
        let (found, mut last) = (Seen::Known(accepted), None);
        for (read, known) in [
            (Seen::Absent, Seen::Absent),
            (found.clone(), found.clone()),
            (Seen::Absent, found),
        ] {
            assert_eq!(accepted_spec(read, &mut last), known);
        }
    }

    #[test]
    fn a_spoilt_shard_map_is_written_again_and_a_newer_one_left_alone() {
        let name = "demo-shard-map";
        for spoilt in ["", "nonsense", "{}", r#"{"format": 1}"#] {
            assert_eq!(shard_map_of(maps(spoilt), name), Seen::Absent, "{spoilt}");
        }
        assert!(matches!(
            shard_map_of(maps(r#"{"format": 2, "ranges": []}"#), name),
            Seen::Unknown(_)
        ));
        assert_eq!(shard_map_of(Seen::Absent, name), Seen::Absent);
        assert!(matches!(
            shard_map_of(Seen::Unknown("not listed".into()), name),
            Seen::Unknown(_)
        ));
    }
}
