//! Waits for a run to begin and to end. An API server that is away meanwhile ends none of it.

use super::{annotate, runs};
use crate::cluster::{ask, refuse};
use crate::shop::Shop;
use crate::terminal::note;
use anyhow::{Result, ensure};
use jiff::Timestamp;
use kube::ResourceExt;
use kube::api::ListParams;
use serde_json::json;
use shop_api::drill::{ABORT_ANNOTATION, FailoverDrill, Moment, RUN_ANNOTATION, Run, UNSEEN, WAITING};
use std::time::{Duration, Instant};

/// With the time in which the lock of a runner that has died expires.
pub const TAKEN_UP_WITHIN: Duration = Duration::from_secs(60);
/// No run with a fault takes as long.
const ENDS_WITHIN: Duration = Duration::from_secs(15 * 60);
const RESTORE_ENDS_WITHIN: Duration = Duration::from_secs(25 * 3600);
/// A scheduled run waits for its guards for half an hour.
const BEGINS_WITHIN: Duration = Duration::from_secs(32 * 60);
const LOOK_EVERY: Duration = Duration::from_millis(500);

pub fn ends_within(run: &Run) -> Duration {
    if run.is_rehearsal() {
        RESTORE_ENDS_WITHIN
    } else {
        ENDS_WITHIN
    }
}

/// For its guards, or for the runner to take up a request.
pub fn waits(drill: &FailoverDrill) -> bool {
    let (status, request) = (
        drill.status.clone().unwrap_or_default(),
        drill.annotations().get(RUN_ANNOTATION),
    );
    let is_asked = request.is_some() && request != status.request.as_ref();
    status.under_way().is_none() && (status.state == WAITING || is_asked)
}

/// Of a scheduled run, what its guards say.
pub fn waits_because(drill: &FailoverDrill) -> Option<&str> {
    let status = drill.status.as_ref().filter(|status| status.state == WAITING)?;
    Some(&status.message)
}

/// Until then its last run is not the one that is meant.
pub async fn when_begun(shop: &Shop, mut drill: FailoverDrill) -> Result<FailoverDrill> {
    let (name, begun) = (drill.name_any(), Instant::now());
    let why = waits_because(&drill).unwrap_or("no runner has picked it up yet");
    note(format!("the next run of {name} is waiting: {why}"));
    let last = |drill: &FailoverDrill| runs(drill).first().map(|run| run.number);
    let before = last(&drill);
    while waits(&drill) {
        let is_guarded = waits_because(&drill).is_some();
        ensure!(
            begun.elapsed() < if is_guarded { BEGINS_WITHIN } else { TAKEN_UP_WITHIN },
            "{name} has not started: check that the drill runner is running"
        );
        tokio::time::sleep(LOOK_EVERY).await;
        if let Ok(now) = read(shop, &name).await {
            drill = now.ok_or_else(|| refuse(format!("drill {name} was deleted")))?;
        }
    }
    ensure!(
        last(&drill) != before,
        refuse(format!("the next run of {name} was cancelled"))
    );
    Ok(drill)
}

/// By a list, which needs no further right.
async fn read(shop: &Shop, name: &str) -> Result<Option<FailoverDrill>> {
    let (api, wanted) = (
        shop.cluster.api::<FailoverDrill>(),
        ListParams::default().fields(&format!("metadata.name={name}")),
    );
    Ok(ask(format!("read drill {name}"), api.list(&wanted)).await?.items.pop())
}

/// The run that the runner has made of the request. One that nobody takes up is withdrawn.
pub async fn begin(shop: &Shop, name: &str) -> Result<Run> {
    // By a clock that is behind, the first request would be older than the drill, as that of a copy is.
    let new = read(shop, name).await?.filter(|drill| runs(drill).is_empty());
    let created = new.and_then(|drill| Some(drill.creation_timestamp()?.0));
    let now = Timestamp::now().max(created.unwrap_or_default());
    let (request, begun) = (format!("{now:.3}"), Instant::now());
    // A copy of a drill has the abort of its original, and begins its numbers anew.
    annotate(shop, name, json!({RUN_ANNOTATION: request, ABORT_ANNOTATION: null})).await?;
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
    annotate(shop, name, json!({RUN_ANNOTATION: null})).await?;
    let why = if is_seen {
        "no runner has picked it up: check the pods with the label app.kubernetes.io/name=shop-drill in the \
         operator's namespace"
    } else {
        UNSEEN
    };
    Err(refuse(format!("drill {name} did not start: {why}")))
}

/// Until it has a verdict.
pub async fn follow(shop: &Shop, name: &str, number: u32, tell: impl Fn(&Moment)) -> Result<Run> {
    let (begun, mut told, mut limit) = (Instant::now(), Vec::new(), ENDS_WITHIN);
    while begun.elapsed() < limit {
        if let Ok(drill) = read(shop, name).await {
            let run = drill
                .as_ref()
                .and_then(|drill| runs(drill).iter().find(|run| run.number == number));
            let run = run.ok_or_else(|| refuse(format!("drill {name} was deleted, which reverts its fault")))?;
            limit = ends_within(run);
            let mut news = Vec::from_iter(run.timeline.iter().filter(|moment| !told.contains(*moment)));
            news.sort_by_key(|moment| moment.milliseconds);
            news.into_iter().for_each(&tell);
            told.clone_from(&run.timeline);
            if run.verdict.is_some() {
                return Ok(run.clone());
            }
        }
        tokio::time::sleep(LOOK_EVERY).await;
    }
    anyhow::bail!("run {number} of {name} has no verdict: check that the drill runner is running")
}
