//! `./shop status`: what runs, in a few lines. Reads only.

use anyhow::Result;

use crate::choice;
use crate::cluster::site::Site;
use crate::cluster::{Cluster, network, records, wire};
use crate::kube;
use crate::owner;
use crate::place::Place;
use crate::tools::list;

pub fn run(place: &Place) -> Result<()> {
    let owner = owner::running(place)?;
    if !choice::has_two_regions(place) {
        return show_cluster(place, owner.nodes);
    }
    for site in Site::ALL {
        let place = place.at(site);
        let name = site.name();
        if records().alive(&site.qualify(list::API_SERVER.name)).is_none() {
            screen_line!("Site {name}: stopped; ./shop site start {name} starts it");
            continue;
        }
        let is_running = Cluster::kube(&place)?.ready();
        let state = if is_running { "running" } else { "not responding" };
        let cut = if wire::is_cut(site) { ", cut" } else { "" };
        screen_line!("Site {name}: {state}{cut}");
        if is_running && site != Site::Witness {
            show_cluster(&place, owner.nodes)?;
            screen_line!("");
        }
    }
    Ok(())
}

fn show_cluster(place: &Place, nodes: u8) -> Result<()> {
    let cluster = Cluster::new(place, nodes)?;
    let kube = Cluster::kube(place)?;
    let listed = kube.items(&["get", "nodes", "--request-timeout=5s"]);
    for node in place.site.nodes(nodes) {
        let name = node.name();
        let runs = if cluster.nodes()?.runs(node) {
            "running"
        } else {
            "stopped"
        };
        let cable = if network::is_joined(node) { "" } else { ", cut" };
        let frozen = if cluster.cgroups().frozen(&node.handle()) {
            ", frozen"
        } else {
            ""
        };
        let ready = match &listed {
            Ok(nodes) => nodes
                .iter()
                .any(|found| found["metadata"]["name"] == name.as_str() && kube::is_true(found, "Ready")),
            Err(_) => false,
        };
        screen_line!(
            "{name:<8} {:<10} {runs}{cable}{frozen}",
            if ready { "Ready" } else { "NotReady" }
        );
    }
    let shops = listed.and_then(|_| kube.run(&["get", "shop", "--all-namespaces", "--ignore-not-found"]));
    match shops {
        Ok(text) if text.trim().is_empty() => screen_line!("no shops found"),
        Ok(text) => screen_text!("{text}"),
        Err(error) => screen_line!("{error}"),
    }
    Ok(())
}
