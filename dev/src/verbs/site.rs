//! `./shop site …`: faults of a whole site of `./shop up --regions 2`, including its API server and its operator.

use anyhow::Result;

use super::node;
use crate::choice;
use crate::cluster::site::Site;
use crate::cluster::{Cluster, wire};
use crate::failure::Failure;
use crate::owner;
use crate::place::Place;

#[derive(clap::Args, Debug)]
pub struct SiteArgs {
    pub fault: Fault,
    pub site: Site,
}

#[derive(Clone, Copy, Debug, clap::ValueEnum)]
pub enum Fault {
    /// Disconnect the site from the other sites; this machine still reaches it
    Cut,
    /// Reconnect the site
    Heal,
    /// Disconnect the site and kill all its processes, simulating a power failure
    Kill,
    /// Reconnect and start a killed site
    Start,
}

pub fn run(place: &Place, args: &SiteArgs) -> Result<()> {
    let owner = owner::running(place)?;
    if !choice::has_two_regions(place) {
        return Err(Failure::new("this checkout's cluster has one region")
            .way_out("./shop down --purge, then ./shop up --regions 2; that deletes the shops with their data")
            .into());
    }
    let (site, place) = (args.site, &place.at(args.site));
    let cluster = Cluster::new(place, owner.nodes)?;
    wire::set_cut(site, matches!(args.fault, Fault::Cut | Fault::Kill))?;
    let state = match args.fault {
        Fault::Cut => "is disconnected",
        Fault::Heal => "is reconnected",
        Fault::Kill => {
            cluster.kill_control_plane()?;
            for node in site.nodes(owner.nodes) {
                node::kill(place, &cluster, node)?;
            }
            "was killed"
        }
        Fault::Start => {
            cluster.start_nodes_and_control_plane(&|_| ())?;
            "is running"
        }
    };
    screen_line!("{} {state}", site.name());
    Ok(())
}
