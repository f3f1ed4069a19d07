//! When the cluster is formed and healed, and that a serving cluster is never called unavailable.

use super::{NAME, Redis, Task, View, config};
use crate::contract::{Component, ComponentPlan};
use crate::datastore;
use crate::datastore::DatastoreTask;
use crate::fixtures::{datastores, empty_world, pod, settled, shop, shop_of, tiny_shop, without_image};
use crate::health::State;
use crate::names;
use crate::observed::{Observed, Seen};
use crate::shop::ValidatedShop;

fn with_pods(shop: &ValidatedShop, mut seen: Observed) -> Observed {
    let server = |ordinal: u32| pod(&shop.name, NAME, NAME, &names::pod("demo-redis", ordinal));
    seen.pods = Seen::Known((0..shop.datastores.redis.servers()).map(server).collect());
    seen
}

fn view(seen: &mut Observed) -> &mut View {
    match datastores(seen).get_mut("demo-redis") {
        Some(Seen::Known(datastore::View::Redis(view))) => view,
        other => panic!("the fixture shows the cluster: {other:?}"),
    }
}

fn set_view(seen: &mut Observed, view: Seen<View>) {
    let view = match view {
        Seen::Known(view) => Seen::Known(datastore::View::Redis(view)),
        Seen::Absent => Seen::Absent,
        Seen::Unknown(why) => Seen::Unknown(why),
    };
    datastores(seen).insert("demo-redis".into(), view);
}

/// Its tasks on the cluster.
fn tasks(plan: &ComponentPlan) -> Vec<&Task> {
    fn own(task: &crate::Task) -> &Task {
        match task {
            crate::Task::Datastore(DatastoreTask::Redis(task)) => task,
            other => panic!("{other:?} is another engine's"),
        }
    }
    plan.tasks.iter().map(own).collect()
}

#[test]
fn a_whole_cluster_is_left_alone() {
    let shop = shop();
    let seen = with_pods(&shop, settled(&shop, empty_world()));
    assert!(Redis.plan(&shop, &seen).unwrap().tasks.is_empty());
    let health = Redis.health(&shop, &seen);
    assert_eq!((health.state, health.message.as_str()), (State::Ready, ""));
}

/// Two of six servers are on each of three nodes, and with local volumes neither starts elsewhere.
#[test]
fn a_node_with_several_servers_can_be_drained() {
    let plan = Redis.plan(&shop(), &empty_world()).unwrap();
    let budget = plan
        .objects
        .iter()
        .find(|object| object.kind() == "PodDisruptionBudget");
    assert_eq!(budget.unwrap().applied().unwrap()["spec"]["maxUnavailable"], 2);
}

#[test]
fn a_new_cluster_waits_for_all_its_servers() {
    let shop = shop();
    let mut seen = with_pods(&shop, settled(&shop, empty_world()));
    *view(&mut seen) = View {
        serving: false,
        slots_assigned: 0,
        members: vec![],
        problems: vec![],
    };
    assert!(matches!(
        tasks(&Redis.plan(&shop, &seen).unwrap())[..],
        [Task::Ensure { .. }]
    ));
    if let Seen::Known(pods) = &mut seen.pods {
        pods.pop();
    }
    let plan = Redis.plan(&shop, &seen).unwrap();
    assert!(plan.tasks.is_empty());
    assert!(
        plan.waiting[0].reason.contains("of 6 servers are running"),
        "{:?}",
        plan.waiting
    );
}

#[test]
fn nothing_is_done_on_a_guess() {
    let shop = shop();
    let mut seen = with_pods(&shop, empty_world());
    set_view(&mut seen, Seen::Unknown("no answer".into()));
    assert!(Redis.plan(&shop, &seen).unwrap().tasks.is_empty());
    assert_eq!(Redis.health(&shop, &seen).state, State::Unknown);
}

#[test]
fn serving_with_a_problem_is_degraded_and_healed() {
    let shop = shop();
    let mut seen = with_pods(&shop, settled(&shop, empty_world()));
    if let Seen::Known(pods) = &mut seen.pods {
        pods[5] = without_image(pods[5].clone());
    }
    view(&mut seen).members[5].linked = false;
    let health = Redis.health(&shop, &seen);
    assert_eq!(health.state, State::Degraded);
    assert!(health.message.contains("demo-redis-5"), "{}", health.message);
    let plan = Redis.plan(&shop, &seen).unwrap();
    let [Task::Ensure { cluster, .. }] = tasks(&plan)[..] else {
        panic!("it is not healed: {:?}", plan.tasks)
    };
    assert_eq!(cluster.servers.len(), 6, "also the one that is not ready");
}

#[test]
fn no_server_is_restarted_while_the_cluster_has_a_problem() {
    let shop = shop();
    let mut seen = with_pods(&shop, settled(&shop, empty_world()));
    view(&mut seen).problems.push("demo-redis-0 has no replica".into());
    assert!(Redis.plan(&shop, &seen).unwrap().rollouts[0].restart_blocker.is_some());
}

#[test]
fn lost_slots_are_unavailable() {
    let shop = shop();
    let mut seen = with_pods(&shop, settled(&shop, empty_world()));
    view(&mut seen).serving = false;
    view(&mut seen).slots_assigned = 10922;
    let health = Redis.health(&shop, &seen);
    assert_eq!(health.state, State::Unavailable);
    assert!(health.message.contains("10922 of 16384"), "{}", health.message);
}

#[test]
fn a_single_server_is_no_cluster() {
    let mut shop = tiny_shop();
    (shop.datastores.redis.shards, shop.datastores.redis.replicas) = (1, 0);
    assert!(!config::file(&shop).contains("cluster-enabled"));
    assert_eq!(
        Redis.health(&shop, &with_pods(&shop, empty_world())).state,
        State::Ready
    );
}

/// Three pairs run, servers 0 to 2 are the primaries; the spec wants no replicas any more.
fn shrinking() -> (ValidatedShop, Observed) {
    let (before, after) = (shop_of("redis: {replicas: 1}"), shop_of("redis: {replicas: 0}"));
    let mut seen = with_pods(&before, settled(&before, empty_world()));
    let set = serde_json::json!({
        "metadata": {"name": "demo-redis", "annotations": {names::REPLICAS_ANNOTATION: "6"}},
        "spec": {"replicas": 6, "serviceName": "demo-redis-pods", "selector": {}, "template": {}},
    });
    seen.stateful_sets = Seen::Known(vec![serde_json::from_value(set).unwrap()]);
    (after, seen)
}

/// `new` is the primary of what `old` had, which follows it from now on.
fn takes_over(view: &mut View, new: usize, old: usize) {
    let slots = std::mem::take(&mut view.members[old].slots);
    let (old_id, new_id) = (view.members[old].id.clone(), view.members[new].id.clone());
    for member in &mut view.members {
        if member.id == old_id || member.primary_id.as_ref() == Some(&old_id) {
            (member.primary, member.primary_id) = (false, Some(new_id.clone()));
        }
    }
    let member = &mut view.members[new];
    (member.primary, member.primary_id, member.slots) = (true, None, slots);
}

/// How many servers are planned, who fails over to whom, and what is waited for.
fn shrunk(shop: &ValidatedShop, seen: &Observed) -> (u64, Option<[String; 2]>, Vec<String>) {
    let plan = Redis.plan(shop, seen).unwrap();
    let is_set = |object: &&crate::Object| object.kind() == "StatefulSet";
    let set = plan
        .objects
        .iter()
        .find(is_set)
        .and_then(crate::Object::applied)
        .unwrap();
    let failover = tasks(&plan).into_iter().find_map(|task| match task {
        Task::Failover { from, to, .. } => Some([from.pod.clone(), to.pod.clone()]),
        _ => None,
    });
    // The component's own step: a restart could plan the same failover a second time.
    assert_eq!(plan.rollouts.is_empty(), failover.is_some());
    let waiting = plan.waiting.into_iter().map(|waiting| waiting.reason).collect();
    (set["spec"]["replicas"].as_u64().unwrap(), failover, waiting)
}

#[test]
fn replicas_go_at_once_when_none_is_a_primary() {
    let (shop, seen) = shrinking();
    assert_eq!(shrunk(&shop, &seen), (3, None, vec![]));
}

#[test]
fn a_primary_fails_over_before_it_goes() {
    let (shop, mut seen) = shrinking();
    takes_over(view(&mut seen), 4, 1);
    let (servers, failover, waiting) = shrunk(&shop, &seen);
    assert_eq!(servers, 6);
    assert_eq!(failover, Some(["demo-redis-4", "demo-redis-1"].map(str::to_owned)));
    assert!(waiting[0].contains("demo-redis-4"), "{waiting:?}");
    assert_eq!(Redis.health(&shop, &seen).state, State::Ready);
    takes_over(view(&mut seen), 1, 4);
    assert_eq!(shrunk(&shop, &seen), (3, None, vec![]));
}

#[test]
fn while_its_stateful_set_is_being_replaced_no_primary_goes() {
    let (shop, mut seen) = shrinking();
    takes_over(view(&mut seen), 4, 1);
    let before = shrunk(&shop, &seen);
    seen.stateful_sets = Seen::Known(vec![]);
    assert_eq!(shrunk(&shop, &seen), before);
}

/// Servers 3 and 4 are a pair that would go whole; server 1 follows 0 beside them and can take their place.
#[test]
fn a_pair_that_would_go_whole_fails_over_to_a_server_that_stays() {
    let (shop, mut seen) = shrinking();
    takes_over(view(&mut seen), 3, 0);
    takes_over(view(&mut seen), 4, 1);
    let members = &mut view(&mut seen).members;
    (members[0].primary_id, members[1].primary_id) = (Some("id-4".into()), Some("id-2".into()));
    members[5].primary_id = Some("id-3".into());
    // First who has a follower of its own.
    let (_, failover, _) = shrunk(&shop, &seen);
    assert_eq!(failover, Some(["demo-redis-4", "demo-redis-0"].map(str::to_owned)));
    takes_over(view(&mut seen), 0, 4);
    let (servers, failover, _) = shrunk(&shop, &seen);
    assert_eq!(
        (servers, failover),
        (6, Some(["demo-redis-3", "demo-redis-1"].map(str::to_owned)))
    );
}

#[test]
fn no_server_goes_while_the_primaries_are_unknown_or_the_cluster_is_ill() {
    let (shop, mut seen) = shrinking();
    view(&mut seen).serving = false;
    assert_eq!(shrunk(&shop, &seen).0, 6);
    let (shop, mut seen) = shrinking();
    takes_over(view(&mut seen), 4, 1);
    view(&mut seen).problems.push("to do: something".into());
    let plan = Redis.plan(&shop, &seen).unwrap();
    let [Task::Ensure { cluster, .. }] = tasks(&plan)[..] else {
        panic!("it is healed first: {:?}", plan.tasks)
    };
    let replicas = cluster.shape.replicas;
    assert_eq!(replicas, 1, "as it is, so that nobody who is silent is forgotten");
    for unknown in [Seen::Unknown("no answer".into()), Seen::Absent] {
        set_view(&mut seen, unknown);
        let (servers, failover, waiting) = shrunk(&shop, &seen);
        assert_eq!((servers, failover), (6, None));
        assert!(
            waiting.iter().any(|why| why.contains("scale-down is waiting")),
            "{waiting:?}"
        );
    }
}

#[test]
fn a_cluster_that_was_never_formed_shrinks_freely() {
    let (shop, mut seen) = shrinking();
    *view(&mut seen) = View {
        serving: false,
        slots_assigned: 0,
        members: vec![],
        problems: vec![],
    };
    assert_eq!(shrunk(&shop, &seen).0, 3);
}

#[test]
fn no_server_goes_before_the_slots_have_moved() {
    let (before, after) = (shop_of("redis: {shards: 4}"), shop());
    let mut seen = with_pods(&before, settled(&before, empty_world()));
    let (servers, _, waiting) = shrunk(&after, &seen);
    assert_eq!(servers, 8);
    assert_eq!(waiting[0], "redis: 4096 slots remain to be moved for 3 shards");
    *view(&mut seen) = View::healthy("demo-redis", 3, 8);
    assert_eq!(shrunk(&after, &seen), (6, None, vec![]));
}

#[test]
fn no_server_starts_on_the_volume_of_a_removed_one() {
    let (shop, (_, mut seen)) = (shop_of("redis: {shards: 4}"), shrinking());
    assert_eq!(shrunk(&shop, &seen).0, 8);
    let claim = serde_json::json!({
        "metadata": {"name": "data-demo-redis-6", "uid": "old"}, "status": {"phase": "Bound"},
    });
    seen.claims = Seen::Known(vec![serde_json::from_value(claim).unwrap()]);
    assert_eq!(super::servers(&shop, &seen).count, 6);
    let plan = Redis.plan(&shop, &seen).unwrap();
    assert!(matches!(plan.tasks[..], [crate::Task::DeleteVolume { .. }]));
}
