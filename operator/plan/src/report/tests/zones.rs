//! What `Redundant` says about zones.

use crate::fixtures::{self, empty_world, evicted, settled, shop_of};
use crate::names::ZONE_LABEL;
use crate::observed::{Observed, Seen};
use crate::report::zones::verdict;

/// Each part has a pod in each of its zones. `-` is a node without a zone.
fn told(spec: &str, [catalog, rabbitmq, gateway]: [&str; 3]) -> String {
    let parts = [
        ("postgres", "catalog-0", catalog),
        ("rabbitmq", "rabbitmq", rabbitmq),
        ("gateway", "gateway", gateway),
    ];
    let mut pods = Vec::new();
    for (component, name, zones) in parts {
        for (ordinal, zone) in zones.chars().enumerate() {
            let mut pod = fixtures::pod("demo", component, name, &format!("demo-{name}-{ordinal}"));
            let label = (zone != '-').then(|| (ZONE_LABEL.to_owned(), zone.to_string()));
            pod.metadata.labels.get_or_insert_default().extend(label);
            if component == "gateway" {
                pod.metadata.owner_references = evicted(pod.clone(), "ReplicaSet").metadata.owner_references;
            }
            pods.push(pod);
        }
    }
    let (shop, pods) = (shop_of(spec), Seen::Known(pods));
    let (status, reason, message) = verdict(&shop, &settled(&shop, Observed { pods, ..empty_world() }));
    format!("{status} {reason}: {message}")
}

#[test]
fn a_shop_survives_a_zone_only_if_each_component_does() {
    for (zones, expected) in [
        (
            ["ab", "abc", "bc"],
            "True SpreadOverZones: the shop survives the loss of any one node or zone",
        ),
        (
            ["aa", "abc", "bc"],
            "are both in a; to clone the standby in another zone: kubectl delete -n default pvc/data-demo-catalog-0-1 pod/demo-catalog-0-1",
        ),
        (
            ["aab", "abc", "bc"],
            "False SharedZone: the primary of catalog and its synchronous standby are both in a; a standby in another zone",
        ),
        (
            ["ab", "bba", "bc"],
            "no majority without b; to rebuild a member in another zone: kubectl delete -n default pvc/data-demo-rabbitmq-1",
        ),
        (
            ["ab", "abc", "cc"],
            "False SharedZone: all scheduled pods of gateway are in c",
        ),
        (
            ["ab", "ab-", "bc"],
            "Unknown ZoneUnknown: the zone of node node1 is unknown",
        ),
    ] {
        let found = told("failureDomain: Zone", zones);
        assert!(found.contains(expected), "{found}, not {expected}");
    }
}

#[test]
fn a_shop_that_does_not_ask_for_zones_is_told_if_the_cluster_has_them() {
    let one_node = "True NoSingleInstance: the shop survives the loss of any one node";
    assert_eq!(told("{}", ["--", "---", "--"]), one_node);
    let hint = "to survive the loss of a zone, set spec.failureDomain to Zone";
    assert_eq!(told("{}", ["aa", "abc", "cc"]), format!("{one_node}; {hint}"));
}
