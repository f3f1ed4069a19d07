//! What events add to the merchant's analytics. In: events that were not counted before. Out: sums by hour, in the order of
//! their keys, so that two workers lock rows in one order. Pure.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use shop_contract::api::CancelReason;
use shop_contract::api::recommendation::{FunnelCounts, HourlyFunnel};
use shop_contract::event::OrderEvent;
use std::collections::BTreeMap;

const HOUR: i64 = 3600;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FunnelStep {
    Viewed,
    AddedToCart,
    Registered,
    Placed,
    Confirmed,
    Cancelled,
}

shop_contract::text_enum!(FunnelStep);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SalesSum {
    pub orders: i64,
    pub items: i64,
    pub revenue_minor: i64,
    pub refunded_minor: i64,
}

/// Keys begin with the hour, as the second since 1970 at which it began.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HourlySums {
    /// By hour and currency.
    pub sales: BTreeMap<(i64, String), SalesSum>,
    /// By hour, step and reason; the reason is that of a cancellation, else empty.
    pub funnel: BTreeMap<(i64, FunnelStep, String), i64>,
}

impl HourlySums {
    pub fn add_step(&mut self, at: Timestamp, step: FunnelStep, reason: Option<CancelReason>) {
        let reason = reason.map(|reason| reason.to_string()).unwrap_or_default();
        *self.funnel.entry((hour_of(at), step, reason)).or_default() += 1;
    }

    pub fn add_sale(&mut self, at: Timestamp, order: &OrderEvent) {
        let sum = self.sales.entry((hour_of(at), order.currency.clone())).or_default();
        sum.orders += 1;
        sum.items += order.lines.iter().map(|line| i64::from(line.quantity)).sum::<i64>();
        sum.revenue_minor += order.total_minor;
    }
}

pub fn total_of(hours: &[HourlyFunnel]) -> FunnelCounts {
    let mut total = FunnelCounts::default();
    let add = |sum: Option<i64>, more: Option<i64>| more.map(|it| it + sum.unwrap_or(0)).or(sum);
    for HourlyFunnel { counts, .. } in hours {
        total.viewed = add(total.viewed, counts.viewed);
        total.added_to_cart = add(total.added_to_cart, counts.added_to_cart);
        total.registered += counts.registered;
        total.placed += counts.placed;
        total.confirmed += counts.confirmed;
        for (reason, count) in &counts.cancelled {
            *total.cancelled.entry(reason.clone()).or_default() += count;
        }
    }
    total
}

/// The second at which the hour began.
pub fn hour_of(at: Timestamp) -> i64 {
    at.as_second().div_euclid(HOUR) * HOUR
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hours_begin_at_full_hours_before_1970_too() {
        for (second, hour) in [(0, 0), (3_599, 0), (3_600, 3_600), (-1, -3_600)] {
            assert_eq!(hour_of(Timestamp::from_second(second).unwrap()), hour);
        }
    }

    #[test]
    fn cancellations_are_counted_by_reason() {
        let mut sums = HourlySums::default();
        let at = Timestamp::from_second(7_200).unwrap();
        for reason in [
            CancelReason::OutOfStock,
            CancelReason::Customer,
            CancelReason::OutOfStock,
        ] {
            sums.add_step(at, FunnelStep::Cancelled, Some(reason));
        }
        let count = |reason: &str| sums.funnel[&(7_200, FunnelStep::Cancelled, reason.to_owned())];
        assert_eq!((count("out_of_stock"), count("customer")), (2, 1));
    }
}
