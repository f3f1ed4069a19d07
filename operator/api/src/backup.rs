//! `spec.backup`, `spec.restoreFrom`, `status.backup` and `status.restore`.

use crate::component::storage::{ExternalStorage, StorageSecretRef};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Set to `status.restore.confirmation`, it lets the shop go back to `spec.backup.restoreTo`.
pub const CONFIRM_ANNOTATION: &str = "shop-operator.io/confirm-restore";

/// Encrypted backups and WAL of all databases, and a restore point for the whole shop every two minutes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Backup {
    #[serde(flatten)]
    pub repository: Repository,
    /// Set this to true once a copy of the encryption key is stored outside this cluster. Until then, the `Recoverable`
    /// condition is false. Defaults to false.
    #[serde(default)]
    pub key_is_kept_elsewhere: bool,
    /// The schedule of full backups, in cron format and in UTC. Defaults to `0 2 * * Sun`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 100))]
    pub full_schedule: Option<String>,
    /// The schedule of incremental backups, in cron format and in UTC. A restore replays the WAL written since the
    /// preceding backup. Defaults to `0 2 * * *`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 100))]
    pub incremental_schedule: Option<String>,
    /// The number of days for which a restore point remains available, from 1 to 90. Older backups and WAL are deleted.
    /// Defaults to 14.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 90))]
    pub retention_days: Option<u16>,
    /// Requests an in-place point-in-time recovery (PITR) of this shop to a restore point, such as `20270101T120000Z`.
    /// The restore point is loaded alongside the live data while the shop stays available. The restore then waits until
    /// you confirm it as described in the `Restored` condition. Removing the field cancels the restore, unless it has
    /// reached the `Switching` phase.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 16), regex(pattern = r"^[0-9]{8}T[0-9]{6}Z$"))]
    pub restore_to: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Repository {
    /// The object store that holds the backups. It must use HTTPS. Defaults to the store in
    /// `spec.storage`, which must then list the bucket.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub store: Option<ExternalStorage>,
    /// The name of the bucket or Azure container that holds the backups. If `store` is set, the bucket must already exist.
    #[schemars(length(min = 3, max = 63), regex(pattern = r"^[a-z0-9][a-z0-9.-]*[a-z0-9]$"))]
    pub bucket: String,
    /// The directory of the backups in the bucket. Only one shop may write to it. Defaults to `/<namespace>/<name>` of
    /// this shop.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 200), regex(pattern = r"^(/[A-Za-z0-9][A-Za-z0-9._-]*)+$"))]
    pub path: Option<String>,
    /// A Secret in the shop's namespace whose `encryption-key` entry contains a long random key. The backups cannot be
    /// restored without this key. Using a different key requires a different `path`.
    pub key_secret_ref: StorageSecretRef,
    /// The number of files that each database transfers at the same time, from 1 to 64. Each transfer needs about 30 MiB
    /// of the database's memory. Defaults to one for each 128 MiB of that memory, between 2 and 16. A database uses at
    /// most one for each 64 MiB. Changing it does not restart any pods.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 64))]
    pub parallelism: Option<u16>,
}

/// The backups of another shop, or of an earlier one. They are only read.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct RestoreFrom {
    #[serde(flatten)]
    pub repository: Repository,
    /// The name of the restore point, such as `20270101T120000Z`. Take it from `status.backup` of the source shop, or
    /// from the `points` directory under its backup path.
    #[schemars(length(max = 16), regex(pattern = r"^[0-9]{8}T[0-9]{6}Z$"))]
    pub point: String,
    /// Marks the shop as a test copy that must not contact customers. If true, the customers' webhooks are removed from
    /// the restored data, and `email`, `payment` and `webhooks` must not be set in the spec. The operator exports no
    /// status metrics for the copy, so no alerts based on them fire. Defaults to false.
    #[serde(default)]
    pub rehearsal: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct BackupStatus {
    /// The location of the backups, consisting of the endpoint, bucket and path.
    pub url: String,
    /// The newest restore point, which can be used in `spec.restoreFrom.point`. Restore points are named after their
    /// time in UTC.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub newest_point: Option<String>,
    /// The oldest restore point that is still available.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub oldest_point: Option<String>,
    /// The time at or after which every database last completed a backup, in RFC 3339 format.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_backup: Option<String>,
    /// The result of the most recent restore test, which is a drill that established whether these backups can be
    /// restored.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_rehearsal: Option<Rehearsal>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Rehearsal {
    /// The location of the tested backups, in the same form as `status.backup.url` of the ShopDeployment.
    pub url: String,
    /// The restore point that was tested.
    pub point: String,
    /// The time at which the test started, in RFC 3339 format.
    pub time: String,
    /// The age of the restore point when the test started, in seconds. It is the amount of data that losing the cluster
    /// at that time would have cost (RPO).
    pub loss_seconds: u32,
    /// The time until the restored copy completed a synthetic order, in seconds (RTO).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub restore_seconds: Option<u32>,
    /// The reason why the restore point could not be restored. It is absent if the test succeeded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failure: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct RestoreStatus {
    /// The restore point that is being restored.
    pub point: String,
    /// The `metadata.generation` of the spec that requested the restore.
    pub generation: i64,
    /// The phase of the restore. In `Loading`, the restore point is loaded alongside the live data and then awaits
    /// confirmation. In `Stopping`, the gateway and the services are stopped. In `Switching`, the databases switch to
    /// the restored data, and the restore can no longer be cancelled. `Done` means that all databases have switched.
    pub phase: Phase,
    /// The value to set in the `shop-operator.io/confirm-restore` annotation to confirm the restore. It is present
    /// while the restore point is loaded and awaits confirmation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub confirmation: Option<String>,
    /// The restore point that was created after the shop stopped serving, if creating it succeeded. Restoring to it
    /// undoes this restore.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_point: Option<String>,
    /// True if an earlier restore was interrupted after only some databases had switched. The shop stays closed until
    /// a restore has finished. `point` is empty while `spec.backup.restoreTo` is not set.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_partly_restored: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Phase {
    #[default]
    Loading,
    Stopping,
    Switching,
    Done,
}
