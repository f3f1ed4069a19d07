//! Runs of cargo, each with its own log. Lints and tests are compiled once, by clippy. Tests get a second chance, and the text
//! says so when it was needed.

use std::num::NonZero;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Result;

use super::outcome::{self, Outcome};
use super::wreck;
use crate::command;
use crate::failure::Failure;
use crate::images::program;
use crate::place::Place;
use crate::screen::Step;
use crate::tools::python;
use crate::workspace::Workspace;

/// All packages and targets, always: with fewer, cargo would resolve features differently and compile dependencies again.
const EVERYTHING: [&str; 4] = ["test", "--workspace", "--all-targets", "--locked"];
pub const PROMISES: [&str; 5] = ["test", "--workspace", "--locked", "--test", "promises"];

/// What hangs is ended: no run of tests takes as long, on the slowest machine seen.
const LIMIT: Duration = Duration::from_secs(45 * 60);

/// A log that starts anew.
fn fresh_log(place: &Place, name: &str) -> PathBuf {
    let log = place.log(name);
    let _ = std::fs::remove_file(&log);
    log
}

pub fn format(place: &Place) -> Result<((), String)> {
    let log = fresh_log(place, "test-format");
    let workspace = Workspace::of(&place.checkout, &place.cache)?;
    command::logged(workspace.cargo().args(["fmt", "--all", "--check"]), &log).map_err(|_| {
        Failure::new("the code is not formatted")
            .way_out("cargo fmt --all")
            .log(&log)
    })?;
    Ok(((), "cargo fmt has nothing to change".into()))
}

/// Lints and tests.
pub fn compile(place: &Place, step: &Step<'_>) -> Result<((), String)> {
    step.say("lints and tests");
    let log = fresh_log(place, "test-compile");
    let workspace = Workspace::of(&place.checkout, &place.cache)?;
    command::logged(&mut program::everything(&workspace), &log)
        .map_err(|_| Failure::new("it does not compile").log(&log))?;
    let warnings = outcome::warnings(&String::from_utf8_lossy(&std::fs::read(&log)?));
    if !warnings.is_empty() {
        let mut failure = Failure::new("clippy has something to say").log(&log);
        for line in warnings {
            failure = failure.detail(line);
        }
        return Err(failure.into());
    }
    Ok(((), "no warning".into()))
}

/// Unit, snapshot, property, story and datastore tests; the promises are skipped without a cluster.
pub fn unit(place: &Place, step: &Step<'_>) -> Result<((), String)> {
    step.say("running");
    // Twice what cargo would take: they mostly wait for their servers.
    let threads = 2 * std::thread::available_parallelism().map_or(1, NonZero::get);
    let envs = [stand_ins(place)?, ("RUST_TEST_THREADS", threads.to_string().into())];
    let args = [&EVERYTHING[..], &["--no-fail-fast"]].concat();
    let first = run(place, &args, &envs, &fresh_log(place, "test-unit"))?;
    let again = [&EVERYTHING[..], &["--no-fail-fast", "--", "--exact"]].concat();
    second_chance(place, step, first, &again, &envs[..1], "test-unit")
}

/// Installs them, and gives the variable by which the stories find them.
pub fn stand_ins(place: &Place) -> Result<(&'static str, PathBuf)> {
    let (pins, log) = (place.checkout.join("dev/stand-ins"), place.log("stand-ins"));
    Ok(("SHOP_STAND_INS", python::ensure(place, "stand-ins", &pins, &log)?))
}

/// More threads than promises: each waits for its stage, not for a thread.
const ALL_AT_ONCE: &str = "--test-threads=64";

/// Long or random: `./shop soak` has them.
pub const LONG: [&str; 26] = [
    "engines::long_",
    "moves::",
    "resizes::",
    "alerts_reach_their_receivers",
    "deleted_children_come_back",
    "idle_shop_is_quiet",
    "sixty_customers",
    "stories_under_failover",
    "rehearses_restores",
    "restore_point",
    "follows_its_load",
    "degradation_ladder",
    "policies_under_load",
    "edited_by_hand",
    "fenced_member",
    "hard_days",
    "hung_broker",
    "lost_broker_volume",
    "faults_leave_the_books_right",
    "rate_limit_is_exact",
    "redis_heals",
    "databases_that_cannot_start",
    "external_mode",
    "survives_operator_kill",
    "two_drains_in_a_row",
    "names_the_tier",
];

/// They make shops of their own, and need no demo shop.
const ON_TINY_SHOPS: [&str; 11] = [
    "engines::",
    "goes_back",
    "all_in_one",
    "changes_that_restart_and_remove_servers",
    "custom_service",
    "datastore_without_redundancy",
    "deletion",
    "interrupted_bootstrap",
    "leaves_others_alone",
    "refused_pods",
    "two_installations",
];
/// Of those. More are no accident, and each would wait for all of its time again.
const MOST_ACCIDENTS: usize = 2;

pub fn on_tiny_shops(place: &Place, step: &Step<'_>) -> Result<((), String)> {
    promises(place, step, &ON_TINY_SHOPS, "test-tiny-shops", |first| {
        if first.failed.len() <= MOST_ACCIDENTS {
            return Ok(());
        }
        Err(wreck::describe(place, told("failed", first)).into())
    })
}

pub fn on_the_demo_shop(place: &Place, step: &Step<'_>) -> Result<((), String)> {
    let others = ON_TINY_SHOPS.map(|name| ["--skip", name]).concat();
    promises(place, step, &others, "test-e2e", |first| {
        wreck::rule_out(place, told("the demo shop is broken after", first))
    })
}

fn told(what: &str, outcome: &Outcome) -> Failure {
    let failure = Failure::new(format!("{what}: {}", outcome::names(&outcome.failed)));
    outcome.words.iter().fold(failure, Failure::detail)
}

/// `before_second_try` fails when that would be of no use.
fn promises(
    place: &Place,
    step: &Step<'_>,
    filters: &[&str],
    log: &str,
    before_second_try: impl FnOnce(&Outcome) -> Result<()>,
) -> Result<((), String)> {
    step.say("running");
    let envs = [
        ("KUBECONFIG", place.kubeconfig()),
        ("SHOP_CHECKOUT", place.checkout.clone()),
    ];
    let all = [&PROMISES[..], &["--", "--include-ignored", ALL_AT_ONCE]].concat();
    let args = [&all, &LONG.map(|name| ["--skip", name]).concat(), filters].concat();
    let first = run(place, &args, &envs, &fresh_log(place, log))?;
    if !first.failed.is_empty() {
        before_second_try(&first)?;
    }
    second_chance(place, step, first, &[&all[..], &["--exact"]].concat(), &envs, log)
}

/// Those that failed run once more, alone.
fn second_chance(
    place: &Place,
    step: &Step<'_>,
    first: Outcome,
    args: &[&str],
    envs: &[(&str, PathBuf)],
    log: &str,
) -> Result<((), String)> {
    if first.broken {
        return Err(Failure::new("the tests do not run to their end")
            .log(place.log(log))
            .into());
    }
    if first.failed.is_empty() {
        return Ok(((), format!("{} passed", first.passed)));
    }
    step.say(&format!("a second try, alone: {}", outcome::names(&first.failed)));
    let log = fresh_log(place, &format!("{log}-again"));
    let failed = first.failed.iter().map(String::as_str);
    let args: Vec<&str> = args.iter().copied().chain(failed).collect();
    let second = run(place, &args, envs, &log)?;
    verdict(&first, &second, &log)
}

fn verdict(first: &Outcome, second: &Outcome, log: &Path) -> Result<((), String)> {
    if second.failed.is_empty() && !second.broken {
        let (passed, late) = (first.passed + second.passed, outcome::names(&first.failed));
        return Ok(((), format!("{passed} passed, these at the second try: {late}")));
    }
    let what = if second.failed.is_empty() {
        "the second try does not run to its end".to_owned()
    } else {
        format!("failed twice: {}", outcome::names(&second.failed))
    };
    let mut failure = Failure::new(what).log(log);
    for line in &second.words {
        failure = failure.detail(line);
    }
    let once: Vec<_> = first.failed.difference(&second.failed).map(String::as_str).collect();
    if !once.is_empty() {
        failure = failure.detail(format!("passed at the second try: {}", once.join(", ")));
    }
    Err(failure.into())
}

/// One run of `cargo test`; a failing test is an outcome, not an error.
pub fn run(place: &Place, args: &[&str], envs: &[(&str, PathBuf)], log: &Path) -> Result<Outcome> {
    run_within(LIMIT, place, args, envs, log)
}

pub fn run_within(
    limit: Duration,
    place: &Place,
    args: &[&str],
    envs: &[(&str, PathBuf)],
    log: &Path,
) -> Result<Outcome> {
    let workspace = Workspace::of(&place.checkout, &place.cache)?;
    let mut command = workspace.tested();
    // A backtrace of a failed assertion says nothing that its message does not.
    command.args(args).env("RUST_BACKTRACE", "0");
    command.envs(envs.iter().map(|(name, value)| (name, value)));
    let path = std::env::var_os("PATH").unwrap_or_default();
    let paths = std::iter::once(place.bin()).chain(std::env::split_paths(&path));
    command.env("PATH", std::env::join_paths(paths)?);
    let success = command::logged_within(&mut command, log, Some(limit)).is_ok();
    let text = String::from_utf8_lossy(&std::fs::read(log)?).into_owned();
    Ok(outcome::read(&text, success))
}
