//! The environment in which a service finds its databases: those with shards by a shard map, the others by their
//! pooler, their primary for migrations, and the standbys that may be read.

use super::{Database, ShardId, credentials, names, shards};
use crate::component::fragment::env::{plain, secret};
use crate::component::fragment::passwords::login;
use crate::names::{ALL_IN_ONE, address, host};
use crate::shop::ValidatedShop;
use crate::task::SecretRef;
use k8s_openapi::api::core::v1::EnvVar;
use shop_contract::database::{ANALYTICS, CATALOG, CONTENT, INVENTORY, ORDERS, PAYMENTS};
use shop_contract::service::Uses;
use shop_contract::{env, port, shard_map};

pub fn environment(uses: Uses, shop: &ValidatedShop) -> Vec<EnvVar> {
    match uses {
        Uses::Orders => vec![
            plain(env::SHARD_MAP, format!("{}/{}", shard_map::MOUNT_PATH, shard_map::FILE)),
            plain(env::ORDERS_USER, login(ORDERS)),
            password(env::ORDERS_PASSWORD, ORDERS, shop),
        ],
        Uses::Catalog => {
            let mut variables = database(shop, CATALOG, &CATALOG_NAMES);
            variables.extend(readers(shop));
            variables
        }
        Uses::Payments => database(shop, PAYMENTS, &PAYMENTS_NAMES),
        Uses::Stock => by_product(
            shop,
            INVENTORY,
            [env::INVENTORY_SHARDS, env::INVENTORY_USER, env::INVENTORY_PASSWORD],
        ),
        Uses::Content => by_product(
            shop,
            CONTENT,
            [env::CONTENT_SHARDS, env::CONTENT_USER, env::CONTENT_PASSWORD],
        ),
        Uses::Analytics => database(shop, ANALYTICS, &ANALYTICS_NAMES),
        _ => Vec::new(),
    }
}

/// The three variables of a database that is sharded by product.
fn by_product(shop: &ValidatedShop, database: &str, [map, user, secret]: [&str; 3]) -> Vec<EnvVar> {
    vec![
        plain(map, serde_json::json!(shards::product_map(shop, database)).to_string()),
        plain(user, login(database)),
        password(secret, database, shop),
    ]
}

/// The six variables of a database that is not sharded.
struct Names {
    host: &'static str,
    port: &'static str,
    primary_host: &'static str,
    primary_port: &'static str,
    user: &'static str,
    password: &'static str,
}

const CATALOG_NAMES: Names = Names {
    host: env::CATALOG_HOST,
    port: env::CATALOG_PORT,
    primary_host: env::CATALOG_PRIMARY_HOST,
    primary_port: env::CATALOG_PRIMARY_PORT,
    user: env::CATALOG_USER,
    password: env::CATALOG_PASSWORD,
};

const PAYMENTS_NAMES: Names = Names {
    host: env::PAYMENTS_HOST,
    port: env::PAYMENTS_PORT,
    primary_host: env::PAYMENTS_PRIMARY_HOST,
    primary_port: env::PAYMENTS_PRIMARY_PORT,
    user: env::PAYMENTS_USER,
    password: env::PAYMENTS_PASSWORD,
};

const ANALYTICS_NAMES: Names = Names {
    host: env::ANALYTICS_HOST,
    port: env::ANALYTICS_PORT,
    primary_host: env::ANALYTICS_PRIMARY_HOST,
    primary_port: env::ANALYTICS_PRIMARY_PORT,
    user: env::ANALYTICS_USER,
    password: env::ANALYTICS_PASSWORD,
};

fn database(shop: &ValidatedShop, database: &str, names: &Names) -> Vec<EnvVar> {
    let shard = ShardId::only(shop.database(database));
    let host = |service: String| host(&shop.namespace, &service);
    vec![
        plain(names.host, host(names::pooler(&shop.name, &shard))),
        plain(names.port, port::PGBOUNCER.to_string()),
        plain(names.primary_host, host(names::scope(&shop.name, &shard))),
        plain(names.primary_port, port::POSTGRES.to_string()),
        plain(names.user, login(database)),
        password(names.password, database, shop),
    ]
}

fn password(variable: &str, database: &str, shop: &ValidatedShop) -> EnvVar {
    secret(variable, &SecretRef::of(&shop.name, credentials::of_database(database)))
}

/// Where the catalogue's standbys are read, if they are.
fn readers(shop: &ValidatedShop) -> Vec<EnvVar> {
    if !shop.database(CATALOG).reads_standbys() {
        return Vec::new();
    }
    let pooler = names::readers_pooler(&shop.name, &ShardId::only(shop.database(CATALOG)));
    vec![
        plain(env::CATALOG_REPLICA_HOST, host(&shop.namespace, &pooler)),
        plain(env::CATALOG_REPLICA_PORT, port::PGBOUNCER.to_string()),
    ]
}

/// Reconciliation connects to these standbys without a pooler, because only one of its workers reads at a time. A shop in a
/// single process has too little history to gain from them, and would restart whenever a database gets its second standby.
pub fn standbys_environment(shop: &ValidatedShop) -> Vec<EnvVar> {
    if shop.services.iter().any(|service| service.name == ALL_IN_ONE) {
        return Vec::new();
    }
    let variable = |database: &Database| {
        let of_any_shard = || names::replicas_of_any_shard(&shop.name, &database.name);
        let (name, service) = match database.name.as_str() {
            ORDERS => (env::ORDERS_STANDBYS, of_any_shard()),
            INVENTORY => (env::INVENTORY_STANDBYS, of_any_shard()),
            PAYMENTS => (
                env::PAYMENTS_STANDBYS,
                names::replicas(&shop.name, &ShardId::only(database)),
            ),
            _ => return None,
        };
        Some(plain(name, address(&shop.namespace, &service, port::POSTGRES)))
    };
    let databases = shop.datastores.databases.iter();
    let readable = databases.filter(|it| it.has_readable_standbys() && !it.floor.is_being_added());
    readable.filter_map(variable).collect()
}
