//! The section `spec.gateway`.

use crate::component::pods::{Pods, ServiceMetadata};
use crate::component::resources::Resources;
use crate::network::IssuerRef;
use crate::policy::DURATION;
use crate::quantity::Quantity;
use crate::rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

const HOSTNAME: &str = r"^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$";
const ORIGIN: &str = r"^(\*|[a-z][a-z0-9-]*://(\*\.[a-z0-9-]+\.)?[a-z0-9]([a-z0-9.-]*[a-z0-9])?(:[0-9]{1,5})?)$";
const HEADER: &str = r"^[A-Za-z0-9-]+$";

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(extend("x-kubernetes-validations" = [
    rule::node_port_needs_its_type(),
    rule::traffic_policy_needs_its_type(),
    rule::aliases_need_a_hostname(),
    rule::replicas_or_autoscaling(),
]))]
pub struct Gateway {
    /// Image with Envoy 1.40 or newer (`/usr/bin/envoy`), `shop-gateway-agent` and a shell; default: the one the operator was
    /// installed with. A change replaces the gateway's pods gradually.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 512))]
    pub image: Option<String>,
    /// Pods, 1 to 100; sized by the audience. A change starts or stops pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(1, 100)]))]
    pub replicas: Option<u16>,
    /// Let a HorizontalPodAutoscaler choose the number of pods, up to 100; default: a fixed number. A pod's share of a rate limit
    /// is then that of `minReplicas`. Not together with `replicas`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub autoscaling: Option<crate::autoscaling::Autoscaling>,
    /// Of each pod.
    pub resources: Resources,
    /// Beside what `spec.pods` says of all. A change replaces the gateway's pods gradually.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pods: Option<Pods>,
    #[serde(flatten)]
    pub service_metadata: ServiceMetadata,
    /// How the gateway's Service is reached: `ClusterIP` (default), `NodePort` or `LoadBalancer`. A change restarts nothing.
    pub service_type: GatewayServiceType,
    /// Port on every node, 30000 to 32767; default: chosen by the cluster. A change restarts nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(30000, 32767)]))]
    pub node_port: Option<u16>,
    /// `Cluster` (default): every node passes customers on, and the gateway sees that node's address. `Local`: only nodes with
    /// a gateway do, and it sees the customer's. A change replaces the gateway's pods gradually.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub external_traffic_policy: Option<ExternalTrafficPolicy>,
    /// `SingleStack` (default): customers come by the cluster's first address family. `PreferDualStack` and
    /// `RequireDualStack`: by IPv4 and IPv6, if the cluster has both. A change restarts nothing.
    pub ip_family_policy: IpFamilyPolicy,
    /// The name customers call the shop by, such as `shop.example.com`; default: any name is answered. A change restarts
    /// nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253), regex(pattern = HOSTNAME))]
    pub hostname: Option<String>,
    /// Further names beside `hostname`, such as `www.example.com`. The certificate has to be for all of them. A change
    /// restarts nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 32), inner(length(min = 1, max = 253), regex(pattern = HOSTNAME)))]
    pub aliases: Option<Vec<String>>,
    /// Which web pages of other origins may call the shop from a browser; default: none. A change restarts nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cors: Option<Cors>,
    /// Who may tell the gateway a customer's address; default: nobody. A change restarts nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client_address: Option<ClientAddress>,
    /// What one client may take. A change restarts nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limits: Option<GatewayLimits>,
    /// Paths that need an access token, beside those of the built-in services. A request has to meet every rule that it
    /// matches. A change restarts nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64))]
    pub authorization: Option<Vec<AuthorizationRule>>,
    /// HTTPS for customers, at port 443 of its Service. Ignored while the shop speaks clear text (`spec.tls`).
    pub tls: GatewayTls,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct AuthorizationRule {
    /// This path and all below it, in any spelling, such as `/api/v1/products` or `/reviews/moderation`. No wildcards.
    #[schemars(length(min = 2, max = 128), regex(pattern = r"^(/[A-Za-z0-9_.-]*[A-Za-z0-9_-])+$"))]
    pub path: String,
    /// Default: all. `GET` includes `HEAD`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 5))]
    pub methods: Option<Vec<HttpMethod>>,
    /// The token has to have one of these, or `admin`; default: any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 4))]
    pub roles: Option<Vec<Role>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "UPPERCASE")]
pub enum HttpMethod {
    Get,
    Post,
    Put,
    Patch,
    Delete,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Role {
    Customer,
    Merchant,
    Support,
    Admin,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [rule::credentials_need_named_origins()]))]
pub struct Cors {
    /// Scheme, host and port, without a path: `https://www.example.com`, `http://localhost:5173`, `https://*.example.com` for
    /// every name below one, or `*` for all.
    #[schemars(length(min = 1, max = 64), inner(length(min = 1, max = 253), regex(pattern = ORIGIN)))]
    pub allow_origins: Vec<String>,
    /// Headers that pages may send, beside those of the built-in services.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64), inner(length(min = 1, max = 128), regex(pattern = HEADER)))]
    pub allow_headers: Option<Vec<String>>,
    /// Headers that pages may read, beside those of the built-in services.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64), inner(length(min = 1, max = 128), regex(pattern = HEADER)))]
    pub expose_headers: Option<Vec<String>>,
    /// Whether pages may send cookies; default false. The built-in services use none.
    #[serde(default)]
    pub allow_credentials: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct ClientAddress {
    /// Networks of your load balancers, Ingress and CDN, such as `10.1.0.0/24`: their `X-Forwarded-For` is believed.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 256))]
    pub trusted_proxies: Option<Vec<Cidr>>,
    /// Whether a connection may begin with the PROXY protocol, version 1 or 2; default false. It is believed from anybody, so
    /// customers must come only through a load balancer that sends it.
    pub proxy_protocol: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[schemars(inline, extend("format" = "cidr", "x-kubernetes-validations" = [rule::not_everybody()]))]
pub struct Cidr(#[schemars(length(max = 49))] pub String);

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct GatewayLimits {
    /// A larger body gets 413: from `64Ki` to `16Mi`; default `1Mi`. The gateway holds each in its memory. The built-in
    /// services take `64Ki`, but for a file of products.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::body_size()]))]
    pub max_request_body: Option<Quantity>,
    /// A request that has not arrived whole after this gets 408: from `1s` to `1h`; default `1m`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::lasts(rule::A_SECOND_TO_AN_HOUR)]))]
    pub request_received_timeout: Option<String>,
    /// A connection without requests is closed after this: from `1s` to `1h`; default `2m`. It has to be longer than your load
    /// balancer keeps one, or a request is lost now and then.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 2, max = 12), regex(pattern = DURATION))]
    #[schemars(extend("x-kubernetes-validations" = [rule::lasts(rule::A_SECOND_TO_AN_HOUR)]))]
    pub idle_timeout: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum ExternalTrafficPolicy {
    Cluster,
    Local,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct GatewayTls {
    /// A Secret in the shop's namespace with `tls.crt` and `tls.key`, such as cert-manager writes; default: a certificate of
    /// the shop's own authority. New content is in force within two minutes. A change restarts nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret_ref: Option<GatewaySecretRef>,
    /// Instead of `secretRef`: an issuer of cert-manager, which is asked for a certificate for `hostname` and `aliases`.
    /// A change restarts nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub issuer_ref: Option<IssuerRef>,
    /// What customers get at port 80: `Redirect` to HTTPS (default with a LoadBalancer), or `Serve` (default otherwise), for
    /// an Ingress or a load balancer that has ended TLS. A change restarts nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub http: Option<GatewayHttp>,
    /// Port for HTTPS on every node, 30000 to 32767; default: chosen by the cluster. A change restarts nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("x-kubernetes-validations" = [rule::between(30000, 32767)]))]
    pub node_port: Option<u16>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct GatewaySecretRef {
    /// Name of the Secret.
    #[schemars(length(min = 1, max = 253), regex(pattern = HOSTNAME))]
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
