//! Looks at all drills when one changes, and every few seconds. Several processes may: whoever gets the lock has the run.

use crate::lock::Lock;
use crate::region::{self, NotActive};
use crate::run::{Work, rehearsal};
use crate::victim::{self, Victim};
use crate::world::{self, World};
use crate::{Context, ask, fault, record, run, schedule};
use anyhow::{Result, anyhow, bail, ensure};
use futures::StreamExt;
use jiff::Timestamp;
use kube::api::ListParams;
use kube::core::DeserializeGuard;
use kube::runtime::{WatchStreamExt, watcher};
use kube::{Api, ResourceExt};
use shop_api::drill::{Action, FailoverDrill, Run, Verdict, WAITING};
use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};
use tokio_util::task::TaskTracker;

const LOOK_EVERY: Duration = Duration::from_secs(10);
/// It takes a list of the shop's pods.
const SEEK_TARGET_EVERY: Duration = Duration::from_secs(60);
const REST: Duration = Duration::from_millis(300);
/// For a process on another node to take a run that would cut this one off.
const OTHERS_GET: Duration = Duration::from_secs(15);
/// To take a fault back and say so. The pod's grace period is longer.
const GRACE: Duration = Duration::from_secs(20);
const CONTROL_PLANE: &str = "node-role.kubernetes.io/control-plane";

/// One of a later version must not hide the others.
type Listed = DeserializeGuard<FailoverDrill>;

struct Runner {
    context: Arc<Context>,
    lock: Lock,
    runs: TaskTracker,
    /// Since when, by the drill's UID and the number of the run.
    left_to_others: HashMap<(Option<String>, u32), Instant>,
    /// When, by the drill's UID and generation.
    targets_sought: HashMap<(Option<String>, Option<i64>), Instant>,
}

pub async fn serve(context: Arc<Context>) {
    let namespaces = BTreeSet::from_iter(context.settings.shops.iter().map(|(namespace, _)| namespace));
    let changed = Arc::new(Notify::new());
    for namespace in &namespaces {
        let (api, changed) = (
            Api::<Listed>::namespaced(context.kube.clone(), namespace),
            changed.clone(),
        );
        let events = watcher(api, watcher::Config::default()).default_backoff();
        tokio::spawn(events.for_each(move |_| {
            changed.notify_one();
            std::future::ready(())
        }));
    }
    let mut runner = Runner {
        lock: Lock::new(&context),
        context: context.clone(),
        runs: TaskTracker::new(),
        left_to_others: HashMap::new(),
        targets_sought: HashMap::new(),
    };
    while !context.stop.is_cancelled() {
        for namespace in &namespaces {
            if let Err(error) = runner.look(namespace).await {
                tracing::warn!(namespace, "cannot check the drills in this namespace: {error:#}");
            }
        }
        if let Err(error) = runner.sweep().await {
            tracing::warn!("cannot clean up after a restore test: {error:#}");
        }
        sleep(REST).await;
        context
            .stop
            .run_until_cancelled(timeout(LOOK_EVERY, changed.notified()))
            .await;
    }
    runner.runs.close();
    let _ = timeout(GRACE, runner.runs.wait()).await;
}

impl Runner {
    /// After a rehearsal whose runner has ended.
    async fn sweep(&mut self) -> Result<()> {
        if let Some(copy) = rehearsal::Copy::of(&self.context)
            && copy.exists().await?
            && self.lock.holder().await?.is_none()
        {
            copy.remove().await?;
        }
        Ok(())
    }

    async fn look(&mut self, namespace: &str) -> Result<()> {
        let context = self.context.clone();
        let listed =
            ask(Api::<Listed>::namespaced(context.kube.clone(), namespace).list(&ListParams::default())).await?;
        let drills = Vec::from_iter(listed.into_iter().filter_map(|drill| drill.0.ok()));
        for (_, shop) in context.settings.shops.iter().filter(|(its, _)| its == namespace) {
            let own = Vec::from_iter(drills.iter().filter(|drill| drill.spec.shop == *shop));
            for drill in own.iter().filter(|drill| drill.metadata.deletion_timestamp.is_none()) {
                // Mostly because another process was first.
                if let Err(error) = self.look_at(drill, &own).await {
                    tracing::info!(drill = record::id(drill), "retrying at the next poll: {error:#}");
                }
            }
            record::in_shop(&context, namespace, shop, &own).await?;
        }
        Ok(())
    }

    async fn look_at(&mut self, drill: &FailoverDrill, of_shop: &[&FailoverDrill]) -> Result<()> {
        let (context, now) = (self.context.clone(), Timestamp::now());
        let mut status = schedule::status(drill, now);
        let mut due = schedule::due(drill, &status, now);
        if let Some(due) = due.as_mut().filter(|due| due.is_scheduled && due.refusal.is_none()) {
            due.refusal =
                schedule::recent_trouble(of_shop, now).filter(|_| drill.spec.target.action != Action::Restore);
        }
        if due.is_none() && status.under_way().is_none() {
            if status.next_run_at.is_some()
                && let Ok(problem) = self.problem_of_target(drill).await
            {
                schedule::describe_target(&drill.spec, &mut status, problem);
            }
            return record::status(&context, drill, &status).await;
        }
        // Read after the drill, and freed after the verdict is written.
        let holder = self.lock.holder().await?;
        if holder == Some(record::id(drill)) {
            return Ok(());
        }
        if let Some(mut run) = status.under_way().cloned() {
            run.verdict = Some(Verdict::Aborted);
            run.message = schedule::ABANDONED.into();
            record::run(&context, drill, status, &run).await?;
            return fault::remove_injectors(&context, true).await;
        }
        let (Some(due), mut run) = (due, schedule::new_run(&status, now)) else {
            return Ok(());
        };
        let admitted = match (&due.refusal, holder) {
            (Some(why), _) => Err(anyhow!("{why}")),
            (None, Some(other)) => {
                let checked = self.check_region(drill).await;
                checked.and(Err(anyhow!("drill {other} is in progress")))
            }
            (None, None) => self.admit(drill, &run, &due).await,
        };
        match admitted {
            Ok(None) => Ok(()),
            Err(why) if due.is_scheduled && due.refusal.is_none() && !why.is::<NotActive>() => {
                (status.state, status.message) = (WAITING.into(), format!("{why:#}"));
                record::status(&context, drill, &status).await
            }
            Err(why) => {
                (run.verdict, run.message) = (Some(Verdict::Refused), format!("{why:#}"));
                schedule::take_up(drill, &mut status, &due, now);
                if why.is::<NotActive>() {
                    // It was the other region's turn, so the drill must not be overdue when this region becomes active.
                    status.due_at.clone_from(&status.next_run_at);
                }
                record::run(&context, drill, status, &run).await
            }
            Ok(Some((world, work))) => {
                self.lock.take(&record::id(drill)).await?;
                run.fault = work.words();
                schedule::take_up(drill, &mut status, &due, now);
                if let Err(error) = record::run(&context, drill, status, &run).await {
                    self.lock.keep(None).await?;
                    return Err(error);
                }
                self.runs.spawn(run::carry_out(
                    context,
                    self.lock.clone(),
                    drill.clone(),
                    run,
                    world,
                    work,
                ));
                Ok(())
            }
        }
    }

    /// So that nobody learns of a typing error at the scheduled time. An error: it is not known now.
    async fn problem_of_target(&mut self, drill: &FailoverDrill) -> Result<Option<String>> {
        if let Err(why) = self.is_allowed(drill) {
            return Ok(Some(why.to_string()));
        }
        let as_written = (drill.uid(), drill.metadata.generation);
        self.targets_sought.retain(|_, at| at.elapsed() < SEEK_TARGET_EVERY);
        ensure!(
            !self.targets_sought.contains_key(&as_written),
            "the target was looked up recently"
        );
        self.targets_sought.insert(as_written, Instant::now());
        let mut world = World::read(&self.context, record::namespace(drill), &drill.spec.shop).await?;
        if drill.spec.target.action == Action::Restore {
            let why = rehearsal::Source::read(&self.context, &world).await.err();
            return Ok(why.map(|why| format!("{why:#}")));
        }
        // Else the shop may be getting that part.
        victim::is_well(&world)?;
        world.add_zones(&self.context, drill.spec.target.action).await?;
        let checked = Victim::of(&drill.spec.target, 1, &world).and_then(|victim| match victim.region {
            Some(_) => region::guards(&drill.spec, &world),
            None => Ok(()),
        });
        Ok(checked.err().map(|why| format!("{why:#}")))
    }

    /// The drill that holds the lock may be the other region's run of this one.
    async fn check_region(&self, drill: &FailoverDrill) -> Result<()> {
        if drill.spec.target.action.hits_region() {
            region::active(&World::read(&self.context, record::namespace(drill), &drill.spec.shop).await?)?;
        }
        Ok(())
    }

    fn is_allowed(&self, drill: &FailoverDrill) -> Result<()> {
        let action = drill.spec.target.action;
        ensure!(
            self.context.settings.actions.contains(&action),
            "{action} is not listed in drills.actions of the operator's chart"
        );
        Ok(())
    }

    /// `None`: it is left to another process. An error is the reason for a refusal.
    async fn admit(&mut self, drill: &FailoverDrill, run: &Run, due: &schedule::Due) -> Result<Option<(World, Work)>> {
        self.is_allowed(drill)?;
        let (context, spec) = (&self.context, &drill.spec);
        let mut world = World::read(context, record::namespace(drill), &spec.shop).await?;
        // Without pods it would be said to lack the target.
        ensure!(world.spec["suspend"] != true, "{} is suspended", world.name);
        if spec.target.action == Action::Restore {
            victim::is_in_window(spec, Timestamp::now())?;
            let source = rehearsal::Source::read(context, &world).await?;
            return Ok(Some((world, Work::Restore(source))));
        }
        if spec.target.action == Action::Move {
            victim::is_well(&world)?;
            ensure!(
                !world.lacks_database(&spec.target.component),
                "{} has no database {}",
                world.name,
                spec.target.component
            );
            let slots = world.spec["postgres"][&spec.target.component]["replicationSlots"].as_array();
            ensure!(
                slots.is_none_or(Vec::is_empty),
                "{} has replicationSlots, and cannot be moved",
                spec.target.component
            );
            victim::is_in_window(spec, Timestamp::now())?;
            return Ok(Some((world, Work::Move(spec.target.component.clone()))));
        }
        world.add_zones(context, spec.target.action).await?;
        let victim = Victim::of(&spec.target, run.number, &world)?;
        victim::guards(spec, &victim, &world, Timestamp::now())?;
        if due.is_scheduled {
            victim::is_calm(&world, Timestamp::now())?;
        }
        let mut is_hit = false;
        for name in victim.nodes() {
            ensure!(
                !world::node_labels(context, name).await?.contains_key(CONTROL_PLANE),
                "{name} belongs to the control plane"
            );
            is_hit |= name == context.settings.node;
        }
        if is_hit {
            self.left_to_others.retain(|_, since| since.elapsed() < 10 * OTHERS_GET);
            let since = self.left_to_others.entry((drill.uid(), run.number));
            if since.or_insert_with(Instant::now).elapsed() < OTHERS_GET {
                return Ok(None);
            }
            let nodes = Vec::from_iter(victim.nodes()).join(", ");
            bail!("no runner on a node other than {nodes} has picked up the run");
        }
        Ok(Some((world, Work::Fault(victim))))
    }
}
