//! `./shop test`: which steps run, in which order, and which are still worth running after a failure.

use anyhow::Result;
use clap::builder::PossibleValuesParser;

use super::soak::{self, RoundKind};
use super::tally::Tally;
use super::{cargo, charts, lint, release, wreck};
use crate::commands::{browser, fuzz};
use shop_dev::choice::{self, Choice};
use shop_dev::dashboards;
use shop_dev::failure::Failure;
use shop_dev::owner;
use shop_dev::place::{Build, Place};
use shop_dev::screen::{self, AlreadyPrinted, Screen, Step};
use shop_dev::tools::kubernetes::Kubernetes;
use shop_dev::verbs::dashboards::Target;
use shop_dev::verbs::up::embedded::Platform;
use shop_dev::verbs::{down, up};

const WITHOUT_CLUSTER: [&str; 8] = [
    "format",
    "compile",
    "lint",
    "tests",
    "api-server",
    "charts",
    "dashboards",
    "storefront",
];
const ON_CLUSTER: [&str; 13] = [
    "cluster",
    "release",
    "tiny-shops",
    "demo-shop",
    "browser",
    "isolation",
    "end-to-end",
    "drills",
    "fuzz",
    "panels",
    "alerts",
    "failover",
    "power-cut",
];

#[derive(clap::Args, Debug)]
pub struct Test {
    /// Run only the steps that need no cluster
    #[arg(long)]
    pub fast: bool,
    /// Run only this step and those it depends on; may be repeated
    #[arg(long = "step", value_name = "STEP", conflicts_with = "fast")]
    #[arg(value_parser = PossibleValuesParser::new([&WITHOUT_CLUSTER[..], &ON_CLUSTER].concat()))]
    pub steps: Vec<String>,
    /// Kubernetes version of the API server and the embedded cluster [default: the current version; initially 1.34 on x86-64]
    #[arg(long, value_enum)]
    pub kubernetes: Option<Kubernetes>,
    /// Stop another checkout's cluster first (automatic when CI=true)
    #[arg(long)]
    pub take_over: bool,
}

struct Run<'a> {
    place: &'a Place,
    chosen: Vec<&'static str>,
    screen: Screen<'a>,
    tally: Tally,
}

/// `ci`: nobody is watching, so another checkout's cluster is stopped and ours is not kept.
pub fn run(place: &Place, flags: &Test, ci: bool) -> Result<()> {
    let place = &Place {
        build: Build::Quick,
        ..place.clone()
    };
    let chosen = choose(flags.fast, &flags.steps);
    let run = Run {
        place,
        screen: Screen::new(chosen.len()),
        chosen,
        tally: Tally::default(),
    };
    if run.without_cluster(flags.kubernetes) && run.chosen.contains(&"cluster") {
        let take_over = flags.take_over || ci;
        let _lock = owner::lock(place, take_over)?;
        owner::make_room(place, take_over)?;
        run.on_cluster(flags.kubernetes);
        if ci {
            down::stop(place)?;
        }
    }
    run.summary()
}

/// The named steps and those they depend on, in the order of a whole run.
fn choose(is_fast: bool, named: &[String]) -> Vec<&'static str> {
    let is_named = |step: &&str| named.iter().any(|name| name == step);
    let is_needed = |step: &&str| match *step {
        "compile" => ["tests", "api-server", "tiny-shops", "end-to-end"].iter().any(is_named),
        "cluster" => ON_CLUSTER.iter().any(is_named),
        "demo-shop" => ON_CLUSTER[4..].iter().any(is_named),
        _ => false,
    };
    let all = WITHOUT_CLUSTER
        .into_iter()
        .chain(ON_CLUSTER.into_iter().filter(|_| !is_fast));
    all.filter(|step| named.is_empty() || is_named(step) || is_needed(step))
        .collect()
}

impl Run<'_> {
    /// Returns nothing if the step failed or was not chosen.
    fn step<T>(&self, name: &'static str, work: impl FnOnce(&Step<'_>) -> Result<(T, String)>) -> Option<T> {
        if !self.chosen.contains(&name) {
            return None;
        }
        let result = self.screen.step(name, work);
        self.tally.end_step(name, result.is_ok());
        result.ok()
    }

    fn has_failed(&self, name: &str) -> bool {
        self.tally.failed_steps().contains(&name)
    }

    /// Returns false if the workspace does not compile cleanly, which ends the run.
    fn without_cluster(&self, kubernetes: Option<Kubernetes>) -> bool {
        let place = self.place;
        self.step("format", |_| cargo::format(place));
        self.step("compile", |step| cargo::compile(place, step));
        if self.has_failed("compile") {
            return false;
        }
        self.step("lint", |step| lint::check(place, step));
        self.step("tests", |step| cargo::unit(place, step, &self.tally));
        let kubernetes = kubernetes.unwrap_or_else(|| choice::kubernetes(place));
        self.step("api-server", |step| {
            cargo::on_an_api_server(place, kubernetes, step, &self.tally)
        });
        self.step("charts", |step| charts::check(place, step));
        self.step("dashboards", |step| dashboards::source(place, step));
        self.step("storefront", |step| browser::source(place, &|text| step.say(text)));
        true
    }

    fn on_cluster(&self, kubernetes: Option<Kubernetes>) {
        let (place, log) = (self.place, self.place.log("test-up"));
        let _ = std::fs::remove_file(&log);
        let fails = |_| Failure::new("./shop up failed").log(&log);
        let platform = self.step("cluster", |step| {
            // The demo shop that the end-to-end tests are written for.
            let flags = up::Up {
                regions: Some(1),
                size: Some(up::Size::Small),
                engines: Some(up::Switch::Off),
                backups: Some(up::Switch::Off),
                kubernetes,
                debug: true,
                ..up::Up::default()
            };
            let choice = Choice {
                is_minimal: false,
                ..Choice::make(place, &flags)?
            };
            let platform = Platform::start(place, choice, &[], &Screen::within(4, step, log.clone())).map_err(fails)?;
            Ok((
                platform,
                format!("the operator runs on Kubernetes {}", choice.kubernetes.name()),
            ))
        });
        let Some(platform) = platform else { return };
        self.step("release", |step| release::check(place, step));
        // First: the demo shop at rest takes most of two slow cores, and beside it every start takes several times as long.
        self.step("tiny-shops", |step| cargo::on_tiny_shops(place, step, &self.tally));
        let opened = self.step("demo-shop", |step| {
            platform
                .open_shop(place, &Screen::within(2, step, log.clone()))
                .map_err(fails)?;
            // A shop is Ready before its standbys and Redis replicas have started, and they take the CPUs until then.
            step.say("waiting for the shop to stabilize");
            wreck::wait_until_settled(place).map_err(|error| wreck::explain(place, &error))?;
            Ok(((), "the shop is stable and confirmed an order".into()))
        });
        if opened.is_some() {
            self.on_demo_shop();
        }
    }

    fn on_demo_shop(&self) {
        let place = self.place;
        self.step("browser", |_| browser::check(place));
        self.step("isolation", |step| soak::check(place, step, RoundKind::Isolation, &[]));
        self.step("end-to-end", |step| cargo::on_the_demo_shop(place, step, &self.tally));
        if self.has_failed("end-to-end") && wreck::wait_until_settled(place).is_err() {
            screen_line!("The demo shop did not recover, so the remaining steps are skipped.");
            return;
        }
        let drills = &soak::drills::IN_EVERY_TEST;
        self.step("drills", |step| soak::check(place, step, RoundKind::Drills, drills));
        // Nothing runs beside the fuzzer, because it reports a single response of an overloaded shop as a finding.
        self.step("fuzz", |step| fuzz::check(place, step));
        self.beside_alert_tests();
        let fault = &[soak::failover::IN_EVERY_TEST];
        self.step("failover", |step| soak::check(place, step, RoundKind::Failover, fault));
        self.step("power-cut", |step| soak::check(place, step, RoundKind::Power, &[]));
    }

    /// Alert tests mostly wait for the next scrape, so they run while the panels are checked.
    fn beside_alert_tests(&self) {
        let place = self.place;
        std::thread::scope(|scope| {
            let fire = || soak::alerts::check(place, u64::from(std::process::id()));
            let alerts = self.chosen.contains(&"alerts").then(|| scope.spawn(fire));
            self.step("panels", |step| dashboards::pages(place, step, &Target::demo(), None));
            let Some(alerts) = alerts else { return };
            self.step("alerts", |step| {
                step.say("three faults, each resolved by its runbook");
                let fired = alerts.join().map_err(|_| anyhow::anyhow!("the alert tests panicked"))?;
                fired.map_err(|error| wreck::explain(place, &error))
            });
        });
    }

    fn summary(&self) -> Result<()> {
        let (failed, time) = (self.tally.failed_steps(), screen::human(self.screen.elapsed()));
        screen_line!("\nThe run took {time}.");
        if !failed.is_empty() {
            screen_line!(
                "To repeat the failed steps: ./shop test --step {}",
                failed.join(" --step ")
            );
        }
        screen_line!("{}", self.tally.line());
        if failed.is_empty() {
            return Ok(());
        }
        Err(anyhow::anyhow!("checks failed").context(AlreadyPrinted))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_brings_those_it_depends_on() {
        let named = |name: &str| choose(false, &[name.to_owned()]);
        assert_eq!(named("charts"), ["charts"]);
        assert_eq!(named("tiny-shops"), ["compile", "cluster", "tiny-shops"]);
        assert_eq!(named("release"), ["cluster", "release"]);
        assert_eq!(named("failover"), ["cluster", "demo-shop", "failover"]);
        assert_eq!(choose(true, &[]), WITHOUT_CLUSTER);
        assert_eq!(choose(false, &[]), [&WITHOUT_CLUSTER[..], &ON_CLUSTER].concat());
    }
}
