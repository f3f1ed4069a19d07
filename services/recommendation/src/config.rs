//! The settings of `recommendation`, read from the environment the operator sets.

use crate::databases::Databases;
use shop_contract::env;
use shop_kit_config::Env;
use shop_kit_events::Broker;
use shop_kit_events::stream::Stream;
use shop_kit_postgres::{DatabaseSettings, Reads, may_begin_transfer};
use shop_kit_token::Verifier;

#[derive(Clone, Debug)]
pub struct Storage {
    pub catalog: DatabaseSettings,
    /// Only in a shop that has the database `analytics`.
    pub analytics: Option<DatabaseSettings>,
    pub may_begin_transfer: bool,
}

#[derive(Clone)]
pub struct ApiConfig {
    pub storage: Storage,
    pub verifier: Verifier,
    pub stream: Option<Stream>,
}

#[derive(Clone, Debug)]
pub struct WorkConfig {
    pub storage: Storage,
    pub broker: Broker,
}

impl Storage {
    pub fn read(env: &Env) -> Option<Self> {
        let (catalog, analytics) = (DatabaseSettings::catalog(env), DatabaseSettings::analytics(env));
        let may_begin_transfer = may_begin_transfer(env, env::ANALYTICS_TRANSFER)?;
        Some(Self {
            catalog: catalog?,
            analytics: analytics?,
            may_begin_transfer,
        })
    }

    /// Must be called inside a runtime.
    pub fn open(&self) -> Databases {
        let catalog = self.catalog.pool();
        let reads = Reads::of_catalog(&self.catalog, catalog.clone());
        Databases::new(catalog, reads, self.analytics.as_ref().map(DatabaseSettings::pool))
    }
}

impl ApiConfig {
    pub fn read(env: &Env) -> Option<Self> {
        let (storage, verifier) = (Storage::read(env), Verifier::read(env));
        Some(Self {
            stream: Stream::read(env)?,
            storage: storage?,
            verifier: verifier?,
        })
    }
}

impl WorkConfig {
    pub fn read(env: &Env) -> Option<Self> {
        let (storage, broker) = (Storage::read(env), Broker::read(env));
        Some(Self {
            storage: storage?,
            broker: broker?,
        })
    }
}
