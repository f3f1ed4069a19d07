//! The shards of a database, and the maps from buckets to shards.
//! See docs/decisions/pod-addresses.md.

use super::{Database, names};
use crate::component::external;
use crate::datastore::View;
pub use crate::datastore::postgres::{ShardId, ids};
use crate::names::host;
use crate::observed::{Observed, Seen};
use crate::shop::ValidatedShop;
use shop_contract::database::{ANALYTICS, CATALOG, CONTENT, INVENTORY, ORDERS, PAYMENTS};
use shop_contract::port;
use shop_contract::shard_map::{Address, ShardMap};

/// Where the servers and poolers of one shard listen. No other shard of the shop has the same ports: after a restart of nodes an
/// address may belong to another database's pod before everybody has heard of it, and whoever goes there must find nobody
/// rather than the wrong server. Behind a Service it is the usual port all the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ports {
    pub postgres: u16,
    pub patroni: u16,
    pub pooler: u16,
}

pub fn ports(shard: &ShardId) -> Ports {
    // Each move takes new indexes.
    let place = match (shard.database.as_str(), shard.index) {
        (CATALOG, 0) => 0,
        (PAYMENTS, 0) => 1,
        (CATALOG, index) => 900 + index % 50,
        (PAYMENTS, index) => 950 + index % 50,
        // The places below 1000 are taken, and those up to 3575 would give its servers the ports of poolers or Patroni.
        (INVENTORY, index) => 4000 + index % 256,
        (CONTENT, index) => 4256 + index % 256,
        (ANALYTICS, index) => 4512 + index % 50,
        (_, index) => 2 + index % 898,
    };
    Ports {
        postgres: port::POSTGRES + place,
        patroni: port::PATRONI + place,
        pooler: port::PGBOUNCER + place,
    }
}

/// The first map of a shop: buckets evenly over the shards, generation 1.
pub fn even_map(shop: &ValidatedShop) -> ShardMap {
    evenly(shop, shop.orders(), 1)
}

/// The map of a database that is sharded by product, whose shards always have equal ranges. It has generation 0, so that a
/// running pod prefers any map that it finds in the note of a server that a move has closed.
pub(super) fn product_map(shop: &ValidatedShop, database: &str) -> ShardMap {
    evenly(shop, shop.database(database), 0)
}

fn evenly(shop: &ValidatedShop, database: &Database, generation: u64) -> ShardMap {
    let id = |position| ShardId {
        database: database.name.clone(),
        index: database.first + position,
    };
    let mut map = ShardMap::even(generation, database.shards, |it| addresses(shop, &id(it)));
    map.shards.iter_mut().for_each(|it| it.index += database.first);
    map
}

/// The map to publish. One that exists keeps its buckets until a mover reports another. Where customers may have moved, one
/// that is lost is asked of the shards.
pub fn map(shop: &ValidatedShop, seen: &Observed) -> Result<ShardMap, String> {
    if let Some(orders) = shop.datastores.external(ORDERS) {
        return external::gate::shard_map(orders, shop, seen);
    }
    let orders = shop.orders();
    let moved = orders.moving.as_ref().and_then(|it| it.report.map.as_ref());
    let is_its = |map: &&ShardMap| {
        orders.moving.is_some()
            || map.shards.iter().all(|it| it.index >= orders.first)
                && map.shards.iter().any(|it| it.index == orders.first)
    };
    if let Seen::Unknown(why) = &seen.shard_map {
        return Err(format!("the shard map cannot be read, and is not modified: {why}"));
    }
    if let Some(newest) = moved
        .into_iter()
        .chain(seen.shard_map.known().filter(is_its))
        .max_by_key(|it| it.generation)
    {
        return Ok(with_addresses(shop, newest.clone()));
    }
    let mut map = even_map(shop);
    let has_volumes = seen.claims.known().is_some_and(|it| !it.is_empty());
    let is_first = match shop.map_generation {
        0 => !has_volumes && !super::backup::guards_creation(shop),
        generation => generation == 1,
    };
    if is_first && orders.first == 0 && orders.moving.is_none() {
        return Ok(map);
    }
    map.generation = shop.map_generation.max(1);
    for (shard, id) in map.shards.iter_mut().zip(ids(orders)) {
        let view = seen.datastore(&names::scope(&shop.name, &id), View::postgres);
        let Some(contents) = view.known().and_then(|it| it.contents.as_ref()) else {
            return Err(format!(
                "the shard map is published when {} has reported its buckets",
                names::label(&id)
            ));
        };
        if let Some(buckets) = contents.note.buckets {
            shard.buckets = vec![buckets];
            map.generation = map.generation.max(2);
        }
        if let Some(told) = contents.note.map.clone().filter(|it| it.generation >= map.generation) {
            return Ok(with_addresses(shop, told));
        }
    }
    map.check().map_err(|error| format!("the shards disagree: {error}"))?;
    Ok(map)
}

/// The same buckets, where their shards answer now.
pub fn with_addresses(shop: &ValidatedShop, mut map: ShardMap) -> ShardMap {
    for shard in &mut map.shards {
        (shard.pooler, shard.primary) = addresses(
            shop,
            &ShardId {
                database: shop.orders().name.clone(),
                index: shard.index,
            },
        );
    }
    map
}

/// Of the pooler and of the primary of a shard.
pub(crate) fn addresses(shop: &ValidatedShop, shard: &ShardId) -> (Address, Address) {
    let at = |service: String, port| Address {
        host: host(&shop.namespace, &service),
        port,
    };
    (
        at(names::pooler(&shop.name, shard), port::PGBOUNCER),
        at(names::scope(&shop.name, shard), port::POSTGRES),
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn the_optional_databases_share_no_port_with_any_other() {
        let all = |database: &str, count: u16| {
            let of = |index| {
                ports(&ShardId {
                    database: database.into(),
                    index,
                })
            };
            BTreeSet::from_iter((0..count).map(of).flat_map(|it| [it.postgres, it.patroni, it.pooler]))
        };
        for (database, places) in [(INVENTORY, 256), (CONTENT, 256), (ANALYTICS, 50)] {
            let own = all(database, 1000);
            assert_eq!(own.len(), 3 * places);
            let mut others = shop_contract::database::KNOWN.into_iter().filter(|it| *it != database);
            assert!(others.all(|other| own.is_disjoint(&all(other, 1000))), "{database}");
        }
    }
}
