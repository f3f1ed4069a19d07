//! Backups of all databases together. Comes in: what the agent beside each primary reports. Goes out: when a restore point is
//! made, and whether the shop can be recovered.
//! See docs/decisions/backups.md.

pub(super) mod creation;
#[cfg(test)]
mod tests;
pub(crate) mod validation;

use super::restore;
use crate::component::postgres::{Shard, Task, backup as settings, credentials};
use crate::datastore::postgres::backup::{POINT_NAME, Primary, Report};
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use crate::task::SecretRef;
use crate::{names, pod};
use jiff::civil::DateTime;
use jiff::{SignedDuration, Timestamp};
use shop_api::backup::{Backup, BackupStatus, Phase};
use shop_api::condition::{REGION_INACTIVE, RESTORING, SUSPENDED};
use shop_api::drill::DrillSummary;
use shop_contract::database::{ANALYTICS, CATALOG, CONTENT, INVENTORY, ORDERS, PAYMENTS};

pub(super) const FAILS: &str = ", which fails: ";
const EVERY_SECONDS: i64 = 120;
pub const TOO_OLD: SignedDuration = SignedDuration::from_mins(5);

/// The shards that a restore point has. `catalog` comes last. A database that is being added has no data yet, and the
/// points do not wait for it.
pub(super) fn shards(shop: &ValidatedShop) -> Vec<Shard<'_>> {
    let in_use = shop.datastores.databases.iter().filter(|it| !it.floor.is_being_added());
    [ORDERS, INVENTORY, CONTENT, ANALYTICS, PAYMENTS, CATALOG]
        .into_iter()
        .filter_map(|name| in_use.clone().find(|it| it.name == name))
        .flat_map(|it| Shard::all_of(shop, it))
        .collect()
}

fn report<'a>(shard: &Shard<'_>, seen: &'a Observed) -> Option<&'a Report> {
    let place = settings::place(shard.shop, &shard.shop.spec.backup.as_ref()?.repository);
    shard
        .view(seen)
        .known()?
        .backup
        .as_deref()
        .filter(|it| it.place == place)
}

/// In words.
pub(super) fn lacking_backup(shard: &Shard<'_>, seen: &Observed) -> Option<String> {
    let told = report(shard, seen);
    let problem = told
        .and_then(|it| it.problem.as_ref())
        .map(|(_, why)| format!("{FAILS}{why}"));
    (shard.shop.spec.backup.is_some() && !told.is_some_and(|it| it.is_continuous))
        .then(|| format!("a backup of {}{}", shard.label(), problem.unwrap_or_default()))
}

fn is_full(shard: &Shard<'_>, seen: &Observed) -> bool {
    shard.view(seen).known().is_some_and(|it| it.read_only)
}

pub(super) fn task(shop: &ValidatedShop) -> crate::Task {
    let primary = |shard: &Shard<'_>| Primary {
        stanza: shard.label(),
        host: names::host(&shop.namespace, &shard.scope()),
        database: shard.id.database.clone(),
    };
    Task::MakeRestorePoint {
        primaries: shards(shop).iter().map(primary).collect(),
        superuser_password: SecretRef::of(&shop.name, credentials::SUPERUSER),
        turn: match &shop.restore {
            Some(it) if it.phase == Phase::Stopping => -it.generation,
            _ => (shop.now.as_second() + offset_seconds(shop)) / EVERY_SECONDS,
        },
    }
    .into()
}

/// Shops create their restore points at different times.
fn offset_seconds(shop: &ValidatedShop) -> i64 {
    shop.uid.bytes().map(i64::from).sum()
}

/// The times at which the next restore point is due and at which the newest one becomes too old.
pub fn deadlines(shop: &ValidatedShop, status: Option<&BackupStatus>) -> Vec<Timestamp> {
    if shop.spec.backup.is_none() || shop.suspend {
        return Vec::new();
    }
    let second = shop.now.as_second();
    let next = Timestamp::from_second(second + EVERY_SECONDS - (second + offset_seconds(shop)) % EVERY_SECONDS);
    let too_old = status.and_then(|status| {
        let made = DateTime::strptime(POINT_NAME, status.newest_point.as_ref()?).ok()?;
        jiff::tz::Offset::UTC.to_timestamp(made).ok()?.checked_add(TOO_OLD).ok()
    });
    next.ok().into_iter().chain(too_old).collect()
}

pub fn restore_point(shop: &ValidatedShop, seen: &Observed) -> Option<crate::Task> {
    due_point(shop, seen).filter(|_| !restore::is_closed(shop, seen))
}

/// Not while the store is away or a volume nearly full: each try ends a file of WAL.
pub(super) fn due_point(shop: &ValidatedShop, seen: &Observed) -> Option<crate::Task> {
    let is_open = !shop.suspend && shop.has_sold && !shop.is_inactive_region();
    shop.spec.backup.as_ref().filter(|_| is_open)?;
    // Also at the former place, while the new one waits for a maintenance window.
    let place = |shard: &Shard<'_>| {
        let told = shard.view(seen).known()?.backup.as_deref()?;
        (told.is_continuous && !is_full(shard, seen)).then_some(&told.place)
    };
    let places: Vec<_> = shards(shop).iter().map(place).collect::<Option<_>>()?;
    let all_archive = places.iter().all(|it| *it == places[0]);
    seen.due(all_archive.then(|| task(shop))?)
}

/// What nobody tells now stays as it was told `before`.
pub fn status(
    shop: &ValidatedShop,
    seen: &Observed,
    before: Option<BackupStatus>,
    drills: &[DrillSummary],
) -> Option<BackupStatus> {
    let url = settings::place(shop, &shop.spec.backup.as_ref()?.repository);
    let mut status = before.filter(|it| it.url == url).unwrap_or_default();
    let rehearsals = drills.iter().filter_map(|it| it.last_run.as_ref()?.rehearsal.clone());
    let rehearsals = rehearsals.filter(|it| it.url == url).chain(status.last_rehearsal);
    status.last_rehearsal = rehearsals.max_by_key(|it| it.time.clone());
    status.url = url;
    let knows = |it: &&Report| it.problem.is_none() || it.last_backup.is_some();
    let reports = Vec::from_iter(shards(shop).iter().map(|it| report(it, seen).filter(knows)));
    if let Some(Some(it)) = reports.last() {
        (status.oldest_point, status.newest_point) = (it.oldest_point.clone(), it.newest_point.clone());
    }
    if reports.iter().all(Option::is_some) {
        status.last_backup = reports
            .iter()
            .flatten()
            .map(|it| it.last_backup.clone())
            .min()
            .flatten();
    }
    Some(status)
}

/// Status, reason and message of `Recoverable`.
pub fn verdict<'a>(
    shop: &ValidatedShop,
    backup: &Backup,
    status: &BackupStatus,
    seen: &'a Observed,
) -> (&'static str, &'a str, String) {
    let reach = status
        .newest_point
        .as_ref()
        .map_or("there is no restore point".into(), |it| {
            format!("the newest restore point is {it}")
        });
    let rehearsal = status.last_rehearsal.as_ref();
    let reach = match rehearsal.filter(|it| it.failure.is_none()) {
        Some(it) => format!("{reach}; verified by a restore test at {}", it.time),
        None if status.newest_point.is_some() => format!("{reach}; not verified by a restore test"),
        None => reach,
    };
    let no = |reason, why: &str| ("False", reason, format!("{why}; {reach}"));
    if shop.suspend {
        return ("Unknown", SUSPENDED, reach);
    }
    if shop.is_inactive_region() {
        return (
            "Unknown",
            REGION_INACTIVE,
            format!("only the active region takes backups; {reach}"),
        );
    }
    if let Some((reason, message)) = creation::verdict(shop, &backup.repository, seen) {
        return ("False", reason, message);
    }
    let shards = shards(shop);
    if let Some((shard, (reason, why))) = shards
        .iter()
        .find_map(|it| Some((it, report(it, seen)?.problem.as_ref()?)))
    {
        return no(reason.as_str(), &format!("{}: {why}", shard.words()));
    }
    let made = status
        .newest_point
        .as_ref()
        .and_then(|it| DateTime::strptime(POINT_NAME, it).ok());
    if made.is_none_or(|made| jiff::tz::Offset::UTC.to_datetime(shop.now).duration_since(made) > TOO_OLD) {
        let lacking = shards.iter().find_map(|it| match report(it, seen) {
            None => Some(format!(
                "the primary of {} does not answer in time, or does not have this spec.backup yet",
                it.words()
            )),
            Some(_) if is_full(it, seen) => Some(format!("the volume of {} is nearly full", it.words())),
            Some(told) => (!told.is_continuous).then(|| format!("a backup of {} is being taken", it.words())),
        });
        let why = lacking
            .as_deref()
            .or(seen.failure_of(&task(shop)))
            .unwrap_or(if shop.has_sold {
                "the next restore point is being created"
            } else {
                "restore points are created once the shop accepts orders"
            });
        return no(if made.is_some() { "PointTooOld" } else { "NoPointYet" }, why);
    }
    if let Some((point, why)) = rehearsal.and_then(|it| Some((&it.point, it.failure.as_ref()?))) {
        return no("RehearsalFailed", &format!("{point} could not be restored: {why}"));
    }
    let unexpired = |it| Some((it, report(it, seen)?.expiry_problem.as_ref()?));
    if let Some((shard, why)) = shards.iter().find_map(unexpired) {
        let why = format!(
            "{}: backups older than spec.backup.retentionDays cannot be deleted: {why}",
            shard.words()
        );
        return no("ExpiryFailed", &why);
    }
    if is_inside(&settings::endpoint(shop, &backup.repository)) {
        return no(
            "StoreInCluster",
            "the backups would be lost with this cluster: set spec.backup.store to a store outside it",
        );
    }
    if !backup.key_is_kept_elsewhere {
        let secret = &backup.repository.key_secret_ref.name;
        return no(
            "KeyOnlyInCluster",
            &format!("keep a copy of Secret {secret} outside this cluster, then set spec.backup.keyIsKeptElsewhere"),
        );
    }
    ("True", "PointArchived", reach)
}

/// What a restore still waits for: reason and message of `Restored`.
pub type Pending = (String, String);

fn has_primary(shard: &Shard<'_>, seen: &Observed) -> bool {
    shard.view(seen).known().is_some_and(|it| it.primary().is_some())
}

/// Of `spec.restoreFrom`. A first failure may be an accident.
pub fn pending_in_new_shop(shop: &ValidatedShop, seen: &Observed) -> Option<Pending> {
    let mut shards = shards(shop);
    shards.retain(|it| !has_primary(it, seen));
    let failure = shards.iter().find_map(|shard| {
        let first = *pod::of_stateful_set(seen, &shard.scope()).first()?;
        let mut containers = first.status.as_ref()?.container_statuses.iter().flatten();
        let end = containers
            .find(|it| it.restart_count > 1)?
            .last_state
            .as_ref()?
            .terminated
            .as_ref()?;
        let (reason, why) = end
            .message
            .as_ref()?
            .rsplit_once("not restored: ")?
            .1
            .split_once(": ")?;
        Some((reason.into(), format!("{}: {}", shard.words(), why.lines().next()?)))
    });
    failure.or_else(|| {
        Some((
            RESTORING.into(),
            format!("{} is being restored", shards.first()?.words()),
        ))
    })
}

/// By its name alone.
fn is_inside(endpoint: &str) -> bool {
    !endpoint.contains(['.', '[']) || endpoint.split(['.', ':']).any(|label| label == "svc")
}
