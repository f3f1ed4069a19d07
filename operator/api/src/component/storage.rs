//! The section `spec.storage`.

use crate::component::pods::{Pods, ServiceMetadata};
use crate::component::resources::{Resources, Storage};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// An object store with the S3 API: a server of the shop's own, reached inside the cluster as `https://<shop>-storage:7070`
/// (path style, region us-east-1; `http` without `spec.tls`), or one that exists (`external`).
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ObjectStorage {
    /// Names of 1 to 32 buckets, one for each use, such as `images`: 3 to 63 lower-case letters, digits and `-`. Each has
    /// an access key of its own: the bucket's name, with the secret key `<bucket>.secret-key` of the Secret
    /// `<shop>-storage`. A bucket that is taken out of the list is kept with its objects. A change restarts nothing.
    #[schemars(length(min = 1, max = 32))]
    #[schemars(inner(length(min = 3, max = 63), regex(pattern = r"^[a-z0-9][a-z0-9-]*[a-z0-9]$")))]
    #[schemars(extend("x-kubernetes-list-type" = "set"))]
    pub buckets: Vec<String>,
    /// Which of them holds the pictures of products; default: none, and none can be uploaded. No other shop may use it. A change
    /// replaces the pods of `product` gradually, and moves no picture.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 3, max = 63))]
    pub picture_bucket: Option<String>,
    /// Image with `/usr/bin/versitygw`; default: the one the operator was installed with. A change restarts the server.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 512))]
    pub image: Option<String>,
    /// The volume of the server. Its file system needs extended attributes, which most have. Objects are written without
    /// waiting for the disk: a node that loses its power may lose those of the last half minute.
    #[serde(default)]
    pub volume: Storage,
    /// Of the server.
    #[serde(default)]
    pub resources: Resources,
    /// Of the server, beside what `spec.pods` says of all. A change restarts it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pods: Option<Pods>,
    #[serde(flatten)]
    pub service_metadata: ServiceMetadata,
    /// A store that exists; default: none, the shop runs a server of its own. With it nothing runs: the buckets are
    /// looked for, and created where they are missing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub external: Option<ExternalStorage>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExternalStorage {
    /// Its address without a bucket, such as `https://s3.eu-central-1.amazonaws.com`.
    #[schemars(length(min = 8, max = 253), regex(pattern = r"^https?://[A-Za-z0-9.:\[\]-]+$"))]
    pub endpoint: String,
    /// Default: us-east-1, which most stores other than Amazon's accept.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 63), regex(pattern = r"^[a-z0-9-]+$"))]
    pub region: Option<String>,
    /// A Secret of the shop's namespace with the keys `access-key` and `secret-key`, good for all buckets. Its key
    /// `ca.crt`, if there, names the authorities (PEM) the endpoint's certificate may be from, besides the public ones; for
    /// backups, instead of them.
    pub secret_ref: StorageSecretRef,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct StorageSecretRef {
    /// Name of the Secret.
    #[schemars(length(min = 1, max = 253), regex(pattern = r"^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$"))]
    pub name: String,
}
