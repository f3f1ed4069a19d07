//! The transfers of data into other databases. The workers of a service carry a transfer out. The operator first gives every
//! pod that uses the data access to the new database, then allows the workers to begin, and reports their progress.
//! Pods act on the phase that the status has recorded.
//! See docs/decisions/payments-in-shards.md and docs/decisions/stock-database.md.

pub(crate) mod added_database;
#[cfg(test)]
mod tests;

use crate::arbiter::{Operation, Stage};
use crate::component::postgres::Shard;
use crate::component::service::{self, worker_reports};
use crate::datastore::workers::Transfer;
use crate::names::ALL_IN_ONE;
use crate::object::{ComponentId, Plan, Waiting};
use crate::observed::{Observed, Seen};
use crate::pod;
use crate::shop::{Bytes, ValidatedShop};
use crate::template::annotation;
use crate::transfer::{Subject, Terms};
use crate::validation::{ImmutableShape, Problems};
use k8s_openapi::api::core::v1::Pod;
use shop_api::ShopDeployment;
use shop_api::rule::DATABASE_STAYS;
use shop_api::transfer::{TransferPhase, TransferStatus};
use shop_contract::database::ANALYTICS;
use std::collections::BTreeMap;

/// The state of each transfer in the shop's status. The objects stand in for a status that is new or was lost.
pub fn recorded(shop: &ShopDeployment, shape: &ImmutableShape) -> BTreeMap<Subject, TransferStatus> {
    let of = |subject: Subject| {
        let Terms { source, target, .. } = subject.terms();
        let prefix = format!("{}-{source}-", shop.metadata.name.as_deref().unwrap_or_default());
        let may_transfer = shape.may_transfer.contains(&subject);
        // A restored shop learns only from its restore point that the database has to be added.
        let in_status = shop.status.as_ref().filter(|_| !shape.is_being_added(target));
        let in_status = in_status.and_then(|status| subject.in_status(status)).cloned();
        let mut recorded = in_status.unwrap_or_else(|| TransferStatus {
            source_in_use: !may_transfer && shape.stateful_sets.keys().any(|it| it.starts_with(&prefix)),
            ..TransferStatus::default()
        });
        if may_transfer && !recorded.has_begun() {
            (recorded.phase, recorded.message) = describe(subject, Transfer::Preparing);
        }
        (recorded.has_begun() || subject.is_requested(&shop.spec.postgres)).then_some((subject, recorded))
    };
    Subject::ALL.into_iter().filter_map(of).collect()
}

pub fn check(shop: &ValidatedShop, shape: &ImmutableShape, problems: &mut Problems) {
    let has_begun = |subject| shop.transfers.get(&subject).is_some_and(TransferStatus::has_begun);
    if has_begun(Subject::Payments) && !shop.spec.postgres.has_payments_in_shards() {
        let rule = "must remain orders, because payments cannot be transferred back from the shards";
        problems.add("spec.postgres.paymentsDatabase", "payments", rule);
    }
    for subject in Subject::WITH_OWN_DATABASE {
        let database = subject.terms().target;
        let exists = has_begun(subject) || shape.has_database(&shop.name, database);
        if exists && !subject.is_requested(&shop.spec.postgres) {
            problems.add(format!("spec.postgres.{database}"), "nothing", DATABASE_STAYS);
        }
    }
}

/// The shop counts as reconciling until the data is written to the new database. The copy can take days after that.
pub fn plan(shop: &ValidatedShop, seen: &Observed, plan: &mut Plan) {
    use TransferPhase::{Preparing, Waiting as IsWaiting};
    for subject in Subject::ALL {
        plan.tasks.extend(added_database::missing_marks(shop, subject, seen));
        let has_workers = !shop.suspend && !shop.is_inactive_region();
        let pending = status(subject, shop, seen).filter(|it| has_workers && matches!(it.phase, IsWaiting | Preparing));
        let mut services = shop.services.iter();
        let worker = services.find(|it| [subject.terms().service, ALL_IN_ONE].contains(&it.name.as_str()));
        plan.waiting.extend(pending.zip(worker).map(|(status, worker)| Waiting {
            component: ComponentId(format!("{}/{}", service::NAME, worker.name)),
            reason: status.message,
        }));
    }
}

/// The next value of the subject's field in the status, such as `status.stockTransfer`.
pub fn status(subject: Subject, shop: &ValidatedShop, seen: &Observed) -> Option<TransferStatus> {
    if !subject.is_requested(&shop.spec.postgres) {
        return None;
    }
    let (reported, recorded) = (
        worker_reports::transfer(subject, &shop.name, seen),
        shop.transfers.get(&subject),
    );
    let (phase, message) = match (reported, recorded.filter(|it| it.has_begun())) {
        // The workers also know of a transfer that a recreated shop has forgotten, or that a restore has taken back.
        (Some(progress), _) if progress != Transfer::Preparing => describe(subject, progress),
        (Some(progress), Some(_)) => describe(subject, progress),
        (None, Some(known)) => (known.phase, known.message.clone()),
        (_, None) => match obstacle(subject, shop, seen) {
            Some(obstacle) => (
                TransferPhase::Waiting,
                format!("{} waits for {obstacle}", operation(subject)),
            ),
            None => describe(subject, Transfer::Preparing),
        },
    };
    Some(TransferStatus {
        phase,
        message,
        source_in_use: recorded.is_some_and(|it| it.source_in_use) && phase != TransferPhase::Completed,
    })
}

fn operation(subject: Subject) -> Operation {
    Operation::of_shop(Stage::Transfer(subject))
}

fn describe(subject: Subject, progress: Transfer) -> (TransferPhase, String) {
    let Terms {
        service,
        target,
        progress: [copied, found, completed],
        ..
    } = subject.terms();
    let place = if *target == ANALYTICS { ANALYTICS } else { "the shards" };
    match progress {
        Transfer::Preparing => (
            TransferPhase::Preparing,
            format!("the {service} workers are creating their tables in {place}; if that lasts, their log says why"),
        ),
        Transfer::Copying(percent) => (TransferPhase::Copying, format!("{percent} % of the {copied}")),
        Transfer::Verifying(percent) => (TransferPhase::Verifying, format!("{percent} % of the {found}")),
        Transfer::Completed => (TransferPhase::Completed, (*completed).to_owned()),
    }
}

/// A shard should have twice its share free, because shares differ and the copy also writes WAL. External servers, and
/// those that do not answer, report no sizes.
fn lack_of_space(subject: Subject, shop: &ValidatedShop, seen: &Observed) -> Option<String> {
    let Terms { source, target, .. } = subject.terms();
    let shards = |name: &str| {
        let database = shop.datastores.databases.iter().find(|it| it.name == name)?;
        Some(Shard::all_of(shop, database))
    };
    let (source, targets) = (shards(source)?, shards(target)?);
    let whole = source.first()?.view(seen).known()?.contents.as_ref()?.bytes;
    // Only the size of the whole source is known.
    let bytes = (whole as f64 * shop.demand.share_of(subject)) as u64;
    let needed = Bytes((2 * bytes / targets.len().max(1) as u64).next_multiple_of(1 << 20));
    let is_short = |shard: &&Shard| {
        let free = shard.view(seen).known().and_then(|view| view.free_space);
        free.is_some_and(|free| free < needed.0)
    };
    let short = targets.iter().find(is_short)?.label();
    Some(format!(
        "{needed} of free space on {short}: raise spec.postgres.{target}.storage.size"
    ))
}

/// What keeps the shop as a whole from beginning a transfer.
fn delay(subject: Subject, shop: &ValidatedShop) -> Option<String> {
    if shop.suspend {
        return Some("the end of the shop's suspension".into());
    }
    shop.blocker_of(&operation(subject)).map(|other| other.to_string())
}

/// A pod on a lost node does not count: if it returns, the database refuses its writes.
fn obstacle(subject: Subject, shop: &ValidatedShop, seen: &Observed) -> Option<String> {
    let terms = subject.terms();
    let added = shop.added_databases().find(|it| it.name == terms.target);
    let before_pods = delay(subject, shop)
        .or_else(|| added.map(|it| added_database::awaited(it, shop, seen).unwrap_or("its database".into())))
        .or_else(|| {
            let is_unmarked = !added_database::missing_marks(shop, subject, seen).is_empty();
            is_unmarked.then(|| format!("the volume claims of {} to be marked as in use", terms.target))
        })
        .or_else(|| lack_of_space(subject, shop, seen));
    let is_unprepared = |pod: &&Pod| {
        annotation(&pod.metadata, terms.annotation).is_none() && !pod::is_stranded(pod) && !pod::is_replaced(pod)
    };
    let unprepared = |name: &&str| match pod::pods_of(seen, service::NAME, name) {
        Seen::Unknown(why) => Some(format!("the list of pods: {why}")),
        Seen::Absent => None,
        Seen::Known(pods) => pods
            .iter()
            .any(is_unprepared)
            .then(|| format!("the pods of {name} to be replaced")),
    };
    before_pods.or_else(|| terms.users.iter().find_map(unprepared))
}
