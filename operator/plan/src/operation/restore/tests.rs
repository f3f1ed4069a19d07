use super::*;
use crate::component::postgres;
use crate::datastore::View;
use crate::datastore::postgres::Addition;
use crate::fixtures::{self, datastores, empty_world, settled, shop_of};
use crate::observed::{Seen, TaskOutcome};

struct World {
    shop: ValidatedShop,
    seen: Observed,
}

impl World {
    fn new() -> Self {
        Self::with("")
    }

    fn with(sections: &str) -> Self {
        let backup = "{bucket: copies, keySecretRef: {name: key}, restoreTo: 20270101T120000Z}";
        let mut shop = shop_of(&format!("storage: {{buckets: [copies]}}\nbackup: {backup}\n{sections}"));
        shop.has_sold = true;
        let mut world = Self {
            seen: settled(&shop, empty_world()),
            shop,
        };
        world.tell(.., &Report::default());
        world.next(None);
        world
    }

    fn id(&self) -> Option<String> {
        Some(id(&self.shop, self.shop.restore.as_ref()?))
    }

    fn tell(&mut self, which: impl std::ops::RangeBounds<usize>, report: &Report) {
        for shard in shards(&self.shop).drain(which) {
            let mut view = postgres::View::healthy(&shard.scope(), 2, 0);
            let told = view.backup.get_or_insert_default();
            (told.is_continuous, told.restore) = (true, Some(report.clone()));
            datastores(&mut self.seen).insert(shard.scope(), Seen::Known(View::Postgres(view)));
        }
    }

    fn next(&mut self, confirmed: Option<&str>) -> Option<Phase> {
        self.shop.restore = advance(&self.shop, confirmed, &Plan::default(), &self.seen).map(|it| it.0);
        Some(self.shop.restore.as_ref()?.phase)
    }

    /// The verbs of what is planned, which then has this outcome.
    fn work(&mut self, succeeded: bool) -> Vec<&'static str> {
        let mut verbs = Vec::new();
        for task in crate::plan(&self.shop, &self.seen).unwrap().tasks {
            let outcome = TaskOutcome {
                succeeded,
                message: String::new(),
                digest: task.digest(),
            };
            self.seen.done.insert(task.key(), outcome);
            verbs.push(task.summary().verb);
        }
        verbs.retain(|it| ["make_restore_point", "purge_rabbitmq", "flush_redis", "restore"].contains(it));
        verbs.dedup();
        verbs
    }

    fn withdraw(&mut self) {
        self.shop.spec.backup.as_mut().unwrap().restore_to = None;
    }
}

#[test]
fn nothing_stops_until_all_is_loaded_and_this_very_request_is_confirmed() {
    let mut world = World::new();
    let id = world.id();
    let loaded = Report {
        loaded: id.clone(),
        ..Report::default()
    };
    world.tell(1.., &loaded);
    assert_eq!(world.next(id.as_deref()), Some(Phase::Loading));
    world.tell(.., &loaded);
    assert_eq!(world.next(Some("true")), Some(Phase::Loading));
    assert_eq!(world.shop.restore.as_ref().unwrap().confirmation, id);
    assert_eq!(world.next(id.as_deref()), Some(Phase::Stopping));
    assert_eq!(world.next(None), Some(Phase::Loading));
    world.next(id.as_deref());
    world.tell(..1, &Report::default());
    assert_eq!(
        world.next(id.as_deref()),
        Some(Phase::Loading),
        "a failover has lost the load"
    );
    world.withdraw();
    assert_eq!(world.next(id.as_deref()), None);

    let mut later = World::new();
    (later.shop.restore, later.shop.generation) = (None, 9);
    later.next(None);
    assert_ne!(later.id(), id);
}

#[test]
fn databases_switch_only_when_nothing_runs_and_nothing_is_queued_and_then_all_do() {
    let mut world = World::new();
    let id = world.id();
    world.tell(
        ..,
        &Report {
            loaded: id.clone(),
            ..Report::default()
        },
    );
    world.next(id.as_deref());
    world.seen.deployments = Seen::Known(Vec::new());
    world.seen.pods = Seen::Known(vec![fixtures::pod("demo", "service", "order", "last")]);
    assert_eq!(
        (world.work(true), world.next(id.as_deref())),
        (vec![], Some(Phase::Stopping))
    );
    world.seen.pods = Seen::Known(Vec::new());
    assert_eq!(world.next(id.as_deref()), Some(Phase::Stopping));
    assert_eq!(world.work(false), ["make_restore_point"]);
    assert_eq!(world.next(id.as_deref()), Some(Phase::Switching));
    for succeeded in [false, true] {
        assert_eq!(world.work(succeeded), ["purge_rabbitmq", "flush_redis"]);
        let (_, pending) = advance(&world.shop, id.as_deref(), &Plan::default(), &world.seen).unwrap();
        assert_eq!(pending.unwrap().1.contains(CANNOT_EMPTY), !succeeded);
    }
    let live = Report {
        live: world.id(),
        ..Report::default()
    };
    world.tell(1.., &live);
    world.withdraw();
    world.seen.done.clear();
    assert_eq!(
        (world.work(true), world.next(id.as_deref())),
        (vec!["restore"], Some(Phase::Switching))
    );
    world.tell(.., &live);
    assert_eq!(world.next(id.as_deref()), Some(Phase::Done));
}

#[test]
fn a_shop_that_lost_its_status_in_the_switch_stays_closed_until_a_restore_has_finished() {
    let mut world = World::new();
    let report = |loaded: Option<String>, live: Option<String>| Report {
        loaded,
        live,
        ..Report::default()
    };
    let interrupted = world.id();
    world.tell(..1, &report(interrupted.clone(), None));
    world.tell(1.., &report(None, interrupted.clone()));
    (world.shop.restore, world.shop.generation) = (None, 9);
    let wanted = world.shop.spec.backup.clone();
    world.withdraw();
    let is_closed = |world: &World| stops(&world.shop, &"service/order".into(), &world.seen);
    for _ in 0..2 {
        assert!(is_closed(&world));
        assert_eq!(world.work(true), [""; 0], "the load is not discarded");
        world.next(None);
    }

    world.shop.spec.backup = wanted;
    assert_eq!(world.next(None), Some(Phase::Loading));
    assert_eq!(world.work(true), ["restore"]);
    let id = world.id();
    world.tell(..1, &report(id.clone(), None));
    world.tell(1.., &report(id.clone(), interrupted));
    world.next(None);
    assert!(is_closed(&world), "the new load has replaced the evidence");
    world.tell(.., &report(None, id));
    assert_eq!(world.next(None), Some(Phase::Done));
    assert!(!is_closed(&world));
}

#[test]
fn a_load_is_not_discarded_while_another_database_may_have_switched_to_it() {
    let mut world = World::new();
    let loaded = Report {
        loaded: world.id(),
        ..Report::default()
    };
    world.tell(.., &loaded);
    world.withdraw();
    (world.shop.restore, world.shop.has_sold) = (None, false);
    let silent = datastores(&mut world.seen).remove("demo-catalog-0").unwrap();
    assert_eq!(world.work(true), [""; 0]);
    datastores(&mut world.seen).insert("demo-catalog-0".into(), silent);
    assert_eq!(world.work(true), ["restore"]);
}

#[test]
fn a_switch_that_fails_can_be_replaced_by_the_restore_of_another_point() {
    const LAST: &str = "20270101T130000Z";
    let mut world = World::new();
    let first = world.id();
    let restore = world.shop.restore.as_mut().unwrap();
    (restore.phase, restore.last_point) = (Phase::Switching, Some(LAST.into()));
    let mut report = Report {
        order: format!("switch 20270101T120000Z {}", first.as_ref().unwrap()),
        loaded: first.clone(),
        ..Report::default()
    };
    world.tell(.., &report);
    world.seen.deployments = Seen::Known(Vec::new());
    let mut edited = world.shop.spec.backup.clone();
    edited.as_mut().unwrap().restore_to = Some(LAST.into());
    let original = std::mem::replace(&mut world.shop.spec.backup, edited.clone());
    assert_eq!(
        (world.next(None), world.id()),
        (Some(Phase::Switching), first),
        "it has not failed"
    );

    report.problem = Some(("BackupFailed".into(), "the schema already exists".into()));
    world.tell(..1, &report);
    world.shop.spec.backup = original;
    let (_, pending) = advance(&world.shop, None, &Plan::default(), &world.seen).unwrap();
    assert!(pending.unwrap().1.contains(&format!("such as {LAST}")));

    world.shop.spec.backup = edited;
    assert_eq!(world.next(None), Some(Phase::Loading));
    assert!(is_closed(&world.shop, &world.seen));
    assert_eq!(world.shop.restore.as_ref().unwrap().point, LAST);
    assert_eq!(world.work(true), ["restore"]);

    let second = world.id();
    let loaded = Report {
        loaded: second.clone(),
        ..Report::default()
    };
    world.tell(.., &loaded);
    assert_eq!(world.next(second.as_deref()), Some(Phase::Stopping));
    assert_eq!(
        world.work(true),
        [""; 0],
        "no point is made of databases that may disagree"
    );
    let (next, _) = advance(&world.shop, second.as_deref(), &Plan::default(), &world.seen).unwrap();
    assert_eq!((next.phase, next.last_point.as_deref()), (Phase::Switching, Some(LAST)));

    world.withdraw();
    world.next(None);
    assert!(is_closed(&world.shop, &world.seen), "it cannot be cancelled");
}

#[test]
fn a_shop_that_sells_stays_open_for_a_load_although_a_replaced_shard_lacks_an_earlier_restore() {
    let mut world = World::new();
    let mut report = Report {
        loaded: world.id(),
        live: Some("0123abcd".into()),
        ..Report::default()
    };
    world.tell(.., &report);
    report.live = None;
    world.tell(..1, &report);
    assert!(is_closed(&world.shop, &world.seen), "its services have never started");
    let services = serde_json::json!([{"metadata": {"labels": {names::COMPONENT: service::NAME}}}]);
    world.seen.deployments = Seen::Known(serde_json::from_value(services).unwrap());
    assert!(!is_closed(&world.shop, &world.seen));
    world.shop.has_sold = false;
    assert!(is_closed(&world.shop, &world.seen));
}

#[test]
fn a_recreated_shop_stays_open_for_a_load_although_a_database_was_added_after_its_last_restore() {
    let mut world = World::with("postgres: {analytics: {}}");
    world.shop.has_sold = false;
    let mut report = Report {
        loaded: world.id(),
        live: Some("0123abcd".into()),
        ..Report::default()
    };
    world.tell(.., &report);
    report.live = None;
    world.tell(2..3, &report);
    assert!(is_closed(&world.shop, &world.seen), "it is as old as the others");
    let mut databases = world.shop.datastores.databases.iter_mut();
    databases.find(|it| it.name == "analytics").unwrap().floor.addition = Some(Addition::InUse);
    assert!(!is_closed(&world.shop, &world.seen));
}

#[test]
fn a_stopped_shop_that_was_restored_waits_for_the_report_of_every_database() {
    let mut world = World::new();
    world.shop.restore = None;
    let stopped = serde_json::json!([{"metadata": {"labels": {names::COMPONENT: "gateway"}}, "spec": {"replicas": 0, "selector": {}, "template": {}}}]);
    world.seen.deployments = Seen::Known(serde_json::from_value(stopped).unwrap());
    let restored = Report {
        live: Some("0123abcd".into()),
        ..Report::default()
    };
    for (others, awaited) in [(Report::default(), None), (restored, Some("orders shard 0"))] {
        world.tell(.., &others);
        assert_eq!(awaited_database(&world.shop, &world.seen), None);
        let without_report = View::Postgres(postgres::View::healthy("demo-orders-0", 2, 0));
        datastores(&mut world.seen).insert("demo-orders-0".into(), Seen::Known(without_report));
        assert_eq!(awaited_database(&world.shop, &world.seen).as_deref(), awaited);
    }
}

#[test]
fn a_preview_shows_the_services_of_a_shop_with_backups() {
    let objects = crate::plan(&World::new().shop, &Observed::nothing()).unwrap().objects;
    let is_service = |it: &crate::Object| it.kind() == "Deployment" && it.component.0.starts_with(service::NAME);
    assert!(objects.iter().any(is_service));
}
