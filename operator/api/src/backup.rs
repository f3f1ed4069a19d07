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
    /// Say true once the encryption key is also kept outside this cluster; until then `Recoverable` is false.
    #[serde(default)]
    pub key_is_kept_elsewhere: bool,
    /// When all data are copied, as in cron, in UTC; default `0 2 * * Sun`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 100))]
    pub full_schedule: Option<String>,
    /// When what has changed is copied; default `0 2 * * *`. A restore replays the WAL since then.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 100))]
    pub incremental_schedule: Option<String>,
    /// For how many days a point can be restored, 1 to 90; default 14. What is older is deleted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 90))]
    pub retention_days: Option<u16>,
    /// A point that this shop is to go back to, such as `20270101T120000Z`. It is loaded beside the data while the shop sells,
    /// and nothing more happens until somebody confirms it as the condition `Restored` says. Removing it calls that off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 16), regex(pattern = r"^[0-9]{8}T[0-9]{6}Z$"))]
    pub restore_to: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Repository {
    /// A store with the S3 API over HTTPS; default: that of `spec.storage`, which has to name the bucket.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub store: Option<ExternalStorage>,
    /// In `store` it has to exist.
    #[schemars(length(min = 3, max = 63), regex(pattern = r"^[a-z0-9][a-z0-9.-]*[a-z0-9]$"))]
    pub bucket: String,
    /// A folder in the bucket, for one shop alone; default `/<namespace>/<name>` of this shop.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 200), regex(pattern = r"^(/[A-Za-z0-9][A-Za-z0-9._-]*)+$"))]
    pub path: Option<String>,
    /// A Secret of the shop's namespace with a long random `encryption-key`. Nothing can be restored without that, and
    /// another key needs another `path`.
    pub key_secret_ref: StorageSecretRef,
}

/// The backups of another shop, or of an earlier one. They are only read.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct RestoreFrom {
    #[serde(flatten)]
    pub repository: Repository,
    /// Such as `20270101T120000Z`: from that shop's `status.backup`, or a name in the folder `points` of its path.
    #[schemars(length(max = 16), regex(pattern = r"^[0-9]{8}T[0-9]{6}Z$"))]
    pub point: String,
    /// For a copy that customers must not hear from: it forgets their webhooks, may have no `email`, `payment` or `webhooks`,
    /// and the operator has no
    /// metrics of its status, and so no alerts. Default false.
    #[serde(default)]
    pub rehearsal: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct BackupStatus {
    /// Endpoint, bucket and path.
    pub url: String,
    /// For `spec.restoreFrom.point`. A point is named by its time, in UTC.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub newest_point: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub oldest_point: Option<String>,
    /// Every database has a backup that ended then or later; RFC 3339.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_backup: Option<String>,
    /// The last drill that has shown whether these backups can be restored.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_rehearsal: Option<Rehearsal>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Rehearsal {
    /// As in `status.backup`.
    pub url: String,
    pub point: String,
    /// When it began; RFC 3339.
    pub time: String,
    /// The age of the point then: what the loss of the cluster would have cost (RPO).
    pub loss_seconds: u32,
    /// Until the copy passed a synthetic order (RTO).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub restore_seconds: Option<u32>,
    /// Why the point could not be restored.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failure: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct RestoreStatus {
    pub point: String,
    /// Of the spec that has asked for it.
    pub generation: i64,
    /// It can be called off until it is `Switching`.
    pub phase: Phase,
    /// For the annotation `shop-operator.io/confirm-restore`, while the point is loaded and waits for that.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub confirmation: Option<String>,
    /// Made when the shop had closed, if that succeeded: going back to it undoes this restore.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_point: Option<String>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Phase {
    #[default]
    Loading,
    Stopping,
    Switching,
    Done,
}
