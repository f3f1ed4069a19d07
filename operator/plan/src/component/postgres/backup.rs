//! `spec.backup` and `spec.restoreFrom` as the file and the Secrets that `shop-sentinel backup` reads.

use super::store::ENTRIES;
use super::{Database, Shard, names, shards};
use crate::component::fragment::volume::PodVolumes;
use crate::component::storage::{self, ACCESS_KEY, AUTHORITY, external};
use crate::datastore::postgres::Addition;
use crate::shop::ValidatedShop;
use serde_json::{Value, json};
use shop_api::backup::Repository;
use shop_api::region::RegionPhase;
use shop_api::spec::{ExternalStorage, ShopDeploymentSpec};
use shop_contract::database::CATALOG;
use std::collections::BTreeMap;

pub const FILE: &str = "backup.json";
/// Names of volumes, and their folders in /etc.
const BACKUP: &str = "backup";
const RESTORE: &str = "restore";
const ENCRYPTION_KEY: &str = "encryption-key";

/// It reaches all members at once, also those that wait for their restart or whose image lacks a program.
/// pgBackRest takes no backup unless it finds its own name in it.
pub const ARCHIVE_COMMAND: &str = "test ! -d /etc/backup || ! command -v pgbackrest > /dev/null \
    || ! shop-sentinel backup version > /dev/null 2>&1 || shop-sentinel backup push %p";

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

pub fn path(shop: &ValidatedShop, repository: &Repository) -> String {
    let path = repository.path.clone();
    let path = path.unwrap_or_else(|| format!("/{}/{}", shop.namespace, shop.name));
    // After a failover, both regions can archive WAL files with the same name.
    match &shop.region {
        Some(region) => format!("{}-{}", path.trim_end_matches('/'), region.own.name),
        None => path,
    }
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
pub fn repositories(shop: &ValidatedShop) -> impl Iterator<Item = (&'static str, &'static str, &Repository)> {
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
/// because it starts after the databases. A standby region clones its data, and so needs no check.
pub fn guards_creation(shop: &ValidatedShop) -> bool {
    let is_clone = shop
        .region
        .as_ref()
        .is_some_and(|it| matches!(it.phase(), RegionPhase::Standby | RegionPhase::Rebuilding));
    !is_clone && repositories(shop).any(|(name, _, it)| name == RESTORE || store(shop, it).is_some())
}

/// Whether `spec.backup` writes to another store than the shop's own.
pub(super) fn has_external_store(spec: &ShopDeploymentSpec) -> bool {
    let is_external = spec.storage.as_ref().is_some_and(|it| it.external.is_some());
    spec.backup
        .as_ref()
        .is_some_and(|it| it.repository.store.is_some() || is_external)
}

pub fn uses_own_store(shop: &ValidatedShop) -> bool {
    repositories(shop).any(|(.., it)| store(shop, it).is_none())
}

pub fn crontab(written: &Option<String>, default: &str) -> String {
    format!("{} UTC", written.as_deref().unwrap_or(default))
}

/// The annotations of the members' ServiceAccount.
pub fn identity(shop: &ValidatedShop) -> BTreeMap<String, String> {
    external::account_annotations(stores(shop))
}

pub fn stores(shop: &ValidatedShop) -> impl Iterator<Item = &ExternalStorage> {
    repositories(shop).filter_map(|(.., it)| store(shop, it))
}

/// The Secret for the store, and the entries to mount.
fn credentials(shop: &ValidatedShop, repository: &Repository) -> Option<(String, Vec<String>)> {
    let Some(store) = store(shop, repository) else {
        let own = storage::secret_key(&storage::object_name(&shop.name), &repository.bucket);
        return Some((own.secret, vec![ACCESS_KEY.into(), own.key, AUTHORITY.into()]));
    };
    Some((store.secret_ref.as_ref()?.name.clone(), ENTRIES.map(Into::into).into()))
}

/// A database starts without them. Folders have their names, so that an old pod never uses its keys with new settings.
pub(super) fn with_secrets(shard: &Shard<'_>, volumes: PodVolumes) -> PodVolumes {
    let shop = shard.shop;
    // The servers of a move and those of an added database begin empty.
    repositories(shop)
        .filter(|(name, ..)| *name == BACKUP || shard.database.is_original())
        .fold(volumes, |mut volumes, (name, _, it)| {
            if let Some((secret, entries)) = credentials(shop, it) {
                let folder = format!("/etc/{name}/store/{secret}");
                volumes = volumes.optional_secret(&format!("{name}-store"), &secret, &entries, &folder);
            }
            volumes.optional_secret(
                &format!("{name}-key"),
                &it.key_secret_ref.name,
                &[ENCRYPTION_KEY],
                &format!("/etc/{name}/key/{}", it.key_secret_ref.name),
            )
        })
}

/// Transfers mostly wait for the store, so their number is limited by memory and not by CPUs.
fn processes(shard: &Shard<'_>, repository: &Repository) -> u64 {
    let by_memory = (shard.database.memory.0 >> 27).clamp(2, 16);
    let most = (shard.database.memory.0 >> 26).max(2);
    repository.parallelism.map_or(by_memory, |it| most.min(it.into()))
}

fn described(shard: &Shard<'_>, name: &str, repository: &Repository) -> Value {
    let shop = shard.shop;
    let secret = credentials(shop, repository)
        .map(|(secret, _)| secret)
        .unwrap_or_default();
    let folder = format!("/etc/{name}/store/{secret}");
    let entry = |key: &str| json!([format!("{folder}/{key}"), format!("key {key} of Secret {secret}")]);
    let key = &repository.key_secret_ref.name;
    let mut described = json!({
        "stanza": shard.label(),
        "place": place(shop, repository),
        "processes": processes(shard, repository),
        "secrets": {
            "repo1-cipher-pass": [format!("/etc/{name}/key/{key}/{ENCRYPTION_KEY}"), format!("key {ENCRYPTION_KEY} of Secret {key}")],
        },
    });
    if let Some(store) = store(shop, repository) {
        let access = super::store::access(store, &repository.bucket, &folder);
        described["options"] = json!(access.options);
        for (option, key) in access.secrets {
            described["secrets"][option] = entry(key);
        }
        if let Some((option, key, implied)) = access.optional {
            described["optional_secret"] =
                json!({"option": option, "file": format!("{folder}/{key}"), "implies": implied});
        }
        described["authorities"] = format!("{folder}/{AUTHORITY}").into();
    } else {
        described["options"] = json!({
            "repo1-s3-endpoint": storage::endpoint(shop),
            "repo1-s3-region": storage::REGION,
            "repo1-s3-bucket": repository.bucket,
            "repo1-s3-key": repository.bucket,
        });
        described["secrets"]["repo1-s3-key-secret"] = entry(&storage::secret_key(&secret, &repository.bucket).key);
        described["authorities"] = shop_contract::tls::path(shop_contract::tls::AUTHORITIES).into();
    }
    described["options"]["repo1-path"] = path(shop, repository).into();
    described
}

pub(crate) fn file(shard: &Shard<'_>) -> Option<String> {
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
    let is_restored = |database: &&Database| database.floor.addition.is_none();
    let restore = shop
        .spec
        .restore_from
        .as_ref()
        .filter(|_| is_restored(&serving))
        .map(|it| {
            let all = shop
                .datastores
                .databases
                .iter()
                .filter(is_restored)
                .flat_map(shards::ids);
            json!({
                "repository": described(shard, RESTORE, &it.repository),
                "point": it.point,
                "is_rehearsal": it.rehearsal,
                "stanzas": Vec::from_iter(all.map(|id| names::label(&id))),
            })
        });
    let mut file = json!({"backup": backup, "restore": restore});
    if backup.is_some() && shard.id.database == CATALOG {
        let sides = shop.datastores.databases.iter().flat_map(Database::sides);
        let stanzas = Vec::from_iter(sides.flat_map(shards::ids).map(|id| names::label(&id)));
        file["backup"]["shop"] = json!({"uid": shop.uid, "stanzas": stanzas});
    }
    // The servers of a move join the existing backups, and so does an added database when it first starts.
    let is_permitted = serving.floor.addition == Some(Addition::Permitted);
    if guards_creation(shop) && shard.database.first == 0 && !is_permitted {
        file["guards_creation"] = json!(true);
    }
    Some(format!("{file:#}"))
}
