//! A restored shop gets the shards of its restore point.

use super::sizes::{LARGE, restored};
use super::world::{apply, claim_volumes, known};
use crate::component::postgres::shards::even_map;
use crate::component::postgres::{Shard, backup};
use crate::fixtures::{empty_world, shop_of};
use crate::shop::ValidatedShop;
use crate::{Observed, Seen};
use serde_json::{Value, from_value, json};

/// The shop has been created, and its members have found so many shards in the restore point.
fn refusing(spec: &str, shards: u16) -> Observed {
    let mut seen = empty_world();
    apply(&mut seen, spec);
    claim_volumes(&mut seen);
    let message = format!("not restored: BackupFailed: the point needs spec.postgres.orders.shards: {shards}\n");
    let status = json!({"phase": "Running", "containerStatuses": [{
        "name": "postgres", "image": "", "imageID": "", "ready": false, "restartCount": 1,
        "state": {"waiting": {"reason": "CrashLoopBackOff"}}, "lastState": {"terminated": {"exitCode": 1, "message": message}},
    }]});
    for pod in known(&mut seen.pods) {
        pod.status = from_value(status.clone()).unwrap();
    }
    seen
}

/// The shards of `orders` that a member compares with those of the restore point.
fn expected_by_members(shop: &ValidatedShop) -> usize {
    let file = backup::file(&Shard::all_of(shop, shop.database("catalog"))[0]).unwrap();
    let file: Value = serde_json::from_str(&file).unwrap();
    file["restore"]["stanzas"].as_array().unwrap().len() - 2
}

#[test]
fn a_manifest_with_only_an_audience_restores_a_point_with_more_shards() {
    for (postgres, shards) in [("{}", 16), ("{orders: {revision: 1}}", 64)] {
        let spec = restored(&format!("{LARGE}\npostgres: {postgres}"));
        let mut seen = refusing(&spec, shards);
        for _ in 0..2 {
            let shop = apply(&mut seen, &spec);
            assert_eq!(expected_by_members(&shop), usize::from(shards), "{postgres}");
            assert!(shop.orders().moving.is_none() && shop.orders().pending.is_none());
            // The members are replaced, and their messages go with them.
            known(&mut seen.pods).clear();
            claim_volumes(&mut seen);
        }
    }
}

#[test]
fn added_shards_have_volumes_for_their_share_and_are_found_by_their_claims() {
    // It begins with 12 shards, so the claim whose name comes last is among the first.
    let audience = "audience: {dailyActiveUsers: 20M, ordersPerDay: 10M}";
    let spec = restored(&format!("{audience}\npostgres: {{orders: {{revision: 1}}}}"));
    let mut seen = refusing(&spec, 64);
    let sized = shop_of(&format!("{audience}\npostgres: {{orders: {{shards: 64}}}}"));
    for _ in 0..2 {
        assert_eq!(apply(&mut seen, &spec).orders().storage, sized.orders().storage);
        claim_volumes(&mut seen);
    }
    let mut only_volumes = Observed {
        claims: seen.claims,
        ..empty_world()
    };
    assert_eq!(apply(&mut only_volumes, audience).orders().shards, 64);
}

#[test]
fn the_message_changes_neither_written_shards_nor_a_shop_with_customers() {
    let written = |shards| restored(&format!("{LARGE}\npostgres: {{orders: {{shards: {shards}}}}}"));
    let mut seen = refusing(&written(8), 16);
    assert_eq!(apply(&mut seen, &written(8)).orders().shards, 8);
    assert_eq!(apply(&mut seen, &written(16)).orders().shards, 16);

    let mut seen = refusing(&restored(LARGE), 16);
    seen.shard_map = Seen::Known(even_map(&shop_of(LARGE)));
    assert_eq!(apply(&mut seen, &restored(LARGE)).orders().shards, 6);
    assert_eq!(
        apply(&mut refusing(&restored(LARGE), 4), &restored(LARGE))
            .orders()
            .shards,
        6
    );
    assert_eq!(apply(&mut refusing(LARGE, 16), LARGE).orders().shards, 6);
    assert_eq!(
        apply(&mut refusing(&restored(LARGE), 0), &restored(LARGE))
            .orders()
            .shards,
        6
    );
}
