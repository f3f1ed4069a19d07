//! Releases what orders hold that were not paid in time, and deletes old rows. Any number of workers may do so: each takes
//! rows that no other has locked.

use crate::decide::Command;
use crate::store::execute::{conflict, finish, prepare};
use crate::store::{IDEMPOTENCY, reservation};
use prometheus::{IntGauge, Registry};
use shop_kit_postgres::{Pool, StoreError};

/// Reservations in one transaction, few enough that checkouts wait only briefly for their slots.
const BATCH: i64 = 50;

/// Reservations that are due and still hold stock.
pub fn due_gauge(registry: &Registry) -> prometheus::Result<IntGauge> {
    let gauge = IntGauge::new(
        "shop_reservations_overdue",
        "Expired reservations that still hold stock.",
    )?;
    registry.register(Box::new(gauge.clone()))?;
    Ok(gauge)
}

pub async fn expire_due(pool: &Pool, due: &IntGauge) -> Result<(), StoreError> {
    expire(pool).await?;
    due.set(reservation::count_due(pool).await?);
    Ok(())
}

/// Expires all that are due; returns how many there were.
pub async fn expire(pool: &Pool) -> Result<usize, StoreError> {
    let mut expired = 0;
    loop {
        match expire_batch(pool).await? {
            0 => return Ok(expired),
            batch => expired += batch,
        }
    }
}

async fn expire_batch(pool: &Pool) -> Result<usize, StoreError> {
    let mut transaction = pool.begin().await?;
    let due = reservation::lock_due(&mut transaction, BATCH).await?;
    if due.is_empty() {
        return Ok(0);
    }
    let commands: Vec<Command> = due.iter().map(|order| Command::Expire { order: *order }).collect();
    let decision = prepare(&mut transaction, &commands).await?;
    let finished = finish(&mut transaction, decision).await?;
    finished.ok_or_else(|| conflict(pool))?;
    transaction.commit().await?;
    Ok(due.len())
}

/// Old reservations and idempotency keys; the relay purges the events.
pub async fn purge(pool: &Pool) -> Result<(), StoreError> {
    reservation::purge(pool).await?;
    shop_kit_idempotency::purge(pool, IDEMPOTENCY).await.map(drop)
}
