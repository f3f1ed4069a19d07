//! Everything a plan is made of, besides the spec: read once, at the edge, by the controller or the offline CLI.

use crate::capacity::Prices;
use crate::digest::digest_of;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The images the operator was installed with (chart values); a spec may replace each.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "BTreeMap<String, String>", into = "BTreeMap<String, String>")]
pub struct Images(BTreeMap<String, String>);

impl Images {
    /// One for each engine, for the gateway and for all built-in services, and the operator's own, which has the collector.
    pub fn names() -> impl Iterator<Item = &'static str> {
        let engines = ["postgres", "redis", "rabbitmq", "storage", "observability"];
        engines.into_iter().chain(["gateway", "server", crate::names::OPERATOR])
    }

    /// Each by its name, also those that an installation may lack, for offline plans and tests.
    pub fn named(image: impl Fn(&str) -> String) -> Self {
        Self(
            Self::names()
                .chain(["mover", "postgres-18", "kafka", "opensearch"])
                .map(|name| (name.to_owned(), image(name)))
                .collect(),
        )
    }

    pub fn of(&self, name: &str) -> String {
        self.0.get(name).cloned().unwrap_or_default()
    }
}

impl TryFrom<BTreeMap<String, String>> for Images {
    type Error = String;

    fn try_from(images: BTreeMap<String, String>) -> Result<Self, String> {
        match Self::names().find(|name| !images.contains_key(*name)) {
            Some(missing) => Err(format!("there is none for {missing}")),
            None => Ok(Self(images)),
        }
    }
}

impl From<Images> for BTreeMap<String, String> {
    fn from(Images(images): Images) -> Self {
        images
    }
}

/// The surroundings of one decision.
#[derive(Clone, Debug)]
pub struct Inputs {
    pub images: Images,
    /// Names of the Secrets pods pull images with (a chart value).
    pub image_pull_secrets: Vec<String>,
    /// The operator's own version.
    pub version: String,
    /// Namespace of the operator's own pod, for a shop that no installation has claimed yet.
    pub operator_namespace: String,
    /// The name of the region in which the operator runs (a chart value).
    pub region: Option<String>,
    /// Or what is wrong with them, which stops nothing.
    pub prices: Result<Prices, String>,
    /// The clock, read once. Code that compares it with a time must also report that time in [`crate::deadline`].
    pub now: jiff::Timestamp,
}

impl Inputs {
    /// Names whatever an installation brings into the pods of its shops: `0.1.0+1a2b3c4d`.
    pub fn release(&self) -> String {
        let images = digest_of(&(&self.images, &self.image_pull_secrets));
        format!("{}+{images:.8}", self.version)
    }
}
