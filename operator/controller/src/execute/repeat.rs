//! Runs a task of the latest plan again without a reconcile. While its outcome stays the same, a new plan would only ask
//! for the same task. See docs/decisions/reconcile-triggers.md.

use super::drive::Outcome;
use super::{Start, spawn, start};
use crate::cache::ShopKey;
use crate::{context, memory, retry};
use shop_contract::shard_map::ShardMap;
use shop_plan::component::{postgres, rabbitmq, redis, storage};
use shop_plan::datastore::DatastoreTask;
use shop_plan::operation::synthetic_order::INTERVAL;
use shop_plan::{Seen, Task};
use std::time::{Duration, Instant};

/// After a longer gap between two synthetic orders, the status may already report the first one as stale.
const LONGEST_GAP: Duration = INTERVAL.saturating_mul(2);

/// The tasks of the latest plan that may be repeated.
#[derive(Debug, Default)]
pub struct Repeats {
    tasks: Vec<Task>,
    /// For the synthetic order.
    map: Option<ShardMap>,
}

impl Repeats {
    pub fn of(tasks: &[Task], map: &Seen<ShardMap>) -> Self {
        let has_order = tasks.iter().any(is_order);
        Self {
            tasks: tasks.iter().filter(|task| is_repeatable(task)).cloned().collect(),
            map: map.known().filter(|_| has_order).cloned(),
        }
    }

    pub(super) fn has(&self, task: &Task) -> bool {
        self.tasks.contains(task)
    }

    /// The next plan decides whether the task runs again.
    pub(super) fn remove(&mut self, task: &Task) {
        self.tasks.retain(|other| other != task);
    }
}

fn is_order(task: &Task) -> bool {
    matches!(task, Task::PlaceSyntheticOrder { .. })
}

/// Any other task, such as a restart or a deletion, starts only from a new plan.
fn is_repeatable(task: &Task) -> bool {
    let Task::Datastore(task) = task else {
        return is_order(task);
    };
    matches!(
        task,
        DatastoreTask::Postgres(postgres::Task::EnsureDatabase { .. } | postgres::Task::EnsureConfig { .. })
            | DatastoreTask::Redis(redis::Task::Ensure { .. })
            | DatastoreTask::RabbitMq(rabbitmq::Task::EnsureTopology(_))
            | DatastoreTask::Storage(storage::Task::EnsureBuckets(_))
    )
}

/// Starts the tasks that are due, and returns the time until the next one is.
pub fn start_due(context: &context::Shared, key: &ShopKey) -> Option<Duration> {
    let memory = context.memory.get(key)?;
    let (mut known, now) = (memory.lock(), Instant::now());
    let mut next = None;
    for task in known.repeats.tasks.clone() {
        match start(&mut known, &task, now) {
            Start::Now => spawn(context, key, &memory, task, known.repeats.map.clone(), known.passes),
            Start::Running => {}
            Start::In(delay) => next = retry::earliest([next, Some(delay)]),
        }
    }
    next
}

/// Whether a task that may be repeated has ended as it did last time, so that no reconcile is needed. Call this before
/// the outcome is recorded. `previous_order` is when the last synthetic order before this run ended.
pub(super) fn is_unchanged(
    memory: &memory::Shop,
    task: &Task,
    outcome: &Outcome,
    previous_order: Option<Instant>,
) -> bool {
    let Some(before) = memory.done.get(&task.key()) else {
        return false;
    };
    let is_same = match outcome {
        // Other tasks have changed a datastore when they succeed.
        Ok(_) => before.succeeded && is_order(task),
        Err(why) => !before.succeeded && before.message == *why,
    };
    let is_recent = !is_order(task) || previous_order.is_some_and(|at| at.elapsed() < LONGEST_GAP);
    is_same && is_recent && before.digest == task.digest() && memory.repeats.has(task)
}
