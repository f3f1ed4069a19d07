//! Runs of cargo, each with its own log. Lints, tests and binaries are compiled once, by clippy. No test is retried.

use std::ffi::OsString;
use std::io::Write;
use std::num::NonZero;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::Result;

use super::lanes;
use super::node_socket;
use super::outcome::{self, Outcome};
use super::tally::Tally;
use super::wreck;
use shop_dev::command;
use shop_dev::failure::Failure;
use shop_dev::place::Place;
use shop_dev::screen::Step;
use shop_dev::tools::kubernetes::Kubernetes;
use shop_dev::tools::web::Web;
use shop_dev::tools::{self, list, python, servers};
use shop_dev::user;
use shop_dev::workspace::Workspace;

/// The arguments of `cargo test` that select the end-to-end tests.
pub const END_TO_END: [&str; 2] = ["--test", "promises"];

/// What hangs is ended: no run of tests takes as long, on the slowest machine seen.
const LIMIT: Duration = Duration::from_mins(53);

/// The names of the [`lanes`] in which the tests without a cluster run.
const LANES: [&str; 2] = ["a", "b"];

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
    Ok(((), "the code is formatted".into()))
}

/// Lints and tests.
pub fn compile(place: &Place, step: &Step<'_>) -> Result<((), String)> {
    step.say("lints and tests");
    let log = fresh_log(place, "test-compile");
    let workspace = Workspace::of(&place.checkout, &place.cache)?;
    if !command::succeeds(user::command("clippy-driver").arg("--version")) {
        return Err(Failure::new("clippy is not installed")
            .way_out("rustup component add clippy")
            .into());
    }
    command::logged(workspace.quick("build").arg("--all-targets"), &log)
        .map_err(|_| Failure::new("the code does not compile").log(&log))?;
    let warnings = outcome::warnings(&String::from_utf8_lossy(&std::fs::read(&log)?));
    if !warnings.is_empty() {
        let mut failure = Failure::new("clippy reports warnings").log(&log);
        for line in warnings {
            failure = failure.detail(line);
        }
        return Err(failure.into());
    }
    Ok(((), "no warnings".into()))
}

/// Unit, snapshot, property, story and datastore tests: all that need no cluster.
pub fn unit(place: &Place, step: &Step<'_>, tally: &Tally) -> Result<((), String)> {
    step.say("installing the servers that the tests start");
    // Twice what cargo would take: they mostly wait for their servers.
    let threads = 2 * std::thread::available_parallelism().map_or(1, NonZero::get);
    let mut envs = vec![stand_ins(place)?, ("RUST_TEST_THREADS", threads.to_string().into())];
    let servers = servers::ensure(place, &place.log("servers"))?;
    let note = match servers {
        Some(_) => "",
        None => ", on this machine's own datastore versions (the shipped ones need mmdebstrap and user namespaces)",
    };
    envs.extend(servers.map(|root| ("SHOP_TEST_SERVERS", root)));
    let has_browser = has_chromium();
    if has_browser {
        let archive = Web::ensure(place, &|text| step.say(text))?.archive();
        envs.extend(archive.parent().map(|folder| ("SHOP_WEB", folder.to_owned())));
        envs.push(("SHOP_CHECKOUT", place.checkout.clone()));
    }
    step.say("running");
    let log = fresh_log(place, "test-unit");
    // A plain `cargo test` ignores the tests that need servers or the workspace's binaries.
    let mut args = vec!["--all-targets", "--no-fail-fast", "--", "--include-ignored", "--exact"];
    let on_cluster = cluster_tests(place)?;
    args.extend(on_cluster.iter().flat_map(|name| ["--skip", name]));
    let mut note = note.to_owned();
    if !has_browser {
        args.extend(["--skip", IN_A_BROWSER]);
        note.push_str("; the card form was not tested, because Chromium is not installed");
    }
    verdict(&run_in_lanes(place, &args, &envs, &log)?, tally, &log).map(|((), text)| ((), text + &note))
}

/// The one Rust test that needs Chromium, which `./shop test` installs unless it is run with `--fast`.
const IN_A_BROWSER: &str = "stories::storefront::customers_pay_by_card_in_a_browser";

/// Looks in the same places as web/tests/kit/browser.js.
fn has_chromium() -> bool {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let names = ["chromium", "chromium-browser", "google-chrome"];
    std::env::var_os("SHOP_CHROMIUM").is_some()
        || std::env::split_paths(&path).any(|folder| names.iter().any(|name| folder.join(name).is_file()))
}

/// Selects the end-to-end tests that need an API server, but no node.
const ON_API_SERVER: &str = "api_server::";

/// The tests start etcd, the API server and the operator themselves, on loopback and without root.
pub fn on_an_api_server(place: &Place, kubernetes: Kubernetes, step: &Step<'_>, tally: &Tally) -> Result<((), String)> {
    let servers = [
        ("SHOP_ETCD", &list::ETCD),
        ("SHOP_KUBE_APISERVER", &list::API_SERVER),
        ("SHOP_KUBE_CONTROLLER_MANAGER", &list::CONTROLLER_MANAGER),
        ("SHOP_KUBE_SCHEDULER", &list::SCHEDULER),
    ];
    let needed = [&servers.map(|(_, tool)| tool), list::CLIENTS].concat();
    tools::ensure_for(place, kubernetes, &needed, &place.log("tools"), &|text| step.say(text))?;
    let mut envs = Vec::new();
    for (variable, tool) in servers {
        envs.push((variable, tools::path_for(place, kubernetes, tool)?));
    }
    let mut folders = Vec::new();
    for tool in list::CLIENTS {
        folders.extend(tools::path_for(place, kubernetes, tool)?.parent().map(Path::to_owned));
    }
    envs.push(("PATH", search_path(folders)?.into()));
    step.say("running");
    let log = fresh_log(place, "test-api-server");
    let args = [
        &END_TO_END[..],
        &["--", "--include-ignored", ALL_AT_ONCE, ON_API_SERVER],
    ]
    .concat();
    let ((), text) = verdict(&run(place, &args, &envs, &log)?, tally, &log)?;
    Ok(((), format!("{text} on Kubernetes {}", kubernetes.name())))
}

fn search_path(first: impl IntoIterator<Item = PathBuf>) -> Result<OsString> {
    let rest = std::env::var_os("PATH").unwrap_or_default();
    Ok(std::env::join_paths(
        first.into_iter().chain(std::env::split_paths(&rest)),
    )?)
}

/// The full names of the end-to-end tests that need an API server or a cluster.
fn cluster_tests(place: &Place) -> Result<Vec<String>> {
    let workspace = Workspace::of(&place.checkout, &place.cache)?;
    let list = command::output(
        workspace
            .quick("test")
            .args(END_TO_END)
            .args(["--", "--list", "--ignored"]),
    )?;
    let names = list.lines().filter_map(|line| line.strip_suffix(": test"));
    Ok(names.map(str::to_owned).collect())
}

/// Installs them, and gives the variable by which the stories find them.
pub fn stand_ins(place: &Place) -> Result<(&'static str, PathBuf)> {
    let (pins, log) = (place.checkout.join("tests/stories/stand-ins"), place.log("stand-ins"));
    Ok(("SHOP_STAND_INS", python::ensure(place, "stand-ins", &pins, &log)?))
}

/// More threads than promises: each waits for its stage, not for a thread.
const ALL_AT_ONCE: &str = "--test-threads=64";

/// It needs the images of the last release.
pub const UPGRADE: &str = "upgrade_from_release::";

/// Long or random: `./shop soak` has them.
pub const LONG: [&str; 34] = [
    UPGRADE,
    "load_balancer::",
    "zones::a_database_is_protected",
    "replication_slots::",
    "engines::long_",
    "engines::zones::",
    "moves::",
    "overlapping_operations::",
    "region_faults::",
    "resizes::",
    "alerts_reach_their_receivers",
    "deleted_children_come_back",
    "idle_shop_is_quiet",
    "sixty_customers",
    "stories_under_failover",
    "restore_drills::",
    "restore_point",
    "lost_cluster",
    "autoscaling::",
    "graceful_degradation::",
    "policies_under_load",
    "patroni_drift::",
    "fenced_member",
    "database_edge_cases::",
    "hung_broker",
    "lost_broker_volume",
    "consistency_under_faults::",
    "rate_limit_is_exact",
    "redis_recovery::",
    "databases_that_cannot_start",
    "external_mode",
    "survives_operator_kill",
    "two_drains_in_a_row",
    "readiness_reasons::",
];

/// They make shops of their own, and need no demo shop.
const ON_TINY_SHOPS: [&str; 12] = [
    "regions::",
    "external_datastores::",
    "lifecycle::",
    "strict_namespace::",
    "engines::",
    "restore_in_place::",
    "all_in_one",
    "changes_that_restart_and_remove_servers",
    "custom_service",
    "datastore_without_redundancy",
    "deletion",
    "interrupted_bootstrap",
];

pub fn on_tiny_shops(place: &Place, step: &Step<'_>, tally: &Tally) -> Result<((), String)> {
    end_to_end(place, step, tally, &ON_TINY_SHOPS, "test-tiny-shops")
}

pub fn on_the_demo_shop(place: &Place, step: &Step<'_>, tally: &Tally) -> Result<((), String)> {
    let others = ON_TINY_SHOPS.map(|name| ["--skip", name]).concat();
    end_to_end(place, step, tally, &others, "test-e2e")
}

fn end_to_end(place: &Place, step: &Step<'_>, tally: &Tally, filters: &[&str], log: &str) -> Result<((), String)> {
    step.say("running");
    let all = [
        &END_TO_END[..],
        &["--", "--include-ignored", ALL_AT_ONCE, "--skip", ON_API_SERVER],
    ]
    .concat();
    let args = [&all, &LONG.map(|name| ["--skip", name]).concat(), filters].concat();
    let log = fresh_log(place, log);
    let outcome = node_socket::serve_during(place, |socket| {
        let envs = [
            ("KUBECONFIG", place.kubeconfig()),
            ("SHOP_CHECKOUT", place.checkout.clone()),
            ("SHOP_NODE_SOCKET", socket.to_owned()),
        ];
        run(place, &args, &envs, &log)
    })?;
    verdict(&outcome, tally, &log).map_err(|error| wreck::explain(place, &error))
}

fn verdict(outcome: &Outcome, tally: &Tally, log: &Path) -> Result<((), String)> {
    tally.count_tests(outcome);
    let what = match () {
        () if !outcome.failed.is_empty() => format!("failed: {}", outcome::names(&outcome.failed)),
        () if outcome.broken => "the tests did not finish".into(),
        () if outcome.passed == 0 => "no test was run".into(),
        () => return Ok(((), format!("{} passed", outcome.passed))),
    };
    let failure = Failure::new(what).log(log);
    Err(outcome.words.iter().fold(failure, Failure::detail).into())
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
    let mut command = test_command(place, &workspace, args, envs)?;
    let success = command::logged_within(&mut command, log, Some(limit)).is_ok();
    let text = String::from_utf8_lossy(&std::fs::read(log)?).into_owned();
    Ok(outcome::read(&text, success))
}

/// Like [`run`], in [`LANES`] lanes. Each writes its own log, and `log` gets all of them at the end.
fn run_in_lanes(place: &Place, args: &[&str], envs: &[(&str, PathBuf)], log: &Path) -> Result<Outcome> {
    let workspace = Workspace::of(&place.checkout, &place.cache)?;
    let claims = tempfile::tempdir()?;
    user::chown(claims.path())?;
    let config = lanes::config(claims.path())?;
    let args = [&["--config", &config], args].concat();
    let logs = LANES.map(|lane| log.with_extension(format!("{lane}.log")));
    let run_lane = |log: &Path| {
        let _ = std::fs::remove_file(log);
        command::logged_within(&mut test_command(place, &workspace, &args, envs)?, log, Some(LIMIT))
    };
    let passed = std::thread::scope(|scope| {
        let lanes = logs.each_ref().map(|log| scope.spawn(|| run_lane(log)));
        lanes.map(|lane| matches!(lane.join(), Ok(Ok(()))))
    });
    let mut text = String::new();
    for lane in &logs {
        text += &String::from_utf8_lossy(&std::fs::read(lane)?);
        std::fs::remove_file(lane)?;
    }
    command::open_log(log)?.write_all(text.as_bytes())?;
    Ok(outcome::read(&text, !passed.contains(&false)))
}

fn test_command(place: &Place, workspace: &Workspace, args: &[&str], envs: &[(&str, PathBuf)]) -> Result<Command> {
    let mut command = workspace.quick("test");
    // A backtrace of a failed assertion says nothing that its message does not.
    command.args(args).env("RUST_BACKTRACE", "0");
    command.env("PATH", search_path([place.bin()])?);
    command.envs(envs.iter().map(|(name, value)| (name, value)));
    Ok(command)
}
