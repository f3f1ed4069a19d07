//! The trainer alone, on generated shoppers.

use crate::shop::{message, product, view};
use crate::shoppers::{Shopper, best_sellers, generate, measure};
use jiff::Timestamp;
use serde_json::json;
use shop_contract::api::recommendation::{CLICK_ADDED_TO_CART, CLICK_VIEWED};
use shop_contract::event::{ORDER_CONFIRMED, USER_DELETED, USER_MERGED};
use shop_kit_events::Message;
use shop_recommendation::model::{Model, PASSES, SAMPLE_BYTES, Trainer};
use uuid::Uuid;

pub fn learn(events: &[Message]) -> Model {
    learn_within(SAMPLE_BYTES, events)
}

fn learn_within(bytes: usize, events: &[Message]) -> Model {
    let mut trainer = Trainer::new(bytes);
    PASSES.into_iter().for_each(|pass| trainer.read(pass, events));
    trainer.finish(Timestamp::now())
}

fn click(kind: &str, (field, who): (&str, Uuid), n: usize, at: Timestamp) -> Message {
    let (id, product) = (Uuid::nil(), product(n as u128));
    let payload = format!(r#"{{"event_id":"{id}","{field}":"{who}","product_id":"{product}","at":"{at}"}}"#);
    Message {
        id,
        kind: kind.to_owned(),
        payload: payload.into_bytes(),
        attempt: 1,
    }
}

/// A shopper is logged in from the visit of their first order on. Nothing links the visits before.
pub fn events_of(shoppers: &[Shopper]) -> Vec<Message> {
    let mut events = Vec::new();
    for (index, shopper) in (0..).zip(shoppers) {
        let (user, mut is_known) = (Uuid::from_u64_pair(index, 0), false);
        for (day, visit) in (1..).zip(&shopper.visits) {
            let at = Timestamp::from_second(day as i64 * 86_400).unwrap();
            is_known |= !visit.ordered.is_empty();
            let who = if is_known {
                ("user_id", user)
            } else {
                ("visit_id", Uuid::from_u64_pair(index, day))
            };
            events.extend(visit.viewed.iter().map(|n| click(CLICK_VIEWED, who, *n, at)));
            events.extend(visit.carted.iter().map(|n| click(CLICK_ADDED_TO_CART, who, *n, at)));
            if !visit.ordered.is_empty() {
                let line = |n: &usize| json!({"product_id": product(*n as u128), "quantity": 1, "price_minor": 100});
                let lines = Vec::from_iter(visit.ordered.iter().map(line));
                events.push(message(
                    ORDER_CONFIRMED,
                    json!({"user_id": user, "lines": lines, "placed_at": at}),
                ));
            }
        }
    }
    events
}

#[test]
fn the_model_beats_best_sellers_by_a_fifth() {
    for seed in [1, 2, 3] {
        let shoppers = generate(seed, 4_000);
        let model = learn(&events_of(&shoppers));
        let (recall, coverage) = measure(&shoppers, |index| {
            let seen = Vec::from_iter(shoppers[index].seen().into_iter().map(|n| product(n as u128)));
            let list = model.neighbours.recommend(&seen, 10);
            list.iter()
                .map(|it| (it.as_u128() - product(0).as_u128()) as usize)
                .collect()
        });
        let (baseline, own) = (best_sellers(&shoppers), model.summary.quality.unwrap());
        println!(
            "seed {seed}: recall@10 and coverage {:.3?}, of best sellers {baseline:.3?}; {own:.3?}",
            (recall, coverage)
        );
        assert!(recall >= 1.2 * baseline.0 && coverage >= 5.0 * baseline.1);
        assert!(own.recall >= 1.2 * own.best_sellers_recall);
    }
}

#[test]
fn neither_order_nor_repetition_changes_the_model_even_when_memory_is_full() {
    let mut events = events_of(&generate(4, 600));
    let user = |n| Uuid::from_u64_pair(n, 0);
    events.extend((0..50).map(|n| message(USER_MERGED, json!({"user_id": user(n), "guests": [user(n + 50)]}))));
    events.extend((0..20).map(|n| message(USER_DELETED, json!({"user_id": user(n)}))));
    let mut again = [&events[..], &events[..2_000]].concat();
    again.sort_by_cached_key(|_| Uuid::new_v4());
    let [all, few] = [SAMPLE_BYTES, 40_000].map(|bytes| {
        let (one, other) = (
            learn_within(bytes, &events).summary,
            learn_within(bytes, &again).summary,
        );
        assert_eq!((&one.digest, one.buyers), (&other.digest, other.buyers));
        one
    });
    assert!(
        few.products > 0 && few.buyers < all.buyers / 2 && few.visitors < all.visitors / 2,
        "{few:?} {all:?}"
    );
    assert_ne!(all.digest, few.digest);
}

#[test]
fn ten_thousand_made_up_visits_do_not_put_a_product_beside_the_best_seller() {
    let (mut events, pushed) = (events_of(&generate(5, 1_000)), 9_999);
    for visit in 0..10_000 {
        let who = ("visit_id", Uuid::from_u64_pair(u64::MAX, visit));
        events.extend([0, pushed].map(|n| click(CLICK_VIEWED, who, n, Timestamp::UNIX_EPOCH)));
    }
    let list = learn(&events).neighbours.recommend(&[product(0)], 10);
    assert!(list.len() == 10 && !list.contains(&product(pushed as u128)));
}

#[test]
fn a_guest_is_one_with_their_account_and_is_forgotten_with_it() {
    let [ann, guest, bob] = [1, 2, 3].map(Uuid::from_u128);
    let mut events = vec![
        view(ann, 1),
        view(guest, 2),
        view(bob, 1),
        view(bob, 2),
        message(CLICK_VIEWED, json!({})),
    ];
    let summary = learn(&events).summary;
    assert_eq!((summary.products, summary.unreadable), (0, 1));
    events.push(message(USER_MERGED, json!({"user_id": ann, "guests": [guest]})));
    assert_eq!(learn(&events).summary.products, 2);
    events.insert(0, message(USER_DELETED, json!({"user_id": ann})));
    assert_eq!(learn(&events).summary.visitors, 1);
}
