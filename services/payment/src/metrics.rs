//! What became of customers' payments. Counted after the commit of the one transaction that publishes the event, so never
//! twice; a crash in between loses a count, and the books are the tables.

use crate::store::transfer::Progress;
use prometheus::{IntCounter, IntCounterVec, IntGauge, Registry};
use shop_contract::event::{PAYMENT_CAPTURED, PAYMENT_DISPUTED, PAYMENT_REFUNDED, PaymentEvent};
use shop_kit_telemetry::{TransferGauge, TransferPhase, counters};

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

/// The metrics that only the worker has.
#[derive(Clone)]
pub struct WorkerMetrics {
    pub shed: IntCounter,
    pub oldest_pending_refund: IntGauge,
}

/// The operator reports these in the status of the shop.
pub struct TransferMetrics {
    percent: TransferGauge,
}

impl TransferMetrics {
    pub fn new(registry: &Registry) -> prometheus::Result<Self> {
        let percent = TransferGauge::register(
            registry,
            "shop_payment_transfer_percent",
            "Progress of the transfer of payments into the shards. Only the current phase has a series.",
        )?;
        Ok(Self { percent })
    }

    pub fn show(&self, progress: Option<&Progress>) {
        self.percent.show(match progress {
            None => TransferPhase::Preparing,
            Some(it) if it.is_finished => TransferPhase::Completed,
            Some(it) => TransferPhase::of_pass(it.pass.into(), it.checked, it.total),
        });
    }
}

impl WorkerMetrics {
    pub fn new(registry: &Registry) -> prometheus::Result<Self> {
        let shed = IntCounter::new(
            "shop_payments_shed_total",
            "Payments that were declined without a call because the payment provider's rate limit was exhausted.",
        )?;
        let oldest_pending_refund = IntGauge::new(
            "shop_payment_oldest_pending_refund_seconds",
            "Age of the oldest pending refund that is not held by a dispute, or 0 if there is none.",
        )?;
        registry.register(Box::new(shed.clone()))?;
        registry.register(Box::new(oldest_pending_refund.clone()))?;
        Ok(Self {
            shed,
            oldest_pending_refund,
        })
    }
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
            // That is the start of a fraud review.
            if *kind == PAYMENT_DISPUTED && event.dispute.is_none() {
                continue;
            }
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
