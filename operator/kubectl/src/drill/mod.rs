//! `kubectl shop drill`: asks for runs by an annotation, and reads what the runner writes. See docs/drills.md.

mod print;
mod spec;

use crate::Answer;
use crate::change::options;
use crate::cluster::{ask, refuse, within};
use crate::shop::{OPTIONAL, Shop};
use crate::terminal::{Format, Output, confirm, note, say};
use anyhow::{Result, ensure};
use jiff::Timestamp;
use kube::ResourceExt;
use kube::api::Patch;
use print::{list, result, show, timeline, verdict};
use serde_json::{Value, json};
use shop_api::drill::{
    ABORT_ANNOTATION, Action, FailoverDrill, INVALID, Moment, RUN_ANNOTATION, Run, UNSEEN, Verdict, WAITING,
};
use spec::Spec;
use std::time::{Duration, Instant};

/// With the time in which the lock of a runner that has died expires.
const TAKEN_UP_WITHIN: Duration = Duration::from_secs(60);
/// No run takes as long.
const ENDS_WITHIN: Duration = Duration::from_secs(15 * 60);
const LOOK_EVERY: Duration = Duration::from_millis(500);

#[derive(clap::Subcommand)]
pub enum Command {
    /// Run a drill now
    Run(Box<Request>),
    /// The shop's drills, each with its last run
    List(Format),
    /// The runs of a drill, and the timeline of one
    Show {
        name: String,
        /// Its number [default: the last]
        #[arg(long)]
        run: Option<u32>,
        /// Follow a run that is under way
        #[arg(short, long, conflicts_with = "run")]
        watch: bool,
        #[command(flatten)]
        format: Format,
    },
    /// End the run under way and take its fault back; call off those that wait for their guards
    Abort { name: Option<String> },
}

#[derive(clap::Args)]
pub struct Request {
    /// The name of a FailoverDrill, or an action for which one is made: podKill, switchover, processHang, diskHang,
    /// slowNetwork, dependencyDown, nodeCut, nodeKill
    what: String,
    #[command(flatten)]
    spec: Spec,
    /// Follow it, and end with 0 only if it passes
    #[arg(short, long)]
    watch: bool,
    /// Do not ask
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
            let drill = named(shop, &drills, &name)?;
            match under_way(drill).filter(|_| watch) {
                Some(run) => answer_for_run(shop, &name, run.clone(), watch, format).await,
                None => show(drill, run, format),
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

async fn all(shop: &Shop) -> Result<Vec<FailoverDrill>> {
    let mut drills: Vec<FailoverDrill> = shop.cluster.list("").await?;
    drills.retain(|drill| drill.spec.shop == shop.name);
    Ok(drills)
}

/// Of a fault that is on purpose, and of drills that cannot run. Nothing without the right to list them.
pub async fn notices(shop: &Shop) -> Vec<String> {
    let notice = |drill: &FailoverDrill| {
        let (name, status) = (drill.name_any(), drill.status.as_ref()?);
        match status.under_way() {
            Some(run) => Some(format!(
                "{name} is under way: {}; kubectl shop drill abort ends it",
                run.fault
            )),
            None => (status.state == INVALID).then(|| format!("{name} is invalid: {}", status.message)),
        }
    };
    let drills = within(OPTIONAL, all(shop)).await.unwrap_or_default();
    drills.iter().filter_map(notice).collect()
}

/// Before a change that would add to a drill's fault, and count for its verdict.
pub async fn confirm_if_under_way(shop: &Shop) -> Result<()> {
    let drills = within(OPTIONAL, all(shop)).await.unwrap_or_default();
    let running = drills.iter().find(|drill| under_way(drill).is_some());
    running.map_or(Ok(()), |drill| {
        let name = drill.name_any();
        confirm(
            &format!("drill {name} is under way, and this adds to its fault"),
            &shop.name,
        )
    })
}

/// Those that wait go first: they would follow the one that runs.
async fn abort(shop: &Shop, drills: &[FailoverDrill]) -> Result<Answer> {
    let waits = |drill: &&FailoverDrill| {
        let (status, request) = (
            drill.status.clone().unwrap_or_default(),
            drill.annotations().get(RUN_ANNOTATION),
        );
        let is_asked = request.is_some() && request != status.request.as_ref();
        status.under_way().is_none() && (status.state == WAITING || is_asked)
    };
    let mut told = String::new();
    for drill in drills.iter().filter(waits) {
        let next = runs(drill).first().map_or(0, |run| run.number) + 1;
        annotate(shop, &drill.name_any(), ABORT_ANNOTATION, json!(next.to_string())).await?;
        told += &format!("run {next} of {} will not begin\n", drill.name_any());
    }
    let Some((name, run)) = drills
        .iter()
        .find_map(|drill| Some((drill.name_any(), under_way(drill)?)))
    else {
        return Ok(Answer::from(told + "no run is under way\n"));
    };
    annotate(shop, &name, ABORT_ANNOTATION, json!(run.number.to_string())).await?;
    let ended = follow(shop, &name, run.number, |_| ()).await?;
    Ok(Answer {
        text: format!(
            "{told}run {} of {name}: {}: {}\n",
            run.number,
            verdict(&ended).1,
            ended.message
        ),
        is_yes: !ended
            .timeline
            .iter()
            .any(|moment| moment.text.starts_with(shop_api::drill::NOT_RESTORED)),
    })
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

fn under_way(drill: &FailoverDrill) -> Option<&Run> {
    drill.status.as_ref()?.under_way()
}

async fn annotate(shop: &Shop, name: &str, key: &str, value: Value) -> Result<()> {
    let (api, patch) = (
        shop.cluster.api::<FailoverDrill>(),
        json!({"metadata": {"annotations": {key: value}}}),
    );
    ask(
        format!("change drill {name}"),
        api.patch(name, &options(false), &Patch::Merge(patch)),
    )
    .await
    .map(drop)
}

async fn read(shop: &Shop, name: &str) -> Result<Option<FailoverDrill>> {
    ask(
        format!("read drill {name}"),
        shop.cluster.api::<FailoverDrill>().get_opt(name),
    )
    .await
}

async fn run(shop: &Shop, drills: &[FailoverDrill], request: &Request) -> Result<Answer> {
    let Request { what, spec, format, .. } = request;
    let (name, action, made) = match Action::named(what) {
        Some(action) => {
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
                "{what} has a spec of its own: kubectl edit drill {what}"
            );
            (what.clone(), drill.spec.target.action, None)
        }
    };
    if let Some(other) = drills.iter().find(|drill| under_way(drill).is_some()) {
        return Err(refuse(format!("drill {} is under way", other.name_any())));
    }
    if !request.yes {
        let others = if action.hits_node() {
            ", and so do all pods of a node"
        } else {
            ""
        };
        confirm(
            &format!("the real customers of {} get this {action} too{others}", shop.name),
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
        ask(format!("make drill {name}"), applied)
            .await?
            .map_or(Ok(()), |why| Err(refuse(why)))?;
    }
    let run = begin(shop, &name).await?;
    if run.verdict == Some(Verdict::Refused) && named(shop, drills, &name).is_err() {
        note(format!(
            "drill {name} was made for this; kubectl delete drill {name} removes it"
        ));
    }
    answer_for_run(shop, &name, run, request.watch, *format).await
}

async fn answer_for_run(shop: &Shop, name: &str, mut run: Run, watch: bool, format: Format) -> Result<Answer> {
    if run.verdict.is_none() && watch {
        note(format!(
            "run {} of {name}; it goes on without this command, until kubectl shop drill abort",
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
            &format!("{}; kubectl shop drill show {name} tells more", run.fault),
        ),
        Some(_) => result(screen, &run),
    });
    Ok(Answer {
        text,
        is_yes: run.verdict.is_none_or(|verdict| verdict == Verdict::Passed),
    })
}

/// The run that the runner has made of the request. One that nobody takes up is withdrawn.
async fn begin(shop: &Shop, name: &str) -> Result<Run> {
    let (request, begun) = (format!("{:.3}", Timestamp::now()), Instant::now());
    annotate(shop, name, RUN_ANNOTATION, json!(request)).await?;
    let mut is_seen = false;
    while begun.elapsed() < if is_seen { TAKEN_UP_WITHIN } else { TAKEN_UP_WITHIN / 2 } {
        tokio::time::sleep(LOOK_EVERY).await;
        let Ok(Some(FailoverDrill {
            metadata,
            status: Some(status),
            ..
        })) = read(shop, name).await
        else {
            continue;
        };
        // Somebody else's may have replaced it, and the run is then that of both.
        let request = metadata.annotations.and_then(|mut all| all.remove(RUN_ANNOTATION));
        is_seen = status.message != UNSEEN;
        if let Some(run) = status
            .runs
            .first()
            .filter(|_| request.is_some() && status.request == request)
        {
            return Ok(run.clone());
        }
    }
    annotate(shop, name, RUN_ANNOTATION, Value::Null).await?;
    let why = if is_seen {
        "no runner has taken it up: see the pods with the label app.kubernetes.io/name=shop-drill in the operator's namespace"
    } else {
        UNSEEN
    };
    Err(refuse(format!("drill {name} does not run: {why}")))
}

/// Until it has a verdict. An API server that is away does not end it.
async fn follow(shop: &Shop, name: &str, number: u32, tell: impl Fn(&Moment)) -> Result<Run> {
    let (begun, mut told) = (Instant::now(), Vec::new());
    while begun.elapsed() < ENDS_WITHIN {
        if let Ok(drill) = read(shop, name).await {
            let run = drill
                .as_ref()
                .and_then(|drill| runs(drill).iter().find(|run| run.number == number));
            let run = run.ok_or_else(|| refuse(format!("drill {name} was deleted, which takes its fault back")))?;
            run.timeline
                .iter()
                .filter(|moment| !told.contains(*moment))
                .for_each(&tell);
            told.clone_from(&run.timeline);
            if run.verdict.is_some() {
                return Ok(run.clone());
            }
        }
        tokio::time::sleep(LOOK_EVERY).await;
    }
    anyhow::bail!("run {number} of {name} has no verdict: does its runner run?")
}
