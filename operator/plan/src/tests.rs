//! The whole plan with all its components: what it consists of, and what holds whatever was seen.

mod clusters;
mod migration;
mod stores;
mod zones;

use crate::capacity::Part;
use crate::component::postgres::shards::even_map;
use crate::fixtures::{self, datastores, empty_world, settled, shop, tiny_shop, unknown_world, without_image};
use crate::object::{Held, Plan};
use crate::observed::{Observed, Seen};
use crate::shop::{Bytes, ValidatedShop};
use crate::task::Task;
use crate::validate::validate;
use crate::validation::ImmutableShape;
use crate::{check, names, plan, pod};
use k8s_openapi::api::apps::v1::{Deployment, StatefulSet};
use k8s_openapi::api::core::v1::Pod;
use proptest::prelude::*;
use serde_json::{Value, json};
use std::collections::BTreeSet;

fn planned(shop: &ValidatedShop, seen: &Observed) -> Plan {
    let plan = plan(shop, seen).expect("every valid shop can be planned");
    check(&plan, seen).unwrap_or_else(|findings| panic!("{findings:?}"));
    plan
}

/// Nothing is held back in a world of which nothing is known but that no shard map is published.
fn everything(shop: &ValidatedShop) -> Plan {
    planned(
        shop,
        &Observed {
            shard_map: Seen::Absent,
            ..unknown_world()
        },
    )
}

/// The world after a plan was applied: every workload exists, every pod was made from its template and is ready.
fn applied(shop: &ValidatedShop, plan: &Plan) -> Observed {
    let of_kind = |kind: &'static str| {
        plan.objects
            .iter()
            .filter(move |object| object.kind() == kind)
            .filter_map(|object| object.applied().cloned())
    };
    let read = |value: Value| serde_json::from_value(value).expect("the plan holds objects Kubernetes knows");
    let sets: Vec<StatefulSet> = of_kind("StatefulSet").map(read).collect();
    let deployments: Vec<Deployment> = of_kind("Deployment")
        .map(|value| serde_json::from_value(value).expect("a Deployment"))
        .collect();
    let pods = of_kind("StatefulSet").flat_map(|set| pods_of(&set)).collect();
    let seen = Observed {
        stateful_sets: Seen::Known(sets),
        deployments: Seen::Known(deployments),
        pods: Seen::Known(pods),
        shard_map: Seen::Known(even_map(shop)),
        ..empty_world()
    };
    settled(shop, seen)
}

fn pods_of(set: &Value) -> Vec<Pod> {
    let name = set["metadata"]["name"].as_str().expect("a name");
    let pod = |ordinal| {
        let mut pod = fixtures::pod("demo", "", "", &names::pod(name, ordinal));
        pod.metadata.labels =
            serde_json::from_value(set["spec"]["template"]["metadata"]["labels"].clone()).expect("labels");
        pod.metadata.annotations =
            serde_json::from_value(set["spec"]["template"]["metadata"]["annotations"].clone()).expect("annotations");
        pod
    };
    (0..u32::try_from(set["spec"]["replicas"].as_u64().expect("replicas")).expect("few"))
        .map(pod)
        .collect()
}

fn disturbing(plan: &Plan) -> Vec<String> {
    plan.tasks
        .iter()
        .filter(|task| task.disruption().is_some())
        .map(Task::key)
        .collect()
}

/// One line per object: what a reader checks a new component against.
fn listing(plan: &Plan) -> String {
    let line = |object: &crate::Object| {
        let replicas = object.applied().and_then(|body| body["spec"]["replicas"].as_u64());
        let replicas = replicas.map_or(String::new(), |replicas| format!(" ×{replicas}"));
        format!(
            "{:?} {} {}{replicas}  ({})",
            object.wave,
            object.kind(),
            object.name(),
            object.component
        )
    };
    plan.objects.iter().map(line).collect::<Vec<_>>().join("\n")
}

#[test]
fn what_a_small_shop_consists_of() {
    let shop = shop();
    let first = everything(&shop);
    insta::assert_snapshot!(listing(&first));
}

#[test]
fn what_a_tiny_shop_consists_of() {
    insta::assert_snapshot!(listing(&everything(&tiny_shop())));
}

/// The lines that a spec adds to the listing of a small shop. It must take none away.
fn added_by(spec: &str) -> String {
    let without = listing(&everything(&shop()));
    let with = listing(&everything(&fixtures::shop_of(spec)));
    assert!(without.lines().all(|line| with.lines().any(|it| it == line)));
    let added = with.lines().filter(|line| without.lines().all(|it| it != *line));
    Vec::from_iter(added).join("\n")
}

#[test]
fn what_the_stock_database_adds_to_a_small_shop() {
    insta::assert_snapshot!(added_by("postgres: {inventory: {}}"));
}

#[test]
fn what_content_and_analytics_add_to_a_small_shop() {
    insta::assert_snapshot!(added_by("postgres: {content: {}, analytics: {}}"));
}

#[test]
fn services_wait_for_their_datastores_at_first() {
    let plan = planned(&shop(), &empty_world());
    assert!(
        plan.objects
            .iter()
            .all(|object| object.kind() != "Deployment" || !object.component.0.starts_with("service/"))
    );
    assert!(
        plan.waiting
            .iter()
            .any(|waiting| waiting.reason.starts_with("waits for ")),
        "{:?}",
        plan.waiting
    );
    assert!(
        plan.objects
            .iter()
            .any(|object| object.name() == "demo-orders-0" && object.kind() == "StatefulSet")
    );
}

#[test]
fn a_lost_datastore_takes_no_running_service_away() {
    let shop = shop();
    let all = everything(&shop);
    let mut seen = applied(&shop, &all);
    datastores(&mut seen).remove("demo-orders-0");
    datastores(&mut seen).insert("demo-redis".into(), Seen::Unknown("no answer".into()));
    let later = planned(&shop, &seen);
    let names = |plan: &Plan| {
        plan.objects
            .iter()
            .map(|object| object.name().to_owned())
            .collect::<BTreeSet<_>>()
    };
    assert_eq!(names(&later), names(&all));
}

#[test]
fn what_cannot_be_read_is_kept() {
    let shop = shop();
    let seen = Observed {
        shard_map: Seen::Unknown("no answer".into()),
        ..applied(&shop, &everything(&shop))
    };
    let plan = planned(&shop, &seen);
    assert!(
        plan.objects
            .iter()
            .all(|object| object.name() != names::shard_map("demo"))
    );
    assert!(plan.keep.contains(&"shop".into()), "the published map would be pruned");
}

#[test]
fn the_plan_of_a_plans_result_restarts_nothing() {
    for shop in [shop(), tiny_shop()] {
        let seen = applied(&shop, &everything(&shop));
        assert!(disturbing(&planned(&shop, &seen)).is_empty());
    }
}

/// So that a pod that restarts before comes back as it was.
#[test]
fn a_new_template_waits_for_its_turn_and_with_it_the_files_it_reads() {
    let seen = applied(&shop(), &everything(&shop()));
    assert_eq!(planned(&shop(), &seen).held, []);
    let edited = fixtures::shop_of("redis: {image: 'registry.example/redis:2'}");
    let told = |held: &Held| format!("{} {}{}", held.kind, held.name, held.field);
    let held: Vec<String> = planned(&edited, &seen).held.iter().map(told).collect();
    let wanted = ["StatefulSet demo-redis/spec/template", "ConfigMap demo-redis/data"];
    assert_eq!(held, wanted);
}

#[test]
fn while_an_upgrade_waits_every_pod_template_stays_and_nothing_is_pruned() {
    let seen = applied(&shop(), &everything(&shop()));
    let mut newer = fixtures::shop_of("{redis: {image: 'redis:2'}, gateway: {image: 'envoy:2'}}");
    newer.release.upgrade_blocker = Some("another shop comes first".into());
    let plan = planned(&newer, &seen);
    let held: Vec<String> = plan
        .held
        .iter()
        .map(|held| format!("{} {}", held.kind, held.name))
        .collect();
    let wanted = [
        "StatefulSet demo-redis",
        "ConfigMap demo-redis",
        "Deployment demo-gateway",
        "ConfigMap demo-gateway",
    ];
    assert_eq!(held, wanted);
    assert!(plan.keep.contains(&"gateway".into()) && disturbing(&plan).is_empty());
    let mut seen = seen;
    if let Seen::Known(pods) = &mut seen.pods {
        pods.push(without_image(fixtures::pod(
            "demo",
            "gateway",
            "gateway",
            "demo-gateway-x",
        )));
    }
    let held = planned(&newer, &seen).held;
    assert!(held.iter().all(|held| held.name == "demo-redis"), "its image is gone");
}

#[test]
fn while_an_upgrade_waits_a_running_gateway_gets_no_configuration_of_the_new_release() {
    let (mut waiting, seen) = (shop(), applied(&shop(), &everything(&shop())));
    waiting.release.upgrade_blocker = Some("another shop comes first".into());
    let held = planned(&waiting, &seen).held;
    let held = Vec::from_iter(held.iter().map(|held| (held.kind.as_str(), held.name.as_str())));
    assert_eq!(held, [("ConfigMap", "demo-gateway")]);
}

#[test]
fn a_newer_operator_version_alone_restarts_nothing() {
    let shop = shop();
    let seen = applied(&shop, &everything(&shop));
    let mut later = shop.clone();
    later.generation += 1;
    assert!(disturbing(&planned(&later, &seen)).is_empty());
}

fn workloads(plan: &Plan) -> impl Iterator<Item = &Value> {
    let objects = plan.objects.iter().filter_map(crate::Object::applied);
    objects.filter(|body| matches!(body["kind"].as_str(), Some("StatefulSet" | "Deployment")))
}

/// In thousandths of a core, and in bytes.
fn requested(shop: &ValidatedShop) -> (u64, Bytes) {
    let parts = everything(shop).capacity.parts;
    let sum = |of: fn(&Part) -> u64| parts.iter().map(|part| u64::from(part.pods) * of(part)).sum();
    (sum(|part| part.millicores), Bytes(sum(|part| part.memory_bytes)))
}

/// Two cores with 8 GiB have room for the demo of `./shop up` and a few tiny shops beside it.
#[test]
fn a_small_shop_requests_what_it_needs_unless_it_is_only_tried_out() {
    let (cpu, memory) = requested(&shop());
    assert!((5000..5500).contains(&cpu), "{cpu} m of CPU requested");
    assert!((13 << 30..14 << 30).contains(&memory.0), "{memory} requested");
    let (cpu, memory) = requested(&fixtures::shop_of("overcommit: true"));
    assert!(cpu <= 1130, "{cpu} m of CPU requested");
    assert!(memory.0 < 7 << 29, "{memory} requested");
}

#[test]
fn every_service_carries_what_the_shop_and_its_section_say() {
    let spec = "{serviceLabels: {team: shop}, serviceAnnotations: {owner: me}, redis: {serviceLabels: {team: cache}}}";
    let plan = everything(&fixtures::shop_of(spec));
    let mut teams = BTreeSet::new();
    for service in plan.objects.iter().filter(|object| object.kind() == "Service") {
        let meta = &service.applied().expect("a whole object")["metadata"];
        assert_eq!(meta["annotations"]["owner"], "me", "{}", service.name());
        teams.insert((service.component.0 == "redis", meta["labels"]["team"].as_str()));
    }
    assert_eq!(teams, [(false, Some("shop")), (true, Some("cache"))].into());
}

/// What an order passes has two pods or more on different nodes, and never loses two at once to a drain. The others are
/// started elsewhere when their node is lost, and nobody waits for them.
#[test]
fn from_small_on_no_order_depends_on_one_pod() {
    let single = [
        "demo-payment",
        "demo-product-work",
        "demo-recommendation",
        "demo-recommendation-work",
        "demo-reconciliation",
        "demo-reconciliation-work",
        "demo-user-work",
    ];
    for users in ["100k", "1M", "10M", "100M"] {
        let plan = everything(&fixtures::shop_of(&format!("audience: {{dailyActiveUsers: {users}}}")));
        for workload in workloads(&plan) {
            let name = workload["metadata"]["name"].as_str().expect("a name");
            let autoscaled = plan
                .autoscaling
                .iter()
                .find(|it| it.status.name == name["demo-".len()..]);
            let least = autoscaled.map(|it| it.status.min_replicas.into());
            let pods = least.or(workload["spec"]["replicas"].as_u64()).expect("replicas");
            let budget = |object: &crate::Object| (object.kind(), object.name()) == ("PodDisruptionBudget", name);
            assert!(single.contains(&name) || pods > 1, "{users}: {name} is alone");
            assert!(
                pods == 1 || plan.objects.iter().any(budget),
                "{users}: {name} has no budget"
            );
        }
    }
}

/// Else one standby more or less would restart the primary.
#[test]
fn another_number_of_instances_changes_no_template() {
    let templates = |replicas: u16| {
        let each = format!("{{replicas: {replicas}}}");
        let plan = everything(&fixtures::shop_of(&format!(
            "{{postgres: {{catalog: {each}, orders: {each}, payments: {each}}}, redis: {each}}}"
        )));
        let sets = workloads(&plan).filter(|body| body["kind"] == "StatefulSet");
        let digest =
            |set: &Value| set["spec"]["template"]["metadata"]["annotations"][names::TEMPLATE_ANNOTATION].clone();
        sets.map(digest).collect::<Vec<_>>()
    };
    assert_eq!(templates(0), templates(1));
}

#[test]
fn objects_are_what_kubernetes_knows() {
    for object in everything(&shop()).objects.iter().filter_map(crate::Object::applied) {
        assert!(
            object["apiVersion"].is_string() && object["metadata"]["namespace"] == "default",
            "{object}"
        );
        assert_eq!(
            object["metadata"]["ownerReferences"][0]["controller"],
            json!(true),
            "{}",
            object["metadata"]["name"]
        );
    }
}

/// What may have become of one pod.
#[derive(Clone, Copy, Debug)]
enum Fate {
    Well,
    Outdated,
    Broken,
    BrokenAndOutdated,
    Gone,
}

fn fate() -> impl Strategy<Value = Fate> {
    prop_oneof![
        4 => Just(Fate::Well),
        4 => Just(Fate::Outdated),
        1 => Just(Fate::Broken),
        1 => Just(Fate::BrokenAndOutdated),
        1 => Just(Fate::Gone),
    ]
}

fn meet(mut pod: Pod, fate: Fate) -> Option<Pod> {
    if matches!(fate, Fate::Outdated | Fate::BrokenAndOutdated) {
        pod.metadata.annotations = None;
    }
    match fate {
        Fate::Well | Fate::Outdated => Some(pod),
        Fate::Broken | Fate::BrokenAndOutdated => Some(without_image(pod)),
        Fate::Gone => None,
    }
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(64) })]

    /// Names stay unique and nothing rests on the unknown (both in `check`); one step at a time in a component; a pod that
    /// serves is restarted only while every other pod of its component does.
    #[test]
    fn whatever_happened_to_the_pods(fates in prop::collection::vec(fate(), 24), blind in any::<[bool; 4]>()) {
        let shop = shop();
        let mut seen = applied(&shop, &everything(&shop));
        let pods: Vec<Pod> = seen.pods.known().cloned().unwrap_or_default();
        let met: Vec<Pod> = pods.into_iter().zip(fates.into_iter().cycle()).filter_map(|(pod, fate)| meet(pod, fate)).collect();
        seen.pods = if blind[0] { Seen::Unknown("blind".into()) } else { Seen::Known(met.clone()) };
        let hidden = |set: &str| match set {
            "demo-redis" => blind[1],
            "demo-rabbitmq" => blind[2],
            _ => blind[3],
        };
        let hidden = datastores(&mut seen).iter_mut().filter(|(set, _)| hidden(set));
        hidden.for_each(|(_, view)| *view = Seen::Unknown("blind".into()));

        let plan = planned(&shop, &seen);
        prop_assert!(!blind[0] || disturbing(&plan).is_empty());
        let component = |pod: &Pod| pod.metadata.labels.as_ref().and_then(|all| all.get(names::COMPONENT).cloned());
        for task in &plan.tasks {
            let Task::RestartPod { pod: name, .. } = task else { continue };
            let restarted = met.iter().find(|candidate| pod::name(candidate) == name).expect("it exists");
            let set = name.rsplit_once('-').map(|(set, _)| format!("{set}-")).expect("an ordinal");
            let mut others = met.iter().filter(|other| pod::name(other).starts_with(&set));
            prop_assert!(!pod::is_ready(restarted) || others.all(pod::is_ready), "{name} is restarted while another is away");
        }
        let failovers = plan.tasks.iter().filter(|task| task.key().starts_with("redis_failover")).count();
        prop_assert!(failovers <= 1);
        let restarts = plan.tasks.iter().filter(|task| matches!(task, Task::RestartPod { .. })).count();
        let components = met.iter().filter_map(component).collect::<BTreeSet<_>>().len() + 2;
        prop_assert!(restarts <= components, "{restarts} restarts at once in {components} components");
    }
}

/// Volumes as the StatefulSets of a plan ask for them: they stay when everything else is lost.
fn with_claims(plan: &Plan, mut seen: Observed) -> Observed {
    let sets = plan.objects.iter().filter(|object| object.kind() == "StatefulSet");
    let claims = sets.filter_map(crate::Object::applied).flat_map(|set| {
        let template = set["spec"]["volumeClaimTemplates"][0].clone();
        let set = set["metadata"]["name"].as_str().expect("a name").to_owned();
        [0, 1].map(|ordinal| {
            let mut claim = template.clone();
            claim["metadata"]["name"] = json!(format!("data-{}", names::pod(&set, ordinal)));
            serde_json::from_value(claim).expect("a claim")
        })
    });
    seen.claims = Seen::Known(claims.collect());
    seen
}

#[test]
fn a_lost_stateful_set_is_made_again_as_it_was() {
    let shop = shop();
    let all = everything(&shop);
    let larger = fixtures::deployment("audience: {dailyActiveUsers: 10M}");
    for lost in ["demo-orders-1", "demo-orders-0", "demo-redis", "demo-rabbitmq"] {
        let mut seen = with_claims(&all, applied(&shop, &all));
        if let Seen::Known(sets) = &mut seen.stateful_sets {
            sets.retain(|set| set.metadata.name.as_deref() != Some(lost));
        }
        let shape_before = ImmutableShape::of(&seen).expect("all is known");
        let again = validate(&larger, &fixtures::inputs(), &shape_before).expect("it is valid");
        let shape = |shop: &ValidatedShop| {
            let (databases, redis, rabbitmq) = (
                &shop.datastores.databases,
                &shop.datastores.redis,
                &shop.datastores.rabbitmq,
            );
            let storage = databases.iter().map(|database| database.storage.size);
            let volumes: Vec<_> = storage.chain([redis.storage.size, rabbitmq.storage.size]).collect();
            (shop.orders().shards, redis.shards, rabbitmq.nodes, volumes)
        };
        assert_eq!(shape(&again), shape(&shop), "{lost} is lost");
        let map = |plan: &Plan| {
            plan.objects
                .iter()
                .find(|object| object.name() == "demo-shard-map")
                .cloned()
        };
        assert_eq!(map(&planned(&again, &seen)), map(&all), "{lost} is lost");
    }
}

/// The API server refuses a change of the claims, and a set that only lost its labels is still there.
#[test]
fn a_running_set_keeps_the_claims_it_was_made_with() {
    let shop = shop();
    let mut seen = applied(&shop, &everything(&shop));
    let Seen::Known(sets) = &mut seen.stateful_sets else {
        panic!("the world knows its sets")
    };
    for set in sets {
        let claims = set
            .spec
            .as_mut()
            .and_then(|spec| spec.volume_claim_templates.as_mut())
            .expect("claims");
        claims[0].metadata.annotations = None;
    }
    let notes = |seen: &Observed| {
        let plan = planned(&shop, seen);
        let mut sets = plan.objects.iter().filter(|object| object.kind() == "StatefulSet");
        let redis = sets.find(|object| object.name() == "demo-redis");
        let body = redis.and_then(crate::Object::applied).expect("the set");
        body["spec"]["volumeClaimTemplates"][0]["metadata"]["annotations"].clone()
    };
    let new = notes(&empty_world());
    assert_eq!(new[names::SHARDS_ANNOTATION], "3");
    assert_eq!(new["argocd.argoproj.io/sync-options"], "Prune=false,Delete=false");
    assert_eq!(notes(&seen), Value::Null);
    let claim = json!({"metadata": {"name": "data-demo-redis-0"}});
    seen.claims = Seen::Known(vec![serde_json::from_value(claim).expect("a claim")]);
    seen.stateful_sets = Seen::Known(vec![]);
    assert_eq!(notes(&seen), Value::Null);
}

/// Kubernetes would try to create its pods, fail, and try again ever later.
#[test]
fn a_shop_made_again_waits_for_the_pods_of_the_deleted_one() {
    let shop = shop();
    let former = |ordinal: u32, controller: Option<&str>| {
        let mut pod = fixtures::pod("demo", "postgres", "orders-0", &format!("demo-orders-0-{ordinal}"));
        let owner =
            |kind| json!([{"apiVersion": "apps/v1", "kind": kind, "name": "x", "uid": "old", "controller": true}]);
        pod.metadata.owner_references = controller.map(|kind| serde_json::from_value(owner(kind)).expect("an owner"));
        pod
    };
    let plan_with = |pods: Vec<Pod>| {
        let mut seen = empty_world();
        seen.pods = Seen::Known(pods);
        planned(&shop, &seen)
    };
    let has = |plan: &Plan, name: &str| {
        plan.objects
            .iter()
            .any(|object| object.name() == name && object.kind() == "StatefulSet")
    };
    let waits = plan_with((0..2).map(|ordinal| former(ordinal, Some("StatefulSet"))).collect());
    assert!(!has(&waits, "demo-orders-0") && has(&waits, "demo-orders-1"));
    let orders = &waits.health[&"postgres/orders".into()];
    assert_eq!(orders.message, "waits until the old pod demo-orders-0-0 has terminated");
    assert!(waits.keep.contains(&"postgres/orders".into()));
    // The other one may be on a lost node.
    assert!(has(&plan_with(vec![former(1, Some("StatefulSet"))]), "demo-orders-0"));
    // Of a larger shop: nobody needs their names.
    let larger = (2..4).map(|ordinal| former(ordinal, Some("StatefulSet"))).collect();
    assert!(has(&plan_with(larger), "demo-orders-0"));
    let left_on_purpose = (0..2).map(|ordinal| former(ordinal, None)).collect();
    assert!(has(&plan_with(left_on_purpose), "demo-orders-0"));
}

#[test]
fn no_volume_goes_with_its_stateful_set() {
    let plan = everything(&shop());
    for set in plan.objects.iter().filter(|object| object.kind() == "StatefulSet") {
        let policy = &set.applied().expect("a whole object")["spec"]["persistentVolumeClaimRetentionPolicy"];
        assert_eq!(policy["whenDeleted"], "Retain", "{}", set.name());
    }
}
