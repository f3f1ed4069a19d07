//! `kubectl shop drill`: asks for runs by an annotation, and reads what the runner writes. See docs/drills.md.

mod print;
mod spec;
#[cfg(test)]
mod tests;
mod wait;

use crate::Answer;
use crate::cluster::{ask, refuse, within};
use crate::request::options;
use crate::shop::{OPTIONAL, Shop};
use crate::terminal::{Format, Output, confirm, note, say};
use anyhow::{Context as _, Result, ensure};
use jiff::Timestamp;
use kube::ResourceExt;
use kube::api::Patch;
use print::{list, result, show, timeline, verdict};
use serde_json::{Value, json};
use shop_api::drill::{
    ABORT_ANNOTATION, Action, FailoverDrill, INVALID, Moment, NOT_RESTORED, Run, UNSEEN, Verdict, WAITING,
};
use spec::Spec;
use wait::{TAKEN_UP_WITHIN, begin, ends_within, follow, waits, when_begun};

#[derive(clap::Subcommand)]
pub enum Command {
    /// Run a drill now
    Run(Box<Request>),
    /// List the shop's drills, each with its last run
    List(Format),
    /// Show the runs of a drill, and the timeline of one run
    Show {
        /// Name of the FailoverDrill
        #[arg(value_name = "DRILL")]
        name: String,
        /// Number of the run to show [default: the last run]
        #[arg(long)]
        run: Option<u32>,
        /// Follow a run that is in progress or about to start
        #[arg(short, long, conflicts_with = "run")]
        watch: bool,
        #[command(flatten)]
        format: Format,
    },
    /// Abort the current run and revert its fault; cancel runs that are waiting for their guards
    Abort {
        /// Name of the FailoverDrill
        #[arg(value_name = "DRILL")]
        name: Option<String>,
    },
}

#[derive(clap::Args)]
pub struct Request {
    /// Name of a FailoverDrill, or an action to create one for: podKill, switchover, processHang, diskHang,
    /// slowNetwork, dependencyDown, nodeCut, nodeKill, zoneLoss, regionCut, regionLoss, restore, move
    #[arg(value_name = "DRILL|ACTION")]
    what: String,
    #[command(flatten)]
    spec: Spec,
    /// Follow the run, and exit with 0 only if it passes
    #[arg(short, long)]
    watch: bool,
    /// Skip the confirmation prompt
    #[arg(short, long)]
    yes: bool,
    #[command(flatten)]
    format: Format,
}

pub async fn carry_out(shop: &Shop, command: Command) -> Result<Answer> {
    let drills = all(shop).await?;
    match command {
        Command::Run(request) => run(shop, &drills, &request).await,
        Command::List(format) => Ok(format.print(&drills, |screen| list(screen, &drills)).into()),
        Command::Show {
            name,
            run,
            watch,
            format,
        } => {
            let mut drill = named(shop, &drills, &name)?.clone();
            if watch && waits(&drill) {
                drill = when_begun(shop, drill).await?;
            }
            match under_way(&drill).filter(|_| watch) {
                Some(run) => answer_for_run(shop, &name, run.clone(), watch, format).await,
                None => show(&drill, run, format),
            }
        }
        Command::Abort { name } => {
            let drills = match name {
                Some(name) => std::slice::from_ref(named(shop, &drills, &name)?),
                None => &drills,
            };
            abort(shop, drills).await
        }
    }
}

pub async fn all(shop: &Shop) -> Result<Vec<FailoverDrill>> {
    let mut drills: Vec<FailoverDrill> = shop.cluster.list("").await?;
    drills.retain(|drill| drill.spec.shop == shop.name);
    Ok(drills)
}

/// Of a fault that is on purpose, and of drills that wait or cannot run.
pub async fn notices(shop: &Shop) -> Result<Vec<String>> {
    let drills = within(OPTIONAL, all(shop)).await?;
    Ok(drills.iter().filter_map(notice).collect())
}

fn notice(drill: &FailoverDrill) -> Option<String> {
    let (name, status) = (drill.name_any(), drill.status.as_ref()?);
    let is_scheduled = drill.spec.schedule.is_some() && !drill.spec.suspend;
    Some(match status.under_way() {
        Some(run) if is_recent(run) => format!(
            "{name} is in progress: {}; to stop it, run kubectl shop drill abort",
            run.fault
        ),
        Some(run) => format!(
            "{name} started at {} and has no verdict: its runner is gone",
            run.started_at
        ),
        None if status.state == INVALID => format!("{name} is invalid: {}", status.message),
        None if status.state == WAITING => format!("{name} is due, but is waiting: {}", status.message),
        None if status.message == UNSEEN && is_scheduled => format!("{name} will not run: {UNSEEN}"),
        None => return None,
    })
}

/// Before a change that would add to a drill's fault, and count for its verdict.
pub async fn confirm_if_under_way(shop: &Shop, only_warn: bool) -> Result<()> {
    let drills = within(OPTIONAL, all(shop)).await.unwrap_or_else(|error| {
        note(format!("warning: a drill may be in progress: {error:#}"));
        Vec::new()
    });
    let Some(drill) = drills
        .iter()
        .find(|drill| under_way(drill).is_some_and(|run| !run.is_rehearsal()))
    else {
        return Ok(());
    };
    let warning = format!(
        "drill {} is in progress, and this change would add to its fault",
        drill.name_any()
    );
    if !only_warn {
        return confirm(&warning, &shop.name);
    }
    note(format!("warning: {warning}"));
    Ok(())
}

/// Those that wait go first: they would follow the one that runs.
async fn abort(shop: &Shop, drills: &[FailoverDrill]) -> Result<Answer> {
    let mut told = String::new();
    for drill in drills.iter().filter(|drill| waits(drill)) {
        let next = runs(drill).first().map_or(0, |run| run.number) + 1;
        annotate(shop, &drill.name_any(), json!({ABORT_ANNOTATION: next.to_string()})).await?;
        told += &format!("run {next} of {} will not start\n", drill.name_any());
    }
    // However old: the clock of this machine may be wrong.
    let running = drills
        .iter()
        .filter_map(|drill| Some((drill, drill.status.as_ref()?.under_way()?)));
    let running = running.max_by_key(|(_, run)| &run.started_at);
    // Asking again gives the same answer.
    let unrestored = drills.iter().find_map(|drill| {
        let last = runs(drill).first().filter(|run| is_recent(run) && !is_restored(run));
        Some((drill, last?))
    });
    let Some((drill, run)) = running.or(unrestored) else {
        return Ok(Answer::from(told + "no run is in progress\n"));
    };
    let name = drill.name_any();
    annotate(shop, &name, json!({ABORT_ANNOTATION: run.number.to_string()})).await?;
    let ended = within(2 * TAKEN_UP_WITHIN, follow(shop, &name, run.number, |_| ())).await;
    let ended = ended.with_context(|| format!("the runner has not ended run {} of {name}", run.number))?;
    Ok(Answer {
        text: format!(
            "{told}run {} of {name}: {}: {}\n",
            run.number,
            verdict(&ended).1,
            ended.message
        ),
        is_yes: is_restored(&ended),
    })
}

fn is_restored(run: &Run) -> bool {
    !run.timeline.iter().any(|moment| moment.text.starts_with(NOT_RESTORED))
}

fn named<'a>(shop: &Shop, drills: &'a [FailoverDrill], name: &str) -> Result<&'a FailoverDrill> {
    let found = drills.iter().find(|drill| drill.name_any() == name);
    found.ok_or_else(|| {
        refuse(format!(
            "{} has no drill {name}: see kubectl shop drill list",
            shop.name
        ))
    })
}

fn runs(drill: &FailoverDrill) -> &[Run] {
    drill.status.as_ref().map_or(&[], |status| &status.runs)
}

/// A run whose runner was uninstalled never gets a verdict.
fn under_way(drill: &FailoverDrill) -> Option<&Run> {
    drill.status.as_ref()?.under_way().filter(|run| is_recent(run))
}

fn is_recent(run: &Run) -> bool {
    let begun = run.started_at.parse::<Timestamp>();
    begun.is_ok_and(|begun| Timestamp::now() < begun + ends_within(run))
}

async fn annotate(shop: &Shop, name: &str, annotations: Value) -> Result<()> {
    let (api, patch) = (
        shop.cluster.api::<FailoverDrill>(),
        json!({"metadata": {"annotations": annotations}}),
    );
    ask(
        format!("change drill {name}"),
        api.patch(name, &options(false), &Patch::Merge(patch)),
    )
    .await
    .map(drop)
}

async fn run(shop: &Shop, drills: &[FailoverDrill], request: &Request) -> Result<Answer> {
    let Request { what, spec, format, .. } = request;
    let (name, action, made) = match Action::named(what) {
        Some(action) => {
            ensure!(
                action != Action::DependencyDown || spec.on.is_some(),
                "{action} needs --on redis, rabbitmq, kafka or opensearch"
            );
            ensure!(
                action != Action::Restore || spec.has_only_a_bound(),
                "{action} supports only --bound"
            );
            ensure!(
                !action.hits_region() || spec.on.is_none(),
                "{action} targets the whole region, and does not support --on"
            );
            let made = spec.drill(&shop.name, action);
            (
                made["metadata"]["name"].as_str().unwrap_or_default().to_owned(),
                action,
                Some(made),
            )
        }
        None => {
            let actions = Action::ALL.map(|action| action.to_string()).join(", ");
            let drill = named(shop, drills, what).map_err(|why| refuse(format!("{why}; the actions are {actions}")))?;
            ensure!(
                *spec == Spec::default(),
                "{what} is an existing drill; to change its spec, run kubectl edit drill {what}"
            );
            (what.clone(), drill.spec.target.action, None)
        }
    };
    if let Some(other) = drills.iter().find(|drill| under_way(drill).is_some()) {
        return Err(refuse(format!("drill {} is in progress", other.name_any())));
    }
    if !request.yes && action != Action::Restore {
        let others = match action {
            Action::RegionLoss => ", and will move the shop to its other region",
            _ if action.hits_node() => ", as well as all pods on one node",
            _ => "",
        };
        confirm(
            &format!(
                "this {action} will also affect the real customers of {}{others}",
                shop.name
            ),
            &shop.name,
        )?;
    }
    // Running it again must not take its bound back.
    if let Some(made) = made.filter(|_| spec.has_settings() || named(shop, drills, &name).is_err()) {
        let (api, apply) = (shop.cluster.api::<FailoverDrill>(), options(false).force());
        let applied = async {
            match api.patch(&name, &apply, &Patch::Apply(made)).await {
                Err(kube::Error::Api(status)) if status.code == 422 => Ok(Some(status.message)),
                applied => applied.map(|_| None),
            }
        };
        ask(format!("create drill {name}"), applied)
            .await?
            .map_or(Ok(()), |why| Err(refuse(why)))?;
    }
    let run = begin(shop, &name).await?;
    if run.verdict == Some(Verdict::Refused) && named(shop, drills, &name).is_err() {
        note(format!(
            "drill {name} was created for this run; to remove it, run kubectl delete drill {name}"
        ));
    }
    answer_for_run(shop, &name, run, request.watch, *format).await
}

async fn answer_for_run(shop: &Shop, name: &str, mut run: Run, watch: bool, format: Format) -> Result<Answer> {
    if run.verdict.is_none() && watch {
        note(format!(
            "run {} of {name}; the run continues if this command exits; to stop it, run kubectl shop drill abort",
            run.number
        ));
        let print = |moment: &Moment| {
            if format.output == Output::Text {
                say(&format.print(moment, |screen| timeline(screen, moment)));
            }
        };
        run = follow(shop, name, run.number, print).await?;
    }
    let text = format.print(&run, |screen| match run.verdict {
        None => screen.entry(
            "RUNNING",
            &format!("{}; see kubectl shop drill show {name} for details", run.fault),
        ),
        Some(_) => result(screen, &run),
    });
    Ok(Answer {
        text,
        is_yes: run.verdict.is_none_or(|verdict| verdict == Verdict::Passed),
    })
}
