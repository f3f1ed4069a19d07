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
use std::time::Duration;
use uuid::Uuid;

const INTERVAL: Duration = Duration::from_millis(500);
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

pub async fn follow(State(state): State<AppState>) -> Body {
    let stop = state.stop.clone().cancelled_owned();
    let lines = stream::unfold((state, Named::new()), async |(state, mut named)| {
        tokio::time::sleep(INTERVAL).await;
        let now = Time::now();
        let events = changed_since(&state.catalog, Time(now.0 - WINDOW), MOST_EVENTS + 1).await;
        let due = due(
            &events.ok().filter(|events| events.len() <= MOST_EVENTS)?,
            &mut named,
            now,
        );
        if !due.is_empty() {
            // The cache is filled from Redis next, which may have missed the change.
            let (state, due) = (state.clone(), due.clone());
            let refreshed = tokio::spawn(async move { refresh(&state.catalog, &state.cache, &due).await });
            let _ = tokio::time::timeout(INTERVAL / 2, refreshed).await;
        }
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
