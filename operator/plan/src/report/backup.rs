//! `status.backup` and `status.restore`, with the conditions `Recoverable` and `Restored`.

use super::Running;
use super::conditions::Conditions;
use crate::observed::Observed;
use crate::operation::backup;
use crate::operation::restore;
use crate::template::annotation;
use shop_api::backup::{CONFIRM_ANNOTATION, Phase};
use shop_api::condition::{EXTERNAL_DATABASES, RECOVERABLE, RESTORED};
use shop_api::{ShopDeployment, ShopDeploymentStatus};

pub fn fill(
    status: &mut ShopDeploymentStatus,
    conditions: &mut Conditions,
    object: &ShopDeployment,
    Running { shop, plan, .. }: Running,
    seen: &Observed,
) {
    status.backup = backup::status(shop, seen, status.backup.take(), &status.drills);
    match shop.spec.backup.as_ref().zip(status.backup.as_ref()) {
        Some((wanted, found)) => {
            let (holds, reason, message) = backup::verdict(shop, wanted, found, seen);
            conditions.set(RECOVERABLE, holds, reason, &message);
        }
        None if shop.spec.postgres.external.is_some() => conditions.set(
            RECOVERABLE,
            "Unknown",
            EXTERNAL_DATABASES,
            "the databases are external, and their provider is responsible for backups",
        ),
        None => conditions.remove(RECOVERABLE),
    }
    // A refused edit may be the one that calls it off.
    let confirmed = annotation(&object.metadata, CONFIRM_ANNOTATION).filter(|_| object.spec == shop.spec);
    let next = restore::advance(shop, confirmed, plan, seen);
    status.restore = next.as_ref().map(|(it, _)| it.clone());
    if [&shop.restore, &status.restore].map(|it| Some(it.as_ref()?.phase))
        == [Phase::Stopping, Phase::Switching].map(Some)
    {
        status.restored_at = Some(format!("{:.0}", shop.now));
    }
    let done = conditions.before(RESTORED).filter(|it| it.status == "True");
    let (pending, summary) = match (next, &shop.spec.restore_from) {
        (Some((it, pending)), _) => (pending, restore::summary(shop, &it, seen)),
        (None, Some(from)) => (
            backup::pending_in_new_shop(shop, seen).filter(|_| done.is_none()),
            format!("the shop was restored from {}", from.point),
        ),
        (None, None) => return conditions.remove(RESTORED),
    };
    match pending {
        Some((reason, message)) => {
            conditions.set(RESTORED, "False", &reason, &message);
            if restore::is_closed(shop, seen) {
                status.message = format!("closed for a restore: {message}");
            }
        }
        None => conditions.set(
            RESTORED,
            "True",
            "PointRestored",
            done.map_or(&summary, |it| &it.message),
        ),
    }
}
