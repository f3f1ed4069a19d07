//! Patroni's settings for the role of this region. See docs/decisions/standby-region.md.

use super::Shard;
use crate::component::region_link;
use crate::component::region_link::replication::Regions;
use crate::datastore::postgres::DECLARED_SLOT;
use crate::datastore::region::SLOT;
use crate::observed::Observed;
use serde_json::{Value, json};
use shop_api::region::RegionPhase::{
    Active, Demoting, Fenced, HandedOver, Joining, Promoting, Rebuilding, Standby, Stopping, TakingOver, Unknown,
};
use shop_contract::port::LINK_REPLICATION;

/// The setting `standby_cluster`. A null promotes the cluster. A shop with one region gets `None`, which leaves the setting
/// as it is, so that a manifest without `spec.multiRegion` never promotes the volumes of a standby region.
pub(super) fn standby_cluster(shard: &Shard<'_>) -> Option<Value> {
    let shop = shard.shop;
    Some(match shop.region.as_ref()?.phase() {
        Active | Stopping | Promoting => Value::Null,
        Standby | TakingOver | Rebuilding => json!({
            "host": region_link::host(&shop.namespace, &shop.name),
            "port": LINK_REPLICATION,
            "primary_slot_name": SLOT,
        }),
        // Without a source, Patroni can neither rewind nor replace the data.
        Joining | Fenced | Demoting | HandedOver | Unknown => json!({"restore_command": "false"}),
    })
}

/// The permanent slot of the other region. It outlasts the demotion, because the other region needs it to receive the last
/// WAL. In a standby region it would only retain WAL.
pub(super) fn slot(shard: &Shard<'_>) -> Option<(String, Value)> {
    let phase = shard.shop.region.as_ref()?.phase();
    let is_source = matches!(phase, Active | Stopping | Demoting | HandedOver | Promoting);
    is_source.then(|| (SLOT.into(), json!({"type": "physical", DECLARED_SLOT: true})))
}

/// The barrier names one member of the standby region, and only a write to the witness can name another.
pub(super) fn restart_blocker(shard: &Shard<'_>, seen: &Observed) -> Option<String> {
    let region = shard.shop.region.as_ref();
    let region = region.filter(|it| it.is_synchronous() && it.phase() == Standby)?;
    let Regions { own, peer, .. } = Regions::of(shard.shop, region, seen);
    let without_witness = [Ok(own), peer].into_iter().flatten().find(|it| !it.has_witness)?;
    Some(format!(
        "region {} cannot use the witness, so a restart of {} could close the shop",
        without_witness.region,
        shard.label()
    ))
}
