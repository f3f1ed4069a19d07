//! Cards at Stripe: one PaymentIntent for each payment, captured manually. See docs/decisions/stripe.md.

mod api;
mod events;
mod intents;
mod key;
mod objects;
mod pacing;
mod refunds;
mod statement;

pub use api::StripeSettings;
pub use intents::BUCKET;
pub use key::KeyStatus;

use super::{Admission, Charge, Key, Outcome, Provider, Statement, ledger};
use crate::databases::Databases;
use crate::job::answers::RetrySettings;
use crate::job::calls::CallSettings;
use crate::machine::Operation;
use crate::store::payment::is_older;
use crate::store::{reference, write};
use api::{Api, Error};
use objects::GENERIC_DECLINE;
use pacing::{LONGEST_BACKLOG, Pacer, Purpose};
use serde::de::IgnoredAny;
use shop_kit_postgres::{Pool, StoreError};
use shop_kit_process::run_periodically;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

const KEY_CHECK_INTERVAL: Duration = Duration::from_secs(60);
const EVENT_CHECK_INTERVAL: Duration = Duration::from_secs(60);

pub struct Stripe {
    api: Api,
    databases: Databases,
    /// By the form of the key.
    is_live: Option<bool>,
}

impl Provider for Stripe {
    async fn call(&self, operation: Operation, key: &str, charge: &Charge) -> Outcome {
        let result = match self.try_call(operation, key, charge).await {
            Err(Error::InTestMode) => self.end_test_payment(operation, key, charge).await,
            result => result,
        };
        match (operation, result) {
            (_, Ok(outcome)) => outcome,
            // Somebody has to restore the key or refund by hand, so the refund waits like one that Stripe holds.
            (Operation::Refund, Err(Error::NotFound)) => Outcome::Pending,
            (Operation::Authorize, Err(Error::Refused(problem))) => Outcome::Declined(problem.public_code().to_owned()),
            (_, Err(error @ Error::Refused(_))) => Outcome::Declined(error.to_string()),
            (_, Err(error)) => Outcome::Unknown(error.to_string()),
        }
    }

    async fn statement(&self, charge: &Charge) -> Result<Option<Statement>, String> {
        match self.try_statement(charge).await {
            Ok(statement) => Ok(Some(statement)),
            Err(Error::InTestMode) => Ok(Some(Statement::default())),
            Err(Error::NotFound) => Ok(None),
            Err(error) => Err(error.to_string()),
        }
    }

    fn is_test(&self, _charge: &Charge) -> bool {
        self.is_live == Some(false)
    }

    fn admit(&self, charge: &Charge) -> Admission {
        if is_older(charge.order_id, LONGEST_BACKLOG) {
            // An outage has held it up, together with many others, and its customer has been promised a wait.
            Admission::Later
        } else if self.api.pacer.admit() {
            Admission::Now
        } else {
            Admission::Declined
        }
    }

    fn room_for_delayed(&self, databases: u32) -> u32 {
        self.api.pacer.room_for_delayed(databases)
    }

    async fn run(&self, stop: &CancellationToken) {
        let jobs = async {
            tokio::join!(
                self.api.pacer.share(&self.databases.central),
                run_periodically("checking the Stripe key", KEY_CHECK_INTERVAL, stop, || self.check_key()),
                run_periodically("reading Stripe's events", EVENT_CHECK_INTERVAL, stop, || self
                    .read_events()),
            )
        };
        stop.run_until_cancelled(jobs).await;
    }
}

impl Stripe {
    pub fn new(settings: StripeSettings, databases: Databases, key_status: KeyStatus) -> std::io::Result<Self> {
        key_status.compare(settings.key.expose(), settings.publishable_key.as_deref());
        Ok(Self {
            is_live: key::is_live(settings.key.expose()),
            api: Api {
                http: shop_kit_tls::public_http_client("")?,
                pacer: Pacer::new(settings.calls_per_second),
                settings,
                key_status,
            },
            databases,
        })
    }

    fn pool(&self, charge: &Charge) -> Result<Pool, StoreError> {
        self.databases.route().of_user(charge.user_id)
    }

    /// A call waits for its turn and then for a bank. Waiting calls must not keep captures out of the queue.
    pub fn call_settings(&self) -> CallSettings {
        let (usual, timeout) = (CallSettings::default(), api::TURN_TIMEOUT + api::RESPONSE_TIMEOUT);
        CallSettings {
            timeout,
            concurrency: usual.concurrency + 3 * self.api.settings.calls_per_second.get() as usize,
            retry: RetrySettings {
                lease: timeout + Duration::from_secs(5),
                ..usual.retry
            },
        }
    }

    /// The response updates the status of the key.
    /// Stripe allows a quiet account only 10,000 reads a month, so a key that it has accepted is not checked again.
    pub async fn check_key(&self) -> anyhow::Result<()> {
        if self.api.key_status.is_accepted() {
            return Ok(());
        }
        let query = [("limit", "1")];
        let read = self
            .api
            .get::<IgnoredAny>(Purpose::Statement, "payment_intents", &query);
        Ok(read.await.map(drop)?)
    }

    async fn try_call(&self, operation: Operation, key: &str, charge: &Charge) -> Result<Outcome, Error> {
        let stored = self.stored(charge).await?;
        if stored.reference.is_some() {
            // An earlier attempt may have stored the reference without passing the barrier.
            self.pool(charge)?.pass_barrier().await?;
        }
        match (operation, stored.reference.as_deref()) {
            (Operation::Authorize, _) => self.authorize(charge, &stored).await,
            (Operation::Void, None) => Ok(Outcome::Done),
            (_, None) => Err(Error::Unknown("the payment has no PaymentIntent".to_owned())),
            (Operation::Capture, Some(intent)) => self.capture(charge, intent).await,
            (Operation::Void, Some(intent)) => self.void(charge, intent).await,
            (Operation::Refund, Some(intent)) => self.refund(charge, intent, key).await,
        }
    }

    /// Fails for a test payment that a live key cannot reach, so that Stripe is not even asked.
    async fn stored(&self, charge: &Charge) -> Result<reference::Stored, Error> {
        let stored = reference::find(&self.pool(charge)?, charge.order_id).await?;
        if stored.is_test && stored.reference.is_some() && self.is_live == Some(true) {
            return Err(Error::InTestMode);
        }
        Ok(stored)
    }

    /// No money has moved, so a refund is only recorded, and a payment that has not been captured is given up.
    async fn end_test_payment(&self, operation: Operation, key: &str, charge: &Charge) -> Result<Outcome, Error> {
        write::mark_as_test(&self.pool(charge)?, charge.payment_id).await?;
        let (key, recorded) = match operation {
            Operation::Refund => (key.to_owned(), Operation::Refund),
            _ => (Key::Void(charge.payment_id).to_string(), Operation::Void),
        };
        ledger::copy(&self.pool(charge)?, charge, &key, recorded, charge.amount_minor, None).await?;
        Ok(match operation {
            Operation::Authorize | Operation::Capture => Outcome::Declined(GENERIC_DECLINE.to_owned()),
            Operation::Void | Operation::Refund => Outcome::Done,
        })
    }
}
