//! The settings of `product`, read from the environment the operator sets. The worker and the API need other ones.

use crate::picture::bucket::Bucket;
use crate::search::engine::Client;
use shop_contract::env;
use shop_kit_config::{Env, HostPort, Secret};
use shop_kit_events::Broker;
use shop_kit_postgres::{DatabaseSettings, ProductShardSettings, may_begin_transfer};
use shop_kit_tls::Tls;
use shop_kit_token::Verifier;
use std::num::NonZeroU16;

const HISTORY_KEEP_MONTHS: &str = "PRODUCT_HISTORY_KEEP_MONTHS";

#[derive(Clone, Debug)]
pub struct Storage {
    pub catalog: DatabaseSettings,
    /// Only in a shop that has the database `content`.
    pub content: Option<ProductShardSettings>,
}

#[derive(Clone)]
pub struct ApiConfig {
    pub storage: Storage,
    /// None: nothing is cached.
    pub redis: Option<RedisSettings>,
    pub pictures: Option<Bucket>,
    pub search: Option<Client>,
    pub verifier: Verifier,
}

#[derive(Clone, Debug)]
pub struct WorkConfig {
    pub storage: Storage,
    pub redis: Option<RedisSettings>,
    pub pictures: Option<Bucket>,
    pub search: Option<Client>,
    pub broker: Broker,
    /// None: the history of edits is kept forever.
    pub history_months: Option<NonZeroU16>,
    pub may_begin_transfer: bool,
}

#[derive(Clone, Debug)]
pub struct RedisSettings {
    pub addresses: Vec<HostPort>,
    pub cluster: bool,
    pub user: String,
    pub password: Secret,
    pub tls: Option<Tls>,
    /// The text before each key.
    pub prefix: String,
}

impl Storage {
    pub fn read(env: &Env) -> Option<Self> {
        let (catalog, content) = (DatabaseSettings::catalog(env), ProductShardSettings::content(env));
        Some(Self {
            catalog: catalog?,
            content: content?,
        })
    }
}

impl ApiConfig {
    pub fn read(env: &Env) -> Option<Self> {
        let (storage, redis) = (Storage::read(env), RedisSettings::read(env));
        let verifier = Verifier::read(env);
        Some(Self {
            pictures: Bucket::read(env)?,
            search: Client::read(env)?,
            storage: storage?,
            redis: redis?,
            verifier: verifier?,
        })
    }
}

impl WorkConfig {
    pub fn read(env: &Env) -> Option<Self> {
        let (storage, redis) = (Storage::read(env), RedisSettings::read(env));
        let (broker, history_months) = (Broker::read(env), env.parsed_if_set(HISTORY_KEEP_MONTHS));
        Some(Self {
            pictures: Bucket::read(env)?,
            search: Client::read(env)?,
            storage: storage?,
            redis: redis?,
            broker: broker?,
            history_months: history_months?,
            may_begin_transfer: may_begin_transfer(env, env::CONTENT_TRANSFER)?,
        })
    }
}

impl RedisSettings {
    /// `Some(None)` when no address is set: a shop without a cache.
    fn read(env: &Env) -> Option<Option<Self>> {
        if env.optional(env::REDIS_ADDRESSES).is_none() {
            return Some(None);
        }
        let (addresses, user) = (env.host_ports(env::REDIS_ADDRESSES), env.text(env::REDIS_USER));
        let password = env.secret(env::REDIS_PASSWORD);
        let cluster = match env.text(env::REDIS_MODE).as_deref() {
            Some("cluster") => Some(true),
            Some("single") => Some(false),
            Some(other) => {
                env.problem(env::REDIS_MODE, format!("is `{other}`: must be cluster or single"));
                None
            }
            None => None,
        };
        Some(Some(Self {
            addresses: addresses?,
            cluster: cluster?,
            user: user?,
            password: password?,
            tls: Tls::for_datastore(env, "redis"),
            prefix: env.optional(env::REDIS_PREFIX).unwrap_or_else(|| "shop:".into()),
        }))
    }
}
