//! Step 6: tasks → outcomes. Each task runs in the background, so that a slow datastore never holds up a pass; the shop is
//! woken when one ends. Which tasks there are is the plan's decision: here one is only not started while it runs, while it
//! is held back after a failure, or (the synthetic order) while the last one is fresh.

mod drive;
mod patroni_state;
pub mod permits;
pub mod repeat;
mod stalled;
mod synthetic_order;

use crate::cache::ShopKey;
use crate::context;
use crate::memory::{self, Shared};
use drive::Outcome;
use futures::FutureExt;
use shop_contract::shard_map::ShardMap;
use shop_kit_backoff::Backoff;
use shop_plan::Seen;
use shop_plan::observed::TaskOutcome;
use shop_plan::task::Task;
use std::panic::AssertUnwindSafe;
use std::time::{Duration, Instant};

/// No task may take longer; drivers give up earlier by themselves.
const DEADLINE: Duration = Duration::from_secs(120);
const FIRST_HOLD: Duration = Duration::from_secs(2);
const LONGEST_HOLD: Duration = Duration::from_secs(30);
/// The least time between two runs of a task that succeeds and is planned again at once.
const PAUSE: Duration = Duration::from_secs(3);

/// Starts what should run now. Returns when a task that is held back becomes due, unless [`repeat`] will start it.
pub fn execute(
    context: &context::Shared,
    key: &ShopKey,
    memory: &Shared,
    tasks: &[Task],
    map: &Seen<ShardMap>,
) -> Option<Duration> {
    let now = Instant::now();
    let mut next: Option<Duration> = None;
    let keys: Vec<String> = tasks.iter().map(Task::key).collect();
    memory.lock().passes += 1;
    let pass = memory.lock().passes;
    memory.lock().held.retain(|held, _| keys.contains(held));
    for task in tasks {
        let mut known = memory.lock();
        match start(&mut known, task, now) {
            Start::Now => spawn(context, key, memory, task.clone(), map.known().cloned(), pass),
            Start::Running => {}
            Start::In(delay) if known.repeats.has(task) => context.repeats.wake_in(key.clone(), delay),
            Start::In(delay) => next = Some(next.map_or(delay, |next| next.min(delay))),
        }
    }
    next
}

#[derive(Debug, PartialEq, Eq)]
enum Start {
    Now,
    /// It is under way, or something else is taken away at the moment: one disruption at a time in a shop.
    Running,
    In(Duration),
}

/// Whether a task starts; when it does, it is marked as running.
fn start(memory: &mut memory::Shop, task: &Task, now: Instant) -> Start {
    let (key, digest, disrupts) = (task.key(), task.digest(), task.disruption().is_some());
    if memory.running.contains_key(&key) || (disrupts && memory.running.values().any(|disrupts| *disrupts)) {
        return Start::Running;
    }
    if let Some((held, until, _)) = memory.held.get(&key)
        && *held == digest
        && *until > now
    {
        return Start::In(*until - now);
    }
    if let (
        Task::PlaceSyntheticOrder {
            generation, interval, ..
        },
        Some(last),
        Some(at),
    ) = (task, &memory.synthetic_order, memory.synthetic_order_at)
        && last.succeeded
        && last.generation == *generation
        && now < at + *interval
    {
        return Start::In(at + *interval - now);
    }
    memory.running.insert(key, disrupts);
    Start::Now
}

fn spawn(context: &context::Shared, key: &ShopKey, memory: &Shared, task: Task, map: Option<ShardMap>, pass: u64) {
    let (context, key, memory) = (context.clone(), key.clone(), memory.clone());
    let tracker = context.tasks.clone();
    tracker.spawn(async move {
        let previous_order = memory.lock().synthetic_order_at;
        // A shop has one at a time, and it must not queue behind other shops' slow tasks.
        let permit = match task.disruption() {
            Some(_) => None,
            None => Some(context.permits.acquire(&key.namespace).await),
        };
        // Boxed, so that a task that waits is small.
        let running = Box::pin(drive::run(&context, &key, &memory, &task, map.as_ref()));
        let running = AssertUnwindSafe(running).catch_unwind();
        let outcome = match tokio::time::timeout(DEADLINE, running).await {
            Ok(Ok(outcome)) => outcome,
            Ok(Err(_)) => Err("failed unexpectedly (bug): please report".to_owned()),
            Err(_) => Err(format!("timed out after {} s", DEADLINE.as_secs())),
        };
        drop(permit);
        let word = if outcome.is_ok() { "succeeded" } else { "failed" };
        context
            .metrics
            .tasks
            .add([&key.namespace, &key.name], &[task.summary().verb, word], 1);
        match &outcome {
            Ok(done) => tracing::debug!(shop = %key, task = task.key(), done, "task done"),
            Err(why) => tracing::warn!(shop = %key, task = task.key(), why, "task failed"),
        }
        let (mut memory, now) = (memory.lock(), Instant::now());
        let is_news = is_news(&memory, &task, &outcome, pass);
        let is_unchanged = repeat::is_unchanged(&memory, &task, &outcome, previous_order);
        record(&mut memory, &task, outcome, now);
        memory.pack();
        if is_unchanged {
            return context.repeats.wake_now(key);
        }
        memory.repeats.remove(&task);
        match memory.held.get(&task.key()) {
            Some((_, until, _)) if !is_news => context.queue.wake_in(key, *until - now),
            _ => context.queue.wake_now(key),
        }
    });
}

/// The same failure again is none, unless something may have waited for its end. `pass` has started it.
fn is_news(memory: &memory::Shop, task: &Task, outcome: &Outcome, pass: u64) -> bool {
    let before = memory
        .done
        .get(&task.key())
        .filter(|it| !it.succeeded && it.digest == task.digest());
    let is_same = before.is_some_and(|it| outcome.as_ref().err() == Some(&it.message));
    let is_awaited = task.disruption().is_some() || matches!(task, Task::PlaceSyntheticOrder { .. });
    !is_same || is_awaited || memory.passes != pass
}

fn record(memory: &mut memory::Shop, task: &Task, outcome: Outcome, now: Instant) {
    let (key, digest) = (task.key(), task.digest());
    memory.running.remove(&key);
    if outcome.is_ok() {
        memory.held.remove(&key);
        // Most tasks change what the datastores say.
        if !matches!(task, Task::PlaceSyntheticOrder { .. }) {
            memory.pods_changed = true;
            let until = now + memory.pace.stretch(PAUSE);
            memory.held.insert(
                key.clone(),
                (digest.clone(), until, Backoff::new(FIRST_HOLD, LONGEST_HOLD)),
            );
        }
    } else {
        let backoff = memory
            .held
            .remove(&key)
            .filter(|(held, _, _)| *held == digest)
            .map(|(_, _, backoff)| backoff);
        let mut backoff = backoff.unwrap_or(Backoff::new(FIRST_HOLD, LONGEST_HOLD));
        let delay = backoff.next_delay();
        memory.held.insert(key.clone(), (digest.clone(), now + delay, backoff));
    }
    memory.done.insert(
        key,
        TaskOutcome {
            succeeded: outcome.is_ok(),
            message: outcome.unwrap_or_else(|why| why),
            digest,
        },
    );
}

#[cfg(test)]
mod tests;
