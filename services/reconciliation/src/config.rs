//! The settings of `reconciliation`, read from the environment the operator sets.

use crate::check::Limits;
use shop_contract::env::{INVENTORY_STANDBYS, ORDERS_STANDBYS, PAYMENTS_STANDBYS, REPAIRS_PER_HOUR, SHARD_PLACEHOLDER};
use shop_contract::shard_map::Address;
use shop_kit_config::{Env, HostPort};
use shop_kit_postgres::{DatabaseSettings, OrdersSettings, ProductShardSettings};
use shop_kit_token::Verifier;
use std::num::NonZeroU16;
use std::str::FromStr;

/// Set in the spec of a shop. The number of full months for which repairs and lost orders are kept.
const KEEP_MONTHS: &str = "RECONCILIATION_KEEP_MONTHS";

#[derive(Clone)]
pub struct ApiConfig {
    pub payments: DatabaseSettings,
    pub verifier: Verifier,
}

#[derive(Clone)]
pub struct WorkConfig {
    pub limits: Limits,
    /// `None` keeps repairs and lost orders forever.
    pub keep_months: Option<NonZeroU16>,
    pub orders: OrdersSettings,
    pub catalog: DatabaseSettings,
    pub payments: DatabaseSettings,
    /// Only in a shop that has the database `inventory`.
    pub stock: Option<ProductShardSettings>,
    pub orders_standbys: Option<StandbyAddress>,
    pub payments_standbys: Option<StandbyAddress>,
    pub inventory_standbys: Option<StandbyAddress>,
}

/// Where the standbys of a database answer. The host may contain [`SHARD_PLACEHOLDER`].
#[derive(Clone, Debug)]
pub struct StandbyAddress(HostPort);

impl ApiConfig {
    pub fn read(env: &Env) -> Option<Self> {
        let (payments, verifier) = (DatabaseSettings::payments(env), Verifier::read(env));
        Some(Self {
            payments: payments?,
            verifier: verifier?,
        })
    }
}

impl WorkConfig {
    pub fn read(env: &Env) -> Option<Self> {
        let (orders, catalog) = (OrdersSettings::read(env), DatabaseSettings::catalog(env));
        let (payments, stock) = (DatabaseSettings::payments(env), ProductShardSettings::inventory(env));
        let [orders_standbys, payments_standbys, inventory_standbys] =
            [ORDERS_STANDBYS, PAYMENTS_STANDBYS, INVENTORY_STANDBYS].map(|name| env.parsed_if_set(name));
        let keep_months = env.parsed_if_set(KEEP_MONTHS);
        Some(Self {
            limits: Limits {
                repairs_per_hour: env.parsed_or(REPAIRS_PER_HOUR, Limits::default().repairs_per_hour)?,
                ..Limits::default()
            },
            keep_months: keep_months?,
            orders: orders?,
            catalog: catalog?,
            payments: payments?,
            stock: stock?,
            orders_standbys: orders_standbys?,
            payments_standbys: payments_standbys?,
            inventory_standbys: inventory_standbys?,
        })
    }
}

impl StandbyAddress {
    pub fn of_shard(&self, index: u16) -> Address {
        Address {
            host: self.0.host.replace(SHARD_PLACEHOLDER, &index.to_string()),
            port: self.0.port,
        }
    }
}

impl FromStr for StandbyAddress {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        text.parse().map(Self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_invalid_retention_period_is_named() {
        for (months, is_named) in [("", false), ("24", false), ("0", true), ("65536", true), ("two", true)] {
            let env = Env::of([(KEEP_MONTHS, months.to_owned())]);
            let config = WorkConfig::read(&env);
            let problems = env.finish(config).err().unwrap().to_string();
            assert_eq!(problems.contains("RECONCILIATION_KEEP_MONTHS"), is_named, "{problems}");
        }
    }

    #[test]
    fn the_address_of_standbys_names_each_shard() {
        let standbys: StandbyAddress = "demo-orders-{shard}-replicas.shop.svc:5432".parse().unwrap();
        let Address { host, port } = standbys.of_shard(12);
        assert_eq!((&*host, port), ("demo-orders-12-replicas.shop.svc", 5432));
    }
}
