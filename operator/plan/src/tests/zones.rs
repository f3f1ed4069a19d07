//! `spec.failureDomain: Zone` in the plan.

use super::*;
use crate::component::postgres;
use crate::datastore::{DatastoreTask, Target};
use crate::fixtures::shop_of;
use crate::volume::claim_of;

const SPEC: &str = "failureDomain: Zone\npostgres: {catalog: {replicas: 3}}\nrabbitmq: {nodes: 5}";

pub(super) fn object<'a>(plan: &'a Plan, kind: &str, name: &str) -> &'a Value {
    let found = plan.objects.iter().find(|it| (it.kind(), it.name()) == (kind, name));
    found
        .and_then(|it| it.applied())
        .unwrap_or_else(|| panic!("no {kind} {name}"))
}

fn zone_rule(workload: &Value) -> Option<&Value> {
    let all = workload["spec"]["template"]["spec"]["topologySpreadConstraints"].as_array()?;
    all.iter().find(|it| it["topologyKey"] == names::ZONE_LABEL)
}

/// The shop of `before`, where the members of a StatefulSet have bound volumes in these zones. `?` is a member without a
/// pod, and `x` one whose claim is being deleted.
fn world(before: &str, set: &str, zones: &str) -> Observed {
    let shop = shop_of(before);
    let mut seen = applied(&shop, &planned(&shop, &empty_world()));
    let (Seen::Known(pods), Seen::Known(claims)) = (&mut seen.pods, &mut seen.claims) else {
        panic!("both are known")
    };
    for (ordinal, zone) in zones.chars().enumerate() {
        let name = names::pod(set, ordinal as u32);
        let deleted = (zone == 'x').then_some("2025-11-24T16:00:00Z");
        let claim =
            json!({"metadata": {"name": claim_of(&name), "deletionTimestamp": deleted}, "spec": {"volumeName": name}});
        claims.push(serde_json::from_value(claim).unwrap());
        pods.retain(|it| zone != '?' || pod::name(it) != name);
        for it in pods.iter_mut().filter(|it| pod::name(it) == name) {
            it.metadata
                .labels
                .get_or_insert_default()
                .insert(names::ZONE_LABEL.into(), zone.into());
        }
    }
    seen
}

#[test]
fn a_zone_takes_a_third_of_each_datastore_and_never_all_stateless_pods() {
    let plan = planned(&shop_of(SPEC), &empty_world());
    for (set, most) in [("orders-0", 1), ("catalog-0", 2), ("rabbitmq", 2), ("redis", 2)] {
        let rule = zone_rule(object(&plan, "StatefulSet", &format!("demo-{set}"))).expect(set);
        assert_eq!(
            (&rule["maxSkew"], &rule["whenUnsatisfiable"]),
            (&json!(most), &json!("DoNotSchedule")),
            "{set}"
        );
    }
    let all = everything(&shop_of(SPEC));
    for deployment in all.objects.iter().filter(|it| it.kind() == "Deployment") {
        let rule = deployment.applied().and_then(zone_rule).expect("a zone constraint");
        assert_eq!(
            (&rule["minDomains"], &rule["nodeTaintsPolicy"]),
            (&json!(2), &json!("Honor"))
        );
    }
    let by_default = everything(&shop());
    assert!(
        by_default
            .objects
            .iter()
            .filter_map(|it| it.applied())
            .all(|it| zone_rule(it).is_none())
    );
}

#[test]
fn a_member_is_always_admitted_to_the_zone_of_its_volume() {
    let zone = "failureDomain: Zone";
    for (before, zones, most) in [
        ("{}", "ab", Some(1)),
        ("{}", "aa", Some(2)),
        ("{}", "ax", Some(1)),
        ("{}", "a?", None),
        (zone, "a?", Some(1)),
    ] {
        let plan = planned(&shop_of(zone), &world(before, "demo-orders-0", zones));
        let rule = zone_rule(object(&plan, "StatefulSet", "demo-orders-0"));
        assert_eq!(rule.and_then(|it| it["maxSkew"].as_u64()), most, "{before} {zones}");
        assert!(
            plan.restarts.is_empty() && plan.held.is_empty(),
            "{:?} {:?}",
            plan.restarts,
            plan.held
        );
    }
}

#[test]
fn a_member_that_the_limit_keeps_from_its_volume_is_created_again_with_a_higher_one() {
    let (spec, member) = ("failureDomain: Zone", "demo-orders-0-1");
    let refused = |zones: &str, why: &str| {
        let mut seen = world(spec, "demo-orders-0", zones);
        let Seen::Known(pods) = &mut seen.pods else {
            panic!("they are known")
        };
        let pod = pods.iter_mut().find(|it| pod::name(it) == member).unwrap();
        pod.metadata.labels.as_mut().unwrap().remove(names::ZONE_LABEL);
        let annotations = pod.metadata.annotations.get_or_insert_default();
        annotations.insert(names::MEMBERS_PER_ZONE_ANNOTATION.into(), "1".into());
        let condition = json!({"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": why});
        pod.status = serde_json::from_value(json!({"phase": "Pending", "conditions": [condition]})).unwrap();
        seen
    };
    let limit = |seen: &Observed| {
        zone_rule(object(&planned(&shop_of(spec), seen), "StatefulSet", "demo-orders-0")).unwrap()["maxSkew"].clone()
    };
    let spread = "1 node(s) didn't match pod topology spread constraints";
    assert_eq!(limit(&refused("aa", spread)), 2);
    assert_eq!(limit(&refused("a", spread)), 1, "it has no volume");
    assert_eq!(limit(&refused("aa", &format!("{spread} (missing required label)"))), 1);

    for (own_limit, is_replaced) in [("1", false), ("3", true)] {
        let mut seen = refused("ab", "1 Insufficient cpu");
        let Seen::Known(pods) = &mut seen.pods else {
            panic!("they are known")
        };
        let pod = pods.iter_mut().find(|it| pod::name(it) == member).unwrap();
        let annotations = pod.metadata.annotations.get_or_insert_default();
        annotations.insert(names::MEMBERS_PER_ZONE_ANNOTATION.into(), own_limit.into());
        let restarts = format!("{:?}", planned(&shop_of(spec), &seen).restarts);
        assert_eq!(restarts.contains(member), is_replaced, "{restarts}");
    }
}

#[test]
fn patroni_learns_the_zones_where_it_has_a_choice_of_standbys() {
    let zones = |spec: &str| {
        let plan = planned(&shop_of(spec), &world(spec, "demo-catalog-0", "ab?a"));
        let of_catalog = |task: Task| match task {
            Task::Datastore(DatastoreTask::Postgres(postgres::Task::EnsureConfig { scope, config, .. })) => {
                (scope == "demo-catalog-0").then(|| config[postgres::MEMBER_ZONES].clone())
            }
            _ => None,
        };
        plan.tasks.into_iter().find_map(of_catalog).expect("it is configured")
    };
    assert_eq!(
        zones(SPEC),
        json!({"demo-catalog-0-0": "a", "demo-catalog-0-1": "b", "demo-catalog-0-3": "a"})
    );
    assert_eq!(zones(&SPEC.replace("Zone", "Node")), Value::Null);
}

#[test]
fn redis_pairs_its_servers_across_zones_only_if_the_shop_spans_them() {
    for (spec, domain) in [(SPEC, "a"), ("{}", "node1")] {
        let targets = crate::component::targets("demo", &world(spec, "demo-redis", "abcabc"));
        let Target::Redis(cluster) = &targets["demo-redis"] else {
            panic!("not Redis")
        };
        assert_eq!(cluster.servers[0].node, domain);
    }
}
