use super::*;
use crate::datastore::View;
use crate::datastore::workers::Report;
use crate::fixtures::{datastores, deployment, empty_world, inputs, shop_of, stranded, unknown_world};
use crate::names;
use crate::transfer::Subject::Payments;
use crate::validate::validate;
use shop_api::ShopDeploymentStatus;
use shop_contract::database::PAYMENTS;

const IN_SHARDS: &str = "postgres: {paymentsDatabase: orders}";

fn in_phase(phase: TransferPhase) -> Option<TransferStatus> {
    let message = "as before".into();
    Some(TransferStatus {
        phase,
        message,
        source_in_use: false,
    })
}

fn shop_in(phase: TransferPhase) -> ValidatedShop {
    ValidatedShop {
        transfers: in_phase(phase).map(|it| (Payments, it)).into_iter().collect(),
        ..shop_of(IN_SHARDS)
    }
}

fn with_pods(pods: Vec<Pod>) -> Observed {
    Observed {
        pods: Seen::Known(pods),
        ..empty_world()
    }
}

fn reporting(all: &[Transfer]) -> Observed {
    let mut seen = empty_world();
    let report = |(pod, progress): (usize, &Transfer)| {
        let report = Report {
            payment_transfer: Some(*progress),
            ..Report::default()
        };
        (pod.to_string(), report)
    };
    let view = View::Workers(all.iter().enumerate().map(report).collect());
    datastores(&mut seen).insert("demo-worker-reports".into(), Seen::Known(view));
    seen
}

/// The pod template of a Deployment, as text.
pub(super) fn template(shop: &ValidatedShop, name: &str) -> String {
    let seen = empty_world();
    let components = crate::component::all(shop);
    let mut objects = components.iter().flat_map(|it| it.plan(shop, &seen).unwrap().objects);
    let found = objects.find(|it| it.kind() == "Deployment" && it.name() == name);
    found.unwrap().applied().unwrap()["spec"]["template"].to_string()
}

#[test]
fn the_workers_begin_only_when_no_pod_is_left_that_cannot_follow() {
    let shop = shop_in(TransferPhase::Waiting);
    let phase = |seen: &Observed| status(Payments, &shop, seen).unwrap().phase;
    for name in Payments.terms().users {
        let old = crate::fixtures::pod("demo", service::NAME, name, "old");
        let mut new = old.clone();
        let annotations = new.metadata.annotations.get_or_insert_default();
        annotations.insert(names::PAYMENT_TRANSFER_ANNOTATION.into(), "true".into());
        assert_eq!(
            phase(&with_pods(vec![new.clone(), old.clone()])),
            TransferPhase::Waiting
        );
        assert_eq!(phase(&with_pods(vec![new, stranded(old)])), TransferPhase::Preparing);
    }
    assert_eq!(phase(&unknown_world()), TransferPhase::Waiting);
    assert_eq!(status(Payments, &shop_of(""), &empty_world()), None);
}

#[test]
fn pods_get_the_shards_first_and_the_permission_when_the_status_has_recorded_it() {
    for name in ["demo-payment", "demo-payment-work", "demo-reconciliation-work"] {
        let waiting = template(&shop_in(TransferPhase::Waiting), name);
        for part in [
            r#""value":"prepare""#,
            "SHOP_ORDERS_PASSWORD",
            "shard-map",
            names::PAYMENT_TRANSFER_ANNOTATION,
        ] {
            assert!(waiting.contains(part), "{name} lacks {part}");
        }
        let preparing = template(&shop_in(TransferPhase::Preparing), name);
        assert!(preparing.contains(r#""value":"start""#), "{name}");
        assert_eq!(preparing, template(&shop_in(TransferPhase::Completed), name));
    }
    let usual = template(&shop_of(""), "demo-payment-work");
    assert!(!usual.contains("SHOP_ORDERS") && !usual.contains("TRANSFER"), "{usual}");
}

#[test]
fn a_transfer_and_a_move_wait_for_each_other_only_before_they_begin() {
    let mut shop = shop_in(TransferPhase::Waiting);
    shop.operations = vec![Operation::of_database(Stage::UndoWindow, "orders")];
    let mut planned = Plan::default();
    plan(&shop, &empty_world(), &mut planned);
    let reason = "the transfer of payments waits for the undo window of the move of orders";
    assert_eq!(planned.waiting[0].reason, reason);

    let blocks_move = |phase| {
        let status = ShopDeploymentStatus {
            payment_transfer: in_phase(phase),
            ..ShopDeploymentStatus::default()
        };
        let running = crate::arbiter::in_status(&status);
        Operation::of_database(Stage::Copy, "orders")
            .blocker(&running)
            .is_some()
    };
    let phases = [TransferPhase::Waiting, TransferPhase::Copying, TransferPhase::Completed];
    assert_eq!(phases.map(blocks_move), [false, true, false]);
}

#[test]
fn the_status_follows_the_workers_and_stays_while_they_are_silent() {
    let next = |phase, reports: &[Transfer]| status(Payments, &shop_in(phase), &reporting(reports));
    assert_eq!(next(TransferPhase::Copying, &[]), in_phase(TransferPhase::Copying));
    let copying = next(TransferPhase::Preparing, &[Transfer::Preparing, Transfer::Copying(42)]);
    assert_eq!(copying.unwrap().message, "42 % of the payments are copied");
    let after_restore = next(TransferPhase::Completed, &[Transfer::Verifying(1)]);
    assert_eq!(after_restore.unwrap().phase, TransferPhase::Verifying);

    let mut forgotten = shop_of(IN_SHARDS);
    forgotten.operations = vec![Operation::of_shop(Stage::Upgrade)];
    let phase = |progress| status(Payments, &forgotten, &reporting(&[progress])).unwrap().phase;
    assert_eq!(phase(Transfer::Completed), TransferPhase::Completed);
    assert_eq!(phase(Transfer::Preparing), TransferPhase::Waiting);
}

#[test]
fn the_edit_can_be_reverted_only_while_the_transfer_waits() {
    let is_accepted = |phase| {
        let mut reverted = deployment("{}");
        reverted.status.get_or_insert_default().payment_transfer = in_phase(phase);
        validate(&reverted, &inputs(), &ImmutableShape::default()).is_ok()
    };
    let phases = [
        TransferPhase::Waiting,
        TransferPhase::Preparing,
        TransferPhase::Completed,
    ];
    assert_eq!(phases.map(is_accepted), [true, false, false]);
    let format = |spec| crate::accepted::format(&deployment(spec).spec).map(|(_, format)| format);
    assert_eq!([format("{}"), format(IN_SHARDS)], [None, Some("4".into())]);
}

#[test]
fn a_deployment_remembers_a_transfer_that_the_status_has_forgotten() {
    let shape = |phase| {
        let template: serde_json::Value = serde_json::from_str(&template(&shop_in(phase), "demo-payment")).unwrap();
        let live = serde_json::json!({"spec": {"selector": {}, "template": template}});
        let seen = Observed {
            deployments: Seen::Known(vec![serde_json::from_value(live).unwrap()]),
            ..empty_world()
        };
        ImmutableShape::of(&seen).unwrap()
    };
    let can_revert = |phase| validate(&deployment("{}"), &inputs(), &shape(phase)).is_ok();
    assert_eq!(
        [TransferPhase::Waiting, TransferPhase::Completed].map(can_revert),
        [true, false]
    );
}

#[test]
fn the_old_database_keeps_its_resources_until_the_transfer_has_completed() {
    let audience = "audience: {dailyActiveUsers: 10M, ordersPerDay: 20M}";
    let mut edited = deployment(&format!("{audience}\n{IN_SHARDS}"));
    let (before, new) = (shop_of(audience), shop_of(&format!("{audience}\n{IN_SHARDS}")));
    let poolers = |shop: &ValidatedShop| shop.database(PAYMENTS).pooler.replicas;
    assert!(poolers(&new) < poolers(&before));
    assert!(!status(Payments, &new, &empty_world()).unwrap().source_in_use);

    let mut shape = ImmutableShape::default();
    shape.stateful_sets.insert("demo-payments-0".into(), Default::default());
    for (progress, expected) in [(Transfer::Copying(1), &before), (Transfer::Completed, &new)] {
        let shop = validate(&edited, &inputs(), &shape).unwrap();
        assert_eq!(poolers(&shop), poolers(&before));
        edited.status.get_or_insert_default().payment_transfer = status(Payments, &shop, &reporting(&[progress]));
        assert_eq!(
            poolers(&validate(&edited, &inputs(), &shape).unwrap()),
            poolers(expected)
        );
    }
}

#[test]
fn the_transfer_waits_for_room_in_the_shards() {
    let message = |free: u64| {
        let mut seen = empty_world();
        for name in ["demo-payments-0", "demo-orders-0"] {
            let mut view = crate::datastore::postgres::View::healthy(name, 1, 0);
            view.contents.get_or_insert_default().bytes = 4 << 30;
            view.free_space = Some(free);
            datastores(&mut seen).insert(name.into(), Seen::Known(View::Postgres(view)));
        }
        let shop = shop_of("postgres: {paymentsDatabase: orders, orders: {shards: 2}}");
        status(Payments, &shop, &seen).unwrap().message
    };
    assert!(message(3 << 30).contains("waits for 4Gi of free space on orders-0"));
    assert!(!message(5 << 30).contains("waits"));
}
