//! `GET /internal/v1/product-changes`: what an edge cache has to purge, read from the events in the outbox. It begins with those
//! of the last seconds, so a reader keeps no position. See docs/decisions/edge-cache.md.

use crate::job::refresh::refresh;
use crate::router::AppState;
use crate::store::product::changed_since;
use axum::body::Body;
use axum::extract::State;
use futures::{StreamExt, stream};
use shop_contract::edge::LONGEST_GAP;
use shop_contract::event::ProductChanged;
use shop_kit_postgres::Time;
use std::collections::{BTreeSet, HashSet};
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Mutex;
use tokio::time::Instant;
use uuid::Uuid;

/// Together these two stay below the second within which a change is purged.
const INTERVAL: Duration = Duration::from_millis(700);
const REFRESH_WAIT: Duration = Duration::from_millis(250);
/// Longer than a reader's gap, a slow commit and the difference of two clocks together.
const WINDOW: Duration = LONGEST_GAP.saturating_mul(3);
/// In the window. Of more, as in an import, none is named, and readers take that for a gap.
const MOST_EVENTS: usize = 5_000;
/// A change is named again when it is so many seconds old: a load that began before it, or a replica that is behind, may have
/// filled the cache with what was before.
const AGAIN_AFTER: [i64; 3] = [2, 6, 20];
/// In one line, which becomes a header.
const MOST_KEYS: usize = 200;

/// Events, each with how often it has been named before.
type Named = HashSet<(Uuid, usize)>;

/// Reads the outbox for all streams of this process, and only while one of them is waiting.
#[derive(Clone, Default)]
pub struct ChangeFeed(Arc<Mutex<Reader>>);

#[derive(Default)]
struct Reader {
    last: Option<Arc<Reading>>,
    /// The changes that were written to Redis.
    refreshed: Named,
}

struct Reading {
    begun: Instant,
    now: Time,
    /// `None` if the events could not be read, or if there were too many.
    events: Option<Vec<ProductChanged>>,
}

/// Returns a reading that began at `asked` or later.
async fn read_after(state: AppState, asked: Instant) -> Arc<Reading> {
    let mut reader = state.changes.0.lock().await;
    if let Some(last) = &reader.last {
        if last.begun >= asked {
            return last.clone();
        }
        tokio::time::sleep_until(last.begun + INTERVAL).await;
    }
    let (begun, now) = (Instant::now(), Time::now());
    let events = changed_since(&state.catalog, Time(now.0 - WINDOW), MOST_EVENTS + 1).await;
    let events = events.ok().filter(|events| events.len() <= MOST_EVENTS);
    let stale = match &events {
        Some(events) => due(events, &mut reader.refreshed, now),
        None => Vec::new(),
    };
    if !stale.is_empty() {
        // The cache is filled from Redis next, which may have missed the change.
        let (catalog, content, cache) = (state.catalog.clone(), state.content.clone(), state.cache.clone());
        let refreshed = tokio::spawn(async move { refresh(&catalog, &content, &cache, &stale).await });
        let _ = tokio::time::timeout(REFRESH_WAIT, refreshed).await;
    }
    let reading = Arc::new(Reading { begun, now, events });
    reader.last = Some(reading.clone());
    reading
}

pub async fn follow(State(state): State<AppState>) -> Body {
    let stop = state.stop.clone().cancelled_owned();
    let lines = stream::unfold((state, Named::new()), async |(state, mut named)| {
        // In a task of its own, so that a stream whose client does not read cannot hold up the others.
        let reading = tokio::spawn(read_after(state.clone(), Instant::now())).await.ok()?;
        let due = due(reading.events.as_deref()?, &mut named, reading.now);
        let line = |ids: &[Uuid]| Vec::from_iter(ids.iter().map(Uuid::to_string)).join(" ") + "\n";
        let lines = String::from_iter(due.chunks(MOST_KEYS).map(line)) + "\n";
        Some((Ok::<_, Infallible>(lines), (state, named)))
    });
    Body::from_stream(lines.take_until(stop))
}

/// The products to name now.
fn due(events: &[ProductChanged], named: &mut Named, now: Time) -> Vec<Uuid> {
    let (before, mut due) = (std::mem::take(named), BTreeSet::new());
    for event in events {
        let age = now.0.duration_since(Time::of_id(event.event_id).unwrap_or(now).0);
        let turn = (
            event.event_id,
            AGAIN_AFTER.partition_point(|after| *after <= age.as_secs()),
        );
        named.insert(turn);
        if !before.contains(&turn) {
            due.insert(event.product_id);
        }
    }
    Vec::from_iter(due)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_is_named_at_once_and_three_times_more() {
        let (event_id, product_id) = (Uuid::now_v7(), Uuid::nil());
        let (made, mut named) = (Time::of_id(event_id).unwrap().0, Named::new());
        let is_named = |second: &u64| {
            let now = Time(made + Duration::from_secs(*second));
            due(&[ProductChanged { event_id, product_id }], &mut named, now) == [product_id]
        };
        assert_eq!(Vec::from_iter((0..30).filter(is_named)), [0, 2, 6, 20]);
    }
}
