//! `./shop overhead`: starts two shops of the smallest size, one with observability or TLS and one without, has `shop-load`
//! compare them, and removes them.

mod gateway;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use super::load::{self, ShopLoadArgs};
use shop_dev::cluster::Cluster;
use shop_dev::cluster::address::host_port;
use shop_dev::kube::Kube;
use shop_dev::place::Place;
use shop_dev::{choice, owner, user};

const NAMESPACE: &str = "shop-overhead";

#[derive(clap::Args, Debug)]
pub struct Overhead {
    /// Trace every checkout, as a small shop does, instead of 10%, as a large shop does
    #[arg(long)]
    trace_all: bool,
    /// Measure the overhead of TLS between the shop's components instead
    #[arg(long, conflicts_with = "trace_all")]
    tls: bool,
    /// Measure the overhead of the demo's gateway over plain Envoy instead, for each rate limit scope and for HTTPS
    #[arg(long, conflicts_with_all = ["trace_all", "tls"])]
    gateway: bool,
    #[command(flatten)]
    passed: ShopLoadArgs,
}

pub fn run(place: &Place, flags: &Overhead) -> Result<()> {
    let Overhead {
        trace_all, tls, passed, ..
    } = flags;
    if passed.asks_for_help() {
        return load::run(place, "overhead", passed);
    }
    owner::running(place)?;
    load::warn_of_quick_build(place);
    let (kube, program) = (Cluster::kube(place)?, load::program(place)?);
    if flags.gateway {
        return gateway::compare(place, &kube, &program, passed);
    }
    screen_line!("Two shops start in the namespace {NAMESPACE}; this takes about 15 minutes in all.");
    let namespace = json!({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": NAMESPACE}});
    let (mut off, mut on) = (shop("without"), shop("with"));
    if *tls {
        off["spec"]["tls"] = json!({"enabled": false});
    } else if *trace_all {
        on["spec"]["observability"] = json!({"mode": "embedded"});
    } else {
        let traces = json!({"checkoutSamplePercent": 10, "samplePercent": 0.1});
        on["spec"]["observability"] = json!({"mode": "embedded", "traces": traces});
    }
    kube.apply(&[namespace, off, on])?;
    let compare = || {
        let (off, on) = (prepare(place, &kube, "without")?, prepare(place, &kube, "with")?);
        let mut command = user::command(program);
        command
            .args(["overhead", "--off", &off, "--on", &on])
            .args(&passed.args);
        ensure!(command.status()?.success(), "the shops could not be compared");
        Ok(())
    };
    let compared = compare();
    compared.and(kube.run(&["delete", "namespace", NAMESPACE, "--timeout=5m"]).map(drop))
}

fn shop(name: &str) -> Value {
    json!({
        "apiVersion": "shop-operator.io/v1alpha1",
        "kind": "ShopDeployment",
        "metadata": {"name": name, "namespace": NAMESPACE},
        "spec": {
            "audience": {"dailyActiveUsers": "10k"},
            "deletionProtection": false,
            "overcommit": true,
            "gateway": {"serviceType": "NodePort"},
            "observability": {"mode": "none"},
            // Or their packets would take different ways.
            "pods": {"nodeSelector": {"kubernetes.io/hostname": "node1"}},
        },
    })
}

/// Waits for a shop and stocks it. Returns its gateway and the UIDs of its pods, comma-separated.
fn prepare(place: &Place, kube: &Kube, name: &str) -> Result<String> {
    let run = |args: &[&str]| kube.run(&[&["-n", NAMESPACE], args].concat());
    for condition in ["Ready", "Reconciling=False", "Degraded=False"] {
        run(&[
            "wait",
            "shop",
            name,
            &format!("--for=condition={condition}"),
            "--timeout=10m",
        ])?;
    }
    let services = format!("deployment/{name}-all-in-one");
    run(&[
        "exec",
        &services,
        "--",
        "/usr/bin/shop-server",
        "seed",
        "--quantity",
        "100000",
    ])?;
    let port = run(&[
        "get",
        "service",
        &format!("{name}-gateway"),
        "-o",
        "jsonpath={.spec.ports[0].nodePort}",
    ])?;
    let port = port.trim().parse().context("the gateway has no node port")?;
    let gateway = host_port(&place.site.first_node().address_in(choice::family(place)), port);
    let label = format!("app.kubernetes.io/instance={name}");
    let pods = run(&[
        "get",
        "pods",
        "-l",
        &label,
        "-o",
        "jsonpath={range .items[*]},{.metadata.uid}{end}",
    ])?;
    Ok(format!("http://{gateway}{}", pods.trim()))
}
