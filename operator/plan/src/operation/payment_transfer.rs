//! The transfer of payments into the shards. The payment workers carry it out. The operator first gives every pod that uses
//! payments access to the shards, then allows the workers to begin, and reports their progress. Pods act on the phase
//! that the status has recorded. See docs/decisions/payments-in-shards.md.

use crate::arbiter::{Operation, Stage};
use crate::component::postgres::Shard;
use crate::component::service::{self, payment_reports};
use crate::datastore::payment::Transfer;
use crate::names::{self, ALL_IN_ONE};
use crate::object::{ComponentId, Plan, Waiting};
use crate::observed::{Observed, Seen};
use crate::pod;
use crate::shop::{Bytes, ValidatedShop};
use crate::template::annotation;
use crate::validation::{ImmutableShape, Problems};
use k8s_openapi::api::core::v1::Pod;
use shop_api::ShopDeployment;
use shop_api::transfer::{TransferPhase, TransferStatus};
use shop_contract::database::{ORDERS, PAYMENTS};
use shop_contract::service::Uses;

/// The label `name` of the pods that read or write payments.
const USERS: [&str; 4] = ["payment", "payment-work", "reconciliation-work", ALL_IN_ONE];

/// The state in the shop's status. The objects stand in for a status that is new or was lost.
pub fn recorded(shop: &ShopDeployment, shape: &ImmutableShape) -> Option<TransferStatus> {
    let prefix = format!("{}-{PAYMENTS}-", shop.metadata.name.as_deref().unwrap_or_default());
    let in_status = shop.status.as_ref().and_then(|status| status.payment_transfer.clone());
    let mut recorded = in_status.unwrap_or_else(|| TransferStatus {
        source_in_use: !shape.may_transfer_payments && shape.stateful_sets.keys().any(|it| it.starts_with(&prefix)),
        ..TransferStatus::default()
    });
    if shape.may_transfer_payments && !recorded.has_begun() {
        (recorded.phase, recorded.message) = describe(Transfer::Preparing);
    }
    (recorded.has_begun() || shop.spec.postgres.has_payments_in_shards()).then_some(recorded)
}

pub fn check(shop: &ValidatedShop, problems: &mut Problems) {
    let has_begun = shop.payment_transfer.as_ref().is_some_and(TransferStatus::has_begun);
    if has_begun && !shop.spec.postgres.has_payments_in_shards() {
        let rule = "must remain orders, because payments cannot be transferred back from the shards";
        problems.add("spec.postgres.paymentsDatabase", "payments", rule);
    }
}

/// The shop counts as reconciling until its payments are written to the shards. The copy can take days after that.
pub fn plan(shop: &ValidatedShop, seen: &Observed, plan: &mut Plan) {
    use TransferPhase::{Preparing, Waiting as IsWaiting};
    let pending = status(shop, seen).filter(|it| !shop.suspend && matches!(it.phase, IsWaiting | Preparing));
    let mut services = shop.services.iter();
    let worker = services.find(|it| it.built_in.is_some_and(|it| it.uses.contains(&Uses::PaymentProvider)));
    plan.waiting.extend(pending.zip(worker).map(|(status, worker)| Waiting {
        component: ComponentId(format!("{}/{}", service::NAME, worker.name)),
        reason: status.message,
    }));
}

/// The next value of `status.paymentTransfer`.
pub fn status(shop: &ValidatedShop, seen: &Observed) -> Option<TransferStatus> {
    if !shop.spec.postgres.has_payments_in_shards() {
        return None;
    }
    let reported = payment_reports::transfer(&shop.name, seen);
    let begun = shop.payment_transfer.clone().filter(TransferStatus::has_begun);
    let (phase, message) = match (reported, begun) {
        // The workers also know of a transfer that a recreated shop has forgotten, or that a restore has taken back.
        (Some(progress), _) if progress != Transfer::Preparing => describe(progress),
        (Some(progress), Some(_)) => describe(progress),
        (None, Some(known)) => (known.phase, known.message),
        (_, None) => match obstacle(shop, seen) {
            Some(obstacle) => (
                TransferPhase::Waiting,
                format!("the transfer of payments waits for {obstacle}"),
            ),
            None => describe(Transfer::Preparing),
        },
    };
    let was_in_use = shop.payment_transfer.as_ref().is_some_and(|it| it.source_in_use);
    Some(TransferStatus {
        phase,
        message,
        source_in_use: was_in_use && phase != TransferPhase::Completed,
    })
}

fn describe(progress: Transfer) -> (TransferPhase, String) {
    match progress {
        Transfer::Preparing => (
            TransferPhase::Preparing,
            "the payment workers are creating their tables in the shards; if that lasts, their log says why".to_owned(),
        ),
        Transfer::Copying(percent) => (
            TransferPhase::Copying,
            format!("{percent} % of the payments are copied"),
        ),
        Transfer::Verifying(percent) => (
            TransferPhase::Verifying,
            format!("{percent} % of the payments have been found in their shards"),
        ),
        Transfer::Completed => (TransferPhase::Completed, "the shards have all payments".to_owned()),
    }
}

/// A shard should have twice its share free, because shares differ and the copy also writes WAL. External servers, and
/// those that do not answer, report no sizes.
fn lack_of_space(shop: &ValidatedShop, seen: &Observed) -> Option<String> {
    let shards = |name: &str| {
        let database = shop.datastores.databases.iter().find(|it| it.name == name)?;
        Some(Shard::all_of(shop, database))
    };
    let (source, targets) = (shards(PAYMENTS)?, shards(ORDERS)?);
    let bytes = source.first()?.view(seen).known()?.contents.as_ref()?.bytes;
    let needed = Bytes((2 * bytes / targets.len().max(1) as u64).next_multiple_of(1 << 20));
    let is_short = |shard: &&Shard| {
        let free = shard.view(seen).known().and_then(|view| view.free_space);
        free.is_some_and(|free| free < needed.0)
    };
    let short = targets.iter().find(is_short)?.label();
    Some(format!(
        "{needed} of free space on {short}: raise spec.postgres.orders.storage.size"
    ))
}

/// A pod on a lost node does not count: if it returns, the database refuses its writes.
fn obstacle(shop: &ValidatedShop, seen: &Observed) -> Option<String> {
    if shop.suspend {
        return Some("the end of the shop's suspension".into());
    }
    if let Some(other) = shop.blocker_of(&Operation::of_shop(Stage::PaymentTransfer)) {
        return Some(other.to_string());
    }
    if let Some(lack) = lack_of_space(shop, seen) {
        return Some(lack);
    }
    let is_unprepared = |pod: &&Pod| {
        annotation(&pod.metadata, names::PAYMENT_TRANSFER_ANNOTATION).is_none()
            && !pod::is_stranded(pod)
            && !pod::is_replaced(pod)
    };
    USERS
        .iter()
        .find_map(|name| match pod::pods_of(seen, service::NAME, name) {
            Seen::Unknown(why) => Some(format!("the list of pods: {why}")),
            Seen::Absent => None,
            Seen::Known(pods) => pods
                .iter()
                .any(is_unprepared)
                .then(|| format!("the pods of {name} to be replaced")),
        })
}

#[cfg(test)]
mod tests;
