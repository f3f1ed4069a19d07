//! Which addresses a customer's webhook may have: http and https to public addresses. Otherwise strangers could have
//! the shop send requests into its own network. Checked when the webhook is set, and again, after the name was looked
//! up, at every delivery.

use reqwest::Url;
use shop_kit_config::Env;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, UdpSocket};
use std::str::FromStr;

/// `allow` lets webhooks reach private addresses, for shops whose customers are in the same network.
const WEBHOOKS_PRIVATE: &str = "WEBHOOKS_PRIVATE";
const LONGEST: usize = 2000;
/// Any public address; nobody is asked there.
const PUBLIC: Ipv6Addr = Ipv6Addr::new(0x2000, 0, 0, 0, 0, 0, 0, 1);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct WebhookRules {
    /// Whether private addresses are allowed too.
    pub allow_private: bool,
}

struct Allow(bool);

impl FromStr for Allow {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text {
            "allow" => Ok(Self(true)),
            "refuse" => Ok(Self(false)),
            _ => Err("must be allow or refuse"),
        }
    }
}

impl WebhookRules {
    pub fn read(env: &Env) -> Option<Self> {
        let Allow(allow_private) = env.parsed_or(WEBHOOKS_PRIVATE, Allow(false))?;
        Some(Self { allow_private })
    }

    /// The address, or what is wrong with it. Names are not looked up here.
    pub fn check(self, text: &str) -> Result<Url, &'static str> {
        if text.len() > LONGEST {
            return Err("must be at most 2000 bytes");
        }
        let url = Url::parse(text).map_err(|_| "must be an absolute URL")?;
        if !["http", "https"].contains(&url.scheme()) {
            return Err("must begin with https:// or http://");
        }
        if !url.username().is_empty() || url.password().is_some() {
            return Err("must not hold a user or a password");
        }
        if url.port().is_some() && !self.allow_private {
            return Err("must have the usual port");
        }
        let host = url.host_str().ok_or("must name a host")?;
        let bare = host.trim_start_matches('[').trim_end_matches(']');
        let allowed = match bare.parse::<IpAddr>() {
            Ok(address) => self.may_reach(address),
            Err(_) => self.allow_private || !internal_name(host),
        };
        allowed.then_some(url).ok_or("must lead to a public address")
    }

    pub fn may_reach(self, address: IpAddr) -> bool {
        self.allow_private || (public(address) && own_address().is_none_or(|own| !share_a_site(own, address)))
    }
}

/// By which this process reaches public IPv6 addresses. In some clusters the pods' own are public, too.
fn own_address() -> Option<Ipv6Addr> {
    let socket = UdpSocket::bind((Ipv6Addr::UNSPECIFIED, 0)).ok()?;
    // Sends nothing, but chooses the address to send from.
    socket.connect((PUBLIC, 9)).ok()?;
    match socket.local_addr().ok()?.ip() {
        IpAddr::V6(own) => Some(own),
        IpAddr::V4(_) => None,
    }
}

/// All addresses of a site begin with the same 48 bits or more (RFC 6177).
fn share_a_site(own: Ipv6Addr, address: IpAddr) -> bool {
    matches!(address, IpAddr::V6(address) if address.segments()[..3] == own.segments()[..3])
}

/// Names that cannot be public: without a dot, or of a domain that is reserved for internal use (RFC 6761, RFC 6762,
/// RFC 9476).
fn internal_name(host: &str) -> bool {
    let host = host.trim_end_matches('.').to_ascii_lowercase();
    let ends = [
        "localhost",
        "local",
        "internal",
        "home.arpa",
        "alt",
        "test",
        "invalid",
        "onion",
        "svc",
    ];
    !host.contains('.')
        || ends
            .iter()
            .any(|end| host == *end || host.ends_with(&format!(".{end}")))
}

fn public(address: IpAddr) -> bool {
    match address {
        IpAddr::V4(address) => public_v4(address),
        IpAddr::V6(address) => match address.to_ipv4_mapped().or_else(|| translated(address)) {
            Some(inner) => public_v4(inner),
            None => public_v6(address),
        },
    }
}

/// The IPv4 address behind one in 64:ff9b::/96 (NAT64), by which networks with IPv6 alone reach the others.
fn translated(address: Ipv6Addr) -> Option<Ipv4Addr> {
    let [prefix @ .., high, low] = address.segments();
    let [[a, b], [c, d]] = [high, low].map(u16::to_be_bytes);
    (prefix == [0x64, 0xff9b, 0, 0, 0, 0]).then(|| Ipv4Addr::new(a, b, c, d))
}

/// IANA IPv4 Special-Purpose Address Registry: whatever is not globally reachable, and multicast.
fn public_v4(address: Ipv4Addr) -> bool {
    let [a, b, c, _] = address.octets();
    let special = address.is_private()
        || address.is_loopback()
        || address.is_link_local()
        || address.is_multicast()
        || address.is_documentation()
        || a == 0
        || a >= 240
        || (a == 100 && (64..128).contains(&b))
        || (a == 192 && b == 0 && c == 0)
        || (a == 198 && (18..20).contains(&b));
    !special
}

/// Only what is allocated as global unicast (2000::/3), without documentation and what carries IPv4 inside (6to4,
/// Teredo).
fn public_v6(address: Ipv6Addr) -> bool {
    let [first, second, ..] = address.segments();
    let global = first & 0xe000 == 0x2000;
    let documentation = (first == 0x2001 && second == 0x0db8) || first == 0x3fff;
    let carries_v4 = first == 0x2002 || (first == 0x2001 && second == 0);
    global && !documentation && !carries_v4
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn public_addresses_are_taken() {
        for url in [
            "https://example.com/hook?x=1",
            "http://93.184.216.34:80/",
            "https://[2606:2800:220:1::1]/",
            "https://[64:ff9b::5db8:d822]/",
        ] {
            assert!(WebhookRules::default().check(url).is_ok(), "{url}");
        }
    }

    #[test]
    fn internal_and_malformed_addresses_are_refused() {
        for url in [
            "ftp://example.com/",
            "http://example.com:25/",
            "example.com",
            "https://user:secret@example.com/",
            "http://localhost/",
            "http://shop-order:8080/",
            "http://kubernetes.default.svc.cluster.local/",
            "http://127.0.0.1/",
            "http://2130706433/",
            "http://0x7f.1/",
            "http://10.0.0.1/",
            "http://172.16.0.1/",
            "http://192.168.1.1/",
            "http://169.254.169.254/latest",
            "http://100.64.0.1/",
            "http://198.18.0.1/",
            "http://0.0.0.0/",
            "http://224.0.0.1/",
            "http://[::1]/",
            "http://[::ffff:10.0.0.1]/",
            "http://[fe80::1]/",
            "http://[fd00::1]/",
            "http://[2002:7f00:1::]/",
            "http://[64:ff9b::a00:1]/",
        ] {
            assert!(WebhookRules::default().check(url).is_err(), "{url}");
        }
        let long = format!("https://example.com/{}", "a".repeat(2000));
        assert!(WebhookRules::default().check(&long).is_err());
    }

    #[test]
    fn pods_with_public_addresses_are_not_reached() {
        let own = "2600:1f16:a0:1::7".parse().unwrap();
        let is_near = |address: &str| share_a_site(own, address.parse().unwrap());
        assert!(is_near("2600:1f16:a0:2::8"));
        assert!(!is_near("2600:1f16:a1:1::7") && !is_near("93.184.216.34"));
    }

    #[test]
    fn private_addresses_can_be_allowed() {
        let rules = WebhookRules { allow_private: true };
        assert!(rules.check("http://127.0.0.1:9000/").is_ok() && rules.check("http://hooks/").is_ok());
        assert!(rules.check("ftp://127.0.0.1/").is_err());
    }
}
