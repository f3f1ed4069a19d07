mod recreation;
mod several;
mod world;

use crate::arbiter::{Operation, Stage};
use crate::datastore::workers::Transfer;
use crate::datastore::{DatastoreTask, View, postgres};
use crate::fixtures::{datastores, deployment, inputs, shop_of};
use crate::operation::backup;
use crate::operation::transfer::tests::template;
use crate::transfer::Subject;
use crate::validation::ImmutableShape;
use crate::{Seen, Task, accepted, validate};
use serde_json::{Value, from_value, json};
use shop_api::moves::{MoveStatus, Phase, Report};
use shop_api::transfer::TransferPhase;
use shop_contract::database::{CATALOG, INVENTORY};
use shop_contract::shard_map::{ShardMap, even_range};
use world::{NOTHING, World};

const STOCK: &str = "postgres: {inventory: {shards: 2}}";
const SERVERS: &str = "demo-inventory-0";
const REPOSITORY: &str =
    "bucket: copies, keySecretRef: {name: key}, store: {endpoint: 'https://s3.example.com', secretRef: {name: s3}}";

fn backed_up(spec: &str) -> String {
    format!("{spec}\nbackup: {{{REPOSITORY}}}")
}

fn restored(spec: &str) -> String {
    format!("{spec}\nrestoreFrom: {{{REPOSITORY}, path: /lost, point: 20270101T120000Z}}")
}

/// The value of a variable in a Deployment.
fn variable(world: &World, deployment: &str, name: &str) -> Option<String> {
    let template: Value = serde_json::from_str(world.templates().get(deployment)?).unwrap();
    let mut all = template["spec"]["containers"][0]["env"].as_array()?.iter();
    Some(all.find(|it| it["name"] == name)?["value"].as_str()?.to_owned())
}

fn mode(world: &World) -> Option<String> {
    variable(world, "demo-inventory", "SHOP_STOCK_TRANSFER")
}

fn message(world: &World) -> &str {
    &world.status.stock_transfer.as_ref().unwrap().message
}

fn stanzas_of_a_point(world: &World) -> String {
    let Task::Datastore(DatastoreTask::Postgres(postgres::Task::MakeRestorePoint { primaries, .. })) =
        backup::task(&world.shop)
    else {
        panic!("it is a restore point");
    };
    Vec::from_iter(primaries.into_iter().map(|it| it.stanza)).join(" ")
}

#[test]
fn the_edit_replaces_only_the_pods_that_use_the_stock_and_only_when_the_database_is_up() {
    let large = "audience: {dailyActiveUsers: 10M, ordersPerDay: 5M, products: 500M}\nobservability: {mode: embedded}";
    let mut world = World::running(&backed_up(large));
    let (before, edited) = (world.templates(), backed_up(&format!("{large}\n{STOCK}")));
    let changed = |world: &World| {
        let now = world.templates();
        Vec::from_iter(before.keys().filter(|name| before[*name] != now[*name]).cloned())
    };
    for (down, undone, without_backup, awaited) in [
        (SERVERS, "demo-inventory-1", SERVERS, "the database inventory to start"),
        (
            "demo-inventory-1-pooler",
            "demo-inventory-1",
            SERVERS,
            "the database inventory to start",
        ),
        (NOTHING, "demo-inventory-1", NOTHING, "the database inventory to start"),
        (NOTHING, NOTHING, SERVERS, "a backup of inventory-0"),
    ] {
        (world.down, world.undone, world.without_backup) = (down, undone, without_backup);
        world.settle(&edited);
        assert_eq!(changed(&world), [""; 0]);
        assert_eq!(
            message(&world),
            format!("the transfer of the stock waits for {awaited}")
        );
        assert!(world.status.message.starts_with("serving"), "{}", world.status.message);
    }
    world.without_backup = NOTHING;
    let modes = [(); 4].map(|()| world.reconcile(&edited).map(|()| mode(&world)).unwrap());
    assert_eq!(
        modes.each_ref().map(Option::as_deref),
        [None, Some("prepare"), Some("prepare"), Some("start")]
    );
    let users = ["inventory", "inventory-work", "reconciliation", "reconciliation-work"];
    assert_eq!(changed(&world), users.map(|it| format!("demo-{it}")));

    world.down = SERVERS;
    world.settle(&edited);
    assert_eq!(mode(&world).unwrap(), "start", "an outage takes nothing back");
    world.workers.stock_transfer = Some(Transfer::Completed);
    world.settle(&edited);
    assert!(changed(&world).contains(&"demo-catalog-0".to_owned()));
    assert_eq!(
        world.status.operations.iter().find(|it| it.kind == "StockTransfer"),
        None
    );
}

#[test]
fn an_added_database_may_start_empty_only_once_and_only_while_the_shop_sells_without_it() {
    let mut world = World::running(&backed_up(""));
    let guards = |world: &World| [CATALOG, INVENTORY].map(|it| world.backup_file(it)["guards_creation"] == true);
    (world.down, world.sells) = (SERVERS, false);
    world.settle(&backed_up(""));
    world.settle(&backed_up(STOCK));
    assert_eq!(guards(&world), [true, true]);
    assert!(message(&world).contains("ready first"), "{}", message(&world));
    world.sells = true;
    world.settle(&backed_up(STOCK));
    assert_eq!(guards(&world), [true, false]);
    for down in [NOTHING, SERVERS] {
        world.down = down;
        world.settle(&backed_up(STOCK));
        assert_eq!(guards(&world), [true, true]);
    }
    assert_eq!(guards(&World::running(&backed_up(STOCK))), [true, true]);
}

#[test]
fn a_shop_that_is_recreated_with_the_section_starts_without_the_database() {
    for (before, guards) in [("", false), (STOCK, true)] {
        let mut world = World::empty();
        world.seen.stateful_sets = World::running(&backed_up(before)).seen.stateful_sets;
        world.down = SERVERS;
        world.settle(&backed_up(STOCK));
        assert_eq!(world.shop.added_databases().next().is_none(), guards);
        assert_eq!(world.backup_file(INVENTORY)["guards_creation"] == true, guards);
    }
}

#[test]
fn restore_points_go_on_without_the_database_and_have_it_before_any_service_does() {
    let mut world = World::running(&backed_up(""));
    world.down = SERVERS;
    world.settle(&backed_up(STOCK));
    assert_eq!(stanzas_of_a_point(&world), "orders-0 orders-1 payments-0 catalog-0");
    world.seen.done.clear();
    assert!(backup::restore_point(&world.shop, &world.seen).is_some());
    world.down = NOTHING;
    for _ in 0..4 {
        world.reconcile(&backed_up(STOCK)).unwrap();
        assert_eq!(stanzas_of_a_point(&world).contains(INVENTORY), mode(&world).is_some());
    }
    let all = "orders-0 orders-1 inventory-0 inventory-1 payments-0 catalog-0";
    assert_eq!(stanzas_of_a_point(&world), all);
}

#[test]
fn a_restore_in_place_ends_before_the_database_is_used() {
    let mut world = World::running(&backed_up(""));
    world.settle(&backed_up(STOCK).replace("bucket", "restoreTo: 20270101T120000Z, bucket"));
    assert_eq!(message(&world), "the transfer of the stock waits for the restore");
    assert_eq!(mode(&world), None);
    world.settle(&backed_up(STOCK));
    assert_eq!(mode(&world).unwrap(), "start");
}

#[test]
fn only_a_database_that_was_created_with_the_shop_is_restored_from_its_point() {
    let is_restored = |world: &World| {
        let in_file = world.backup_file(INVENTORY)["restore"].is_object();
        let is_expected = world.backup_file(CATALOG)["restore"]["stanzas"].to_string();
        assert_eq!(world.templates()[SERVERS].contains("/etc/restore"), in_file);
        assert_eq!(is_expected.contains(INVENTORY), in_file);
        in_file
    };
    assert!(is_restored(&World::running(&restored(STOCK))));
    let mut added = World::running(&restored(""));
    added.settle(&restored(STOCK));
    assert!(!is_restored(&added));

    let mut older_point = refusing(STOCK, "the point has no database inventory");
    older_point.reconcile(&restored(STOCK)).unwrap();
    assert!(!is_restored(&older_point));
    let transfer = older_point.status.stock_transfer.clone().unwrap();
    assert_eq!((transfer.phase, transfer.source_in_use), (TransferPhase::Waiting, true));
    older_point.down = SERVERS;
    older_point.settle(&restored(STOCK));
    assert!(older_point.templates().contains_key("demo-inventory") && mode(&older_point).is_none());
    older_point.down = NOTHING;
    older_point.settle(&restored(STOCK));
    assert!(!is_restored(&older_point) && mode(&older_point).is_some());
}

/// A new shop whose members refuse its restore point.
fn refusing(spec: &str, why: &str) -> World {
    let mut world = World::empty();
    world.down = "demo";
    world.reconcile(&restored(spec)).unwrap();
    let end = json!({"exitCode": 1, "message": format!("not restored: BackupFailed: {why}\n")});
    let mut member = crate::fixtures::pod("demo", "postgres", "orders-0", "demo-orders-0-0");
    member.status = from_value(json!({"containerStatuses": [{
        "name": "postgres", "image": "", "imageID": "", "ready": false, "restartCount": 1, "state": {"terminated": end},
    }]}))
    .unwrap();
    world.seen.pods = Seen::Known(vec![member]);
    world
}

#[test]
fn a_restored_shop_gets_the_shards_of_the_point_also_if_the_section_comes_late() {
    let derived = "postgres: {inventory: {}}";
    for first in [derived, ""] {
        let mut world = refusing(first, "the point needs spec.postgres.inventory.shards: 3");
        world.settle(&restored(derived));
        let database = world.shop.database(INVENTORY);
        assert_eq!((database.shards, world.shop.orders().shards), (3, 2));
        assert!(database.is_original() && database.moving.is_none() && database.pending.is_none());
    }
}

#[test]
fn both_transfers_run_at_once_in_a_new_shop_and_in_an_existing_one() {
    for audience in ["", "audience: {dailyActiveUsers: 1k}"] {
        let both = format!("{audience}\npostgres: {{paymentsDatabase: orders, inventory: {{}}}}");
        let mut edited = World::running(&format!("{audience}\npostgres: {{}}"));
        edited.settle(&both);
        for (world, is_edited) in [(edited, true), (World::running(&both), false)] {
            for subject in [Subject::Payments, Subject::Stock] {
                let transfer = subject.in_status(&world.status).unwrap();
                assert_eq!(
                    (transfer.phase, transfer.source_in_use),
                    (TransferPhase::Preparing, is_edited)
                );
                let user = if audience.is_empty() {
                    "demo-reconciliation-work"
                } else {
                    "demo-all-in-one"
                };
                assert_eq!(variable(&world, user, subject.terms().variable).unwrap(), "start");
            }
            let kinds = Vec::from_iter(world.status.operations.iter().map(|it| it.kind.as_str()));
            assert!(kinds.ends_with(&["PaymentTransfer", "StockTransfer"]), "{kinds:?}");
        }
    }
}

#[test]
fn the_section_cannot_be_removed_while_a_trace_of_the_database_is_left() {
    let mut world = World::running("{}");
    world.down = SERVERS;
    world.reconcile(STOCK).unwrap();
    let refused = world.reconcile("{}").unwrap_err().to_string();
    assert!(
        refused.starts_with("spec.postgres.inventory") && refused.contains("cannot be removed"),
        "{refused}"
    );

    let mut only_volumes = ImmutableShape::default();
    only_volumes.claims.insert(SERVERS.into(), Default::default());
    assert!(validate(&deployment("{}"), &inputs(), &only_volumes).is_err());
    assert_eq!(accepted::format(&deployment(STOCK).spec).unwrap().1, "5");
}

#[test]
fn what_cannot_work_is_refused_with_the_edit() {
    let at = |database| json!({"endpoint": "a:5432", "database": database, "secretRef": {"name": "a"}});
    let orders = json!({"endpoints": ["a:5432"], "secretRef": {"name": "a"}});
    let external = json!({"catalog": at("a"), "orders": orders, "payments": at("b")});
    let service = |name| format!("{STOCK}\nservices: {{{name}: {{image: a, port: 8080}}}}");
    for (spec, refusal) in [
        (
            format!("postgres: {{inventory: {{}}, external: {external}}}"),
            Some("cannot be combined with"),
        ),
        (STOCK.replace('2', "33"), Some("between 1 and 32")),
        (service("inventory-0"), Some("another component")),
        (service("inventory-mover"), Some("another component")),
        (service("inventory-sync"), None),
        (service("inventory-0").replace(STOCK, ""), None),
        (
            format!("services: {{inventory: {{replicas: 500}}}}\n{STOCK}"),
            Some("each shard of inventory"),
        ),
    ] {
        match (World::running("{}").reconcile(&spec).err(), refusal) {
            (Some(found), Some(words)) => assert!(found.to_string().contains(words), "{found}"),
            (found, _) => assert!(found.is_none() && refusal.is_none(), "{spec}: {found:?}"),
        }
    }
}

#[test]
fn the_services_get_equal_ranges_of_the_servers_that_serve() {
    let map = |world: &World| {
        let map = ShardMap::parse(&variable(world, "demo-inventory", "SHOP_INVENTORY_SHARDS").unwrap()).unwrap();
        assert_eq!(map.generation, 0);
        for (position, shard) in (0..).zip(&map.shards) {
            assert_eq!(shard.buckets, [even_range(position, map.shards.len() as u16)]);
            assert_eq!(
                shard.pooler.host,
                format!("demo-inventory-{}-pooler.default.svc", shard.index)
            );
        }
        Vec::from_iter(map.shards.iter().map(|it| it.index))
    };
    let (mut world, three) = (World::running(STOCK), STOCK.replace('2', "3"));
    let pending = |world: &World| world.shop.database(INVENTORY).pending.clone().unwrap();
    world.settle(&three);
    assert_eq!(pending(&world).why, "it starts after the transfer of the stock");
    world.workers.stock_transfer = Some(Transfer::Completed);
    world.settle(&STOCK.replace('2', "9"));
    assert!(pending(&world).is_refused && pending(&world).why.contains("between 1 and 8"));
    world.settle(&three);
    assert_eq!(world.shop.operations, [Operation::of_database(Stage::Copy, INVENTORY)]);
    assert_eq!(map(&world), [0, 1]);

    let status = MoveStatus {
        phase: Phase::Switched,
        is_switched: true,
        ..MoveStatus::default()
    };
    world.seen.moves.get_mut(INVENTORY).unwrap().report = Some(Report {
        id: 2,
        map: None,
        status,
    });
    world.reconcile(&three).unwrap();
    assert_eq!(map(&world), [2, 3, 4]);
}

#[test]
fn a_shard_that_is_lost_with_its_volumes_does_not_change_the_map() {
    let mut world = World::running(STOCK);
    let Seen::Known(sets) = &mut world.seen.stateful_sets else {
        panic!("they were applied")
    };
    sets.retain(|it| it.metadata.name.as_deref() != Some("demo-inventory-1"));
    world.reconcile("postgres: {inventory: {}}").unwrap();
    assert_eq!(world.shop.database(INVENTORY).shards, 2);
}

#[test]
fn the_storage_class_of_an_added_database_without_volumes_can_be_corrected() {
    let class = |name| format!("postgres: {{inventory: {{storage: {{className: {name}}}}}}}");
    let mut world = World::running("{}");
    world.down = SERVERS;
    world.settle(&class("mistyped"));
    let Seen::Known(sets) = &mut world.seen.stateful_sets else {
        panic!("they were applied")
    };
    sets.iter_mut()
        .for_each(|it| it.metadata.uid = it.metadata.name.clone());
    world.reconcile(&class("fast")).unwrap();
    let database = world.shop.database(INVENTORY);
    assert_eq!(
        (database.storage.class_name.as_deref(), &database.pending),
        (Some("fast"), &None)
    );
}

#[test]
fn the_transfer_waits_for_room_for_the_expected_share_of_the_catalogue() {
    let message = |audience: &str| {
        let (shop, mut seen) = (shop_of(&format!("{audience}\n{STOCK}")), crate::fixtures::empty_world());
        for name in ["demo-catalog-0", SERVERS] {
            let mut view = postgres::View::healthy(name, 1, 0);
            view.contents.get_or_insert_default().bytes = 4 << 30;
            view.free_space = Some(1 << 30);
            datastores(&mut seen).insert(name.into(), Seen::Known(View::Postgres(view)));
        }
        crate::operation::transfer::status(Subject::Stock, &shop, &seen)
            .unwrap()
            .message
    };
    assert!(message("").ends_with("on inventory-0: raise spec.postgres.inventory.storage.size"));
    assert!(!message("audience: {products: 10M}").contains("waits"));
}

#[test]
fn only_a_shop_with_the_section_has_its_password_and_only_its_users_reach_it() {
    let [without, with] = ["{}", STOCK].map(World::running);
    let has_key = |world: &World| {
        let mut keys = world.plan.passwords.iter().flat_map(|it| &it.keys);
        keys.any(|it| it.key == "inventory-password")
    };
    assert_eq!([&without, &with].map(has_key), [false, true]);
    assert!(!template(&without.shop, "demo-inventory").contains("SHOP_INVENTORY_"));
    assert!(template(&with.shop, "demo-inventory").contains("inventory-password"));
    let mut policies = with.plan.objects.iter().filter(|it| it.kind() == "NetworkPolicy");
    let policy = policies.find(|it| it.name() == "demo-inventory-1-pooler").unwrap();
    let admitted = r#"["all-in-one","inventory","inventory-work","reconciliation","reconciliation-work"]"#;
    assert!(policy.applied().unwrap().to_string().contains(admitted));
}
