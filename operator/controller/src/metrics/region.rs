//! The metrics of a shop with two regions.

use super::by_shop::ByShop;
use shop_api::region::RegionStatus;
use std::collections::BTreeMap;

pub struct Region {
    phase: ByShop,
    peer: ByShop,
    lag_bytes: ByShop,
}

impl Region {
    pub(super) fn new() -> prometheus::Result<Self> {
        Ok(Self {
            phase: ByShop::new(
                "shop_region_phase",
                "Always 1 for a shop with two regions; the labels hold the name and the role of this region.",
                &["shop_region", "phase"],
            )?,
            peer: ByShop::new(
                "shop_region_peer_reachable",
                "1 when the other region answers through the link, 0 when it does not.",
                &[],
            )?,
            lag_bytes: ByShop::new(
                "shop_region_lag_bytes",
                "WAL of a shard that the standby region lacks; absent while the shard is not streaming. In the active \
                 region, this is the data that an asynchronous failover would lose.",
                &["part"],
            )?,
        })
    }

    pub(super) fn all(&self) -> [&ByShop; 3] {
        [&self.phase, &self.peer, &self.lag_bytes]
    }

    pub(super) fn status(&self, shop: [&str; 2], region: Option<&RegionStatus>) {
        let role = region.map(|it| (&*it.name, format!("{:?}", it.phase)));
        self.phase
            .set(shop, role.iter().map(|(name, phase)| ([*name, phase], 1.0)));
        self.peer.set(shop, region.map(|it| ([], it.peer.is_some().into())));
    }

    /// How many bytes of WAL the standby region lacks, by shard. A shard that is not named has no series any more.
    pub fn lag(&self, namespace: &str, shop: &str, shards: &BTreeMap<&str, u64>) {
        let series = shards.iter().map(|(label, bytes)| ([*label], *bytes as f64));
        self.lag_bytes.set([namespace, shop], series);
    }
}
