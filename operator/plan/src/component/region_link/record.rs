//! What this region tells the other. The role in it is the one that the status has recorded, so a region never announces
//! a role that it could forget.

use super::{shards, view};
use crate::component::postgres::Shard;
use crate::component::{self, postgres, rabbitmq, redis, service};
use crate::datastore::region::{Record, Settings};
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use crate::template::annotation;
use crate::{names, pod};
use kube::api::ObjectMeta;
use shop_api::region::RegionPhase;
use std::collections::BTreeMap;

const NEEDED: [&str; 3] = [postgres::NAME, redis::NAME, rabbitmq::NAME];

pub fn record(shop: &ValidatedShop, region: &Settings, seen: &Observed) -> Record {
    let has_leader = |shard: &Shard<'_>| shard.view(seen).known().is_some_and(|it| it.primary().is_some());
    let passwords = seen.passwords.known().map(|it| it.shared_digest.clone());
    let reading = view(shop, seen).known().and_then(|it| it.witness.clone());
    // A planned stop of the databases must not look like the loss of a region.
    let is_withdrawn = shop.suspend || region.phase() == RegionPhase::Rebuilding;
    Record {
        region: region.own.name.clone(),
        uid: shop.uid.clone(),
        phase: region.phase(),
        epoch: region.role.epoch,
        handover: region.role.handover.clone(),
        preferred_region: region.preferred.clone(),
        layout: layout(shop),
        passwords: passwords.unwrap_or_default(),
        has_leaders: shards(shop).iter().all(has_leader),
        has_datastores: has_datastores(shop, seen),
        // The services of a standby region cannot write, and a cancelled evacuation must not wait for them.
        has_services: region.phase() != RegionPhase::Standby && service_pod(seen).is_some(),
        has_barrier: region.is_synchronous() && !is_withdrawn && all_wait_at_barrier(seen),
        has_witness: matches!(&reading, Some(Ok(Some(ruling))) if ruling.epoch == region.role.epoch),
        lacks_ruling: reading == Some(Ok(None)),
        lossless_takeover: region.role.lossless_epoch == Some(region.role.epoch),
    }
}

/// A Deployment counts as well as its pods, because it can start one at any time.
fn all_wait_at_barrier(seen: &Observed) -> bool {
    let (Some(pods), Some(deployments)) = (seen.pods.known(), seen.deployments.known()) else {
        return false;
    };
    let running = pods.iter().filter(|it| !pod::is_replaced(it)).map(|it| &it.metadata);
    let templates = deployments
        .iter()
        .filter_map(|it| it.spec.as_ref()?.template.metadata.as_ref());
    let component = |pod: &ObjectMeta| pod.labels.as_ref()?.get(names::COMPONENT).cloned();
    let mut services = running
        .chain(templates)
        .filter(|it| component(it).as_deref() == Some(service::NAME));
    services.all(|it| annotation(it, names::BARRIER_ANNOTATION).is_some())
}

fn has_datastores(shop: &ValidatedShop, seen: &Observed) -> bool {
    let mut needed = component::all(shop);
    needed.retain(|it| component::engine(&it.id().0).is_some_and(|engine| NEEDED.contains(&engine.name())));
    needed.iter().all(|it| it.health(shop, seen).serves())
}

fn layout(shop: &ValidatedShop) -> BTreeMap<String, String> {
    let mut layout = BTreeMap::new();
    for database in &shop.datastores.databases {
        let (first, last) = (database.first, database.first + database.shards - 1);
        let servers = format!("shards {first} to {last} on PostgreSQL {}", database.version);
        layout.insert(format!("spec.postgres.{}", database.name), servers);
    }
    let in_shards = shop.spec.postgres.has_payments_in_shards();
    let payments = if in_shards { "orders" } else { "payments" };
    layout.insert("spec.postgres.paymentsDatabase".into(), payments.into());
    layout
}

/// Describes a pod of a service that may be running. A pod on a lost node does not count, because it cannot be stopped.
pub fn service_pod(seen: &Observed) -> Option<String> {
    let Some(pods) = seen.pods.known() else {
        return Some("pods that cannot be listed".into());
    };
    let mut running = pods.iter().filter(|it| !pod::is_replaced(it) && !pod::is_stranded(it));
    let found = running.find(|it| pod::label(it, names::COMPONENT) == Some(service::NAME))?;
    Some(format!("pod {}", pod::name(found)))
}
