//! `status.region` and the conditions `RegionReplicating` and `RegionRedundant`.

use super::conditions::Conditions;
use crate::component::region_link::redundancy;
use crate::component::region_link::replication::Regions;
use crate::observed::Observed;
use crate::operation::region;
use crate::shop::ValidatedShop;
use shop_api::ShopDeploymentStatus;
use shop_api::condition::{REGION_REDUNDANT, REGION_REPLICATING};

pub fn fill(status: &mut ShopDeploymentStatus, conditions: &mut Conditions, shop: &ValidatedShop, seen: &Observed) {
    let Some(settings) = &shop.region else {
        let removed = status.region.take().map(|it| it.epoch);
        status.last_region_epoch = removed.or(status.last_region_epoch);
        conditions.remove(REGION_REDUNDANT);
        return conditions.remove(REGION_REPLICATING);
    };
    status.region = Some(region::advance(shop, settings, seen));
    status.last_region_epoch = None;
    let regions = Regions::of(shop, settings, seen);
    match regions.check() {
        Ok(()) => conditions.set(
            REGION_REPLICATING,
            "True",
            "Streaming",
            "every database streams to the standby region",
        ),
        Err(problem) => conditions.set(REGION_REPLICATING, "False", problem.reason, &problem.message),
    }
    match redundancy::check(settings, &regions) {
        Ok(()) => {
            let message =
                "the standby region has every acknowledged write, and takes over if the active region is lost";
            conditions.set(REGION_REDUNDANT, "True", "InSync", message);
        }
        Err(problem) => conditions.set(REGION_REDUNDANT, "False", problem.reason, &problem.message),
    }
}
