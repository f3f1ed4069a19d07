//! The mails of one shard that were kept while there was no mail server, once there is one: a recent one waits to be
//! sent, an older one is `expired`.

use shop_kit_postgres::{Pool, StoreError};
use sqlx::Row;
use std::time::Duration;

/// A mail about an order that is older than this confuses more than it tells.
const MAX_AGE: Duration = Duration::from_secs(24 * 3600);
/// Mails handled by one statement.
const BATCH: i64 = 1_000;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Requeued {
    pub waiting: u64,
    pub expired: u64,
}

/// Only for a program that has a mail server. Writes nothing when there is no unsent mail.
pub async fn requeue(pool: &Pool) -> Result<Requeued, StoreError> {
    let mut all = Requeued::default();
    loop {
        let batch = requeue_batch(pool).await?;
        all.waiting += batch.waiting;
        all.expired += batch.expired;
        if batch.waiting + batch.expired < BATCH.unsigned_abs() {
            return Ok(all);
        }
    }
}

async fn requeue_batch(pool: &Pool) -> Result<Requeued, StoreError> {
    let query = sqlx::query(
        "with kept as (select object_id, kind, created_at > now() - $1 * interval '1 second' as recent from user_mails \
         where state = 'unsent' order by created_at limit $2 for update skip locked) \
         update user_mails as mail set due_at = now(), \
         state = case when kept.recent then 'waiting' else 'expired' end, \
         settled_at = case when kept.recent then null else now() end \
         from kept where mail.object_id = kept.object_id and mail.kind = kept.kind returning kept.recent",
    );
    let query = query.bind(MAX_AGE.as_secs_f64()).bind(BATCH);
    let recent: Vec<bool> = pool.fetch_all(query, |row| row.try_get(0)).await?;
    let waiting = recent.iter().filter(|recent| **recent).count();
    Ok(Requeued {
        waiting: waiting as u64,
        expired: (recent.len() - waiting) as u64,
    })
}
