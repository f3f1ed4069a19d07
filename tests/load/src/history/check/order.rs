//! What must be true of each order by itself: finished, paid once, its stock taken, its mails sent.

use super::{Violations, confirmed};
use crate::history::{Found, LedgerEntry, Operation, OrderFound, Promises};
use shop_contract::api::OrderStatus;
use std::collections::{BTreeMap, HashMap};
use uuid::Uuid;

/// What was found, by order.
pub(super) struct Index<'a> {
    ledger: HashMap<Uuid, Vec<&'a LedgerEntry>>,
    mails: HashMap<Uuid, Vec<&'a str>>,
    claimed: &'a BTreeMap<(Uuid, Uuid), i64>,
}

impl<'a> Index<'a> {
    pub(super) fn of(found: &'a Found) -> Self {
        let mut ledger: HashMap<Uuid, Vec<&LedgerEntry>> = HashMap::new();
        for entry in &found.ledger {
            ledger.entry(entry.order).or_default().push(entry);
        }
        let mut mails: HashMap<Uuid, Vec<&str>> = HashMap::new();
        for mail in &found.mails {
            mails.entry(mail.order).or_default().push(&mail.kind);
        }
        Self {
            ledger,
            mails,
            claimed: &found.claimed,
        }
    }

    fn entries(&self, order: Uuid) -> &[&LedgerEntry] {
        self.ledger.get(&order).map_or(&[], Vec::as_slice)
    }

    /// How many, and how much.
    fn sum(&self, order: Uuid, operation: Operation) -> (usize, i64) {
        let entries = self.entries(order).iter().filter(|entry| entry.operation == operation);
        entries.fold((0, 0), |(count, sum), entry| (count + 1, sum + entry.amount_minor))
    }
}

pub(super) fn finished(violations: &mut Violations, promises: &Promises, order: &OrderFound) {
    if order.status == OrderStatus::Placed {
        violations.add(
            "unfinished",
            order.id,
            format!("still placed, in shard {}", order.shard),
        );
    }
    if !promises.customers.contains(&order.user) {
        violations.add(
            "surplus",
            order.id,
            format!("customer {} does not belong to this run", order.user),
        );
    }
}

pub(super) fn money_of(violations: &mut Violations, order: &OrderFound, index: &Index<'_>) {
    let of = |operation| index.sum(order.id, operation);
    let ((captures, captured), (_, refunded)) = (of(Operation::Capture), of(Operation::Refund));
    if captures > 1 {
        violations.add(
            "captured twice",
            order.id,
            format!("{captures} times, {captured} in all"),
        );
    }
    if confirmed(order) {
        if captures == 0 {
            violations.add("unpaid", order.id, format!("{:?} and never captured", order.status));
        }
        violations.equal(
            "money",
            order.id,
            "captured − refunded",
            &(captured - refunded),
            &order.total_minor,
        );
    }
    if order.status == OrderStatus::Cancelled {
        violations.equal("money", order.id, "captured − refunded", &(captured - refunded), &0);
        let (authorised, voided) = (of(Operation::Authorize).0, of(Operation::Void).0);
        if captures == 0 && authorised > voided {
            violations.add("money", order.id, "cancelled, but its authorisation was not voided");
        }
    }
    let mut entries = index.entries(order.id).iter();
    let other = entries.find(|entry| entry.currency != order.currency);
    if let Some(other) = other {
        violations.add(
            "money",
            order.id,
            format!("ordered in {}, moved in {}", order.currency, other.currency),
        );
    }
}

pub(super) fn stock_of(violations: &mut Violations, order: &OrderFound, index: &Index<'_>) {
    let mut must: BTreeMap<Uuid, i64> = BTreeMap::new();
    if confirmed(order) {
        for line in &order.lines {
            *must.entry(line.product_id).or_default() += i64::from(line.quantity);
        }
    }
    let of_order = index.claimed.range((order.id, Uuid::nil())..=(order.id, Uuid::max()));
    let is: BTreeMap<Uuid, i64> = of_order
        .map(|((_, product), units)| (*product, *units))
        .filter(|(_, units)| *units != 0)
        .collect();
    if order.status != OrderStatus::Placed {
        violations.equal("stock", order.id, "the stock deducted", &is, &must);
    }
}

pub(super) fn mails_of(violations: &mut Violations, order: &OrderFound, index: &Index<'_>) {
    let mails = index.mails.get(&order.id).map_or(&[][..], Vec::as_slice);
    let count = |kind: &str| mails.iter().filter(|mail| **mail == kind).count();
    let (confirmations, cancellations) = (
        usize::from(confirmed(order)),
        usize::from(order.status == OrderStatus::Cancelled),
    );
    // One that was confirmed before it was cancelled had both.
    if cancellations == 0 || count("order.confirmed") > 1 {
        violations.equal(
            "mail",
            order.id,
            "the number of confirmation emails",
            &count("order.confirmed"),
            &confirmations,
        );
    }
    violations.equal(
        "mail",
        order.id,
        "the number of cancellation emails",
        &count("order.cancelled"),
        &cancellations,
    );
}
