//! A refused spec is told in full, while the shop runs on and is judged by its orders.

use super::*;
use crate::validation::Problem;

fn invalid() -> Refused {
    let problem = |field: &str| Problem {
        field: field.into(),
        value: "2".into(),
        rule: "no".into(),
    };
    Refused::Invalid(vec![problem("spec.a"), problem("spec.b")])
}

/// The second generation, refused; the first goes on.
fn edited(seen: &Observed) -> ShopDeployment {
    let mut shop = ready_shop();
    shop.metadata.generation = Some(2);
    reported(shop, Some(&invalid()), Some((&plan(State::Ready), Some(1))), seen, 60)
}

#[test]
fn every_problem_is_told_and_ready_stays() {
    let shop = edited(&tested(1, true));
    assert_eq!(condition(&shop, "Valid"), ("False", "SpecInvalid"));
    assert_eq!(condition(&shop, "Stalled"), ("True", "SpecInvalid"));
    assert_eq!(condition(&shop, "Ready"), ("True", "CheckoutSucceeds"));
    assert_eq!(find(&shop, "Valid").observed_generation, Some(2));
    assert_eq!(condition(&shop, "Programmed"), ("False", "Pending"));
    assert_eq!(
        find(&shop, "Ready").observed_generation,
        Some(1),
        "the spec that serves"
    );
    let message = message(&shop);
    assert!(message.contains("spec.a") && message.contains("spec.b"), "{message}");
}

#[test]
fn a_process_that_has_asked_nothing_yet_does_not_tell_it_again() {
    let told = edited(&tested(1, true));
    let blind = crate::fixtures::unknown_world();
    let again = reported(told.clone(), Some(&invalid()), None, &blind, 90);
    assert_eq!(again.status, told.status);
}

#[test]
fn ready_follows_the_orders_all_the_same() {
    let shop = edited(&tested(1, false));
    assert_eq!(condition(&shop, "Ready"), ("False", "CheckoutFails"));
    assert_eq!(condition(&shop, "Valid"), ("False", "SpecInvalid"));
    let message = message(&shop);
    assert!(message.contains("rabbitmq") && message.contains("spec.a"), "{message}");
}

#[test]
fn without_an_accepted_spec_only_a_recent_order_vouches_for_the_shop() {
    let of = |seen: &Observed, second| {
        let shop = reported(ready_shop(), Some(&invalid()), None, seen, second);
        condition(&shop, "Ready").0.to_owned()
    };
    assert_eq!(of(&passed_at(0), 60), "True");
    assert_eq!(of(&passed_at(0), 600), "Unknown");
    assert_eq!(of(&empty_world(), 60), "Unknown");
    let new = reported(deployment("{}"), Some(&invalid()), None, &empty_world(), 0);
    assert_eq!(condition(&new, "Ready"), ("False", "SpecInvalid"));
}
