//! Where a service's workers are, and where this process listens if it is one of them.

use shop_contract::{env, port};
use shop_kit_config::{Env, HostPort};
use std::net::{Ipv6Addr, SocketAddr};

#[derive(Clone, Debug)]
pub struct WakeSettings {
    /// Each name can resolve to many workers.
    pub workers: Vec<HostPort>,
    pub listen: SocketAddr,
}

impl WakeSettings {
    /// Returns `Some(None)` if no workers are configured.
    pub fn read(env: &Env) -> Option<Option<Self>> {
        if env.optional(env::WORKERS).is_none() {
            return Some(None);
        }
        let any = SocketAddr::from((Ipv6Addr::UNSPECIFIED, port::WAKE));
        let (workers, listen) = (env.host_ports(env::WORKERS), env.parsed_or(env::LISTEN_WAKE, any));
        Some(Some(Self {
            workers: workers?,
            listen: listen?,
        }))
    }
}
