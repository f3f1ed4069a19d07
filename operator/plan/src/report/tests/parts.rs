//! A part that does not serve makes `Degraded` true, and `Ready` false only when a synthetic order says so.

use super::*;
use crate::fixtures::{evicted, shop_of, stranded, without_image};
use k8s_openapi::api::core::v1::Pod;
use serde_json::json;

const SURVIVES: &str = "the shop survives the loss of any one node";

/// A plan in which one component does not do well.
fn with(id: &str, state: State, message: &str) -> Plan {
    let mut plan = plan(State::Ready);
    plan.health.insert(id.into(), Health::new(state, message, 0, 1));
    plan
}

#[test]
fn a_gateway_without_pods_sells_nothing() {
    let mut seen = tested(1, false);
    if let Seen::Known(order) = &mut seen.synthetic_order {
        (order.tier, order.message) = (Some("gateway".into()), "no answer: connection refused".into());
    }
    let plan = with("gateway", State::Progressing, "demo-gateway: 0 of 2 pods are ready");
    let closed = after(ready_shop(), &plan, &seen, 60);
    assert_eq!(condition(&closed, "Ready"), ("False", "CheckoutFails"));
    let found = &find(&closed, "Ready").message;
    assert!(found.contains("at gateway") && found.contains("0 of 2 pods"), "{found}");
    assert_eq!(condition(&closed, "Degraded"), ("True", "ComponentsDegraded"));
}

#[test]
fn a_rollout_with_all_pods_ready_has_a_reason_of_its_own() {
    let rollout = format!("demo-order: 1 of 2 {}", crate::component::workload_status::ROLLS_OUT);
    let mut plan = with("service/order", State::Degraded, &rollout);
    let rolls = after(ready_shop(), &plan, &tested(1, true), 60);
    assert_eq!(condition(&rolls, "Degraded"), ("True", "RollingOut"));
    assert_eq!(condition(&rolls, "Reconciling"), ("True", "Progressing"));
    let redis = Health::new(State::Degraded, "5 of 6 pods are ready", 5, 6);
    plan.health.insert("redis".into(), redis);
    let limps = after(ready_shop(), &plan, &tested(1, true), 60);
    assert_eq!(condition(&limps, "Degraded"), ("True", "ComponentsDegraded"));
}

#[test]
fn a_custom_service_with_a_misspelt_image_keeps_nobody_from_buying() {
    let broken = without_image(pod("demo", "service", "reviews", "demo-reviews-6c4"));
    let why = "pod demo-reviews-6c4: image registry.example/none:1 cannot be pulled";
    let plan = with("service/reviews", State::Unavailable, why);
    let seen = Observed {
        pods: Seen::Known(vec![broken]),
        ..tested(1, true)
    };
    for before in [ready_shop(), deployment("{}")] {
        let sells = after(before, &plan, &seen, 60);
        assert_eq!(condition(&sells, "Ready"), ("True", "CheckoutSucceeds"));
        assert_eq!(condition(&sells, "Degraded"), ("True", "ComponentsDegraded"));
        assert_eq!(find(&sells, "Degraded").message, format!("service/reviews: {why}"));
        assert_eq!(message(&sells), format!("serving; {why}"));
    }
}

/// The kubelet cannot report, so its pod counts as lost; customers reach it all the same.
#[test]
fn a_primary_cut_off_from_the_api_server_alone_goes_on_selling() {
    for state in [State::Unavailable, State::Unknown] {
        let plan = with("postgres/orders", state, "orders: pod demo-orders-0-0 is not ready");
        let sells = after(ready_shop(), &plan, &tested(1, true), 60);
        assert_eq!(condition(&sells, "Ready"), ("True", "CheckoutSucceeds"));
        assert_ne!(condition(&sells, "Degraded").0, "False");
    }
}

/// The last order passed before the part was lost, and the next one has not been placed yet.
#[test]
fn no_shop_is_called_serving_without_a_part_that_every_order_needs() {
    for state in [State::Unavailable, State::Progressing] {
        let plan = with("postgres/orders", state, "orders: no primary yet");
        let lost = after(ready_shop(), &plan, &tested(1, true), 60);
        assert_eq!(condition(&lost, "Ready"), ("True", "CheckoutSucceeds"));
        assert_eq!(message(&lost), "orders: no primary yet");
    }
}

#[test]
fn parts_that_start_with_their_shop_are_not_degraded() {
    let plan = with("service/order", State::Progressing, "demo-order: 0 of 2 pods are ready");
    let coming = after(deployment("{}"), &plan, &empty_world(), 0);
    assert_eq!(condition(&coming, "Degraded"), ("False", "AsExpected"));
    let lost = after(ready_shop(), &plan, &tested(1, true), 60);
    assert_eq!(condition(&lost, "Degraded").0, "True");
}

#[test]
fn a_stuck_update_stalls_but_the_shop_stays_ready() {
    let broken = without_image(pod("demo", "service", "order", "demo-order-6c4"));
    let seen = Observed {
        pods: Seen::Known(vec![broken]),
        ..tested(2, true)
    };
    let stuck = after(ready_shop(), &plan(State::Degraded), &seen, 60);
    assert_eq!(condition(&stuck, "Ready"), ("True", "CheckoutSucceeds"));
    assert_eq!(condition(&stuck, "Stalled"), ("True", "PodCannotStart"));
    let wanted = "serving; pod demo-order-6c4: image registry.example/none:1 cannot be pulled";
    assert_eq!(message(&stuck), wanted);
}

#[test]
fn a_log_store_that_cannot_start_stalls_nothing() {
    let seen = Observed {
        pods: Seen::Known(vec![without_image(pod("demo", "observability", "logs", "demo-logs-0"))]),
        ..tested(2, true)
    };
    let shop = after(ready_shop(), &plan(State::Ready), &seen, 60);
    assert_eq!(condition(&shop, "Stalled").0, "False");
}

/// Pods that miss a Secret say so, too, but only its own line says how it comes back.
#[test]
fn what_could_not_be_applied_is_told_before_the_pods_that_miss_it() {
    let (shop, plan) = (crate::fixtures::shop(), plan(State::Degraded));
    let told = |succeeded| {
        let running = Running {
            shop: &shop,
            plan: &plan,
            trouble: None,
            refusal: Some("Secret demo-secrets: write it back"),
        };
        let seen = Observed {
            pods: Seen::Known(vec![without_image(pod("demo", "service", "order", "demo-order-6c4"))]),
            ..tested(1, succeeded)
        };
        let outcome = Outcome {
            refused: None,
            running: Some(running),
        };
        let status = report(&ready_shop(), outcome, &seen, inputs().now);
        assert_eq!(status.condition("Stalled").expect("it is set").reason, "ObjectRefused");
        status.message
    };
    assert_eq!(told(true), "serving; Secret demo-secrets: write it back");
    let sells_nothing = told(false);
    assert!(
        sells_nothing.ends_with("; Secret demo-secrets: write it back"),
        "{sells_nothing}"
    );
}

#[test]
fn a_pod_that_waits_for_its_drained_node_stalls_nothing() {
    let mut waiting = pod("demo", "postgres", "orders-0", "demo-orders-0-1");
    let away = json!({"phase": "Pending", "conditions": [
        {"type": "PodScheduled", "status": "False", "message": "0/3 nodes are available: 1 node(s) were unschedulable"},
    ]});
    waiting.status = serde_json::from_value(away).expect("a pod's status");
    let seen = Observed {
        pods: Seen::Known(vec![waiting]),
        ..tested(2, true)
    };
    let drained = after(ready_shop(), &plan(State::Degraded), &seen, 60);
    assert_eq!(condition(&drained, "Stalled").0, "False");
}

#[test]
fn a_node_that_has_fallen_silent_is_named_at_once() {
    for (containers, is_named) in [("True", true), ("False", false)] {
        let conditions =
            json!([{"type": "Ready", "status": "False"}, {"type": "ContainersReady", "status": containers}]);
        let member = Pod {
            status: serde_json::from_value(json!({"conditions": conditions})).expect("a pod's status"),
            ..pod("demo", "postgres", "orders-0", "demo-orders-0-1")
        };
        let seen = Observed {
            pods: Seen::Known(vec![member]),
            ..tested(2, true)
        };
        let shop = after(ready_shop(), &plan(State::Degraded), &seen, 60);
        let message = &find(&shop, "Degraded").message;
        assert_eq!(message.starts_with("node node1 is not ready; "), is_named, "{message}");
    }
}

#[test]
fn a_member_whose_node_is_lost_waits_for_a_person() {
    let stalled = |member: Pod| {
        let seen = Observed {
            pods: Seen::Known(vec![member]),
            ..tested(2, true)
        };
        let shop = after(ready_shop(), &plan(State::Degraded), &seen, 60);
        let stalled = find(&shop, "Stalled");
        (
            stalled.reason.clone(),
            stalled.message.rsplit(": ").next().map(str::to_owned),
        )
    };
    let member = || pod("demo", "postgres", "orders-0", "demo-orders-0-1");
    let lost = |way_out: &str| ("NodeLost".to_owned(), Some(way_out.to_owned()));
    assert_eq!(stalled(stranded(member())), lost("kubectl delete node node1"));
    assert_eq!(stalled(stranded(evicted(member(), "ReplicaSet"))).0, "NotStalled");
    let unscheduled = |why: &str| {
        let condition = json!({"type": "PodScheduled", "status": "False", "message": why});
        Pod {
            status: serde_json::from_value(json!({"conditions": [condition]})).expect("a pod's status"),
            ..member()
        }
    };
    let elsewhere = "2 node(s) didn't match PersistentVolume's node affinity";
    let (reason, way_out) = stalled(unscheduled(elsewhere));
    assert_eq!(reason, "NodeLost");
    assert!(way_out.is_some_and(|it| it.ends_with("add a node or see runbooks/ShopStalled.md")));
    let full = unscheduled(&format!("1 Insufficient memory, {elsewhere}"));
    assert_eq!(stalled(full).0, "PodCannotStart");
}

/// Nor is there a pod that could tell.
#[test]
fn pods_that_are_refused_stall_an_update() {
    let failure = json!({"type": "ReplicaFailure", "status": "True", "message": "exceeded quota: team"});
    let deployment = json!({"metadata": {"name": "demo-order"}, "status": {"conditions": [failure]}});
    let seen = Observed {
        deployments: Seen::Known(vec![serde_json::from_value(deployment).expect("a Deployment")]),
        ..tested(2, true)
    };
    let stuck = after(ready_shop(), &plan(State::Ready), &seen, 60);
    assert_eq!(condition(&stuck, "Stalled"), ("True", "PodCannotStart"));
    assert!(message(&stuck).contains("demo-order: its pods are refused: exceeded quota: team"));
}

#[test]
fn an_evicted_pod_of_a_deployment_is_over_and_one_of_a_stateful_set_is_not() {
    let with = |left: Pod| {
        let seen = Observed {
            pods: Seen::Known(vec![left]),
            ..tested(1, true)
        };
        after(ready_shop(), &plan(State::Ready), &seen, 60)
    };
    let over = with(evicted(pod("demo", "service", "order", "demo-order-6c4"), "ReplicaSet"));
    assert_eq!(condition(&over, "Stalled").0, "False");
    let lost = with(evicted(pod("demo", "redis", "redis", "demo-redis-0"), "StatefulSet"));
    assert_eq!(condition(&lost, "Stalled").0, "True");
}

#[test]
fn redundant_wants_a_second_instance_on_another_node() {
    let ready = ready_shop();
    assert_eq!(condition(&ready, "Redundant").0, "True");
    let with = |nodes: [&str; 2]| {
        let instance = |(ordinal, node): (usize, &str)| {
            let mut pod = pod("demo", "postgres", "orders-0", &format!("demo-orders-0-{ordinal}"));
            pod.spec.get_or_insert_default().node_name = Some(node.into());
            pod
        };
        let seen = Observed {
            pods: Seen::Known(nodes.into_iter().enumerate().map(instance).collect()),
            ..tested(1, true)
        };
        let mut plan = plan(State::Ready);
        for shard in plan.health.values_mut().flat_map(|health| &mut health.shards) {
            shard.primary = Some("demo-orders-0-1".into());
        }
        after(ready_shop(), &plan, &seen, 60)
    };
    assert_eq!(condition(&with(["node1", "node2"]), "Redundant").0, "True");
    let shared = with(["node2", "node2"]);
    assert_eq!(condition(&shared, "Redundant"), ("False", "SharedNode"));
    let message = &find(&shared, "Redundant").message;
    assert!(message.contains("orders shard 0 on node2"), "{message}");
    assert_eq!(ready.status.expect("it was reported").shards, "2/2");
}

#[test]
fn redundant_wants_what_an_order_passes_on_more_than_one_node() {
    let with = |component: &str, part: &str, nodes: &[&str]| {
        let one = |node: &&str| {
            let mut pod = pod("demo", component, part, &format!("demo-{part}-x"));
            pod.spec.get_or_insert_default().node_name = Some((*node).into());
            let owner =
                json!([{"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "x", "uid": "x", "controller": true}]);
            pod.metadata.owner_references = serde_json::from_value(owner).expect("owners");
            pod
        };
        let seen = Observed {
            pods: Seen::Known(nodes.iter().map(one).collect()),
            ..tested(1, true)
        };
        let shop = after(ready_shop(), &plan(State::Ready), &seen, 60);
        find(&shop, "Redundant").message.clone()
    };
    for (component, part) in [
        ("postgres", "orders-1-pooler"),
        ("gateway", "gateway"),
        ("service", "order-work"),
    ] {
        let told = with(component, part, &["a", "a"]);
        assert!(
            told.ends_with(&format!("restart deployment/demo-{part} -n default")),
            "{told}"
        );
        assert_eq!(
            with(component, part, &["a", "a", "b"]) + &with(component, part, &["a"]),
            SURVIVES.repeat(2)
        );
    }
    assert_eq!(with("service", "recommendation", &["a", "a"]), SURVIVES);
}

#[test]
fn redundant_wants_a_majority_of_brokers_without_any_one_node() {
    let with = |nodes: &[&str]| {
        let broker = |(ordinal, node): (usize, &&str)| {
            let mut pod = pod("demo", "rabbitmq", "rabbitmq", &format!("demo-rabbitmq-{ordinal}"));
            pod.spec.get_or_insert_default().node_name = Some((*node).into());
            pod
        };
        let seen = Observed {
            pods: Seen::Known(nodes.iter().enumerate().map(broker).collect()),
            ..tested(1, true)
        };
        let shop = after(ready_shop(), &plan(State::Ready), &seen, 60);
        find(&shop, "Redundant").message.clone()
    };
    assert_eq!(with(&["a", "b", "c"]), SURVIVES);
    assert_eq!(with(&["a", "b"]), "rabbitmq would have no majority without a");
    assert_eq!(with(&["a", "b", "b"]), "rabbitmq would have no majority without b");
}

/// The message that says which parts of a shop have a single instance.
fn single_instances(spec: &str) -> String {
    let (shop, plan) = (shop_of(spec), plan(State::Ready));
    let running = Running {
        shop: &shop,
        plan: &plan,
        trouble: None,
        refusal: None,
    };
    let outcome = Outcome {
        refused: None,
        running: Some(running),
    };
    let mut seen = tested(1, true);
    let scaled_down = serde_json::json!([{"metadata": {"name": "demo-user"}, "spec": {"replicas": 1, "selector": {}, "template": {}}}]);
    seen.deployments = Seen::Known(serde_json::from_value(scaled_down).unwrap());
    let status = report(&deployment("{}"), outcome, &seen, inputs().now);
    let redundant = status.condition("Redundant").expect("it is told");
    assert_eq!((&*redundant.status, &*redundant.reason), ("False", "SingleInstance"));
    redundant.message.clone()
}

#[test]
fn redundant_wants_a_second_instance_of_whatever_an_order_needs() {
    let tiny = single_instances("audience: {dailyActiveUsers: 10k}");
    assert!(
        tiny.contains("postgres/orders, ") && tiny.contains("loses its data"),
        "{tiny}"
    );
    let standby = "{replicas: 1}";
    let databases = format!("postgres: {{catalog: {standby}, orders: {standby}, payments: {standby}}}");
    let others = single_instances(&format!("{{audience: {{dailyActiveUsers: 10k}}, {databases}}}"));
    for part in ["redis", "rabbitmq", "gateway", "service/all-in-one"] {
        assert!(others.contains(part), "{part}: {others}");
    }
    assert!(!others.contains("loses its data"), "{others}");
    let one = single_instances("services: {order: {replicas: 1}, recommendation: {replicas: 1}}");
    assert_eq!(one, "orders depend on components with a single instance: service/order");
    let own = single_instances("services: {user: {autoscaling: {external: true, minReplicas: 2, maxReplicas: 4}}}");
    assert_eq!(own, "orders depend on components with a single instance: service/user");
}
