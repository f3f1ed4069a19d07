//! One round of the worker: a limited part of each scan. The recent scan follows the orders as they settle, another one
//! follows their later changes, the scans of `days` add up each day's money, and the stock scan goes over all products. Late
//! orders and open findings are checked in every round. See docs/reconciliation.md.

use super::changes::changed_orders;
use super::days::scan_days;
use super::recheck::reopen_if_needed;
use super::reconcile::{reconcile_orders, reconcile_outboxes, reconcile_products, reconcile_products_in_bulk};
use super::restored::note_restored_orders;
use crate::check::Limits;
use crate::day::first_id_at;
use crate::invariant::Invariant;
use crate::metrics::ReconciliationMetrics;
use crate::read::Sources;
use crate::store::cursor::{self, Cursor, Cursors};
use crate::store::{finding, lost_order};
use shop_kit_postgres::{StoreError, purge};
use std::time::{Duration, Instant};
use uuid::Uuid;

/// Windows of the recent scan in one round.
const RECENT_WINDOWS: usize = 20;
/// Products checked at a time.
const PRODUCTS_AT_ONCE: i64 = 500;
/// Objects with open findings in one round.
const OPEN_PER_ROUND: i64 = 500;
/// Between the beginnings of two passes of a scan. A pass that takes longer may hurry.
pub(super) const PASS_SECONDS: i64 = 600;
/// For so long a scan that hurries goes on in each round; the others take one step.
const TURN: Duration = Duration::from_secs(1);
/// A stock scan that begins this long after the previous one follows a rest. It hurries in its first round, so that the
/// worker can rest again at once if the catalogue is small.
const RESTED_SECONDS: i64 = 30;

const ORDER_INVARIANTS: [Invariant; 7] = [
    Invariant::CapturedOnce,
    Invariant::PaidOnce,
    Invariant::PaidClaimed,
    Invariant::OrderSettled,
    Invariant::CancelledReleased,
    Invariant::ReservationExpired,
    Invariant::PaymentHasOrder,
];

/// What all scans of a round share.
#[derive(Clone, Copy)]
pub(super) struct Round<'a> {
    pub sources: &'a Sources,
    pub limits: &'a Limits,
    pub metrics: &'a ReconciliationMetrics,
    pub now_seconds: i64,
    /// See [`settled_before`].
    pub settled: Uuid,
}

/// Every part is tried, whatever became of the others. Returns the first error, or else whether the round has left nothing
/// for the next one: no order is late, and no scan is unfinished.
pub async fn run_round(
    sources: &Sources,
    limits: &Limits,
    metrics: &ReconciliationMetrics,
    now_seconds: i64,
) -> Result<bool, StoreError> {
    let round = Round {
        sources,
        limits,
        metrics,
        now_seconds,
        settled: settled_before(now_seconds, limits),
    };
    sources.locate_payments().await?;
    let restored = note_restored_orders(sources).await;
    let outboxes = reconcile_outboxes(sources, limits).await.map(|()| true);
    let late = late_and_open(sources, limits, metrics).await;
    let cursors = Cursors::read(&sources.payments).await?;
    let old = "resolved_at < now() - interval '7 days'";
    let results = [
        restored,
        outboxes,
        late,
        Box::pin(scan_orders(round, &cursors)).await,
        all_products(sources, cursors.get(cursor::ALL_PRODUCTS)).await,
        purge(&sources.payments, "reconciliation_findings", old)
            .await
            .map(|_| true),
    ];
    let done = results.into_iter().collect::<Result<Vec<bool>, StoreError>>()?;
    Ok(!done.contains(&false))
}

/// Orders with a smaller id are old enough to be settled: a UUID of version 7 begins with its milliseconds.
pub fn settled_before(now_seconds: i64, limits: &Limits) -> Uuid {
    first_id_at(now_seconds - limits.order_seconds)
}

/// Returns whether there was nothing to check.
async fn late_and_open(
    sources: &Sources,
    limits: &Limits,
    metrics: &ReconciliationMetrics,
) -> Result<bool, StoreError> {
    let mut orders = sources
        .late_orders(limits.order_seconds, limits.reservation_seconds)
        .await;
    orders.extend(finding::open_ids(&sources.payments, "order", OPEN_PER_ROUND).await?);
    orders.extend(lost_order::approved(&sources.payments, OPEN_PER_ROUND).await?);
    orders.sort_unstable();
    orders.dedup();
    reconcile_orders(sources, &orders, limits, metrics).await?;
    let products = finding::open_ids(&sources.payments, "product", OPEN_PER_ROUND).await?;
    if !products.is_empty() {
        reconcile_products(sources, &products).await?;
    }
    Ok(orders.is_empty() && products.is_empty())
}

/// Returns whether no scan is unfinished. None runs unless every database has answered whether it is still the same one,
/// because the scan of changes could otherwise pass over events that are gone.
async fn scan_orders(round: Round<'_>, cursors: &Cursors) -> Result<bool, StoreError> {
    let pool = &round.sources.payments;
    let reopened = match reopen_if_needed(round, cursors).await? {
        true => Some(Cursors::read(pool).await?),
        false => None,
    };
    let cursors = reopened.as_ref().unwrap_or(cursors);
    let recent = recent_orders(round, cursors.get(cursor::RECENT_ORDERS)).await;
    let changed = changed_orders(round, cursors.get(cursor::CHANGES)).await;
    if matches!((&recent, &changed), (Ok(true), Ok(true))) {
        finding::set_checked(pool, &ORDER_INVARIANTS).await?;
    }
    let days = scan_days(round, cursors).await;
    Ok(![recent?, changed?, days?].contains(&false))
}

/// Returns whether the scan has reached the orders that are not settled yet.
async fn recent_orders(round: Round<'_>, mut cursor: Cursor) -> Result<bool, StoreError> {
    for _ in 0..RECENT_WINDOWS {
        let window = round.sources.window(cursor.position, round.settled).await?;
        let (checked, _) = reconcile_orders(round.sources, &window.ids, round.limits, round.metrics).await?;
        if checked.unknown > 0 {
            return Ok(false);
        }
        cursor.position = window.reached.max(cursor.position);
        cursor.save(&round.sources.payments).await?;
        if window.complete {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns whether the scan has ended.
async fn all_products(sources: &Sources, mut cursor: Cursor) -> Result<bool, StoreError> {
    let begun = Instant::now();
    let has_rested = cursor.position.is_nil() && cursor.age_seconds() >= RESTED_SECONDS;
    loop {
        let products = sources.products_after(cursor.position, PRODUCTS_AT_ONCE).await?;
        reconcile_products_in_bulk(sources, &products).await?;
        let complete = products.len() < PRODUCTS_AT_ONCE as usize;
        match products.last().filter(|_| !complete) {
            Some(last) => cursor.position = *last,
            None => cursor.restart(Uuid::nil()),
        }
        cursor.save(&sources.payments).await?;
        let continues = hurries(&cursor, begun) || (has_rested && begun.elapsed() < TURN);
        if complete || !continues {
            return Ok(complete);
        }
    }
}

pub(super) fn hurries(scan: &Cursor, turn_begun: Instant) -> bool {
    scan.age_seconds() >= PASS_SECONDS && turn_begun.elapsed() < TURN
}
