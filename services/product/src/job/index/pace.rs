//! Slows a build down while customers search, because both need the same processors.

use crate::search::engine::{CUSTOMERS, Client};
use reqwest::StatusCode;
use std::time::Duration;

/// Searches are slow if a shard takes longer than this for one on average.
const SLOW_MILLISECONDS: u64 = 100;
/// While searches are slow, a task pauses this many times as long as it has worked.
const SLOWEST: u32 = 9;
/// Keeps a pause well within the lease of a range.
const LONGEST_PAUSE: Duration = Duration::from_secs(15);

/// The engine's counters of the customers' searches in the index in use.
#[derive(Clone, Copy, Default)]
struct Searches {
    count: u64,
    milliseconds: u64,
}

#[derive(Default)]
pub(super) struct Pace {
    seen: Searches,
    factor: u32,
}

impl Pace {
    /// Pauses after a batch that took `worked`.
    pub async fn pause(&mut self, client: &Client, worked: Duration) {
        let path = format!(
            "{}/_stats/search?groups={CUSTOMERS}&filter_path=_all.total.search.groups",
            client.alias()
        );
        match client.get(&path).await {
            Ok(answer) => {
                // The group is absent until a customer has searched.
                let group = &answer["_all"]["total"]["search"]["groups"][CUSTOMERS];
                let counter = |name: &str| group[name].as_u64().unwrap_or_default();
                self.note(Searches {
                    count: counter("query_total"),
                    milliseconds: counter("query_time_in_millis"),
                });
            }
            Err(error) if error.status == Some(StatusCode::NOT_FOUND) => self.factor = 0,
            Err(_) => self.factor = SLOWEST,
        }
        tokio::time::sleep((worked * self.factor).min(LONGEST_PAUSE)).await;
    }

    fn note(&mut self, now: Searches) {
        // The counters start again when a node restarts.
        let count = now.count.saturating_sub(self.seen.count);
        let milliseconds = now.milliseconds.saturating_sub(self.seen.milliseconds);
        self.seen = now;
        self.factor = match count {
            0 => self.factor / 2,
            _ if milliseconds > count * SLOW_MILLISECONDS => SLOWEST,
            _ => (self.factor / 2).max(1),
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_build_slows_down_at_once_and_speeds_up_in_steps() {
        let mut pace = Pace::default();
        let counters = [
            (0, 0),
            (10, 50),
            (12, 450),
            (20, 500),
            (30, 550),
            (40, 600),
            (50, 650),
            (2, 9),
        ];
        let factors = counters.map(|(count, milliseconds)| {
            pace.note(Searches { count, milliseconds });
            pace.factor
        });
        assert_eq!(factors, [0, 1, 9, 4, 2, 1, 1, 0]);
    }
}
