//! The settings of `order`, read from the environment the operator sets.

use crate::provider::Provider;
use shop_contract::env;
use shop_kit_config::{Env, Secret};
use shop_kit_events::Broker;
use shop_kit_postgres::OrdersSettings;
use shop_kit_tls::Tls;
use shop_kit_token::Verifier;
use std::num::NonZeroU32;

/// Full months whose orders stay attached, at least 1; older partitions are detached by the worker. Unset: all stay.
/// Set in the spec of a shop, not by the operator, whose names begin with SHOP_.
const KEEP_MONTHS: &str = "ORDERS_KEEP_MONTHS";

#[derive(Clone)]
pub struct ApiConfig {
    pub orders: OrdersSettings,
    pub verifier: Verifier,
    pub synthetic_key: Secret,
    pub product_url: String,
    pub inventory_url: String,
    /// For the calls of these two services.
    pub tls: Option<Tls>,
    pub provider: Provider,
}

#[derive(Clone)]
pub struct WorkConfig {
    pub orders: OrdersSettings,
    pub broker: Broker,
    pub retention: Retention,
    /// Without it, the uses of removed vouchers are kept.
    pub product_url: Option<String>,
    /// For the calls of the product service.
    pub tls: Option<Tls>,
}

#[derive(Clone, Copy)]
pub struct Retention {
    /// Full months whose orders stay attached; older ones stay until all their orders are closed. Without it all stay.
    pub months: Option<u32>,
    /// For how many days after a paid order was placed the details of its buyer outlive the erasure of the account.
    pub evidence_days: u16,
}

impl Default for Retention {
    /// Card networks accept most disputes for 120 days, counted from the payment or the expected delivery.
    fn default() -> Self {
        Self {
            months: None,
            evidence_days: 180,
        }
    }
}

impl ApiConfig {
    pub fn read(env: &Env) -> Option<Self> {
        let (orders, synthetic_key) = (OrdersSettings::read(env), env.secret(env::SYNTHETIC_KEY));
        let verifier = Verifier::read(env);
        let url = |name| env.text(name).map(|url| url.trim_end_matches('/').to_owned());
        let (product_url, inventory_url) = (url(env::PRODUCT_URL), url(env::INVENTORY_URL));
        Some(Self {
            orders: orders?,
            verifier: verifier?,
            synthetic_key: synthetic_key?,
            product_url: product_url?,
            inventory_url: inventory_url?,
            tls: Tls::optional(env),
            provider: Provider::read(env),
        })
    }
}

impl WorkConfig {
    pub fn read(env: &Env) -> Option<Self> {
        let (orders, broker, keep_months) = (OrdersSettings::read(env), Broker::read(env), keep_months(env));
        let evidence_days = env.parsed_or(env::EVIDENCE_DAYS, Retention::default().evidence_days);
        Some(Self {
            orders: orders?,
            broker: broker?,
            product_url: env
                .optional(env::PRODUCT_URL)
                .map(|url| url.trim_end_matches('/').to_owned()),
            tls: Tls::optional(env),
            retention: Retention {
                months: keep_months?,
                evidence_days: evidence_days?,
            },
        })
    }
}

/// `None` is a problem, `Some(None)` is all months.
fn keep_months(env: &Env) -> Option<Option<u32>> {
    Some(env.parsed_if_set(KEEP_MONTHS)?.map(NonZeroU32::get))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn months_to_keep_are_a_number_or_all() {
        let read = |value: &str| keep_months(&Env::of([(KEEP_MONTHS, value.to_owned())]));
        assert_eq!((read(""), read("24")), (Some(None), Some(Some(24))));
        assert_eq!((read("0"), read("-1"), read("x")), (None, None, None));
    }
}
