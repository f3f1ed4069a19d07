//! What the operator and the agent beside each Envoy tell each other.

use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::fmt;
use std::time::Duration;

/// Keys of the gateway's ConfigMap: Envoy's listeners and clusters, their digest, and that of the pods they are for.
pub const RESOURCES: &str = "resources.json";
pub const VERSION: &str = "version";
pub const MADE_FOR: &str = "made-for";

/// Values in the resources that the agent replaces: by a JSON Web Key Set, and by a pattern (RE2) of the accepted keys.
pub const TOKEN_KEYS: &str = "$(TOKEN_KEYS)";
pub const SYNTHETIC_KEYS: &str = "$(SYNTHETIC_KEYS)";

/// For so long the agent leaves Envoy's question for news unanswered.
pub const LONGEST_POLL: Duration = Duration::from_secs(300);

/// The path of the [`Report`], beside the gateway's metrics.
pub const REPORT: &str = "/configuration";

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Report {
    /// In force.
    pub version: String,
    /// How many keys tokens are checked with.
    pub token_keys: usize,
    /// Why the newest version is not in force.
    pub refusal: Option<String>,
    /// Why it would not learn of a newer one.
    pub obstacle: Option<String>,
    /// What its policies have lately had to do, in words that begin with a service's name.
    pub degradations: BTreeSet<String>,
}

/// One of [`Report::degradations`].
pub const SHARED_ADDRESS: &str = "gateway: nearly all requests come from private addresses, so customers may share the \
    rate limit of a load balancer; see spec.gateway.clientAddress";

/// The name by which Envoy asks for the endpoints of a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Endpoints<'a> {
    /// What a Service leads to; while that is unknown the Service itself, at this port.
    Service { name: &'a str, port: u16 },
    /// Another port of its pods.
    Pods { service: &'a str, port: u16 },
}

impl<'a> Endpoints<'a> {
    pub fn parse(text: &'a str) -> Option<Self> {
        let (which, port) = text.split_once(':')?;
        let port = port.parse().ok()?;
        match which.split_once('/')? {
            ("service", name) => Some(Self::Service { name, port }),
            ("pods", service) => Some(Self::Pods { service, port }),
            _ => None,
        }
    }
}

impl fmt::Display for Endpoints<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Service { name, port } => write!(f, "service/{name}:{port}"),
            Self::Pods { service, port } => write!(f, "pods/{service}:{port}"),
        }
    }
}
