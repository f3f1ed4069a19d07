//! What an injector does on its node, with the node's network and processes in view. It touches only the processes of the
//! pods that it was given.

use super::injector::{MARGIN, Order, PORT};
use anyhow::{Result, ensure};
use jiff::Timestamp;
use serde_json::Value;
use shop_api::drill::Action;
use shop_contract::port::{AMQP, AMQP_TLS, KAFKA, LINK_CONTROL, LINK_PEER, REDIS, SEARCH};
use shop_faults::network::Network;
use shop_faults::process::{self, Signal, signal};
use shop_faults::run;
use shop_faults::volume::{self, Volume};
use shop_plan::component::postgres::DATA;
use std::collections::BTreeSet;

const TABLE: &str = "inet shop_drill";

pub struct NodeFault<'a> {
    order: &'a Order,
    networks: Vec<Network>,
    volume: Option<Volume>,
    /// For packets that come and go.
    rules: [Vec<String>; 2],
}

impl<'a> NodeFault<'a> {
    /// Finds all that it takes, and changes nothing.
    pub fn of(order: &'a Order) -> Result<Self> {
        let mut fault = Self::left_behind(order);
        ensure!(
            !process::of_pods(&order.pods[..1]).is_empty(),
            "the pod does not run on this node"
        );
        fault.rules = match order.action {
            Action::SlowNetwork => {
                ["iif", "oif"].map(|way| vec![format!("{way} != lo numgen random mod 10 == 0 drop")])
            }
            Action::DependencyDown => {
                let reset = |port| format!("iif != lo tcp dport {port} reject with tcp reset");
                [[REDIS, AMQP, AMQP_TLS, KAFKA, SEARCH].map(reset).into(), Vec::new()]
            }
            // The link's own calls are left alone, because their port can be the same as the witness's.
            Action::RegionCut => ["dport", "sport"].map(|port| vec![format!("tcp {port} {LINK_PEER} drop")]),
            // The operator and the kubelet keep their access, as they would in a region that is cut off.
            Action::RegionLoss => [("iif", "dport"), ("oif", "sport")]
                .map(|(way, port)| vec![format!("{way} != lo tcp {port} != {LINK_CONTROL} drop")]),
            Action::NodeCut | Action::NodeKill | Action::ZoneLoss => {
                let cables = cables(order)?;
                [("dport", "iifname"), ("sport", "oifname")].map(|(port, way)| {
                    let cut = cables.iter().map(|cable| format!("{way} {cable} drop"));
                    [format!("tcp {port} {PORT} accept")].into_iter().chain(cut).collect()
                })
            }
            Action::DiskHang => {
                ensure!(
                    fault.volume.is_some() && volume::is_separate(&order.pods, DATA),
                    "the volume is not a separate file system: freezing it would affect other workloads"
                );
                return Ok(fault);
            }
            Action::ProcessHang | Action::PodKill | Action::Switchover | Action::Restore | Action::Move => {
                return Ok(fault);
            }
        };
        ensure!(!fault.networks.is_empty(), "the pod has no network of its own");
        for network in &fault.networks {
            network.check(&fault.table())?;
        }
        Ok(fault)
    }

    /// Enough to restore.
    pub fn left_behind(order: &'a Order) -> Self {
        let networks = match order.action {
            Action::NodeCut | Action::NodeKill | Action::ZoneLoss => Network::of_this_process().into_iter().collect(),
            Action::SlowNetwork | Action::DependencyDown | Action::RegionCut | Action::RegionLoss => {
                order.pods.iter().filter_map(Network::of_pod).collect()
            }
            Action::ProcessHang
            | Action::DiskHang
            | Action::PodKill
            | Action::Switchover
            | Action::Restore
            | Action::Move => Vec::new(),
        };
        let volume = (order.action == Action::DiskHang).then(|| Volume::of_pods(&order.pods, DATA));
        Self {
            order,
            networks,
            volume: volume.flatten(),
            rules: Default::default(),
        }
    }

    /// The kernel ends the rules' effect by itself, whatever becomes of this process. There is no set: an older nft, such as
    /// the node's own, crashes when it reads one of a newer.
    fn table(&self) -> String {
        let end = (Timestamp::now() + self.order.lasts + MARGIN).as_second();
        let [comes, goes] = self.rules.each_ref().map(|rules| rules.join("; "));
        let (first, last) = match self.order.action.hits_node() {
            true => ("prerouting priority -350", "postrouting priority 350"),
            false => ("input priority 0", "output priority 0"),
        };
        // 58 is ICMPv6, by which IPv6 finds its neighbours.
        let spared = format!("meta time > {end} accept; meta l4proto 58 accept");
        format!(
            "add table {TABLE}; delete table {TABLE}; table {TABLE} {{
                chain comes {{ type filter hook {first}; {spared}; {comes}; }}
                chain goes {{ type filter hook {last}; {spared}; {goes}; }}
            }}"
        )
    }

    pub fn inject(&self) -> Result<()> {
        self.networks
            .iter()
            .try_for_each(|network| network.apply(&self.table()))?;
        if let Some(volume) = &self.volume {
            volume.freeze()?;
        }
        if matches!(self.order.action, Action::ProcessHang | Action::NodeKill) {
            signal(Signal::Stop, &self.order.pods)?;
        }
        Ok(())
    }

    /// All of it, whatever fails. It does no harm where nothing was injected.
    pub fn restore(&self) -> Result<()> {
        let mut outcomes = vec![match self.order.action {
            // Only now: its kubelet would start them again, which that of a dead node does not.
            Action::NodeKill => signal(Signal::Kill, &self.order.pods),
            Action::ProcessHang => signal(Signal::Continue, &self.order.pods),
            _ => Ok(()),
        }];
        outcomes.extend(self.volume.as_ref().map(Volume::thaw));
        let remove = format!("add table {TABLE}; delete table {TABLE}");
        outcomes.extend(self.networks.iter().map(|network| network.apply(&remove)));
        outcomes.into_iter().collect()
    }
}

/// The interfaces with the node's address or a default route, in quotes.
fn cables(order: &Order) -> Result<BTreeSet<String>> {
    let names = |arguments: &[&str], key: &str| {
        let found: Vec<Value> = serde_json::from_str(&run("ip", &[&["-json"], arguments].concat())?)?;
        anyhow::Ok(BTreeSet::from_iter(
            found.iter().filter_map(|one| Some(format!("{:?}", one[key].as_str()?))),
        ))
    };
    let mut cables = names(&["address", "show", "to", &order.address.to_string()], "ifname")?;
    ensure!(
        !cables.is_empty(),
        "no interface here has the node's address {}",
        order.address
    );
    for family in ["-4", "-6"] {
        cables.extend(names(&[family, "route", "show", "default"], "dev").unwrap_or_default());
    }
    cables.remove("\"lo\"");
    Ok(cables)
}
