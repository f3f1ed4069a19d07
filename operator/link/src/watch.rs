//! The periodic work of a link with a witness: it calls the other region, and runs the guard. The operator gets the last
//! results at once, so that a silent region does not slow down its own replacement.

use crate::Link;
use crate::guard::{Guard, Hearing};
use shop_plan::datastore::region::Record;
use shop_plan::datastore::witness::Reading;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use tokio::time::{Interval, MissedTickBehavior, interval};

pub const CALL_INTERVAL: Duration = Duration::from_secs(1);
pub const CALL_LIMIT: Duration = Duration::from_secs(3);
pub const GUARD_INTERVAL: Duration = Duration::from_millis(500);

#[derive(Default)]
pub struct Watch(Mutex<Latest>);

#[derive(Default)]
struct Latest {
    /// It is kept while this region's API server is down.
    own: Option<Record>,
    hearing: Hearing,
    reading: Option<Reading>,
}

pub fn ticks(period: Duration) -> Interval {
    let mut ticks = interval(period);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    ticks
}

impl Watch {
    fn latest(&self) -> MutexGuard<'_, Latest> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn report(&self) -> serde_json::Result<String> {
        let latest = self.latest();
        let starting = Err("the link has just started".into());
        let reading = serde_json::to_string(latest.reading.as_ref().unwrap_or(&starting))?;
        Ok(format!("{}\n{reading}", serde_json::to_string(&latest.hearing.last)?))
    }

    pub async fn run(&self, link: &Link, mut guard: Guard, stop: impl Future<Output = ()>) {
        let (mut calls, mut reads, mut steps) = (ticks(CALL_INTERVAL), ticks(CALL_INTERVAL), ticks(GUARD_INTERVAL));
        tokio::select! {
            () = stop => {}
            _ = async { loop { calls.tick().await; self.call_peer(link).await } } => {}
            _ = async { loop { reads.tick().await; self.read_own(link).await } } => {}
            _ = async { loop { steps.tick().await; self.step(&mut guard).await } } => {}
        }
        // If the pod stops for a suspension or for asynchronous replication, the witness must learn it from this pod.
        self.read_own(link).await;
        self.step(&mut guard).await;
    }

    async fn call_peer(&self, link: &Link) {
        let result = link.ask_for_record(CALL_LIMIT).await;
        self.latest().hearing.note(result, Instant::now());
    }

    async fn read_own(&self, link: &Link) {
        if let Ok(record) = link.own_record().await {
            self.latest().own = Some(record);
        }
    }

    async fn step(&self, guard: &mut Guard) {
        let (own, hearing) = {
            let latest = self.latest();
            (latest.own.clone(), latest.hearing.clone())
        };
        if let Some(own) = own {
            let reading = guard.step(&own, &hearing).await;
            self.latest().reading = Some(reading);
        }
    }
}
