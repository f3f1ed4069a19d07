//! What the planner asks the members to move, and which reports it needs for that.

use super::sizes::{both, config, of_earlier_image, report, shop_in, world};
use super::*;
use crate::plan;
use serde_json::json;
use std::collections::BTreeSet;

fn spec(nodes: u16) -> String {
    both("audience: {}", &format!("nodes: {nodes}"))
}

fn planned(nodes: u16, engine: &str, seen: &Observed) -> Value {
    config(&plan(&shop_in(&spec(nodes), seen), seen).unwrap(), engine)
}

/// In the format of the image, with all partitions of `shop.orders` on the first three brokers.
fn leader(epoch: u64) -> Status {
    let partition = json!({"replicas": [0, 1, 2], "inSync": [0, 1, 2], "adding": [], "removing": []});
    let topics = json!({"shop.orders": {"retentionBytes": 1, "partitions": vec![partition; 6]}});
    let layout = json!({"epoch": epoch, "brokers": [0, 1, 2, 3, 4, 5], "topics": topics});
    serde_json::from_value(json!({"serves": true, "staying": 6, "holding": [0, 1, 2], "layout": layout})).unwrap()
}

fn grown(change: fn(&mut View)) -> Observed {
    let mut seen = world(&spec(6));
    report(&mut seen, "kafka", |view| {
        *member(view, 0) = leader(2);
        change(view);
    });
    seen
}

fn member(view: &mut View, ordinal: usize) -> &mut Status {
    view.values_mut().nth(ordinal).unwrap()
}

fn targets(config: &Value) -> Vec<BTreeSet<u16>> {
    let all = config["reassignments"].as_array().into_iter().flatten();
    all.map(|it| serde_json::from_value(it["to"].clone()).unwrap())
        .collect()
}

#[test]
fn nothing_moves_and_no_retention_changes_while_the_layout_is_unknown() {
    let known = planned(6, "kafka", &grown(|_| {}));
    assert_eq!(known["reassignments"][0]["from"], json!([0, 1, 2]));
    let kept = |config: &Value| {
        let topics = config["topics"].as_array().unwrap().iter();
        topics.filter(|it| it["keep"] == json!(["retention.bytes"])).count()
    };
    assert_eq!(kept(&known), 1);
    for seen in [
        grown(View::clear),
        grown(|view| member(view, 0).layout = None),
        grown(|view| drop(view.remove("demo-kafka-2"))),
        grown(|view| member(view, 1).staying = Some(3)),
        grown(|view| member(view, 1).staying = None),
        Observed {
            datastores: Seen::Unknown("not polled yet".into()),
            ..grown(|_| {})
        },
    ] {
        let unknown = planned(6, "kafka", &seen);
        assert_eq!((unknown.get("reassignments"), kept(&unknown)), (None, 6));
        // Without this list, an earlier image would move everything to the first three brokers.
        assert_eq!(unknown["topics"][0]["replicas"][1], json!([3, 4, 5]));
    }
}

#[test]
fn the_report_of_a_deposed_leader_is_ignored() {
    let seen = grown(|view| {
        *member(view, 1) = leader(3);
        member(view, 1).layout.as_mut().unwrap().brokers.remove(&4);
        *member(view, 2) = leader(1);
    });
    let planned = plan(&shop_in(&spec(6), &seen), &seen).unwrap();
    assert_eq!(config(&planned, "kafka").get("reassignments"), None);
    let reason = "kafka is reassigning partitions: broker 4 is not in the cluster";
    assert!(planned.waiting.iter().any(|it| it.reason == reason));
}

#[test]
fn replicas_go_to_different_zones_unless_a_controller_has_an_earlier_image() {
    let in_zones = |change| {
        let member = |ordinal: u16| {
            let mut pod = pod("demo", "kafka", "kafka", &format!("demo-kafka-{ordinal}"));
            let labels = pod.metadata.labels.get_or_insert_default();
            labels.insert(names::ZONE_LABEL.into(), format!("zone-{}", ordinal / 2));
            pod
        };
        let mut seen = grown(change);
        seen.pods = Seen::Known((0..6).map(member).collect());
        targets(&planned(6, "kafka", &seen))
    };
    let zones = |to: &BTreeSet<u16>| BTreeSet::from_iter(to.iter().map(|it| it / 2)).len();
    assert_eq!(Vec::from_iter(in_zones(|_| {}).iter().map(zones)), [3; 6]);
    let mixed = in_zones(|view| *member(view, 2) = of_earlier_image(&[]));
    assert_eq!(mixed, vec![BTreeSet::from([3, 4, 5]); 3]);
}

#[test]
fn up_to_three_members_get_no_instructions_whatever_is_known() {
    for nodes in [1, 3] {
        let mut seen = world(&spec(nodes));
        let known = planned(nodes, "kafka", &seen);
        assert_eq!(planned(nodes, "opensearch", &seen)["excluded"], json!([]));
        seen.datastores = Seen::Unknown("not polled yet".into());
        assert_eq!(planned(nodes, "kafka", &seen), known);
        assert_eq!(
            (known.get("reassignments"), known["topics"][0].get("keep")),
            (None, None)
        );
    }
}

#[test]
fn a_search_node_is_excluded_from_its_removal_until_its_pod_is_gone() {
    let excluded = |present: u16, wanted: u16, pods: Option<u16>| {
        let mut seen = world(&spec(present));
        let member = |it| pod("demo", "opensearch", "opensearch", &format!("demo-opensearch-{it}"));
        seen.pods = pods.map_or(Seen::Unknown("not listed yet".into()), |count| {
            Seen::Known((0..count).map(member).collect())
        });
        planned(wanted, "opensearch", &seen).get("excluded").cloned()
    };
    let last_two = Some(json!(["demo-opensearch-3", "demo-opensearch-4"]));
    assert_eq!(excluded(5, 3, Some(5)), last_two);
    assert_eq!(excluded(5, 3, Some(3)), last_two, "their pods may return");
    assert_eq!(excluded(3, 3, Some(5)), last_two, "their pods are still stopping");
    assert_eq!(excluded(3, 3, Some(3)), Some(json!([])));
    assert_eq!(excluded(5, 5, Some(5)), Some(json!([])), "the removal is cancelled");
    assert_eq!(excluded(1, 1, Some(3)), Some(json!([])), "the managers never leave");
    assert_eq!(excluded(3, 3, None), None);
}

#[test]
fn copies_are_spread_over_zones_only_if_every_search_node_has_one_and_the_zones_are_even() {
    // Each letter is the zone of a member. `-` has no zone, and `?` does not answer.
    let outcome = |zones: &str, wanted: u16| {
        let zoned = |nodes| both("failureDomain: Zone", &format!("nodes: {nodes}"));
        let mut seen = world(&zoned(zones.len() as u16));
        let running = |it| pod("demo", "opensearch", "opensearch", &format!("demo-opensearch-{it}"));
        seen.pods = Seen::Known((0..zones.len()).map(running).collect());
        report(&mut seen, "opensearch", |view| {
            for (ordinal, zone) in zones.chars().enumerate().collect::<Vec<_>>().into_iter().rev() {
                match zone {
                    '?' => drop(view.remove(&format!("demo-opensearch-{ordinal}"))),
                    _ => member(view, ordinal).zone = (zone != '-').then(|| zone.into()),
                }
            }
        });
        let planned = plan(&shop_in(&zoned(wanted), &seen), &seen).unwrap();
        let awareness = config(&planned, "opensearch")["awareness"].as_str().map(str::to_owned);
        (awareness, planned.health[&"opensearch".into()].message.clone())
    };
    for (zones, wanted, awareness, warning) in [
        ("abcabc", 6, Some("zone"), ""),
        ("abcd", 4, Some("zone"), ""),
        ("abc", 3, Some(""), ""),
        ("ab?ab?", 6, None, ""),
        ("abcabc", 9, None, ""),
        ("aaabbbccc", 6, Some(""), ""),
        ("abca", 4, Some(""), "zone a has more than a third"),
        ("abcab-", 6, Some(""), "demo-opensearch-5 has started without a zone"),
        ("ab?ab-", 6, Some(""), "demo-opensearch-5 has started without a zone"),
    ] {
        let (found, message) = outcome(zones, wanted);
        assert_eq!(found.as_deref(), awareness, "{zones}");
        assert_eq!(
            message.contains("share a zone"),
            !warning.is_empty(),
            "{zones}: {message}"
        );
        assert!(message.contains(warning), "{zones}: {message}");
    }
}
