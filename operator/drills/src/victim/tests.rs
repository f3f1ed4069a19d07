use super::*;
use crate::schedule::tests::drill;
use serde_json::{Value, from_value, json};
use shop_plan::component::postgres::names::SCOPE_LABEL;
use shop_plan::component::postgres::records;

const NOW: &str = "2026-01-02T12:00:00Z";

/// Two shards, two gateways and a worker. The first pod of each is on node0, and is the primary.
fn world(change: impl Fn(&mut Value)) -> World {
    let mut all = json!({"pods": [], "records": [], "status": {"observedGeneration": 1}});
    for (part, ordinal) in [
        ("gateway", 0..2),
        ("orders-0", 0..2),
        ("orders-1", 0..2),
        ("user-work", 0..1),
    ] {
        let (scope, is_database) = (format!("demo-{part}"), part.starts_with("orders"));
        for ordinal in ordinal {
            let (name, labels) = (
                format!("{scope}-{ordinal}"),
                json!({names::NAME: part, SCOPE_LABEL: scope}),
            );
            let pod = json!({"metadata": {"name": name, "uid": name, "labels": labels},
                    "spec": {"nodeName": format!("node{ordinal}"), "containers": []},
                    "status": {"conditions": [{"type": "Ready", "status": "True"}]}});
            all["pods"].as_array_mut().unwrap().push(pod);
        }
        let policy = json!({"voters": 3, "detection_milliseconds": 2000, "cool_down_seconds": 60, "max_per_hour": 3});
        let records = [
            ("", json!({"leader": format!("{scope}-0")})),
            ("-sync", json!({"sync_standby": format!("{scope}-1")})),
            (
                "-config",
                json!({"config": json!({"synchronous_mode": true, "sentinel": policy}).to_string()}),
            ),
        ];
        for (suffix, values) in records.into_iter().filter(|_| is_database) {
            let record = json!({"metadata": {"name": format!("{scope}{suffix}"), "annotations": values}});
            all["records"].as_array_mut().unwrap().push(record);
        }
    }
    let conditions = [
        (READY, "True"),
        (REDUNDANT, "True"),
        (DEGRADED, "False"),
        (STALLED, "False"),
        (RECONCILING, "False"),
    ];
    all["status"]["conditions"] = json!(conditions.map(|(kind, status)| {
        json!({"type": kind, "status": status, "reason": "", "message": "", "lastTransitionTime": NOW})
    }));
    change(&mut all);
    let (status, pods): (_, Vec<Pod>) = (
        from_value(all["status"].take()).unwrap(),
        from_value(all["pods"].take()).unwrap(),
    );
    let records: Vec<_> = from_value(all["records"].take()).unwrap();
    World {
        namespace: "shops".into(),
        name: "demo".into(),
        generation: Some(1),
        spec: all["spec"].take(),
        shards: records::read("demo", &status, &pods, &records),
        status,
        pods,
    }
}

fn decided(spec: &Value, run: u32, change: impl Fn(&mut Value)) -> String {
    let (spec, world) = (drill(spec.clone()).spec, world(change));
    let victim = Victim::of(&spec.target, run, &world);
    let decided = victim.and_then(|victim| guards(&spec, &victim, &world, NOW.parse()?).map(|_| victim.words()));
    decided.unwrap_or_else(|why| why.to_string())
}

#[test]
fn each_run_hits_the_next_of_what_there_is() {
    for (target, run, told) in [
        (json!({"action": "podKill"}), 1, "podKill of demo-orders-0-0"),
        (json!({"action": "podKill"}), 4, "podKill of demo-orders-1-0"),
        (
            json!({"action": "podKill", "component": "gateway"}),
            2,
            "podKill of demo-gateway-1",
        ),
        (
            json!({"action": "nodeCut", "shard": 1}),
            1,
            "nodeCut of node0, with demo-orders-1-0 and 3 more",
        ),
        (json!({"action": "podKill", "shard": 2}), 1, "orders has no shard 2"),
        (
            json!({"action": "podKill", "component": "orders-0"}),
            1,
            "which has orders, gateway, user-work",
        ),
        (
            json!({"action": "podKill", "component": "user-work"}),
            1,
            "user-work has no other pod",
        ),
    ] {
        let found = decided(&json!({"target": target}), run, |_| ());
        assert!(found.contains(told), "{found}, not {told}");
    }
}

#[test]
fn inventory_is_the_service_unless_only_the_database_can_be_meant() {
    let rename = |all: &mut Value, old: &str, new: &str| *all = all.to_string().replace(old, new).parse().unwrap();
    for (action, shard, has_service, has_database, told) in [
        ("podKill", None, true, true, "podKill of demo-inventory-0"),
        ("podKill", Some(0), true, true, "podKill of demo-inventory-4-0"),
        ("switchover", None, true, true, "switchover of demo-inventory-4-0"),
        ("switchover", None, true, false, "demo has no database inventory"),
        ("podKill", None, false, true, "set target.shard to target the database"),
    ] {
        let target = json!({"action": action, "component": "inventory", "shard": shard});
        let found = decided(&json!({"target": target}), 1, |all| {
            if has_service {
                rename(all, "gateway", "inventory");
            }
            if has_database {
                rename(all, "orders-1", "inventory-4");
            }
        });
        assert!(found.ends_with(told), "{found}, not {told}");
    }
}

#[test]
fn an_optional_database_is_a_target_only_in_a_shop_that_has_it() {
    for database in ["content", "analytics"] {
        let drill = json!({"target": {"action": "podKill", "component": database}});
        let without = decided(&drill, 1, |_| {});
        assert!(
            without.ends_with(&format!("demo has no database {database}")),
            "{without}"
        );
        let with = decided(&drill, 1, |all| {
            *all = all
                .to_string()
                .replace("orders-1", &format!("{database}-4"))
                .parse()
                .unwrap();
        });
        assert!(with.ends_with(&format!("podKill of demo-{database}-4-0")), "{with}");
    }
}

#[test]
fn a_zone_is_lost_with_all_its_nodes_and_only_by_a_shop_that_should_survive_it() {
    let decided = |reason: &str, zones: [&str; 7]| {
        decided(&json!({"target": {"action": "zoneLoss", "shard": 0}}), 1, |all| {
            all["status"]["conditions"][1]["reason"] = json!(reason);
            all["pods"][6]["spec"]["nodeName"] = json!("node3");
            for (index, zone) in zones.iter().enumerate() {
                all["pods"][index]["metadata"]["labels"][names::ZONE_LABEL] = json!(zone);
            }
        })
    };
    let spread = ["a", "b", "a", "b", "a", "b", "a"];
    for (reason, zones, told) in [
        (
            SPREAD_OVER_ZONES,
            spread,
            "zoneLoss of a, with demo-orders-0-0 and 3 more",
        ),
        ("NoSingleInstance", spread, "set its spec.failureDomain to Zone"),
        (SPREAD_OVER_ZONES, ["a"; 7], "orders-0 has no synchronous standby"),
        (SPREAD_OVER_ZONES, [""; 7], "has no label topology.kubernetes.io/zone"),
    ] {
        let found = decided(reason, zones);
        assert!(found.contains(told), "{found}, not {told}");
    }
}

#[test]
fn each_guard_refuses_with_its_reason() {
    let cut = json!({"target": {"action": "nodeCut", "shard": 0}});
    let failovers = |times: &str| json!({"leader": "demo-orders-1-0", "shop-operator.io/failovers": times});
    for (place, value, told) in [
        ("/status/conditions/2/status", json!("True"), "Degraded is True"),
        ("/status/conditions/1/status", json!("False"), "is not redundant"),
        ("/status/observedGeneration", json!(0), "the last edit"),
        (
            "/pods/1/status/conditions/0/status",
            json!("False"),
            "demo-gateway-1 is not ready",
        ),
        (
            "/pods/3/spec/nodeName",
            json!("node0"),
            "orders-0 has no synchronous standby",
        ),
        // Another shard, whose primary is on the same node.
        (
            "/records/4/metadata/annotations",
            json!({}),
            "orders-1 has no synchronous standby",
        ),
        (
            "/records/3/metadata/annotations",
            failovers("2026-01-02T11:59:30Z"),
            "coolDown",
        ),
        (
            "/records/3/metadata/annotations",
            failovers("2026-01-02T11:10:00Z 2026-01-02T11:50:00Z"),
            "maxPerHour",
        ),
        (
            "/records/3/metadata/annotations",
            failovers("2026-01-02T10:10:00Z 2026-01-02T11:50:00Z"),
            "nodeCut of",
        ),
    ] {
        let found = decided(&cut, 1, |all| *all.pointer_mut(place).unwrap() = value.clone());
        assert!(found.contains(told), "{found}, not {told}");
    }
    let with_budget = |spec, left: &str| {
        decided(&spec, 1, |all| {
            all["status"]["errorBudgetLeft"] = json!({"checkouts": left})
        })
    };
    assert!(with_budget(json!({}), "19%").starts_with("19 % of the error budget"));
    assert!(with_budget(json!({"guards": {"errorBudgetLeft": 0}}), "0%").starts_with("podKill"));
    let is_watched = |all: &mut Value| all["spec"] = json!({"observability": {"mode": "embedded"}});
    assert!(decided(&json!({}), 1, is_watched).ends_with("is not known"));
    let is_calm_at = |time: &str| is_calm(&world(|_| ()), time.parse().unwrap()).is_ok();
    assert_eq!(
        ["2026-01-02T12:09:00Z", "2026-01-02T12:10:00Z"].map(is_calm_at),
        [false, true]
    );
    let at_night = json!({"guards": {"windows": [{"start": "02:00", "duration": "2h"}]}});
    assert!(with_budget(at_night, "90%").ends_with("Sat 2026-01-03 02:00 UTC"));
}

#[test]
fn a_shop_is_whole_when_it_has_again_what_it_had() {
    let lack = |killed: &[&str], change: fn(&mut Value)| world(change).lack(&world(|_| ()), killed).unwrap_or_default();
    assert_eq!(lack(&[], |_| ()), "");
    assert_eq!(lack(&["demo-gateway-0"], |_| ()), "demo-gateway-0 has not restarted");
    assert_eq!(
        lack(&[], |all| all["records"][1] = json!({"metadata": {}})),
        "orders-0 has no synchronous standby"
    );
    assert_eq!(
        lack(&[], |all| all["pods"][0] = json!({"metadata": {}})),
        "1 of 2 pods of gateway are ready"
    );
}

#[test]
fn only_a_fault_that_halts_a_pod_accounts_for_its_restart() {
    let container = json!({"name": "gateway", "image": "", "imageID": "", "ready": true, "restartCount": 1});
    let before = world(|_| ());
    let now = world(|all| all["pods"][0]["status"]["containerStatuses"] = json!([container]));
    assert_eq!(
        Vec::from_iter(now.restarted(&before).map(pod::name)),
        ["demo-gateway-0"]
    );
    assert_eq!(now.restarted(&now).count(), 0);
    let with_predecessor = world(|all| all["pods"][0]["metadata"]["uid"] = json!("former"));
    assert_eq!(now.restarted(&with_predecessor).count(), 1);
    for (action, may_restart) in [
        ("processHang", [true, false]),
        ("slowNetwork", [false, false]),
        ("podKill", [false, false]),
    ] {
        let spec = drill(json!({"target": {"action": action, "component": "gateway"}})).spec;
        let victim = Victim::of(&spec.target, 1, &before).unwrap();
        assert_eq!(
            ["demo-gateway-0", "demo-gateway-1"].map(|pod| victim.may_restart(pod)),
            may_restart
        );
    }
}

/// The active region `east` of a synchronous shop with a serving standby.
fn in_two_regions(all: &mut Value) {
    *all = all.to_string().replace("user-work", LINK).parse().unwrap();
    let region = |name| json!({"name": name, "address": name, "gatewayUrl": format!("https://{name}.example.com/")});
    all["spec"]["multiRegion"] = json!({"regions": [region("east"), region("west")], "preferredRegion": "east",
        "replication": "Synchronous", "standby": "Serving", "link": {"secretRef": {"name": "link"}}});
    let peer = json!({"name": "west", "phase": "Standby", "epoch": 4});
    all["status"]["region"] = json!({"name": "east", "phase": "Active", "epoch": 4, "peer": peer});
    let redundant =
        json!({"type": "RegionRedundant", "status": "True", "reason": "", "message": "", "lastTransitionTime": NOW});
    all["status"]["conditions"].as_array_mut().unwrap().insert(0, redundant);
}

/// The same with these values at these JSON pointers.
fn in_two_regions_with(changes: &[(&str, Value)]) -> impl Fn(&mut Value) {
    move |all| {
        in_two_regions(all);
        for (pointer, value) in changes {
            *all.pointer_mut(pointer).unwrap() = value.clone();
        }
    }
}

#[test]
fn a_region_is_lost_only_if_the_other_would_take_over_and_can_be_measured() {
    let loss = |bound| json!({"target": {"action": "regionLoss"}, "hypothesis": {"recoveryTime": bound}, "guards": {"redundancy": false}});
    let cut = |duration| json!({"target": {"action": "regionCut", "duration": duration}});
    let unprotected = ("/status/conditions/0/status", json!("False"));
    for (spec, change, told) in [
        (loss("45s"), None, "regionLoss of region east"),
        (loss("15s"), None, "longer than the shop's failoverAfter of 15s"),
        (loss("45s"), Some(unprotected.clone()), "would not take over"),
        (
            loss("45s"),
            Some(("/spec/multiRegion/standby", json!("Passive"))),
            "standby: Serving",
        ),
        (
            loss("45s"),
            Some(("/spec/multiRegion/regions/1/gatewayUrl", Value::Null)),
            "region west has no gatewayUrl",
        ),
        (
            cut("30s"),
            Some(("/status/region/phase", json!("Standby"))),
            "only in the active region",
        ),
        (cut("30s"), Some(unprotected), "regionCut of region east"),
        (cut("20s"), None, "at least 30s"),
        (
            json!({"target": {"action": "regionCut", "component": "redis"}}),
            None,
            "targets the whole region",
        ),
    ] {
        let found = decided(&spec, 1, in_two_regions_with(change.as_slice()));
        assert!(found.contains(told), "{found}, not {told}");
    }
    assert_eq!(decided(&cut("30s"), 1, |_| ()), "demo has one region");
    let other = region::other_gateway(&world(in_two_regions)).unwrap();
    assert_eq!(other, "https://west.example.com");
}

#[test]
fn a_cut_must_show_in_the_status_and_a_loss_must_end_in_a_takeover() {
    let later = ("/status/conditions/0/lastTransitionTime", json!("2026-01-02T12:01:00Z"));
    let successor = |phase| {
        (
            "/status/region/peer",
            json!({"name": "west", "phase": phase, "epoch": 5}),
        )
    };
    let fenced = ("/status/region/phase", json!("Fenced"));
    for (action, changes, told) in [
        (Action::RegionCut, vec![], "Unaffected"),
        (
            Action::RegionCut,
            vec![later.clone(), ("/status/conditions/0/status", json!("False"))],
            "Pending",
        ),
        (Action::RegionCut, vec![later.clone()], "Done"),
        (
            Action::RegionCut,
            vec![later, ("/status/region/epoch", json!(5))],
            "Failed",
        ),
        (Action::RegionLoss, vec![], "Failed"),
        (
            Action::RegionLoss,
            vec![("/status/region/peer", Value::Null)],
            "Pending",
        ),
        (Action::RegionLoss, vec![successor("Active")], "Pending"),
        (
            Action::RegionLoss,
            vec![successor("Promoting"), fenced.clone()],
            "Pending",
        ),
        (Action::RegionLoss, vec![successor("Active"), fenced], "Done"),
    ] {
        let found = region::recovery(action, &world(in_two_regions), &world(in_two_regions_with(&changes)));
        let found = format!("{:?}", found.unwrap());
        assert!(found.starts_with(told), "{action} {changes:?}: {found}");
    }
}
