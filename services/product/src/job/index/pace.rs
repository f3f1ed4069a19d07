//! Slows a build down while customers search, because both need the same processors.

use crate::search::engine::{CUSTOMERS, Client};
use reqwest::StatusCode;
use serde_json::json;
use std::time::Duration;

/// Searches are slow if a shard takes longer than this for one on average, or if they wait longer than this for a thread.
const SLOW_MILLISECONDS: u64 = 100;
/// While searches are slow, a task pauses this many times as long as it has worked.
const SLOWEST: u32 = 9;
const PROBE_TIMEOUT: Duration = Duration::from_secs(2);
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
                let now = Searches {
                    count: counter("query_total"),
                    milliseconds: counter("query_time_in_millis"),
                };
                self.note(now, now.count > self.seen.count && has_queue(client).await);
            }
            Err(error) if error.status == Some(StatusCode::NOT_FOUND) => self.factor = 0,
            Err(_) => self.factor = SLOWEST,
        }
        tokio::time::sleep((worked * self.factor).min(LONGEST_PAUSE)).await;
    }

    fn note(&mut self, now: Searches, has_queue: bool) {
        // The counters start again when a node restarts.
        let count = now.count.saturating_sub(self.seen.count);
        let milliseconds = now.milliseconds.saturating_sub(self.seen.milliseconds);
        self.seen = now;
        self.factor = match count {
            0 => self.factor / 2,
            _ if has_queue || milliseconds > count * SLOW_MILLISECONDS => SLOWEST,
            _ => (self.factor / 2).max(1),
        };
    }
}

/// The counters leave out the time for which a search waits for a thread, so this sends a search that has nothing to do. The
/// engine's own figure for it includes that wait, but not the network.
async fn has_queue(client: &Client) -> bool {
    let request = json!({"size": 0, "track_total_hits": false});
    let answer = client.search(client.alias(), &request, PROBE_TIMEOUT).await;
    !answer.is_ok_and(|answer| answer["took"].as_u64() <= Some(SLOW_MILLISECONDS))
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
            pace.note(Searches { count, milliseconds }, false);
            pace.factor
        });
        assert_eq!(factors, [0, 1, 9, 4, 2, 1, 1, 0]);
    }

    #[tokio::test]
    async fn a_build_slows_down_while_fast_searches_wait_in_a_queue() {
        let counters = json!({"query_total": 10, "query_time_in_millis": 50});
        let statistics = json!({"_all": {"total": {"search": {"groups": {CUSTOMERS: counters}}}}});
        let engine = axum::Router::new()
            .route("/products/_stats/search", axum::routing::get(axum::Json(statistics)))
            .fallback(async || axum::Json(json!({"took": 300})));
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let client = Client::new(&format!("http://{}", listener.local_addr().unwrap()), None).unwrap();
        tokio::spawn(axum::serve(listener, engine).into_future());
        let mut pace = Pace::default();
        pace.pause(&client, Duration::ZERO).await;
        assert_eq!((pace.seen.count, pace.factor), (10, SLOWEST));
    }
}
