//! The settings of `reconciliation`, read from the environment the operator sets.

use crate::check::Limits;
use shop_contract::env::REPAIRS_PER_HOUR;
use shop_kit_config::Env;
use shop_kit_postgres::{DatabaseSettings, OrdersSettings, StockSettings};
use shop_kit_token::Verifier;

#[derive(Clone)]
pub struct ApiConfig {
    pub payments: DatabaseSettings,
    pub verifier: Verifier,
}

#[derive(Clone)]
pub struct WorkConfig {
    pub limits: Limits,
    pub orders: OrdersSettings,
    pub catalog: DatabaseSettings,
    pub payments: DatabaseSettings,
    /// Only in a shop that has the database `inventory`.
    pub stock: Option<StockSettings>,
}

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
        let (payments, stock) = (DatabaseSettings::payments(env), StockSettings::read(env));
        Some(Self {
            limits: Limits {
                repairs_per_hour: env.parsed_or(REPAIRS_PER_HOUR, Limits::default().repairs_per_hour)?,
                ..Limits::default()
            },
            orders: orders?,
            catalog: catalog?,
            payments: payments?,
            stock: stock?,
        })
    }
}
