//! The rules for `spec.backup` and `spec.restoreFrom`.

use super::{creation, has_primary, shards};
use crate::arbiter::{Operation, Stage};
use crate::component::postgres::Shard;
use crate::component::postgres::backup::{crontab, endpoint, identity, path, place, repositories, stores};
use crate::component::{kafka, postgres, rabbitmq, redis};
use crate::names::COMPONENT;
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use crate::validation::Problems;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::ResourceExt;
use shop_api::backup::Phase;

pub fn check(shop: &ValidatedShop, problems: &mut Problems) {
    for (_, field, it) in repositories(shop) {
        if it.store.is_none()
            && !shop
                .spec
                .storage
                .as_ref()
                .is_some_and(|own| own.buckets.contains(&it.bucket))
        {
            problems.add(
                format!("{field}.bucket"),
                &it.bucket,
                format!("must be listed in spec.storage.buckets, unless {field}.store is set"),
            );
        } else if !endpoint(shop, it).starts_with("https://") {
            problems.add(format!("{field}.store"), endpoint(shop, it), "must use HTTPS");
        }
        problems.between(&format!("{field}.parallelism"), it.parallelism, 1, (1, 64));
    }
    check_identities(shop, problems);
    let reaches_out = shop.spec.email.is_some() || shop.spec.payment.is_some() || !shop.spec.webhooks.is_empty();
    if reaches_out && shop.spec.restore_from.as_ref().is_some_and(|it| it.rehearsal) {
        problems.add(
            "spec.restoreFrom.rehearsal",
            true,
            "cannot be combined with spec.email, spec.payment or spec.webhooks",
        );
    }
    let Some(backup) = &shop.spec.backup else {
        if let Some(it) = &shop.restore
            && it.phase != Phase::Done
        {
            problems.add(
                "spec.backup",
                "nothing",
                "cannot be removed during a restore: remove only restoreTo first",
            );
        }
        return;
    };
    if shop
        .spec
        .restore_from
        .as_ref()
        .is_some_and(|it| place(shop, &it.repository) == place(shop, &backup.repository))
    {
        problems.add(
            "spec.backup.path",
            path(shop, &backup.repository),
            "must differ from the path of spec.restoreFrom",
        );
    }
    for (field, written) in [
        ("fullSchedule", &backup.full_schedule),
        ("incrementalSchedule", &backup.incremental_schedule),
    ] {
        let comes = || cronexpr::parse_crontab(&crontab(written, "")).is_ok_and(|it| it.find_next(shop.now).is_ok());
        if let Some(text) = written.as_ref().filter(|_| !comes()) {
            problems.add(
                format!("spec.backup.{field}"),
                text,
                "must be a cron schedule that matches a future time, such as 0 2 * * Sun",
            );
        }
    }
    let is_done = |point: &String| shop.restore.as_ref().is_some_and(|it| it.point == *point);
    if let Some(point) = backup.restore_to.as_ref().filter(|it| !is_done(it))
        && let Some(other) = shop.blocker_of(&Operation::of_shop(Stage::Restore))
    {
        let way_out = if other.stage == Stage::UndoWindow {
            "For a point before the cutover, revert the edit that started the move; for a later point, set \
             spec.postgres.moves.undoWindow to 2m"
        } else {
            "Revert the edit that started the move, which keeps all restore points"
        };
        let rule = format!(
            "cannot be set during {other}. {way_out}. Remove restoreTo until the move has ended, or restore into a new shop"
        );
        problems.add("spec.backup.restoreTo", point, rule);
    }
    problems.between("spec.backup.retentionDays", backup.retention_days, 1, (1, 90));
}

/// The databases have one ServiceAccount for both stores.
fn check_identities(shop: &ValidatedShop, problems: &mut Problems) {
    let merged = identity(shop);
    let identities = stores(shop).filter_map(|it| it.workload_identity.as_ref());
    let mut annotations = identities.flat_map(|it| &it.service_account_annotations);
    if let Some((key, _)) = annotations.find(|(key, value)| merged.get(*key) != Some(value)) {
        let rule = "must have the same value for spec.backup, because the databases have one ServiceAccount";
        problems.add(
            "spec.restoreFrom.store.workloadIdentity.serviceAccountAnnotations",
            key,
            rule,
        );
    }
}

/// All databases begin at the same point, or all empty.
pub fn check_edit(shop: &ValidatedShop, created: Option<&Time>, seen: &Observed, problems: &mut Problems) {
    let mut refuse_claims = |point: &String, counts: &dyn Fn(&PersistentVolumeClaim, &str) -> bool| {
        let has_state = |claim: &&PersistentVolumeClaim| {
            let component = claim.labels().get(COMPONENT).map_or("", String::as_str);
            [postgres::NAME, rabbitmq::NAME, redis::NAME, kafka::NAME].contains(&component) && counts(claim, component)
        };
        if let Some(claim) = seen.claims.known().into_iter().flatten().find(has_state) {
            let rule = format!(
                "needs new volumes, but {} belongs to an earlier shop: restore under another name, or remove \
                 restoreFrom to keep using that data",
                claim.name_any()
            );
            problems.add("spec.restoreFrom.point", point, rule);
        }
    };
    let Some(accepted) = seen.accepted_spec.known().filter(|it| it.shop == shop.uid) else {
        if let Some(wanted) = shop.spec.restore_from.as_ref().filter(|_| !shop.has_sold) {
            refuse_claims(&wanted.point, &|_, _| true);
        }
        return;
    };
    let is_withheld = || {
        let backup = accepted.spec.backup.as_ref();
        backup.is_some_and(|it| creation::is_withheld(shop, &it.repository, seen))
    };
    let runs = |shard: &Shard<'_>| has_primary(shard, seen);
    match [&accepted.spec, &shop.spec].map(|spec| spec.restore_from.as_ref().map(|it| &it.point)) {
        [None, Some(now)] if is_withheld() => refuse_claims(now, &|claim, component| {
            component != postgres::NAME && claim.metadata.creation_timestamp.as_ref() < created
        }),
        [before, Some(now)] if before != Some(now) => {
            problems.add(
                "spec.restoreFrom.point",
                now,
                "can be set only when a shop is created, or while the condition Recoverable suggests it: restore into a new shop",
            );
        }
        [Some(_), None] if !shards(shop).iter().all(runs) => problems.add(
            "spec.restoreFrom",
            "nothing",
            "cannot be removed until every database is running",
        ),
        _ => {}
    }
}
