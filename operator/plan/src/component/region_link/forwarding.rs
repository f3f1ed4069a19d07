//! Which requests this region's gateway forwards to the other region. See docs/decisions/serving-standby.md.

use super::replication::Regions;
use crate::component;
use crate::datastore::postgres::FAR_BEHIND;
use crate::datastore::region::Settings;
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use shop_api::region::RegionPhase::{Active, Promoting, Standby, Stopping, TakingOver};
use shop_contract::forwarding::Forwarding;

/// `None` means that the shop has no serving standby.
pub fn forwarding(shop: &ValidatedShop, seen: &Observed) -> Option<Forwarding> {
    let region = shop.region.as_ref().filter(|it| it.has_serving_standby)?;
    Some(match region.phase() {
        Active | TakingOver | Promoting => Forwarding::Nothing,
        // The services take orders for as long as they drain, which the other region cannot do yet.
        Stopping => Forwarding::OnlyBrowsing,
        Standby if browses(shop, region, seen) => Forwarding::AllButBrowsing,
        _ => Forwarding::All,
    })
}

/// An old copy of the catalogue is used only while no active region offers a better one.
fn browses(shop: &ValidatedShop, region: &Settings, seen: &Observed) -> bool {
    let regions = Regions::of(shop, region, seen);
    if !regions.peer.as_ref().is_ok_and(|peer| peer.phase == Active) {
        return true;
    }
    let behind = regions.shard_without(|_, leader| leader.lag_bytes.is_some_and(|lag| lag < FAR_BEHIND));
    let mut services = component::all(shop);
    services.retain(|it| it.id().0.starts_with("service/") && shop.runs_in(region, &it.id()));
    behind.is_none() && services.iter().all(|it| it.health(shop, seen).serves())
}
