//! Reads what topics hold at one moment, partition after partition, as often as needed.

use super::partition::{PartitionId, Partitions};
use super::{Stream, StreamError};
use crate::Message;
use shop_contract::stream::Topic;
use std::ops::Range;
use std::time::Duration;

/// At one fetch: a leader may change, or close a connection that was idle.
const ATTEMPTS: u64 = 4;

pub struct Replay {
    stream: Stream,
    open: Partitions,
    all: Vec<(PartitionId, Range<i64>)>,
    left: Vec<(PartitionId, Range<i64>)>,
}

impl Stream {
    pub async fn replay(&self, topics: &[Topic]) -> Result<Replay, StreamError> {
        let (mut open, mut all) = (Partitions::default(), Vec::new());
        for id in PartitionId::all(self, topics) {
            all.push((id, open.open(self, id).await?.offsets().await?));
        }
        Ok(Replay {
            stream: self.clone(),
            open,
            left: all.clone(),
            all,
        })
    }
}

impl Replay {
    /// `None` at the end.
    pub async fn next(&mut self) -> Result<Option<Vec<Message>>, StreamError> {
        for attempt in 1..ATTEMPTS {
            if let Ok(batch) = self.fetch().await {
                return Ok(batch);
            }
            self.open = Partitions::default();
            tokio::time::sleep(Duration::from_secs(attempt)).await;
        }
        self.fetch().await
    }

    async fn fetch(&mut self) -> Result<Option<Vec<Message>>, StreamError> {
        let Some((id, left)) = self.left.iter_mut().find(|(_, left)| !left.is_empty()) else {
            return Ok(None);
        };
        let is_new = !self.open.0.contains_key(id);
        let partition = self.open.open(&self.stream, *id).await?;
        if is_new {
            // Its beginning may have expired meanwhile.
            left.start = left.start.max(partition.offsets().await?.start);
            if left.is_empty() {
                return Ok(Some(Vec::new()));
            }
        }
        let records = partition.fetch(left.start, Duration::from_secs(1)).await?;
        left.start = records.last().ok_or_else(|| id.error("has become shorter"))?.offset + 1;
        Ok(Some(
            records
                .into_iter()
                .filter(|it| it.offset < left.end)
                .map(|it| it.message)
                .collect(),
        ))
    }

    pub fn rewind(&mut self) {
        self.left.clone_from(&self.all);
    }

    /// The offsets of each partition.
    pub fn extent(&self) -> String {
        Vec::from_iter(self.all.iter().map(|(id, offsets)| format!("{id}:{offsets:?}"))).join(" ")
    }
}
