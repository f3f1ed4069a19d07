//! The environment and the files through which a service finds an external datastore.

use super::{External, Kind};
use crate::component::fragment::env::{optional_config, plain, secret};
use crate::component::fragment::volume::PodVolumes;
use crate::datastore::external::{AUTHORITIES, PASSWORD, USERNAME};
use crate::names;
use crate::shop::ValidatedShop;
use k8s_openapi::api::core::v1::EnvVar;
use shop_contract::database::{CATALOG, ORDERS};
use shop_contract::{env, shard_map};

const CACHE_PREFIX: &str = "cache-prefix";

/// The entry of the shop's records that holds the prefix of its keys in an external Redis. No cached value survives a
/// restore, or a shop that is created again. A pod template could not carry it, because it is held while an upgrade waits.
pub fn cache_prefix(shop: &ValidatedShop) -> Option<(&'static str, String)> {
    shop.datastores.external(crate::component::redis::NAME)?;
    let restore = shop.restored_at.map_or(0, |it| it.as_second());
    Some((CACHE_PREFIX, format!("shop:{}:{restore}:", shop.uid)))
}

fn folder(external: &External) -> String {
    format!("/etc/shop/external/{}", external.name)
}

/// The CAs are a file because a provider's bundle can exceed the 128 KiB that Linux allows for one variable.
pub fn with_authorities(volumes: PodVolumes, external: &External) -> PodVolumes {
    if !external.has_tls {
        return volumes;
    }
    let name = format!("external-{}", external.name);
    volumes.optional_secret(&name, &external.secret, &[AUTHORITIES], &folder(external))
}

pub fn environment(external: &External, shop: &ValidatedShop) -> Vec<EnvVar> {
    let all = external.endpoints.iter().map(|it| format!("{}:{}", it.host, it.port));
    let addresses = Vec::from_iter(all).join(",");
    let ([user, password], mut variables) = match &external.kind {
        Kind::Postgres { database } => postgres(external, database),
        Kind::Redis { is_cluster } => {
            let variables = vec![
                plain(env::REDIS_ADDRESSES, addresses),
                plain(env::REDIS_MODE, if *is_cluster { "cluster" } else { "single" }),
                optional_config(env::REDIS_PREFIX, &names::accepted_spec(&shop.name), CACHE_PREFIX),
            ];
            ([env::REDIS_USER, env::REDIS_PASSWORD], variables)
        }
        Kind::RabbitMq { vhost, .. } => (
            [env::RABBITMQ_USER, env::RABBITMQ_PASSWORD],
            vec![
                plain(env::RABBITMQ_ADDRESSES, addresses),
                plain(env::RABBITMQ_VHOST, vhost),
            ],
        ),
        Kind::Kafka { mechanism, prefix } => (
            [env::KAFKA_USER, env::KAFKA_PASSWORD],
            vec![
                plain(env::KAFKA_ADDRESSES, addresses),
                plain(env::KAFKA_MECHANISM, mechanism),
                plain(env::KAFKA_PREFIX, prefix),
            ],
        ),
        Kind::OpenSearch { prefix } => {
            let scheme = if external.has_tls { "https" } else { "http" };
            let url = plain(env::SEARCH_URL, format!("{scheme}://{addresses}"));
            (
                [env::SEARCH_USER, env::SEARCH_PASSWORD],
                vec![url, plain(env::SEARCH_PREFIX, prefix)],
            )
        }
    };
    let tls = match external.has_tls {
        true => format!("{}/{AUTHORITIES}", folder(external)),
        false => env::PLAINTEXT.into(),
    };
    variables.extend([
        plain(&env::external(&external.name), tls),
        secret(user, &external.secret_key(USERNAME)),
        secret(password, &external.secret_key(PASSWORD)),
    ]);
    variables
}

/// Also returns the names of the variables for the user and the password.
fn postgres(external: &External, database: &str) -> ([&'static str; 2], Vec<EnvVar>) {
    let (login, name, addresses) = match external.name.as_str() {
        ORDERS => {
            let map = plain(env::SHARD_MAP, format!("{}/{}", shard_map::MOUNT_PATH, shard_map::FILE));
            let variables = vec![map, plain(env::ORDERS_DATABASE, database)];
            return ([env::ORDERS_USER, env::ORDERS_PASSWORD], variables);
        }
        CATALOG => (
            [env::CATALOG_USER, env::CATALOG_PASSWORD],
            env::CATALOG_DATABASE,
            [
                (env::CATALOG_HOST, env::CATALOG_PORT),
                (env::CATALOG_PRIMARY_HOST, env::CATALOG_PRIMARY_PORT),
            ],
        ),
        _ => (
            [env::PAYMENTS_USER, env::PAYMENTS_PASSWORD],
            env::PAYMENTS_DATABASE,
            [
                (env::PAYMENTS_HOST, env::PAYMENTS_PORT),
                (env::PAYMENTS_PRIMARY_HOST, env::PAYMENTS_PRIMARY_PORT),
            ],
        ),
    };
    let at = &external.endpoints[0];
    let address = |(host, port)| [plain(host, &at.host), plain(port, at.port.to_string())];
    let variables = addresses.into_iter().flat_map(address).chain([plain(name, database)]);
    (login, variables.collect())
}
