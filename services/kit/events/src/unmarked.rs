//! Publishes the events of a quiet outbox with one read each. The only relay needs no row locks and no transaction. It
//! remembers what RabbitMQ has confirmed, and marks those rows together a moment later. Rows that it fails to mark become
//! overdue and are published again.

use crate::backlog;
use crate::bundle::MOST;
use crate::lower_bound::LowerBound;
use crate::poll::{self, Due};
use crate::relay::{BATCH, publish_rows};
use crate::{RelayError, Tables};
use lapin::Channel;
use shop_kit_postgres::{Pool, StoreError};
use std::time::Duration;
use tokio::time::Instant;
use uuid::Uuid;

/// Well below the time after which other workers consider an unmarked event overdue.
const MARK_AFTER: Duration = Duration::from_millis(500);

#[derive(Default)]
pub(crate) struct Unmarked {
    ids: Vec<Uuid>,
    mark_at: Option<Instant>,
}

pub(crate) enum Outcome {
    /// The numbers of confirmed and of refused events.
    Relayed(usize, usize),
    /// Nothing was published, because other workers may be publishing the same rows.
    Overdue,
    /// Nothing was published, because the outbox is not quiet.
    Full,
}

impl Unmarked {
    pub async fn relay(
        &mut self,
        pool: &Pool,
        tables: &Tables,
        bound: &mut LowerBound,
        channel: &Channel,
        timeout: Duration,
    ) -> Result<Outcome, RelayError> {
        let due = poll::read_due(pool, tables, bound, &self.ids, BATCH).await?;
        if due.iter().any(|due| due.is_overdue) {
            return Ok(Outcome::Overdue);
        }
        if due.len() >= BATCH {
            return Ok(Outcome::Full);
        }
        let rows = due.into_iter().map(|Due { row, .. }| row).collect();
        let published = publish_rows(channel, rows, MOST, pool, timeout).await?;
        if !published.confirmed.is_empty() {
            self.ids.extend(&published.confirmed);
            self.mark_at.get_or_insert(Instant::now() + MARK_AFTER);
        }
        backlog::postpone_unlocked(pool, tables, &published.refused).await?;
        published
            .counts()
            .map(|(confirmed, refused)| Outcome::Relayed(confirmed, refused))
    }

    /// When [`Unmarked::mark`] should be called, if there are rows to mark.
    pub fn mark_at(&self) -> Option<Instant> {
        self.mark_at
    }

    /// Forgets the rows even if it fails: a much later mark could hide them from the refill of a broker that lost them.
    pub async fn mark(&mut self, pool: &Pool, tables: &Tables) -> Result<(), StoreError> {
        let Self { ids, .. } = std::mem::take(self);
        backlog::mark_published_unlocked(pool, tables, &ids).await
    }
}
