//! Where the databases are and how long to wait for them, read from the environment the operator sets.

use crate::{ShardedPool, ShardsError};
use shop_contract::shard_map::{Address, FILE, MOUNT_PATH, ShardMap};
use shop_contract::{database, env};
use shop_kit_config::{Env, Secret};
use shop_kit_tls::Tls;
use std::path::PathBuf;
use std::time::Duration;

/// The names of the optional databases on a server that the operator does not run.
const INVENTORY_DATABASE: &str = "SHOP_INVENTORY_DATABASE";
const CONTENT_DATABASE: &str = "SHOP_CONTENT_DATABASE";
const ANALYTICS_DATABASE: &str = "SHOP_ANALYTICS_DATABASE";

/// Longer than the active region needs to continue without its standby.
const BARRIER: Duration = Duration::from_secs(6);

/// A role of a database.
#[derive(Clone, Debug)]
pub struct Credentials {
    pub database: String,
    pub user: String,
    pub password: Secret,
    pub tls: Option<Tls>,
    /// Set for an external server, which has no pooler that follows a failover: the name of the database there.
    pub external: Option<String>,
}

/// How long to wait for a connection, and how many to hold to one server.
#[derive(Clone, Copy, Debug)]
pub struct Timeouts {
    /// How long a request waits for a connection, also while the primary changes. In a long outage it is a tenth.
    pub acquire: Duration,
    /// After which the server itself ends a statement; set at the role by migrations.
    pub statement: Duration,
    pub connections: u32,
    /// How long to wait for the standby region at the replication barrier. `None` means that there is no barrier.
    pub barrier: Option<Duration>,
    /// Whether migrations accept a standby that already has them.
    pub accepts_standby: bool,
}

/// A database without shards: `catalog`, `payments` or `analytics`.
#[derive(Clone, Debug)]
pub struct DatabaseSettings {
    pub credentials: Credentials,
    pub pooler: Address,
    pub primary: Address,
    /// For reads that may lag behind. Only the catalogue has one.
    pub replica: Option<Address>,
    pub timeouts: Timeouts,
}

/// The orders: every shard is in the map.
#[derive(Clone, Debug)]
pub struct OrdersSettings {
    pub credentials: Credentials,
    pub shard_map: PathBuf,
    pub timeouts: Timeouts,
}

/// The database `inventory` or `content`. Its map comes with the environment, and a move replaces it through the closed
/// servers' notes.
#[derive(Clone, Debug)]
pub struct ProductShardSettings {
    pub credentials: Credentials,
    pub map: ShardMap,
    pub timeouts: Timeouts,
}

/// What migrations need to know of a database with shards.
pub trait ShardSettings: Send + Sync {
    fn map(&self) -> Result<ShardMap, ShardsError>;
    fn credentials(&self) -> &Credentials;
    fn timeouts(&self) -> Timeouts;
}

impl ShardSettings for OrdersSettings {
    fn map(&self) -> Result<ShardMap, ShardsError> {
        ShardedPool::read_map(&self.shard_map)
    }

    fn credentials(&self) -> &Credentials {
        &self.credentials
    }

    fn timeouts(&self) -> Timeouts {
        self.timeouts
    }
}

impl ShardSettings for ProductShardSettings {
    fn map(&self) -> Result<ShardMap, ShardsError> {
        Ok(self.map.clone())
    }

    fn credentials(&self) -> &Credentials {
        &self.credentials
    }

    fn timeouts(&self) -> Timeouts {
        self.timeouts
    }
}

impl Default for Timeouts {
    fn default() -> Self {
        Self {
            acquire: Duration::from_secs(5),
            statement: Duration::from_secs(5),
            connections: 8,
            barrier: None,
            accepts_standby: false,
        }
    }
}

impl Timeouts {
    fn read(env: &Env) -> Option<Self> {
        let connections = env.parsed_or(env::POOL_SIZE, Self::default().connections)?;
        if connections == 0 {
            env.problem(env::POOL_SIZE, "is 0: must be at least 1");
            return None;
        }
        Some(Self {
            connections,
            barrier: env.parsed_or(env::REPLICATION_BARRIER, false)?.then_some(BARRIER),
            accepts_standby: env.parsed_or(env::SERVING_STANDBY, false)?,
            ..Self::default()
        })
    }
}

impl DatabaseSettings {
    pub fn catalog(env: &Env) -> Option<Self> {
        let replica = match env.optional(env::CATALOG_REPLICA_HOST) {
            Some(_) => address(env, env::CATALOG_REPLICA_HOST, env::CATALOG_REPLICA_PORT).map(Some),
            None => Some(None),
        };
        let database = Self::read(
            env,
            (database::CATALOG, env::CATALOG_USER, env::CATALOG_PASSWORD),
            (env::CATALOG_HOST, env::CATALOG_PORT),
            (env::CATALOG_PRIMARY_HOST, env::CATALOG_PRIMARY_PORT),
        );
        Some(Self {
            replica: replica?,
            ..database?
        })
    }

    pub fn payments(env: &Env) -> Option<Self> {
        Self::read(
            env,
            (database::PAYMENTS, env::PAYMENTS_USER, env::PAYMENTS_PASSWORD),
            (env::PAYMENTS_HOST, env::PAYMENTS_PORT),
            (env::PAYMENTS_PRIMARY_HOST, env::PAYMENTS_PRIMARY_PORT),
        )
    }

    /// `None` is a problem, and `Some(None)` is a shop that keeps its analytics in the catalogue.
    pub fn analytics(env: &Env) -> Option<Option<Self>> {
        if env.optional(env::ANALYTICS_HOST).is_none() {
            return Some(None);
        }
        let database = Self::read(
            env,
            (database::ANALYTICS, env::ANALYTICS_USER, env::ANALYTICS_PASSWORD),
            (env::ANALYTICS_HOST, env::ANALYTICS_PORT),
            (env::ANALYTICS_PRIMARY_HOST, env::ANALYTICS_PRIMARY_PORT),
        );
        database.map(Some)
    }

    /// The names of a database, of its role's variables and of those of its two addresses.
    fn read(env: &Env, role: (&str, &str, &str), pooler: (&str, &str), primary: (&str, &str)) -> Option<Self> {
        let credentials = credentials(env, role);
        let (pooler, primary) = (address(env, pooler.0, pooler.1), address(env, primary.0, primary.1));
        let timeouts = Timeouts::read(env);
        Some(Self {
            credentials: credentials?,
            pooler: pooler?,
            primary: primary?,
            replica: None,
            timeouts: timeouts?,
        })
    }
}

impl OrdersSettings {
    pub fn read(env: &Env) -> Option<Self> {
        let credentials = credentials(env, (database::ORDERS, env::ORDERS_USER, env::ORDERS_PASSWORD));
        let timeouts = Timeouts::read(env);
        let default = format!("{MOUNT_PATH}/{FILE}");
        let shard_map = env.optional(env::SHARD_MAP).unwrap_or(default).into();
        Some(Self {
            credentials: credentials?,
            shard_map,
            timeouts: timeouts?,
        })
    }
}

impl ProductShardSettings {
    /// `None` is a problem, and `Some(None)` is a shop that keeps its stock in the catalogue.
    pub fn inventory(env: &Env) -> Option<Option<Self>> {
        let role = (database::INVENTORY, env::INVENTORY_USER, env::INVENTORY_PASSWORD);
        Self::read(env, env::INVENTORY_SHARDS, role)
    }

    /// `None` is a problem, and `Some(None)` is a shop that keeps descriptions and history in the catalogue.
    pub fn content(env: &Env) -> Option<Option<Self>> {
        let role = (database::CONTENT, env::CONTENT_USER, env::CONTENT_PASSWORD);
        Self::read(env, env::CONTENT_SHARDS, role)
    }

    fn read(env: &Env, shards: &str, role: (&str, &str, &str)) -> Option<Option<Self>> {
        let Some(map) = env.optional(shards) else {
            return Some(None);
        };
        let map = ShardMap::parse(&map).inspect_err(|error| env.problem(shards, error.to_string()));
        let credentials = credentials(env, role);
        let timeouts = Timeouts::read(env);
        Some(Some(Self {
            credentials: credentials?,
            map: map.ok()?,
            timeouts: timeouts?,
        }))
    }
}

/// Whether the operator has allowed a transfer to begin, by the value of its `variable`. `None` is a problem.
pub fn may_begin_transfer(env: &Env, variable: &str) -> Option<bool> {
    match env.optional(variable).as_deref() {
        None | Some(env::TRANSFER_PREPARE) => Some(false),
        Some(env::TRANSFER_START) => Some(true),
        Some(other) => {
            let allowed = format!("{} or {}", env::TRANSFER_PREPARE, env::TRANSFER_START);
            env.problem(variable, format!("is `{other}`: must be {allowed}"));
            None
        }
    }
}

fn credentials(env: &Env, (database, user, password): (&str, &str, &str)) -> Option<Credentials> {
    let (user, password) = (env.text(user), env.secret(password));
    let name = match database {
        database::CATALOG => env::CATALOG_DATABASE,
        database::ORDERS => env::ORDERS_DATABASE,
        database::INVENTORY => INVENTORY_DATABASE,
        database::CONTENT => CONTENT_DATABASE,
        database::ANALYTICS => ANALYTICS_DATABASE,
        _ => env::PAYMENTS_DATABASE,
    };
    let external = env.optional(&env::external(database));
    Some(Credentials {
        external: external.map(|_| env.optional(name).unwrap_or_else(|| database.to_owned())),
        database: database.to_owned(),
        user: user?,
        password: password?,
        tls: Tls::for_datastore(env, database),
    })
}

fn address(env: &Env, host: &str, port: &str) -> Option<Address> {
    let (host, port) = (env.text(host), env.parsed(port));
    Some(Address {
        host: host?,
        port: port?,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn env(names: &[&'static str]) -> Env {
        Env::of(names.iter().map(|name| (*name, "7".to_owned())))
    }

    #[test]
    fn a_replica_is_optional_but_not_half_of_one() {
        let required = [
            env::CATALOG_USER,
            env::CATALOG_PASSWORD,
            env::CATALOG_HOST,
            env::CATALOG_PORT,
            env::CATALOG_PRIMARY_HOST,
            env::CATALOG_PRIMARY_PORT,
        ];
        let read = |more: &[&'static str]| {
            let env = env(&[&required, more].concat());
            let settings = DatabaseSettings::catalog(&env);
            env.finish(settings)
        };
        assert!(read(&[]).unwrap().replica.is_none());
        let both = read(&[env::CATALOG_REPLICA_HOST, env::CATALOG_REPLICA_PORT]).unwrap();
        assert_eq!(both.replica.unwrap().port, 7);
        assert!(read(&[env::CATALOG_REPLICA_HOST]).is_err());
    }

    #[test]
    fn whatever_payments_lack_is_named_at_once() {
        let env = env(&[env::PAYMENTS_USER]);
        let settings = DatabaseSettings::payments(&env);
        assert_eq!(env.finish(settings).unwrap_err().0.len(), 5);
    }
}
