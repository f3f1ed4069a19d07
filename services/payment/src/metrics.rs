//! What became of customers' payments. Counted after the commit of the one transaction that publishes the event, so never
//! twice; a crash in between loses a count, and the books are the tables.

use prometheus::{IntCounterVec, Registry};
use shop_contract::event::{PAYMENT_CAPTURED, PAYMENT_REFUNDED, PaymentEvent};
use shop_kit_telemetry::counters;

/// The kinds of events without `payment.`.
const OUTCOMES: [&str; 6] = [
    "authentication_required",
    "authorized",
    "declined",
    "captured",
    "refunded",
    "disputed",
];
/// A currency is not known before its first sale.
const CURRENCIES: [&str; 0] = [];

#[derive(Clone)]
pub struct PaymentMetrics {
    payments: IntCounterVec,
    revenue: IntCounterVec,
    refunds: IntCounterVec,
}

impl PaymentMetrics {
    pub fn new(registry: &Registry) -> prometheus::Result<Self> {
        let money = |name, help| counters(registry, name, help, "currency", CURRENCIES);
        let help = "Payments, by outcome, excluding synthetic orders.";
        Ok(Self {
            payments: counters(registry, "shop_payments_total", help, "outcome", OUTCOMES)?,
            revenue: money("shop_revenue_minor_total", "Captured amounts, in minor units.")?,
            refunds: money("shop_refunds_minor_total", "Refunded amounts, in minor units.")?,
        })
    }

    /// Events with their kinds.
    pub fn count(&self, events: &[(&'static str, PaymentEvent)]) {
        for (kind, event) in events.iter().filter(|(_, event)| !event.synthetic) {
            self.payments
                .with_label_values(&[kind.trim_start_matches("payment.")])
                .inc();
            // Both series exist from a currency's first event on.
            let revenue = self.revenue.with_label_values(&[&event.currency]);
            let refunds = self.refunds.with_label_values(&[&event.currency]);
            match *kind {
                PAYMENT_CAPTURED => revenue.inc_by(event.amount_minor.unsigned_abs()),
                PAYMENT_REFUNDED => refunds.inc_by(event.amount_minor.unsigned_abs()),
                _ => {}
            }
        }
    }
}
