//! The least number of workers for a backlog: up at once, down in steps.

use crate::component::rabbitmq::Backlog;
use crate::shop::Autoscaler;
use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};

/// After so long without a backlog, half of the added pods go.
const STEP: SignedDuration = SignedDuration::from_secs(90);
/// A backlog that is back so soon has shown that they were needed.
const RELAPSE: SignedDuration = SignedDuration::from_hours(1);

/// Unless it had another cause both times, so after this fewer are tried again.
const TRY_AGAIN: SignedDuration = SignedDuration::from_hours(6);

#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Floor {
    /// 0: it is not raised.
    pods: u16,
    calm_since: Option<Timestamp>,
    lowered_at: Option<Timestamp>,
    /// Messages a second with which fewer pods have fallen behind. Workers that wait for a mail server or a payment provider use
    /// little CPU, so without this they would come and go for as long as the load lasts.
    needed_for: Option<u64>,
}

impl Floor {
    pub fn pods(&self, bounds: &Autoscaler) -> u16 {
        self.pods.clamp(bounds.min, bounds.max)
    }

    pub fn is_raised(&self) -> bool {
        self.pods > 0
    }

    /// It is not lowered for another step's time.
    pub fn held(self) -> Self {
        Self {
            calm_since: None,
            ..self
        }
    }

    /// `target`: waiting messages for each pod.
    pub fn next(self, backlog: Backlog, target: u16, bounds: &Autoscaler, now: Timestamp) -> Self {
        let pods = self.pods(bounds);
        let asked = backlog.waiting.div_ceil(target.into()).min(bounds.max.into()) as u16;
        let is_lowered_within = |time| self.lowered_at.is_some_and(|at| now.duration_since(at) < time);
        if asked > pods {
            let is_relapse = self.needed_for.is_some() || is_lowered_within(RELAPSE);
            return Self {
                pods: asked,
                needed_for: (is_relapse && backlog.arriving > 0).then_some(backlog.arriving),
                ..self.held()
            };
        }
        if pods == bounds.min {
            return Self {
                lowered_at: self.lowered_at,
                ..Self::default()
            };
        }
        let is_needed = self.needed_for.is_some_and(|rate| backlog.arriving >= rate - rate / 3);
        // Workers that keep up have messages in hand, the more the more of them there are.
        let is_calm = backlog.waiting <= u64::from(target / 2) * u64::from(pods.midpoint(bounds.min));
        if (is_needed && is_lowered_within(TRY_AGAIN)) || !is_calm {
            return self.held();
        }
        let since = self.calm_since.unwrap_or(now);
        if now.duration_since(since) < STEP {
            return Self {
                calm_since: Some(since),
                ..self
            };
        }
        Self {
            pods: pods.midpoint(bounds.min),
            calm_since: Some(now),
            lowered_at: Some(now),
            needed_for: None,
        }
    }
}
