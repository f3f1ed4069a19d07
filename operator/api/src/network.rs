//! The sections `spec.networkPolicy` and `spec.tls`.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub(crate) const NAMESPACE: &str = "^[a-z0-9]([a-z0-9-]*[a-z0-9])?$";

/// Who may connect to the pods of a shop. A change restarts nothing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct NetworkPolicy {
    /// If true, each workload gets a NetworkPolicy that admits only the operator and the components of the shop that
    /// need access. Network policies are additive, so you can admit other clients by creating your own. Defaults to
    /// true.
    pub enabled: bool,
    /// The namespaces whose pods can connect to the gateway, such as the namespace of your Ingress controller. At most
    /// 16 are allowed. By default, any client can connect, including clients outside the cluster.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16), inner(length(max = 63), regex(pattern = NAMESPACE)))]
    pub gateway_namespaces: Vec<String>,
    /// The namespaces whose pods can scrape the shop's metrics and access its metrics, log and alert stores. List the
    /// namespaces of your Prometheus and Grafana. At most 16 are allowed. Defaults to `[monitoring]`.
    #[schemars(length(max = 16), inner(length(max = 63), regex(pattern = NAMESPACE)))]
    pub monitoring_namespaces: Vec<String>,
}

impl Default for NetworkPolicy {
    fn default() -> Self {
        Self {
            enabled: true,
            gateway_namespaces: Vec::new(),
            monitoring_namespaces: vec!["monitoring".into()],
        }
    }
}

/// Encryption between the parts of a shop.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct Tls {
    /// If true, the datastores, services and gateway communicate over mutual TLS with certificates that the operator
    /// issues and renews, and the gateway serves HTTPS. Keep it enabled with a service mesh, which may not encrypt
    /// connections to pod addresses. Defaults to true. A change takes effect the next time the shop is
    /// suspended.
    pub enabled: bool,
    /// A cert-manager issuer that signs the internal certificates. By default, the shop has its own certificate
    /// authority (CA). Use a separate issuer for each shop. The issuer must provide its root certificate, which ACME
    /// issuers do not. A change takes a few minutes and does not restart any pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub issuer_ref: Option<IssuerRef>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct IssuerRef {
    /// The name of the issuer.
    #[schemars(length(min = 1, max = 253), regex(pattern = r"^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$"))]
    pub name: String,
    /// The kind of the issuer: `Issuer`, `ClusterIssuer` or the kind of an external issuer. An `Issuer` must be in the
    /// shop's namespace. Defaults to `Issuer`.
    #[serde(default = "issuer_kind")]
    #[schemars(length(min = 1, max = 63))]
    pub kind: String,
    /// The API group of the issuer. Defaults to `cert-manager.io`.
    #[serde(default = "issuer_group")]
    #[schemars(length(min = 1, max = 253))]
    pub group: String,
}

fn issuer_kind() -> String {
    "Issuer".into()
}

fn issuer_group() -> String {
    "cert-manager.io".into()
}

/// As kubectl names it.
impl std::fmt::Display for IssuerRef {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}.{}/{}", self.kind.to_lowercase(), self.group, self.name)
    }
}

impl Default for Tls {
    fn default() -> Self {
        Self {
            enabled: true,
            issuer_ref: None,
        }
    }
}
