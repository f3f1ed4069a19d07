//! `./shop soak --what alerts`: each alert fires by a real fault and is ended by its runbook's commands.
//! See docs/decisions/rehearsals.md.

mod evaluator;
mod list;
mod rehearse;
mod rules;
mod runbook;

use std::collections::BTreeMap;

use anyhow::{Context, Result, anyhow, ensure};

use super::{Round, RoundKind};
use crate::failure::{self, Failure};
use crate::place::Place;
use crate::screen::human;
use crate::tools::{self, list::VMALERT};
use crate::user;
use list::Rehearsal;
pub use list::names;
use rehearse::{Passed, Script};

/// By the digest of its script, each rehearsal that passed since the last complete run.
type Progress = BTreeMap<u64, Passed>;

/// Those that are named; without names, all that have not passed yet. Goes on after one that fails.
pub(super) fn table(round: &Round<'_>) -> Result<String> {
    let (place, named) = (round.place, round.names);
    prepare(round)?;
    let file = place.state().join("rehearsals.json");
    let mut progress: Progress = serde_json::from_slice(&std::fs::read(&file).unwrap_or_default()).unwrap_or_default();
    let is_wanted = |rehearsal: &&Rehearsal| named.is_empty() || named.iter().any(|name| name == rehearsal.alert);
    let mut failed = Vec::new();
    screen_line!();
    row(["alert", "fault", "fires", "resolves", "by the runbook's section"]);
    for rehearsal in list::ALL.iter().filter(is_wanted) {
        let script = Script::read(&place.checkout, rehearsal)?;
        let (alert, runbook) = (rehearsal.alert, &script.runbook);
        let earlier = progress.remove(&script.digest).filter(|_| named.is_empty());
        match earlier.map_or_else(|| rehearse(round, alert, &script), Ok) {
            Ok(passed) => {
                let by = format!("{}{}", runbook.heading, earlier.map_or("", |_| " (earlier run)"));
                row([
                    alert,
                    &runbook.fault,
                    &human(passed.fired),
                    &human(passed.resolved),
                    &by,
                ]);
                progress.insert(script.digest, passed);
            }
            Err(error) => {
                row([alert, &runbook.fault, "", "", "FAILED"]);
                failure::print(&error);
                failed.push(alert);
            }
        }
        user::write_private(&file, &serde_json::to_vec(&progress)?)?;
        round
            .wait_until_settled()
            .with_context(|| format!("the shop is not well after {alert}"))?;
    }
    ensure!(failed.is_empty(), "rehearsals failed: {}", failed.join(", "));
    if named.is_empty() {
        std::fs::remove_file(&file)?;
    }
    Ok("every alert fired and resolved".into())
}

fn row([alert, fault, fires, resolves, by]: [&str; 5]) {
    screen_line!(" {alert:<28} {fault:<31} {fires:>7} {resolves:>8}  {by}");
}

/// Three at once, as a check of `./shop test`.
pub fn check(place: &Place, seed: u64) -> Result<((), String)> {
    let round = &Round::new(place, seed, RoundKind::Alerts, &[], place.log("test-alerts"))?;
    prepare(round)?;
    let chosen = list::quick(seed);
    std::thread::scope(|scope| {
        let begin = |one: &'static Rehearsal| {
            scope.spawn(move || rehearse(round, one.alert, &Script::read(&place.checkout, one)?))
        };
        let running: Vec<_> = chosen.iter().copied().map(begin).collect();
        running
            .into_iter()
            .try_for_each(|one| one.join().map_err(|_| anyhow!("a rehearsal panicked"))?.map(drop))
    })?;
    let names: Vec<&str> = chosen.iter().map(|rehearsal| rehearsal.alert).collect();
    Ok(((), format!("seed {seed}: {} fired and resolved", names.join(", "))))
}

fn prepare(round: &Round<'_>) -> Result<()> {
    for tool in tools::missing(round.place, &[&VMALERT])? {
        tools::build(round.place, tool, &round.place.log("tools"))?;
    }
    round.wait_until_settled().context("the shop is not well to begin with")
}

/// With a log of its own.
fn rehearse(all: &Round<'_>, alert: &str, script: &Script) -> Result<Passed> {
    let round = Round::new(
        all.place,
        all.seed,
        all.what,
        &[],
        all.place.log(&format!("rehearsal-{alert}")),
    )?;
    let again = format!("./shop soak --alert {alert} repeats it");
    script
        .rehearse(&round)
        .map_err(|error| Failure::of(&error).way_out(again).log(&round.log).into())
}
