//! `./shop test`: which checks run, in which order, and what a failing one leaves worth running.

use std::thread::JoinHandle;

use anyhow::Result;

use super::soak::{self, RoundKind};
use super::{cargo, charts, dashboards, wreck};
use crate::failure::Failure;
use crate::owner;
use crate::place::Place;
use crate::screen::{self, AlreadyPrinted, Screen};
use crate::verbs::dashboards::Target;
use crate::verbs::{browser, down, fuzz, up};

#[derive(clap::Args, Debug)]
pub struct Test {
    /// Only what needs no cluster
    #[arg(long)]
    pub fast: bool,
    /// Stop another checkout's cluster first (does so by itself when CI=true)
    #[arg(long)]
    pub take_over: bool,
}

/// What became of one step.
type Verdict = (&'static str, bool);

/// `ci`: nobody is watching, so another checkout's cluster is stopped and ours is not kept.
pub fn run(place: &Place, flags: &Test, ci: bool) -> Result<()> {
    let screen = Screen::new(if flags.fast { 6 } else { 18 });
    let mut verdicts: Vec<Verdict> = vec![
        ("format", screen.step("format", |_| cargo::format(place)).is_ok()),
        (
            "compile",
            screen.step("compile", |step| cargo::compile(place, step)).is_ok(),
        ),
    ];
    // Tests mostly wait for their servers.
    let preparing = (!flags.fast).then(|| up::prepare(place));
    verdicts.push(("tests", screen.step("tests", |step| cargo::unit(place, step)).is_ok()));
    let charts = screen.step("charts", |step| {
        step.say("the tools of the cluster are being built");
        // Whatever went wrong goes wrong again where it is needed, and is told there.
        let _ = preparing.map(JoinHandle::join);
        charts::check(place, step)
    });
    verdicts.push(("charts", charts.is_ok()));
    let linted = screen.step("dashboards", |step| dashboards::source(place, step));
    verdicts.push(("dashboards", linted.is_ok()));
    let typed = screen.step("storefront", |step| browser::source(place, &|text| step.say(text)));
    verdicts.push(("storefront", typed.is_ok()));
    if !flags.fast {
        verdicts.extend(on_the_cluster(place, &screen, flags.take_over || ci, ci)?);
    }
    summary(&verdicts, &screen)
}

/// The promises need a cluster with a shop; without one they are not tried.
fn on_the_cluster(place: &Place, screen: &Screen<'_>, take_over: bool, ci: bool) -> Result<Vec<Verdict>> {
    let _lock = owner::lock(place, take_over)?;
    owner::make_room(place, take_over)?;
    let log = place.log("test-up");
    let _ = std::fs::remove_file(&log);
    let fails = |_| Failure::new("./shop up fails").log(&log);
    let platform = screen.step("cluster", |step| {
        let flags = up::Up {
            nodes: None,
            // What the promises are written for.
            size: Some(up::Size::Small),
            engines: Some(up::Switch::Off),
            ipv6: false,
            context: None,
            registry: None,
            take_over,
            debug: false,
        };
        let platform = up::embedded(place, &flags, &Screen::within(4, step, log.clone())).map_err(fails)?;
        Ok((platform, "the operator runs".into()))
    });
    let mut verdicts = vec![("cluster", platform.is_ok())];
    let mut has_shop = false;
    if let Ok(platform) = platform {
        // First: the demo shop at rest takes most of two slow cores, and beside it every start takes several times as long.
        let kept = screen.step("tiny shops", |step| cargo::on_tiny_shops(place, step));
        verdicts.push(("tiny shops", kept.is_ok()));
        let opened = screen.step("demo shop", |step| {
            platform
                .open_shop(place, &Screen::within(2, step, log.clone()))
                .map_err(fails)?;
            Ok(((), "it is Ready and took an order".into()))
        });
        has_shop = opened.is_ok();
        verdicts.push(("demo shop", has_shop));
    }
    if has_shop {
        let bought = screen.step("browser", |_| browser::check(place));
        verdicts.push(("browser", bought.is_ok()));
        let closed = screen.step("isolation", |step| soak::check(place, step, RoundKind::Isolation, &[]));
        verdicts.push(("isolation", closed.is_ok()));
        let kept = screen.step("promises", |step| cargo::on_the_demo_shop(place, step));
        verdicts.push(("promises", kept.is_ok()));
        has_shop = kept.is_ok() || wreck::is_settled(place);
    }
    if has_shop {
        let drills = &soak::drills::IN_EVERY_TEST;
        let drilled = screen.step("drills", |step| soak::check(place, step, RoundKind::Drills, drills));
        verdicts.push(("drills", drilled.is_ok()));
        verdicts.extend(beside_rehearsals(place, screen));
        let fault = &[soak::failover::IN_EVERY_TEST];
        let fenced = screen.step("failover", |step| soak::check(place, step, RoundKind::Failover, fault));
        verdicts.push(("failover", fenced.is_ok()));
        let back = screen.step("power cut", |step| soak::check(place, step, RoundKind::Power, &[]));
        verdicts.push(("power cut", back.is_ok()));
    }
    if ci {
        down::stop(place)?;
    }
    Ok(verdicts)
}

/// Rehearsals mostly wait for the next scrape, so they run while other checks work.
fn beside_rehearsals(place: &Place, screen: &Screen<'_>) -> [Verdict; 3] {
    std::thread::scope(|scope| {
        let rehearsals = scope.spawn(|| soak::alerts::check(place, u64::from(std::process::id())));
        let fuzzed = screen.step("fuzz", |step| fuzz::check(place, step));
        let drawn = screen.step("panels", |step| dashboards::pages(place, step, &Target::demo(), None));
        let rehearsed = screen.step("alerts", |step| {
            step.say("three faults, each ended by its runbook");
            let rehearsed = rehearsals
                .join()
                .map_err(|_| anyhow::anyhow!("the rehearsals panicked"))?;
            rehearsed.map_err(|error| wreck::explain(place, &error))
        });
        [
            ("fuzz", fuzzed.is_ok()),
            ("panels", drawn.is_ok()),
            ("alerts", rehearsed.is_ok()),
        ]
    })
}

fn summary(verdicts: &[Verdict], screen: &Screen<'_>) -> Result<()> {
    let failed: Vec<&str> = verdicts
        .iter()
        .filter(|(_, passed)| !passed)
        .map(|(name, _)| *name)
        .collect();
    let time = screen::human(screen.elapsed());
    if failed.is_empty() {
        screen_line!("\nall {} passed ({time})", verdicts.len());
        return Ok(());
    }
    screen_line!(
        "\n{} of {} failed: {} ({time})",
        failed.len(),
        verdicts.len(),
        failed.join(", ")
    );
    Err(anyhow::anyhow!("checks failed").context(AlreadyPrinted))
}
