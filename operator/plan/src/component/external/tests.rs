use super::*;
use crate::accepted::AcceptedSpec;
use crate::decide::{self, Planned};
use crate::fixtures::{self, deployment, empty_world, inputs};
use crate::names::EXTERNAL_ANNOTATION;
use crate::object::Plan;
use crate::report::{Outcome, Running, report};
use serde_json::{Value, from_value, json};
use shop_api::condition::{RECOVERABLE, STALLED};
use shop_contract::shard_map::{FILE, ShardMap};

const DATABASES: [&str; 3] = ["catalog", "orders", "payments"];

fn spec() -> Value {
    let at = |endpoint: &str| json!({"endpoint": endpoint, "secretRef": {"name": "login"}});
    let many = |endpoints: &[&str]| json!({"endpoints": endpoints, "secretRef": {"name": "login"}});
    let mut rabbitmq = at("mq:5671");
    rabbitmq["managementEndpoint"] = json!("mq:443");
    json!({
        "postgres": {"external": {"catalog": at("a:5432"), "orders": many(&["a:5432", "b:5432"]), "payments": at("a:5432")}},
        "redis": {"external": at("cache:6380")},
        "rabbitmq": {"external": rabbitmq},
        "kafka": {"external": many(&["k1:9096", "k2:9096"])},
        "opensearch": {"external": at("search:443")},
    })
}

fn edited(pointer: &str, value: Value) -> Value {
    let (mut spec, (parent, field)) = (spec(), pointer.rsplit_once('/').unwrap());
    spec.pointer_mut(parent).unwrap()[field] = value;
    spec
}

fn decided(spec: &Value, seen: &Observed) -> Result<Planned, String> {
    let valid = decide::validated(&deployment(&spec.to_string()), &inputs(), seen);
    let planned = valid.and_then(|it| decide::checked(decide::planned(it, seen)?, seen));
    planned.map_err(|refused| refused.to_string())
}

fn planned(spec: &Value, seen: &Observed) -> Plan {
    decided(spec, seen).unwrap().plan
}

/// The world after checks of this spec, which pass unless `change` says otherwise.
fn checked(spec: &Value, mut seen: Observed, change: impl Fn(&str, &mut View)) -> Observed {
    let mut views = if_healthy("default", "demo", &deployment(&spec.to_string()).spec, &seen);
    for (key, view) in &mut views {
        if let Seen::Known(datastore::View::External(view)) = view {
            change(key.trim_start_matches("demo-"), view);
        }
    }
    fixtures::datastores(&mut seen).extend(views);
    seen
}

fn bodies<'a>(plan: &'a Plan, kind: &'a str) -> impl Iterator<Item = &'a Value> {
    let objects = plan.objects.iter().filter(move |it| it.kind() == kind);
    objects.filter_map(|it| it.applied())
}

fn template(plan: &Plan, name: &str) -> Option<Value> {
    let found = bodies(plan, "Deployment").find(|it| it["metadata"]["name"] == name);
    Some(found?["spec"]["template"].clone())
}

fn map(plan: &Plan) -> Option<ShardMap> {
    let text = bodies(plan, "ConfigMap").find_map(|it| it["data"][FILE].as_str())?;
    ShardMap::parse(text).ok()
}

fn prepared(plan: &Plan) -> Vec<String> {
    let keys = plan.tasks.iter().map(crate::Task::key);
    Vec::from_iter(keys.filter_map(|it| Some(it.strip_prefix("prepare_external demo-")?.to_owned())))
}

/// A shop that runs with [`spec`].
fn running() -> Observed {
    let mut seen = checked(&spec(), empty_world(), |_, _| {});
    let plan = planned(&spec(), &seen);
    let deployments = bodies(&plan, "Deployment").map(|it| from_value(it.clone()).unwrap());
    seen.deployments = Seen::Known(deployments.collect());
    seen.shard_map = Seen::Known(map(&plan).unwrap());
    let shop = deployment(&spec().to_string());
    seen.accepted_spec = Seen::Known(AcceptedSpec {
        shop: shop.metadata.uid.unwrap(),
        spec: shop.spec,
        release: None,
        floors: Default::default(),
    });
    seen
}

fn condition(spec: &Value, seen: &Observed, kind: &str) -> String {
    let Planned { shop, plan } = decided(spec, seen).unwrap();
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
    let status = report(&deployment(&spec.to_string()), outcome, seen, inputs().now);
    let found = status.condition(kind).unwrap();
    format!("{} {}: {}", found.status, found.reason, found.message)
}

#[test]
fn a_shop_on_external_datastores_runs_none_of_its_own() {
    for seen in [Observed::nothing(), running()] {
        let plan = planned(&spec(), &seen);
        assert_eq!(bodies(&plan, "StatefulSet").count(), 0);
        let mut names = plan.objects.iter().map(|it| it.name());
        assert_eq!(names.find(|it| it.contains("pooler") || it.contains("postgres")), None);
        let hosts = map(&plan).unwrap().shards.into_iter().map(|it| it.pooler.host);
        assert_eq!(Vec::from_iter(hosts), ["a", "b"]);
        let product = template(&plan, "demo-product").unwrap().to_string();
        for expected in [
            "k1:9096,k2:9096",
            "https://search:443",
            "default.demo.",
            "/etc/shop/external/redis/ca.crt",
        ] {
            assert!(product.contains(expected), "{expected} in {product}");
        }
    }
    assert!(condition(&spec(), &running(), RECOVERABLE).starts_with("Unknown ExternalDatabases"));
}

#[test]
fn a_new_shop_claims_its_databases_together_and_starts_afterwards() {
    let empty = |name: &str, view: &mut View| view.missing.extend(DATABASES.contains(&name).then(|| "table".into()));
    let plan = planned(&spec(), &checked(&spec(), empty_world(), empty));
    assert_eq!(prepared(&plan), DATABASES);
    assert_eq!((map(&plan), template(&plan, "demo-product")), (None, None));

    // The unreachable one may hold the data of this shop's predecessor.
    let seen = checked(&spec(), empty_world(), |name, view| match name {
        "orders" => view.problems.push("no answer".into()),
        _ => empty(name, view),
    });
    assert_eq!(prepared(&planned(&spec(), &seen)), [""; 0]);

    // `inventory` does not use `orders`, but its tables would make that database look lost.
    let seen = checked(&spec(), empty_world(), |name, view| {
        view.missing.extend((name == "orders").then(|| "table".into()));
    });
    assert_eq!(template(&planned(&spec(), &seen), "demo-inventory"), None);
}

#[test]
fn an_empty_database_never_replaces_one_that_has_data() {
    let mistyped = edited("/postgres/external/orders/endpoints", json!(["a:5432", "c:5432"]));
    let lacks_table = |name: &str, view: &mut View| view.missing.extend((name == "orders").then(|| "table".into()));
    let recreated = checked(&mistyped, empty_world(), |name, view| {
        lacks_table(name, view);
        view.has_data = name == "catalog";
    });
    for seen in [checked(&mistyped, running(), lacks_table), recreated] {
        let plan = planned(&mistyped, &seen);
        assert_eq!((prepared(&plan), template(&plan, "demo-order")), (vec![], None));
        assert_eq!(map(&plan).as_ref(), seen.shard_map.known());
        assert!(plan.keep.contains(&"service/order".into()));
        let stalled = condition(&mistyped, &seen, STALLED);
        assert!(
            stalled.starts_with("True PreflightFailed") && stalled.contains("empty database"),
            "{stalled}"
        );
    }
}

#[test]
fn new_settings_reach_the_pods_only_after_their_own_check() {
    let moved = edited("/postgres/external/orders/endpoints", json!(["a:5432", "c:5432"]));
    let host = |plan: &Plan| map(plan).unwrap().shards[1].primary.host.clone();
    let plan = planned(&moved, &running());
    assert_eq!((host(&plan), template(&plan, "demo-order")), ("b".into(), None));
    let plan = planned(&moved, &checked(&moved, running(), |_, _| {}));
    assert_eq!(host(&plan), "c");
    assert!(template(&plan, "demo-order").is_some());
}

#[test]
fn a_changed_secret_replaces_the_pods_unless_it_is_wrong_and_an_outage_holds_up_nothing() {
    let world = |version: &str, problems: &[&str]| {
        checked(&spec(), running(), |name, view| {
            if name == "payments" {
                view.secret_version = Some(version.into());
                view.problems = problems.iter().map(ToString::to_string).collect();
            }
        })
    };
    let of = |seen: &Observed, name| template(&planned(&spec(), seen), name);
    let (before, changed, wrong, outage) = (
        running(),
        world("2", &[]),
        world("2", &["refused"]),
        world("", &["no answer"]),
    );
    assert!(of(&changed, "demo-payment").is_some_and(|it| Some(it) != of(&before, "demo-payment")));
    assert_eq!(of(&changed, "demo-order"), of(&before, "demo-order"));
    assert_eq!(of(&wrong, "demo-payment"), None);
    assert_eq!(
        condition(&spec(), &wrong, STALLED),
        "True PreflightFailed: postgres/payments: refused"
    );
    assert_eq!(of(&outage, "demo-payment"), of(&before, "demo-payment"));
    assert!(condition(&spec(), &outage, STALLED).starts_with("False"));
}

/// Whether `inventory` starts when a shop that was suspended with this spec resumes while the check of a datastore fails.
fn resumes(mut spec: Value, mut seen: Observed, failing: &str) -> bool {
    spec["suspend"] = json!(true);
    seen.datastores = empty_world().datastores;
    let plan = planned(&spec, &seen);
    let stopped = bodies(&plan, "Deployment").map(|it| from_value(it.clone()).unwrap());
    seen.deployments = Seen::Known(stopped.collect());
    spec["suspend"] = json!(false);
    let seen = checked(&spec, seen, |name, view| {
        view.problems.extend((name == failing).then(|| "no".into()))
    });
    template(&planned(&spec, &seen), "demo-inventory").is_some()
}

#[test]
fn a_suspended_shop_waits_only_for_the_checks_of_what_has_changed() {
    let moved = edited("/postgres/external/catalog/endpoint", json!("c:5432"));
    assert!(!resumes(moved.clone(), running(), "catalog"));
    assert!(resumes(moved, running(), "kafka"));
    assert!(!resumes(spec(), empty_world(), "kafka"));
}

#[test]
fn the_own_cache_stays_until_all_its_users_have_left_it() {
    let is_kept = |stamps: &[&str]| {
        let pod = |(name, stamp): (&str, &&str)| {
            let mut pod = fixtures::pod("demo", "service", name, name);
            pod.metadata.annotations = Some([(EXTERNAL_ANNOTATION.into(), stamp.to_string())].into());
            pod
        };
        let pods = ["product", "product-work", "order"].into_iter().zip(stamps).map(pod);
        let seen = Observed {
            pods: Seen::Known(pods.collect()),
            ..running()
        };
        planned(&spec(), &seen).keep.contains(&"redis".into())
    };
    assert!(is_kept(&[]) && is_kept(&["redis=a/1", "catalog=a/1"]));
    assert!(!is_kept(&["redis=a/1", "redis=a/1", "orders=a/1"]));
}

#[test]
fn a_restore_changes_the_keys_of_the_cache_without_a_new_template() {
    let mut shop = fixtures::shop_of(&spec().to_string());
    let of = |shop: &ValidatedShop| {
        let variables = client::environment(shop.datastores.external("redis").unwrap(), shop);
        (variables, client::cache_prefix(shop))
    };
    let before = of(&shop);
    shop.restored_at = Some(inputs().now);
    assert!(of(&shop).0 == before.0 && of(&shop).1 != before.1);
}

fn restore_from() -> Value {
    let store = json!({"endpoint": "https://s3.example", "secretRef": {"name": "store"}});
    json!({"store": store, "bucket": "backups", "path": "/old", "keySecretRef": {"name": "key"}, "point": "20270101T000000Z"})
}

#[test]
fn a_restored_shop_refuses_the_events_of_its_predecessor() {
    let spec = json!({"rabbitmq": spec()["rabbitmq"], "kafka": spec()["kafka"], "restoreFrom": restore_from()});
    let mut suspended = spec.clone();
    suspended["suspend"] = json!(true);
    let created = planned(&suspended, &empty_world());
    let stopped = Vec::from_iter(bodies(&created, "Deployment").map(|it| from_value(it.clone()).unwrap()));
    for (waiting, expected) in [(0, State::Ready), (1, State::Unavailable)] {
        let mut seen = checked(&spec, empty_world(), |_, view| {
            let backlog = crate::component::rabbitmq::Backlog { waiting, arriving: 0 };
            view.broker
                .get_or_insert_default()
                .backlogs
                .insert("work".into(), backlog);
            view.has_data = waiting > 0;
        });
        seen.deployments = Seen::Known(stopped.clone());
        let health = planned(&spec, &seen).health;
        assert_eq!(["rabbitmq", "kafka"].map(|it| health[&it.into()].state), [expected; 2]);
    }
}

#[test]
fn a_shop_that_was_restored_can_be_given_external_databases_without_a_panic() {
    let mut seen = running();
    if let Seen::Known(accepted) = &mut seen.accepted_spec {
        accepted.spec = deployment(&json!({"restoreFrom": restore_from()}).to_string()).spec;
    }
    assert!(decided(&spec(), &seen).is_ok());
}

#[test]
fn nothing_changes_while_the_templates_wait_for_an_upgrade() {
    let problems = |spec: Value| {
        let (shop, mut problems) = (fixtures::shop_of(&spec.to_string()), Default::default());
        check_edit(&shop, Some("a canary has failed"), &running(), &mut problems);
        problems.0.len()
    };
    let moved = edited("/postgres/external/payments/endpoint", json!("c:5432"));
    assert_eq!([spec(), moved].map(problems), [0, 1]);
}

#[test]
fn edits_that_would_strand_data_or_do_nothing_are_refused() {
    let backup = json!({"bucket": "backups", "keySecretRef": {"name": "key"}});
    for (pointer, value, words) in [
        ("/postgres/external", Value::Null, "cannot be removed"),
        ("/rabbitmq/external", Value::Null, "cannot be removed"),
        (
            "/rabbitmq/external/virtualHost",
            json!("other"),
            "only while the shop is suspended",
        ),
        (
            "/postgres/external/orders/endpoints",
            json!(["a:5432"]),
            "must list 2 shards",
        ),
        (
            "/postgres/external/orders/endpoints",
            json!(["a:5432", "A:5432"]),
            "is used twice",
        ),
        (
            "/postgres/external/payments/database",
            json!("catalog"),
            "is used twice",
        ),
        (
            "/redis/external/endpoint",
            json!("cache:99999"),
            "a port from 1 to 65535",
        ),
        (
            "/redis/external/endpoint",
            json!("$(SHOP_TOKEN_SEED):1"),
            "must be a DNS name",
        ),
        (
            "/postgres/orders",
            json!({"shards": 4}),
            "has no effect with spec.postgres.external",
        ),
        (
            "/kafka/retentionDays",
            json!(7),
            "has no effect with spec.kafka.external",
        ),
        ("/backup", backup, "the provider backs up"),
    ] {
        let refused = decided(&edited(pointer, value), &running()).err().unwrap_or_default();
        assert!(refused.contains(words), "{pointer}: {refused}");
    }
    for engine in ["postgres", "rabbitmq"] {
        let labels = crate::names::labels("demo", engine, engine);
        let claim = from_value(json!({"metadata": {"name": "data", "labels": labels}})).unwrap();
        let seen = Observed {
            claims: Seen::Known(vec![claim]),
            ..empty_world()
        };
        let refused = decided(&spec(), &seen).err().unwrap_or_default();
        assert!(
            refused.contains(&format!("spec.{engine}.external")) && refused.contains("left behind"),
            "{refused}"
        );
    }
}
