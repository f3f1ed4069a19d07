//! The settings of `inventory`, read from the environment the operator sets.

use crate::databases::Databases;
use shop_contract::env;
use shop_kit_config::Env;
use shop_kit_events::Broker;
use shop_kit_postgres::{DatabaseSettings, ProductShardSettings, may_begin_transfer};
use shop_kit_token::Verifier;
use std::num::NonZeroU16;

/// Set in the spec of a shop. The number of full months for which the ledger is kept.
pub const LEDGER_KEEP_MONTHS: &str = "STOCK_LEDGER_KEEP_MONTHS";

#[derive(Clone)]
pub struct Storage {
    pub catalog: DatabaseSettings,
    /// Only in a shop that has the database `inventory`.
    pub shards: Option<ProductShardSettings>,
    pub may_begin_transfer: bool,
}

#[derive(Clone)]
pub struct ApiConfig {
    pub storage: Storage,
    pub verifier: Verifier,
}

#[derive(Clone)]
pub struct WorkConfig {
    pub storage: Storage,
    pub broker: Broker,
    /// `None` keeps the ledger forever.
    pub ledger_months: Option<NonZeroU16>,
}

impl Storage {
    pub fn read(env: &Env) -> Option<Self> {
        let (catalog, shards) = (DatabaseSettings::catalog(env), ProductShardSettings::inventory(env));
        let may_begin_transfer = may_begin_transfer(env, env::STOCK_TRANSFER)?;
        Some(Self {
            catalog: catalog?,
            shards: shards?,
            may_begin_transfer,
        })
    }

    /// Must be called inside a runtime.
    pub fn open(&self) -> Databases {
        Databases::new(
            self.catalog.pool(),
            self.shards.as_ref().map(ProductShardSettings::open),
        )
    }
}

impl ApiConfig {
    pub fn read(env: &Env) -> Option<Self> {
        let (storage, verifier) = (Storage::read(env), Verifier::read(env));
        Some(Self {
            storage: storage?,
            verifier: verifier?,
        })
    }
}

impl WorkConfig {
    pub fn read(env: &Env) -> Option<Self> {
        let (storage, broker) = (Storage::read(env), Broker::read(env));
        let ledger_months = env.parsed_if_set(LEDGER_KEEP_MONTHS);
        Some(Self {
            storage: storage?,
            broker: broker?,
            ledger_months: ledger_months?,
        })
    }
}
