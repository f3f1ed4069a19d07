//! Restocks and adjustments: the slots, the ledger, and who did it, in the caller's transaction.

use crate::reservation::Line;
use crate::stock_slots::{MAX_SLOTS, StockSlots, slots_for};
use crate::store::{TABLES, movement, slot};
use shop_contract::api::inventory::MovementKind;
use shop_contract::event::{STOCK_CHANGED, StockChanged};
use shop_kit_postgres::{StoreError, Transaction};
use uuid::Uuid;

/// Units of one product.
pub const MAX_UNITS: i64 = 1_000_000_000;

#[derive(Clone)]
pub struct Change {
    pub id: Uuid,
    pub product: Uuid,
    pub kind: MovementKind,
    pub quantity: i32,
    pub reason: Option<String>,
    pub actor: Uuid,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChangeOutcome {
    /// Units on hand and free afterwards.
    Done { on_hand: i64, free: i64 },
    /// An adjustment would take units that orders hold; only `free` are left to take.
    Reserved { free: i64 },
    /// More than [`MAX_UNITS`].
    TooMany,
    /// An adjustment of a product that never had stock.
    NoStock,
}

/// Only `Done` may be committed.
pub async fn apply(transaction: &mut Transaction, change: &Change) -> Result<ChangeOutcome, StoreError> {
    let product = change.product;
    if change.kind != MovementKind::Adjusted {
        slot::grow(transaction, product, 1).await?;
    }
    let mut slots = lock_all(transaction, product).await?;
    let outcome = outcome(&slots, change);
    if !matches!(outcome, ChangeOutcome::Done { .. }) {
        return Ok(outcome);
    }
    if change.quantity > 0 {
        let wanted = slots_for(slots.on_hand(product) + i64::from(change.quantity));
        slot::grow(transaction, product, wanted).await?;
        slots = lock_all(transaction, product).await?;
        slots.add(product, change.quantity);
    } else {
        let quantity = -change.quantity;
        if slots.take(&[Line { product, quantity }]).is_err() {
            let free = slots.free(product);
            return Ok(ChangeOutcome::Reserved { free });
        }
    }
    slot::write(transaction, &slots).await?;
    movement::append_change(transaction, product, change.kind, change.quantity).await?;
    insert(transaction, change).await?;
    if change.kind != MovementKind::Seeded {
        let event = StockChanged {
            event_id: Uuid::now_v7(),
            product_id: product,
            quantity: change.quantity,
        };
        shop_kit_events::append(transaction, &TABLES, event.event_id, STOCK_CHANGED, &event).await?;
    }
    Ok(outcome)
}

/// Changes a product to exactly `quantity` units on hand.
pub async fn set(transaction: &mut Transaction, product: Uuid, quantity: i32) -> Result<ChangeOutcome, StoreError> {
    slot::grow(transaction, product, 1).await?;
    let slots = lock_all(transaction, product).await?;
    let missing = i64::from(quantity) - slots.on_hand(product);
    let kind = if missing > 0 {
        MovementKind::Seeded
    } else {
        MovementKind::Adjusted
    };
    let change = Change {
        id: Uuid::now_v7(),
        product,
        kind,
        quantity: i32::try_from(missing).unwrap_or(i32::MIN),
        reason: Some("set by the seed command".to_owned()),
        actor: Uuid::nil(),
    };
    if missing == 0 {
        return Ok(outcome(&slots, &change));
    }
    apply(transaction, &change).await
}

/// Slot 0 alone first: a statement that waits for a lock does not see slots which the transaction it waited for has added.
async fn lock_all(transaction: &mut Transaction, product: Uuid) -> Result<StockSlots, StoreError> {
    slot::lock(transaction, [(product, 0)]).await?;
    slot::lock(transaction, (0..MAX_SLOTS).map(|slot| (product, slot))).await
}

fn outcome(slots: &StockSlots, change: &Change) -> ChangeOutcome {
    let (quantity, free) = (i64::from(change.quantity), slots.free(change.product));
    let on_hand = slots.on_hand(change.product) + quantity;
    if change.kind == MovementKind::Adjusted && slots.is_empty() {
        ChangeOutcome::NoStock
    } else if free + quantity < 0 {
        ChangeOutcome::Reserved { free }
    } else if on_hand > MAX_UNITS {
        ChangeOutcome::TooMany
    } else {
        let free = free + quantity;
        ChangeOutcome::Done { on_hand, free }
    }
}

async fn insert(transaction: &mut Transaction, change: &Change) -> Result<(), StoreError> {
    let query = sqlx::query(
        "insert into stock_changes (id, product_id, kind, quantity, reason, actor) values ($1, $2, $3, $4, $5, $6)",
    )
    .bind(change.id)
    .bind(change.product)
    .bind(change.kind.to_string())
    .bind(change.quantity)
    .bind(&change.reason)
    .bind(change.actor);
    transaction.execute(query).await.map(drop)
}
