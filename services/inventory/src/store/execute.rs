//! Executes any number of commands atomically: reads their reservations, decides, and writes. That takes two statements
//! and holds no lock in between. If a command depends on the free stock, or a reservation changes in between, the same
//! steps run in a transaction that locks the reservations and slots first.

use crate::decide::{Command, Outcome, decide, slots_to_lock};
use crate::reservation::{Reservation, State};
use crate::stock_slots::{SlotKey, StockSlots};
use crate::store::save::{self, Changes};
use crate::store::snapshot::{self, Snapshot};
use crate::store::{Part, slot};
use shop_kit_events::Outgoing;
use shop_kit_postgres::{Pool, StoreError, Transaction};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// Attempts with locks, while other transactions insert the same reservations or handle the same events.
const ATTEMPTS: usize = 5;

/// A command with the event that caused it and the event that reports its outcome.
pub trait Task: Sync {
    /// Returns `None` for a task that does not touch the stock.
    fn command(&self) -> Option<&Command>;

    /// In a shard, the product whose line the command is for.
    fn part(&self) -> Part {
        None
    }

    /// The event that caused the task. The task is skipped if the inbox has that event.
    fn event(&self) -> Option<Uuid> {
        None
    }

    /// The event to publish. A task without a command has no outcome.
    fn reply(&self, _outcome: Option<&Outcome>, _after: &States<'_>) -> Option<Outgoing> {
        None
    }
}

impl Task for Command {
    fn command(&self) -> Option<&Command> {
        Some(self)
    }
}

/// A command for one part of its order.
pub struct PartCommand {
    pub part: Part,
    pub command: Command,
}

impl Task for PartCommand {
    fn command(&self) -> Option<&Command> {
        Some(&self.command)
    }

    fn part(&self) -> Part {
        self.part
    }
}

/// The states that the reservations have after all commands.
pub struct States<'a> {
    before: &'a Snapshot,
    changed: &'a BTreeMap<(Uuid, Part), Reservation>,
}

impl States<'_> {
    pub fn of(&self, order: Uuid, part: Part) -> Option<State> {
        let before = || self.before.reservations.get(&part)?.get(&order);
        self.changed.get(&(order, part)).or_else(before).map(|it| it.state)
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
    if !pending.slots_to_lock(&found).is_empty() {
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
    let slots = slot::lock(transaction, pending.slots_to_lock(&found)).await?;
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
    /// The commands of each part, in the order of their tasks.
    commands: BTreeMap<Part, Vec<Command>>,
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
        let mut commands: BTreeMap<Part, Vec<Command>> = BTreeMap::new();
        for task in &tasks {
            commands.entry(task.part()).or_default().extend(task.command().cloned());
        }
        Self {
            tasks,
            commands,
            events,
        }
    }

    fn slots_to_lock(&self, found: &Snapshot) -> BTreeSet<SlotKey> {
        let (none, mut slots) = (BTreeMap::new(), BTreeSet::new());
        for (part, commands) in &self.commands {
            slots.extend(slots_to_lock(commands, found.reservations.get(part).unwrap_or(&none)));
        }
        if !slots.is_empty() {
            // The slots of the other parts are written too, and one statement has to lock all of them in one order.
            let reservations = found.reservations.values().flat_map(BTreeMap::values);
            slots.extend(
                reservations
                    .flat_map(|it| &it.allocations)
                    .map(|it| (it.product, it.slot)),
            );
        }
        slots
    }

    /// No two parts share a slot, so each is decided by itself.
    fn decide(self, found: &Snapshot, slots: StockSlots) -> Changes {
        let mut changes = Changes {
            slots,
            handled_events: self.events.into_iter().collect(),
            ..Changes::default()
        };
        let (none, mut outcomes) = (BTreeMap::new(), BTreeMap::new());
        for (part, commands) in self.commands {
            let decision = decide(&commands, found.reservations.get(&part).unwrap_or(&none), changes.slots);
            let reservations = decision.reservations.into_iter();
            changes
                .reservations
                .extend(reservations.map(|(order, (it, _))| ((order, part), it)));
            changes.movements.extend(decision.movements);
            changes.slots = decision.slots;
            outcomes.insert(part, decision.outcomes.into_iter());
        }
        let after = States {
            before: found,
            changed: &changes.reservations,
        };
        for task in self.tasks {
            let outcome = task.command().and_then(|_| outcomes.get_mut(&task.part())?.next());
            changes.replies.extend(task.reply(outcome.as_ref(), &after));
            changes.outcomes.extend(outcome);
        }
        changes
    }
}
