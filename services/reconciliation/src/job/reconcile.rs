//! Checks a set of orders, products or outboxes: reads their facts, stores the findings, resolves those that are gone and,
//! for orders, repairs those that last. What could not be read because a database did not answer stays as it was.

use crate::check::{Finding, Limits, Sums, check_order, check_outbox, check_stock, order_object, product_object};
use crate::day::Day;
use crate::facts::{OrderFacts, Seen, StockFacts};
use crate::invariant::Invariant;
use crate::metrics::ReconciliationMetrics;
use crate::read::Sources;
use crate::repair::{RepairEvent, repair_for, returnable, send};
use crate::store::lost_order::{self, Decision};
use crate::store::{audit, finding};
use shop_kit_postgres::{Pool, StoreError, Time};
use std::collections::{BTreeMap, HashSet};
use uuid::Uuid;

#[derive(Debug, Default)]
pub struct CheckedOrders {
    pub sums: BTreeMap<Day, Sums>,
    pub findings: Vec<Finding>,
    /// Orders that could not be checked because a shard did not answer.
    pub unknown: usize,
    /// Lost orders that a person has chosen to keep.
    pub kept: HashSet<Uuid>,
    /// By object.
    pub facts: BTreeMap<String, OrderFacts>,
}

/// Writes nothing.
pub async fn check_orders(sources: &Sources, ids: &[Uuid], limits: &Limits) -> Result<CheckedOrders, StoreError> {
    check_facts(sources, sources.facts(ids).await?, limits).await
}

async fn check_facts(sources: &Sources, all: Vec<OrderFacts>, limits: &Limits) -> Result<CheckedOrders, StoreError> {
    let mut checked = CheckedOrders::default();
    let absent = all
        .iter()
        .filter(|it| matches!(it.order, Seen::Absent | Seen::Detached) && it.payment.is_some());
    let absent = Vec::from_iter(absent.map(|it| it.id));
    let decisions = lost_order::decisions(&sources.payments, &absent).await?;
    for mut facts in all {
        match decisions.get(&facts.id) {
            Some(Decision::Keep) => {
                checked.kept.insert(facts.id);
                checked.facts.insert(order_object(facts.id), facts);
                continue;
            }
            // Also if its month has been detached since.
            Some(_) => facts.order = Seen::Absent,
            None => {}
        }
        let Some(findings) = check_order(&facts, limits) else {
            checked.unknown += 1;
            continue;
        };
        checked.sums.entry(Day::of(facts.id)).or_default().add(&facts, limits);
        checked.findings.extend(findings);
        checked.facts.insert(order_object(facts.id), facts);
    }
    Ok(checked)
}

/// Returns what was checked and how many orders were repaired.
pub async fn reconcile_orders(
    sources: &Sources,
    ids: &[Uuid],
    limits: &Limits,
    metrics: &ReconciliationMetrics,
) -> Result<(CheckedOrders, usize), StoreError> {
    if ids.is_empty() {
        return Ok((CheckedOrders::default(), 0));
    }
    let checked = check_orders(sources, ids, limits).await?;
    let repaired = record_and_repair(sources, &checked, limits, metrics).await?;
    Ok((checked, repaired))
}

/// Like [`reconcile_orders`], but may read standbys. An order that looks wrong there is read again on the primaries, so
/// every finding and every repair rests on their data.
pub async fn reconcile_in_bulk(
    sources: &Sources,
    ids: &[Uuid],
    limits: &Limits,
    metrics: &ReconciliationMetrics,
) -> Result<CheckedOrders, StoreError> {
    if ids.is_empty() {
        return Ok(CheckedOrders::default());
    }
    let facts = match sources.facts_in_bulk(ids).await? {
        None => sources.facts(ids).await?,
        Some(facts) => {
            // An order of a detached month has no findings of its own, but it can be a lost order that awaits its refund.
            let detached = Vec::from_iter(facts.iter().filter(|it| it.order == Seen::Detached).map(|it| it.id));
            let lost = lost_order::decisions(&sources.payments, &detached).await?;
            // An order is unknown only if a primary did not answer, so reading it again would only wait a second time.
            let is_fine = |it: &OrderFacts| {
                !lost.contains_key(&it.id) && check_order(it, limits).is_none_or(|found| found.is_empty())
            };
            let (mut facts, suspects): (Vec<_>, Vec<_>) = facts.into_iter().partition(is_fine);
            let suspects = Vec::from_iter(suspects.iter().map(|it| it.id));
            facts.extend(sources.facts(&suspects).await?);
            facts
        }
    };
    let checked = check_facts(sources, facts, limits).await?;
    record_and_repair(sources, &checked, limits, metrics).await?;
    Ok(checked)
}

/// Returns how many orders were repaired.
async fn record_and_repair(
    sources: &Sources,
    checked: &CheckedOrders,
    limits: &Limits,
    metrics: &ReconciliationMetrics,
) -> Result<usize, StoreError> {
    let (findings, facts) = (&checked.findings, &checked.facts);
    let objects: Vec<String> = facts.keys().cloned().collect();
    let resolved: HashSet<String> = record(&sources.payments, &objects, findings)
        .await?
        .into_iter()
        .collect();
    for object in resolved {
        let open = findings.iter().any(|finding| finding.object == object);
        if let Some(facts) = facts.get(&object).filter(|_| !open) {
            audit::complete(&sources.payments, &object, &json(facts)).await?;
        }
    }
    let waiting = record_lost(sources, checked, limits).await?;
    // One event per order and check, however many findings it has.
    let mut repaired = HashSet::new();
    let mut recent = HashSet::new();
    if !findings.is_empty() {
        recent.extend(audit::recent(&sources.payments).await?);
    }
    let (most, mut withheld) = (usize::from(limits.repairs_per_hour), 0);
    for finding in findings {
        let is_open = |facts: &&OrderFacts| !repaired.contains(&finding.object) && !waiting.contains(&facts.id);
        let Some(facts) = facts.get(&finding.object).filter(is_open) else {
            continue;
        };
        // Lost orders have a limit of their own, and a person's decision beyond it.
        let has_room = recent.len() < most || recent.contains(&finding.object) || facts.order == Seen::Absent;
        if most == 0 || !has_room {
            withheld += 1;
        } else if repair(sources, finding, facts).await? {
            repaired.insert(&finding.object);
            recent.insert(finding.object.clone());
            metrics.repaired(finding.invariant);
        }
    }
    if withheld > 0 {
        tracing::warn!("{withheld} findings wait for a person: spec.repairsPerHour ({most}) is reached");
    }
    Ok(repaired.len())
}

/// Returns the lost orders that wait for a person.
async fn record_lost(sources: &Sources, checked: &CheckedOrders, limits: &Limits) -> Result<Vec<Uuid>, StoreError> {
    let (pool, may_be_restored) = (&sources.payments, sources.payment_location.may_have_restored_orders());
    let found = HashSet::<&String>::from_iter(checked.findings.iter().map(|it| &it.object));
    let lost = checked
        .facts
        .iter()
        .filter(|(object, it)| it.order == Seen::Absent && found.contains(object));
    let first = |it: &OrderFacts| {
        if it.age_seconds > limits.absent_seconds || may_be_restored {
            Decision::Waiting
        } else {
            Decision::Few
        }
    };
    let lost = Vec::from_iter(lost.filter_map(|(_, it)| Some((it.id, returnable(it)?, first(it)))));
    let all = Vec::from_iter(
        checked
            .facts
            .values()
            .map(|it| it.id)
            .filter(|id| !checked.kept.contains(id)),
    );
    lost_order::record(pool, &all, &lost).await?;
    let mut ids = Vec::from_iter(lost.iter().map(|(id, ..)| *id));
    let decisions = lost_order::decisions(pool, &ids).await?;
    ids.retain(|id| decisions.get(id) == Some(&Decision::Waiting));
    Ok(ids)
}

pub async fn reconcile_products(sources: &Sources, products: &[Uuid]) -> Result<(), StoreError> {
    record_stock(sources, products, &sources.stock(products).await?).await
}

/// Like [`reconcile_products`], but may read standbys. A product that looks wrong there is read again on the primaries.
pub async fn reconcile_products_in_bulk(sources: &Sources, products: &[Uuid]) -> Result<(), StoreError> {
    let Some(facts) = sources.stock_in_bulk(products).await? else {
        return reconcile_products(sources, products).await;
    };
    let suspects = facts.iter().filter(|it| !check_stock(it).is_empty());
    let suspects = Vec::from_iter(suspects.map(|it| it.product));
    let confirmed = match suspects.is_empty() {
        true => Vec::new(),
        false => sources.stock(&suspects).await?,
    };
    record_stock(sources, products, &confirmed).await
}

/// Those of `products` that have no `facts` are consistent.
async fn record_stock(sources: &Sources, products: &[Uuid], facts: &[StockFacts]) -> Result<(), StoreError> {
    let findings: Vec<Finding> = facts.iter().flat_map(check_stock).collect();
    let objects: Vec<String> = products.iter().copied().map(product_object).collect();
    record(&sources.payments, &objects, &findings).await?;
    let checked = [Invariant::StockLevel, Invariant::StockMovements];
    finding::set_checked(&sources.payments, &checked).await
}

pub async fn reconcile_outboxes(sources: &Sources, limits: &Limits) -> Result<(), StoreError> {
    let outboxes = sources.outboxes().await;
    let findings: Vec<Finding> = outboxes
        .iter()
        .filter_map(|outbox| check_outbox(outbox, limits))
        .collect();
    let objects: Vec<String> = outboxes.into_iter().map(|outbox| outbox.object).collect();
    record(&sources.payments, &objects, &findings).await?;
    finding::set_checked(&sources.payments, &[Invariant::OutboxFresh]).await
}

/// Stores findings and logs those that are new or resolved. Returns the objects with a resolved finding.
pub async fn record(pool: &Pool, objects: &[String], findings: &[Finding]) -> Result<Vec<String>, StoreError> {
    let finding::Recorded { opened, resolved } = finding::record(pool, objects, findings).await?;
    for Finding {
        invariant,
        object,
        detail,
    } in findings
    {
        if opened.iter().any(|(of, at)| of == invariant && at == object) {
            tracing::warn!(%invariant, object, order_id = object.strip_prefix("order/"), "violated: {detail}");
        }
    }
    resolved.iter().for_each(|object| tracing::info!(object, "resolved"));
    Ok(resolved)
}

async fn repair(sources: &Sources, finding: &Finding, facts: &OrderFacts) -> Result<bool, StoreError> {
    let Some((kind, why)) = repair_for(finding.invariant, facts) else {
        return Ok(false);
    };
    let Some(event) = RepairEvent::new(kind, facts, Uuid::now_v7(), &Time::now().to_string()) else {
        return Ok(false);
    };
    if !finding::take_repair(&sources.payments, finding).await? {
        return Ok(false);
    }
    if facts.order == Seen::Absent && !lost_order::take_refund(&sources.payments, facts.id).await? {
        return Ok(false);
    }
    tracing::warn!(invariant = %finding.invariant, order_id = %facts.id, object = finding.object, kind, "repairing");
    let entry = audit::NewEntry {
        invariant: finding.invariant,
        object: finding.object.clone(),
        action: String::new(),
        why: format!("{why}: {}", finding.detail),
        before: json(facts),
    };
    send(sources, event, entry).await?;
    Ok(true)
}

fn json(facts: &OrderFacts) -> serde_json::Value {
    serde_json::to_value(facts).unwrap_or_default()
}
