//! The shards and the memory of new, existing and restored shops.

use super::world::{apply, claim_volumes, known};
use crate::component::postgres::shards::even_map;
use crate::fixtures::{deployment, empty_world, inputs, shop_of};
use crate::names::MEMORY_BASIS_ANNOTATION;
use crate::shop::ValidatedShop;
use crate::{Observed, Seen, decide};
use serde_json::{from_value, json};

pub const LARGE: &str = "audience: {dailyActiveUsers: 10M, ordersPerDay: 5M, products: 500M}";
const FEWER_PRODUCTS: &str = "audience: {dailyActiveUsers: 10M, ordersPerDay: 5M, products: 500k}";
const REPOSITORY: &str =
    "bucket: copies, keySecretRef: {name: key}, store: {endpoint: 'https://s3.example.com', secretRef: {name: s3}}";

pub fn restored(spec: &str) -> String {
    format!("{spec}\nrestoreFrom: {{{REPOSITORY}, path: /lost, point: 20270101T120000Z}}")
}

fn backed_up(spec: &str) -> String {
    format!("{spec}\nbackup: {{{REPOSITORY}}}")
}

/// The GiB of `catalog`, `orders` and `payments`.
fn memory(shop: &ValidatedShop) -> Vec<u64> {
    shop.datastores.databases.iter().map(|it| it.memory.0 >> 30).collect()
}

fn publish_map(seen: &mut Observed, shop: &ValidatedShop) {
    seen.shard_map = Seen::Known(even_map(shop));
}

#[test]
fn shards_follow_the_data_and_the_cpu_and_not_the_size() {
    for (audience, shards) in [
        ("dailyActiveUsers: 10M", 4),
        ("dailyActiveUsers: 10000001", 4),
        ("dailyActiveUsers: 10M, ordersPerDay: 5M", 6),
        ("dailyActiveUsers: 20M, ordersPerDay: 10M", 12),
        ("dailyActiveUsers: 10M, peakRequestsPerSecond: 400k", 6),
    ] {
        assert_eq!(
            shop_of(&format!("audience: {{{audience}}}")).orders().shards,
            shards,
            "{audience}"
        );
    }
}

#[test]
fn a_new_shop_has_memory_for_its_working_set_also_when_it_is_created_again_over_its_volumes() {
    let mut seen = empty_world();
    for _ in 0..2 {
        assert_eq!(memory(&apply(&mut seen, LARGE)), [128, 16, 16]);
    }
    assert_eq!(memory(&shop_of(&format!("{LARGE}\novercommit: true"))), [128, 16, 16]);
    claim_volumes(&mut seen);
    let mut only_volumes = Observed {
        claims: seen.claims,
        ..empty_world()
    };
    assert_eq!(memory(&apply(&mut only_volumes, LARGE)), [128, 16, 16]);
}

#[test]
fn a_shop_of_an_earlier_release_keeps_its_shards_and_its_pods_and_is_told_what_it_lacks() {
    let memory_of_size = "resources: {limits: {memory: 8Gi}}";
    let as_before = format!(
        "{LARGE}\npostgres: {{catalog: {{{memory_of_size}}}, payments: {{{memory_of_size}}}, orders: {{shards: 16}}}}"
    );
    let mut seen = empty_world();
    apply(&mut seen, &as_before);
    seen.accepted_spec = Seen::Absent;
    for set in known(&mut seen.stateful_sets) {
        set.metadata
            .annotations
            .as_mut()
            .unwrap()
            .remove(MEMORY_BASIS_ANNOTATION);
    }
    let specs = |seen: &mut Observed| Vec::from_iter(known(&mut seen.stateful_sets).iter().map(|it| it.spec.clone()));
    let before = specs(&mut seen);
    for _ in 0..2 {
        let shop = apply(&mut seen, LARGE);
        assert_eq!((shop.orders().shards, memory(&shop)), (16, vec![8, 8, 8]));
        assert!(specs(&mut seen) == before, "a StatefulSet has changed");
        let warnings = crate::plan(&shop, &seen).unwrap().capacity.warnings();
        let expected = "catalog is too small: a server's working set is estimated at 82 GiB, and it has 8Gi of memory";
        assert!(warnings[0].starts_with(expected), "{warnings:?}");
    }
}

#[test]
fn a_restored_shop_has_the_memory_of_its_size_also_after_the_restore() {
    let mut seen = empty_world();
    let shop = apply(&mut seen, &restored(LARGE));
    assert_eq!(memory(&shop), [8, 8, 8]);
    publish_map(&mut seen, &shop);
    assert_eq!(memory(&apply(&mut seen, LARGE)), [8, 8, 8]);
}

#[test]
fn a_shop_with_backups_gets_its_memory_once_it_is_known_not_to_be_restored() {
    let mut seen = empty_world();
    let shop = apply(&mut seen, &backed_up(LARGE));
    assert_eq!(memory(&shop), [8, 8, 8]);
    claim_volumes(&mut seen);
    assert_eq!(memory(&apply(&mut seen, &backed_up(LARGE))), [8, 8, 8]);

    let mut lost = Observed {
        accepted_spec: Seen::Absent,
        claims: Seen::Known(Vec::new()),
        ..seen.clone()
    };
    assert_eq!(memory(&apply(&mut lost, &restored(&backed_up(LARGE)))), [8, 8, 8]);
    lost.claims = seen.claims.clone();
    publish_map(&mut lost, &shop);
    assert_eq!(memory(&apply(&mut lost, &backed_up(LARGE))), [8, 8, 8]);

    publish_map(&mut seen, &shop);
    assert_eq!(memory(&apply(&mut seen, &backed_up(LARGE))), [128, 16, 16]);
    let offline = decide::validated(&deployment(&backed_up(LARGE)), &inputs(), &Observed::nothing());
    assert_eq!(memory(&offline.unwrap()), [128, 16, 16]);
}

#[test]
fn fewer_products_take_away_only_memory_that_no_node_has_granted() {
    let mut seen = empty_world();
    apply(&mut seen, LARGE);
    let mut unschedulable = seen.clone();
    for pod in known(&mut unschedulable.pods) {
        pod.spec.as_mut().unwrap().node_name = None;
        pod.status = from_value(json!({"conditions": [{"type": "PodScheduled", "status": "False"}]})).unwrap();
    }
    for _ in 0..2 {
        assert_eq!(memory(&apply(&mut seen, FEWER_PRODUCTS))[0], 128);
        assert_eq!(memory(&apply(&mut unschedulable, FEWER_PRODUCTS))[0], 24);
    }
}
