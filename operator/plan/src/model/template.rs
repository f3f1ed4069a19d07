//! The pod templates of workloads as they are in the cluster.

use crate::names;
use crate::observed::Observed;
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::PodTemplateSpec;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use serde_json::Value;

/// What a StatefulSet makes its pods from now; `None` while it does not exist.
pub fn live<'a>(seen: &'a Observed, stateful_set: &str) -> Option<&'a PodTemplateSpec> {
    let is_it = |set: &&StatefulSet| set.metadata.name.as_deref() == Some(stateful_set);
    let set = seen.stateful_sets.known()?.iter().find(is_it)?;
    Some(&set.spec.as_ref()?.template)
}

pub fn annotation<'a>(meta: &'a ObjectMeta, key: &str) -> Option<&'a str> {
    Some(meta.annotations.as_ref()?.get(key)?)
}

/// The digest of a planned template.
pub fn digest(template: &Value) -> Option<&str> {
    template["metadata"]["annotations"][names::TEMPLATE_ANNOTATION].as_str()
}

/// Whether pods are made from the template with this digest.
pub fn is_live(live: &PodTemplateSpec, digest: Option<&str>) -> bool {
    let meta = live.metadata.as_ref();
    meta.and_then(|meta| annotation(meta, names::TEMPLATE_ANNOTATION)) == digest
}
