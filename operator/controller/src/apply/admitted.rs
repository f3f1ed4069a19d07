//! What the operator remembers of an object that it has applied. Mutating admission can change the object on its way in, as
//! GKE Autopilot does with resource requests. Such differences are no manual edits, and applying again would not remove them.

use serde::{Deserialize, Serialize};
use shop_plan::difference::Difference;
use std::hash::{DefaultHasher, Hash, Hasher};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Admitted {
    /// Of the object as it was sent.
    pub fingerprint: u64,
    /// The last resource version that is known to have no other differences.
    pub version: String,
    /// The fingerprints of the differences in the API server's response.
    mutations: Vec<u64>,
}

impl Admitted {
    pub fn new(fingerprint: u64, version: String, mutations: &[Difference]) -> Self {
        Self {
            fingerprint,
            version,
            mutations: mutations.iter().map(of_difference).collect(),
        }
    }

    pub fn explains(&self, difference: &Difference) -> bool {
        self.mutations.contains(&of_difference(difference))
    }
}

fn of_difference(difference: &Difference) -> u64 {
    fingerprint(&(&difference.path, &difference.live))
}

/// Cheap, and only for comparisons within this process.
pub fn fingerprint(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}
