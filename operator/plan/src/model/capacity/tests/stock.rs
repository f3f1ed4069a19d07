//! The sizes of a shop whose stock has a database of its own.

use super::{DESIGN, of};
use crate::capacity::{Demand, Place, Resource, YEARS};
use crate::fixtures::shop_of;
use crate::transfer::Subject;

fn with_stock(spec: &str) -> String {
    spec.replacen('{', "{postgres: {inventory: {}}, ", 1)
}

#[test]
fn its_shards_follow_the_data_and_the_cpu() {
    for (audience, shards) in [
        ("dailyActiveUsers: 1k", 1),
        ("dailyActiveUsers: 10M", 1),
        ("dailyActiveUsers: 10M, ordersPerDay: 5M, products: 500M", 2),
        ("dailyActiveUsers: 20M, ordersPerDay: 10M, products: 500M", 4),
        ("dailyActiveUsers: 100M, ordersPerDay: 100M", 32),
    ] {
        let shop = shop_of(&with_stock(&format!("{{audience: {{{audience}}}}}")));
        assert_eq!(shop.database("inventory").shards, shards, "{audience}");
    }
}

#[test]
fn the_checkouts_leave_the_catalogue_when_the_transfer_has_completed() {
    let before = shop_of(DESIGN).demand;
    let after = before.with_stock_in_shards(true);
    let amounts: [fn(&Demand, &str) -> f64; 5] = [
        |it, name| it.stored(name, YEARS),
        |it, name| it.working_set(name),
        |it, name| it.peak.times(it.transactions(name)),
        |it, name| it.peak.times(it.cpu(crate::capacity::part::of_database(name)).unwrap()),
        |it, name| it.peak.times(it.cpu(&format!("{name}-pooler")).unwrap()),
    ];
    for amount in amounts {
        let whole = amount(&before, "catalog");
        assert!(amount(&after, "catalog") < whole);
        assert!(amount(&after, "catalog") + amount(&after, "inventory") >= whole);
        assert_eq!(amount(&after.with(Subject::Stock, Place::Both), "catalog"), whole);
        assert_eq!(amount(&after, "orders"), amount(&before, "orders"));
    }
}

#[test]
fn the_database_is_told_apart_from_the_service_and_can_be_the_first_bottleneck() {
    let [without, with] = [DESIGN, &with_stock(DESIGN)].map(|spec| of(&shop_of(spec)));
    assert_eq!(with.warnings(), [""; 0]);
    let of_service = |capacity: &crate::capacity::Capacity| {
        Vec::from_iter(capacity.needs.iter().filter(|it| it.part == "inventory").cloned())
    };
    assert_eq!(of_service(&with), of_service(&without));
    assert!(with.to_string().contains("inventory working set"), "{with}");

    let small = with_stock(DESIGN).replace("inventory: {}", "inventory: {resources: {requests: {cpu: 500m}}}");
    let capacity = of(&shop_of(&small));
    let (first, _) = capacity.bottlenecks()[0];
    assert_eq!(
        (first.part.as_str(), first.resource),
        ("inventory-database", Resource::Cpu)
    );
    assert_eq!(first.way_out, "raise spec.postgres.inventory.resources.requests.cpu");
}
