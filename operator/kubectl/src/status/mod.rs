//! `kubectl shop status`: one screen that says whether customers can buy, why not, and what to do.

mod metrics;
pub mod print;
#[cfg(test)]
mod tests;

use crate::Answer;
use crate::check::{self, Check, Outcome};
use crate::cluster::{ask, within};
use crate::shop::{OPTIONAL, Operator, Shop};
use crate::terminal::{Format, Output, note, say};
use anyhow::Result;
use jiff::Timestamp;
use k8s_openapi::api::core::v1::Event;
use kube::ResourceExt;
use kube::api::ListParams;
use metrics::Metrics;
use serde::Serialize;
use shop_api::ShopDeploymentStatus;
use shop_api::condition::{DEGRADED, READY, REDUNDANT, REGION_REPLICATING, STALLED, VALID};
use std::io::IsTerminal;
use std::time::Duration;

const EVENTS: usize = 4;
const LOOK_EVERY: Duration = Duration::from_secs(2);
/// Moves to the first line and erases the rest.
const CLEAR: &str = "\x1b[H\x1b[J";

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
enum State {
    Ready,
    /// Customers can buy, and a check fails.
    Degraded,
    NotReady,
    Suspended,
    /// The standby region of a shop, whose databases are replicating.
    Standby,
    Unknown,
}

#[derive(Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Overview {
    name: String,
    namespace: String,
    state: State,
    since: Option<Timestamp>,
    /// The checks that fail or warn.
    problems: Vec<Check>,
    #[serde(flatten)]
    metrics: Metrics,
    events: Vec<Happening>,
    /// Those that are under way, wait or cannot run.
    drills: Vec<String>,
    /// What could not be looked at, and why.
    not_shown: Vec<String>,
    status: ShopDeploymentStatus,
}

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
struct Happening {
    time: Timestamp,
    reason: String,
    message: String,
}

pub async fn once(shop: &Shop, format: Format) -> Answer {
    let overview = look(shop).await;
    Answer {
        text: format.print(&overview, |screen| {
            print::overview(screen, shop, &overview, Timestamp::now())
        }),
        is_yes: matches!(overview.state, State::Ready | State::Degraded | State::Standby),
    }
}

/// Until nobody reads any more. An API server that is away does not end it.
pub async fn watch(shop: Shop, format: Format) -> Answer {
    let is_redrawn = format.output == Output::Text && std::io::stdout().is_terminal();
    let (mut found, mut before) = (shop.again().await, None);
    loop {
        let seen = match &found {
            Ok(shop) => Ok(look(shop).await),
            Err(error) => Err(format!("error: {error:#}")),
        };
        if is_redrawn || before.as_ref() != Some(&seen) {
            let text = seen.as_ref().map(|overview| {
                let shop = found.as_ref().unwrap_or(&shop);
                format.print(overview, |screen| {
                    print::overview(screen, shop, overview, Timestamp::now())
                })
            });
            let (clear, gap) = if is_redrawn { (CLEAR, "") } else { ("", "\n") };
            if !say(&format!("{clear}{}{gap}", text.as_deref().unwrap_or_default())) {
                return String::new().into();
            }
            text.err().into_iter().for_each(note);
        }
        before = Some(seen);
        tokio::time::sleep(LOOK_EVERY).await;
        found = shop.again().await;
    }
}

pub async fn look(shop: &Shop) -> Overview {
    let (operator, metrics, events, drills) = tokio::join!(
        shop.operator(OPTIONAL),
        metrics::read(shop),
        within(OPTIONAL, events(shop)),
        crate::drill::notices(shop)
    );
    let mut overview = overview(shop, &operator, metrics, events);
    match drills {
        Ok(drills) => overview.drills = drills,
        Err(error) => overview.not_shown.push(format!("drills: {error:#}")),
    }
    overview
}

fn overview(shop: &Shop, operator: &Operator, metrics: Result<Metrics>, events: Result<Vec<Happening>>) -> Overview {
    let mut problems = check::shop(shop, operator);
    problems.retain(|check| matches!(check.outcome, Outcome::Failed | Outcome::Warning));
    let (state, since) = state(shop, operator, &problems);
    let mut not_shown = Vec::new();
    if let Operator::Unknown(why) = operator {
        not_shown.push(format!("whether the operator is running: {why}"));
    }
    not_shown.extend(
        metrics
            .as_ref()
            .err()
            .map(|error| format!("traffic and alerts: {error:#}")),
    );
    not_shown.extend(events.as_ref().err().map(|error| format!("events: {error:#}")));
    Overview {
        name: shop.name.clone(),
        namespace: shop.cluster.namespace.clone(),
        state,
        since,
        problems,
        metrics: metrics.unwrap_or_default(),
        events: events.unwrap_or_default(),
        drills: Vec::new(),
        not_shown,
        status: shop.status.clone(),
    }
}

fn state(shop: &Shop, operator: &Operator, problems: &[Check]) -> (State, Option<Timestamp>) {
    let condition = |kind| shop.status.condition(kind);
    let since = |kind| condition(kind)?.last_transition_time.parse().ok();
    let has_failed = |name| {
        problems
            .iter()
            .any(|it| it.name == name && it.outcome == Outcome::Failed)
    };
    let kinds = [
        ("spec", VALID),
        ("parts", DEGRADED),
        ("changes", STALLED),
        ("redundant", REDUNDANT),
    ];
    // With a single instance of anything, `Redundant` has been false since long before a standby was lost.
    let lost_standby =
        has_failed("parts") && condition(REDUNDANT).is_some_and(|it| it.reason == "NoSynchronousReplica");
    let failed = kinds
        .into_iter()
        .filter(|(name, kind)| has_failed(*name) && !(*kind == REDUNDANT && lost_standby));
    match condition(READY).map(|ready| ready.status.as_str()) {
        _ if matches!(operator, Operator::Away(_)) => (State::Unknown, None),
        Some("False") if shop.is_suspended() => (State::Suspended, since(READY)),
        Some("False") if shop.is_standby() && condition(REGION_REPLICATING).is_some_and(|it| it.status == "True") => {
            (State::Standby, since(READY))
        }
        Some("False") => (State::NotReady, since(READY)),
        Some("True") => match failed.map(|(_, kind)| since(kind)).min() {
            Some(since) => (State::Degraded, since),
            None => (State::Ready, since(READY)),
        },
        _ => (State::Unknown, since(READY)),
    }
}

/// The latest ones.
async fn events(shop: &Shop) -> Result<Vec<Happening>> {
    let of_shop =
        ListParams::default().fields(&format!("involvedObject.uid={}", shop.object.uid().unwrap_or_default()));
    let listed = ask("list events", shop.cluster.api::<Event>().list(&of_shop)).await?;
    let happening = |event: Event| {
        let time = event.event_time.as_ref().map(|time| time.0);
        Some(Happening {
            time: time.or(event.creation_timestamp().map(|time| time.0))?,
            reason: event.reason?,
            message: event.message?,
        })
    };
    let mut all = Vec::from_iter(listed.into_iter().filter_map(happening));
    all.sort();
    Ok(all.split_off(all.len().saturating_sub(EVENTS)))
}
