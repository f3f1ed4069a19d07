//! The sections `spec.networkPolicy` and `spec.tls`.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub(crate) const NAMESPACE: &str = "^[a-z0-9]([a-z0-9-]*[a-z0-9])?$";

/// Who may connect to the pods of a shop. A change restarts nothing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct NetworkPolicy {
    /// Each workload gets a NetworkPolicy that admits only the parts of the shop that need it, and the operator.
    /// Default true. To let others in, add a NetworkPolicy of your own: what any policy allows is allowed.
    pub enabled: bool,
    /// Namespaces whose pods may call the gateway, such as that of your Ingress controller; default: anybody may, also from
    /// outside the cluster. At most 16.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16), inner(length(max = 63), regex(pattern = NAMESPACE)))]
    pub gateway_namespaces: Vec<String>,
    /// Namespaces whose pods may read the shop's metrics and use its stores of metrics, logs and alerts: those of your
    /// Prometheus and Grafana. Default `[monitoring]`. At most 16.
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
    /// Datastores, services and the gateway talk by mutual TLS, with certificates that the operator issues and renews, and
    /// the gateway serves HTTPS. Default true; false suits a service mesh that encrypts. A change takes effect the next
    /// time the shop is suspended.
    pub enabled: bool,
    /// An issuer of cert-manager that signs these certificates; default: an authority of the shop's own. Give each shop its own
    /// issuer. It has to name its root, which ACME does not. A change takes some minutes and restarts nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub issuer_ref: Option<IssuerRef>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct IssuerRef {
    /// Name of the issuer.
    #[schemars(length(min = 1, max = 253), regex(pattern = r"^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$"))]
    pub name: String,
    /// `Issuer` (default), in the shop's namespace; `ClusterIssuer`; or the kind of an external issuer.
    #[serde(default = "issuer_kind")]
    #[schemars(length(min = 1, max = 63))]
    pub kind: String,
    /// API group of that kind; default `cert-manager.io`.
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
