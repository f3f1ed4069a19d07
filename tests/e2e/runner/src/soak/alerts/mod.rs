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
use list::Rehearsal;
pub use list::names;
use rehearse::{Passed, Script};
use shop_dev::failure::{self, Failure};
use shop_dev::place::Place;
use shop_dev::screen::human;
use shop_dev::tools::list::VMALERT;
use shop_dev::tools::{self};
use shop_dev::user;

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
    for group in list::GROUPS {
        let mut due = Vec::new();
        for rehearsal in group.iter().filter(is_wanted) {
            if named.is_empty()
                && list::OF_ENGINES.contains(&rehearsal.alert)
                && !shop_dev::shop::demo::has_engines(&round.kube)?
            {
                row([rehearsal.alert, "", "", "", "left out: it needs ./shop up --engines on"]);
                continue;
            }
            let script = Script::read(&place.checkout, rehearsal)?;
            match progress.get(&script.digest).filter(|_| named.is_empty()) {
                Some(earlier) => passed_row(&script, earlier, " (earlier run)"),
                None => due.push(script),
            }
        }
        for (script, outcome) in due.iter().zip(at_once(round, &due)?) {
            match outcome {
                Ok(passed) => {
                    passed_row(script, &passed, "");
                    progress.insert(script.digest, passed);
                }
                Err(error) => {
                    row([script.alert(), &script.runbook.fault, "", "", "FAILED"]);
                    failure::print(&error);
                    progress.remove(&script.digest);
                    failed.push(script.alert());
                }
            }
        }
        user::write_private(&file, &serde_json::to_vec(&progress)?)?;
    }
    ensure!(failed.is_empty(), "rehearsals failed: {}", failed.join(", "));
    if named.is_empty() {
        std::fs::remove_file(&file)?;
    }
    Ok("every alert fired and resolved".into())
}

fn passed_row(script: &Script, passed: &Passed, remark: &str) {
    let by = format!("{}{remark}", script.runbook.heading);
    let (fired, resolved) = (human(passed.fired), human(passed.resolved));
    row([script.alert(), &script.runbook.fault, &fired, &resolved, &by]);
}

fn row([alert, fault, fires, resolves, by]: [&str; 5]) {
    screen_line!(" {alert:<28} {fault:<34} {fires:>7} {resolves:>8}  {by}");
}

/// Three at once, as a check of `./shop test`.
pub fn check(place: &Place, seed: u64) -> Result<((), String)> {
    let round = &Round::new(place, seed, RoundKind::Alerts, &[], place.log("test-alerts"))?;
    prepare(round)?;
    let read = |rehearsal| Script::read(&place.checkout, rehearsal);
    let chosen = list::quick(seed).into_iter().map(read).collect::<Result<Vec<_>>>()?;
    for outcome in at_once(round, &chosen)? {
        outcome?;
    }
    let names: Vec<&str> = chosen.iter().map(Script::alert).collect();
    Ok(((), format!("seed {seed}: {} fired and resolved", names.join(", "))))
}

fn prepare(round: &Round<'_>) -> Result<()> {
    tools::ensure(round.place, &[&VMALERT], &round.place.log("tools"), &|_| ())?;
    Ok(())
}

fn at_once(round: &Round<'_>, scripts: &[Script]) -> Result<Vec<Result<Passed>>> {
    if let Some(first) = scripts.first() {
        let settled = round.wait_until_settled();
        settled.with_context(|| format!("the shop is not well before {}", first.alert()))?;
    }
    std::thread::scope(|scope| {
        let begin = |script| scope.spawn(move || rehearse(round, script));
        let running: Vec<_> = scripts.iter().map(begin).collect();
        running
            .into_iter()
            .map(|one| one.join().map_err(|_| anyhow!("a rehearsal panicked")))
            .collect()
    })
}

/// With a log of its own.
fn rehearse(all: &Round<'_>, script: &Script) -> Result<Passed> {
    let alert = script.alert();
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
