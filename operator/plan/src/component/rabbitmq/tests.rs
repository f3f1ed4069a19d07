//! When the topology is made, and how the health of the nodes is told.

use super::tasks::set_leaving;
use super::{NAME, RabbitMq, View, config};
use crate::contract::Component;
use crate::datastore;
use crate::fixtures::{datastores, empty_world, pod, settled, shop, shop_of};
use crate::health::State;
use crate::names;
use crate::observed::{Observed, Seen, TaskOutcome};
use crate::shop::ValidatedShop;

fn running(shop: &ValidatedShop, nodes: u32) -> Observed {
    let mut seen = settled(shop, empty_world());
    let node = |ordinal: u32| pod(&shop.name, NAME, NAME, &names::pod("demo-rabbitmq", ordinal));
    seen.pods = Seen::Known((0..nodes).map(node).collect());
    let task = super::tasks::task(shop);
    let outcome = TaskOutcome {
        succeeded: true,
        message: String::new(),
        digest: task.digest(),
    };
    seen.done.insert(task.key(), outcome);
    seen
}

fn view(seen: &mut Observed) -> &mut View {
    match datastores(seen).get_mut("demo-rabbitmq") {
        Some(Seen::Known(datastore::View::RabbitMq(view))) => view,
        other => panic!("the fixture shows the broker: {other:?}"),
    }
}

fn planned(shop: &ValidatedShop, kind: &str, name: &str) -> serde_json::Value {
    let plan = RabbitMq.plan(shop, &empty_world()).unwrap();
    let found = plan.objects.iter().find(|it| it.kind() == kind && it.name() == name);
    found.unwrap().applied().unwrap().clone()
}

/// RabbitMQ's own discovery would found a second cluster beside the one that still lists a node without data.
#[test]
fn a_node_without_data_asks_all_others_before_it_starts() {
    let hosts = [0, 1, 2].map(|ordinal| format!("demo-rabbitmq-{ordinal}.demo-rabbitmq-pods.default.svc"));
    let nodes = planned(&shop(), "ConfigMap", "demo-rabbitmq-nodes");
    assert_eq!(nodes["data"]["NODES"], hosts.join(" "));
    let text = config::file(&shop());
    for line in [
        "cluster_formation.peer_discovery_backend = shop_membership\n",
        "cluster_formation.discovery_retry_limit = 1000000000\n",
        "cluster_partition_handling = pause_minority\n",
    ] {
        assert!(text.contains(line), "{text}");
    }
}

#[test]
fn schedulers_follow_the_cpu_request_unless_there_is_a_limit() {
    for (resources, start) in [
        ("{requests: {cpu: 100m}}", "+S 1:1 +stbt u "),
        ("{requests: {cpu: 1200m}}", "+S 3:3 +stbt u "),
        ("{requests: {cpu: 100m}, limits: {cpu: 4000m}}", "+stbt u "),
    ] {
        let flags = config::erlang_flags(&shop_of(&format!("rabbitmq: {{resources: {resources}}}")));
        assert!(flags.starts_with(start), "{resources}: {flags}");
    }
}

#[test]
fn erlang_speaks_the_address_family_of_its_pod() {
    let flags = |address: &str, tls: &str| {
        let script = format!("{}printf %s \"$SERVER_START_ARGS\"", config::ENVIRONMENT);
        let mut shell = std::process::Command::new("/bin/sh");
        let told = shell
            .args(["-ec", &script])
            .envs([("POD_IP", address), ("SHOP_TLS", tls)])
            .output()
            .unwrap();
        String::from_utf8(told.stdout).unwrap()
    };
    assert_eq!(flags("10.0.0.1", ""), "-proto_dist inet_tcp");
    assert_eq!(flags("fd00::1", ""), "-proto_dist inet6_tcp");
    assert!(flags("fd00::1", "/tls").starts_with("-proto_dist inet6_tls "));
}

#[test]
fn all_well_plans_nothing() {
    let shop = shop();
    let seen = running(&shop, 3);
    assert!(RabbitMq.plan(&shop, &seen).unwrap().tasks.is_empty());
    assert_eq!(RabbitMq.health(&shop, &seen).state, State::Ready);
}

#[test]
fn what_somebody_deleted_is_made_again() {
    let shop = shop();
    let mut seen = running(&shop, 3);
    view(&mut seen).missing.push("queue order.work".into());
    assert_eq!(RabbitMq.plan(&shop, &seen).unwrap().tasks.len(), 1);
    let health = RabbitMq.health(&shop, &seen);
    assert_eq!(health.state, State::Progressing);
    assert!(
        health.message.contains("queue order.work is missing"),
        "{}",
        health.message
    );
}

#[test]
fn a_minority_is_not_worked_on() {
    let shop = shop();
    let seen = running(&shop, 1);
    let plan = RabbitMq.plan(&shop, &seen).unwrap();
    assert!(plan.tasks.is_empty());
    assert!(
        plan.waiting[0].reason.contains("1 of 3 nodes are running"),
        "{:?}",
        plan.waiting
    );
    assert_eq!(RabbitMq.health(&shop, &seen).state, State::Unavailable);
}

#[test]
fn one_lost_node_degrades() {
    let shop = shop();
    let health = RabbitMq.health(&shop, &running(&shop, 2));
    assert_eq!(health.state, State::Degraded);
    assert_eq!((health.ready, health.wanted), (2, 3));
}

#[test]
fn no_node_is_restarted_while_another_is_not_in_the_cluster() {
    let (shop, mut seen) = (shop(), running(&shop(), 3));
    view(&mut seen).running_nodes.pop();
    assert!(
        RabbitMq.plan(&shop, &seen).unwrap().rollouts[0]
            .restart_blocker
            .is_some()
    );
}

/// After a lost volume: the next restart could cost these queues their majority.
#[test]
fn no_node_is_missed_while_a_queue_lacks_a_replica() {
    let shop = shop();
    let mut seen = running(&shop, 3);
    let lacks = "queue order.work has 2 of 3 replicas";
    view(&mut seen).under_replicated.push(lacks.into());
    let health = RabbitMq.health(&shop, &seen);
    assert_eq!(
        (health.state, health.message),
        (State::Degraded, format!("rabbitmq: {lacks}"))
    );
    let plan = RabbitMq.plan(&shop, &seen).unwrap();
    assert_eq!(
        plan.rollouts[0].restart_blocker,
        Some(format!("demo-rabbitmq: {lacks}"))
    );
    let is_budget = |object: &&crate::Object| object.kind() == "PodDisruptionBudget";
    let budget = plan.objects.iter().find(is_budget).unwrap();
    assert_eq!(budget.applied().unwrap()["spec"]["maxUnavailable"], 0);
}

/// More memory takes a restart.
#[test]
fn an_alarm_is_told_and_holds_no_restart_back() {
    let shop = shop();
    let mut seen = running(&shop, 3);
    view(&mut seen).alarms.push("rabbit@a is short of memory".into());
    let health = RabbitMq.health(&shop, &seen);
    assert!(health.state == State::Degraded && health.message.contains("short of memory"));
    assert_eq!(RabbitMq.plan(&shop, &seen).unwrap().rollouts[0].restart_blocker, None);
}

/// Whoever answers is in another cluster than most of the pods that are ready.
#[test]
fn a_broker_in_pieces_does_not_serve() {
    let shop = shop();
    let mut seen = running(&shop, 3);
    view(&mut seen).running_nodes.truncate(1);
    let health = RabbitMq.health(&shop, &seen);
    assert!(!health.serves(), "{health:?}");
    assert!(
        health.message.contains("1 of 3 nodes are in the cluster"),
        "{}",
        health.message
    );
}

fn with(nodes: u16) -> ValidatedShop {
    shop_of(&format!("rabbitmq: {{nodes: {nodes}}}"))
}

/// A healthy broker with its StatefulSet.
fn existing(nodes: u16) -> Observed {
    let mut seen = running(&with(nodes), nodes.into());
    let mut set = planned(&with(nodes), "StatefulSet", "demo-rabbitmq");
    set["metadata"]["annotations"][names::REPLICAS_ANNOTATION] = nodes.to_string().into();
    seen.stateful_sets = Seen::Known(vec![serde_json::from_value(set).unwrap()]);
    if let Seen::Known(pods) = &mut seen.pods {
        for pod in pods {
            pod.metadata.annotations = Some([(names::RESIZABLE_ANNOTATION.to_owned(), "true".to_owned())].into());
        }
    }
    seen
}

fn towards(wanted: u16, seen: &Observed) -> (u16, Vec<crate::Task>) {
    let nodes = super::nodes::nodes(&with(wanted), seen);
    (nodes.count, nodes.tasks)
}

#[test]
fn a_broker_serves_while_it_grows_and_restarts_nothing() {
    let template = |nodes| planned(&with(nodes), "StatefulSet", "demo-rabbitmq")["spec"]["template"].clone();
    assert_eq!(template(1), template(5));
    let mut seen = existing(1);
    view(&mut seen).replicas = Some(1);
    assert_eq!(towards(3, &seen), (3, vec![]));
    assert!(RabbitMq.health(&with(3), &seen).serves());
    seen.pods = running(&with(1), 1).pods;
    assert_eq!(towards(3, &seen).0, 1, "pods of an earlier release");
}

#[test]
fn a_pod_goes_when_its_node_is_forgotten_even_if_it_is_wanted_again() {
    let (mut seen, last) = (existing(3), "demo-rabbitmq-2");
    assert_eq!(towards(1, &seen), (3, vec![set_leaving(&shop(), Some(last))]));
    view(&mut seen).leaving = Some(last.into());
    view(&mut seen).stopped_nodes = view(&mut seen).running_nodes.split_off(2);
    assert_eq!(towards(1, &seen), (3, vec![]));
    view(&mut seen).stopped_nodes.clear();
    assert_eq!([1, 3, 5].map(|wanted| towards(wanted, &seen).0), [2; 3]);
}

#[test]
fn no_node_leaves_a_broker_that_is_ill_or_unknown() {
    let mut seen = existing(3);
    view(&mut seen).under_replicated.push("a queue lacks a replica".into());
    assert_eq!(towards(1, &seen), (3, vec![]));
    seen.datastores = Seen::Unknown("no answer".into());
    assert_eq!(towards(1, &seen), (3, vec![]));
}

#[test]
fn nothing_is_left_of_a_removed_node_before_the_broker_grows() {
    let mut seen = existing(1);
    view(&mut seen).leaving = Some("demo-rabbitmq-1".into());
    assert_eq!(towards(3, &seen), (1, vec![set_leaving(&shop(), None)]));
    let (claim, uid) = ("data-demo-rabbitmq-1".to_owned(), "old".to_owned());
    let left = serde_json::json!({"metadata": {"name": claim, "uid": uid}, "status": {"phase": "Bound"}});
    seen.claims = Seen::Known(vec![serde_json::from_value(left).unwrap()]);
    assert_eq!(towards(3, &seen), (1, vec![crate::Task::DeleteVolume { claim, uid }]));
}
