//! An entry of the map `spec.services`.

use crate::autoscaling::{Autoscaling, Worker};
use crate::component::pods::{Pods, ServiceMetadata};
use crate::component::resources::Resources;
use crate::component::storage::StorageSecretRef;
use crate::rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The settings of one built-in or custom service. Changes to its pods are applied by a rolling update that starts new
/// pods before it stops old ones.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(extend("x-kubernetes-validations" = [rule::replicas_or_autoscaling()]))]
pub struct Service {
    /// The container image. It is required for a custom service. For a built-in service, it overrides the operator's
    /// default image.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 512))]
    pub image: Option<String>,
    /// The HTTP port of the container, from 1024 to 65535. It is required for a custom service and not allowed for a
    /// built-in service.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1024, 65535)]))]
    pub port: Option<u16>,
    /// The path prefix that the gateway routes to a custom service, such as `/reviews`. If unset, the service is
    /// reachable only inside the cluster.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 2, max = 128), regex(pattern = r"^/[A-Za-z0-9/_.-]*[A-Za-z0-9_-]$"))]
    #[schemars(extend("x-kubernetes-validations" = [rule::routes_stay_public()]))]
    pub route: Option<String>,
    /// If true, the custom service serves HTTPS on its port, using the certificate files in the directory `$SHOP_TLS`.
    /// By default, it serves plain HTTP. Built-in services follow `spec.tls` instead.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tls: Option<bool>,
    /// A fixed number of pods, from 1 to 1000. The default is derived from `spec.audience`, and for a built-in service
    /// also depends on `spec.policies.autoscaling`. Changing it adds or removes pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 1000)]))]
    pub replicas: Option<u16>,
    /// Scales the service with a HorizontalPodAutoscaler. It cannot be combined with `replicas`. Changing it does not
    /// restart any pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub autoscaling: Option<Autoscaling>,
    /// Configures the number of worker pods, which process the events of a built-in service. Workers use the image,
    /// resources and environment of their service.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub worker: Option<Worker>,
    /// The compute resources of each pod of the service and of its worker. Unset values are derived from
    /// `spec.audience`. Changing them triggers a rolling restart.
    pub resources: Resources,
    /// Scheduling constraints, labels and annotations for the pods of the service and of its worker, merged with
    /// `spec.pods`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pods: Option<Pods>,
    #[serde(flatten)]
    pub service_metadata: ServiceMetadata,
    /// Up to 64 environment variables with literal values. Names that start with `SHOP_` are reserved for the operator.
    #[schemars(extend("maxProperties" = 64, "x-kubernetes-validations" = [rule::no_reserved_env()]))]
    pub env: BTreeMap<String, String>,
    /// Up to 16 Secrets in the shop's namespace whose entries become environment variables of a custom service. Entries
    /// of `env` take precedence. A pod reads the Secrets when it starts. It is not allowed for a built-in service.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    pub env_from: Vec<EnvFrom>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct EnvFrom {
    /// The Secret, which must exist before the pods can start.
    pub secret_ref: StorageSecretRef,
}
