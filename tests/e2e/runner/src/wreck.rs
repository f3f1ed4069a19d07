//! What a check has left of the cluster. On a broken shop every further try waits for all of its time, and says nothing new.

use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, anyhow};

use shop_dev::cluster::Cluster;
use shop_dev::command;
use shop_dev::failure::Failure;
use shop_dev::kube::{self, Kube};
use shop_dev::place::Place;
use shop_dev::shop::{demo, progress};
use shop_dev::wait;

/// Of each kind of line.
const SHOWN: usize = 6;
const COLUMNS: usize = 300;

/// Waits until the demo shop is redundant and the operator has nothing left to do.
pub fn wait_until_settled(place: &Place) -> Result<()> {
    /// Long enough for a rolling restart of all databases on a slow machine.
    const LIMIT: Duration = Duration::from_secs(600);
    let kube = Cluster::kube(place)?;
    wait::until_ok(
        "waiting for the demo shop to stabilize",
        LIMIT,
        Duration::from_secs(2),
        || {
            let shop = demo::get(&kube)?.context("there is no demo shop")?;
            progress::unsettled(&shop).map_or(Ok(()), |why| Err(anyhow!(why)))
        },
    )
}

/// The error, with what is wrong in the cluster.
pub fn explain(place: &Place, error: &anyhow::Error) -> anyhow::Error {
    describe(place, Failure::of(error)).into()
}

/// Adds what is wrong in the cluster.
pub fn describe(place: &Place, failure: Failure) -> Failure {
    let kinds = [nodes, pods, last_words, warnings, operator, machine].map(|lines| {
        let lines = Cluster::kube(place).and_then(|kube| lines(&kube));
        lines.unwrap_or_else(|why| vec![why.to_string()])
    });
    let lines = kinds.into_iter().flat_map(|lines| lines.into_iter().rev().take(SHOWN));
    let short = lines.map(|line| line.chars().take(COLUMNS).collect::<String>());
    short.fold(failure, Failure::detail)
}

fn nodes(kube: &Kube) -> Result<Vec<String>> {
    let nodes = kube.items(&["get", "nodes"])?;
    let tainted = nodes.iter().filter(|node| node["spec"]["taints"].is_array());
    let lines = tainted.map(|node| format!("node {}: {}", node["metadata"]["name"], node["spec"]["taints"]));
    Ok(lines.collect())
}

fn pods(kube: &Kube) -> Result<Vec<String>> {
    let pods = kube.items(&["get", "pods", "--all-namespaces"])?;
    let lines = pods.iter().filter(|pod| !kube::is_true(pod, "Ready")).map(|pod| {
        let (name, node, status) = (&pod["metadata"]["name"], &pod["spec"]["nodeName"], &pod["status"]);
        let (phase, state) = (&status["phase"], &status["containerStatuses"][0]["state"]);
        format!("not ready: {name} on {node} {phase} {state}")
    });
    Ok(lines.collect())
}

/// Of the first pod that is not ready.
fn last_words(kube: &Kube) -> Result<Vec<String>> {
    let pods = kube.items(&["get", "pods", "--all-namespaces"])?;
    let Some(pod) = pods.iter().find(|pod| !kube::is_true(pod, "Ready")) else {
        return Ok(Vec::new());
    };
    let [namespace, name] = ["namespace", "name"].map(|field| pod["metadata"][field].as_str().unwrap_or_default());
    let log = kube.run(&["logs", "--namespace", namespace, name, "--timestamps", "--tail=20"])?;
    Ok(log.lines().map(|line| format!("{name}: {line}")).collect())
}

fn warnings(kube: &Kube) -> Result<Vec<String>> {
    let events = kube.run(&["events", "--all-namespaces", "--types=Warning", "--no-headers"])?;
    let narrow = |line: &str| Vec::from_iter(line.split_whitespace()).join(" ");
    Ok(events.lines().map(narrow).collect())
}

fn operator(kube: &Kube) -> Result<Vec<String>> {
    let ours = "--selector=app.kubernetes.io/name=shop-operator";
    let log = kube.run(&["logs", "--namespace=shop-system", ours, "--tail=2"])?;
    Ok(log.lines().map(|line| format!("operator: {line}")).collect())
}

/// Starved of processors or disk, everything fails at once. `st` is what other guests of the same host took.
fn machine(_: &Kube) -> Result<Vec<String>> {
    let script = "df -h . | tail -n 1; uptime; vmstat 5 2 | sed -n '2p;4p' | tac";
    let told = command::output(Command::new("sh").args(["-c", script]))?;
    Ok(told.lines().map(str::to_owned).collect())
}
