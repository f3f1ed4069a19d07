//! When a plan or a status can change although nothing that was observed has changed. The controller reconciles a shop
//! at these times, so every comparison with the clock in this crate must be covered by one of the two functions here.
//! See docs/decisions/reconcile-triggers.md.

use crate::component::workload_status;
use crate::decide::Planned;
use crate::observed::Observed;
use crate::operation::backup;
use crate::operation::{autoscale, maintenance, rollout, synthetic_order};
use crate::operation::{certificate_renewal, password_rotation};
use crate::report;
use crate::shop::ValidatedShop;
use jiff::Timestamp;
use shop_api::ShopDeployment;
use shop_api::backup::Phase;

/// The earliest deadline that has not passed. A reconcile must start after it, and not exactly at it. A deadline may
/// turn out to change nothing.
pub fn next(object: &ShopDeployment, shop: &ValidatedShop, seen: &Observed) -> Option<Timestamp> {
    let backup_status = object.status.as_ref().and_then(|status| status.backup.as_ref());
    let single = [
        synthetic_order::overdue_after(seen).filter(|_| !shop.has_sold),
        report::stale_after(seen),
        autoscale::drill_deadline(object),
    ];
    let several = [
        maintenance::deadlines(&shop.spec.maintenance_windows, shop.now),
        certificate_renewal::deadlines(shop, seen),
        password_rotation::deadlines(seen),
        rollout::deadlines(seen),
        workload_status::deadlines(seen),
        autoscale::deadlines(seen),
        backup::deadlines(shop, backup_status),
    ];
    let all = single.into_iter().flatten().chain(several.into_iter().flatten());
    all.filter(|deadline| *deadline >= shop.now).min()
}

/// Whether the shop must be reconciled as often as its datastores are polled. These operations depend on inputs whose
/// changes trigger no reconcile: other shops and their maintenance windows, the time of the last synthetic order,
/// database sizes, message rates, or objects of cert-manager.
pub fn has_operation_in_progress(object: &ShopDeployment, planned: &Planned, seen: &Observed) -> bool {
    let Planned { shop, plan } = planned;
    let status = object.status.as_ref();
    let is_upgrading = shop.release.upgrade_blocker.is_some() || status.is_some_and(|it| it.upgrading_to.is_some());
    let is_restoring = shop.restore.as_ref().is_some_and(|it| it.phase != Phase::Done);
    let mut databases = shop.datastores.databases.iter();
    let is_moving = databases.any(|it| it.pending.is_some() || it.moving.as_ref().is_some_and(|it| !it.has_ended()));
    let certificates = plan.certificates.as_ref().zip(seen.certificates.known());
    let awaits_certificates = certificates.is_some_and(|(wanted, found)| {
        let lacks_public = wanted.public.is_some() && found.given.values().any(Result::is_err);
        wanted.waiting.is_some() || lacks_public || !found.unissued.is_empty()
    });
    is_upgrading
        || is_restoring
        || is_moving
        || crate::operation::region::is_changing(shop, seen)
        || awaits_certificates
        || autoscale::has_raised_minimum(seen)
        || !seen.contested.is_empty()
        || plan.tasks.iter().any(|task| task.disruption().is_some())
}

#[cfg(test)]
mod tests;
