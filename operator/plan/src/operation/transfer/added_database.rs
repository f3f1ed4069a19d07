//! Adds an optional database to a shop that has the data for it in `catalog`. Until the database has started, the shop runs,
//! is backed up and is restored without it. The state of each database is an [`Addition`] in the record of the accepted spec,
//! which is written before any workload changes. Several additions advance independently.

use crate::component::postgres::{self, Database, Shard, restored_shards};
use crate::component::service;
use crate::component::workload_status::services_exist;
use crate::datastore::postgres::{Addition, Floor};
use crate::health::State;
use crate::names::{ADDED_ANNOTATION, IN_USE_ANNOTATION};
use crate::observed::{Observed, Seen};
use crate::operation::backup;
use crate::pod;
use crate::shop::ValidatedShop;
use crate::task::Task;
use crate::template::annotation;
use crate::transfer::Subject;
use crate::validation::ImmutableShape;
use crate::volume::claim_of;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use shop_api::ShopDeployment;
use shop_api::condition::READY;
use shop_contract::database::CATALOG;

/// Advances the additions as far as that is possible before the spec is validated.
pub fn record(shop: &ShopDeployment, shape: &mut ImmutableShape, seen: &Observed) {
    let (name, has_record) = (
        shop.metadata.name.as_deref().unwrap_or_default(),
        !shape.floors.is_empty(),
    );
    for subject in Subject::WITH_OWN_DATABASE {
        let database = subject.terms().target;
        if !has_record && subject.is_requested(&shop.spec.postgres) {
            let addition = by_volumes(name, database, shape);
            let floor = addition.map(|_| Floor {
                addition,
                ..Floor::default()
            });
            shape.floors.extend(floor.map(|it| (database.to_owned(), it)));
        }
        if let Some(floor) = shape.floors.get_mut(database) {
            floor.addition = match floor.addition {
                None if !is_added(database, shop, seen) => None,
                _ if is_deployed(subject, seen) => Some(Addition::InUse),
                None | Some(Addition::Requested) if runs_without(subject, shop, seen) => Some(Addition::Permitted),
                None => Some(Addition::Requested),
                known => known,
            };
        }
    }
}

/// A shop that is recreated on its volumes has no record, and its manifest may have gained the section meanwhile. An added
/// database whose claims lack the mark has received no data, so its addition starts again.
fn by_volumes(shop: &str, database: &str, shape: &ImmutableShape) -> Option<Addition> {
    if shape.of_database(shop, database).any(|it| it.is_in_use) {
        return Some(Addition::InUse);
    }
    let is_original = shape.has_database(shop, database) && !shape.of_database(shop, database).any(|it| it.is_added);
    (shape.has_database(shop, CATALOG) && !is_original).then_some(Addition::Requested)
}

/// The tasks that record on the claims of an added database that it is in use. Members that are added or replaced later
/// get the mark too, so that it outlasts the first volumes.
pub(super) fn missing_marks(shop: &ValidatedShop, subject: Subject, seen: &Observed) -> Vec<Task> {
    let mut databases = shop.datastores.databases.iter();
    let in_use = databases.find(|it| it.name == subject.terms().target && it.floor.addition == Some(Addition::InUse));
    let prefix = in_use.map(|it| claim_of(&format!("{}-{}-", shop.name, it.name)));
    let mark = |claim: &PersistentVolumeClaim| {
        let name = claim.metadata.name.clone()?;
        let is_own = name.starts_with(prefix.as_ref()?) && annotation(&claim.metadata, ADDED_ANNOTATION).is_some();
        let uid = claim.metadata.uid.clone()?;
        (is_own && annotation(&claim.metadata, IN_USE_ANNOTATION).is_none())
            .then_some(Task::MarkVolumeInUse { claim: name, uid })
    };
    seen.claims.known().into_iter().flatten().filter_map(mark).collect()
}

/// Whether the database is known to replace no data. Once a transfer has begun, a service that lacks the database does
/// not start. A successful order alone is no proof, because it does not pass the service `recommendation`.
fn runs_without(subject: Subject, shop: &ShopDeployment, seen: &Observed) -> bool {
    let ready = shop.status.as_ref().and_then(|it| it.condition(READY));
    let has_ready_pod = |name: &&str| {
        let pods = pod::pods_of(seen, service::NAME, name);
        pods.known().is_some_and(|pods| pods.iter().any(|it| pod::is_ready(it)))
    };
    ready.is_some_and(|it| it.status == "True") && subject.terms().users.iter().any(has_ready_pod)
}

/// Whether the other databases have the shop's data before this one exists. In a shop that is still being created, the
/// database starts or is restored together with them.
fn is_added(database: &str, shop: &ShopDeployment, seen: &Observed) -> bool {
    if !services_exist(seen) && restored_shards::is_missing(shop, database, seen) {
        return true;
    }
    let was_published = shop.status.as_ref().and_then(|it| it.shard_map_generation) > Some(0);
    let is_new = seen
        .accepted_spec
        .known()
        .is_some_and(|it| !it.spec.postgres.has_database(database));
    is_new && (was_published || !matches!(seen.shard_map, Seen::Absent))
}

/// Whether a Deployment has been given the database.
fn is_deployed(subject: Subject, seen: &Observed) -> bool {
    let deployments = seen.deployments.known().into_iter().flatten();
    let mut templates = deployments.filter_map(|it| it.spec.as_ref()?.template.metadata.as_ref());
    templates.any(|it| annotation(it, subject.terms().annotation).is_some())
}

fn additions(shop: &ValidatedShop) -> impl Iterator<Item = (Subject, &Database)> {
    shop.added_databases()
        .filter_map(|it| Some((Subject::of_database(&it.name)?, it)))
}

/// The names of the added databases that the services can be given now.
pub fn usable(shop: &ValidatedShop, seen: &Observed) -> Vec<String> {
    let usable =
        additions(shop).filter(|(subject, it)| awaited(it, shop, seen).or(super::delay(*subject, shop)).is_none());
    usable.map(|(_, it)| it.name.clone()).collect()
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
        ", which may need the shop and its services to be ready first"
    } else {
        ""
    };
    Some(format!("the database {} to start{condition}", database.name))
}

/// For whoever asks what an edit would do.
pub fn announcements(shop: &ValidatedShop) -> impl Iterator<Item = String> {
    additions(shop).map(|(subject, database)| {
        let terms = subject.terms();
        let is_user = |name: &&str| terms.users.contains(name);
        let services = Vec::from_iter(shop.services.iter().map(|it| it.name.as_str()).filter(is_user));
        format!(
            "once the database {} has started, the pods of {} are replaced twice and the transfer of {} begins, which \
             cannot be undone",
            database.name,
            services.join(" and "),
            terms.title
        )
    })
}

#[cfg(test)]
mod tests;
