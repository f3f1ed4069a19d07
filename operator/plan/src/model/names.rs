//! Object names, labels and addresses, each made here and nowhere else: `<shop>-<component>[-<shard>]`.
//! Comes in: the shop's name. Goes out: strings. Must not look at anything seen.

use std::collections::BTreeMap;

/// A shop's name leaves room for the longest suffix in a 63-character DNS label.
pub const MAX_SHOP_NAME: usize = 30;
pub const ALL_IN_ONE: &str = "all-in-one";

pub const MANAGED_BY: &str = "app.kubernetes.io/managed-by";
pub const PART_OF: &str = "app.kubernetes.io/part-of";
pub const INSTANCE: &str = "app.kubernetes.io/instance";
pub const COMPONENT: &str = "app.kubernetes.io/component";
pub const NAME: &str = "app.kubernetes.io/name";
pub const OPERATOR: &str = "shop-operator";
/// The label `name` of the runner of drills.
pub const DRILL_RUNNER: &str = "shop-drill";
/// Selects every object the operator made.
pub const MANAGED_SELECTOR: &str = "app.kubernetes.io/managed-by=shop-operator";
/// Selects the operator's own Deployment and pods, by the label that the chart gives them.
pub const OPERATOR_SELECTOR: &str = "app.kubernetes.io/name=shop-operator";
/// Annotation on every object: the [`crate::object::ComponentId`] that planned it.
pub const COMPONENT_ANNOTATION: &str = "shop-operator.io/component";
/// Annotation on every applied object: the digest of what was applied.
pub const APPLIED_ANNOTATION: &str = "shop-operator.io/applied";
/// Annotation on every pod template: its digest, so that an outdated pod is known without guessing about defaults.
pub const TEMPLATE_ANNOTATION: &str = "shop-operator.io/template";
/// Annotation that `kubectl rollout restart` puts on a pod template.
pub const RESTARTED_ANNOTATION: &str = "kubectl.kubernetes.io/restartedAt";
/// Without it the cluster autoscaler keeps every node with a pod that has an `emptyDir`.
pub const SAFE_TO_EVICT_ANNOTATION: &str = "cluster-autoscaler.kubernetes.io/safe-to-evict";
/// On the only pod of a datastore, so that Karpenter does not consolidate its node.
pub const DO_NOT_DISRUPT_ANNOTATION: &str = "karpenter.sh/do-not-disrupt";
/// On a StatefulSet's pod template: how many of its pods the scheduler admits to one zone.
pub const MEMBERS_PER_ZONE_ANNOTATION: &str = "shop-operator.io/members-per-zone";
/// On a pod template: a digest of the workload identity annotations of its ServiceAccount.
pub const IDENTITY_ANNOTATION: &str = "shop-operator.io/identity";
/// Marks the pod of a service that was created for synchronous replication between regions.
pub const BARRIER_ANNOTATION: &str = "shop-operator.io/replication-barrier";
/// On the pods of a service: for each external datastore that it uses, a digest of the settings and the version of the
/// Secret that have passed the preflight check.
pub const EXTERNAL_ANNOTATION: &str = "shop-operator.io/external";
/// Marks a pod that follows the payments into the shards. It has the value of the pod's `SHOP_PAYMENT_TRANSFER`.
pub const PAYMENT_TRANSFER_ANNOTATION: &str = "shop-operator.io/payment-transfer";
/// Marks a pod that follows the stock into its database. It has the value of the pod's `SHOP_STOCK_TRANSFER`.
pub const STOCK_TRANSFER_ANNOTATION: &str = "shop-operator.io/stock-transfer";
/// The same for the database `content` and `SHOP_CONTENT_TRANSFER`.
pub const CONTENT_TRANSFER_ANNOTATION: &str = "shop-operator.io/content-transfer";
/// The same for the database `analytics` and `SHOP_ANALYTICS_TRANSFER`.
pub const ANALYTICS_TRANSFER_ANNOTATION: &str = "shop-operator.io/analytics-transfer";
/// The label of nodes. Kubernetes 1.35 and later copies it to their pods.
pub const ZONE_LABEL: &str = "topology.kubernetes.io/zone";
/// Annotation on a HorizontalPodAutoscaler: why it differs from the spec for now, as JSON.
pub const AUTOSCALING_ANNOTATION: &str = "shop-operator.io/autoscaling";
/// Annotation on a StatefulSet: its replicas when not suspended.
pub const REPLICAS_ANNOTATION: &str = "shop-operator.io/replicas";
/// Annotation on a StatefulSet that was scaled down: the largest number of replicas that it has had.
pub const FORMER_REPLICAS_ANNOTATION: &str = "shop-operator.io/former-replicas";
/// Annotation on a StatefulSet whose primaries share the data, and on its volume claims: how many there are. For Kafka, the
/// partitions of each topic if they are more than three.
pub const SHARDS_ANNOTATION: &str = "shop-operator.io/shards";
/// On a pod of RabbitMQ that can follow a change of the number of nodes. Those of earlier releases cannot.
pub const RESIZABLE_ANNOTATION: &str = "shop-operator.io/resizable";
/// Annotation on the StatefulSets and claims of a database: their [`shop_api::moves::Layout`], unless it is the original
/// one of a database that is not sharded by product.
pub const LAYOUT_ANNOTATION: &str = "shop-operator.io/layout";
/// Annotation on the StatefulSets and claims of a database: its [`crate::datastore::postgres::MemoryBasis`].
pub const MEMORY_BASIS_ANNOTATION: &str = "shop-operator.io/memory-basis";
/// Annotation on the StatefulSets and claims of a database that is younger than the shop's other databases.
pub const ADDED_ANNOTATION: &str = "shop-operator.io/added";
/// Annotation on the claims of such a database. They get it before any data is transferred into the database.
pub const IN_USE_ANNOTATION: &str = "shop-operator.io/in-use";
/// Annotation on a StatefulSet: the size that is asked for its volumes. They may have been grown beyond it by hand.
pub const VOLUME_SIZE_ANNOTATION: &str = "shop-operator.io/volume-size";
/// Annotations of what outlives its shop: volume claims and passwords. Argo CD takes whatever has the label
/// `app.kubernetes.io/instance` with an application's name for a part of it, and removes what is not in its repository.
pub const KEPT_ANNOTATIONS: [(&str, &str); 2] = [
    ("argocd.argoproj.io/compare-options", "IgnoreExtraneous"),
    ("argocd.argoproj.io/sync-options", "Prune=false,Delete=false"),
];
/// Annotation on a pod template: the digest of the config it reads, so that a change of the config replaces its pods.
pub const CONFIG_ANNOTATION: &str = "shop-operator.io/config";
/// Annotation on a pod template whose ConfigMap had other keys in an earlier release. While a pod with another value
/// exists, the ConfigMap keeps the keys that are no longer planned.
pub const FILES_ANNOTATION: &str = "shop-operator.io/files";

/// Label of the pods that speak TLS.
pub const TLS_LABEL: &str = "shop-operator.io/tls";
/// Annotation on such a pod: the Secret with its certificate. Of a pod's spec the operator keeps little in its cache.
pub const CERTIFICATE_ANNOTATION: &str = "shop-operator.io/certificate";
/// Annotation on a pod that reads the Secret in use: the key of the step that it was made for, or `files`.
pub const PASSWORDS_ANNOTATION: &str = "shop-operator.io/passwords";
/// Annotation that the instance manager sets on its pod: the patches that the image's Patroni lacks, or `unknown`.
pub const MISSING_PATCHES_ANNOTATION: &str = "shop-operator.io/missing-patches";
/// Annotation on the pod of a member of a database, while a person keeps it from starting.
pub const FENCED_ANNOTATION: &str = "shop-operator.io/fenced";
/// Annotation on a shop, by which a person asks for new certificates or passwords.
pub const ROTATE_ANNOTATION: &str = "shop-operator.io/rotate";

/// Keys of the one generated Secret, beside the engines' passwords.
pub mod key {
    pub const TOKEN_SEED: &str = "token-seed";
    pub const TOKEN_PUBLIC_KEY: &str = "token-public-key";
    pub const SYNTHETIC_KEY: &str = "synthetic-key";
    pub const WEBHOOK_SECRET: &str = "webhook-secret";

    /// In the Secret in use: which of two logins has the present password, as the end of its name.
    pub const LOGIN_SUFFIX: &str = "login-suffix";
    pub const SUFFIXES: [&str; 2] = ["", "_b"];
    /// There, after a key: its value, and in a second line the next or the former one while that is accepted.
    pub const ACCEPTED: &str = ".accepted";
    /// There: when the last step was taken.
    pub const UPDATED: &str = "updated";
    /// There, before a number: it has got so far.
    pub const STEP: &str = "step-";
}

/// Labels of an object: `component` is the kind of thing (`service`), `name` which one (`order`).
pub fn labels(shop: &str, component: &str, name: &str) -> BTreeMap<String, String> {
    let mut labels = selector(shop, component, name);
    labels.insert(MANAGED_BY.into(), OPERATOR.into());
    labels.insert(PART_OF.into(), "shop".into());
    labels
}

/// The part of [`labels`] a selector uses; never changes for the life of an object.
pub fn selector(shop: &str, component: &str, name: &str) -> BTreeMap<String, String> {
    [(INSTANCE, shop), (COMPONENT, component), (NAME, name)]
        .map(|(key, value)| (key.into(), value.into()))
        .into()
}

/// Selects every object the operator made for a shop.
pub fn managed_selector(shop: &str) -> String {
    format!("{MANAGED_SELECTOR},{INSTANCE}={shop}")
}

/// The passwords that are wanted. People may change it; no pod reads it.
pub fn secret(shop: &str) -> String {
    format!("{shop}-secrets")
}
/// The passwords that pods read. Only the operator writes it.
pub fn secret_in_use(shop: &str) -> String {
    format!("{shop}-secrets-in-use")
}
/// The Secret with the key that signs the shop's certificates.
pub fn authority(shop: &str) -> String {
    certificate(shop, AUTHORITY)
}
pub const AUTHORITY: &str = "authority";
/// The Secret with the certificate of a part: `orders-0`, `gateway`, `operator`.
pub fn certificate(shop: &str, holder: &str) -> String {
    format!("{shop}-{holder}-certificate")
}
/// The Certificate of cert-manager for customers, and its Secret.
pub fn public_certificate(shop: &str) -> String {
    format!("{shop}-gateway-public")
}
pub fn shard_map(shop: &str) -> String {
    format!("{shop}-shard-map")
}
/// The ConfigMap with the spec that was accepted last.
pub fn accepted_spec(shop: &str) -> String {
    format!("{shop}-accepted-spec")
}

pub fn gateway(shop: &str) -> String {
    format!("{shop}-gateway")
}
pub fn service(shop: &str, service: &str) -> String {
    format!("{shop}-{service}")
}
pub fn worker(shop: &str, service: &str, worker: &str) -> String {
    format!("{shop}-{service}-{worker}")
}
/// Pod `ordinal` of a StatefulSet.
pub fn pod(stateful_set: &str, ordinal: u32) -> String {
    format!("{stateful_set}-{ordinal}")
}
/// A pod that tests a new template of a StatefulSet; `digest` is that of the test.
pub fn preflight(stateful_set: &str, digest: &str) -> String {
    format!("{stateful_set}-preflight-{}", digest.get(..8).unwrap_or(digest))
}

/// A Service's name inside the cluster, for clients in any namespace.
pub fn host(namespace: &str, service: &str) -> String {
    format!("{service}.{namespace}.svc")
}

/// The same with a port.
pub fn address(namespace: &str, service: &str, port: u16) -> String {
    host_port(&host(namespace, service), port)
}

/// A name or an IP with a port, as in a URL: an IPv6 address stands in brackets.
pub fn host_port(host: &str, port: u16) -> String {
    if host.contains(':') {
        format!("[{host}]:{port}")
    } else {
        format!("{host}:{port}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_ipv6_address_stands_in_brackets() {
        assert_eq!(host_port("fd00::1", 8008), "[fd00::1]:8008");
        assert_eq!(host_port("10.0.0.1", 8008), "10.0.0.1:8008");
        assert_eq!(address("default", "demo-redis", 6379), "demo-redis.default.svc:6379");
    }
}
