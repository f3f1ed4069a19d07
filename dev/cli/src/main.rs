//! The developer's tool behind `./shop`: reads the command line, calls one verb, explains its error.

use std::process::ExitCode;

use clap::{CommandFactory, Parser, Subcommand};

use shop_dev::place::Place;
use shop_dev::shop::regions::at_active;
use shop_dev::verbs::{self, dashboards, down, images as images_verb, node, release, seed, site, status, up};
use shop_dev::{choice, failure, process, screen, supervisor};
use shop_test_runner::commands::{bench, browser, fault, fleet, fuzz, load, overhead};
use shop_test_runner::{lanes, soak, suite};

#[derive(Parser)]
#[command(
    name = "shop",
    bin_name = "./shop",
    version,
    about = "Run a complete shop on a local Kubernetes cluster",
    arg_required_else_help = true
)]
struct Cli {
    #[command(subcommand)]
    verb: Verb,
}

#[derive(Subcommand)]
enum Verb {
    /// Start everything: tools, images, cluster, operator, a demo shop, and a test order
    Up(up::Up),
    /// Stop the embedded cluster and all of its processes
    Down(down::Down),
    /// Show the status of the nodes and shops
    Status,
    /// Print exports for KUBECONFIG and PATH: eval "$(./shop env)"
    Env,
    /// Serve a shop's dashboards, alerts, traces and logs on this machine
    Dashboards(dashboards::Dashboards),
    /// Build all images and push them to the embedded registry
    Images(images_verb::Images),
    /// Publish a release: signed images and charts in a registry, and a manifest, the plugin and SBOMs in a folder
    Release(release::Release),
    /// Run every check: format, lints, tests, charts, cluster, end to end
    Test(suite::Test),
    /// Run soak tests in seeded rounds: load with random faults, an audit, and the long end-to-end tests
    Soak(soak::Soak),
    /// Add products and stock to the demo shop
    Seed(seed::Seed),
    /// Generate customer load on the running shop; ./shop load -- --help lists the settings
    Load(load::ShopLoadArgs),
    /// Check the orders acknowledged under load against the stored orders, stock, payments and emails
    Audit(load::ShopLoadArgs),
    /// Benchmark the running shop; ./shop bench -- --help lists the benchmarks
    Bench(bench::Bench),
    /// Measure the overhead of observability or TLS by comparing two shops, with the feature on and off
    Overhead(overhead::Overhead),
    /// Benchmark the operator with many shops on simulated nodes, and compare it with another operator
    Fleet(fleet::Fleet),
    /// Fuzz every API operation of the running shop and validate the responses against its OpenAPI documents
    Fuzz(fuzz::Fuzz),
    /// Test the storefront and the back office of the running shop in Chromium
    Browser(browser::Browser),
    /// Inject a fault into one node: cut, heal, freeze, thaw, kill, start
    Node(node::NodeArgs),
    /// Inject a fault into one site of ./shop up --regions 2: cut, heal, kill, start
    Site(site::SiteArgs),
    /// Apply one of the drills' fault primitives to a pod; the scripts in tests/e2e/faults call this
    #[command(hide = true, subcommand)]
    Fault(fault::Primitive),
    /// Print a completion script for a shell
    Completion { shell: clap_complete::Shell },
}

fn main() -> ExitCode {
    let result = if let Some(result) = lanes::serve_cargo() {
        result.map(|()| ExitCode::SUCCESS)
    } else if supervisor::is_this() {
        supervisor::run()
    } else {
        supervisor::end_with_it();
        run(&Cli::parse()).map(|()| ExitCode::SUCCESS)
    };
    result.unwrap_or_else(|error| {
        if !error.is::<screen::AlreadyPrinted>() {
            failure::print(&error);
        }
        // What was begun early may still be at work.
        process::end_children();
        ExitCode::FAILURE
    })
}

fn run(cli: &Cli) -> anyhow::Result<()> {
    let found = Place::find()?;
    let place = Place {
        build: choice::build(&found),
        ..found
    };
    if matches!(
        cli.verb,
        Verb::Soak(_) | Verb::Bench(_) | Verb::Overhead(_) | Verb::Browser(_) | Verb::Fuzz(_)
    ) {
        choice::require_one_region(&place)?;
    }
    match &cli.verb {
        Verb::Up(flags) => up::run(&place, flags),
        Verb::Down(flags) => down::run(&place, flags),
        Verb::Status => status::run(&place),
        Verb::Env => verbs::env::run(&place),
        Verb::Dashboards(flags) => dashboards::run(&place, flags),
        Verb::Images(flags) => images_verb::run(&place, flags),
        Verb::Release(flags) => release::run(&place, flags),
        Verb::Test(flags) => suite::run(&place, flags, std::env::var("CI").is_ok_and(|ci| ci == "true")),
        Verb::Soak(flags) => soak::run(&place, flags),
        Verb::Seed(flags) => seed::run(&at_active(&place), flags),
        Verb::Load(passed) => load::run(&at_active(&place), "load", passed),
        Verb::Audit(passed) => load::run(&at_active(&place), "audit", passed),
        Verb::Bench(flags) => bench::run(&place, flags),
        Verb::Overhead(flags) => overhead::run(&place, flags),
        Verb::Fleet(flags) => fleet::run(&place, flags),
        Verb::Browser(flags) => browser::run(&place, flags),
        Verb::Fuzz(flags) => fuzz::run(&place, flags),
        Verb::Node(args) => node::run(&place, &args.fault),
        Verb::Site(args) => site::run(&place, args),
        Verb::Fault(primitive) => fault::run(primitive),
        Verb::Completion { shell } => {
            clap_complete::generate(*shell, &mut Cli::command(), "shop", &mut std::io::stdout());
            Ok(())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_line_is_sound() {
        Cli::command().debug_assert();
    }
}
