//! Creates, confirms, captures and cancels PaymentIntents.

use super::Stripe;
use super::api::Error;
use super::objects::{GENERIC_DECLINE, Object, Problem};
use super::pacing::Purpose;
use crate::machine::Operation;
use crate::provider::{Charge, Key, Outcome, ledger};
use crate::store::payment::is_older;
use crate::store::reference::{self, Stored};
use crate::store::write;
use shop_contract::api::RESERVATION_TTL;
use shop_contract::api::address::PostalAddress;
use shop_contract::bucket::bucket_of;
use shop_contract::charge::{from_stripe, to_stripe};
use shop_contract::order_number;

/// The key in a PaymentIntent's metadata that leads a webhook to the customer's shard.
pub const BUCKET: &str = "bucket";

impl Stripe {
    pub(super) async fn authorize(&self, charge: &Charge, stored: &Stored) -> Result<Outcome, Error> {
        let mut intent = match &stored.reference {
            Some(id) => self.intent(Purpose::Continue, charge, id).await?,
            None if is_older(charge.order_id, RESERVATION_TTL) => {
                return Ok(Outcome::Unknown("the order has expired".to_owned()));
            }
            None => self.create(charge, stored.ship_to.as_ref()).await?,
        };
        if intent.status == "requires_confirmation" {
            intent = self.advance(Purpose::Confirm, charge, &intent.id, "confirm").await?;
        }
        let outcome = outcome(Operation::Authorize, &intent);
        let Outcome::Declined(reason) = &outcome else {
            return Ok(outcome);
        };
        if stored.is_secret_out && intent.status != "canceled" {
            // Whoever has the secret could confirm it with another card. Cancelling makes Stripe forget the decline.
            write::set_decline_reason(&self.pool(charge)?, charge.payment_id, reason).await?;
            let cancelled = self.advance(Purpose::Continue, charge, &intent.id, "cancel").await?;
            if cancelled.status != "canceled" {
                return Ok(Outcome::Unknown(format!("the PaymentIntent is {}", cancelled.status)));
            }
        }
        Ok(stored.decline_reason.clone().map_or(outcome, Outcome::Declined))
    }

    pub(super) async fn capture(&self, charge: &Charge, id: &str) -> Result<Outcome, Error> {
        let intent = self.advance(Purpose::Capture, charge, id, "capture").await?;
        match outcome(Operation::Capture, &intent) {
            Outcome::Done if self.has_open_review(Purpose::Capture, &intent).await? => Ok(Outcome::CapturedInReview),
            outcome => Ok(outcome),
        }
    }

    pub(super) async fn void(&self, charge: &Charge, id: &str) -> Result<Outcome, Error> {
        let intent = self.advance(Purpose::Continue, charge, id, "cancel").await?;
        Ok(outcome(Operation::Void, &intent))
    }

    pub(super) async fn intent(&self, purpose: Purpose, charge: &Charge, id: &str) -> Result<Object, Error> {
        let intent = self.api.get(purpose, &format!("payment_intents/{id}"), &[]).await?;
        self.recorded(charge, intent).await
    }

    /// It moves no money. Of several, only the one whose id is stored first is ever confirmed.
    async fn create(&self, charge: &Charge, ship_to: Option<&PostalAddress>) -> Result<Object, Error> {
        let (amount, currency) = (amount(charge)?, charge.currency.to_lowercase());
        let (order, number) = (charge.order_id.to_string(), order_number::of(charge.order_id));
        let (bucket_key, bucket) = (format!("metadata[{BUCKET}]"), bucket_of(charge.user_id).0.to_string());
        let required = [
            ("amount", &*amount),
            ("currency", &currency),
            ("payment_method", &charge.token),
            ("payment_method_types[]", "card"),
            ("capture_method", "manual"),
            ("metadata[order_id]", &order),
            ("metadata[order_number]", &number),
            (&bucket_key, &bucket),
        ];
        let form = [required.as_slice(), &ship_to.map(shipping).unwrap_or_default()].concat();
        let is_about_shipping = |problem: &Problem| problem.param.as_ref().is_some_and(|it| it.starts_with("shipping"));
        let intent = match self.api.post(Purpose::Create, "payment_intents", None, &form).await {
            // The address only helps the fraud checks, so it must not cost the sale.
            Err(Error::Refused(problem)) if is_about_shipping(&problem) => {
                self.api
                    .post(Purpose::Continue, "payment_intents", None, &required)
                    .await?
            }
            created => created?,
        };
        let is_test = intent.livemode.map(|is_live| !is_live);
        let pool = self.pool(charge)?;
        if !reference::attach(&pool, charge, &intent.id, is_test).await? {
            return Err(Error::Unknown("another call was first".to_owned()));
        }
        // A region that lacked the reference would create and confirm a second PaymentIntent.
        pool.pass_barrier().await?;
        Ok(intent)
    }

    /// Stripe refuses a step that was taken before, so after a refusal the status decides.
    async fn advance(&self, purpose: Purpose, charge: &Charge, id: &str, step: &str) -> Result<Object, Error> {
        match self
            .api
            .post(purpose, &format!("payment_intents/{id}/{step}"), None, &[])
            .await
        {
            Err(Error::Refused(problem)) => {
                let mut intent = self.intent(purpose, charge, id).await?;
                intent.last_payment_error.get_or_insert(*problem);
                Ok(intent)
            }
            answer => self.recorded(charge, answer?).await,
        }
    }

    /// Copies what the PaymentIntent has done to the ledger.
    async fn recorded(&self, charge: &Charge, intent: Object) -> Result<Object, Error> {
        let (key, amount) = match intent.status.as_str() {
            "requires_capture" => (Key::Authorize(charge.payment_id), intent.amount),
            "succeeded" => (
                Key::Capture(charge.payment_id),
                intent.amount_received.unwrap_or(intent.amount),
            ),
            "canceled" => (Key::Void(charge.payment_id), intent.amount),
            _ => return Ok(intent),
        };
        let amount = from_stripe(amount, &charge.currency);
        ledger::copy(
            &self.pool(charge)?,
            charge,
            &key.to_string(),
            key.operation(),
            amount,
            None,
        )
        .await?;
        Ok(intent)
    }
}

/// The amount of a call in Stripe's units.
pub(super) fn amount(charge: &Charge) -> Result<String, Error> {
    let amount = to_stripe(charge.amount_minor, &charge.currency).ok_or_else(|| {
        Error::Refused(Box::new(Problem {
            code: Some("invalid_amount".to_owned()),
            ..Problem::default()
        }))
    })?;
    Ok(amount.to_string())
}

fn shipping(address: &PostalAddress) -> Vec<(&'static str, &str)> {
    let fields = [
        ("shipping[name]", Some(&address.recipient)),
        ("shipping[phone]", address.phone.as_ref()),
        ("shipping[address][line1]", Some(&address.line1)),
        ("shipping[address][line2]", address.line2.as_ref()),
        ("shipping[address][city]", Some(&address.city)),
        ("shipping[address][state]", address.region.as_ref()),
        ("shipping[address][postal_code]", address.postal_code.as_ref()),
        ("shipping[address][country]", Some(&address.country)),
    ];
    let given = fields
        .into_iter()
        .filter_map(|(name, value)| Some((name, value?.as_str())));
    given.collect()
}

fn outcome(operation: Operation, intent: &Object) -> Outcome {
    use Operation::{Authorize, Capture, Void};
    match (operation, intent.status.as_str()) {
        (Authorize, "requires_capture") | (Authorize | Capture, "succeeded") | (Void, "canceled") => Outcome::Done,
        (Authorize, "requires_action") => Outcome::Authenticate(intent.client_secret.clone().unwrap_or_default()),
        (_, "processing") => Outcome::Pending,
        (Void, "succeeded") => Outcome::AlreadyCaptured,
        (
            Authorize | Capture,
            "requires_payment_method" | "requires_confirmation" | "requires_capture" | "canceled",
        ) => {
            let problem = intent.last_payment_error.as_ref();
            Outcome::Declined(problem.map_or(GENERIC_DECLINE, Problem::public_code).to_owned())
        }
        (_, status) => Outcome::Unknown(format!("the PaymentIntent is {status}")),
    }
}
