//! Whether the standby region keeps up with one primary, judged from successive readings of that primary.

use shop_contract::barrier::Setting;
use std::collections::BTreeMap;
use std::time::Duration;

/// A standby that has not confirmed a position for this long is given up.
pub const STALL: Duration = Duration::from_secs(3);
/// Commits wait for a standby again after it has kept up for this long, so that a flapping link causes few pauses.
pub const PROBATION: Duration = Duration::from_secs(5);

/// One reading of a primary. Its setting is read before its position.
#[derive(Clone, Debug, Default)]
pub struct Primary {
    pub setting: Setting,
    pub flushed: i64,
    /// The position that each member of the other region has confirmed, by its `application_name`.
    pub confirmed: BTreeMap<String, i64>,
}

#[derive(Clone, Debug)]
pub struct Pace {
    pub setting: Setting,
    /// The member that is being followed: the one that the setting names, or else the most advanced.
    pub standby: Option<String>,
    /// The oldest position that the member has not been seen to confirm, and when it was read.
    pending: (i64, Duration),
    /// Since when the member has confirmed every position in time, under this setting.
    keeps_up_since: Option<Duration>,
    read_at: Duration,
}

impl Pace {
    /// `now` is the time of a monotonic clock.
    pub fn after(before: Option<Self>, primary: Primary, now: Duration) -> Self {
        let best = primary.confirmed.iter().max_by_key(|(_, position)| **position);
        let standby = primary.setting.standby.clone().or(best.map(|(name, _)| name.clone()));
        let confirmed = standby.as_ref().and_then(|it| primary.confirmed.get(it)).copied();
        let before = before.filter(|it| it.setting == primary.setting && it.standby == standby);
        let mut pace = Self {
            setting: primary.setting,
            standby,
            pending: before.as_ref().map_or((primary.flushed, now), |it| it.pending),
            keeps_up_since: before.and_then(|it| it.keeps_up_since),
            read_at: now,
        };
        // The position can be lower after a local failover.
        if confirmed.is_some_and(|it| it >= pace.pending.0.min(primary.flushed)) {
            pace.pending = (primary.flushed, now);
            pace.keeps_up_since.get_or_insert(now);
        } else if pace.is_stalled() {
            pace.keeps_up_since = None;
        }
        pace
    }

    pub fn is_stalled(&self) -> bool {
        self.read_at.saturating_sub(self.pending.1) >= STALL
    }

    /// Whether the member has everything that was committed before this setting took effect.
    pub fn has_caught_up(&self) -> bool {
        self.keeps_up_since.is_some()
    }

    pub fn is_steady(&self) -> bool {
        self.keeps_up_since
            .is_some_and(|since| self.read_at.saturating_sub(since) >= PROBATION)
    }
}
