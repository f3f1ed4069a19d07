use super::*;
use crate::datastore::View;
use crate::datastore::payment::Report;
use crate::fixtures::{datastores, deployment, empty_world, inputs, shop_of, stranded, unknown_world};
use crate::validate::validate;
use crate::validation::ImmutableShape;
use shop_api::ShopDeploymentStatus;

const IN_SHARDS: &str = "postgres: {paymentsDatabase: orders}";

fn recorded(phase: TransferPhase) -> Option<TransferStatus> {
    let message = "as before".into();
    Some(TransferStatus { phase, message })
}

fn shop_in(phase: TransferPhase) -> ValidatedShop {
    ValidatedShop {
        payment_transfer: recorded(phase),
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
        let transfer = Some(*progress);
        (pod.to_string(), Report { keys: None, transfer })
    };
    let view = View::Payment(all.iter().enumerate().map(report).collect());
    datastores(&mut seen).insert("demo-payment-reports".into(), Seen::Known(view));
    seen
}

/// The pod template of a Deployment, as text.
fn template(shop: &ValidatedShop, name: &str) -> String {
    let seen = empty_world();
    let components = crate::component::all(shop);
    let mut objects = components.iter().flat_map(|it| it.plan(shop, &seen).unwrap().objects);
    let found = objects.find(|it| it.kind() == "Deployment" && it.name() == name);
    found.unwrap().applied().unwrap()["spec"]["template"].to_string()
}

#[test]
fn the_workers_begin_only_when_no_pod_is_left_that_cannot_follow() {
    let shop = shop_in(TransferPhase::Waiting);
    let phase = |seen: &Observed| status(&shop, seen).unwrap().phase;
    for name in USERS {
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
    assert_eq!(status(&shop_of(""), &empty_world()), None);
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
            payment_transfer: recorded(phase),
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
    let next = |phase, reports: &[Transfer]| status(&shop_in(phase), &reporting(reports));
    assert_eq!(next(TransferPhase::Copying, &[]), recorded(TransferPhase::Copying));
    let copying = next(TransferPhase::Preparing, &[Transfer::Preparing, Transfer::Copying(42)]);
    assert_eq!(copying.unwrap().message, "42 % of the payments are copied");
    let after_restore = next(TransferPhase::Completed, &[Transfer::Verifying(1)]);
    assert_eq!(after_restore.unwrap().phase, TransferPhase::Verifying);

    let mut forgotten = shop_of(IN_SHARDS);
    forgotten.operations = vec![Operation::of_shop(Stage::Upgrade)];
    let phase = |progress| status(&forgotten, &reporting(&[progress])).unwrap().phase;
    assert_eq!(phase(Transfer::Completed), TransferPhase::Completed);
    assert_eq!(phase(Transfer::Preparing), TransferPhase::Waiting);
}

#[test]
fn the_edit_can_be_reverted_only_while_the_transfer_waits() {
    let is_accepted = |phase| {
        let mut reverted = deployment("{}");
        reverted.status.get_or_insert_default().payment_transfer = recorded(phase);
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
