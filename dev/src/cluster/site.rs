//! The sites of `./shop up --regions 2`, and the names and addresses that set them apart on one machine.
//! The ordinary embedded cluster is the site `East`.

use super::address::{API_PORT, Family, Node, host_port};

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Site {
    East,
    West,
    /// An API server without nodes
    Witness,
}

impl Site {
    pub const ALL: [Site; 3] = [Site::East, Site::West, Site::Witness];
    pub const REGIONS: [Site; 2] = [Site::East, Site::West];

    pub fn name(self) -> &'static str {
        match self {
            Site::East => "east",
            Site::West => "west",
            Site::Witness => "witness",
        }
    }

    pub(super) fn index(self) -> u8 {
        match self {
            Site::East => 0,
            Site::West => 1,
            Site::Witness => 2,
        }
    }

    /// The name of one of the site's daemons or logs.
    pub fn qualify(self, name: &str) -> String {
        match self {
            Site::East => name.to_owned(),
            Site::West | Site::Witness => format!("{}-{name}", self.name()),
        }
    }

    /// The cgroup of the site's control plane.
    pub fn control_group(self) -> String {
        format!("shop-{}", self.qualify("control"))
    }

    /// The site's own number for a port on which every control plane listens at the same address.
    pub fn port(self, first: u16) -> u16 {
        first + 100 * u16::from(self.index())
    }

    pub fn bridge(self) -> String {
        format!("shopbr{}", self.index())
    }

    /// This machine's IPv4 address on the site's bridge.
    pub fn router(self) -> String {
        format!("198.18.{}.1", self.index())
    }

    /// Where the site's API server listens. Only a cluster with one region can use IPv6.
    pub fn host(self, family: Family) -> String {
        match self {
            Site::East => family.host().to_owned(),
            Site::West | Site::Witness => self.router(),
        }
    }

    pub fn api_server(self, family: Family) -> String {
        format!("https://{}", host_port(&self.host(family), API_PORT))
    }

    /// The range of the pods of all the site's nodes.
    pub fn pods(self, family: Family) -> &'static str {
        match self {
            Site::East => family.pods(),
            Site::West | Site::Witness => "198.18.128.0/19",
        }
    }

    /// The only address at which the other sites reach this one.
    pub fn public_address(self) -> String {
        format!("198.18.3.{}", self.index() + 1)
    }

    /// The site's nodes, if each region has `count`.
    pub fn nodes(self, count: u8) -> impl Iterator<Item = Node> {
        let count = if self == Site::Witness { 0 } else { count };
        (1..=count).map(move |number| Node { site: self, number })
    }

    pub fn first_node(self) -> Node {
        Node { site: self, number: 1 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::address::{
        CONTROLLER_MANAGER_PORT, ETCD_PEER_PORT, ETCD_PORT, HOST, MOST_NODES, SCHEDULER_PORT, VOLUME_PORT,
    };
    use std::collections::BTreeSet;
    use std::net::Ipv4Addr;

    #[test]
    fn the_sites_share_no_name_address_or_port() {
        let mut seen = BTreeSet::new();
        for site in Site::ALL {
            let mut own = vec![site.control_group(), site.bridge(), site.qualify("etcd")];
            own.extend([site.router(), site.public_address()]);
            let ports = [
                ETCD_PORT,
                ETCD_PEER_PORT,
                CONTROLLER_MANAGER_PORT,
                SCHEDULER_PORT,
                VOLUME_PORT,
            ];
            own.extend(ports.map(|port| site.port(port).to_string()));
            for node in site.nodes(MOST_NODES) {
                own.extend([node.name(), node.handle(), node.address(), node.pods(Family::Ipv4)]);
            }
            for it in own {
                assert!(seen.insert(it.clone()), "{it} is used twice");
            }
        }
    }

    #[test]
    fn the_pods_of_a_node_are_in_the_range_of_its_site() {
        let prefix = |range: &str| {
            let address: Ipv4Addr = range.split('/').next().unwrap().parse().unwrap();
            address.to_bits() >> (32 - 19)
        };
        for site in Site::REGIONS {
            for node in site.nodes(MOST_NODES) {
                assert_eq!(prefix(&node.pods(Family::Ipv4)), prefix(site.pods(Family::Ipv4)));
            }
        }
    }

    #[test]
    fn a_cluster_of_an_earlier_release_is_the_east() {
        let east = Site::East;
        assert_eq!([east.router(), east.bridge()], [HOST, "shopbr0"]);
        assert_eq!([east.control_group(), east.qualify("etcd")], ["shop-control", "etcd"]);
        assert_eq!(east.api_server(Family::Ipv4), "https://198.18.0.1:6443");
        assert_eq!(east.api_server(Family::Ipv6), "https://[fd53:686f:7000::1]:6443");
    }
}
