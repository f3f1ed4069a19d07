//! Reads what has happened to one captured payment at Stripe: refunds, disputes, reviews and fraud warnings.

use super::api::Error;
use super::objects::{FraudWarning, Object, Review};
use super::pacing::Purpose;
use super::{Stripe, refunds};
use crate::machine::Operation;
use crate::provider::{Charge, Outcome, Reversal, Statement, ledger};
use sha2::{Digest, Sha256};
use shop_contract::api::payment::{Dispute, DisputeStatus};
use shop_contract::charge::from_stripe;
use uuid::Uuid;

impl Stripe {
    pub(super) async fn try_statement(&self, charge: &Charge) -> Result<Statement, Error> {
        let (mut statement, stored) = (Statement::default(), self.stored(charge).await?);
        let Some(id) = &stored.reference else {
            return Ok(statement);
        };
        let intent = self.intent(Purpose::Statement, charge, id).await?;
        if intent.status != "succeeded" {
            return Ok(statement);
        }
        for refund in self.refunds(Purpose::Statement, id).await? {
            let found = reversal(&refund, charge, "refunded at Stripe");
            match self.record_refund(charge, &refund).await? {
                Outcome::Done => statement.reversals.push(found),
                Outcome::Declined(_) => statement.failed.push(found.refund),
                _ => {}
            }
        }
        let disputes = self.api.list(Purpose::Statement, "disputes", id, |it: &Object| &it.id);
        for found in disputes.await? {
            if found.status == "lost" {
                let lost = reversal(&found, charge, "chargeback");
                ledger::copy(
                    &self.pool(charge)?,
                    charge,
                    &found.id,
                    Operation::Refund,
                    lost.amount_minor,
                    None,
                )
                .await?;
                statement.reversals.push(lost);
            }
            statement.dispute.get_or_insert(dispute(found, charge));
        }
        statement.has_warning = self.has_fraud_warning(id).await?;
        statement.in_review = self.has_open_review(Purpose::Statement, &intent).await?
            || (!stored.is_warning_dismissed && statement.has_warning);
        Ok(statement)
    }

    /// A restricted key may lack the permission for Radar. That is logged, and must not stop captures.
    pub(super) async fn has_open_review(&self, purpose: Purpose, intent: &Object) -> Result<bool, Error> {
        let Some(id) = &intent.review else { return Ok(false) };
        match self.api.get::<Review>(purpose, &format!("reviews/{id}"), &[]).await {
            Err(Error::Forbidden) => Ok(false),
            review => Ok(review?.open),
        }
    }

    async fn has_fraud_warning(&self, intent: &str) -> Result<bool, Error> {
        let path = "radar/early_fraud_warnings";
        match self
            .api
            .list(Purpose::Statement, path, intent, |it: &FraudWarning| &it.id)
            .await
        {
            Err(Error::Forbidden) => Ok(false),
            warnings => Ok(warnings?.iter().any(|warning| warning.actionable)),
        }
    }
}

fn reversal(of: &Object, charge: &Charge, reason: &'static str) -> Reversal {
    let derived = || Uuid::from_slice(&Sha256::digest(&of.id)[..16]).expect("16 bytes");
    Reversal {
        refund: refunds::own_id(of).unwrap_or_else(derived),
        amount_minor: from_stripe(of.amount, &charge.currency),
        reason,
    }
}

fn dispute(found: Object, charge: &Charge) -> Dispute {
    let due = found.evidence_details.and_then(|it| it.due_by).filter(|it| *it > 0);
    Dispute {
        status: match found.status.as_str() {
            "lost" => DisputeStatus::Lost,
            "won" | "warning_closed" | "prevented" => DisputeStatus::Won,
            _ => DisputeStatus::Open,
        },
        amount_minor: from_stripe(found.amount, &charge.currency),
        reason: found.reason.unwrap_or_default(),
        respond_by: due
            .and_then(|it| jiff::Timestamp::from_second(it).ok())
            .map(|it| it.to_string()),
    }
}
