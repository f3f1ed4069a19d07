//! The section `spec.gateway`.

use crate::component::pods::{Pods, ServiceMetadata};
use crate::component::resources::Resources;
use crate::network::IssuerRef;
use crate::rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(extend("x-kubernetes-validations" = [rule::node_port_needs_its_type()]))]
pub struct Gateway {
    /// Image with Envoy 1.40 or newer (`/usr/bin/envoy`) and a shell; default: the one the operator was installed with. A
    /// change replaces the gateway's pods gradually.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 512))]
    pub image: Option<String>,
    /// Pods, 1 to 100; sized by the audience. A change starts or stops pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 100)]))]
    pub replicas: Option<u16>,
    /// Of each pod.
    pub resources: Resources,
    /// Beside what `spec.pods` says of all. A change replaces the gateway's pods gradually.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pods: Option<Pods>,
    #[serde(flatten)]
    pub service_metadata: ServiceMetadata,
    /// How the gateway's Service is reached: `ClusterIP` (default), `NodePort` or `LoadBalancer`. A change restarts nothing,
    /// unless it changes the default of `tls.http`.
    pub service_type: GatewayServiceType,
    /// Port on every node, 30000 to 32767; default: chosen by the cluster. A change restarts nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(30000, 32767)]))]
    pub node_port: Option<u16>,
    /// `SingleStack` (default): customers come by the cluster's first address family. `PreferDualStack` and
    /// `RequireDualStack`: by IPv4 and IPv6, if the cluster has both. A change restarts nothing.
    pub ip_family_policy: IpFamilyPolicy,
    /// The name customers call the shop by, such as `shop.example.com`; default: any name is answered. A change replaces
    /// the gateway's pods gradually.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253), regex(pattern = r"^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$"))]
    pub hostname: Option<String>,
    /// HTTPS for customers, at port 443 of its Service. Ignored while the shop speaks clear text (`spec.tls`).
    pub tls: GatewayTls,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct GatewayTls {
    /// A Secret in the shop's namespace with `tls.crt` and `tls.key`, such as cert-manager writes; default: a certificate of
    /// the shop's own authority. New content is in force within two minutes. A change restarts nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret_ref: Option<GatewaySecretRef>,
    /// Instead of `secretRef`: an issuer of cert-manager, which is asked for a certificate for `hostname`. A change restarts
    /// nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub issuer_ref: Option<IssuerRef>,
    /// What customers get at port 80: `Redirect` to HTTPS (default with a LoadBalancer), or `Serve` (default otherwise), for
    /// an Ingress or a load balancer that has ended TLS. A change replaces the gateway's pods gradually.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub http: Option<GatewayHttp>,
    /// Port for HTTPS on every node, 30000 to 32767; default: chosen by the cluster. A change restarts nothing, unless
    /// redirects lead there.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(30000, 32767)]))]
    pub node_port: Option<u16>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct GatewaySecretRef {
    /// Name of the Secret.
    #[schemars(length(min = 1, max = 253), regex(pattern = r"^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$"))]
    pub name: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum GatewayHttp {
    Serve,
    Redirect,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum GatewayServiceType {
    #[default]
    ClusterIP,
    NodePort,
    LoadBalancer,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum IpFamilyPolicy {
    #[default]
    SingleStack,
    PreferDualStack,
    RequireDualStack,
}
