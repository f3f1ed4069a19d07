//! The settings of the object store, what was found in it, and the tasks of its driver.

use crate::shop::Storage;
use crate::task::{SecretRef, Summary};
use k8s_openapi::api::core::v1::ResourceRequirements;
use serde::{Deserialize, Serialize};

/// The access key that may do everything on the shop's own server; no bucket can have this name.
pub const ROOT: &str = "shop_root";

/// An S3 endpoint and the buckets it should have.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Store {
    /// `https://demo-storage.default.svc:7070`.
    pub endpoint: String,
    pub region: String,
    /// Requests name the bucket in the host name instead of the path.
    pub is_virtual_host: bool,
    pub buckets: Vec<String>,
    pub keys: Keys,
}

/// Whose access keys they are, and the Secret that holds them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Keys {
    /// On the shop's own server each bucket has one of its name, made by [`ROOT`]. [`secret_key`] says where they lie.
    Generated { secret: String },
    /// The user's own, one for all buckets: [`ACCESS_KEY`], [`SECRET_KEY`] and perhaps [`AUTHORITY`].
    External { secret: String },
}

pub const ACCESS_KEY: &str = "access-key";
pub const SECRET_KEY: &str = "secret-key";
pub const AUTHORITY: &str = "ca.crt";

/// The secret key of an access key, in the generated Secret.
pub fn secret_key(secret: &str, access_key: &str) -> SecretRef {
    SecretRef {
        secret: secret.into(),
        key: format!("{access_key}.{SECRET_KEY}"),
    }
}

impl Store {
    /// Every key of a Secret that a log-in needs.
    pub fn secrets(&self) -> Vec<SecretRef> {
        match &self.keys {
            Keys::Generated { secret } => {
                let access_keys = self.buckets.iter().map(String::as_str).chain([ROOT]);
                access_keys.map(|access_key| secret_key(secret, access_key)).collect()
            }
            Keys::External { secret } => [ACCESS_KEY, SECRET_KEY]
                .map(|key| SecretRef {
                    secret: secret.clone(),
                    key: key.into(),
                })
                .into(),
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct View {
    /// Buckets that are not there or do not open with their key.
    pub missing: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Settings {
    pub buckets: Vec<String>,
    pub region: String,
    pub server: Server,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
pub enum Server {
    /// Runs beside the shop.
    Own {
        image: String,
        /// The installation's, which also has `free-space`.
        own_image: String,
        volume: Storage,
        resources: ResourceRequirements,
    },
    External {
        endpoint: String,
        /// The user's own.
        secret: Option<String>,
        is_virtual_host: bool,
        /// The operator has no credentials then.
        has_workload_identity: bool,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Task {
    /// Makes what is missing; takes nothing away.
    EnsureBuckets(Store),
}

impl Task {
    pub fn summary(&self) -> Summary {
        let Task::EnsureBuckets(store) = self;
        Summary {
            secrets: store.secrets(),
            ..Summary::new("ensure_buckets", &store.endpoint)
        }
    }
}
