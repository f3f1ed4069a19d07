//! The databases `content` and `analytics`, and several additions at once.

use super::world::{NOTHING, World};
use super::{backed_up, refusing, restored, stanzas_of_a_point, variable};
use crate::datastore::workers::Transfer;
use crate::decide::Planned;
use crate::fixtures::{deployment, inputs};
use crate::report::explain::Sizing;
use crate::transfer::Subject;
use crate::{accepted, operation};
use shop_api::moves::{MoveStatus, Phase, Report};
use shop_api::transfer::TransferPhase;
use shop_contract::database::{ANALYTICS, CATALOG, CONTENT};
use shop_contract::shard_map::ShardMap;

const BOTH: &str = "postgres: {content: {shards: 2}, analytics: {}}";
const ALL: &str = "postgres: {inventory: {}, content: {shards: 2}, analytics: {}}";

/// The values of the variables of the transfers of the stock, the content and the analytics.
fn modes(world: &World) -> [String; 3] {
    Subject::WITH_OWN_DATABASE.map(|it| {
        let workers = [
            format!("demo-{}-work", it.terms().service),
            "demo-all-in-one".to_owned(),
        ];
        let found = workers
            .iter()
            .find_map(|name| variable(world, name, it.terms().variable));
        found.unwrap_or_default()
    })
}

#[test]
fn each_addition_advances_by_itself() {
    for audience in ["{}", "{dailyActiveUsers: 1k}"] {
        let spec = |postgres| backed_up(&format!("audience: {audience}\n{postgres}"));
        let mut world = World::running(&spec(""));
        (world.down, world.without_backup) = ("demo-content-1", "demo-inventory");
        world.settle(&spec(ALL));
        assert_eq!(modes(&world), ["", "", "start"]);
        assert!(stanzas_of_a_point(&world).ends_with(" analytics-0 payments-0 catalog-0"));
        assert!(!stanzas_of_a_point(&world).contains(CONTENT));
        let waiting = &world.status.content_transfer.as_ref().unwrap().message;
        assert_eq!(
            waiting,
            "the transfer of descriptions and history waits for the database content to start"
        );
        assert!(world.status.message.starts_with("serving"), "{}", world.status.message);

        world.workers.analytics_transfer = Some(Transfer::Copying(7));
        (world.down, world.without_backup) = (NOTHING, NOTHING);
        world.settle(&spec(ALL));
        assert_eq!(modes(&world), ["start"; 3]);
        assert!(
            stanzas_of_a_point(&world).ends_with("inventory-0 content-0 content-1 analytics-0 payments-0 catalog-0")
        );
        let operations = world
            .status
            .operations
            .iter()
            .filter(|it| it.kind.ends_with("Transfer"));
        assert_eq!(
            Vec::from_iter(operations.map(|it| format!("{} {}", it.kind, it.phase.as_ref().unwrap()))),
            [
                "StockTransfer Preparing",
                "ContentTransfer Preparing",
                "AnalyticsTransfer Copying"
            ]
        );
    }
}

#[test]
fn only_the_pods_of_the_two_services_are_replaced_and_reach_the_databases() {
    let mut world = World::running("{}");
    let before = world.templates();
    world.settle(BOTH);
    let now = world.templates();
    let changed = Vec::from_iter(before.keys().filter(|name| before[*name] != now[*name]).cloned());
    let users = ["product", "product-work", "recommendation", "recommendation-work"];
    assert_eq!(changed, users.map(|it| format!("demo-{it}")));
    for (database, service) in [(CONTENT, "product"), (ANALYTICS, "recommendation")] {
        let key = format!("{database}-password");
        assert!(
            world
                .plan
                .passwords
                .iter()
                .flat_map(|it| &it.keys)
                .any(|it| it.key == key)
        );
        assert!(now[&format!("demo-{service}")].contains(&key));
        let mut policies = world.plan.objects.iter().filter(|it| it.kind() == "NetworkPolicy");
        let policy = policies.find(|it| it.name() == format!("demo-{database}-0-pooler"));
        let admitted = format!(r#"["all-in-one","{service}","{service}-work"]"#);
        assert!(policy.unwrap().applied().unwrap().to_string().contains(&admitted));
    }
}

#[test]
fn analytics_does_not_start_empty_while_its_service_refuses_to_run_without_it() {
    let mut world = World::empty();
    world.seen.stateful_sets = World::running(&backed_up("")).seen.stateful_sets;
    let spec = backed_up("postgres: {analytics: {}}");
    (world.down, world.undone) = ("demo-recommendation", ANALYTICS);
    world.settle(&spec);
    let ready = world.status.condition(shop_api::condition::READY).unwrap();
    assert_eq!(ready.status, "True", "{}", ready.message);
    assert_eq!(world.backup_file(ANALYTICS)["guards_creation"], true);
    world.down = NOTHING;
    world.settle(&spec);
    assert!(world.backup_file(ANALYTICS)["guards_creation"].is_null());
}

#[test]
fn a_shop_is_restored_with_the_databases_of_the_point_and_gains_the_others() {
    let why = "the point has no database inventory, so the shop is restored without it first; the point needs \
               spec.postgres.content.shards: 3; the point has no database analytics, so the shop is restored without it first";
    let derived = ALL.replace("shards: 2", "");
    let mut world = refusing(&derived, why);
    world.reconcile(&restored(&derived)).unwrap();
    let stanzas = serde_json::json!([
        "catalog-0",
        "orders-0",
        "orders-1",
        "payments-0",
        "content-0",
        "content-1",
        "content-2"
    ]);
    assert_eq!(world.backup_file(CATALOG)["restore"]["stanzas"], stanzas);
    assert!(world.backup_file(ANALYTICS)["restore"].is_null());
    world.down = NOTHING;
    (0..2).for_each(|_| world.settle(&restored(&derived)));
    assert_eq!(modes(&world), ["start"; 3]);
}

#[test]
fn the_services_follow_a_move_of_either_database() {
    let mut world = World::running(BOTH);
    let moved = "postgres: {content: {shards: 3}, analytics: {revision: 1}}";
    world.workers.analytics_transfer = Some(Transfer::Completed);
    world.settle(moved);
    let pending = world.shop.database(CONTENT).pending.clone().unwrap();
    assert_eq!(pending.why, "it starts after the transfer of descriptions and history");
    world.workers.content_transfer = Some(Transfer::Completed);
    world.settle(moved);
    assert_eq!(
        world.status.content_transfer.as_ref().unwrap().phase,
        TransferPhase::Completed
    );
    for (database, id) in [(CONTENT, 2), (ANALYTICS, 1)] {
        let status = MoveStatus {
            phase: Phase::Switched,
            is_switched: true,
            ..MoveStatus::default()
        };
        world.seen.moves.get_mut(database).unwrap().report = Some(Report { id, map: None, status });
    }
    world.reconcile(moved).unwrap();
    let map = ShardMap::parse(&variable(&world, "demo-product", "SHOP_CONTENT_SHARDS").unwrap()).unwrap();
    assert_eq!(Vec::from_iter(map.shards.iter().map(|it| it.index)), [2, 3, 4]);
    assert_eq!(
        variable(&world, "demo-recommendation", "SHOP_ANALYTICS_HOST").unwrap(),
        "demo-analytics-1-pooler.default.svc"
    );
}

#[test]
fn a_database_is_not_moved_before_its_transfer_has_given_it_tables() {
    let mut world = World::running("{}");
    (0..3).for_each(|_| world.reconcile(BOTH).unwrap());
    assert_eq!(modes(&world)[2], "prepare");
    assert!(!world.status.analytics_transfer.as_ref().unwrap().has_begun());
    world.reconcile(&BOTH.replace("{}", "{revision: 1}")).unwrap();
    let pending = world.shop.database(ANALYTICS).pending.clone().unwrap();
    assert_eq!(pending.why, "it starts when the database is in use");
}

#[test]
fn what_cannot_work_is_refused_for_either_database() {
    let external = "{catalog: {endpoint: 'a:5432', database: a, secretRef: {name: a}}, \
                    orders: {endpoints: ['a:5432'], secretRef: {name: a}}, \
                    payments: {endpoint: 'a:5432', database: b, secretRef: {name: a}}}";
    for database in [CONTENT, ANALYTICS] {
        let section = format!("postgres: {{{database}: {{}}}}");
        assert_eq!(accepted::format(&deployment(&section).spec).unwrap().1, "6");
        let mut world = World::running("{}");
        let mut refusal = |spec: &str| world.reconcile(spec).err().map(|it| it.to_string()).unwrap_or_default();
        let service = |suffix| format!("{section}\nservices: {{{database}{suffix}: {{image: a, port: 8080}}}}");
        let found = refusal(&format!("postgres: {{{database}: {{}}, external: {external}}}"));
        assert!(found.contains("cannot be combined with"), "{found}");
        for suffix in ["-0", "-mover", "-pooler", "-database"] {
            assert!(
                refusal(&service(suffix)).contains("another component"),
                "{database}{suffix}"
            );
        }
        assert_eq!(refusal(&service("")), "");
        let found = refusal("{}");
        assert!(
            found.starts_with(&format!("spec.postgres.{database}")) && found.contains("cannot be removed"),
            "{found}"
        );
    }
}

#[test]
fn the_plan_announces_each_addition_and_warns_of_content_without_a_search_engine() {
    let mut world = World::running("{}");
    world.down = "demo";
    world.reconcile(BOTH).unwrap();
    let announced = Vec::from_iter(operation::transfer::added_database::announcements(&world.shop));
    assert!(announced[0].contains("content has started, the pods of product are replaced"));
    assert!(announced[1].contains("analytics has started, the pods of recommendation are replaced"));

    let warns = |spec: &str| {
        let World { shop, plan, .. } = World::running(spec);
        let doubts = Sizing::of(&deployment(spec), &inputs(), &Planned { shop, plan }).doubts;
        doubts.iter().any(|it| it.ends_with("add spec.opensearch"))
    };
    let with_engine = format!("{BOTH}\nkafka: {{}}\nopensearch: {{}}");
    assert_eq!([BOTH, &with_engine, "{}"].map(warns), [true, false, false]);
}
