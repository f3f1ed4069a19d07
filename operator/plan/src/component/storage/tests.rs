//! What runs for an object store, when keys and buckets are made, and that an external one runs nothing.

use super::{Keys, NAME, Server, Settings, Storage, Store, Task};
use crate::accepted::AcceptedSpec;
use crate::component;
use crate::contract::{Component, ComponentPlan};
use crate::datastore::{DatastoreTask, Target, View};
use crate::fixtures::{datastores, deployment, empty_world, inputs, pod, settled, shop_of};
use crate::health::State;
use crate::observed::{Observed, Seen, TaskOutcome};
use crate::shop::ValidatedShop;
use crate::validate::validate;
use crate::validation::ImmutableShape;
use crate::{Object, check};

const OWN: &str = "storage: {buckets: [images]}";
const EXTERNAL: &str = "storage: {buckets: [acme-images], external: {endpoint: 'https://s3.example.com', region: \
                        eu-central-1, secretRef: {name: s3}}}";

fn settings(shop: &ValidatedShop) -> Settings {
    shop.datastores.storage.clone().expect("the spec has a section for it")
}

fn planned(shop: &ValidatedShop, seen: &Observed) -> ComponentPlan {
    Storage(settings(shop)).plan(shop, seen).expect("it can be planned")
}

fn health(shop: &ValidatedShop, seen: &Observed) -> (State, String) {
    let health = Storage(settings(shop)).health(shop, seen);
    (health.state, health.message)
}

fn store(plan: &ComponentPlan) -> &Store {
    match &plan.tasks[..] {
        [crate::Task::Datastore(DatastoreTask::Storage(Task::EnsureBuckets(store)))] => store,
        other => panic!("one task on buckets is planned, not {other:?}"),
    }
}

/// The server is ready and every bucket opens.
fn running(shop: &ValidatedShop) -> Observed {
    let mut seen = settled(shop, empty_world());
    let mut server = pod(&shop.name, NAME, NAME, "demo-storage-0");
    let labels = server.metadata.labels.get_or_insert_default();
    labels.insert(crate::names::TLS_LABEL.into(), "true".into());
    seen.pods = Seen::Known(vec![server]);
    seen
}

fn done(shop: &ValidatedShop, seen: &mut Observed, result: Result<(), &str>) {
    let task = super::tasks::task(shop, &settings(shop)).expect("the operator has credentials");
    let outcome = TaskOutcome {
        succeeded: result.is_ok(),
        message: result.err().unwrap_or_default().into(),
        digest: task.digest(),
    };
    seen.done.insert(task.key(), outcome);
}

fn of_kind<'a>(plan: &'a ComponentPlan, kind: &str) -> Option<&'a Object> {
    plan.objects.iter().find(|object| object.kind() == kind)
}

#[test]
fn a_shop_has_none_unless_it_asks_for_one() {
    let shop = shop_of("{}");
    assert_eq!(shop.datastores.storage, None);
    let components = component::all(&shop);
    assert!(components.iter().all(|component| component.id() != NAME.into()));
}

#[test]
fn one_more_bucket_is_one_more_key_and_restarts_nothing() {
    let (one, two) = (shop_of(OWN), shop_of("storage: {buckets: [images, backups]}"));
    let mut seen = running(&one);
    done(&one, &mut seen, Ok(()));
    let (before, after) = (planned(&one, &seen), planned(&two, &seen));
    assert!(before.tasks.is_empty(), "{:?}", before.tasks);
    assert_eq!(of_kind(&before, "StatefulSet"), of_kind(&after, "StatefulSet"));
    assert_eq!(store(&after).buckets, ["backups", "images"]);
    let keys = store(&after).secrets().into_iter().map(|secret| secret.key);
    assert_eq!(
        keys.collect::<Vec<_>>(),
        ["backups.secret-key", "images.secret-key", "shop_root.secret-key"]
    );
    let plan = crate::plan(&two, &seen).expect("it can be planned");
    assert_eq!(check(&plan, &seen), Ok(()), "each of them is generated");
}

#[test]
fn buckets_wait_for_the_server_and_a_lost_one_is_made_again() {
    let shop = shop_of(OWN);
    let plan = planned(&shop, &empty_world());
    assert!(plan.tasks.is_empty());
    assert!(plan.waiting[0].reason.contains("not ready"), "{:?}", plan.waiting);

    let mut seen = running(&shop);
    done(&shop, &mut seen, Ok(()));
    assert_eq!(health(&shop, &seen), (State::Ready, String::new()));
    match datastores(&mut seen).get_mut("demo-storage") {
        Some(Seen::Known(View::Storage(view))) => view.missing.push("images".into()),
        other => panic!("the fixture shows the store: {other:?}"),
    }
    assert_eq!(
        store(&planned(&shop, &seen)).endpoint,
        "https://demo-storage.default.svc:7070"
    );
    let (state, message) = health(&shop, &seen);
    assert_eq!(state, State::Progressing);
    assert!(message.contains("bucket images"), "{message}");
    done(&shop, &mut seen, Err("no space left"));
    let failed = (State::Unavailable, "storage: no space left".to_owned());
    assert_eq!(health(&shop, &seen), failed);
}

#[test]
fn the_server_is_asked_for_the_buckets_of_the_accepted_spec() {
    let mut seen = running(&shop_of(OWN));
    assert!(component::targets("demo", &seen).is_empty());
    seen.accepted_spec = Seen::Known(AcceptedSpec {
        shop: String::new(),
        spec: deployment(OWN).spec,
        release: None,
        floors: Default::default(),
    });
    let targets = component::targets("demo", &seen);
    let Some(Target::Storage(store)) = targets.get("demo-storage") else {
        panic!("it is asked: {targets:?}")
    };
    assert_eq!(
        (store.endpoint.as_str(), &store.buckets[..]),
        ("https://10.0.0.1:7070", &["images".to_owned()][..])
    );
}

#[test]
fn an_external_store_runs_nothing_and_is_opened_with_the_users_secret() {
    let shop = shop_of(EXTERNAL);
    let mut seen = empty_world();
    let plan = planned(&shop, &seen);
    assert!(plan.objects.is_empty() && plan.rollouts.is_empty());
    let wanted = Keys::External { secret: "s3".into() };
    assert_eq!(
        (&store(&plan).keys, store(&plan).region.as_str()),
        (&wanted, "eu-central-1")
    );
    let whole = crate::plan(&shop, &seen).expect("it can be planned");
    assert_eq!(check(&whole, &seen), Ok(()), "the Secret is its owner's business");

    assert_eq!(health(&shop, &seen).0, State::Progressing);
    done(&shop, &mut seen, Ok(()));
    assert_eq!(health(&shop, &seen), (State::Ready, String::new()));
    assert!(planned(&shop, &seen).tasks.is_empty());
}

#[test]
fn a_bucket_has_a_name_that_every_store_accepts() {
    let of = |name: &str| {
        let shop = deployment(&format!("storage: {{buckets: ['{name}']}}"));
        validate(&shop, &inputs(), &ImmutableShape::default())
    };
    for name in ["ab", "Images", "-images", "images-", "shop_root", "my.images"] {
        let found = of(name).expect_err(name);
        assert_eq!(found[0].field, "spec.storage.buckets", "{name}");
    }
    let shop = of("images-2").expect("it is a good name");
    assert!(matches!(settings(&shop).server, Server::Own { .. }));
}
