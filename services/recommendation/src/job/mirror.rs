//! Keeps the catalogue's mirror of the best sellers current once the sales are counted in the database `analytics`.

use crate::store::mirror::{self, MIRROR};
use shop_kit_postgres::{Pool, StoreError};
use shop_kit_wake::{Alarm, Intervals};
use std::time::Duration;
use uuid::Uuid;

/// The shortest time between two deliveries, and between two batches of a comparison.
const PAUSE: Duration = Duration::from_secs(1);
const INTERVALS: Intervals = Intervals {
    poll: Duration::from_secs(2),
    sweep: Duration::from_secs(60),
};
/// The time between two comparisons of the whole mirror.
const REST: Duration = Duration::from_hours(1);

/// Never returns, and can be cancelled at any point.
pub async fn run(analytics: &Pool, catalog: &Pool) {
    tokio::join!(deliver(analytics, catalog), compare(analytics, catalog));
}

async fn deliver(analytics: &Pool, catalog: &Pool) {
    let mut alarm = Alarm::new(MIRROR);
    loop {
        alarm.clear();
        let due = match mirror::send_changes(analytics, catalog).await {
            Ok(true) => continue,
            Ok(false) => None,
            Err(error) => {
                warn(&error);
                Some(INTERVALS.poll)
            }
        };
        tokio::join!(tokio::time::sleep(PAUSE), alarm.sleep(INTERVALS, due));
    }
}

async fn compare(analytics: &Pool, catalog: &Pool) {
    let mut after = Uuid::nil();
    loop {
        let mut pause = INTERVALS.sweep;
        if Alarm::new(MIRROR).is_owner() {
            match mirror::compare(analytics, catalog, after).await {
                Ok(Some(next)) => (after, pause) = (next, PAUSE),
                Ok(None) => (after, pause) = (Uuid::nil(), REST),
                Err(error) => warn(&error),
            }
        }
        tokio::time::sleep(pause).await;
    }
}

fn warn(error: &StoreError) {
    tracing::warn!("the sales figures of the search ranking will be updated later: {error}");
}
