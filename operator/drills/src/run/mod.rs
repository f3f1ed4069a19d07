//! One run, from the lock to the verdict. However it ends, its fault is taken back before anything else is done.

mod customers;
mod experiment;
mod history;
mod journal;
mod moving;
pub mod rehearsal;
mod verdict;
mod witnesses;

use crate::lock::Lock;
use crate::victim::Victim;
use crate::world::{self, World};
use crate::{Context, ask, fault, record};
use anyhow::Result;
use experiment::Experiment;
use journal::Journal;
use kube::ResourceExt;
use serde_json::{Value, json};
use shop_api::drill::{ABORT_ANNOTATION, Action, FailoverDrill, Run, Verdict};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::time::sleep;

const WATCH_EVERY: Duration = Duration::from_secs(1);
/// A ConfigMap holds 1 MiB.
const MOST_IN_REPORT: usize = 8000;
/// Of a verdict that cannot be written. After that whoever looks next finds the run abandoned.
const TRY_FOR: Duration = Duration::from_secs(300);

pub enum Work {
    Fault(Victim),
    Restore(rehearsal::Source),
    /// Of this database.
    Move(String),
}

impl Work {
    pub fn words(&self) -> String {
        match self {
            Work::Fault(victim) => victim.words(),
            Work::Move(database) => format!("{} of {database}", Action::Move),
            Work::Restore(source) => format!("{} of {}", Action::Restore, source.point),
        }
    }
}

/// With the lock held, and `run` in the drill's status.
pub async fn carry_out(
    context: Arc<Context>,
    mut lock: Lock,
    drill: FailoverDrill,
    run: Run,
    world: World,
    work: Work,
) {
    let (journal, is_over) = (Arc::new(Journal::new(run)), tokio_util::sync::CancellationToken::new());
    let conducted = async {
        let _over = is_over.drop_guard_ref();
        match &work {
            Work::Fault(victim) => conduct(&context, &journal, &drill, &world, victim).await,
            Work::Move(_) => (moving::conduct(&context, &journal, &drill.spec, &world).await, None),
            Work::Restore(source) => (rehearsal::conduct(&context, &journal, &drill.spec, source).await, None),
        }
    };
    let watched = async {
        while is_over.run_until_cancelled(sleep(WATCH_EVERY)).await.is_some() {
            if let Err(error) = watch(&context, &mut lock, &journal, &drill, &world).await {
                tracing::warn!(drill = record::id(&drill), "{error:#}");
            }
        }
    };
    let ((mut run, orders), ()) = tokio::join!(conducted, watched);
    if let Some(orders) = orders {
        let written = record::report(&context, &drill, &run, &orders).await;
        run.report = written
            .inspect_err(|error| tracing::warn!("cannot write the report: {error:#}"))
            .ok();
    }
    let begun = Instant::now();
    while let Err(error) = write(&context, &drill, &run).await {
        tracing::warn!(drill = record::id(&drill), "cannot write the verdict yet: {error:#}");
        if begun.elapsed() > TRY_FOR {
            return;
        }
        sleep(WATCH_EVERY).await;
    }
    if let Err(error) = lock.keep(None).await {
        tracing::warn!("cannot release the lock; it will expire: {error:#}");
    }
}

async fn write(context: &Context, drill: &FailoverDrill, run: &Run) -> Result<()> {
    let Some(now) = record::again(context, drill).await? else {
        // The shop's events have told of its beginning.
        if let Err(error) = record::tell(context, drill, run).await {
            tracing::warn!(drill = record::id(drill), "cannot write the event: {error:#}");
        }
        return Ok(());
    };
    record::run(context, &now, now.status.clone().unwrap_or_default(), run).await
}

/// Whether it is still wanted; and the timeline goes to whoever follows it.
async fn watch(
    context: &Context,
    lock: &mut Lock,
    journal: &Journal,
    drill: &FailoverDrill,
    world: &World,
) -> Result<()> {
    let (run, now) = (journal.run(), record::again(context, drill).await?);
    match &now {
        None => journal.interrupt("the drill was deleted"),
        Some(now) if now.annotations().get(ABORT_ANNOTATION) == Some(&run.number.to_string()) => {
            journal.interrupt("somebody aborted the run");
        }
        Some(now) if run.is_rehearsal() && now.status.as_ref().and_then(|it| it.under_way()).is_none() => {
            journal.interrupt("the drill runner lost the lock");
        }
        Some(_) => {}
    }
    lock.keep(Some(&record::id(drill))).await?;
    journal.is_watched();
    // What a suspension or a rollout costs would be taken for the cost of the fault.
    let shop = ask(world::shops(context, &world.namespace).get_metadata_opt(&world.name)).await?;
    match shop.filter(|shop| shop.metadata.deletion_timestamp.is_none()) {
        None => journal.interrupt("the shop was deleted"),
        Some(shop) if shop.metadata.generation != world.generation && drill.spec.target.action != Action::Restore => {
            journal.interrupt("the shop was edited")
        }
        Some(_) => {}
    }
    let Some(now) = now else { return Ok(()) };
    record::run(context, &now, now.status.clone().unwrap_or_default(), &run).await
}

/// The run with its verdict, and its orders if they were audited.
async fn conduct(
    context: &Context,
    journal: &Arc<Journal>,
    drill: &FailoverDrill,
    world: &World,
    victim: &Victim,
) -> (Run, Option<Value>) {
    let ended = |verdict, message: String| {
        let mut run = Run {
            verdict: Some(verdict),
            message,
            ..journal.run()
        };
        run.timeline.sort_by_key(|moment| moment.milliseconds);
        run
    };
    let prepared = unless_interrupted(
        context,
        journal,
        Experiment::prepare(context, journal, &drill.spec, world, victim),
    )
    .await;
    let (mut experiment, mut fault) = match prepared {
        Ok(Ok(prepared)) => prepared,
        not_begun => {
            let _ = fault::remove_injectors(context, false).await;
            let run = match not_begun {
                Ok(refused) => ended(
                    Verdict::Refused,
                    refused.err().map(|why| format!("{why:#}")).unwrap_or_default(),
                ),
                Err(why) => ended(Verdict::Aborted, format!("{why}, before the fault")),
            };
            return (run, None);
        }
    };
    let struck = journal.now();
    let endured = unless_interrupted(context, journal, experiment.endure(&mut fault)).await;
    if let Ok(Err(error)) = &endured {
        experiment.findings.doubts.push(format!("{error:#}"));
    }
    let mut left = String::new();
    match fault.restore().await {
        Err(error) => {
            let text = format!("{}: {error:#}", shop_api::drill::NOT_RESTORED);
            journal.note(&text);
            left = format!("; {text}");
            experiment.findings.doubts.push(text);
        }
        Ok(()) if victim.action.is_lasting() => {
            journal.note("the fault was reverted");
            // That of a node that was cut off goes when its kubelet is back.
            let _ = fault::remove_injectors(context, false).await;
        }
        Ok(()) => {}
    }
    let rest = async {
        experiment.recover(struck).await;
        experiment.audit().await;
        experiment.note_if_not_ready().await;
    };
    let interrupted = unless_interrupted(context, journal, rest).await.err();
    experiment.findings.doubts.extend(interrupted.map(str::to_owned));
    if let Some(books) = experiment
        .findings
        .measured
        .books
        .as_mut()
        .filter(|_| interrupted.is_some())
    {
        // They may still have been on their way.
        books.unpaid_orders = 0;
    }
    experiment.sum_up(struck);
    let (verdict, message) = verdict::judge(&drill.spec.hypothesis, &experiment.findings);
    // What has gone wrong stays a result, also when somebody ends it for that very reason.
    if let Some(why) = interrupted.filter(|_| verdict != Verdict::Failed) {
        return (ended(Verdict::Aborted, format!("{why}{left}")), None);
    }
    let run = Run {
        measured: Some(experiment.findings.measured),
        ..ended(verdict, message)
    };
    let history = journal.history();
    let acknowledged = history.checkouts.iter().filter_map(|checkout| checkout.order);
    let lost = Vec::from_iter(experiment.lost.iter().take(MOST_IN_REPORT));
    (
        run,
        Some(json!({"acknowledged": Vec::from_iter(acknowledged.take(MOST_IN_REPORT)), "lost": lost})),
    )
}

/// `Err` is why the run is to end. Work is not begun then.
async fn unless_interrupted<T>(
    context: &Context,
    journal: &Journal,
    work: impl Future<Output = T>,
) -> Result<T, &'static str> {
    let mut work = std::pin::pin!(work);
    loop {
        if context.stop.is_cancelled() {
            journal.interrupt("the drill runner was stopped");
        }
        if let Some(why) = journal.interruption() {
            return Err(why);
        }
        if let Ok(done) = tokio::time::timeout(Duration::from_millis(100), &mut work).await {
            return Ok(done);
        }
    }
}
