//! Patroni's settings, the pooler, and how the health of a database is told.

mod handover;
mod manager;
mod restored_shards;
mod sizes;
mod standby;
pub(super) mod world;

use super::pooler::Upstream;
use super::{Member, Postgres, Task, View, config, parameters::parameters};
use crate::contract::{Component, ComponentPlan};
use crate::datastore;
use crate::datastore::DatastoreTask;
use crate::fixtures::{datastores, empty_world, pod, settled, shop, tiny_shop, without_image};
use crate::health::State;
use crate::observed::{Observed, Seen, TaskOutcome};
use crate::shop::ValidatedShop;

fn orders() -> Postgres {
    Postgres {
        database: "orders".into(),
    }
}

fn set_view(seen: &mut Observed, scope: &str, view: View) {
    datastores(seen).insert(scope.into(), Seen::Known(datastore::View::Postgres(view)));
}

/// The planned tasks.
fn tasks(plan: &ComponentPlan) -> Vec<&Task> {
    fn own(task: &crate::Task) -> &Task {
        match task {
            crate::Task::Datastore(DatastoreTask::Postgres(task)) => task,
            other => panic!("{other:?} is another engine's"),
        }
    }
    plan.tasks.iter().map(own).collect()
}

/// All pods ready, all views fine, databases made.
fn running(shop: &ValidatedShop) -> Observed {
    let mut seen = settled(shop, empty_world());
    let mut pods = Vec::new();
    for shard in orders().shards(shop) {
        let name = shard.label();
        let member = |ordinal: u32| {
            pod(
                &shop.name,
                "postgres",
                &name,
                &crate::names::pod(&shard.scope(), ordinal),
            )
        };
        pods.extend((0..=u32::from(shard.database.replicas)).map(member));
        let pooler = |index: u16| {
            pod(
                &shop.name,
                "postgres",
                &Upstream::Primary.label(&shard),
                &format!("{name}-pooler-x{index}"),
            )
        };
        pods.extend((0..shard.database.pooler.replicas).map(pooler));
        let outcome = TaskOutcome {
            succeeded: true,
            message: String::new(),
            digest: String::new(),
        };
        seen.done.insert(
            crate::Task::from(super::tasks::database(&shard, &empty_world())).key(),
            outcome,
        );
    }
    seen.pods = Seen::Known(pods);
    seen
}

#[test]
fn memory_decides_and_the_user_wins() {
    let mut shop = shop();
    let database = shop
        .datastores
        .databases
        .iter_mut()
        .find(|database| database.name == "orders")
        .unwrap();
    database.memory = crate::shop::Bytes(1 << 30);
    database.parameters.insert("jit".into(), "on".into());
    let settings = parameters(database, database.memory, database.storage.size);
    assert_eq!(settings["shared_buffers"], "256MB");
    assert_eq!(settings["jit"], "on");
}

#[test]
fn an_address_of_another_shard_is_nobodys() {
    let shop = shop();
    let sets = shop.datastores.databases.iter().flat_map(|database| {
        let postgres = Postgres {
            database: database.name.clone(),
        };
        let objects = postgres.plan(&shop, &empty_world()).unwrap().objects;
        objects.into_iter().filter(|object| object.kind() == "StatefulSet")
    });
    let listens = sets.map(|set| {
        let pod = set.applied().unwrap()["spec"]["template"]["spec"].clone();
        let ports = pod["containers"][0]["ports"].as_array().unwrap().clone();
        ports
            .iter()
            .map(|port| port["containerPort"].as_i64().unwrap())
            .collect::<Vec<_>>()
    });
    let listens: Vec<Vec<i64>> = listens.collect();
    let all: std::collections::BTreeSet<i64> = listens.iter().flatten().copied().collect();
    assert_eq!((listens.len(), all.len()), (4, 8), "{listens:?}");
}

#[test]
fn the_catalogues_standbys_have_a_pooler_of_their_own() {
    let shop = crate::fixtures::shop_of("postgres: {catalog: {replicas: 2}}");
    let names = |database: &str| {
        let postgres = Postgres {
            database: database.into(),
        };
        let plan = postgres.plan(&shop, &empty_world()).unwrap();
        let deployments = plan.objects.into_iter().filter(|object| object.kind() == "Deployment");
        deployments.map(|object| object.name().to_owned()).collect::<Vec<_>>()
    };
    assert_eq!(
        names("catalog"),
        ["demo-catalog-0-pooler", "demo-catalog-0-readers-pooler"]
    );
    assert_eq!(names("orders"), ["demo-orders-0-pooler", "demo-orders-1-pooler"]);
    let catalog = Postgres {
        database: "catalog".into(),
    };
    let plan = catalog.plan(&shop, &empty_world()).unwrap();
    let config = plan
        .objects
        .iter()
        .find(|object| object.kind() == "ConfigMap" && object.name() == "demo-catalog-0-readers-pooler");
    let text = config.and_then(|config| config.applied()).unwrap()["data"].to_string();
    assert!(text.contains("host=demo-catalog-0-replicas.default.svc"), "{text}");
}

#[test]
fn a_changed_parameter_restarts_no_pod() {
    let (before, mut after) = (shop(), shop());
    for database in &mut after.datastores.databases {
        database.parameters.insert("work_mem".into(), "32MB".into());
    }
    let digest = |shop: &ValidatedShop| crate::digest::digest_of(&config::fixed(&orders().shards(shop)[0]));
    assert_eq!(digest(&before), digest(&after));
    assert_ne!(
        config::file(&orders().shards(&before)[0]),
        config::file(&orders().shards(&after)[0])
    );
}

#[test]
fn all_well_is_ready_and_plans_no_database_twice() {
    let shop = shop();
    let health = orders().health(&shop, &running(&shop));
    assert_eq!((health.state, health.message.as_str()), (State::Ready, ""));
    assert_eq!(health.shards[0].primary.as_deref(), Some("demo-orders-0-0"));
    assert_eq!(health.shards[0].lag.as_deref(), Some("none"));
}

#[test]
fn an_image_without_the_patches_is_reported_and_stays_ready() {
    let mut shop = shop();
    shop.spec.postgres.image = Some("mine:17".into());
    let mut seen = running(&shop);
    if let Seen::Known(pods) = &mut seen.pods {
        let annotation = (
            crate::names::MISSING_PATCHES_ANNOTATION.to_owned(),
            "recheck-lock".to_owned(),
        );
        pods[0].metadata.annotations = Some([annotation].into());
    }
    let crate::Health { state, message, .. } = orders().health(&shop, &seen);
    assert_eq!(state, State::Ready);
    assert!(message.contains("spec.postgres.image lacks patches"), "{message}");
    assert!(message.contains("(recheck-lock)"), "{message}");
}

#[test]
fn tasks_wait_for_a_primary() {
    let shop = shop();
    let first = orders().plan(&shop, &empty_world()).unwrap();
    assert!(first.tasks.is_empty());
    assert!(
        first.waiting[0].reason.contains("no primary yet"),
        "{:?}",
        first.waiting
    );
    let mut seen = running(&shop);
    seen.done.clear();
    let plan = orders().plan(&shop, &seen).unwrap();
    let creates = |task: &&Task| matches!(task, Task::EnsureDatabase { database, .. } if database == "orders");
    assert!(tasks(&plan).iter().any(creates));
}

#[test]
fn the_database_counts_as_made_once_services_exist() {
    let shop = shop();
    let mut seen = running(&shop);
    seen.done.clear();
    assert_eq!(orders().health(&shop, &seen).state, State::Progressing);
    let service = serde_json::json!({"metadata": {"labels": {"app.kubernetes.io/component": "service"}}});
    seen.deployments = Seen::Known(vec![serde_json::from_value(service).unwrap()]);
    assert_eq!(orders().health(&shop, &seen).state, State::Ready);
}

#[test]
fn a_lost_standby_degrades_and_a_lost_primary_stops() {
    let shop = shop();
    let shards = orders().shards(&shop);
    let mut seen = running(&shop);
    let mut view = View::healthy(&shards[0].scope(), 2, 0);
    view.members.remove(1);
    set_view(&mut seen, &shards[0].scope(), view);
    let health = orders().health(&shop, &seen);
    assert_eq!(health.state, State::Degraded);
    assert!(health.message.ends_with("no synchronous replica"), "{}", health.message);

    let mut view = View::healthy(&shards[0].scope(), 2, 0);
    view.members.remove(0);
    set_view(&mut seen, &shards[0].scope(), view);
    let health = orders().health(&shop, &seen);
    assert_eq!(health.state, State::Unavailable);
    let why = "no primary: no member holds the leader lock (1 running)";
    assert!(health.message.ends_with(why), "{}", health.message);
}

#[test]
fn an_image_that_does_not_exist_is_named() {
    let shop = shop();
    let mut seen = running(&shop);
    if let Seen::Known(pods) = &mut seen.pods {
        pods[1] = without_image(pods[1].clone());
    }
    let health = orders().health(&shop, &seen);
    assert_eq!(health.state, State::Degraded);
    assert!(
        health
            .message
            .contains("demo-orders-0-1: image registry.example/none:1"),
        "{}",
        health.message
    );
}

#[test]
fn what_cannot_be_seen_is_unknown() {
    let shop = shop();
    let mut seen = running(&shop);
    seen.pods = Seen::Unknown("the watch is not complete".into());
    assert_eq!(orders().health(&shop, &seen).state, State::Unknown);
}

#[test]
fn one_of_everything_has_no_budget_and_waits_for_no_standby() {
    let shop = tiny_shop();
    let shard = &orders().shards(&shop)[0];
    if shard.database.replicas == 0 {
        let plan = orders().plan(&shop, &empty_world()).unwrap();
        assert!(
            !plan
                .objects
                .iter()
                .any(|object| object.kind() == "PodDisruptionBudget" && object.name() == shard.scope())
        );
        assert!(config::file(shard).contains("\"synchronous_mode_strict\": false"));
        let fails_over_at_once = config::file(shard).contains("\"primary_start_timeout\": 0,");
        assert_eq!(fails_over_at_once, shard.synchronous());
    }
}

#[test]
fn a_successor_waits_until_its_volume_is_free() {
    let shop = shop();
    let seen = empty_world();
    let plan = orders().plan(&shop, &seen).unwrap();
    let sets: Vec<_> = plan
        .objects
        .iter()
        .filter(|object| object.kind() == "StatefulSet")
        .collect();
    assert!(!sets.is_empty());
    for set in sets {
        let crate::object::Body::Applied(body) = &set.body else {
            panic!("a StatefulSet is applied")
        };
        let command = &body["spec"]["template"]["spec"]["containers"][0]["command"];
        let words = command.as_array().unwrap().iter();
        let mut locking = words.skip_while(|word| *word != "/usr/bin/flock");
        let file = locking.nth(2).and_then(|word| word.as_str()).unwrap_or_default();
        assert!(file.starts_with(config::DATA), "{command}");
    }
}

/// The StatefulSet of `orders` shard 0 as it is, with this many instances.
fn existing_set(instances: u32) -> k8s_openapi::api::apps::v1::StatefulSet {
    let set = serde_json::json!({
        "metadata": {"name": "demo-orders-0", "annotations": {crate::names::REPLICAS_ANNOTATION: instances.to_string()}},
        "spec": {"replicas": instances, "serviceName": "demo-orders-0-pods", "selector": {}, "template": {}},
    });
    serde_json::from_value(set).unwrap()
}

/// A shop that wants `wanted` instances where `instances` run and `primary` is their primary; all is well.
fn shrinking(instances: u16, wanted: u16, primary: u16) -> (ValidatedShop, Observed) {
    let many = |instances: u16| format!("postgres: {{orders: {{shards: 1, replicas: {}}}}}", instances - 1);
    let (before, after) = (
        crate::fixtures::shop_of(&many(instances)),
        crate::fixtures::shop_of(&many(wanted)),
    );
    let mut seen = running(&before);
    seen.stateful_sets = Seen::Known(vec![existing_set(instances.into())]);
    let view = View::healthy("demo-orders-0", instances.into(), primary.into());
    set_view(&mut seen, "demo-orders-0", view);
    (after, seen)
}

/// How many instances are planned, to whom the primary goes, and what is waited for.
fn shrunk(shop: &ValidatedShop, seen: &Observed) -> (u64, Option<String>, Vec<String>) {
    let plan = orders().plan(shop, seen).unwrap();
    let set = plan
        .objects
        .iter()
        .find(|object| object.kind() == "StatefulSet")
        .unwrap();
    let to = tasks(&plan).into_iter().find_map(|task| match task {
        Task::Switchover { to, .. } => Some(to.clone()),
        _ => None,
    });
    // The component's own step: a restart could plan the same switchover a second time.
    assert_eq!(plan.rollouts.is_empty(), to.is_some());
    let waiting = plan.waiting.into_iter().map(|waiting| waiting.reason).collect();
    (
        set.applied().unwrap()["spec"]["replicas"].as_u64().unwrap(),
        to,
        waiting,
    )
}

#[test]
fn fewer_standbys_never_take_the_primary() {
    let (shop, seen) = shrinking(2, 1, 0);
    assert_eq!(shrunk(&shop, &seen), (1, None, vec![]));
    let (shop, seen) = shrinking(2, 1, 1);
    let (instances, to, waiting) = shrunk(&shop, &seen);
    assert_eq!((instances, to.as_deref()), (2, Some("demo-orders-0-0")));
    assert!(
        waiting[0].contains("demo-orders-0-1") && waiting[0].contains("demo-orders-0-0"),
        "{waiting:?}"
    );
}

#[test]
fn a_shop_made_again_with_fewer_standbys_begins_with_all_its_volumes() {
    let size = serde_json::json!({"storage": "1Gi"});
    let claim = serde_json::json!([{
        "metadata": {"name": "data-demo-orders-0-1"},
        "spec": {"resources": {"requests": size}},
        "status": {"phase": "Bound", "capacity": size},
    }]);
    let mut seen = Observed {
        claims: Seen::Known(serde_json::from_value(claim).unwrap()),
        ..empty_world()
    };
    let mut shop = tiny_shop();
    assert_eq!(shrunk(&shop, &seen).0, 2);
    seen.pods = Seen::Known(vec![crate::fixtures::pod(
        "demo",
        "postgres",
        "orders-0",
        "demo-orders-0-0",
    )]);
    assert_eq!(shrunk(&shop, &seen).0, 2, "also while a former pod is still there");
    shop.has_sold = true;
    assert_eq!(shrunk(&shop, &seen).0, 1, "it has given that volume up itself");
}

/// Patroni switches over to a synchronous standby only, and that may be one that is to go itself: it goes first.
#[test]
fn standbys_above_the_primary_go_before_the_switchover() {
    let (shop, mut seen) = shrinking(4, 1, 1);
    let mut view = View::healthy("demo-orders-0", 4, 1);
    view.members[0].role = "replica".into();
    view.members[3].role = "sync_standby".into();
    set_view(&mut seen, "demo-orders-0", view);
    let (instances, to, _) = shrunk(&shop, &seen);
    assert_eq!((instances, to), (2, None));
}

#[test]
fn whoever_stays_must_have_caught_up_before_anybody_goes() {
    let behind = |change: fn(&mut Member)| {
        let (shop, mut seen) = shrinking(3, 2, 0);
        let mut view = View::healthy("demo-orders-0", 3, 0);
        change(&mut view.members[1]);
        set_view(&mut seen, "demo-orders-0", view);
        shrunk(&shop, &seen)
    };
    assert_eq!(behind(|_| {}).0, 2);
    let (instances, to, waiting) = behind(|member| member.state = "start failed".into());
    assert_eq!((instances, to), (3, None));
    assert!(waiting[0].contains("demo-orders-0-1"), "{waiting:?}");
    assert_eq!(behind(|member| member.lag_bytes = Some(1 << 30)).0, 3);
    assert_eq!(behind(|member| member.lag_bytes = None).0, 3);
}

#[test]
fn nobody_goes_while_the_primary_is_unknown() {
    let (shop, seen) = shrinking(2, 1, 0);
    let mut unknown = seen.clone();
    datastores(&mut unknown).insert("demo-orders-0".into(), Seen::Unknown("no answer".into()));
    assert_eq!(shrunk(&shop, &unknown).0, 2);
    // The label is newer than the last answer: another was promoted since.
    let mut promoted = seen;
    if let Seen::Known(pods) = &mut promoted.pods {
        let labels = pods[1].metadata.labels.get_or_insert_default();
        labels.insert(config::ROLE_LABEL.into(), "primary".into());
    }
    assert_eq!(shrunk(&shop, &promoted).0, 2);
}

#[test]
fn a_suspended_shop_wakes_with_the_instances_it_had() {
    let (shop, mut seen) = shrinking(2, 1, 1);
    if let Seen::Known(sets) = &mut seen.stateful_sets {
        sets[0].spec.as_mut().unwrap().replicas = Some(0);
    }
    datastores(&mut seen).clear();
    assert_eq!(shrunk(&shop, &seen).0, 2);
}

#[test]
fn an_instance_that_has_to_stay_may_go_on_writing_its_state() {
    let (shop, seen) = shrinking(2, 1, 1);
    let prerequisites = crate::component::prerequisites::Prerequisites
        .plan(&shop, &seen)
        .unwrap();
    let role = prerequisites
        .objects
        .iter()
        .find(|object| object.kind() == "Role")
        .unwrap();
    assert!(role.applied().unwrap().to_string().contains("demo-orders-0-1"));
}

#[test]
fn settings_reach_a_shard_whose_postgres_does_not_start() {
    let shop = shop();
    let mut seen = running(&shop);
    seen.done.clear();
    let mut view = View::healthy("demo-orders-0", 1, 0);
    view.members[0].state = "start failed".into();
    set_view(&mut seen, "demo-orders-0", view);
    if let Seen::Known(pods) = &mut seen.pods {
        pods.retain(|pod| crate::pod::name(pod) != "demo-orders-0-1");
        pods[0].status.as_mut().unwrap().conditions = None;
    }
    let settings = |seen: &Observed| {
        let plan = orders().plan(&shop, seen).unwrap();
        tasks(&plan).into_iter().find_map(|task| match task {
            Task::EnsureConfig { scope, members, .. } if scope == "demo-orders-0" => Some(members.clone()),
            _ => None,
        })
    };
    // At first Patroni takes them from its file, and has nothing yet that could be changed.
    assert_eq!(settings(&seen), None);
    let service = serde_json::json!({"metadata": {"labels": {"app.kubernetes.io/component": "service"}}});
    seen.deployments = Seen::Known(vec![serde_json::from_value(service).unwrap()]);
    let pods = settings(&seen).unwrap();
    assert_eq!(
        pods.iter().map(|pod| pod.pod.as_str()).collect::<Vec<_>>(),
        ["demo-orders-0-0"]
    );
    datastores(&mut seen).insert("demo-orders-0".into(), Seen::Unknown("no answer".into()));
    assert_eq!(settings(&seen), None);
}

#[test]
fn payments_can_have_nodes_of_their_own() {
    let shop = crate::fixtures::shop_of("postgres: {payments: {pods: {nodeSelector: {pool: pci}}}}");
    let plan = crate::plan(&shop, &crate::fixtures::empty_world()).unwrap();
    let is_apart = |object: &&crate::Object| {
        object
            .applied()
            .is_some_and(|body| body["spec"]["template"]["spec"]["nodeSelector"]["pool"] == "pci")
    };
    let apart = Vec::from_iter(plan.objects.iter().filter(is_apart).map(crate::Object::name));
    assert_eq!(apart, ["demo-payments-0", "demo-payments-0-pooler"]);
}
