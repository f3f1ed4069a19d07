//! What a payment provider is to this service: one call with an idempotency key and its outcome, and a statement. A provider may be
//! slow, fail or not answer; the same call can always be made again under its key.

mod key;
mod ledger;
mod stripe;
mod test_provider;
mod token;
mod webhooks;
mod writer;

pub use key::Key;
pub use ledger::remove_old;
pub use stripe::{BUCKET, KeyStatus, Stripe, StripeSettings};
pub use test_provider::{TestProvider, TestSettings};
pub use webhooks::deliver_webhooks;

use crate::machine::Operation;
use crate::store::payment::Subject;
use shop_contract::api::payment::Dispute;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// What is to be paid, and with what.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Charge {
    pub payment_id: Uuid,
    /// The merchant's reference.
    pub order_id: Uuid,
    /// The customer, whose shard has the payment.
    pub user_id: Uuid,
    pub token: String,
    /// Of this call: a refund may be a part.
    pub amount_minor: i64,
    pub currency: String,
    /// The operator's synthetic order, which always succeeds at once.
    pub synthetic: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    Done,
    Declined(String),
    /// A capture is done, but the provider has opened a fraud review.
    CapturedInReview,
    /// To a void.
    AlreadyCaptured,
    /// A webhook will follow.
    Pending,
    /// The bank wants to hear from the customer, whose browser needs this secret.
    Authenticate(String),
    /// It may have been done: call again under the same key.
    Unknown(String),
}

/// What becomes of a new payment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Admission {
    Now,
    /// It waits in the database until the provider has room.
    Later,
    /// The provider's backlog is too long.
    Declined,
}

/// What a provider knows of a captured payment, also of what the shop never asked for.
#[derive(Debug, Default)]
pub struct Statement {
    pub reversals: Vec<Reversal>,
    /// Refunds that the bank has sent back.
    pub failed: Vec<Uuid>,
    pub dispute: Option<Dispute>,
    pub in_review: bool,
    /// There is a fraud warning, whether or not it has been dismissed.
    pub has_warning: bool,
}

/// Money that has gone back.
#[derive(Debug)]
pub struct Reversal {
    /// The same each time.
    pub refund: Uuid,
    pub amount_minor: i64,
    pub reason: &'static str,
}

/// Calls and statements leave in `provider_ledger` what the provider says it has done, for reconciliation.
pub trait Provider: Send + Sync + 'static {
    fn call(&self, operation: Operation, key: &str, charge: &Charge) -> impl Future<Output = Outcome> + Send;

    /// `None` if the provider does not know the payment.
    fn statement(&self, _charge: &Charge) -> impl Future<Output = Result<Option<Statement>, String>> + Send {
        async { Ok(None) }
    }

    /// Whether a new payment is only a test.
    fn is_test(&self, _charge: &Charge) -> bool {
        true
    }

    fn admit(&self, _charge: &Charge) -> Admission {
        Admission::Now
    }

    /// How many delayed payments or refunds the provider can take up now from one of so many databases.
    fn room_for_delayed(&self, _databases: u32) -> u32 {
        u32::MAX
    }

    /// Runs the provider's background jobs until `stop` is cancelled.
    fn run(&self, _stop: &CancellationToken) -> impl Future<Output = ()> + Send {
        async {}
    }
}

/// Those of a shop. A payment stays with the one that its token is from.
pub struct Providers {
    pub test: TestProvider,
    pub stripe: Option<Stripe>,
    /// In a copy of a shop the test provider finishes what was begun at Stripe.
    pub is_rehearsal: bool,
}

const NO_STRIPE: &str = "it was paid at Stripe, which spec.payment no longer names";

impl Provider for Providers {
    async fn call(&self, operation: Operation, key: &str, charge: &Charge) -> Outcome {
        let (is_stripes, is_new) = (charge.is_stripes(), operation == Operation::Authorize);
        match &self.stripe {
            _ if charge.moves_no_money() => self.test.call(operation, key, charge).await,
            Some(stripe) if is_stripes => stripe.call(operation, key, charge).await,
            Some(_) if is_new => Outcome::Declined("the token is not one of Stripe's payment methods".to_owned()),
            None if is_stripes && self.is_rehearsal => {
                self.test
                    .call(
                        operation,
                        key,
                        &Charge {
                            token: "tok_ok".to_owned(),
                            ..charge.clone()
                        },
                    )
                    .await
            }
            None if is_stripes && !is_new => Outcome::Unknown(NO_STRIPE.to_owned()),
            _ => self.test.call(operation, key, charge).await,
        }
    }

    async fn statement(&self, charge: &Charge) -> Result<Option<Statement>, String> {
        self.stripe.as_ref().ok_or(NO_STRIPE)?.statement(charge).await
    }

    /// A free order in a live shop is a real order.
    fn is_test(&self, charge: &Charge) -> bool {
        charge.synthetic || self.stripe.as_ref().is_none_or(|stripe| stripe.is_test(charge))
    }

    fn admit(&self, charge: &Charge) -> Admission {
        match &self.stripe {
            Some(stripe) if charge.is_stripes() && !charge.moves_no_money() => stripe.admit(charge),
            _ => Admission::Now,
        }
    }

    fn room_for_delayed(&self, databases: u32) -> u32 {
        self.stripe
            .as_ref()
            .map_or(u32::MAX, |it| it.room_for_delayed(databases))
    }

    async fn run(&self, stop: &CancellationToken) {
        if let Some(stripe) = &self.stripe {
            stripe.run(stop).await;
        }
    }
}

impl Charge {
    pub fn subject(&self) -> Subject {
        Subject {
            order_id: self.order_id,
            user_id: self.user_id,
        }
    }

    /// Whether the token is one of Stripe's payment methods.
    pub fn is_stripes(&self) -> bool {
        self.token.starts_with("pm_")
    }

    fn moves_no_money(&self) -> bool {
        self.synthetic || self.amount_minor == 0
    }
}
