//! Checkouts cost less once they share batches, which each shard of `orders` fills by itself.

use super::*;
use crate::capacity::measured::Work;

#[test]
fn only_the_checkouts_above_the_threshold_of_each_shard_cost_less() {
    let work = Work {
        checkout: 10.0,
        batching: 8.0,
        ..Work::default()
    };
    let millicores = |(checkouts, shards)| {
        let load = Load {
            requests: 0.0,
            checkouts,
            logins: 0.0,
            shards,
        };
        load.times(work).round()
    };
    assert_eq!(
        [(0.0, 1), (3.0, 1), (24.0, 1), (24.0, 2), (24.0, 8)].map(millicores),
        [0.0, 30.0, 80.0, 112.0, 240.0]
    );
}

fn with_shards(audience: &str, shards: u16) -> ValidatedShop {
    shop_of(&format!(
        "{{audience: {{{audience}}}, kafka: {{}}, opensearch: {{}}, postgres: {{orders: {{shards: {shards}}}}}}}"
    ))
}

#[test]
fn large_shops_are_sized_for_the_shards_of_the_first_release() {
    for (audience, shards) in [
        ("dailyActiveUsers: 10M, ordersPerDay: 1M", 16),
        ("dailyActiveUsers: 20M, ordersPerDay: 3M", 64),
    ] {
        let shop = with_shards(audience, shards);
        assert_eq!(shop.demand.peak.shards, shards, "{audience}");
        assert_eq!(of(&shop).warnings(), [""; 0], "{audience}");
    }
}

#[test]
fn more_shards_resize_no_other_component_but_can_make_it_too_small() {
    let [few, many] = [4, 32].map(|shards| with_shards("dailyActiveUsers: 1M, ordersPerDay: 1M", shards));
    assert_eq!(few.datastores.rabbitmq.resources, many.datastores.rabbitmq.resources);
    assert_eq!(of(&few).warnings(), [""; 0]);
    let warnings = of(&many).warnings().join("\n");
    assert!(warnings.contains("rabbitmq is too small"), "{warnings}");
}
