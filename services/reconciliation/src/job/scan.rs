//! One round of the worker: a limited part of each scan. The recent scan follows the orders as they settle; two full scans
//! go over the latest days and over all earlier ones again and again, and add up each day's money; the stock scan goes over all
//! products. Late orders and open findings are checked in every round. See docs/at-size.md.

use super::reconcile::{reconcile_orders, reconcile_outboxes, reconcile_products, record};
use crate::check::{Finding, Limits, Sums, check_money, currency_object};
use crate::day::Day;
use crate::invariant::Invariant;
use crate::metrics::ReconciliationMetrics;
use crate::read::Sources;
use crate::store::{cursor, finding, lost_order, total};
use shop_kit_postgres::{StoreError, purge};
use std::ops::Range;
use std::time::{Duration, Instant};
use uuid::Uuid;

/// Windows of the recent scan in one round.
const RECENT_WINDOWS: usize = 20;
/// Products checked at a time.
const PRODUCTS_AT_ONCE: i64 = 500;
/// Objects with open findings in one round.
const OPEN_PER_ROUND: i64 = 500;
/// Between the beginnings of two full scans. One that takes longer hurries.
const FULL_SCAN_SECONDS: i64 = 600;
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

/// The state of a full scan after its turn.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Scan {
    Waiting,
    Unfinished,
    JustEnded,
}

/// Every part is tried, whatever became of the others. Returns the first error, or else whether the round has left nothing
/// for the next one: no order is late, and no scan is unfinished.
pub async fn run_round(
    sources: &Sources,
    limits: &Limits,
    metrics: &ReconciliationMetrics,
    now_seconds: i64,
) -> Result<bool, StoreError> {
    let settled = settled_before(now_seconds, limits);
    let old = "resolved_at < now() - interval '7 days'";
    let results = [
        reconcile_outboxes(sources, limits).await.map(|()| true),
        late_and_open(sources, limits, metrics).await,
        recent_orders(sources, limits, metrics, settled).await,
        all_orders(sources, limits, metrics, settled).await,
        all_products(sources).await,
        purge(&sources.payments, "reconciliation_findings", old)
            .await
            .map(|_| true),
    ];
    let done = results.into_iter().collect::<Result<Vec<bool>, StoreError>>()?;
    Ok(!done.contains(&false))
}

/// Orders with a smaller id are old enough to be settled: a UUID of version 7 begins with its milliseconds.
pub fn settled_before(now_seconds: i64, limits: &Limits) -> Uuid {
    let millis = u128::try_from((now_seconds - limits.order_seconds) * 1000).unwrap_or_default();
    Uuid::from_u128(millis << 80)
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

/// Returns whether the scan has reached `settled`.
async fn recent_orders(
    sources: &Sources,
    limits: &Limits,
    metrics: &ReconciliationMetrics,
    settled: Uuid,
) -> Result<bool, StoreError> {
    let mut position = cursor::read(&sources.payments, cursor::RECENT_ORDERS).await?.position;
    for _ in 0..RECENT_WINDOWS {
        let window = sources.window(position, settled).await?;
        let (checked, _) = reconcile_orders(sources, &window.ids, limits, metrics).await?;
        if checked.unknown > 0 {
            return Ok(false);
        }
        position = window.reached.max(position);
        cursor::write(&sources.payments, cursor::RECENT_ORDERS, position, &Sums::default()).await?;
        if window.complete {
            finding::set_checked(&sources.payments, &ORDER_INVARIANTS).await?;
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns whether neither scan is unfinished.
async fn all_orders(
    sources: &Sources,
    limits: &Limits,
    metrics: &ReconciliationMetrics,
    settled: Uuid,
) -> Result<bool, StoreError> {
    let yesterday = Day::of(settled).previous().start();
    let earlier = scan_days(sources, limits, metrics, cursor::EARLIER_DAYS, Uuid::nil()..yesterday).await;
    let latest = scan_days(sources, limits, metrics, cursor::LATEST_DAYS, yesterday..settled).await;
    if matches!(earlier, Ok(Scan::JustEnded)) || matches!(latest, Ok(Scan::JustEnded)) {
        reconcile_money(sources).await?;
    }
    Ok(![earlier?, latest?].contains(&Scan::Unfinished))
}

/// Between two scans, the position is the largest id.
async fn scan_days(
    sources: &Sources,
    limits: &Limits,
    metrics: &ReconciliationMetrics,
    name: &str,
    orders: Range<Uuid>,
) -> Result<Scan, StoreError> {
    let (pool, begun) = (&sources.payments, Instant::now());
    loop {
        let cursor = cursor::read(pool, name).await?;
        if cursor.position == Uuid::max() {
            if cursor.age_seconds >= FULL_SCAN_SECONDS {
                cursor::write(pool, name, Uuid::nil(), &Sums::default()).await?;
            }
            return Ok(Scan::Waiting);
        }
        let after = Some(cursor.position).filter(|it| !it.is_nil()).unwrap_or(orders.start);
        let window = sources.window(after, orders.end).await?;
        let (checked, _) = reconcile_orders(sources, &window.ids, limits, metrics).await?;
        if checked.unknown > 0 {
            return Ok(Scan::Unfinished);
        }
        let (mut sums, first, last) = (checked.sums, Day::of(after), Day::of(window.reached));
        sums.entry(first).or_default().merge(cursor.sums.clone());
        if window.complete {
            let last = if orders.end == last.start() {
                last.previous()
            } else {
                last
            };
            total::replace_days(pool, first..=last, &sums).await?;
            cursor::write(pool, name, Uuid::max(), &Sums::default()).await?;
            return Ok(Scan::JustEnded);
        }
        total::replace_days(pool, first..=last.previous(), &sums).await?;
        cursor::write(pool, name, window.reached, sums.entry(last).or_default()).await?;
        if !hurries(&cursor, begun) {
            return Ok(Scan::Unfinished);
        }
    }
}

/// Not before every day has its sums: some of them would resolve a finding that is in the others.
async fn reconcile_money(sources: &Sources) -> Result<(), StoreError> {
    for scan in [cursor::EARLIER_DAYS, cursor::LATEST_DAYS] {
        if !cursor::read(&sources.payments, scan).await?.has_ended {
            return Ok(());
        }
    }
    total::add_up_days(&sources.payments).await?;
    let totals = total::list(&sources.payments).await?;
    let findings: Vec<Finding> = totals.iter().filter_map(check_money).collect();
    let objects: Vec<String> = totals.iter().map(|total| currency_object(&total.currency)).collect();
    record(&sources.payments, &objects, &findings).await?;
    finding::set_checked(&sources.payments, &[Invariant::Money]).await
}

/// Returns whether the scan has ended.
async fn all_products(sources: &Sources) -> Result<bool, StoreError> {
    let (begun, mut has_rested) = (Instant::now(), false);
    loop {
        let cursor = cursor::read(&sources.payments, cursor::ALL_PRODUCTS).await?;
        has_rested |= cursor.position.is_nil() && cursor.age_seconds >= RESTED_SECONDS;
        let products = sources.products_after(cursor.position, PRODUCTS_AT_ONCE).await?;
        reconcile_products(sources, &products).await?;
        let complete = products.len() < PRODUCTS_AT_ONCE as usize;
        let next = products.last().copied().filter(|_| !complete).unwrap_or_default();
        cursor::write(&sources.payments, cursor::ALL_PRODUCTS, next, &Sums::default()).await?;
        let continues = hurries(&cursor, begun) || (has_rested && begun.elapsed() < TURN);
        if complete || !continues {
            return Ok(complete);
        }
    }
}

fn hurries(scan: &cursor::Cursor, turn_begun: Instant) -> bool {
    scan.age_seconds >= FULL_SCAN_SECONDS && turn_begun.elapsed() < TURN
}
