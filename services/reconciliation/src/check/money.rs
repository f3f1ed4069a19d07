//! Money over all shards. Each order counts on both sides or not at all, so the sums agree although no two databases are
//! read at the same instant.

use super::{Finding, Limits};
use crate::facts::{OrderFacts, Seen};
use crate::invariant::Invariant;
use shop_contract::api::reconciliation::MoneyTotal;
use std::collections::BTreeMap;

/// By currency.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sums(pub BTreeMap<String, MoneyTotal>);

impl Sums {
    /// Leaves out orders in progress, whose money and status do not change at the same moment, and those of detached
    /// months, whose payments may stay.
    pub fn add(&mut self, facts: &OrderFacts, limits: &Limits) {
        if facts.synthetic() || facts.in_progress(limits) {
            return;
        }
        let (currency, confirmed) = match (&facts.order, &facts.payment) {
            (Seen::Known(order), _) => (&order.currency, order.due_minor(facts.refunded_minor())),
            (Seen::Absent, Some(payment)) => (&payment.currency, 0),
            (Seen::Absent, None) | (Seen::Unknown(_) | Seen::Detached, _) => return,
        };
        self.add_total(MoneyTotal {
            currency: currency.clone(),
            orders: 1,
            confirmed_minor: confirmed,
            captured_minor: facts.ledger.captured_minor,
            refunded_minor: facts.ledger.refunded_minor,
        });
    }

    pub fn merge(&mut self, other: Self) {
        other.0.into_values().for_each(|total| self.add_total(total));
    }

    fn add_total(&mut self, more: MoneyTotal) {
        let Some(total) = self.0.get_mut(&more.currency) else {
            self.0.insert(more.currency.clone(), more);
            return;
        };
        total.orders += more.orders;
        total.confirmed_minor += more.confirmed_minor;
        total.captured_minor += more.captured_minor;
        total.refunded_minor += more.refunded_minor;
    }
}

impl FromIterator<MoneyTotal> for Sums {
    fn from_iter<I: IntoIterator<Item = MoneyTotal>>(totals: I) -> Self {
        let mut sums = Self::default();
        totals.into_iter().for_each(|total| sums.add_total(total));
        sums
    }
}

pub fn currency_object(currency: &str) -> String {
    format!("currency/{currency}")
}

pub fn check_money(total: &MoneyTotal) -> Option<Finding> {
    let net = total.captured_minor - total.refunded_minor;
    (net != total.confirmed_minor).then(|| Finding {
        invariant: Invariant::Money,
        object: currency_object(&total.currency),
        detail: format!(
            "{} orders: confirmed {}, captured {} − refunded {} = {net}, a difference of {}",
            total.orders,
            total.confirmed_minor,
            total.captured_minor,
            total.refunded_minor,
            net - total.confirmed_minor
        ),
    })
}
