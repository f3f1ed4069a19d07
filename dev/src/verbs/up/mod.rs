//! `./shop up`: from nothing to a shop that has taken an order. Each step does only what is missing, so an interrupted run
//! continues where it stopped.

pub mod embedded;
mod foreign;
mod regions;
mod steps;

use anyhow::Result;
use serde::{Deserialize, Serialize};

use crate::choice::Choice;
use crate::cluster::address::MOST_NODES;
use crate::owner;
use crate::place::{Build, Place};
use crate::screen::{self, Screen};
use crate::shop::demo;
use crate::tools::kubernetes::Kubernetes;

#[derive(clap::Args, Debug, Clone, Default)]
pub struct Up {
    /// Number of nodes in the embedded cluster [default: the previous number; initially 3]
    #[arg(long, value_parser = clap::value_parser!(u8).range(1..=i64::from(MOST_NODES)))]
    pub nodes: Option<u8>,
    /// With 2, run a tiny demo in two clusters of one node each, with a witness and 60 ms between them [default: the
    /// previous number; initially 1]
    #[arg(long, value_parser = clap::value_parser!(u8).range(1..=2), conflicts_with = "context")]
    pub regions: Option<u8>,
    /// Size of the demo shop [default: the previous size on the embedded cluster; initially small]
    #[arg(long, value_enum)]
    pub size: Option<Size>,
    /// Run Kafka and OpenSearch in the demo [default: the previous setting, otherwise on with at least 4 CPUs and
    /// 12 GiB; off with --context]
    #[arg(long, value_enum)]
    pub engines: Option<Switch>,
    /// Back up the demo to its own object store [default: the previous choice, otherwise on with at least 4 CPUs and with --context]
    #[arg(long, value_enum)]
    pub backups: Option<Switch>,
    /// Give nodes, pods and Services IPv6 addresses only [default: the current IP family; initially IPv4]
    #[arg(long, conflicts_with = "context")]
    pub ipv6: bool,
    /// Use this context of your kubeconfig instead of the embedded cluster
    #[arg(long, requires = "registry")]
    pub context: Option<String>,
    /// Push the images to this registry, e.g. registry.example.com/team; requires --context
    #[arg(long, requires = "context")]
    pub registry: Option<String>,
    /// Stop another checkout's cluster first
    #[arg(long)]
    pub take_over: bool,
    /// Kubernetes version of the embedded cluster [default: the current version; initially 1.34 on x86-64]
    #[arg(long, value_enum, conflicts_with = "context")]
    pub kubernetes: Option<Kubernetes>,
    /// Run optimised binaries, which benchmarks require and which take much longer to compile [default: the previous
    /// setting; on with --context]
    #[arg(long, conflicts_with = "debug")]
    pub release: bool,
    /// Run mostly unoptimised binaries, as the tests do
    #[arg(long)]
    pub debug: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Size {
    Tiny,
    /// Like small, but with one shard, one Redis and no observability; for measuring failovers on a slow machine
    Lean,
    Small,
    Medium,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Switch {
    On,
    Off,
}

pub fn run(place: &Place, flags: &Up) -> Result<()> {
    let with = |build: Build| Place { build, ..place.clone() };
    match &flags.context {
        Some(context) => {
            let screen = Screen::new(foreign::STEPS);
            let build = if flags.debug { Build::Quick } else { Build::Release };
            foreign::run(&with(build), flags, context, &screen)?;
            conclude(&screen, hints(Some(context), ""));
        }
        None => {
            let _lock = owner::lock(place, flags.take_over)?;
            owner::make_room(place, flags.take_over)?;
            let choice = Choice::make(place, flags)?;
            if choice.has_two_regions {
                let screen = Screen::new(regions::STEPS);
                regions::run(&with(choice.build()), choice, &screen)?;
                conclude(&screen, regions::hints(place));
                return Ok(());
            }
            let screen = Screen::new(embedded::steps(&choice));
            embedded::run(&with(choice.build()), choice, &screen)?;
            if let Some(why) = choice.without_engines() {
                screen_line!("\nKafka and OpenSearch were not built: {why}. ./shop up --engines on adds them.");
            }
            if choice.backups.is_none() && !choice.has_backups() {
                screen_line!("Backups are disabled to save CPU time. ./shop up --backups on enables them.");
            }
            conclude(&screen, hints(None, &demo::gateway(place)));
        }
    }
    Ok(())
}

fn conclude(screen: &Screen<'_>, hints: Vec<(String, &str)>) {
    let time = screen::human(screen.elapsed());
    screen_line!("\nshop {} is Ready ({time}).  Try:", demo::NAME);
    for (what, why) in hints {
        screen_line!("{}", format!("  {what:<55}{why}").trim_end());
    }
}

/// What to try next, on the cluster the shop is on, with a word why where it is not plain. `gateway` is that of the
/// embedded one.
fn hints(context: Option<&str>, gateway: &str) -> Vec<(String, &'static str)> {
    let storefront = |url: &str| (url.to_owned(), "the storefront, in your browser");
    match context {
        Some(context) => {
            let kubectl = format!("kubectl --context {context}");
            vec![
                (format!("{kubectl} get shop -o wide"), ""),
                (
                    format!("{kubectl} port-forward service/{}-gateway 8080:80 &", demo::NAME),
                    "",
                ),
                storefront("http://127.0.0.1:8080"),
            ]
        }
        None => vec![
            (
                r#"eval "$(./shop env)""#.to_string(),
                "kubectl, its plugin and helm on your PATH",
            ),
            ("kubectl shop status".to_string(), ""),
            ("./shop dashboards".to_string(), "dashboards, alerts, traces and logs"),
            ("./shop down".to_string(), ""),
            storefront(gateway),
        ],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hints_for_somebody_elses_cluster_name_it() {
        let hints = hints(Some("prod"), "");
        assert!(
            hints
                .iter()
                .all(|(what, _)| what.contains("--context prod") || what.contains("127.0.0.1"))
        );
    }
}
