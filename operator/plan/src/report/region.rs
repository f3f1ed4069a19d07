//! `status.region` and the condition `RegionReplicating`.

use super::conditions::Conditions;
use crate::component::region_link::replication;
use crate::observed::Observed;
use crate::operation::region;
use crate::shop::ValidatedShop;
use shop_api::ShopDeploymentStatus;
use shop_api::condition::REGION_REPLICATING;

pub fn fill(status: &mut ShopDeploymentStatus, conditions: &mut Conditions, shop: &ValidatedShop, seen: &Observed) {
    let Some(settings) = &shop.region else {
        let removed = status.region.take().map(|it| it.epoch);
        status.last_region_epoch = removed.or(status.last_region_epoch);
        return conditions.remove(REGION_REPLICATING);
    };
    status.region = Some(region::advance(shop, settings, seen));
    status.last_region_epoch = None;
    match replication::check(shop, settings, seen) {
        Ok(()) => {
            let message = "every database streams to the standby region; a failover loses what has not arrived there";
            conditions.set(REGION_REPLICATING, "True", "Streaming", message);
        }
        Err(problem) => conditions.set(REGION_REPLICATING, "False", problem.reason, &problem.message),
    }
}
