//! The record that two regions keep at their witness. See docs/decisions/replication-barrier.md.

use super::region::Record;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The key of the [`Ruling`] in the witness's ConfigMap.
pub const RULING: &str = "ruling.json";

/// The settings of a link that uses a witness.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Config {
    /// The path of the kubeconfig.
    pub kubeconfig: String,
    pub config_map: String,
    pub failover_after_seconds: u64,
}

/// Which region may write, and which of its shards the other region could take over. The regions can run different
/// releases, so fields can be added, but never removed or given another meaning.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Ruling {
    pub epoch: u32,
    /// The region that is the writer of this epoch.
    pub region: String,
    /// The UID of its ShopDeployment.
    pub uid: String,
    /// The UID of the other region's ShopDeployment, if that was the writer before.
    pub replaced_uid: String,
    /// The highest version that an entry has had.
    pub version: u64,
    /// By label. A shard without an entry commits alone.
    pub shards: BTreeMap<String, Entry>,
    /// The `application_name` of the member that had every acknowledged commit when this epoch began, by label. It is
    /// empty unless the epoch began with an automatic failover.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub successors: BTreeMap<String, String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Entry {
    /// Grows whenever `standby` changes.
    pub version: u64,
    /// The `application_name` of the remote member for which commits wait. With `None`, the shard commits alone.
    pub standby: Option<String>,
    /// Whether that member has every acknowledged commit.
    pub is_in_sync: bool,
}

/// What the link has read at the witness: the ruling if there is one, or why it cannot be read.
pub type Reading = Result<Option<Ruling>, String>;

impl Ruling {
    pub fn is_held_by(&self, region: &Record) -> bool {
        self.uid == region.uid && self.epoch == region.epoch
    }

    /// Whether the other region has taken this region's place.
    pub fn has_replaced(&self, region: &Record) -> bool {
        self.replaced_uid == region.uid && self.uid != region.uid && self.epoch >= region.epoch
    }

    /// Whether this standby region has won the next epoch. The UID excludes the ruling of an earlier shop of the same name.
    pub fn has_promoted(&self, region: &Record) -> bool {
        self.uid == region.uid && Some(self.epoch) == region.epoch.checked_add(1)
    }

    pub fn is_in_sync(&self, label: &str) -> bool {
        self.shards.get(label).is_some_and(|it| it.is_in_sync)
    }
}
