//! Every address, name and port of the embedded cluster, once. Pure.

use serde::{Deserialize, Serialize};

use super::site::Site;

pub const HOST: &str = "198.18.0.1";
pub const RANGE: &str = "198.18.0.0/15";
pub const API_PORT: u16 = 6443;
pub const REGISTRY: &str = "198.18.0.1:5000";
pub const REGISTRY_PORT: u16 = 5000;
pub const ETCD_PORT: u16 = 12379;
pub const ETCD_PEER_PORT: u16 = 12380;
pub const CONTROLLER_MANAGER_PORT: u16 = 10257;
pub const SCHEDULER_PORT: u16 = 10259;
pub const VOLUME_PORT: u16 = 10261;
/// The API of the proxy between the sites.
pub const WIRE_PORT: u16 = 18474;
/// The node ports of the demo shop's gateway and of its link to the other region.
pub const GATEWAY_PORT: u16 = 30080;
pub const LINK_PORT: u16 = 30443;
/// Most nodes that the address plan has room for.
pub const MOST_NODES: u8 = 9;

/// What addresses nodes, pods and Services have. Nodes reach what is no part of Kubernetes, such as the registry, by
/// IPv4 in any case.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Family {
    #[default]
    Ipv4,
    Ipv6,
}

/// The IPv6 addresses are unique local ones (RFC 4193); their prefix spells Shop.
impl Family {
    fn pick<T>(self, ipv4: T, ipv6: T) -> T {
        match self {
            Family::Ipv4 => ipv4,
            Family::Ipv6 => ipv6,
        }
    }

    /// Where the API server listens.
    pub fn host(self) -> &'static str {
        self.pick(HOST, "fd53:686f:7000::1")
    }

    /// The range of all nodes' pods. Without this machine, which kube-proxy would not treat as a customer from outside.
    pub fn pods(self) -> &'static str {
        self.pick("198.18.96.0/19", "fd53:686f:7000:110::/60")
    }

    pub fn services(self) -> &'static str {
        self.pick("198.19.0.0/16", "fd53:686f:7000:200::/112")
    }

    /// The Service `kubernetes`: the first address of the range.
    pub fn api_service(self) -> &'static str {
        self.pick("198.19.0.1", "fd53:686f:7000:200::1")
    }

    pub fn dns(self) -> &'static str {
        self.pick("198.19.0.10", "fd53:686f:7000:200::10")
    }

    pub fn everywhere(self) -> &'static str {
        self.pick("0.0.0.0/0", "::/0")
    }
}

/// As in a URL: an IPv6 address stands in brackets.
pub fn host_port(host: &str, port: u16) -> String {
    if host.contains(':') {
        format!("[{host}]:{port}")
    } else {
        format!("{host}:{port}")
    }
}

/// One node; numbered from 1 within its site.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Node {
    pub site: Site,
    pub number: u8,
}

impl Node {
    /// The nodes of the ordinary embedded cluster.
    pub fn all(count: u8) -> impl Iterator<Item = Node> {
        Site::East.nodes(count)
    }

    pub fn named(name: &str, count: u8) -> Option<Node> {
        Node::all(count).find(|node| node.name() == name)
    }

    pub fn name(self) -> String {
        let prefix = if self.site == Site::East {
            "node"
        } else {
            self.site.name()
        };
        format!("{prefix}{}", self.number)
    }

    /// The nodes take turns in three zones.
    pub fn zone(self) -> &'static str {
        ["zone-c", "zone-a", "zone-b"][usize::from(self.number % 3)]
    }

    /// Its IPv4 address, which it has in every cluster.
    pub fn address(self) -> String {
        format!("198.18.{}.1{}", self.site.index(), self.number)
    }

    /// The one that Kubernetes knows.
    pub fn address_in(self, family: Family) -> String {
        family.pick(self.address(), format!("fd53:686f:7000::1{}", self.number))
    }

    pub fn pods(self, family: Family) -> String {
        let (number, tens) = (self.number, 11 + 3 * self.site.index());
        family.pick(
            format!("198.18.{tens}{number}.0/24"),
            format!("fd53:686f:7000:11{number}::/64"),
        )
    }

    /// The network namespace, the host's end of its cable and its cgroup all bear this name.
    pub fn handle(self) -> String {
        format!("shop-{}", self.name())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_port_is_the_same_by_itself_and_in_an_address() {
        assert!(REGISTRY.ends_with(&format!(":{REGISTRY_PORT}")));
    }

    #[test]
    fn nodes_have_fixed_addresses() {
        let node = Node::named("node3", 3).unwrap();
        let of = |family| (node.address_in(family), node.pods(family));
        assert_eq!(of(Family::Ipv4), ("198.18.0.13".into(), "198.18.113.0/24".into()));
        assert_eq!(
            of(Family::Ipv6),
            ("fd53:686f:7000::13".into(), "fd53:686f:7000:113::/64".into())
        );
        assert!(Node::named("node4", 3).is_none());
        assert!(
            Site::ALL
                .iter()
                .flat_map(|site| site.nodes(MOST_NODES))
                .all(|node| node.handle().len() <= 15),
            "interface names have at most 15 letters"
        );
    }
}
