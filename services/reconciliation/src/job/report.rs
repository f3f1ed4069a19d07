//! `shop-server reconcile`: one complete check, without storing or repairing anything. What is found is checked again, in a
//! pass of its own, until it is gone or the time is up: only what every pass found is reported.

use super::reconcile::check_orders;
use super::scan::settled_before;
use crate::check::{Finding, Limits, Sums, check_money, check_outbox, check_stock};
use crate::invariant::Invariant;
use crate::read::Sources;
use serde::Serialize;
use shop_contract::api::reconciliation::MoneyTotal;
use shop_kit_postgres::{StoreError, Time};
use std::fmt;
use std::time::Duration;
use tokio::time::Instant;
use uuid::Uuid;

const PAUSE: Duration = Duration::from_secs(3);
const PRODUCTS: i64 = 500;

#[derive(Debug, Default, Serialize)]
pub struct Report {
    /// Nothing was found, and every order could be checked.
    pub holds: bool,
    pub orders: u64,
    pub products: u64,
    pub outboxes: u64,
    /// Orders that could not be checked because a shard did not answer.
    pub unknown_orders: u64,
    pub totals: Vec<MoneyTotal>,
    pub findings: Vec<Finding>,
}

impl Report {
    /// While something does not hold, checks again for as long as `wait`.
    pub async fn new(sources: &Sources, limits: &Limits, wait: Duration) -> Result<Self, StoreError> {
        let deadline = Instant::now() + wait;
        let mut report = Self::once(sources, limits).await?;
        while !report.holds && Instant::now() + PAUSE < deadline {
            tokio::time::sleep(PAUSE).await;
            let mut again = Self::once(sources, limits).await?;
            let same =
                |left: &Finding, right: &Finding| left.invariant == right.invariant && left.object == right.object;
            let earlier = report.findings;
            again
                .findings
                .retain(|finding| earlier.iter().any(|earlier| same(earlier, finding)));
            again.holds = again.findings.is_empty() && again.unknown_orders == 0;
            report = again;
        }
        Ok(report)
    }

    pub fn to_json(&self) -> String {
        serde_json::to_string_pretty(self).expect("a struct of plain values becomes JSON")
    }

    async fn once(sources: &Sources, limits: &Limits) -> Result<Self, StoreError> {
        sources.locate_payments().await?;
        let mut report = Self::default();
        report.check_orders(sources, limits).await?;
        report.check_products(sources).await?;
        let outboxes = sources.outboxes().await;
        report.outboxes = outboxes.len() as u64;
        let findings = outboxes.iter().filter_map(|outbox| check_outbox(outbox, limits));
        report.findings.extend(findings);
        report.findings.sort();
        report.holds = report.findings.is_empty() && report.unknown_orders == 0;
        Ok(report)
    }

    async fn check_orders(&mut self, sources: &Sources, limits: &Limits) -> Result<(), StoreError> {
        let settled = settled_before(Time::now().0.as_second(), limits);
        let (mut position, mut sums, mut complete) = (Uuid::nil(), Sums::default(), false);
        while !complete {
            let window = sources.window(position, settled).await?;
            let checked = check_orders(sources, &window.ids, limits).await?;
            self.orders += window.ids.len() as u64;
            self.unknown_orders += checked.unknown as u64;
            self.findings.extend(checked.findings);
            checked.sums.into_values().for_each(|day| sums.merge(day));
            (position, complete) = (window.reached, window.complete);
        }
        self.findings.extend(sums.0.values().filter_map(check_money));
        self.totals = sums.0.into_values().collect();
        Ok(())
    }

    async fn check_products(&mut self, sources: &Sources) -> Result<(), StoreError> {
        let mut position = Uuid::nil();
        loop {
            let products = sources.products_after(position, PRODUCTS).await?;
            let Some(last) = products.last() else { return Ok(()) };
            position = *last;
            self.products += products.len() as u64;
            let facts = sources.stock(&products).await?;
            self.findings.extend(facts.iter().flat_map(check_stock));
        }
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(
            f,
            "{} orders, {} products, {} outboxes",
            self.orders, self.products, self.outboxes
        )?;
        for total in &self.totals {
            let (captured, refunded) = (total.captured_minor, total.refunded_minor);
            let (orders, confirmed, net) = (total.orders, total.confirmed_minor, captured - refunded);
            let currency = &total.currency;
            writeln!(
                f,
                "{currency}: {orders} orders, confirmed {confirmed}, captured {captured} − refunded {refunded} = {net} (minor units)"
            )?;
        }
        for invariant in Invariant::ALL {
            let findings = self.findings.iter().filter(|finding| finding.invariant == invariant);
            match findings.count() {
                0 => writeln!(f, "{:<20} holds", invariant.to_string())?,
                count => writeln!(f, "{:<20} VIOLATED {count} times", invariant.to_string())?,
            }
        }
        for finding in &self.findings {
            writeln!(f, "{} {}: {}", finding.invariant, finding.object, finding.detail)?;
        }
        if self.unknown_orders > 0 {
            let unknown = self.unknown_orders;
            writeln!(f, "{unknown} orders could not be checked: a shard does not answer")?;
        }
        Ok(())
    }
}
