//! Trains the model from the beginning of the stream when that is due, in one worker at a time.

use crate::model::{Model, PASSES, SAMPLE_BYTES, Shoppers, Trainer};
use crate::store::analytics::GAUGES;
use crate::store::model as store;
use anyhow::Result;
use jiff::{SignedDuration, Timestamp};
use shop_contract::api::recommendation::TrainedModel;
use shop_kit_backoff::Backoff;
use shop_kit_events::stream::Stream;
use shop_kit_postgres::Pool;
use shop_kit_wake::{Alarm, Intervals};
use std::time::{Duration, Instant};
use tokio::task::spawn_blocking;
use tokio_util::sync::CancellationToken;

const INTERVALS: Intervals = Intervals {
    poll: Duration::from_secs(2),
    sweep: Duration::from_secs(60),
};
/// After an error. A run that has failed also keeps its lease for a while.
const AFTER_ERROR: Backoff = Backoff::new(Duration::from_secs(2), Duration::from_secs(10));
const LEASE: Duration = Duration::from_secs(45);
/// The pause after a training is so many times as long as it took, within the bounds below.
const PAUSE_FACTOR: u32 = 100;
const MIN_PAUSE: Duration = Duration::from_mins(15);
const MAX_PAUSE: Duration = Duration::from_hours(6);
const RETRY: Duration = Duration::from_secs(5);
/// After so long a model gives way to any other: the shop may really have become quieter.
const KEPT_FOR: SignedDuration = SignedDuration::from_hours(14 * 24);
const TOO_LITTLE: &str = "the stream has less than half of the shoppers that the model has learned from: the model is kept until it has, 14 days at most";

/// Sleeps until a training is due or requested, and runs it. Returns after `stop`.
pub async fn work(pool: &Pool, stream: &Stream, stop: &CancellationToken) {
    let (mut alarm, mut backoff) = (Alarm::new(store::TRAINING), AFTER_ERROR);
    while !stop.is_cancelled() {
        let due = match check(pool, stream, stop).await {
            Ok(due) => {
                backoff.reset();
                due
            }
            Err(error) => {
                tracing::warn!("training: {error}");
                backoff.next_delay()
            }
        };
        stop.run_until_cancelled(alarm.sleep(INTERVALS, Some(due))).await;
    }
}

/// Returns the time until the next check.
async fn check(pool: &Pool, stream: &Stream, stop: &CancellationToken) -> Result<Duration> {
    let wait = store::next_run(pool).await?;
    if !wait.is_zero() {
        return Ok(wait);
    }
    train_if_due(pool, learn(stream), stop).await?;
    if stop.is_cancelled() {
        // Another worker takes over the run that was interrupted.
        shop_kit_wake::announce(store::TRAINING);
    }
    Ok(INTERVALS.poll)
}

pub async fn learn(stream: &Stream) -> Result<Model> {
    let mut trainer = Trainer::new(SAMPLE_BYTES);
    for pass in PASSES {
        let mut replay = stream.replay(&[pass.0]).await?;
        while let Some(batch) = replay.next().await? {
            let read = move || {
                trainer.read(pass, &batch);
                trainer
            };
            trainer = spawn_blocking(read).await?;
        }
    }
    Ok(spawn_blocking(|| trainer.finish(Timestamp::now())).await?)
}

pub async fn train_if_due(
    pool: &Pool,
    learn: impl Future<Output = Result<Model>>,
    stop: &CancellationToken,
) -> Result<()> {
    let Some(run) = store::begin(pool, LEASE).await? else {
        return Ok(());
    };
    let began = Instant::now();
    let outcome = tokio::select! {
        outcome = train(pool, run, learn) => outcome,
        () = renew_until_lost(pool, run) => return Ok(()),
        () = stop.cancelled() => return Ok(store::hold(pool, run, Duration::ZERO, None).await.map(drop)?),
    };
    match outcome {
        Ok(problem) => {
            let pause = (began.elapsed() * PAUSE_FACTOR).clamp(MIN_PAUSE, MAX_PAUSE);
            store::finish(pool, run, pause, problem).await?;
            shop_kit_wake::announce(GAUGES);
            Ok(())
        }
        Err(error) => {
            store::hold(pool, run, began.elapsed().max(RETRY), Some(&error.to_string())).await?;
            Err(error)
        }
    }
}

/// Returns why the model was kept, if it was.
async fn train(pool: &Pool, run: i64, learn: impl Future<Output = Result<Model>>) -> Result<Option<&'static str>> {
    let new = learn.await?;
    let old = store::state(pool).await?.0.model;
    let weight = |it: &TrainedModel| {
        Shoppers {
            buyers: it.buyers,
            visitors: it.visitors,
        }
        .weight()
    };
    if let Some(old) = &old
        && old.products > 0
        && 2.0 * weight(&new.summary) < weight(old)
        && Timestamp::now().duration_since(old.trained_at.parse()?) < KEPT_FOR
    {
        tracing::warn!("{TOO_LITTLE}");
        return Ok(Some(TOO_LITTLE));
    }
    // Before, too: runs that keep breaking off must not fill the disk.
    store::remove_unused(pool).await?;
    store::switch(pool, run, &new, old.is_none_or(|it| it.digest != new.summary.digest)).await?;
    store::remove_unused(pool).await?;
    Ok(None)
}

async fn renew_until_lost(pool: &Pool, run: i64) {
    loop {
        tokio::time::sleep(LEASE / 3).await;
        if let Ok(false) = store::hold(pool, run, LEASE, None).await {
            return;
        }
    }
}
