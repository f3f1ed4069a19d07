//! Encoded spans that wait for one destination. Batches are made by appending: that works for lines of JSON, and for
//! messages of protobuf, whose lists are then joined.

use crate::lock;
use axum::body::Bytes;
use std::collections::VecDeque;
use std::sync::Mutex;
use std::time::Duration;
use tokio::sync::Notify;
use tokio::time::{Instant, timeout_at};

pub const MAX_BYTES: usize = 4 << 20;
const BATCH_BYTES: usize = 512 << 10;
/// The store makes a part of each batch, and has to merge it with the others.
const BATCH_TIME: Duration = Duration::from_secs(2);

#[derive(Default)]
pub struct Queue {
    /// Each with the number of its spans.
    batches: Mutex<VecDeque<(Vec<u8>, usize)>>,
    batch_begun: Notify,
}

impl Queue {
    /// Returns how many spans were dropped.
    pub fn push(&self, encoded: &[u8], spans: usize) -> usize {
        let mut batches = lock(&self.batches);
        if batches.iter().map(|(batch, _)| batch.len()).sum::<usize>() + encoded.len() > MAX_BYTES {
            return spans;
        }
        match batches.back_mut() {
            Some((batch, count)) if batch.len() + encoded.len() <= BATCH_BYTES => {
                batch.extend_from_slice(encoded);
                *count += spans;
            }
            _ => {
                batches.push_back((encoded.to_vec(), spans));
                self.batch_begun.notify_one();
            }
        }
        0
    }

    /// The oldest batch; an empty one when none comes within `wait`.
    pub async fn pop(&self, wait: Duration) -> (Bytes, usize) {
        let began = Instant::now();
        loop {
            let batches = lock(&self.batches).len();
            let due = match batches {
                0 => began + wait,
                1 => began + wait.min(BATCH_TIME),
                // With a second one behind it, the first is full.
                _ => break,
            };
            if timeout_at(due, self.batch_begun.notified()).await.is_err() {
                break;
            }
        }
        let (batch, spans) = lock(&self.batches).pop_front().unwrap_or_default();
        (batch.into(), spans)
    }
}
