//! The built-in services in one table. Each brings an API, workers and tables; what they need is read from the environment
//! first, so that all that is missing is told at once, and started afterwards.

use crate::legacy::api::Aliases;
use anyhow::Result;
use axum::Router;
use futures::FutureExt;
use futures::future::BoxFuture;
use prometheus::Registry;
use shop_kit_config::Env;
use shop_kit_postgres::{DatabaseSettings, OrdersSettings};
use shop_kit_telemetry::Scope;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// An API whose settings are complete.
pub type Api = Box<dyn FnOnce(Registry, CancellationToken) -> BoxFuture<'static, Result<Router>> + Send>;
/// Workers whose settings are complete; they run until the token is cancelled.
pub type Workers = Box<dyn FnOnce(Registry, CancellationToken) -> BoxFuture<'static, Result<()>> + Send>;
/// Tables whose database is known; gives up at the deadline.
pub type Tables = Box<dyn FnOnce(Instant) -> BoxFuture<'static, Result<()>> + Send>;

#[derive(Debug)]
pub struct Service {
    pub name: &'static str,
    pub api: fn(&Env) -> Option<Api>,
    pub workers: fn(&Env) -> Option<Workers>,
    pub tables: fn(&Env) -> Option<Tables>,
}

macro_rules! service {
    ($name:literal, $service:ident, $database:path) => {
        Service {
            name: $name,
            api: |env| {
                let (config, aliases) = $service::config::ApiConfig::read(env).zip(Aliases::read(env))?;
                Some(Box::new(move |registry, stop| {
                    async move {
                        let api = $service::start::api(config, &registry, stop).await?;
                        Ok(aliases.add_to($name, api))
                    }
                    .boxed()
                }))
            },
            workers: |env| {
                let config = $service::config::WorkConfig::read(env)?;
                Some(Box::new(move |registry, stop| {
                    let work = async move { $service::start::work(config, &registry, stop).await };
                    Scope::service($name).run(work).boxed()
                }))
            },
            tables: |env| {
                let database = $database(env)?;
                Some(Box::new(move |deadline| $service::start::migrate(database, deadline)))
            },
        }
    };
}

pub static ALL: [Service; 7] = [
    service!("user", shop_user, OrdersSettings::read),
    service!("product", shop_product, shop_product::config::Storage::read),
    service!("order", shop_order, OrdersSettings::read),
    service!("inventory", shop_inventory, shop_inventory::config::Storage::read),
    service!("payment", shop_payment, shop_payment::config::Storage::read),
    service!(
        "recommendation",
        shop_recommendation,
        shop_recommendation::config::Storage::read
    ),
    service!("reconciliation", shop_reconciliation, DatabaseSettings::payments),
];

/// The service of this name; the error lists them all.
pub fn named(name: &str) -> Result<&'static Service, String> {
    let known = || ALL.iter().map(|service| service.name).collect::<Vec<_>>().join(", ");
    let found = ALL.iter().find(|service| service.name == name);
    found.ok_or_else(|| format!("there are {}", known()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_table_has_what_the_operator_starts() {
        let wanted: Vec<_> = shop_contract::service::ALL.iter().map(|known| known.name).collect();
        assert_eq!(ALL.iter().map(|service| service.name).collect::<Vec<_>>(), wanted);
        assert!(named("books").unwrap_err().contains("user, product, order"));
    }
}
