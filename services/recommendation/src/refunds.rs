//! What the refunds of one order add to the sales, whatever the order in which they become known. Pure. See docs/analytics.md.

use crate::analytics::{HourlySums, hour_of};
use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Refunds {
    pub currency: String,
    /// The order was cancelled while its money was captured, so no confirmation has counted that as revenue.
    pub is_unconfirmed: bool,
    pub all: BTreeSet<Refund>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Refund {
    pub at: Timestamp,
    /// Of the payment, with this one. 0 in the events of old releases.
    pub total_minor: i64,
    /// Negative if the bank has sent it back.
    pub amount_minor: i64,
}

impl Refunds {
    /// A `sign` of -1 takes them out again.
    pub fn add_to(&self, sums: &mut HourlySums, sign: i64) {
        let mut all = Vec::from_iter(&self.all);
        // Clocks differ, and totals only grow until a refund fails.
        if all.iter().all(|it| it.amount_minor >= 0) {
            all.sort_by_key(|it| it.total_minor);
        }
        let (mut before, mut counted, mut most) = (0, 0, 0);
        for refund in all {
            // The total grows by less when a refund is told twice, or a bank takes back what was refunded already.
            let amount = match refund.total_minor {
                0 => refund.amount_minor,
                total => refund.amount_minor.min(total - before),
            };
            before = refund.total_minor;
            let sum = sums
                .sales
                .entry((hour_of(refund.at), self.currency.clone()))
                .or_default();
            sum.refunded_minor += sign * amount;
            counted += amount;
            if self.is_unconfirmed && counted > most {
                sum.revenue_minor += sign * (counted - most);
                most = counted;
            }
        }
    }
}
