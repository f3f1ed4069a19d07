//! The distance between the sites. The firewall keeps them apart, so they reach each other only through Toxiproxy, which
//! listens on their public addresses and delays what it carries. The kernel's netem is not available everywhere.

use std::process::Command;
use std::time::Duration;

use anyhow::Result;
use serde_json::{Value, json};

use super::address::{API_PORT, GATEWAY_PORT, LINK_PORT, REGISTRY_PORT, WIRE_PORT};
use super::site::Site;
use super::{cgroup, records};
use crate::command;
use crate::failure::Failure;
use crate::place::Place;
use crate::process::Daemon;
use crate::shop::http;
use crate::tools::{self, list};
use crate::wait;

pub const ROUND_TRIP_MS: u32 = 60;
pub(super) const TABLE: &str = "shop_operator_sites";
const GROUP: &str = "shop-wire";

/// Each region's link and gateway, and the witness's API server.
fn proxies() -> Vec<Value> {
    let proxy = |site: Site, server: String, port: u16| {
        json!({
            "name": format!("{}-{port}", site.name()),
            "listen": format!("{}:{port}", site.public_address()),
            "upstream": format!("{server}:{port}"),
        })
    };
    let of_regions = Site::REGIONS
        .into_iter()
        .flat_map(|site| [LINK_PORT, GATEWAY_PORT].map(|port| proxy(site, site.first_node().address(), port)));
    let witness = proxy(Site::Witness, Site::Witness.router(), API_PORT);
    of_regions.chain([witness]).collect()
}

/// Toxiproxy runs on this machine, so a client's packets pass the hook `input`, and the responses `output`.
fn separation() -> String {
    let mut rules = vec![format!("add table ip {TABLE}"), format!("flush table ip {TABLE}")];
    for hook in ["forward", "input", "output"] {
        rules.push(format!(
            "add chain ip {TABLE} {hook} {{ type filter hook {hook} priority -1; }}"
        ));
    }
    let (add, registry) = (format!("add rule ip {TABLE}"), Site::East.router());
    rules.push(format!(
        "{add} input ip daddr {registry} tcp dport {REGISTRY_PORT} accept"
    ));
    for site in Site::ALL {
        let (name, bridge) = (site.name(), site.bridge());
        rules.push(format!("add chain ip {TABLE} cut_{name}"));
        rules.extend(["input", "output"].map(|hook| format!("{add} {hook} jump cut_{name}")));
        for other in others(site) {
            let (router, theirs) = (other.router(), other.bridge());
            rules.push(format!("{add} input iifname {bridge} ip daddr {router} drop"));
            rules.push(format!("{add} forward iifname {bridge} oifname {theirs} drop"));
        }
    }
    rules.join("\n")
}

fn others(site: Site) -> impl Iterator<Item = Site> {
    Site::ALL.into_iter().filter(move |other| *other != site)
}

/// Packets are dropped in both directions, so neither end of a connection gets an error.
fn cut(site: Site) -> String {
    let chain = format!("ip {TABLE} cut_{}", site.name());
    let mut rules = vec![format!("flush chain {chain}")];
    for (client, server) in others(site).flat_map(|other| [(site, other), (other, site)]) {
        let (bridge, address) = (client.bridge(), server.public_address());
        rules.push(format!("add rule {chain} iifname {bridge} ip daddr {address} drop"));
        rules.push(format!("add rule {chain} oifname {bridge} ip saddr {address} drop"));
    }
    rules.join("\n")
}

fn nft(rules: &str) -> Result<()> {
    command::output_with_input(Command::new("nft").args(["-f", "-"]), format!("{rules}\n").as_bytes()).map(drop)
}

pub fn set_cut(site: Site, is_cut: bool) -> Result<()> {
    if is_cut {
        nft(&cut(site))
    } else {
        nft(&format!("flush chain ip {TABLE} cut_{}", site.name()))
    }
}

pub fn is_cut(site: Site) -> bool {
    let chain = format!("cut_{}", site.name());
    let rules = command::output(Command::new("nft").args(["list", "chain", "ip", TABLE, &chain]));
    rules.is_ok_and(|rules| rules.contains("drop"))
}

/// Ends every cut. The witness's bridge must exist.
pub fn ensure(place: &Place) -> Result<()> {
    nft(&separation())?;
    for site in Site::ALL {
        let (address, bridge) = (format!("{}/32", site.public_address()), Site::Witness.bridge());
        command::output(Command::new("ip").args(["addr", "replace", &address, "dev", &bridge]))?;
    }
    let daemon = Daemon {
        name: list::TOXIPROXY.name.into(),
        program: tools::path(place, &list::TOXIPROXY)?,
        args: vec!["-host=127.0.0.1".into(), format!("-port={WIRE_PORT}")],
        envs: vec![("LOG_LEVEL".into(), "error".into())],
        netns: None,
        join: cgroup::detect()?.ensure(GROUP)?,
        config: String::new(),
        has_lazy_timers: false,
    };
    let log = place.log(&daemon.name);
    records().ensure(&daemon, &log)?;
    let (limit, pause) = (Duration::from_secs(30), Duration::from_millis(200));
    wait::until_ok(&daemon.name, limit, pause, || {
        proxies().iter().try_for_each(ensure_proxy)
    })
    .map_err(|error| Failure::of(&error).log(&log).into())
}

fn ensure_proxy(proxy: &Value) -> Result<()> {
    create("proxies", proxy)?;
    let toxics = format!("proxies/{}/toxics", proxy["name"].as_str().unwrap_or_default());
    for stream in ["upstream", "downstream"] {
        let attributes = json!({"latency": ROUND_TRIP_MS / 2});
        create(
            &toxics,
            &json!({"type": "latency", "stream": stream, "attributes": attributes}),
        )?;
    }
    Ok(())
}

fn create(path: &str, object: &Value) -> Result<()> {
    const EXISTS: u16 = 409;
    let answer = http::post(&format!("http://127.0.0.1:{WIRE_PORT}/{path}"), &[], object)?;
    anyhow::ensure!(
        answer.status < 300 || answer.status == EXISTS,
        "{path}: {} {}",
        answer.status,
        answer.body
    );
    Ok(())
}
