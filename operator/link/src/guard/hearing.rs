//! What a link has last heard from the other region.

use super::rules::Peer;
use crate::peer::Refusal;
use anyhow::Result;
use shop_plan::datastore::region::Record;
use std::time::Instant;

#[derive(Clone, Debug)]
pub struct Hearing {
    /// The result of the last call.
    pub last: Result<Record, String>,
    record: Option<Record>,
    /// When the first and the last of the consecutive calls without an answer ended. A pause of this process between two
    /// answered calls is therefore no silence.
    unanswered: Option<(Instant, Instant)>,
}

impl Default for Hearing {
    fn default() -> Self {
        Self {
            last: Err("the link has just started".into()),
            record: None,
            unanswered: None,
        }
    }
}

impl Hearing {
    pub fn note(&mut self, result: Result<Record>, now: Instant) {
        let is_answer = result.as_ref().err().is_none_or(|error| error.is::<Refusal>());
        self.unanswered = (!is_answer).then(|| (self.unanswered.map_or(now, |(first, _)| first), now));
        self.last = result.map_err(|error| format!("{error:#}"));
        self.record = self.last.clone().ok().or(self.record.take());
    }

    pub(super) fn peer(&self) -> Peer {
        Peer {
            record: self.record.clone(),
            is_current: self.last.is_ok(),
            silence: self.unanswered.map(|(first, last)| last - first).unwrap_or_default(),
        }
    }
}
