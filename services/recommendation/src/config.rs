//! The settings of `recommendation`, read from the environment the operator sets.

use shop_kit_config::Env;
use shop_kit_events::Broker;
use shop_kit_events::stream::Stream;
use shop_kit_postgres::DatabaseSettings;
use shop_kit_token::Verifier;

#[derive(Clone)]
pub struct ApiConfig {
    pub catalog: DatabaseSettings,
    pub verifier: Verifier,
    pub stream: Option<Stream>,
}

#[derive(Clone, Debug)]
pub struct WorkConfig {
    pub catalog: DatabaseSettings,
    pub broker: Broker,
}

impl ApiConfig {
    pub fn read(env: &Env) -> Option<Self> {
        let (catalog, verifier) = (DatabaseSettings::catalog(env), Verifier::read(env));
        Some(Self {
            stream: Stream::read(env)?,
            catalog: catalog?,
            verifier: verifier?,
        })
    }
}

impl WorkConfig {
    pub fn read(env: &Env) -> Option<Self> {
        let (catalog, broker) = (DatabaseSettings::catalog(env), Broker::read(env));
        Some(Self {
            catalog: catalog?,
            broker: broker?,
        })
    }
}
