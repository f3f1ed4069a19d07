//! `./shop soak`: customers order while something happens to the running shop, and afterwards orders, stock and
//! payments must agree; and the random promises. Again and again, each round with a seed that is printed first, so that
//! a failure can be repeated.

mod accidents;
pub mod alerts;
mod customers;
pub mod drills;
pub mod failover;
mod isolation;
mod panels;
mod processors;
mod stores;
mod week;

use std::io::Write;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use clap::ValueEnum;
use clap::builder::PossibleValuesParser;

use super::{cargo, outcome, wreck};
use crate::act;
use crate::commands::browser;
use crate::fault::Injected;
use shop_dev::cluster::Cluster;
use shop_dev::cluster::address::REGISTRY;
use shop_dev::command;
use shop_dev::failure::Failure;
use shop_dev::images::release;
use shop_dev::kube::Kube;
use shop_dev::owner;
use shop_dev::place::Place;
use shop_dev::screen::{self, Step};
use shop_dev::shop::backups;
use shop_dev::verbs::images;

#[derive(clap::Args, Debug)]
pub struct Soak {
    /// Duration of the run, such as 90s, 10m or 2h
    #[arg(long = "for", default_value = "10m", value_parser = duration)]
    pub time: Duration,
    /// Random seed of the first round; incremented for each later round
    #[arg(long)]
    pub seed: Option<u64>,
    /// Type of round to run
    #[arg(long, value_enum, default_value_t = RoundKind::All)]
    pub what: RoundKind,
    /// Maximum number of rounds [default: as many as time allows; 1 for acts, alerts, stores, panels, isolation or
    /// upgrade]
    #[arg(long)]
    pub rounds: Option<u64>,
    /// With --what week, run this operation instead of random ones; may be repeated. The seed still selects the target
    #[arg(long = "act", value_name = "ACT", value_parser = PossibleValuesParser::new(act::names()))]
    pub acts: Vec<String>,
    /// With --what alerts, test only this alert; may be repeated
    #[arg(long = "alert", value_name = "ALERT", conflicts_with = "acts")]
    #[arg(value_parser = PossibleValuesParser::new(alerts::names()))]
    pub alerts: Vec<String>,
    /// With --what failover, inject only this fault; may be repeated
    #[arg(long = "fault", value_name = "FAULT", conflicts_with_all = ["acts", "alerts"])]
    #[arg(value_parser = PossibleValuesParser::new(failover::names()))]
    pub faults: Vec<String>,
    /// With --what drills, run only this drill; may be repeated
    #[arg(long = "drill", value_name = "DRILL", conflicts_with_all = ["acts", "alerts", "faults"])]
    #[arg(value_parser = PossibleValuesParser::new(drills::names()))]
    pub drills: Vec<String>,
    /// Customers per second for --what failover, drills and week. If the rate overloads the machine, the measured
    /// pause is mostly CPU contention
    #[arg(long, default_value_t = failover::RATE, value_parser = clap::value_parser!(u16).range(1..=1000))]
    pub rate: u16,
    /// Enforce NetworkPolicies during the run; by default, the embedded cluster does not enforce them
    #[arg(long)]
    pub enforce: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum RoundKind {
    /// Load, faults, audit, and the long end-to-end tests
    All,
    /// Load, faults, audit
    Faults,
    /// Load, power failure on all nodes, audit
    Power,
    /// Load, one fault, audit and history check; runs each fault ten times and prints a table; resumes the previous run
    Failover,
    /// A FailoverDrill, verified against the databases; runs each action ten times and prints a table; resumes the
    /// previous run
    Drills,
    /// Load, two routine administrative operations, audit
    Week,
    /// The long-running and randomized end-to-end tests
    Promises,
    /// A shop of the last release is upgraded and rolled back under load, and its backup is restored
    Upgrade,
    /// Trigger each alert with a fault, then follow its runbook; resumes the previous run
    Alerts,
    /// Load while the collector and the metrics, log and alert stores are frozen and killed
    Stores,
    /// Load and faults until every dashboard metric has changed
    Panels,
    /// Load with NetworkPolicies enforced, then a connectivity test of every port between all components
    Isolation,
    /// Customer and staff workflows in Chromium, as in ./shop browser
    Browser,
}

/// Promises that choose moments or victims at random, beside those that are too long for each run.
const RANDOM: &[&str] = &["drift_repair::"];

/// For all of them and the long ones.
const MINUTES: u64 = 360;

/// Kills of the operator during one bring-up.
const KILLS: &str = "10";

/// What the parts of a round are given.
struct Round<'a> {
    place: &'a Place,
    kube: Kube,
    seed: u64,
    what: RoundKind,
    /// Of acts, alerts or faults, instead of those that the round chooses.
    names: &'a [String],
    /// Of customers during a failover or an act.
    rate: u16,
    /// Part of `./shop test`, which has to pass on machines that are too slow to answer in time.
    is_check: bool,
    log: PathBuf,
}

pub fn run(place: &Place, flags: &Soak) -> Result<()> {
    owner::running(place)?;
    let kube = Cluster::kube(place)?;
    if backups::disable(&kube)? {
        screen_line!(
            "Disabling the demo's backups, because the soak tests configure their own. ./shop up enables them again."
        );
        wreck::wait_until_settled(place)?;
    }
    let (what, names) = match (&flags.acts[..], &flags.alerts[..]) {
        _ if !flags.faults.is_empty() => (RoundKind::Failover, &flags.faults[..]),
        _ if !flags.drills.is_empty() => (RoundKind::Drills, &flags.drills[..]),
        ([], []) => (flags.what, &[][..]),
        ([], alerts) => (RoundKind::Alerts, alerts),
        (acts, _) => (RoundKind::Week, acts),
    };
    let once = !names.is_empty()
        || matches!(
            what,
            RoundKind::Alerts
                | RoundKind::Stores
                | RoundKind::Panels
                | RoundKind::Isolation
                | RoundKind::Browser
                | RoundKind::Upgrade
        );
    let rounds = flags
        .rounds
        .or(once.then_some((flags.faults.len() + flags.drills.len()).max(1) as u64));
    let begun = Instant::now();
    let first = flags.seed.unwrap_or_else(|| u64::from(std::process::id()));
    let mut seed = first;
    let more = |seed: u64| begun.elapsed() < flags.time && rounds.is_none_or(|rounds| seed - first < rounds);
    let is_complete = || match what {
        RoundKind::Failover => failover::is_complete(place, flags.rate),
        RoundKind::Drills => drills::is_complete(place),
        _ => Ok(false),
    };
    while seed == first || more(seed) {
        if names.is_empty() && is_complete()? {
            break;
        }
        screen_text!(" seed {seed:<10} ");
        let _ = std::io::stdout().flush();
        let (log, began) = (place.log(&format!("soak-{seed}")), Instant::now());
        let round = Round {
            rate: flags.rate,
            ..Round::new(place, seed, what, names, log)?
        };
        let is_enforced = flags.enforce && what != RoundKind::Isolation;
        let enforced = is_enforced.then(|| isolation::enforce(&round)).transpose()?;
        let told = round.go().inspect_err(|_| screen_line!("failed"))?;
        enforced.map(Injected::undo).transpose()?;
        screen_line!("{told} {}", screen::human(began.elapsed()));
        seed += 1;
    }
    screen_line!("{} rounds in {}", seed - first, screen::human(begun.elapsed()));
    match what {
        RoundKind::Failover => failover::print(place, flags.rate),
        RoundKind::Drills => drills::print(place),
        _ => Ok(()),
    }
}

/// One round as a check of `./shop test`.
pub fn check(place: &Place, step: &Step<'_>, what: RoundKind, acts: &[&str]) -> Result<((), String)> {
    const SEED: u64 = 1;
    /// The shop at rest leaves a slow machine room for no more.
    const RATE: u16 = 2;
    step.say("customers order meanwhile");
    let acts: Vec<String> = acts.iter().map(ToString::to_string).collect();
    let log = place.log(&format!("test-{}", what.name()));
    let round = Round {
        is_check: true,
        rate: RATE,
        ..Round::new(place, SEED, what, &acts, log)?
    };
    Ok(((), round.go().map_err(|error| wreck::explain(place, &error))?))
}

impl<'a> Round<'a> {
    /// Its log starts anew.
    fn new(place: &'a Place, seed: u64, what: RoundKind, names: &'a [String], log: PathBuf) -> Result<Round<'a>> {
        let _ = std::fs::remove_file(&log);
        let kube = Cluster::kube(place)?;
        Ok(Round {
            place,
            kube,
            seed,
            what,
            names,
            rate: failover::RATE,
            is_check: false,
            log,
        })
    }

    fn go(&self) -> Result<String> {
        let told = match self.what {
            RoundKind::All => accidents::faults(self).and_then(|told| Ok(format!("{told}; {}", promises(self)?))),
            RoundKind::Faults => accidents::faults(self),
            RoundKind::Power => accidents::power(self),
            RoundKind::Failover => failover::round(self),
            RoundKind::Drills => drills::round(self),
            RoundKind::Week => week::round(self),
            RoundKind::Promises => promises(self),
            RoundKind::Upgrade => end_to_end(self, &[cargo::UPGRADE]),
            RoundKind::Alerts => alerts::table(self),
            RoundKind::Stores => stores::round(self),
            RoundKind::Panels => panels::round(self),
            RoundKind::Isolation => isolation::round(self),
            RoundKind::Browser => browser::SUITES
                .iter()
                .map(|name| Ok(format!("{name}: {}. ", browser::suite(self.place, name)?.1)))
                .collect(),
        };
        told.map_err(|error| Failure::of(&error).way_out(self.again()).log(&self.log).into())
    }

    fn again(&self) -> String {
        let flag = match self.what {
            RoundKind::Alerts => "alert",
            RoundKind::Failover => "fault",
            RoundKind::Drills => "drill",
            _ => "act",
        };
        let names: String = self.names.iter().map(|name| format!(" --{flag} {name}")).collect();
        let (seed, what) = (self.seed, self.what.name());
        format!("./shop soak --rounds 1 --seed {seed} --what {what}{names} repeats this round")
    }

    fn wait_until_settled(&self) -> Result<()> {
        act::Admin::new(self.place, &self.kube, self.seed)?.wait_until_settled()
    }

    /// Into the log, with the time, beside what Kubernetes and the shop log.
    fn note(&self, text: &str) -> Result<()> {
        let now = jiff::Timestamp::now();
        writeln!(command::open_log(&self.log)?, "{now:.0} {text}").context("the log cannot be written")
    }
}

impl RoundKind {
    fn name(self) -> String {
        let value = self.to_possible_value();
        value.map(|value| value.get_name().to_owned()).unwrap_or_default()
    }
}

fn promises(round: &Round<'_>) -> Result<String> {
    // `./shop up` builds only the images that the demo starts.
    images::build(round.place, Some(REGISTRY), &[], &|_| ())?;
    end_to_end(round, &[&cargo::LONG[..], RANDOM].concat())
}

fn end_to_end(round: &Round<'_>, filters: &[&str]) -> Result<String> {
    let envs = [
        ("SHOP_RELEASE", release::ensure(round.place)?),
        ("KUBECONFIG", round.place.kubeconfig()),
        ("SHOP_E2E_SEED", round.seed.to_string().into()),
        cargo::stand_ins(round.place)?,
        ("SHOP_E2E_KILLS", KILLS.into()),
        ("SHOP_E2E_MINUTES", MINUTES.to_string().into()),
    ];
    let args = [
        &cargo::END_TO_END[..],
        // A shop that starts beside a fault in another saturates two processors.
        &["--", "--include-ignored", "--test-threads=1"],
        filters,
    ]
    .concat();
    // They are compiled first.
    let limit = Duration::from_secs(60 * (MINUTES + 20));
    let outcome = cargo::run_within(limit, round.place, &args, &envs, &round.log)?;
    anyhow::ensure!(
        !outcome.broken && outcome.failed.is_empty(),
        "end-to-end tests failed: {}",
        outcome::names(&outcome.failed)
    );
    Ok(format!("{} end-to-end tests passed", outcome.passed))
}

/// A number with s, m or h.
fn duration(text: &str) -> Result<Duration> {
    let (number, unit) = text.split_at(text.trim_end_matches(char::is_alphabetic).len());
    let number: u64 = number
        .parse()
        .map_err(|_| anyhow::anyhow!("{text} is not a time such as 90s, 10m or 2h"))?;
    let seconds = match unit {
        "s" => 1,
        "m" => 60,
        "h" => 3600,
        _ => bail!("{text} is not a time such as 90s, 10m or 2h"),
    };
    Ok(Duration::from_secs(number * seconds))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_read_with_their_unit() {
        assert_eq!(duration("10m").unwrap(), Duration::from_secs(600));
        assert!(duration("10").is_err() && duration("m").is_err() && duration("1d").is_err());
    }
}
