//! Finds the object types in the schema of a CRD, and names the section that describes each of them.

use anyhow::{Context, Result};
use serde_json::Value;
use shop_compatibility::schema::entries;

/// Fields with Kubernetes types, which the Kubernetes API reference describes.
const KUBERNETES_TYPES: [(&str, &str); 2] = [
    ("nodeAffinity", "Kubernetes NodeAffinity"),
    ("tolerations", "list of Kubernetes Toleration"),
];

/// The title of each type that several fields share. Any one of its paths identifies the type.
const SHARED_TYPES: &[(&str, &str)] = &[
    ("spec.backup.keySecretRef", "Secret reference"),
    ("spec.backup.store", "Object store"),
    ("spec.backup.store.workloadIdentity", "Workload identity"),
    ("spec.gateway.autoscaling", "Autoscaling"),
    ("spec.gateway.autoscaling.behavior", "Scaling behavior"),
    ("spec.gateway.autoscaling.behavior.scaleUp", "Scaling rules"),
    ("spec.gateway.autoscaling.behavior.scaleUp.policies[]", "Scaling policy"),
    ("spec.gateway.resources", "Compute resources"),
    ("spec.gateway.resources.limits", "CPU and memory"),
    ("spec.kafka.storage", "Volume"),
    ("status.paymentTransfer", "Transfer status"),
    ("spec.postgres.inventory", "Database sharded by product"),
    ("spec.postgres.external.catalog", "External database"),
    ("spec.observability.alerts.heartbeat", "Alert webhook"),
    (
        "spec.observability.alerts.heartbeat.urlSecretRef",
        "Secret key reference",
    ),
    ("spec.pods", "Pod settings"),
    ("spec.pods.affinity", "Affinity"),
    ("spec.postgres.catalog", "Unsharded database"),
    ("spec.postgres.catalog.pooler", "Pooler"),
    ("spec.postgres.catalog.replicationSlots[]", "Replication slot"),
    ("spec.postgres.catalog.storage", "Database volume"),
    ("spec.tls.issuerRef", "Issuer reference"),
    ("status.backup.lastRehearsal", "Restore test result"),
    ("status.conditions[]", "Condition"),
];

/// One object type.
pub struct Section<'a> {
    /// The path of the type, or its name if several fields share it.
    pub title: String,
    /// Every path at which the type occurs, in alphabetical order.
    pub paths: Vec<String>,
    /// The first field that holds the type, directly or as the entries of a list or map.
    pub field: &'a Value,
    pub schema: &'a Value,
}

impl Section<'_> {
    pub fn is_shared(&self) -> bool {
        self.paths.len() > 1
    }

    /// The description and the default of an object belong to the field that holds it, so they are not compared.
    pub fn describes(&self, schema: &Value) -> bool {
        self.schema["properties"] == schema["properties"] && self.schema["required"] == schema["required"]
    }
}

/// The sections for the schema of a whole resource, sorted by title.
pub fn sections(root: &Value) -> Result<Vec<Section<'_>>> {
    let mut found = Vec::new();
    for (name, field) in entries(&root["properties"]) {
        collect(name.to_owned(), field, field, &mut found);
    }
    for section in &mut found {
        section.paths.sort();
        if section.is_shared() {
            section.title = shared_title(&section.paths)?;
        }
    }
    found.sort_by_key(|section| section.title.replace('`', ""));
    Ok(found)
}

pub fn kubernetes_type(field: &str) -> Option<&'static str> {
    KUBERNETES_TYPES
        .into_iter()
        .find_map(|(name, kind)| (name == field).then_some(kind))
}

fn collect<'a>(path: String, field: &'a Value, schema: &'a Value, found: &mut Vec<Section<'a>>) {
    if let Some(item) = schema.get("items") {
        collect(format!("{path}[]"), field, item, found);
    } else if let Some(value) = schema.get("additionalProperties") {
        collect(format!("{path}.<name>"), field, value, found);
    } else if let Some(fields) = schema.get("properties") {
        for (name, child) in entries(fields) {
            if kubernetes_type(name).is_none() {
                collect(format!("{path}.{name}"), child, child, found);
            }
        }
        match found.iter().position(|known| known.describes(schema)) {
            Some(index) => found[index].paths.push(path),
            None => found.push(Section {
                title: format!("`{path}`"),
                paths: vec![path],
                field,
                schema,
            }),
        }
    }
}

fn shared_title(paths: &[String]) -> Result<String> {
    SHARED_TYPES
        .iter()
        .find(|(known, _)| paths.iter().any(|path| path.as_str() == *known))
        .map(|&(_, title)| title.to_owned())
        .with_context(|| format!("{} share a type: add its title to SHARED_TYPES", paths.join(" and ")))
}
