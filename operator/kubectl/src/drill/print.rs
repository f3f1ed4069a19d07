//! Drills and their runs as text.

use super::wait::waits_because;
use super::{is_recent, runs};
use crate::Answer;
use crate::cluster::refuse;
use crate::status::print::age;
use crate::terminal::{Format, Screen};
use anyhow::Result;
use console::Color;
use jiff::Timestamp;
use kube::ResourceExt;
use shop_api::drill::{Action, FailoverDrill, Moment, Run, Verdict};

pub fn list(screen: &mut Screen, drills: &[FailoverDrill]) {
    if drills.is_empty() {
        return screen.entry("none", "create one with kubectl shop drill run podKill");
    }
    let row = |drill: &FailoverDrill| {
        let (target, status) = (&drill.spec.target, drill.status.clone().unwrap_or_default());
        let shard = target.shard.map(|shard| format!("-{shard}")).unwrap_or_default();
        let next = if drill.spec.suspend && drill.spec.schedule.is_some() {
            "suspended"
        } else {
            "-"
        };
        [
            drill.name_any(),
            match target.action {
                Action::Restore => target.action.to_string(),
                action => format!("{action} of {}{shard}", target.component),
            },
            status.next_run_at.unwrap_or_else(|| next.into()),
            status.runs.first().map_or_else(|| "-".into(), ago),
            status.state,
            status.message,
        ]
    };
    screen.table(
        ["name", "fault", "next", "last", "state", "message"],
        &Vec::from_iter(drills.iter().map(row)),
    );
}

fn ago(run: &Run) -> String {
    run.started_at
        .parse()
        .map_or(String::new(), |at| format!("{} ago", age(at, Timestamp::now())))
}

pub fn show(drill: &FailoverDrill, number: Option<u32>, format: Format) -> Result<Answer> {
    let (name, all) = (drill.name_any(), runs(drill));
    let run = all.iter().find(|run| number.is_none_or(|number| run.number == number));
    let run = run.ok_or_else(|| match (number, &drill.status) {
        (None, Some(status)) => refuse(format!("drill {name}: {}", status.message)),
        _ => refuse(format!("drill {name} has no record of this run")),
    })?;
    let text = format.print(run, |screen| among_others(screen, drill, run));
    Ok(Answer {
        text,
        is_yes: run.verdict.map_or(is_recent(run), |verdict| verdict == Verdict::Passed),
    })
}

pub fn among_others(screen: &mut Screen, drill: &FailoverDrill, run: &Run) {
    let name = drill.name_any();
    if let Some(why) = waits_because(drill) {
        screen.entry("next run", &format!("is due, but is waiting: {why}"));
    }
    screen.entry(
        &format!("run {}", run.number),
        &format!("of {name}, at {}", run.started_at),
    );
    run.timeline.iter().for_each(|moment| timeline(screen, moment));
    result(screen, run);
    for other in runs(drill).iter().filter(|other| other.number != run.number) {
        screen.entry(
            &format!("run {}", other.number),
            &format!("{}, {}: {}", ago(other), verdict(other).1, other.message),
        );
    }
    let last = drill.status.as_ref().and_then(|status| status.last_result());
    if let Some(Run { number, .. }) = last.filter(|last| last.number < run.number) {
        screen.entry("last result", &format!("kubectl shop drill show {name} --run {number}"));
    }
}

pub fn timeline(screen: &mut Screen, Moment { milliseconds, text }: &Moment) {
    let tenths = milliseconds / 100;
    screen.entry(
        &format!("{:02}:{:02}.{}", tenths / 600, tenths / 10 % 60, tenths % 10),
        text,
    );
}

pub fn verdict(run: &Run) -> (Color, String) {
    let colour = match run.verdict {
        Some(Verdict::Passed) => Color::Green,
        Some(Verdict::Failed | Verdict::Error) => Color::Red,
        Some(Verdict::Refused | Verdict::Aborted) | None => Color::Yellow,
    };
    (
        colour,
        run.verdict.map_or("Running".into(), |verdict| format!("{verdict:?}")),
    )
}

pub fn result(screen: &mut Screen, run: &Run) {
    let (colour, verdict) = verdict(run);
    screen.coloured(Some(colour), &verdict.to_uppercase(), &run.message);
    if let Some(measured) = &run.measured {
        let books = measured.books.map_or("not audited".into(), |books| {
            format!(
                "{} lost, {} duplicated, {} unpaid",
                books.lost_orders, books.doubled_orders, books.unpaid_orders
            )
        });
        let (acknowledged, failed) = (measured.acknowledged_orders, measured.failed_checkouts);
        screen.entry(
            "orders",
            &format!("{acknowledged} acknowledged, {books}; {failed} checkouts failed on the first attempt"),
        );
        if let Some(writes) = measured.writes_of_second_primary {
            screen.entry("primaries", &format!("{writes} writes accepted by a second primary"));
        }
    }
    if let Some(report) = &run.report {
        screen.entry("report", &format!("configmap/{report}"));
    }
}
