//! `shop-load audit`: what the shop promised in a run against what the databases hold. Waits until everything in flight has
//! come to its end and nothing is wrong, or until `--wait` is over; then says what is.

mod collect;
mod in_flight;
#[cfg(test)]
mod tests;

use crate::access;
use crate::arguments::{Access, Audit, Output};
use crate::history::{Found, Promises, Violation, check};
use crate::order_log::{newest, read};
use anyhow::Context;
use serde_json::json;
use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;
use tokio::time::Instant;

const PAUSE: Duration = Duration::from_secs(1);
/// A shop at rest looks the same twice.
const QUIET_LOOKS: u32 = 2;

pub async fn run(access: &Access, audit: &Audit) -> anyhow::Result<bool> {
    let log = match &audit.log {
        Some(log) => log.clone(),
        None => newest(&access.dir)?,
    };
    let promises = Promises::of_log(read(&log)?);
    let verdict = settle(access, &promises, audit.wait).await?;
    print(&log, &promises, &verdict, audit.output);
    Ok(verdict.violations.is_empty())
}

pub struct Verdict {
    pub found: Found,
    pub violations: Vec<Violation>,
    pub waited: Duration,
}

/// Looks until nothing is wrong twice in a row, or `wait` is over; the last look counts. One that fails is tried again:
/// a primary that is just being replaced answers later.
pub async fn settle(access: &Access, promises: &Promises, wait: Duration) -> anyhow::Result<Verdict> {
    let opened = access::open(access)?;
    let (begun, mut quiet) = (Instant::now(), 0);
    loop {
        let looked = look(access, &opened, promises).await;
        let clean = looked.as_ref().is_ok_and(|(_, violations)| violations.is_empty());
        quiet = if clean { quiet + 1 } else { 0 };
        let left = wait.saturating_sub(begun.elapsed());
        if quiet >= QUIET_LOOKS || left.is_zero() {
            let (found, violations) = looked.context("the shop's data could not be read")?;
            return Ok(Verdict {
                found,
                violations,
                waited: begun.elapsed(),
            });
        }
        tokio::time::sleep(PAUSE.min(left)).await;
    }
}

async fn look(
    access: &Access,
    opened: &access::Opened,
    promises: &Promises,
) -> anyhow::Result<(Found, Vec<Violation>)> {
    // What is in flight is looked at first: what is found afterwards cannot have come from it unseen.
    let mut violations = in_flight::in_flight(access, &opened.sources).await?;
    let found = collect::found(&opened.sources, promises).await?;
    violations.extend(check(promises, &found));
    Ok((found, violations))
}

fn print(log: &Path, promises: &Promises, verdict: &Verdict, output: Output) {
    let (acknowledged, orders) = (promises.acknowledged().count(), verdict.found.orders.len());
    let mut by_status: BTreeMap<String, u64> = BTreeMap::new();
    for order in &verdict.found.orders {
        *by_status.entry(order.status.to_string()).or_default() += 1;
    }
    let mails = verdict.found.mails.len();
    if output == Output::Json {
        let body = json!({
            "holds": verdict.violations.is_empty(), "log": log, "checkouts": promises.checkouts.len(),
            "acknowledged": acknowledged, "orders": orders, "by_status": by_status, "mails": mails,
            "waited_seconds": verdict.waited.as_secs_f64(), "violations": verdict.violations,
        });
        println!("{body:#}");
        return;
    }
    println!("log {}", log.display());
    println!(
        "{} checkouts, {acknowledged} acknowledged, {orders} orders in the shards: {by_status:?}",
        promises.checkouts.len()
    );
    println!("{mails} emails");
    for violation in &verdict.violations {
        println!("{}: {}: {}", violation.what, violation.object, violation.detail);
    }
    let waited = verdict.waited.as_secs_f64();
    match verdict.violations.len() {
        0 => println!("orders, stock and payments are consistent (after {waited:.1} s)"),
        count => println!("orders, stock and payments are NOT consistent: {count} mismatches (after {waited:.1} s)"),
    }
}
