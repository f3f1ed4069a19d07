//! The transfer of payments into the shards. The payment workers carry it out. The operator first gives every pod that uses
//! payments access to the shards, then allows the workers to begin, and reports their progress. Pods act on the phase
//! that the status has recorded. See docs/decisions/payments-in-shards.md.

use crate::arbiter::{Operation, Stage};
use crate::component::service::{self, payment_reports};
use crate::datastore::payment::Transfer;
use crate::names::{self, ALL_IN_ONE};
use crate::object::{ComponentId, Plan, Waiting};
use crate::observed::{Observed, Seen};
use crate::pod;
use crate::shop::ValidatedShop;
use crate::template::annotation;
use crate::validation::Problems;
use k8s_openapi::api::core::v1::Pod;
use shop_api::transfer::{TransferPhase, TransferStatus};
use shop_contract::service::Uses;

/// The label `name` of the pods that read or write payments.
const USERS: [&str; 4] = ["payment", "payment-work", "reconciliation-work", ALL_IN_ONE];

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
    Some(match (reported, begun) {
        // The workers also know of a transfer that a lost status has forgotten, or that a restore has taken back.
        (Some(progress), _) if progress != Transfer::Preparing => describe(progress),
        (Some(progress), Some(_)) => describe(progress),
        (None, Some(known)) => known,
        (_, None) => match obstacle(shop, seen) {
            Some(obstacle) => TransferStatus {
                phase: TransferPhase::Waiting,
                message: format!("the transfer of payments waits for {obstacle}"),
            },
            None => describe(Transfer::Preparing),
        },
    })
}

fn describe(progress: Transfer) -> TransferStatus {
    let (phase, message) = match progress {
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
    };
    TransferStatus { phase, message }
}

/// A pod on a lost node does not count: if it returns, the database refuses its writes.
fn obstacle(shop: &ValidatedShop, seen: &Observed) -> Option<String> {
    if shop.suspend {
        return Some("the end of the shop's suspension".into());
    }
    if let Some(other) = shop.blocker_of(&Operation::of_shop(Stage::PaymentTransfer)) {
        return Some(other.to_string());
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
