//! Passwords of the databases: keys of the shop's generated Secret.

pub use crate::datastore::postgres::PATRONI_PASSWORD as PATRONI;
use crate::transfer::optional_databases;
use shop_api::spec::Postgres;
use shop_contract::database;

pub const SUPERUSER: &str = "postgres-superuser";
pub const REPLICATION: &str = "postgres-replication";
pub const REWIND: &str = "postgres-rewind";
/// Pauses poolers; no role of a database.
pub const POOLER: &str = "postgres-pooler";
/// Reads statistics of servers and poolers. It locks nothing: the operator gives the role whatever password this is.
pub const MONITOR: &str = "postgres-monitor";

/// The password of a database's role: `orders-password`.
pub fn of_database(database: &str) -> String {
    format!("{database}-password")
}

pub fn all() -> Vec<String> {
    let of_postgres = [SUPERUSER, REPLICATION, REWIND, POOLER, PATRONI, MONITOR].map(str::to_owned);
    of_postgres.into_iter().chain(database::ALL.map(of_database)).collect()
}

/// The passwords of the optional databases in this section.
pub fn optional(spec: &Postgres) -> impl Iterator<Item = String> {
    optional_databases(spec).map(of_database)
}

/// Roles and their passwords are part of the data; `label` is a shard's: `orders-0`.
pub fn is_locked_by(credential: &str, label: &str) -> bool {
    let database = label.rsplit_once('-').map(|(database, _)| database);
    [SUPERUSER, REPLICATION, REWIND].contains(&credential)
        || database.is_some_and(|database| credential == of_database(database))
}
