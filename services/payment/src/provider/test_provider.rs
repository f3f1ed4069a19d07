//! The provider of a shop that has no real one: the token decides what each call leads to. It behaves like a system outside
//! the shop: slow, silent or down at times, and with a ledger of its own.

use crate::databases::Databases;
use crate::machine::Operation;
use crate::provider::ledger::{self, CallRecord, Entry};
use crate::provider::token::{Behaviour, behaviour};
use crate::provider::writer::LedgerWriter;
use crate::provider::{Charge, Outcome, Provider};
use rand::RngExt;
use std::time::Duration;

/// For fault runs and measurements.
#[derive(Clone, Copy, Debug, Default)]
pub struct TestSettings {
    /// Calls in a hundred that are never answered; half of them take effect.
    pub timeout_percent: u8,
    /// Authorizations in a hundred that are declined, whatever their token.
    pub decline_percent: u8,
    /// Added to every call.
    pub delay: Duration,
}

#[derive(Clone)]
pub struct TestProvider {
    databases: Databases,
    ledger: LedgerWriter,
    settings: TestSettings,
}

impl TestProvider {
    pub fn new(databases: Databases, settings: TestSettings) -> Self {
        Self {
            ledger: LedgerWriter::new(databases.clone()),
            databases,
            settings,
        }
    }

    async fn answer(&self, key: &str, charge: &Charge, behaviour: Behaviour, recorded: CallRecord) -> Outcome {
        if !recorded.took_effect {
            return Outcome::Unknown("the provider is down for a moment".to_owned());
        }
        if behaviour.webhooks > 0 && recorded.attempts == 1 {
            let declined = recorded.declined.as_deref();
            let added = async {
                let pool = self.databases.route().of_user(charge.user_id)?;
                ledger::add_webhook(&pool, charge.user_id, key, declined, behaviour.webhooks).await
            };
            return match added.await {
                Ok(()) => Outcome::Pending,
                Err(error) => Outcome::Unknown(error.to_string()),
            };
        }
        recorded.declined.map_or(Outcome::Done, Outcome::Declined)
    }
}

impl Provider for TestProvider {
    /// A call without an answer never returns: the caller has to stop waiting.
    async fn call(&self, operation: Operation, key: &str, charge: &Charge) -> Outcome {
        let behaviour = behaviour(&charge.token, charge.moves_no_money());
        if !charge.synthetic {
            tokio::time::sleep(self.settings.delay + behaviour.delay).await;
        }
        let happens = |percent| !charge.synthetic && rand::rng().random_range(0..100) < percent;
        let silent = happens(self.settings.timeout_percent);
        let declined = operation == Operation::Authorize && happens(self.settings.decline_percent);
        if silent && rand::random() {
            return std::future::pending().await;
        }
        let entry = Entry {
            key: key.to_owned(),
            operation,
            charge: charge.clone(),
            declined: behaviour
                .declined
                .or(declined.then_some("the merchant account is closed")),
            needed_attempts: behaviour.effective_attempt,
        };
        match self.ledger.record(entry).await {
            Ok(recorded) if silent || recorded.attempts < behaviour.answered_attempt => std::future::pending().await,
            Ok(recorded) => self.answer(key, charge, behaviour, recorded).await,
            Err(error) => Outcome::Unknown(error),
        }
    }
}
