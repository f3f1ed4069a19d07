//! Makes the calls that are due and that no worker is making: refunds, calls that had no answer, and calls whose worker
//! crashed. A repeated call keeps its key.

use crate::databases::Databases;
use crate::effects::Call;
use crate::job::calls::Calls;
use crate::provider::{Key, Provider};
use crate::store::{due, payment, refund};
use crate::wake::{self, Schedule};
use shop_kit_postgres::{Pool, StoreError};
use shop_kit_wake::Intervals;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

const BATCH: i64 = 64;
const POLL: Duration = Duration::from_secs(1);
const PAUSE: Duration = Duration::from_millis(50);

pub async fn retry_due<P: Provider>(databases: Databases, calls: Calls<P>, stop: CancellationToken) {
    let schedule = Schedule {
        job: wake::CALLS,
        // A lease that begins after one check cannot expire before the next. Every worker therefore learns of the calls
        // of a crashed worker in time, although leases are not announced.
        intervals: Intervals {
            poll: POLL,
            sweep: calls.settings.retry.lease,
        },
        pause: PAUSE,
    };
    let (databases, calls) = (&databases, &calls);
    let retry = |pool: Pool, stop: CancellationToken| async move {
        let round = || start_due(databases, &pool, calls);
        schedule.in_database(&pool).run(&stop, round).await;
    };
    databases.in_each(&stop, retry).await;
}

/// Returns the time until the next round is needed.
async fn start_due<P: Provider>(
    databases: &Databases,
    pool: &Pool,
    calls: &Calls<P>,
) -> Result<Option<Duration>, StoreError> {
    let (next, lease) = (due::calls(pool).await?, calls.settings.retry.lease);
    let earliest = next.payment.into_iter().chain(next.refund).min();
    if earliest != Some(Duration::ZERO) {
        return Ok(earliest);
    }
    // All shards take their calls at the same time.
    let shards = u32::try_from(databases.route().all().len()).unwrap_or(u32::MAX);
    let share = calls.provider.room_for_delayed(shards.max(1));
    let (mut taken, room) = (0, BATCH.min(share.into()));
    if next.payment == earliest {
        let payments = payment::take_due(pool, lease, BATCH, room).await?;
        let due: Vec<Call> = payments.into_iter().filter_map(call_of).collect();
        taken += due.len();
        calls.start(due).await;
    }
    if next.refund == earliest {
        let due = refund::take_due(pool, lease, room).await?;
        taken += due.len();
        calls.start(due).await;
    }
    // If nothing was taken, the provider has no room, another worker was first, or a transaction has locked the rows.
    Ok(Some(if taken == 0 { POLL } else { Duration::ZERO }))
}

fn call_of(payment: payment::Payment) -> Option<Call> {
    let key = Key::of(payment.state.phase.call()?, payment.id)?;
    Some(Call::of(key, payment))
}
