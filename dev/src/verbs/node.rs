//! `./shop node …`: the faults that drills need, on one node of the embedded cluster.
//! In: a verb and a node's name. Out: the fault, or its end. Must not touch any other node.

use anyhow::{Context, Result};

use crate::choice;
use crate::cluster::address::Node;
use crate::cluster::{Cluster, network, teardown};
use crate::owner;
use crate::place::Place;

#[derive(clap::Args, Debug)]
pub struct NodeArgs {
    #[command(subcommand)]
    pub fault: Fault,
}

#[derive(clap::Subcommand, Debug)]
pub enum Fault {
    /// Disconnect the node from the network
    Cut { node: String },
    /// Reconnect the node to the network
    Heal { node: String },
    /// Suspend all processes of the node and its pods
    Freeze { node: String },
    /// Resume the processes of a frozen node
    Thaw { node: String },
    /// Kill all processes of the node and its pods, simulating a power failure
    Kill { node: String },
    /// Start a killed node
    Start { node: String },
}

pub fn run(place: &Place, fault: &Fault) -> Result<()> {
    let text = carry_out(place, fault)?;
    screen_line!("{text}");
    Ok(())
}

/// Returns the node's new state in words.
pub fn carry_out(place: &Place, fault: &Fault) -> Result<String> {
    let owner = owner::running(place)?;
    let cluster = Cluster::new(place, owner.nodes)?;
    let all = Vec::from_iter(choice::sites(place).iter().flat_map(|site| site.nodes(owner.nodes)));
    let find = |name: &str| {
        let names = Vec::from_iter(all.iter().map(|node| node.name())).join(", ");
        let found = all.iter().copied().find(|node| node.name() == name);
        found.with_context(|| format!("node {name} not found: valid names are {names}"))
    };
    let text = match fault {
        Fault::Cut { node } => {
            network::set_cable(find(node)?, false)?;
            format!("{node} is disconnected")
        }
        Fault::Heal { node } => {
            network::set_cable(find(node)?, true)?;
            format!("{node} is reconnected")
        }
        Fault::Freeze { node } => {
            cluster.cgroups().freeze(&find(node)?.handle(), true)?;
            format!("{node} is frozen")
        }
        Fault::Thaw { node } => {
            cluster.cgroups().freeze(&find(node)?.handle(), false)?;
            format!("{node} is resumed")
        }
        Fault::Kill { node } => {
            kill(place, &cluster, find(node)?)?;
            format!("{node} was killed")
        }
        Fault::Start { node } => {
            let found = find(node)?;
            Cluster::new(&place.at(found.site), owner.nodes)?.start_node(found)?;
            format!("{node} is Ready")
        }
    };
    Ok(text)
}

/// With what lay in memory: what runs, and which pod has which address.
pub fn kill(place: &Place, cluster: &Cluster<'_>, node: Node) -> Result<()> {
    cluster.cgroups().kill(&node.handle())?;
    network::unplug_pods(node)?;
    let memory = place.node_runtime(&node.name());
    teardown::unmount_below(&[&memory])?;
    if !memory.exists() {
        return Ok(());
    }
    std::fs::remove_dir_all(&memory).with_context(|| format!("cannot remove {}", memory.display()))
}
