//! Adds the database `inventory` to a shop that has its stock in `catalog`. Until the database has started, the shop runs,
//! is backed up and is restored without it. The state is an [`Addition`] in the record of the accepted spec, which is
//! written before any workload changes.

use crate::component::postgres::{self, Database, Shard, restored_shards};
use crate::component::workload_status::services_exist;
use crate::datastore::postgres::Addition;
use crate::health::State;
use crate::observed::{Observed, Seen};
use crate::operation::backup;
use crate::shop::ValidatedShop;
use crate::template::annotation;
use crate::transfer::Subject;
use crate::validation::ImmutableShape;
use shop_api::ShopDeployment;
use shop_api::condition::READY;
use shop_contract::database::{CATALOG, INVENTORY};

/// Advances the addition as far as that is possible before the spec is validated.
pub fn record(shop: &ShopDeployment, shape: &mut ImmutableShape, seen: &Observed) {
    // A shop that is recreated on its volumes has no record, and its manifest may have gained the section meanwhile.
    let has = |database| shape.has_database(shop.metadata.name.as_deref().unwrap_or_default(), database);
    if shape.floors.is_empty() && shop.spec.postgres.inventory.is_some() && has(CATALOG) && !has(INVENTORY) {
        shape.floors.entry(INVENTORY.into()).or_default().addition = Some(Addition::Requested);
    }
    let Some(floor) = shape.floors.get_mut(INVENTORY) else {
        return;
    };
    // A service without the database does not start once the transfer has begun, so its orders would fail.
    let ready = shop.status.as_ref().and_then(|it| it.condition(READY));
    let sells_without_it = ready.is_some_and(|it| it.status == "True");
    floor.addition = match floor.addition {
        None if !is_added(shop, seen) => None,
        _ if is_deployed(seen) => Some(Addition::InUse),
        None | Some(Addition::Requested) if sells_without_it => Some(Addition::Permitted),
        None => Some(Addition::Requested),
        known => known,
    };
}

/// Whether the other databases have the shop's data before this one exists. In a shop that is still being created, the
/// database starts or is restored together with them.
fn is_added(shop: &ShopDeployment, seen: &Observed) -> bool {
    if !services_exist(seen) {
        return restored_shards::is_missing(shop, INVENTORY, seen);
    }
    let was_published = shop.status.as_ref().and_then(|it| it.shard_map_generation) > Some(0);
    let is_new = seen
        .accepted_spec
        .known()
        .is_some_and(|it| it.spec.postgres.inventory.is_none());
    is_new && (was_published || !matches!(seen.shard_map, Seen::Absent))
}

/// Whether a Deployment has been given the database.
fn is_deployed(seen: &Observed) -> bool {
    let deployments = seen.deployments.known().into_iter().flatten();
    let mut templates = deployments.filter_map(|it| it.spec.as_ref()?.template.metadata.as_ref());
    templates.any(|it| annotation(it, Subject::Stock.terms().annotation).is_some())
}

/// Whether the services can be given the added database now.
pub fn is_usable(shop: &ValidatedShop, seen: &Observed) -> bool {
    let has_started = |database| awaited(database, shop, seen).is_none();
    shop.added_database().is_some_and(has_started) && super::delay(Subject::Stock, shop).is_none()
}

/// What the database still lacks. With its first backup, the restore points can include it without a gap.
pub(super) fn awaited(database: &Database, shop: &ValidatedShop, seen: &Observed) -> Option<String> {
    let shards = Shard::all_of(shop, database);
    let is_ready = postgres::health_of(&shards, seen).state == State::Ready;
    if is_ready && shards.iter().all(|it| it.has_database(seen)) {
        return shards.iter().find_map(|it| backup::lacking_backup(it, seen));
    }
    let is_guarded = database.floor.addition == Some(Addition::Requested) && postgres::backup::guards_creation(shop);
    let condition = if is_guarded {
        ", which may need the shop to be ready first"
    } else {
        ""
    };
    Some(format!("the database {} to start{condition}", database.name))
}

/// For whoever asks what an edit would do.
pub fn announcement(shop: &ValidatedShop) -> Option<String> {
    shop.added_database().map(|it| {
        format!(
            "once the database {} has started, the pods of inventory and reconciliation are replaced twice and the stock \
             is transferred into it, which cannot be undone",
            it.name
        )
    })
}

#[cfg(test)]
mod tests;
