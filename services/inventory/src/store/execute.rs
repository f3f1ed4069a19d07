//! Executes any number of commands atomically: reads their reservations, decides, and writes. That takes two statements
//! and holds no lock in between. If a command depends on the free stock, or a reservation changes in between, the same
//! steps run in a transaction that locks the reservations and slots first.

use crate::decide::{Command, Outcome, decide, slots_to_lock};
use crate::stock_slots::StockSlots;
use crate::store::save::{self, Changes};
use crate::store::slot;
use crate::store::snapshot::{self, Snapshot};
use shop_kit_events::Outgoing;
use shop_kit_postgres::{Pool, StoreError, Transaction};
use std::collections::BTreeSet;
use uuid::Uuid;

/// Attempts with locks, while other transactions insert the same reservations or handle the same events.
const ATTEMPTS: usize = 5;

/// A command with the event that caused it and the event that reports its outcome.
pub trait Task: Sync {
    /// Returns `None` for a task that does not touch the stock.
    fn command(&self) -> Option<&Command>;

    /// The event that caused the task. The task is skipped if the inbox has that event.
    fn event(&self) -> Option<Uuid> {
        None
    }

    /// The event to publish. A task without a command has no outcome.
    fn reply(&self, _outcome: Option<&Outcome>) -> Option<Outgoing> {
        None
    }
}

impl Task for Command {
    fn command(&self) -> Option<&Command> {
        Some(self)
    }
}

/// Returns the outcomes of the commands that were not skipped, in their order.
pub async fn execute<T: Task>(pool: &Pool, tasks: &[T]) -> Result<Vec<Outcome>, StoreError> {
    if !reserves(tasks)
        && let Some(outcomes) = execute_without_locks(pool, tasks).await?
    {
        return Ok(outcomes);
    }
    for _ in 0..ATTEMPTS {
        let mut transaction = pool.begin().await?;
        if let Some(outcomes) = execute_with_locks(&mut transaction, tasks).await? {
            transaction.commit().await?;
            return Ok(outcomes);
        }
        transaction.rollback().await?;
    }
    Err(StoreError::Unavailable {
        tier: pool.tier().clone(),
        detail: "other transactions inserted the same reservations or handled the same events".to_owned(),
    })
}

/// Returns `None` if locks are needed.
async fn execute_without_locks<T: Task>(pool: &Pool, tasks: &[T]) -> Result<Option<Vec<Outcome>>, StoreError> {
    let (orders, events) = orders_and_events(tasks);
    let found = snapshot::read(pool, &orders, &events).await?;
    let pending = Pending::new(tasks, &found);
    if !slots_to_lock(&pending.commands, &found.reservations).is_empty() {
        return Ok(None);
    }
    // This also runs if nothing changes, because only a write proves that the snapshot is the primary's.
    save::commit(pool, &found, pending.decide(&found, StockSlots::default())).await
}

/// Returns `None` if another transaction has inserted one of the reservations or handled one of the events meanwhile. This
/// transaction must then be rolled back.
pub async fn execute_with_locks<T: Task>(
    transaction: &mut Transaction,
    tasks: &[T],
) -> Result<Option<Vec<Outcome>>, StoreError> {
    let (orders, events) = orders_and_events(tasks);
    let found = snapshot::lock(transaction, &orders, &events).await?;
    let pending = Pending::new(tasks, &found);
    let slots = slot::lock(transaction, slots_to_lock(&pending.commands, &found.reservations)).await?;
    save::write(transaction, &found, pending.decide(&found, slots)).await
}

/// A new reservation always depends on the free stock.
fn reserves<T: Task>(tasks: &[T]) -> bool {
    let mut commands = tasks.iter().filter_map(T::command);
    commands.any(|command| matches!(command, Command::Reserve { .. }))
}

fn orders_and_events<T: Task>(tasks: &[T]) -> (Vec<Uuid>, Vec<Uuid>) {
    let orders = tasks.iter().filter_map(T::command).map(Command::order);
    (orders.collect(), tasks.iter().filter_map(T::event).collect())
}

/// The tasks that remain when handled and duplicated events are left out.
struct Pending<'a, T> {
    tasks: Vec<&'a T>,
    commands: Vec<Command>,
    events: BTreeSet<Uuid>,
}

impl<'a, T: Task> Pending<'a, T> {
    fn new(tasks: &'a [T], found: &Snapshot) -> Self {
        let mut events = BTreeSet::new();
        let mut is_new = |event: Uuid| !found.handled_events.contains(&event) && events.insert(event);
        let tasks: Vec<&T> = tasks
            .iter()
            .filter(|task| task.event().is_none_or(&mut is_new))
            .collect();
        let commands = tasks.iter().filter_map(|task| task.command().cloned()).collect();
        Self {
            tasks,
            commands,
            events,
        }
    }

    fn decide(self, found: &Snapshot, slots: StockSlots) -> Changes {
        let decision = decide(&self.commands, &found.reservations, slots);
        let (mut outcomes, mut replies) = (decision.outcomes.iter(), Vec::new());
        for task in self.tasks {
            let outcome = task.command().and_then(|_| outcomes.next());
            replies.extend(task.reply(outcome));
        }
        Changes {
            decision,
            handled_events: self.events.into_iter().collect(),
            replies,
        }
    }
}
