//! Makes refunds at Stripe, each at most once.

use super::api::Error;
use super::objects::Object;
use super::pacing::Purpose;
use super::{Stripe, intents};
use crate::machine::Operation;
use crate::provider::{Charge, Key, Outcome, ledger};
use crate::store::refund;
use shop_contract::charge::from_stripe;
use uuid::Uuid;

impl Stripe {
    /// Stripe forgets an idempotency key after a day, so the refund is looked for first.
    pub(super) async fn refund(&self, charge: &Charge, intent: &str, key: &str) -> Result<Outcome, Error> {
        let amount = intents::amount(charge)?;
        let form = [("payment_intent", intent), ("amount", &amount), ("metadata[key]", key)];
        let known = self.refunds(Purpose::Refund, intent).await?;
        let refund = match known.into_iter().find(|it| key_of(it) == Some(key)) {
            Some(refund) => refund,
            None => self.api.post(Purpose::Continue, "refunds", Some(key), &form).await?,
        };
        self.record_refund(charge, &refund).await
    }

    pub(super) async fn refunds(&self, purpose: Purpose, intent: &str) -> Result<Vec<Object>, Error> {
        self.api.list(purpose, "refunds", intent, |it: &Object| &it.id).await
    }

    /// Copies a refund that has ended to the ledger.
    pub(super) async fn record_refund(&self, charge: &Charge, refund: &Object) -> Result<Outcome, Error> {
        let failure = match refund.status.as_str() {
            "succeeded" => None,
            "failed" | "canceled" => Some(refund::NOT_TAKEN),
            _ => {
                if let Some((id, reason)) = own_id(refund).zip(refund.pending_reason.as_deref()) {
                    refund::set_pending_reason(&self.pool(charge)?, id, reason).await?;
                }
                return Ok(Outcome::Pending);
            }
        };
        let amount = from_stripe(refund.amount, &charge.currency);
        ledger::copy(
            &self.pool(charge)?,
            charge,
            &refund.id,
            Operation::Refund,
            amount,
            failure,
        )
        .await?;
        Ok(failure.map_or(Outcome::Done, |it| Outcome::Declined(it.to_owned())))
    }
}

/// The shop's ID of a refund that the shop has asked for.
pub(super) fn own_id(refund: &Object) -> Option<Uuid> {
    match key_of(refund)?.parse() {
        Ok(Key::Refund { refund, .. }) => Some(refund),
        _ => None,
    }
}

fn key_of(refund: &Object) -> Option<&str> {
    refund.metadata.as_ref()?.get("key").map(String::as_str)
}
