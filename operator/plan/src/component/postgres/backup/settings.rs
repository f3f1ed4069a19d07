//! `spec.backup` and `spec.restoreFrom`: checked, and as the file and the Secrets that `shop-sentinel backup` reads.

use super::super::{Shard, names, shards};
use crate::component::fragment::volume::PodVolumes;
use crate::component::storage::{self, ACCESS_KEY, AUTHORITY, SECRET_KEY};
use crate::component::{kafka, postgres, rabbitmq, redis};
use crate::names::COMPONENT;
use crate::observed::Observed;
use crate::operation::{Operation, Stage};
use crate::shop::ValidatedShop;
use crate::validate::Problems;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::ResourceExt;
use serde_json::{Value, json};
use shop_api::backup::{Phase, Repository};
use shop_api::spec::ExternalStorage;
use shop_contract::database::CATALOG;

pub const FILE: &str = "backup.json";
/// Names of volumes, and their folders in /etc.
const BACKUP: &str = "backup";
const RESTORE: &str = "restore";
const ENCRYPTION_KEY: &str = "encryption-key";

/// It reaches all members at once, also those that wait for their restart or whose image lacks a program.
/// pgBackRest takes no backup unless it finds its own name in it.
pub const ARCHIVE_COMMAND: &str = "test ! -d /etc/backup || ! command -v pgbackrest > /dev/null \
    || ! shop-sentinel backup version > /dev/null 2>&1 || shop-sentinel backup push %p";
/// Shell that keeps the agent running.
pub const BESIDE_MEMBER: &str = "while :; do nice shop-sentinel backup agent; sleep 5; done &";

/// `None`: the shop's own server.
fn store<'a>(shop: &'a ValidatedShop, repository: &'a Repository) -> Option<&'a ExternalStorage> {
    repository
        .store
        .as_ref()
        .or_else(|| shop.spec.storage.as_ref()?.external.as_ref())
}

pub fn endpoint(shop: &ValidatedShop, repository: &Repository) -> String {
    store(shop, repository).map_or_else(|| storage::endpoint(shop), |it| it.endpoint.clone())
}

pub(super) fn path(shop: &ValidatedShop, repository: &Repository) -> String {
    repository
        .path
        .clone()
        .unwrap_or_else(|| format!("/{}/{}", shop.namespace, shop.name))
}

pub fn place(shop: &ValidatedShop, repository: &Repository) -> String {
    format!(
        "{}/{}{}",
        endpoint(shop, repository),
        repository.bucket,
        path(shop, repository)
    )
}

/// Each with its volume and its field.
fn repositories(shop: &ValidatedShop) -> impl Iterator<Item = (&'static str, &'static str, &Repository)> {
    let backup = shop
        .spec
        .backup
        .iter()
        .map(|it| (BACKUP, "spec.backup", &it.repository));
    backup.chain(
        shop.spec
            .restore_from
            .iter()
            .map(|it| (RESTORE, "spec.restoreFrom", &it.repository)),
    )
}

/// Whether the original servers may start with other data than an empty database. The shop's own store is not checked,
/// because it starts after the databases.
pub fn guards_creation(shop: &ValidatedShop) -> bool {
    repositories(shop).any(|(name, _, it)| name == RESTORE || store(shop, it).is_some())
}

pub fn uses_own_store(shop: &ValidatedShop) -> bool {
    repositories(shop).any(|(.., it)| store(shop, it).is_none())
}

fn crontab(written: &Option<String>, default: &str) -> String {
    format!("{} UTC", written.as_deref().unwrap_or(default))
}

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
    }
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
            "cannot be set during {other}. {way_out}. Set restoreTo after the move has ended, or restore into a new shop"
        );
        problems.add("spec.backup.restoreTo", point, rule);
    }
    problems.between("spec.backup.retentionDays", backup.retention_days, 1, (1, 90));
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
        backup.is_some_and(|it| super::creation::is_withheld(shop, &it.repository, seen))
    };
    let runs = |shard: &Shard<'_>| super::has_primary(shard, seen);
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
        [Some(_), None] if !super::shards(shop).iter().all(runs) => problems.add(
            "spec.restoreFrom",
            "nothing",
            "cannot be removed until every database is running",
        ),
        _ => {}
    }
}

/// The Secret with the keys of the store, and the name of the secret one.
fn access(shop: &ValidatedShop, repository: &Repository) -> (String, String) {
    let own = storage::secret_key(&storage::object_name(&shop.name), &repository.bucket);
    store(shop, repository).map_or((own.secret, own.key), |it| {
        (it.secret_ref.name.clone(), SECRET_KEY.into())
    })
}

/// A database starts without them. Folders have their names, so that an old pod never uses its keys with new settings.
pub(in crate::component::postgres) fn with_secrets(shard: &Shard<'_>, volumes: PodVolumes) -> PodVolumes {
    let shop = shard.shop;
    // The servers of a move begin empty.
    repositories(shop)
        .filter(|(name, ..)| *name == BACKUP || shard.database.first == 0)
        .fold(volumes, |volumes, (name, _, it)| {
            let (secret, key) = access(shop, it);
            volumes
                .optional_secret(
                    &format!("{name}-store"),
                    &secret,
                    &[ACCESS_KEY, &key, AUTHORITY],
                    &format!("/etc/{name}/store/{secret}"),
                )
                .optional_secret(
                    &format!("{name}-key"),
                    &it.key_secret_ref.name,
                    &[ENCRYPTION_KEY],
                    &format!("/etc/{name}/key/{}", it.key_secret_ref.name),
                )
        })
}

fn described(shard: &Shard<'_>, name: &str, repository: &Repository) -> Value {
    let (shop, store) = (shard.shop, store(shard.shop, repository));
    let (secret, key) = access(shop, repository);
    let file = |folder, secret: &str, key: &str| {
        json!([
            format!("/etc/{name}/{folder}/{secret}/{key}"),
            format!("key {key} of Secret {secret}")
        ])
    };
    let mut described = json!({
        "stanza": shard.label(),
        "place": place(shop, repository),
        "options": {
            "repo1-s3-endpoint": endpoint(shop, repository),
            "repo1-s3-region": store.and_then(|it| it.region.as_deref()).unwrap_or(storage::REGION),
            "repo1-s3-bucket": repository.bucket,
            "repo1-path": path(shop, repository),
        },
        "secrets": {
            "repo1-s3-key-secret": file("store", &secret, &key),
            "repo1-cipher-pass": file("key", &repository.key_secret_ref.name, ENCRYPTION_KEY),
        },
    });
    if store.is_some() {
        described["secrets"]["repo1-s3-key"] = file("store", &secret, ACCESS_KEY);
        described["authorities"] = format!("/etc/{name}/store/{secret}/{AUTHORITY}").into();
    } else {
        described["options"]["repo1-s3-key"] = json!(repository.bucket);
        described["authorities"] = shop_contract::tls::path(shop_contract::tls::AUTHORITIES).into();
    }
    described
}

pub(in crate::component::postgres) fn file(shard: &Shard<'_>) -> Option<String> {
    let shop = shard.shop;
    repositories(shop).next()?;
    let serving = shop.database(&shard.id.database);
    let is_kept = !serving
        .moving
        .as_ref()
        .is_some_and(|it| it.is_rehearsal_copy(serving, shard.database));
    let backup = shop.spec.backup.as_ref().filter(|_| is_kept).map(|it| {
        json!({
            "repository": described(shard, BACKUP, &it.repository),
            "full": crontab(&it.full_schedule, "0 2 * * Sun"),
            "incremental": crontab(&it.incremental_schedule, "0 2 * * *"),
            "retention_days": it.retention_days.unwrap_or(14),
            "keeps_points": shard.id.database == CATALOG,
        })
    });
    let restore = shop.spec.restore_from.as_ref().map(|it| {
        let all = shop.datastores.databases.iter().flat_map(shards::ids);
        json!({
            "repository": described(shard, RESTORE, &it.repository),
            "point": it.point,
            "is_rehearsal": it.rehearsal,
            "stanzas": Vec::from_iter(all.map(|id| names::label(&id))),
        })
    });
    let mut file = json!({"backup": backup, "restore": restore});
    // The servers of a move join the existing backups.
    if guards_creation(shop) && shard.database.first == 0 {
        file["guards_creation"] = json!(true);
    }
    Some(format!("{file:#}"))
}
