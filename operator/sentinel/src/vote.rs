//! What one sentinel has seen of the primary. A pooler's tells each member as the `application_name` of its connection: a
//! vote needs no port of its own, and reaches only a standby that this pooler could use.

use std::time::Duration;

/// Between two writes of a pooler's sentinel.
pub const PROBE_INTERVAL: Duration = Duration::from_millis(500);
/// The `application_name` of a member's sentinel once that member has the leader lock.
pub const HAS_LOCK: &str = "shop-sentinel has the lock";
/// The same while no new session can begin on a primary.
pub const POSTMASTER_HANGS: &str = "shop-sentinel: the postmaster hangs";

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Vote {
    /// Which primary it is about: each promotion begins one.
    pub timeline: u32,
    /// By how much a write is overdue. Zero also for whoever knows nothing.
    pub overdue: Duration,
    /// The server is certainly not the primary any more: its port is closed, or it is a standby.
    pub is_gone: bool,
}

impl Vote {
    pub fn is_against(self, detection_time: Duration) -> bool {
        self.is_gone || self.overdue >= detection_time
    }

    /// Probes are a little late all the time.
    pub fn is_calm(self) -> bool {
        !self.is_against(PROBE_INTERVAL)
    }

    pub fn text(self) -> String {
        let state = if self.is_gone { "gone" } else { "overdue" };
        format!("sentinel {} {state} {}", self.timeline, self.overdue.as_millis())
    }

    pub fn parse(text: &str) -> Option<Self> {
        let (timeline, rest) = text.strip_prefix("sentinel ")?.split_once(' ')?;
        let (state, milliseconds) = rest.split_once(' ')?;
        Some(Self {
            timeline: timeline.parse().ok()?,
            overdue: Duration::from_millis(milliseconds.parse().ok()?),
            is_gone: state == "gone",
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_vote_is_read_as_it_was_told() {
        for is_gone in [false, true] {
            let vote = Vote {
                timeline: 7,
                overdue: Duration::from_millis(2100),
                is_gone,
            };
            assert_eq!(Vote::parse(&vote.text()), Some(vote));
        }
        assert_eq!(Vote::parse("shop-operator"), None);
    }
}
