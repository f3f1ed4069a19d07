//! The section `spec.storage`.

use crate::component::pods::{Pods, ServiceMetadata};
use crate::component::resources::{Resources, Storage};
use crate::rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// An object store with the S3 API: a server of the shop's own, reached inside the cluster as `https://<shop>-storage:7070`
/// (path style, region us-east-1; `http` without `spec.tls`), or one that exists (`external`).
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ObjectStorage {
    /// The names of 1 to 32 buckets, one for each purpose, such as `images`. A name consists of 3 to 63 lowercase
    /// letters, digits and `-`. Each bucket has its own credentials: the access key is the bucket name, and the secret
    /// key is the `<bucket>.secret-key` entry of the Secret `<shop>-storage`. A bucket that is removed from the list is
    /// retained with its objects. Changing the list does not restart any pods.
    #[schemars(length(min = 1, max = 32))]
    #[schemars(inner(length(min = 3, max = 63), regex(pattern = r"^[a-z0-9][a-z0-9-]*[a-z0-9]$")))]
    #[schemars(extend("x-kubernetes-list-type" = "set"))]
    pub buckets: Vec<String>,
    /// The entry of `buckets` that stores product pictures. The bucket must not be shared with another shop. If unset,
    /// pictures cannot be uploaded. Changing it triggers a rolling update of the `product` service and does not move
    /// existing pictures.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 3, max = 63))]
    pub picture_bucket: Option<String>,
    /// The container image of the storage server. It must contain `/usr/bin/versitygw`. Defaults to the image that the
    /// operator was installed with. Changing it restarts the server.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 512))]
    pub image: Option<String>,
    /// The persistent volume of the storage server. Its file system must support extended attributes, as most do.
    /// Writes are acknowledged before they reach the disk, so a power failure on the node can lose the objects written
    /// in the last 30 seconds. The volume is retained when the shop is deleted.
    #[serde(default)]
    pub volume: Storage,
    /// The compute resources of the storage server. Unset values are derived from `spec.audience`. Changing them
    /// restarts the pod.
    #[serde(default)]
    pub resources: Resources,
    /// Scheduling constraints, labels and annotations for the storage server, merged with `spec.pods`. Changing them
    /// restarts the server.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pods: Option<Pods>,
    #[serde(flatten)]
    pub service_metadata: ServiceMetadata,
    /// An existing S3-compatible object store to use. If set, the shop runs no storage server, and the operator creates
    /// any missing buckets in that store, unless it uses `workloadIdentity`. By default, the shop runs its own server.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub external: Option<ExternalStorage>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [rule::a_store_has_credentials()]))]
pub struct ExternalStorage {
    /// The API of the object store: `S3`, `GCS` for Google Cloud Storage, or `Azure` for Azure Blob Storage.
    /// `spec.storage.external` supports only `S3`. Defaults to `S3`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub provider: Option<StoreProvider>,
    /// The URL of the object store without a bucket name, such as `https://s3.eu-central-1.amazonaws.com`,
    /// `https://storage.googleapis.com` or `https://ACCOUNT.blob.core.windows.net`.
    #[schemars(length(min = 8, max = 253), regex(pattern = r"^https?://[A-Za-z0-9.:\[\]-]+$"))]
    pub endpoint: String,
    /// The region of an S3 store. Defaults to the region in the name of an Amazon S3 endpoint, and otherwise to
    /// `us-east-1`, which most other stores accept.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 63), regex(pattern = r"^[a-z0-9-]+$"))]
    pub region: Option<String>,
    /// Where requests name an S3 bucket or an Azure account: `Path` or `VirtualHost`. With `VirtualHost`, the name of a
    /// bucket is prefixed to the host name of `endpoint`. Defaults to `Path` for S3, and to `VirtualHost` for Azure.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub addressing_style: Option<AddressingStyle>,
    /// A Secret in the shop's namespace with credentials that are valid for all buckets. S3 uses the keys `access-key`
    /// and `secret-key`, and for backups also an optional `session-token`. GCS uses `service-account.json`. Azure uses
    /// `account-key` or `sas-token`, and with `Path` addressing also `account`. The optional key `ca.crt` contains PEM-encoded CA
    /// certificates for verifying the endpoint. They are trusted in addition to the public CAs, except for backups,
    /// where they replace the public CAs. With `workloadIdentity`, only `ca.crt` is read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret_ref: Option<StorageSecretRef>,
    /// Authenticates with temporary credentials for the pods' ServiceAccounts instead of a stored key. It supports IAM
    /// roles for service accounts (IRSA) for S3, and Workload Identity Federation for GKE for GCS.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub workload_identity: Option<WorkloadIdentity>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum StoreProvider {
    #[default]
    S3,
    #[serde(rename = "GCS")]
    Gcs,
    Azure,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum AddressingStyle {
    Path,
    VirtualHost,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct WorkloadIdentity {
    /// Up to 16 annotations for the ServiceAccounts of the pods that use the store, such as
    /// `eks.amazonaws.com/role-arn`. Changing them triggers a rolling restart of these pods.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(extend("maxProperties" = 16, "x-kubernetes-validations" = [rule::no_reserved_annotations()]))]
    pub service_account_annotations: BTreeMap<String, String>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct StorageSecretRef {
    /// The name of the Secret.
    #[schemars(length(min = 1, max = 253), regex(pattern = r"^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$"))]
    pub name: String,
}
