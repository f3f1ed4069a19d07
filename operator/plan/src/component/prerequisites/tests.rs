//! The shard map once customers are distributed by it, the keys of the Secret, Patroni's rights.

use super::Prerequisites;
use crate::component::postgres::shards;
use crate::contract::Component;
use crate::fixtures::{empty_world, shop};
use crate::object::Body;
use crate::observed::{Observed, Seen};
use crate::shop::ValidatedShop;
use shop_contract::shard_map::ShardMap;

fn wanted_map(shop: &ValidatedShop, published: &Seen<ShardMap>) -> Result<ShardMap, String> {
    shards::map(
        shop,
        &Observed {
            shard_map: published.clone(),
            ..empty_world()
        },
    )
}

#[test]
fn customers_stay_where_the_published_map_says() {
    let shop = shop();
    let first = wanted_map(&shop, &Seen::Absent).unwrap();
    assert_eq!((first.generation, first.check()), (1, Ok(())));
    // Not as an even distribution would be.
    let mut moved = first;
    let buckets = std::mem::take(&mut moved.shards[0].buckets);
    moved.shards[1].buckets.extend(buckets);
    let mut edited = moved.clone();
    edited.shards[0].pooler.host = "elsewhere".into();
    for published in [moved.clone(), edited] {
        assert_eq!(wanted_map(&shop, &Seen::Known(published)).unwrap(), moved);
    }
}

#[test]
fn a_lost_map_is_not_guessed_once_customers_have_moved() {
    let mut shop = shop();
    shop.map_generation = 1;
    assert_eq!(wanted_map(&shop, &Seen::Absent).unwrap(), shards::even_map(&shop));
    shop.map_generation = 2;
    let lost = wanted_map(&shop, &Seen::Absent).unwrap_err();
    assert!(lost.contains("orders-0 has reported its buckets"), "{lost}");
    assert_eq!(Prerequisites.health(&shop, &empty_world()).message, lost);
}

#[test]
fn an_unreadable_map_is_kept() {
    let mut seen = empty_world();
    seen.shard_map = Seen::Unknown("not JSON".into());
    let plan = Prerequisites.plan(&shop(), &seen).unwrap();
    assert!(!plan.objects.iter().any(|object| object.name() == "demo-shard-map"));
    assert!(plan.waiting[0].reason.contains("not JSON"));
}

#[test]
fn the_secret_has_every_key_once() {
    let plan = Prerequisites.plan(&shop(), &empty_world()).unwrap();
    let keys = plan.objects.iter().find_map(|object| match &object.body {
        Body::Generated { keys, .. } => Some(keys.iter().map(|key| key.key.clone()).collect::<Vec<_>>()),
        Body::Applied(_) => None,
    });
    let mut keys = keys.unwrap();
    let count = keys.len();
    keys.sort();
    keys.dedup();
    assert_eq!((keys.len(), count), (20, 20));
}

#[test]
fn patroni_may_change_its_own_pods_only() {
    let plan = Prerequisites.plan(&shop(), &empty_world()).unwrap();
    let role = plan
        .objects
        .iter()
        .find(|object| object.kind() == "Role")
        .unwrap()
        .body
        .clone();
    let Body::Applied(role) = role else {
        panic!("a role is applied")
    };
    for rule in role["rules"].as_array().unwrap() {
        let verbs = rule["verbs"].to_string();
        assert!(!verbs.contains("delete") && !verbs.contains('*'));
        assert_eq!(verbs.contains("patch"), rule["resourceNames"].is_array(), "{rule}");
    }
}
