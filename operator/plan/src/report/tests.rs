//! What the status says: here what the synthetic orders make of it, below which parts are degraded and a refused spec.

mod parts;
mod refused;
mod rollouts;
mod upgrades;
mod zones;

use super::*;
use crate::fixtures::{deployment, empty_world, inputs, pod};
use crate::health::{Health, State};
use crate::observed::{SyntheticOrder, TaskOutcome};
use jiff::SignedDuration;
use shop_api::status::ShardStatus;

fn plan(state: State) -> Plan {
    let health = |state, message: &str| Health::new(state, message, 1, 1);
    let shard = |index| ShardStatus {
        index,
        primary: Some("p".into()),
        in_sync: 1,
        replicas: 1,
        lag: None,
    };
    let orders = Health {
        shards: vec![shard(0), shard(1)],
        ..health(State::Ready, "")
    };
    let redis = if state == State::Ready {
        health(state, "")
    } else {
        health(state, "pod demo-redis-0 is starting")
    };
    Plan {
        health: [("postgres/orders".into(), orders), ("redis".into(), redis)].into(),
        ..Plan::default()
    }
}

/// A world in which the last synthetic order was one of this generation.
fn tested(generation: i64, succeeded: bool) -> Observed {
    let order = SyntheticOrder {
        at: String::new(),
        generation,
        succeeded,
        tier: (!succeeded).then(|| "rabbitmq".to_owned()),
        message: "not accepted after 10 s".into(),
    };
    Observed {
        synthetic_order: Seen::Known(order),
        ..empty_world()
    }
}

/// The same with an order that passed at this second, counted as [`after`] counts.
fn passed_at(second: i64) -> Observed {
    let mut seen = tested(1, true);
    if let Seen::Known(order) = &mut seen.synthetic_order {
        order.at = (inputs().now + SignedDuration::from_secs(second)).to_string();
    }
    seen
}

/// Reports, and gives back the object as the API server would hold it.
fn after(shop: ShopDeployment, plan: &Plan, seen: &Observed, second: i64) -> ShopDeployment {
    let generation = shop.metadata.generation;
    reported(shop, None, Some((plan, generation)), seen, second)
}

/// `running`: the plan the shop is run by, and the generation of its spec.
fn reported(
    mut shop: ShopDeployment,
    refused: Option<&Refused>,
    running: Option<(&Plan, Option<i64>)>,
    seen: &Observed,
    second: i64,
) -> ShopDeployment {
    let validated = ValidatedShop {
        generation: running.and_then(|(_, generation)| generation).unwrap_or_default(),
        has_sold: shop.status.as_ref().is_some_and(ShopDeploymentStatus::has_sold),
        ..crate::fixtures::shop()
    };
    let running = running.map(|(plan, _)| Running {
        shop: &validated,
        plan,
        trouble: None,
        refusal: None,
    });
    let now = inputs().now + SignedDuration::from_secs(second);
    shop.status = Some(report(&shop, Outcome { refused, running }, seen, now));
    shop
}

fn find<'a>(shop: &'a ShopDeployment, kind: &str) -> &'a shop_api::condition::Condition {
    let status = shop.status.as_ref().expect("it was reported");
    status.condition(kind).unwrap_or_else(|| panic!("no condition {kind}"))
}

fn condition<'a>(shop: &'a ShopDeployment, kind: &str) -> (&'a str, &'a str) {
    let found = find(shop, kind);
    (&found.status, &found.reason)
}

fn message(shop: &ShopDeployment) -> &str {
    &shop.status.as_ref().expect("it was reported").message
}

fn ready_shop() -> ShopDeployment {
    after(deployment("{}"), &plan(State::Ready), &tested(1, true), 0)
}

#[test]
fn ready_comes_with_the_first_order_and_not_before() {
    let coming = after(deployment("{}"), &plan(State::Progressing), &empty_world(), 0);
    assert_eq!(condition(&coming, "Ready"), ("False", "Progressing"));
    let untried = after(coming, &plan(State::Ready), &empty_world(), 1);
    assert_eq!(condition(&untried, "Ready"), ("False", "CheckoutPending"));
    let ready = after(untried, &plan(State::Ready), &tested(1, true), 2);
    assert_eq!(condition(&ready, "Ready"), ("True", "CheckoutSucceeds"));
    assert_eq!(condition(&ready, "Reconciling"), ("False", "Settled"));
    assert_eq!(condition(&ready, "Stalled"), ("False", "NotStalled"));
    assert_eq!(message(&ready), "serving");
}

#[test]
fn the_same_facts_later_give_the_same_status() {
    let ready = ready_shop();
    let later = after(ready.clone(), &plan(State::Ready), &tested(1, true), 3600);
    assert_eq!(later.status, ready.status);
}

#[test]
fn a_fresh_operator_changes_nothing_before_it_has_tried() {
    let failing = after(ready_shop(), &plan(State::Ready), &tested(1, false), 30);
    for before in [ready_shop(), failing] {
        let later = after(before.clone(), &plan(State::Ready), &empty_world(), 60);
        assert_eq!(later.status, before.status);
    }
}

#[test]
fn a_process_that_has_asked_nothing_yet_leaves_the_status() {
    let ready = ready_shop();
    let seen = Observed {
        pods: Seen::Known(vec![pod("demo", "postgres", "orders-0", "demo-orders-0-0")]),
        datastores: Seen::Unknown("not asked yet".into()),
        ..empty_world()
    };
    let unasked = after(ready.clone(), &plan(State::Unavailable), &seen, 1);
    assert_eq!(unasked.status, ready.status);
    let blind = after(ready.clone(), &plan(State::Ready), &crate::fixtures::unknown_world(), 1);
    assert_eq!(blind.status, ready.status);
}

#[test]
fn an_order_that_passed_vouches_for_some_minutes_whatever_is_unknown() {
    let at = |second| after(ready_shop(), &plan(State::Unknown), &passed_at(0), second);
    let recent = at(60);
    assert_eq!(condition(&recent, "Ready"), ("True", "CheckoutSucceeds"));
    assert_eq!(message(&recent), "serving; pod demo-redis-0 is starting");
    assert_eq!(condition(&at(600), "Ready"), ("Unknown", "NotObserved"));
    let again = after(at(600), &plan(State::Unknown), &passed_at(630), 631);
    assert_eq!(condition(&again, "Ready"), ("True", "CheckoutSucceeds"));
}

#[test]
fn an_order_that_cannot_be_placed_says_nothing() {
    let mut seen = empty_world();
    let untried = after(ready_shop(), &plan(State::Unknown), &seen, 60);
    assert_eq!(condition(&untried, "Ready"), ("True", "CheckoutSucceeds"));
    let tried = TaskOutcome {
        succeeded: false,
        message: "the Secret cannot be read".into(),
        digest: String::new(),
    };
    seen.done.insert(crate::task::SYNTHETIC_ORDER.into(), tried);
    let in_vain = after(ready_shop(), &plan(State::Unknown), &seen, 60);
    assert_eq!(condition(&in_vain, "Ready"), ("Unknown", "NotObserved"));
}

#[test]
fn a_failed_order_names_the_part_at_fault_and_what_is_down() {
    let failed = after(ready_shop(), &plan(State::Ready), &tested(1, false), 60);
    assert_eq!(condition(&failed, "Ready"), ("False", "CheckoutFails"));
    let fault = "a synthetic order fails at rabbitmq: not accepted after 10 s";
    assert_eq!(message(&failed), fault);
    let down = after(ready_shop(), &plan(State::Unavailable), &tested(1, false), 60);
    assert_eq!(message(&down), format!("{fault}; pod demo-redis-0 is starting"));
}

/// An order of before the suspension says nothing of the pods that start now.
#[test]
fn a_resumed_shop_is_ready_with_its_own_first_order() {
    let mut resumed = ready_shop();
    resumed.metadata.generation = Some(3);
    for condition in resumed.status.iter_mut().flat_map(|status| &mut status.conditions) {
        if condition.kind == "Ready" {
            (condition.status, condition.reason) = ("False".into(), "Suspended".into());
        }
    }
    for (before, second) in [(tested(1, false), 60), (passed_at(0), 600)] {
        let coming = after(resumed.clone(), &plan(State::Progressing), &before, second);
        assert_eq!(condition(&coming, "Ready"), ("False", "Progressing"));
    }
    let coming = after(resumed, &plan(State::Progressing), &tested(1, true), 60);
    assert_eq!(condition(&coming, "Ready"), ("False", "Progressing"));
    let ready = after(coming, &plan(State::Ready), &tested(3, true), 90);
    assert_eq!(condition(&ready, "Ready"), ("True", "CheckoutSucceeds"));
}

#[test]
fn a_new_generation_reconciles_until_its_own_order() {
    let mut edited = ready_shop();
    edited.metadata.generation = Some(2);
    let on_the_way = after(edited, &plan(State::Ready), &tested(1, true), 60);
    assert_eq!(condition(&on_the_way, "Ready").0, "True");
    assert_eq!(condition(&on_the_way, "Reconciling").0, "True");
    let unseen = after(on_the_way, &plan(State::Ready), &empty_world(), 61);
    assert_eq!(condition(&unseen, "Reconciling"), ("True", "CheckoutPending"));
    let settled = after(unseen, &plan(State::Ready), &tested(2, true), 62);
    assert_eq!(condition(&settled, "Reconciling").0, "False");
}

#[test]
fn a_time_moves_only_with_its_status() {
    let ready = ready_shop();
    let time = |shop: &ShopDeployment| find(shop, "Ready").last_transition_time.clone();
    let failed = after(ready.clone(), &plan(State::Ready), &tested(1, false), 60);
    assert_ne!(time(&failed), time(&ready));
    let later = after(failed.clone(), &plan(State::Ready), &tested(1, false), 120);
    assert_eq!(time(&later), time(&failed));
}

#[test]
fn a_shop_that_takes_test_cards_is_ready_and_says_so() {
    let status = after(deployment("{}"), &plan(State::Ready), &passed_at(0), 0)
        .status
        .unwrap();
    let found = ["PaymentsLive", "Ready", "Degraded", "Stalled", "Reconciling"]
        .map(|kind| status.condition(kind).unwrap().status.as_str());
    assert_eq!(found, ["False", "True", "False", "False", "False"]);
}
