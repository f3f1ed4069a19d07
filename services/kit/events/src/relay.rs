//! One batch of the relay: outbox rows → RabbitMQ. Claims rows, publishes them as mandatory under confirms, those of
//! one kind together, and marks those that were confirmed, all in one transaction: whatever is lost on the way is
//! claimed and published again, so an event may come twice and is never lost.

use crate::backlog::{self, Claimed};
use crate::bundle::{Bundle, MOST, bundles};
use crate::lower_bound::LowerBound;
use crate::publisher::mandatory;
use crate::{BrokerError, Tables, poll, spans};
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use lapin::{Channel, Confirmation, PublisherConfirm};
use shop_contract::event::{EXCHANGE, STOCK_CHANGED};
use shop_kit_postgres::{Pool, StoreError};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use tokio::time::Instant;
use uuid::Uuid;

/// For a confirm, when others of the batch came already.
const STRAGGLER_TIMEOUT: Duration = Duration::from_secs(5);
/// Rows claimed at a time.
pub(crate) const BATCH: usize = 256;

#[derive(Debug, thiserror::Error)]
pub enum RelayError {
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Broker(#[from] BrokerError),
}

/// What became of a batch; rows in neither list stay as they were.
#[derive(Default)]
pub(crate) struct Published {
    pub confirmed: Vec<Uuid>,
    pub refused: Vec<Uuid>,
    /// Why the channel can no longer be used.
    lost: Option<String>,
}

impl Published {
    /// The numbers of confirmed and of refused rows, or an error if the channel was lost.
    pub fn counts(self) -> Result<(usize, usize), RelayError> {
        match self.lost {
            Some(detail) => Err(RelayError::Broker(BrokerError {
                at: "while publishing".to_owned(),
                detail,
            })),
            None => Ok((self.confirmed.len(), self.refused.len())),
        }
    }
}

/// `timeout` is for all confirms of the batch. Returns how many rows were confirmed and how many were refused.
pub async fn relay_batch(
    pool: &Pool,
    tables: &Tables,
    channel: &Channel,
    timeout: Duration,
) -> Result<(usize, usize), RelayError> {
    relay_from(pool, tables, &mut LowerBound::new(), channel, timeout).await
}

/// Like [`relay_batch`], for a relay that remembers where its last poll has ended.
pub(crate) async fn relay_from(
    pool: &Pool,
    tables: &Tables,
    bound: &mut LowerBound,
    channel: &Channel,
    timeout: Duration,
) -> Result<(usize, usize), RelayError> {
    // A mark that a crash undoes is an event published twice, which its consumers recognise.
    let mut transaction = pool.begin_async_commit().await?;
    let claimed = poll::claim(&mut transaction, tables, bound, BATCH).await?;
    let published = publish_rows(channel, claimed, MOST, pool, timeout).await?;
    backlog::mark_published(&mut transaction, tables, &published.confirmed).await?;
    backlog::postpone(&mut transaction, tables, &published.refused).await?;
    transaction.commit().await?;
    published.counts()
}

/// Events that are meant only for the event stream count as confirmed.
pub(crate) async fn publish_rows(
    channel: &Channel,
    mut rows: Vec<Claimed>,
    per_message: usize,
    pool: &Pool,
    timeout: Duration,
) -> Result<Published, StoreError> {
    if !rows.is_empty() {
        pool.pass_barrier().await?;
    }
    let unbound = Vec::from_iter(rows.extract_if(.., |row| row.kind == STOCK_CHANGED).map(|row| row.id));
    let mut published = publish_traced(channel, &mut rows, per_message, pool.shard(), timeout).await;
    published.confirmed.extend(unbound);
    Ok(published)
}

async fn publish_traced(
    channel: &Channel,
    rows: &mut [Claimed],
    per_message: usize,
    shard: Option<u16>,
    timeout: Duration,
) -> Published {
    let spans: Vec<_> = rows.iter_mut().map(|row| spans::publish(row, shard)).collect();
    let published = publish(channel, rows, per_message, timeout).await;
    if published.confirmed.len() < rows.len() {
        let why = published.lost.as_deref().unwrap_or("RabbitMQ refused it");
        for (row, mut span) in rows.iter().zip(spans) {
            if !published.confirmed.contains(&row.id) {
                span.fail("unconfirmed", why);
            }
        }
    }
    published
}

async fn publish(channel: &Channel, rows: &[Claimed], per_message: usize, timeout: Duration) -> Published {
    let deadline = Instant::now() + timeout;
    let (mut waiting, mut lost) = (Vec::new(), None);
    for bundle in bundles(rows, per_message) {
        match tokio::time::timeout_at(deadline, send(channel, &bundle)).await {
            Ok(Ok(confirm)) => waiting.push((bundle, confirm)),
            Ok(Err(error)) => lost = Some(error.to_string()),
            Err(_) => lost = Some("could not publish in time".to_owned()),
        }
        if lost.is_some() {
            break;
        }
    }
    let published = confirms(waiting, deadline).await;
    Published {
        lost: lost.or(published.lost),
        ..published
    }
}

/// Waits for the confirms. A queue that is out of order confirms nothing, and every event waits for it that comes after
/// one of its own: once others are confirmed it is given little time, and its events are put behind the others.
async fn confirms(
    sent: Vec<(Bundle<'_>, impl Future<Output = lapin::Result<Confirmation>>)>,
    deadline: Instant,
) -> Published {
    let mut published = Published::default();
    let mut open: BTreeMap<usize, &Bundle<'_>> = BTreeMap::new();
    let mut waiting = FuturesUnordered::new();
    let (bundles, answers): (Vec<_>, Vec<_>) = sent.into_iter().unzip();
    for (index, (bundle, answer)) in bundles.iter().zip(answers).enumerate() {
        open.insert(index, bundle);
        waiting.push(async move { (index, answer.await) });
    }
    loop {
        let until = match published.confirmed.is_empty() {
            true => deadline,
            false => deadline.min(Instant::now() + STRAGGLER_TIMEOUT),
        };
        let (index, answer) = match tokio::time::timeout_at(until, waiting.next()).await {
            Ok(Some(answered)) => answered,
            Ok(None) => return published,
            Err(_) => break,
        };
        let Some(bundle) = open.remove(&index) else { continue };
        match answer {
            Ok(Confirmation::Ack(None)) => published.confirmed.extend(bundle.ids()),
            Ok(Confirmation::Ack(Some(_))) => {
                tracing::error!(kind = bundle.kind(), "returned: no queue is bound for this event");
                published.refused.extend(bundle.ids());
            }
            Ok(Confirmation::Nack(_) | Confirmation::NotRequested) => published.refused.extend(bundle.ids()),
            Err(error) => published.lost = Some(error.to_string()),
        }
    }
    let kinds: BTreeSet<&str> = open.values().map(|bundle| bundle.kind()).collect();
    let kinds = kinds.into_iter().collect::<Vec<_>>().join(", ");
    published.lost = Some(format!("no confirm in time for {kinds}"));
    if !published.confirmed.is_empty() {
        published.refused.extend(open.values().flat_map(|bundle| bundle.ids()));
    }
    published
}

async fn send(channel: &Channel, bundle: &Bundle<'_>) -> lapin::Result<PublisherConfirm> {
    let (properties, payload) = bundle.message();
    channel
        .basic_publish(EXCHANGE.into(), bundle.kind().into(), mandatory(), &payload, properties)
        .await
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;
    use futures::future::{pending, ready};

    #[tokio::test]
    async fn a_queue_without_an_answer_holds_up_no_other() {
        let row = |kind: &str| Claimed {
            id: Uuid::now_v7(),
            kind: kind.to_owned(),
            payload: String::new(),
        };
        let rows = ["a", "b"].map(row);
        let [one, other] = [rows[0].id, rows[1].id];
        let confirmed = || ready(Ok(Confirmation::Ack(None))).boxed();
        let batch = |answers| bundles(&rows, MOST).into_iter().zip(answers).collect();
        let after = |seconds| Instant::now() + Duration::from_secs(seconds);

        let deadline = after(60);
        let published = confirms(batch([pending().boxed(), confirmed()]), deadline).await;
        assert_eq!((published.confirmed, published.refused), (vec![other], vec![one]));
        assert_eq!(published.lost.unwrap(), "no confirm in time for a");
        assert!(Instant::now() < deadline);

        // When none answers it may be the way there, and the events stay where they are.
        let published = confirms(batch([pending().boxed(), pending().boxed()]), after(1)).await;
        assert!(published.confirmed.is_empty() && published.refused.is_empty());
        assert!(published.lost.is_some());

        let published = confirms(batch([confirmed(), confirmed()]), after(60)).await;
        assert!(published.lost.is_none() && published.confirmed.len() == 2);
    }
}
