//! What becomes of standbys that fall behind, of a primary that only they could replace, and of the record of who has
//! every commit.

use super::*;
use crate::datastore::postgres::FAR_BEHIND;
use crate::fixtures::shop_of;
use crate::shop::Bytes;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use serde_json::{Value, json};

const SCOPE: &str = "demo-orders-0";

/// A shard with two standbys of which Patroni says this.
fn world(change: fn(&mut View)) -> (ValidatedShop, Observed) {
    let shop = shop_of("postgres: {orders: {shards: 1, replicas: 2}}");
    let mut seen = running(&shop);
    let mut view = View::healthy(SCOPE, 3, 0);
    change(&mut view);
    set_view(&mut seen, SCOPE, view);
    (shop, seen)
}

fn object(shop: &ValidatedShop, seen: &Observed, kind: &str, name: &str) -> Value {
    let components: [Box<dyn Component>; 1] = [Box::new(orders())];
    let plan = crate::plan_with(&components, shop, seen).unwrap();
    let found = plan.objects.iter().find(|one| (one.kind(), one.name()) == (kind, name));
    found.and_then(crate::Object::applied).unwrap().clone()
}

/// Whom the plan clones again; the last standby is far behind and does not stream.
fn cloned(change: fn(&mut View)) -> Option<String> {
    let (shop, mut seen) = world(|_| {});
    let mut view = View::healthy(SCOPE, 3, 0);
    view.members[2].state = "running".into();
    view.members[2].lag_bytes = Some(FAR_BEHIND);
    change(&mut view);
    set_view(&mut seen, SCOPE, view);
    let plan = orders().plan(&shop, &seen).unwrap();
    tasks(&plan).into_iter().find_map(|task| match task {
        Task::Reinitialize { standby, .. } => Some(standby.pod.clone()),
        _ => None,
    })
}

#[test]
fn a_standby_that_was_left_behind_is_cloned_again() {
    assert_eq!(cloned(|_| {}).as_deref(), Some("demo-orders-0-2"));
    let spared: [fn(&mut View); 7] = [
        |view| view.members[2].state = "streaming".into(),
        |view| view.members[2].lag_bytes = Some(FAR_BEHIND - 1),
        |view| view.members[2].lag_bytes = None,
        |view| view.members[2].role = "sync_standby".into(),
        |view| view.members[1].state = "creating replica".into(),
        |view| view.members[0].state = "starting".into(),
        |view| view.paused = true,
    ];
    for (case, change) in spared.into_iter().enumerate() {
        assert_eq!(cloned(change), None, "case {case}");
    }
}

#[test]
fn what_only_a_person_can_do_for_a_member_is_named() {
    let told = |change| {
        let (shop, seen) = world(change);
        orders().health(&shop, &seen).message
    };
    assert_eq!(
        told(|view| view.members[1].pending_restart = vec!["huge_pages".into()]),
        "orders: a restart is pending for huge_pages: kubectl rollout restart statefulset/demo-orders-0 -n default"
    );
    let damaged = told(|view| view.members[2].state = "start failed".into());
    assert!(
        damaged.ends_with("delete -n default pvc/data-demo-orders-0-2 pod/demo-orders-0-2"),
        "{damaged}"
    );
}

#[test]
fn a_shop_is_not_redundant_while_failover_is_off() {
    let exposure = |change| {
        let (shop, seen) = world(change);
        crate::contract::Engine::exposure(&crate::component::postgres::engine::Engine, &shop, &seen)
    };
    assert_eq!(exposure(|_| {}), None);
    assert_eq!(
        exposure(|view| view.paused = true).as_deref(),
        Some("orders would not fail over: Patroni is paused")
    );
}

#[test]
fn a_drain_waits_for_a_standby_that_could_take_over() {
    let may_go = |change: fn(&mut View)| {
        let (shop, seen) = world(change);
        object(&shop, &seen, "PodDisruptionBudget", SCOPE)["spec"]["maxUnavailable"].clone()
    };
    assert_eq!(may_go(|_| {}), json!(1));
    // It runs and streams, and commits do not wait for it yet.
    assert_eq!(may_go(|view| view.members[1].role = "replica".into()), json!(0));
    assert_eq!(may_go(|view| view.paused = true), json!(0));
    let (shop, mut seen) = world(|_| {});
    datastores(&mut seen).insert(SCOPE.into(), Seen::Unknown("no answer".into()));
    let budget = object(&shop, &seen, "PodDisruptionBudget", SCOPE);
    assert_eq!(budget["spec"]["maxUnavailable"], json!(1));
}

#[test]
fn the_record_of_the_newest_data_belongs_to_the_volumes_too() {
    let (shop, mut seen) = world(|_| {});
    let claim = |name: &str| -> PersistentVolumeClaim {
        serde_json::from_value(json!({"metadata": {"name": name, "uid": name}})).unwrap()
    };
    let claims = ["data-demo-orders-0-0", "data-demo-orders-0-7", "data-demo-payments-0-0"];
    seen.claims = Seen::Known(claims.map(claim).to_vec());
    let owners = |service: &str| {
        let owners = object(&shop, &seen, "Service", service)["metadata"]["ownerReferences"].clone();
        let names = owners.as_array().unwrap().iter().map(|owner| owner["name"].clone());
        names.collect::<Value>()
    };
    assert_eq!(owners("demo-orders-0-sync"), json!(["demo", claims[0], claims[1]]));
    assert_eq!(owners("demo-orders-0-config"), json!(["demo"]));
}

/// It would not survive a full volume. Between the two limits it stays as it is, and so it does while nobody tells.
#[test]
fn a_database_stops_writing_before_its_volume_is_full() {
    let writes = |free: Option<u64>, read_only: bool| {
        let (shop, mut seen) = world(|_| {});
        let mut view = View::healthy(SCOPE, 3, 0);
        (view.read_only, view.free_space) = (read_only, free.map(|free| free << 30));
        set_view(&mut seen, SCOPE, view);
        let claim = json!({
            "metadata": {"name": "data-demo-orders-0-0"},
            "spec": {"resources": {"requests": {"storage": "100Gi"}}},
            "status": {"phase": "Bound", "capacity": {"storage": "100Gi"}},
        });
        seen.claims = Seen::Known(vec![serde_json::from_value(claim).unwrap()]);
        let state = orders().health(&shop, &seen).state;
        assert_eq!(state == State::Unavailable, read_only);
        settings(&shop, &seen)[config::READ_ONLY] != "on"
    };
    assert!(writes(Some(5), false) && !writes(Some(4), false));
    assert!(writes(Some(10), true) && !writes(Some(9), true));
    assert!(writes(None, false) && !writes(None, true));
}

/// The planned parameters of Postgres.
fn settings(shop: &ValidatedShop, seen: &Observed) -> Value {
    let plan = orders().plan(shop, seen).unwrap();
    let settings = tasks(&plan).into_iter().find_map(|task| match task {
        Task::EnsureConfig { config, .. } => Some(config["postgresql"]["parameters"].clone()),
        _ => None,
    });
    settings.unwrap()
}

#[test]
fn settings_that_somebody_has_edited_are_set_again() {
    let task = |change| {
        let (shop, mut seen) = world(change);
        seen.done.clear();
        let mut tasks = orders().plan(&shop, &seen).unwrap().tasks.into_iter();
        let settings = tasks.find(|task| task.summary().verb == "ensure_patroni_config");
        settings.unwrap().digest()
    };
    assert_eq!(task(|_| {}), task(|view| view.free_space = Some(1 << 40)));
    assert_ne!(task(|_| {}), task(|view| view.settings = "edited".into()));
}

#[test]
fn settings_fit_a_pod_that_waits_for_its_restart_with_more_memory() {
    let (shop, mut seen) = world(|_| {});
    seen.done.clear();
    if let Seen::Known(pods) = &mut seen.pods {
        let container = &mut pods[1].spec.as_mut().unwrap().containers[0];
        container.name = "postgres".into();
        container.resources = serde_json::from_value(json!({"limits": {"memory": "128Mi"}})).unwrap();
    }
    let (database, settings) = (shop.orders(), settings(&shop, &seen));
    let with = |memory| parameters(database, memory, database.storage.size);
    let [small, large] = [Bytes(128 << 20), database.memory].map(with);
    assert_eq!(settings["effective_cache_size"], small["effective_cache_size"].as_str());
    // It comes with the pod itself.
    assert_eq!(settings["shared_buffers"], Value::Null);
    assert!(!config::file(&orders().shards(&shop)[0]).contains("shared_buffers"));
    let set = object(&shop, &seen, "StatefulSet", SCOPE);
    let environment = set["spec"]["template"]["spec"]["containers"][0]["env"]
        .as_array()
        .unwrap();
    assert!(environment.contains(&json!({"name": "SHARED_BUFFERS", "value": large["shared_buffers"]})));
}
