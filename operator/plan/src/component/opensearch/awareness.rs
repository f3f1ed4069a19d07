//! Decides whether OpenSearch puts the copies of a shard into different zones. See docs/decisions/opensearch.md.

use crate::component::self_managed::{COPIES, View};
use std::collections::BTreeMap;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Awareness {
    On,
    /// Every node has every shard, or the number of nodes is being lowered. The leaving nodes could be all that a zone has.
    NotNeeded,
    /// With the reason.
    Impossible(String),
    /// A member does not answer. The setting stays as it is, which matters most while a zone is down.
    Unknown,
}

impl Awareness {
    /// `members` are the pods of the StatefulSet, of which the first `staying` keep data.
    pub fn of(members: &[String], staying: u16, view: Option<&View>) -> Self {
        if staying <= COPIES || usize::from(staying) < members.len() {
            return Self::NotNeeded;
        }
        let reports = Vec::from_iter(members.iter().filter_map(|pod| Some((pod, view?.get(pod)?))));
        let mut zones = BTreeMap::<&str, u16>::new();
        for (pod, status) in &reports {
            // OpenSearch would give this node no shards.
            let Some(zone) = &status.zone else {
                return Self::Impossible(format!("pod {pod} has started without a zone label"));
            };
            *zones.entry(zone).or_default() += 1;
        }
        // The nodes of the other zones would need larger volumes than those of this zone.
        match zones.into_iter().find(|(_, nodes)| nodes * COPIES > staying) {
            Some((zone, _)) => Self::Impossible(format!("zone {zone} has more than a third of the nodes")),
            None if reports.len() < members.len() => Self::Unknown,
            None => Self::On,
        }
    }

    /// The value of `cluster.routing.allocation.awareness.attributes`.
    pub fn attributes(&self) -> Option<&'static str> {
        match self {
            Self::On => Some("zone"),
            Self::NotNeeded | Self::Impossible(_) => Some(""),
            Self::Unknown => None,
        }
    }
}
