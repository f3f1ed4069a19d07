//! Deletes old reservations and idempotency keys, creates the ledger's partitions and updates the balances, each only when
//! it is due. The relay purges the events.

use crate::databases::Databases;
use crate::store::survey::survey;
use crate::store::{IDEMPOTENCY, movement, reservation};
use futures::future::join_all;
use shop_kit_postgres::{Pool, StoreError};
use shop_kit_process::run_periodically;
use shop_kit_wake::{Alarm, Job};
use std::time::Duration;
use tokio_util::sync::CancellationToken;

const HOUSEKEEPING: Job = Job::new("inventory.housekeeping");
const INTERVAL: Duration = Duration::from_secs(60);
/// The other workers run one round in this many, starting with the first, in case the owner is broken.
const BACKUP_ROUND_EVERY: u64 = 10;

pub async fn keep_house_until_stopped(databases: &Databases, stop: &CancellationToken) {
    let (alarm, mut round) = (Alarm::new(HOUSEKEEPING), 0_u64);
    let next_round = || {
        let is_turn = alarm.is_owner() || round.is_multiple_of(BACKUP_ROUND_EVERY);
        round += 1;
        async move {
            if !is_turn {
                return Ok(());
            }
            // After an upgrade, adding the ledger to the balances takes long.
            stop.run_until_cancelled(keep_house_everywhere(databases))
                .await
                .unwrap_or(Ok(()))
        }
    };
    run_periodically("housekeeping", INTERVAL, stop, next_round).await;
}

/// Until the transfer has finished, it would copy a deleted row again, and the balances would miss the movements that are
/// still to come. Only the partitions are created meanwhile.
pub async fn keep_house_everywhere(databases: &Databases) -> Result<(), StoreError> {
    let route = databases.route().await?;
    let is_in_transit = route.is_in_transit();
    let keep = |pool: Pool| async move {
        match is_in_transit {
            true => movement::create_partitions(&pool).await,
            false => keep_house(&pool).await,
        }
    };
    join_all(route.all().into_iter().map(keep)).await.into_iter().collect()
}

/// Each step that is due runs, even if another one fails. Returns the first error.
pub async fn keep_house(pool: &Pool) -> Result<(), StoreError> {
    let (due, mut results) = (survey(pool).await?, Vec::new());
    if due.lacks_partitions {
        results.push(movement::create_partitions(pool).await);
    }
    if due.has_old_reservations {
        results.push(reservation::purge(pool).await);
    }
    if due.has_expired_keys {
        results.push(shop_kit_idempotency::purge(pool, IDEMPOTENCY).await.map(drop));
    }
    if due.has_new_movements {
        results.push(movement::advance_balances(pool).await);
    }
    results.into_iter().collect()
}
