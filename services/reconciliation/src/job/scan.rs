//! One round of the worker: a limited part of each scan. The recent scan follows the orders as they settle; the full scan
//! goes over all orders again and again and adds up the money; the stock scan goes over all products. Late orders and open
//! findings are checked in every round.

use super::reconcile::{reconcile_orders, reconcile_outboxes, reconcile_products, record};
use crate::check::{Finding, Limits, Sums, check_money, currency_object};
use crate::invariant::Invariant;
use crate::metrics::ReconciliationMetrics;
use crate::read::Sources;
use crate::store::{cursor, finding, lost_order, total};
use shop_kit_postgres::{StoreError, purge};
use uuid::Uuid;

/// Windows of the recent scan in one round.
const RECENT_WINDOWS: usize = 20;
/// Products in one round.
const PRODUCTS_PER_ROUND: i64 = 500;
/// Objects with open findings in one round.
const OPEN_PER_ROUND: i64 = 500;
/// Between the beginnings of two full scans.
const FULL_SCAN_SECONDS: i64 = 600;

const ORDER_INVARIANTS: [Invariant; 7] = [
    Invariant::CapturedOnce,
    Invariant::PaidOnce,
    Invariant::PaidClaimed,
    Invariant::OrderSettled,
    Invariant::CancelledReleased,
    Invariant::ReservationExpired,
    Invariant::PaymentHasOrder,
];

/// Every part is tried, whatever became of the others; returns the first error.
pub async fn run_round(
    sources: &Sources,
    limits: &Limits,
    metrics: &ReconciliationMetrics,
    now_seconds: i64,
) -> Result<(), StoreError> {
    let settled = settled_before(now_seconds, limits);
    let old = "resolved_at < now() - interval '7 days'";
    let results = [
        reconcile_outboxes(sources, limits).await,
        late_and_open(sources, limits, metrics).await,
        recent_orders(sources, limits, metrics, settled).await,
        all_orders(sources, limits, metrics, settled).await,
        all_products(sources).await,
        purge(&sources.payments, "reconciliation_findings", old).await.map(drop),
    ];
    results.into_iter().collect()
}

/// Orders with a smaller id are old enough to be settled: a UUID of version 7 begins with its milliseconds.
pub fn settled_before(now_seconds: i64, limits: &Limits) -> Uuid {
    let millis = u128::try_from((now_seconds - limits.order_seconds) * 1000).unwrap_or_default();
    Uuid::from_u128(millis << 80)
}

async fn late_and_open(sources: &Sources, limits: &Limits, metrics: &ReconciliationMetrics) -> Result<(), StoreError> {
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
    Ok(())
}

async fn recent_orders(
    sources: &Sources,
    limits: &Limits,
    metrics: &ReconciliationMetrics,
    settled: Uuid,
) -> Result<(), StoreError> {
    let mut position = cursor::read(&sources.payments, cursor::RECENT_ORDERS).await?.position;
    for _ in 0..RECENT_WINDOWS {
        let window = sources.window(position, settled).await?;
        let (checked, _) = reconcile_orders(sources, &window.ids, limits, metrics).await?;
        if checked.unknown > 0 {
            return Ok(());
        }
        position = window.reached.max(position);
        cursor::write(&sources.payments, cursor::RECENT_ORDERS, position, &Sums::default()).await?;
        if window.complete {
            return finding::set_checked(&sources.payments, &ORDER_INVARIANTS).await;
        }
    }
    Ok(())
}

/// Between two scans the position is the largest id.
async fn all_orders(
    sources: &Sources,
    limits: &Limits,
    metrics: &ReconciliationMetrics,
    settled: Uuid,
) -> Result<(), StoreError> {
    let pool = &sources.payments;
    let cursor = cursor::read(pool, cursor::ALL_ORDERS).await?;
    if cursor.position == Uuid::max() {
        if cursor.age_seconds < FULL_SCAN_SECONDS {
            return Ok(());
        }
        return cursor::write(pool, cursor::ALL_ORDERS, Uuid::nil(), &Sums::default()).await;
    }
    let window = sources.window(cursor.position, settled).await?;
    let (checked, _) = reconcile_orders(sources, &window.ids, limits, metrics).await?;
    if checked.unknown > 0 {
        return Ok(());
    }
    let mut sums = cursor.sums;
    sums.merge(checked.sums);
    if !window.complete {
        return cursor::write(pool, cursor::ALL_ORDERS, window.reached, &sums).await;
    }
    reconcile_money(sources, &sums).await?;
    cursor::write(pool, cursor::ALL_ORDERS, Uuid::max(), &Sums::default()).await
}

async fn reconcile_money(sources: &Sources, sums: &Sums) -> Result<(), StoreError> {
    let findings: Vec<Finding> = sums.0.values().filter_map(check_money).collect();
    let objects: Vec<String> = sums.0.keys().map(|currency| currency_object(currency)).collect();
    record(&sources.payments, &objects, &findings).await?;
    total::replace(&sources.payments, sums).await?;
    finding::set_checked(&sources.payments, &[Invariant::Money]).await
}

async fn all_products(sources: &Sources) -> Result<(), StoreError> {
    let position = cursor::read(&sources.payments, cursor::ALL_PRODUCTS).await?.position;
    let products = sources.products_after(position, PRODUCTS_PER_ROUND).await?;
    reconcile_products(sources, &products).await?;
    let complete = products.len() < PRODUCTS_PER_ROUND as usize;
    let next = products.last().copied().filter(|_| !complete).unwrap_or_default();
    cursor::write(&sources.payments, cursor::ALL_PRODUCTS, next, &Sums::default()).await
}
