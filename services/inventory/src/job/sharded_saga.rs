//! The saga's commands when the lines of an order are in several shards. Each line is decided by itself, which may be repeated
//! without effect. A claim is answered with its *first line*, the one with the lowest product ID: that line's shard goes last,
//! and writes the reply and the inbox entry in the same statement. See docs/decisions/stock-database.md.

use crate::databases::Route;
use crate::decide::{Command, Outcome};
use crate::job::saga::{self, Notice};
use crate::reservation::{Line, State};
use crate::store::execute::{States, Task, execute};
use crate::store::{Held, Part};
use futures::future::join_all;
use shop_kit_events::Outgoing;
use shop_kit_postgres::{Pool, StoreError};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// What a notice asks of one line.
struct LineTask<'a> {
    notice: &'a Notice,
    /// The line's product. A claim without lines has the order's ID here, which selects a shard for its reply.
    product: Uuid,
    command: Option<Command>,
    /// Only for the first line of a claim.
    verdict: Option<Verdict>,
}

/// What decides whether an order is claimed.
struct Verdict {
    /// The order's products in the same shard as its first line.
    products_here: Vec<Uuid>,
    is_rejected_elsewhere: bool,
}

/// After an error, the notices that needed none of the failed shards have been handled.
pub(super) async fn handle(route: &Route, notices: &[Notice]) -> Result<(), StoreError> {
    let real = || notices.iter().filter(|notice| !notice.synthetic);
    let named = |notice: &Notice| {
        (
            notice.command.order(),
            notice.lines.iter().map(|it| it.product).collect(),
        )
    };
    route.bring_orders(&Vec::from_iter(real().map(named))).await?;
    // A credit does not name the lines that it returns in full.
    let needs_search = |notice: &&Notice| notice.lines.is_empty() || matches!(notice.command, Command::Keep { .. });
    let searched = Vec::from_iter(real().filter(needs_search).map(|notice| notice.command.order()));
    let (found, search) = route.find_lines(&searched).await;

    let (mut first, mut last) = (Vec::new(), Vec::new());
    for notice in notices {
        if search.is_err() && !notice.synthetic && needs_search(&notice) {
            continue;
        }
        let tasks = tasks(notice, &found);
        let Some(lowest) = tasks.first().map(|it| it.product).filter(|_| is_claim(notice)) else {
            first.extend(tasks);
            continue;
        };
        for (_, mut tasks) in route.group(tasks, |it| it.product)? {
            if tasks[0].product == lowest {
                tasks[0].verdict = Some(Verdict {
                    products_here: tasks.iter().map(|it| it.product).collect(),
                    is_rejected_elsewhere: false,
                });
                last.extend(tasks);
            } else {
                first.extend(tasks);
            }
        }
    }

    let (mut result, mut unfinished, mut rejected) = (search, BTreeSet::new(), BTreeSet::new());
    for (tasks, outcomes) in execute_all(route, first).await? {
        match outcomes {
            Ok(outcomes) => {
                let unclaimed = tasks.iter().zip(outcomes).filter(|(_, outcome)| !is_claimed(outcome));
                rejected.extend(unclaimed.map(|(task, _)| task.notice.event));
            }
            Err(error) => {
                unfinished.extend(tasks.iter().map(|task| task.notice.event));
                result = Err(error);
            }
        }
    }
    last.retain(|task| !unfinished.contains(&task.notice.event));
    for task in &mut last {
        if let Some(verdict) = &mut task.verdict {
            verdict.is_rejected_elsewhere = rejected.contains(&task.notice.event);
        }
    }
    let outcomes = execute_all(route, last).await?.into_iter();
    outcomes
        .map(|(_, outcomes)| outcomes.map(drop))
        .chain([result])
        .collect()
}

fn is_claim(notice: &Notice) -> bool {
    matches!(notice.command, Command::Claim { .. })
}

fn is_claimed(outcome: &Outcome) -> bool {
    match outcome {
        Outcome::Unchanged(reservation) => reservation.state == State::Claimed,
        outcome => *outcome == Outcome::Claimed,
    }
}

/// One task for each line that the notice names or that was found, in the order of their products.
fn tasks<'a>(notice: &'a Notice, found: &[Held]) -> Vec<LineTask<'a>> {
    let order = notice.command.order();
    let mut quantities: BTreeMap<Uuid, i32> = BTreeMap::new();
    for line in &notice.lines {
        let quantity = quantities.entry(line.product).or_default();
        *quantity = quantity.saturating_add(line.quantity);
    }
    let names_its_lines = is_claim(notice) && !notice.lines.is_empty();
    for (product, _) in found.iter().filter(|(_, held)| held.order == order && !names_its_lines) {
        quantities.entry(*product).or_default();
    }
    let task = |product, command| LineTask {
        notice,
        product,
        command,
        verdict: None,
    };
    if notice.synthetic || quantities.is_empty() {
        return Vec::from_iter(is_claim(notice).then(|| task(order, None)));
    }
    let of_line = |(product, quantity)| {
        let lines = Vec::from_iter((quantity > 0).then_some(Line { product, quantity }));
        let command = match &notice.command {
            Command::Claim { .. } => Command::Claim { order, lines },
            Command::Keep { .. } => Command::Keep { order, lines },
            other => other.clone(),
        };
        task(product, Some(command))
    };
    quantities.into_iter().map(of_line).collect()
}

type Executed<'a> = (Vec<LineTask<'a>>, Result<Vec<Outcome>, StoreError>);

/// Executes the tasks of all shards at the same time.
async fn execute_all<'a>(route: &Route, tasks: Vec<LineTask<'a>>) -> Result<Vec<Executed<'a>>, StoreError> {
    let mut running = Vec::new();
    for (shard, tasks) in route.group(tasks, |task| task.product)? {
        running.push(execute_in(shard, tasks));
    }
    Ok(join_all(running).await)
}

async fn execute_in(shard: Pool, tasks: Vec<LineTask<'_>>) -> Executed<'_> {
    let outcomes = shard.unless_away(execute(&shard, tasks.as_slice())).await;
    (tasks, outcomes)
}

impl Task for LineTask<'_> {
    fn command(&self) -> Option<&Command> {
        self.command.as_ref()
    }

    fn part(&self) -> Part {
        Some(self.product)
    }

    fn event(&self) -> Option<Uuid> {
        self.verdict.as_ref().map(|_| self.notice.event)
    }

    fn reply(&self, outcome: Option<&Outcome>, after: &States<'_>) -> Option<Outgoing> {
        let order = self.notice.command.order();
        // A line that has sold out says so itself. If a failover or a restore has undone its claim, the first line has
        // answered already and would stay silent.
        if outcome == Some(&Outcome::Rejected) && after.of(order, self.part()) == Some(State::Rejected) {
            return saga::event(self.notice, &Outcome::Rejected);
        }
        let verdict = self.verdict.as_ref()?;
        let is_claimed = |product: &Uuid| after.of(order, Some(*product)) == Some(State::Claimed);
        let outcome = match outcome {
            None => Outcome::Claimed,
            // The reply was written together with this state.
            Some(Outcome::Unchanged(_)) => return None,
            Some(_) if !verdict.is_rejected_elsewhere && verdict.products_here.iter().all(is_claimed) => {
                Outcome::Claimed
            }
            Some(_) => Outcome::Rejected,
        };
        saga::event(self.notice, &outcome)
    }
}
