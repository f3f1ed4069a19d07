//! The overview as text. Pure.

use super::{Overview, State};
use crate::check::Outcome;
use crate::shop::Shop;
use crate::terminal::Screen;
use console::Color;
use jiff::Timestamp;
use shop_api::condition::{PROGRAMMED, RECONCILING, RECOVERABLE};
use shop_api::status::{ComponentState, ComponentStatus, ShopDeploymentStatus};
use shop_plan::component::external::EXTERNAL;
use std::collections::BTreeMap;

pub fn overview(screen: &mut Screen, shop: &Shop, overview: &Overview, now: Timestamp) {
    let Overview {
        name,
        namespace,
        status,
        ..
    } = overview;
    let (colour, state) = match overview.state {
        State::Ready => (Color::Green, "READY"),
        State::Degraded => (Color::Yellow, "DEGRADED"),
        State::NotReady => (Color::Red, "NOT READY"),
        State::Suspended => (Color::Blue, "SUSPENDED"),
        State::Standby => (Color::Blue, "STANDBY"),
        State::Unknown => (Color::Red, "UNKNOWN"),
    };
    let since = overview
        .since
        .map(|since| format!(", since {since:.0} ({})", age(since, now)));
    screen.coloured(
        Some(colour),
        state,
        &format!("{namespace}/{name}{}", since.unwrap_or_default()),
    );
    list(screen, Some(Color::Yellow), "drill", overview.drills.iter().cloned());
    if let Some(traffic) = &overview.metrics.traffic {
        let (requests, errors) = (traffic.requests_per_second, traffic.errors_per_second);
        let percent = if requests > 0.0 { 100.0 * errors / requests } else { 0.0 };
        let slowest = traffic
            .checkout_p99_seconds
            .map(|seconds| format!(", checkout p99 {:.0} ms", 1000.0 * seconds));
        let slowest = slowest.unwrap_or_default();
        screen.entry(
            "traffic",
            &format!("{requests:.1} req/s, {percent:.2} % failed{slowest} (last 5m)"),
        );
    }
    list(screen, None, "rate limit", rate_limit(shop).map(str::to_owned));
    components(screen, &status.components);
    list(
        screen,
        Some(Color::Yellow),
        "last minute",
        status.degradations.iter().cloned(),
    );
    capacity(screen, status);
    if !status.error_budget_left.is_empty() {
        let each = status
            .error_budget_left
            .iter()
            .map(|(name, left)| format!("{name} {left} left"));
        screen.entry("error budget", &Vec::from_iter(each).join(", "));
    }
    let recoverable = status.condition(RECOVERABLE).filter(|it| it.status != "False");
    list(screen, None, "backups", recoverable.map(|it| it.message.clone()));
    let restored = status.restored_at.as_ref().and_then(|it| it.parse().ok());
    let restored = restored.filter(|it| now.duration_since(*it).as_hours() < 72).map(|it| {
        format!(
            "{} ago; payments may require manual action: {}",
            age(it, now),
            shop.runbook("ShopReconciliationViolation")
        )
    });
    list(screen, Some(Color::Yellow), "restored", restored);
    let results = status.drills.iter().filter_map(|drill| {
        let run = drill.last_run.as_ref()?;
        let (verdict, age) = (run.verdict?, age(run.started_at.parse().ok()?, now));
        Some(format!("{} {verdict:?} {age} ago: {}", drill.name, run.message))
    });
    list(screen, None, "drills", results);
    if !status.version.is_empty() {
        let upgrade = status.upgrading_to.as_ref().map(|to| format!(", upgrading to {to}"));
        screen.entry("release", &format!("{}{}", status.version, upgrade.unwrap_or_default()));
    }
    let under_way = status
        .condition(RECONCILING)
        .filter(|it| it.status == "True" || it.reason == "UpgradePending");
    list(screen, None, "in progress", under_way.map(|it| it.message.clone()));
    let events = overview.events.iter();
    list(
        screen,
        None,
        "events",
        events.map(|it| format!("{} ago: {}", age(it.time, now), it.message)),
    );
    list(screen, None, "not shown", overview.not_shown.iter().cloned());
    problems(screen, shop, overview);
}

/// Shadow mode is easily forgotten after an incident.
fn rate_limit(shop: &Shop) -> Option<&'static str> {
    let limit = shop.spec()["policies"].get("rateLimit")?;
    let programmed = shop.status.condition(PROGRAMMED);
    let is_in_force = shop.is_observed() && programmed.is_some_and(|it| it.status == "True");
    Some(match limit["shadowMode"].as_bool() {
        _ if !is_in_force => "not confirmed to be active as configured: see the condition Programmed",
        Some(true) => "in shadow mode: nothing is refused",
        _ => "enforced",
    })
}

fn capacity(screen: &mut Screen, status: &ShopDeploymentStatus) {
    let mut by_message = BTreeMap::<&str, Vec<&str>>::new();
    for part in status.autoscaling.iter().filter(|it| !it.message.is_empty()) {
        by_message.entry(&part.message).or_default().push(&part.name);
    }
    let told = |(message, parts): (&str, Vec<&str>)| match parts.len() {
        ..=3 => format!("{}: {message}", parts.join(", ")),
        many => format!("{many} parts: {message}"),
    };
    list(screen, None, "autoscaling", by_message.into_iter().map(told));
    list(screen, None, "cost", status.capacity.as_ref().map(|it| it.cost.clone()));
}

/// A line for each kind, such as all services.
fn components(screen: &mut Screen, components: &[ComponentStatus]) {
    let (external, own): (Vec<_>, Vec<_>) = components.iter().partition(|it| it.message.starts_with(EXTERNAL));
    let with_message = |it: &ComponentStatus| format!("{}: {}", it.name, it.message.trim_start_matches(EXTERNAL));
    list(screen, None, "external", external.into_iter().map(with_message));
    let mut kinds = BTreeMap::<&str, Vec<(&str, &ComponentStatus)>>::new();
    for component in components {
        let (kind, name) = component.name.split_once('/').unwrap_or((&component.name, ""));
        let kind = match kind {
            "service" => "services",
            "observability" => "telemetry",
            kind => kind,
        };
        kinds.entry(kind).or_default().push((name, component));
    }
    for (kind, mut all) in kinds {
        let is_well = |it: &ComponentStatus| matches!(it.state, ComponentState::Ready | ComponentState::Suspended);
        // What has no pods is worth a word only when something is wrong with it.
        all.retain(|(_, it)| it.wanted > 0 || it.ready > 0 || !is_well(it));
        let each = all.iter().map(|(name, it)| {
            let state = if is_well(it) {
                String::new()
            } else {
                format!("{:?}", it.state).to_uppercase()
            };
            match (it.ready, it.wanted) {
                (0, 0) => format!("{name} {state}"),
                (ready, wanted) => format!("{name} {ready}/{wanted} {state}"),
            }
            .trim()
            .to_owned()
        });
        let colour = (!all.iter().all(|(_, it)| is_well(it))).then_some(Color::Yellow);
        list(screen, colour, kind, Some(Vec::from_iter(each).join(", ")));
    }
    // The conditions carry the messages of the components that are not ready.
    let has_caveat = |it: &&ComponentStatus| it.state == ComponentState::Ready && !it.message.is_empty();
    list(
        screen,
        None,
        "caveat",
        own.into_iter().filter(has_caveat).map(with_message),
    );
}

/// Last, where the eye is when the screen has scrolled.
fn problems(screen: &mut Screen, shop: &Shop, overview: &Overview) {
    let with = |outcome| overview.problems.iter().filter(move |check| check.outcome == outcome);
    let alerts = &overview.metrics.alerts;
    list(
        screen,
        None,
        "note",
        with(Outcome::Warning).map(|it| format!("{}: {}", it.name, it.message)),
    );
    let firing = Vec::from_iter(alerts.iter().map(|(name, severity)| format!("{name} ({severity})")));
    list(screen, Some(Color::Red), "alerts", Some(firing.join(", ")));
    list(
        screen,
        Some(Color::Red),
        "why",
        with(Outcome::Failed).map(|it| it.message.clone()),
    );
    let hints = with(Outcome::Failed).map(|it| it.hint.clone());
    list(
        screen,
        None,
        "do",
        hints.chain(alerts.keys().map(|name| shop.runbook(name))),
    );
}

/// Each text once, and the label before the first.
fn list(screen: &mut Screen, colour: Option<Color>, label: &str, texts: impl IntoIterator<Item = String>) {
    let mut told = Vec::new();
    for text in texts {
        if !text.is_empty() && !told.contains(&text) {
            screen.coloured(colour, if told.is_empty() { label } else { "" }, &text);
            told.push(text);
        }
    }
}

pub fn age(since: Timestamp, now: Timestamp) -> String {
    match now.duration_since(since).as_secs().max(0) {
        seconds @ ..120 => format!("{seconds}s"),
        seconds @ ..7200 => format!("{}m", seconds / 60),
        seconds @ ..172_800 => format!("{}h", seconds / 3600),
        seconds => format!("{}d", seconds / 86_400),
    }
}
