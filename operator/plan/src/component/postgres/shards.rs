//! The shards of a database, and the map from buckets to those of `orders`.
//! See docs/decisions/pod-addresses.md.

use super::names;
use super::settings::Database;
use crate::names::host;
use crate::shop::ValidatedShop;
use serde::{Deserialize, Serialize};
use shop_contract::database::{CATALOG, PAYMENTS};
use shop_contract::port;
use shop_contract::shard_map::{Address, ShardMap};

/// One database cluster: `catalog` or `payments` (always shard 0), or a shard of `orders`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ShardId {
    pub database: String,
    pub index: u16,
}

impl ShardId {
    /// The only shard of a database that has one.
    pub fn only(database: &str) -> Self {
        Self {
            database: database.into(),
            index: 0,
        }
    }
}

/// Every shard of a database, in order.
pub fn ids(database: &Database) -> impl Iterator<Item = ShardId> {
    (0..database.shards).map(move |index| ShardId {
        database: database.name.clone(),
        index,
    })
}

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
    let place = match shard.database.as_str() {
        CATALOG => 0,
        PAYMENTS => 1,
        _ => 2 + shard.index,
    };
    Ports {
        postgres: port::POSTGRES + place,
        patroni: port::PATRONI + place,
        pooler: port::PGBOUNCER + place,
    }
}

/// The first map of a shop: buckets evenly over the shards, generation 1.
pub fn even_map(shop: &ValidatedShop) -> ShardMap {
    ShardMap::even(1, shop.orders().shards, |index| addresses(shop, index))
}

/// The same buckets, where their shards answer now.
pub fn with_addresses(shop: &ValidatedShop, mut map: ShardMap) -> ShardMap {
    for shard in &mut map.shards {
        (shard.pooler, shard.primary) = addresses(shop, shard.index);
    }
    map
}

/// Of the pooler and of the primary of a shard of `orders`.
fn addresses(shop: &ValidatedShop, index: u16) -> (Address, Address) {
    let shard = ShardId {
        database: shop.orders().name.clone(),
        index,
    };
    let at = |service: String, port| Address {
        host: host(&shop.namespace, &service),
        port,
    };
    (
        at(names::pooler(&shop.name, &shard), port::PGBOUNCER),
        at(names::scope(&shop.name, &shard), port::POSTGRES),
    )
}
