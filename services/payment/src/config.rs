//! The settings of `payment`, read from the environment the operator sets.

use crate::provider::{StripeSettings, TestSettings};
use shop_contract::env;
use shop_kit_config::{Env, Secret};
use shop_kit_events::Broker;
use shop_kit_postgres::{DatabaseSettings, OrdersSettings};
use shop_kit_token::Verifier;
use std::num::NonZeroU32;
use std::time::Duration;

// Set in the spec of a shop, not by the operator, whose names begin with SHOP_.
/// Calls in a hundred that the test provider never answers. For fault runs; default 0.
pub const TEST_TIMEOUT_PERCENT: &str = "PAYMENT_TEST_TIMEOUT_PERCENT";
/// Authorizations in a hundred that the test provider declines, whatever their token. For fault runs; default 0.
pub const TEST_DECLINE_PERCENT: &str = "PAYMENT_TEST_DECLINE_PERCENT";
/// Milliseconds the test provider takes for each call. For measurements; default 0.
pub const TEST_DELAY_MS: &str = "PAYMENT_TEST_DELAY_MS";
/// The number of full months whose payments are kept, at least 1. Without it, all are kept.
const KEEP_MONTHS: &str = "PAYMENTS_KEEP_MONTHS";
/// Stripe's default limit for an account in live mode, in calls per second.
const DEFAULT_STRIPE_RATE: NonZeroU32 = NonZeroU32::new(100).expect("it is not zero");

#[derive(Clone)]
pub struct Storage {
    pub central: DatabaseSettings,
    /// Only in a shop that stores its payments in the shards.
    pub orders: Option<OrdersSettings>,
    pub may_begin_transfer: bool,
}

#[derive(Clone)]
pub struct ApiConfig {
    pub storage: Storage,
    pub verifier: Verifier,
    pub webhook_secret: Secret,
    pub stripe_webhook_secret: Option<Secret>,
}

#[derive(Clone)]
pub struct WorkConfig {
    pub storage: Storage,
    pub keep_months: Option<u32>,
    pub broker: Broker,
    pub webhook_secret: Secret,
    pub test_provider: TestSettings,
    pub stripe: Option<StripeSettings>,
    pub is_rehearsal: bool,
}

impl Storage {
    pub fn read(env: &Env) -> Option<Self> {
        let (central, transfer) = (DatabaseSettings::payments(env), env.optional(env::PAYMENT_TRANSFER));
        let orders = match transfer.as_deref() {
            None => None,
            Some(env::TRANSFER_PREPARE | env::TRANSFER_START) => Some(OrdersSettings::read(env)?),
            Some(other) => {
                let allowed = format!("{} or {}", env::TRANSFER_PREPARE, env::TRANSFER_START);
                env.problem(env::PAYMENT_TRANSFER, format!("is `{other}`: must be {allowed}"));
                return None;
            }
        };
        Some(Self {
            central: central?,
            orders,
            may_begin_transfer: transfer.as_deref() == Some(env::TRANSFER_START),
        })
    }
}

impl ApiConfig {
    pub fn read(env: &Env) -> Option<Self> {
        let (storage, webhook_secret) = (Storage::read(env), env.secret(env::WEBHOOK_SECRET));
        let verifier = Verifier::read(env);
        Some(Self {
            storage: storage?,
            verifier: verifier?,
            stripe_webhook_secret: match env.optional(env::STRIPE_URL) {
                Some(_) => Some(env.secret(env::STRIPE_WEBHOOK_SECRET)?),
                None => None,
            },
            webhook_secret: webhook_secret?,
        })
    }
}

impl WorkConfig {
    pub fn read(env: &Env) -> Option<Self> {
        let (storage, broker, keep_months) = (Storage::read(env), Broker::read(env), keep_months(env));
        let (webhook_secret, test_provider) = (env.secret(env::WEBHOOK_SECRET), test_settings(env));
        Some(Self {
            storage: storage?,
            keep_months: keep_months?,
            broker: broker?,
            webhook_secret: webhook_secret?,
            test_provider: test_provider?,
            is_rehearsal: env.optional(env::REHEARSAL).is_some(),
            stripe: match env.optional(env::STRIPE_URL) {
                Some(url) => Some(StripeSettings {
                    url,
                    key: env.secret(env::STRIPE_KEY)?,
                    publishable_key: env.optional(env::STRIPE_PUBLISHABLE_KEY),
                    calls_per_second: env.parsed_or(env::STRIPE_RATE, DEFAULT_STRIPE_RATE)?,
                }),
                None => None,
            },
        })
    }
}

/// `None` is a problem, and `Some(None)` keeps all months.
fn keep_months(env: &Env) -> Option<Option<u32>> {
    Some(env.parsed_if_set(KEEP_MONTHS)?.map(NonZeroU32::get))
}

fn test_settings(env: &Env) -> Option<TestSettings> {
    let (timeouts, declines) = (percent(env, TEST_TIMEOUT_PERCENT), percent(env, TEST_DECLINE_PERCENT));
    let delay = env.parsed_or(TEST_DELAY_MS, 0_u64);
    Some(TestSettings {
        timeout_percent: timeouts?,
        decline_percent: declines?,
        delay: Duration::from_millis(delay?),
    })
}

fn percent(env: &Env, name: &'static str) -> Option<u8> {
    let percent = env.parsed_or(name, 0_u8)?;
    if percent > 100 {
        env.problem(name, format!("is {percent}: must be at most 100"));
        return None;
    }
    Some(percent)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_retention_period_is_a_positive_number_of_months() {
        let read = |months: &str| {
            let env = Env::of([(KEEP_MONTHS, months.to_owned())]);
            let months = keep_months(&env);
            env.finish(months).map_err(|error| error.to_string())
        };
        assert_eq!([read(""), read("24")], [Ok(None), Ok(Some(24))]);
        for invalid in ["0", "two"] {
            assert!(read(invalid).unwrap_err().contains("PAYMENTS_KEEP_MONTHS"));
        }
    }

    #[test]
    fn the_test_providers_settings_are_bounded() {
        let read = |percent: &str| {
            let env = Env::of([
                (TEST_TIMEOUT_PERCENT, percent.to_owned()),
                (TEST_DELAY_MS, "20".to_owned()),
            ]);
            let settings = test_settings(&env);
            env.finish(settings)
        };
        let settings = read("30").unwrap();
        assert_eq!((settings.timeout_percent, settings.delay.as_millis()), (30, 20));
        assert!(read("101").is_err() && read("-1").is_err());
    }
}
