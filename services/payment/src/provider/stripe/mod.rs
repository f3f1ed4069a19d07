//! Cards at Stripe: one PaymentIntent for each payment, captured manually. See docs/decisions/stripe.md.

mod api;

pub use api::StripeSettings;

use super::{Charge, Key, Outcome, Provider, Reversal, Statement, ledger};
use crate::machine::Operation;
use crate::store::reference;
use api::{Api, Error, Object};
use sha2::{Digest, Sha256};
use shop_contract::api::payment::{Dispute, DisputeStatus};
use shop_contract::order_number;
use shop_kit_postgres::Pool;
use uuid::Uuid;

/// Stripe counts them in other units than ISO 4217 does (docs.stripe.com/currencies).
const OTHER_UNITS: [&str; 3] = ["ISK", "MGA", "UGX"];

pub struct Stripe {
    api: Api,
    pool: Pool,
}

impl Provider for Stripe {
    async fn call(&self, operation: Operation, key: &str, charge: &Charge) -> Outcome {
        match self.try_call(operation, key, charge).await {
            Ok(outcome) => outcome,
            Err(Error::Refused(reason)) => Outcome::Declined(reason),
            Err(error) => Outcome::Unknown(error.to_string()),
        }
    }

    async fn statement(&self, charge: &Charge) -> Result<Statement, String> {
        self.try_statement(charge).await.map_err(|error| error.to_string())
    }
}

impl Stripe {
    pub fn new(settings: StripeSettings, pool: Pool) -> std::io::Result<Self> {
        let http = shop_kit_tls::public_http_client("")?;
        Ok(Self {
            api: Api { http, settings },
            pool,
        })
    }

    async fn try_call(&self, operation: Operation, key: &str, charge: &Charge) -> Result<Outcome, Error> {
        let intent = match (operation, reference::find(&self.pool, charge.payment_id).await?) {
            (Operation::Authorize, known) => {
                let intent = match known {
                    Some(id) => self.intent(charge, &id).await?,
                    None => self.create(charge).await?,
                };
                match intent.status.as_str() {
                    "requires_confirmation" => self.advance(charge, &intent.id, "confirm").await?,
                    _ => intent,
                }
            }
            (Operation::Void, None) => return Ok(Outcome::Done),
            (_, None) => return Err(Error::Unknown("the payment has no PaymentIntent".to_owned())),
            (Operation::Capture, Some(id)) => self.advance(charge, &id, "capture").await?,
            (Operation::Void, Some(id)) => self.advance(charge, &id, "cancel").await?,
            (Operation::Refund, Some(id)) => return self.refund(charge, &id, key).await,
        };
        Ok(outcome(operation, intent))
    }

    /// It moves no money. Of several, only the one whose id is stored first is ever confirmed.
    async fn create(&self, charge: &Charge) -> Result<Object, Error> {
        if OTHER_UNITS.contains(&charge.currency.as_str()) {
            return Err(Error::Refused(format!(
                "{} cannot be paid by Stripe here",
                charge.currency
            )));
        }
        let (amount, currency) = (charge.amount_minor.to_string(), charge.currency.to_lowercase());
        let (order, number) = (charge.order_id.to_string(), order_number::of(charge.order_id));
        let form = [
            ("amount", &*amount),
            ("currency", &currency),
            ("payment_method", &charge.token),
            ("payment_method_types[]", "card"),
            ("capture_method", "manual"),
            ("metadata[order_id]", &order),
            ("metadata[order_number]", &number),
        ];
        let intent = self.api.post("payment_intents", None, &form).await?;
        match reference::attach(&self.pool, charge.payment_id, &intent.id).await? {
            true => Ok(intent),
            false => Err(Error::Unknown("another call was first".to_owned())),
        }
    }

    /// Stripe refuses a step that was taken before, so after a refusal the status decides.
    async fn advance(&self, charge: &Charge, id: &str, step: &str) -> Result<Object, Error> {
        match self.api.post(&format!("payment_intents/{id}/{step}"), None, &[]).await {
            Err(Error::Refused(why)) => {
                tracing::info!(order_id = %charge.order_id, "{step} {id}: {why}");
                self.intent(charge, id).await
            }
            answer => self.noted(charge, answer?).await,
        }
    }

    async fn intent(&self, charge: &Charge, id: &str) -> Result<Object, Error> {
        self.noted(charge, self.api.get(&format!("payment_intents/{id}")).await?)
            .await
    }

    async fn noted(&self, charge: &Charge, intent: Object) -> Result<Object, Error> {
        let (key, amount) = match intent.status.as_str() {
            "requires_capture" => (Key::Authorize(charge.payment_id), intent.amount),
            "succeeded" => (
                Key::Capture(charge.payment_id),
                intent.amount_received.unwrap_or(intent.amount),
            ),
            "canceled" => (Key::Void(charge.payment_id), intent.amount),
            _ => return Ok(intent),
        };
        ledger::copy(&self.pool, charge, &key.to_string(), key.operation(), amount, None).await?;
        Ok(intent)
    }

    /// Stripe forgets an idempotency key after a day, so the refund is looked for first.
    async fn refund(&self, charge: &Charge, intent: &str, key: &str) -> Result<Outcome, Error> {
        let amount = charge.amount_minor.to_string();
        let form = [("payment_intent", intent), ("amount", &amount), ("metadata[key]", key)];
        let refund = match self
            .api
            .list("refunds", intent)
            .await?
            .into_iter()
            .find(|it| key_of(it) == Some(key))
        {
            Some(refund) => refund,
            None => self.api.post("refunds", Some(key), &form).await?,
        };
        self.noted_refund(charge, &refund).await
    }

    async fn noted_refund(&self, charge: &Charge, refund: &Object) -> Result<Outcome, Error> {
        let failure = match refund.status.as_str() {
            "succeeded" => None,
            "failed" | "canceled" => Some("the bank did not take it"),
            _ => return Ok(Outcome::Pending),
        };
        ledger::copy(
            &self.pool,
            charge,
            &refund.id,
            Operation::Refund,
            refund.amount,
            failure,
        )
        .await?;
        Ok(failure.map_or(Outcome::Done, |it| Outcome::Declined(it.to_owned())))
    }

    async fn try_statement(&self, charge: &Charge) -> Result<Statement, Error> {
        let mut statement = Statement::default();
        let Some(id) = reference::find(&self.pool, charge.payment_id).await? else {
            return Ok(statement);
        };
        if self.intent(charge, &id).await?.status != "succeeded" {
            return Ok(statement);
        }
        for refund in self.api.list("refunds", &id).await? {
            let found = reversal(&refund, "refunded at Stripe");
            match self.noted_refund(charge, &refund).await? {
                Outcome::Done => statement.reversals.push(found),
                Outcome::Declined(_) => statement.failed.push(found.refund),
                _ => {}
            }
        }
        for found in self.api.list("disputes", &id).await? {
            if found.status == "lost" {
                ledger::copy(&self.pool, charge, &found.id, Operation::Refund, found.amount, None).await?;
                statement.reversals.push(reversal(&found, "chargeback"));
            }
            statement.dispute.get_or_insert(dispute(found));
        }
        Ok(statement)
    }
}

fn outcome(operation: Operation, intent: Object) -> Outcome {
    use Operation::{Authorize, Capture, Void};
    match (operation, intent.status.as_str()) {
        (Authorize, "requires_capture") | (Authorize | Capture, "succeeded") | (Void, "canceled") => Outcome::Done,
        (Authorize, "requires_action") => Outcome::Authenticate(intent.client_secret.unwrap_or_default()),
        (_, "processing") => Outcome::Pending,
        (Void, "succeeded") => Outcome::AlreadyCaptured,
        (
            Authorize | Capture,
            "requires_payment_method" | "requires_confirmation" | "requires_capture" | "canceled",
        ) => {
            let message = intent.last_payment_error.and_then(|it| it.message);
            Outcome::Declined(message.unwrap_or_else(|| "the payment was refused".to_owned()))
        }
        (_, status) => Outcome::Unknown(format!("the PaymentIntent is {status}")),
    }
}

fn key_of(refund: &Object) -> Option<&str> {
    refund.metadata.as_ref()?.get("key").map(String::as_str)
}

fn reversal(of: &Object, reason: &'static str) -> Reversal {
    let refund = match key_of(of).map(str::parse) {
        Some(Ok(Key::Refund { refund, .. })) => refund,
        _ => Uuid::from_slice(&Sha256::digest(&of.id)[..16]).expect("16 bytes"),
    };
    Reversal {
        refund,
        amount_minor: of.amount,
        reason,
    }
}

fn dispute(found: Object) -> Dispute {
    let due = found.evidence_details.and_then(|it| it.due_by).filter(|it| *it > 0);
    Dispute {
        status: match found.status.as_str() {
            "lost" => DisputeStatus::Lost,
            "won" | "warning_closed" | "prevented" => DisputeStatus::Won,
            _ => DisputeStatus::Open,
        },
        amount_minor: found.amount,
        reason: found.reason.unwrap_or_default(),
        respond_by: due
            .and_then(|it| jiff::Timestamp::from_second(it).ok())
            .map(|it| it.to_string()),
    }
}
