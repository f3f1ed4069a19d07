//! A model of what connects one world to another region: Patroni's standby clusters, and the link.

use crate::cluster::{CONFIG_MAP, DEPLOYMENT};
use crate::planner::{Leader, RECORD, Record, RegionView, View};
use crate::postgres::Contents;
use crate::world::{SHOP, World};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// What Patroni makes of a shard's leader.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Role {
    #[default]
    Primary,
    Following,
    /// It is read-only, and has no source.
    Detached,
}

impl Role {
    /// A configuration without `standby_cluster` leaves the role as it is.
    pub fn of(config: &Value) -> Option<Self> {
        Some(match config.get("standby_cluster")? {
            Value::Null => Self::Primary,
            source if source["host"].is_string() => Self::Following,
            _ => Self::Detached,
        })
    }
}

/// What has come from the other region in this tick.
#[derive(Clone, Default)]
pub struct Arrivals {
    pub record: Option<Record>,
    /// The data of the other region's leaders that this region may replicate, by StatefulSet.
    pub data: BTreeMap<String, Contents>,
    /// The StatefulSets whose leaders in the other region are replicating from this one.
    pub followers: BTreeSet<String>,
}

pub fn link_name() -> String {
    format!("{SHOP}-region-link")
}

impl World {
    /// A shard without state in Patroni begins with the configuration in its file.
    pub fn role(&self, shard: &str) -> Role {
        let from_file = || {
            let files = self.cluster.get(CONFIG_MAP, &format!("{shard}-patroni"))?;
            let file: Value = serde_json::from_str(files.body["data"]["patroni.json"].as_str()?).ok()?;
            Role::of(&file["bootstrap"]["dcs"])
        };
        let kept = self.shards.get(shard).and_then(|it| it.role);
        kept.or_else(from_file).unwrap_or_default()
    }

    pub fn set_role(&mut self, shard: &str, role: Role) {
        if self.role(shard) != role {
            // A primary writes a checkpoint when it stops.
            self.write(shard, |_| {});
            self.shards.entry(shard.into()).or_default().role = Some(role);
            self.record(format!("the leader of {shard} is {role:?}"));
        }
    }

    /// The record that this region's link serves, if it is running.
    fn published(&self) -> Option<Record> {
        let files = self.cluster.get(CONFIG_MAP, &link_name())?;
        let record = serde_json::from_str(files.body["data"][RECORD].as_str()?).expect("the record is valid");
        self.cluster.has_ready_pod(&link_name()).then_some(record)
    }

    pub fn arrivals_from(&self, other: &Self) -> Arrivals {
        let Some((own, record)) = self.published().zip(other.published()) else {
            return Arrivals::default();
        };
        let follows = |world: &Self, shard: &str| world.role(shard) == Role::Following;
        let shards = || other.shards.keys().filter(|it| other.read(it).is_some());
        let offered = shards().filter(|it| record.is_source_for(own.epoch) && follows(self, it));
        let following = shards().filter(|it| own.is_source_for(record.epoch) && follows(other, it));
        Arrivals {
            data: offered
                .filter_map(|it| Some((it.clone(), other.read(it)?.clone())))
                .collect(),
            followers: following.cloned().collect(),
            record: Some(record.clone()),
        }
    }

    pub fn link_view(&self) -> Option<View> {
        self.cluster.get(DEPLOYMENT, &link_name())?;
        let leader = |shard: &String| {
            let (contents, is_in_recovery) = (self.read(shard)?, self.role(shard) != Role::Primary);
            let is_streaming = match is_in_recovery {
                true => self.arrivals.data.contains_key(shard),
                false => self.arrivals.followers.contains(shard),
            };
            let leader = Leader {
                is_in_recovery,
                position: contents.position.try_into().ok()?,
                timeline: 1,
                handover: contents.handover.clone(),
                lag_bytes: is_streaming.then_some(0),
                last_commit: None,
            };
            Some((shard.strip_prefix(&format!("{SHOP}-"))?.to_owned(), leader))
        };
        let view = RegionView {
            peer: self.arrivals.record.clone().ok_or_else(|| "the link is cut".into()),
            leaders: self.shards.keys().filter_map(leader).collect(),
            witness: None,
        };
        Some(View::Region(view.into()))
    }
}
