//! What `./shop bench --only capacity` printed for the demo shop. docs/capacity.md says on which machine.

use serde::Deserialize;
use std::collections::BTreeMap;
use std::sync::LazyLock;

pub static MEASURED: LazyLock<Measured> =
    LazyLock::new(|| serde_json::from_str(include_str!("measured.json")).expect("every test reads it"));

/// Each node of RabbitMQ has a replica of every queue, and so does the work of one of the demo's.
pub const BROKER_NODES: u16 = 3;

/// Up to so many checkouts a second in each shard of `orders`, the events of every order travel alone. Above that rate, orders
/// share messages and commits.
pub const UNBATCHED_PER_SHARD: f64 = 4.0;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Measured {
    /// Milliseconds of all pods of a part together.
    pub cpu: BTreeMap<String, Work>,
    /// By database.
    pub transactions: BTreeMap<String, Work>,
    /// By database, with indexes.
    pub bytes_per_order: BTreeMap<String, f64>,
    pub bytes_per_answer: f64,
}

#[derive(Clone, Copy, Default, Deserialize)]
#[serde(default)]
pub struct Work {
    /// In a second without customers, of each pod.
    pub rest: f64,
    pub request: f64,
    pub checkout: f64,
    /// How much less than `checkout` each checkout above [`UNBATCHED_PER_SHARD`] costs.
    pub batching: f64,
    pub login: f64,
}

impl Work {
    /// With the load of `other`, but not its idle usage.
    pub fn and(self, other: Self) -> Self {
        Self {
            rest: self.rest,
            request: self.request + other.request,
            checkout: self.checkout + other.checkout,
            batching: self.batching + other.batching,
            login: self.login + other.login,
        }
    }

    /// With this share of the work of checkouts.
    pub fn with_checkouts(self, share: f64) -> Self {
        Self {
            checkout: self.checkout * share,
            batching: self.batching * share,
            ..self
        }
    }

    pub fn only_checkouts(self) -> Self {
        Self {
            checkout: self.checkout,
            batching: self.batching,
            ..self.at_rest()
        }
    }

    pub fn at_rest(self) -> Self {
        Self {
            rest: self.rest,
            ..Self::default()
        }
    }
}

/// None at all of a part that was not measured, such as a custom service.
pub fn cpu(part: &str) -> Work {
    MEASURED.cpu.get(part).copied().unwrap_or_default()
}
