//! Spans that have ended and wait for their export. What does not fit is dropped.

use super::span::SpanData;
use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// About 5 MiB.
const CAPACITY: usize = 8192;
/// Failed spans of traces that are not sampled: in an outage every request has some.
const ERRORS_PER_SECOND: usize = 50;

#[derive(Default)]
pub(super) struct Queue {
    spans: VecDeque<SpanData>,
    /// When the current second began, and its errors.
    errors: Option<(Instant, usize)>,
}

/// Why a span is not exported: the `outcome` in the metric.
pub(super) const DROPPED: &str = "dropped";
pub(super) const RATE_LIMITED: &str = "rate_limited";

impl Queue {
    pub fn push(&mut self, span: SpanData, now: Instant) -> Result<(), &'static str> {
        if !span.context.sampled && self.count_error(now) > ERRORS_PER_SECOND {
            return Err(RATE_LIMITED);
        }
        if self.spans.len() >= CAPACITY {
            return Err(DROPPED);
        }
        self.spans.push_back(span);
        Ok(())
    }

    /// The oldest.
    pub fn take(&mut self, most: usize) -> Vec<SpanData> {
        self.spans.drain(..most.min(self.spans.len())).collect()
    }

    fn count_error(&mut self, now: Instant) -> usize {
        let current = self.errors.filter(|(since, _)| now - *since < Duration::from_secs(1));
        let (since, count) = current.unwrap_or((now, 0));
        self.errors = Some((since, count + 1));
        count + 1
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::trace::{SpanContext, SpanKind};

    fn accepted(queue: &mut Queue, sampled: bool, now: Instant) -> usize {
        let span = || *SpanData::new(SpanKind::Server, Some(SpanContext::root(sampled)), String::new());
        (0..=CAPACITY).filter(|_| queue.push(span(), now).is_ok()).count()
    }

    #[test]
    fn neither_an_outage_nor_a_slow_collector_fills_the_memory() {
        let (mut queue, now) = (Queue::default(), Instant::now());
        assert_eq!(accepted(&mut queue, false, now), ERRORS_PER_SECOND);
        let later = now + Duration::from_secs(1);
        assert_eq!(accepted(&mut queue, false, later), ERRORS_PER_SECOND);
        assert_eq!(accepted(&mut queue, true, later), CAPACITY - 2 * ERRORS_PER_SECOND);
        assert_eq!(queue.take(7).len(), 7);
        assert_eq!(accepted(&mut queue, true, later), 7);
    }
}
