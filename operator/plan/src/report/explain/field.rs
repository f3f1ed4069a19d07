//! How a difference is told: documents by what differs in them, long values cut to a line. Comes in: an object as wanted
//! and as it is. Goes out: a line for each field that changes.

use crate::difference::{Difference, difference, difference_of_documents, stamped};
use crate::names;
use serde::Serialize;
use serde_json::Value;

/// OpenSearch's zone awareness follows from what its members report, and a preview does not ask them.
const UNPREDICTABLE: &str = "data.config.json.awareness";

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Field {
    /// `spec.template.spec.containers[envoy].image`.
    pub path: String,
    pub from: String,
    pub to: String,
}

pub fn fields(wanted: &Value, live: &Value) -> Vec<Field> {
    let mut fields = Vec::new();
    for found in difference(&stamped(wanted), live) {
        tell(found, &mut fields);
    }
    if let Some(at) = fields.iter().position(|field| field.path == UNPREDICTABLE) {
        fields.remove(at);
        fields.retain(|field| !field.is_digest());
    }
    // Digests tell only that something was taken away, and the template's tells more than the object's.
    if fields.iter().any(|field| !field.is_digest()) {
        fields.retain(|field| !field.is_digest());
    } else if fields.len() > 1 {
        fields.drain(..fields.len() - 1);
    }
    if let [only] = &mut fields[..]
        && only.path.ends_with(names::APPLIED_ANNOTATION)
        && wanted["spec"]["replicas"].is_null()
        && let Some(pods) = live["spec"]["replicas"].as_u64()
    {
        let mut fixed = wanted.clone();
        fixed["spec"]["replicas"] = pods.into();
        if difference(&stamped(&fixed), live).is_empty() {
            *only = Field {
                path: "spec.replicas".into(),
                from: pods.to_string(),
                to: "autoscaled".into(),
            };
        }
    }
    fields
}

fn tell(found: Difference, fields: &mut Vec<Field>) {
    let Difference {
        path,
        wanted,
        live,
        pointer: _,
    } = found;
    if let (Value::String(wanted), Value::String(live)) = (&wanted, &live) {
        if let (Some(wanted), Some(live)) = (document(wanted), document(live)) {
            for inner in difference_of_documents(&wanted, &live) {
                let path = format!("{path}.{}", inner.path);
                tell(Difference { path, ..inner }, fields);
            }
            return;
        }
        if live.contains('\n') {
            return lines(&path, wanted, live, fields);
        }
    }
    fields.push(Field {
        path,
        from: text(&live),
        to: text(&wanted),
    });
}

/// A whole document in a string, as configuration is.
fn document(text: &str) -> Option<Value> {
    serde_json::from_str(text).ok().filter(Value::is_object)
}

/// Configuration in lines: those that are not in the other.
fn lines(path: &str, wanted: &str, found: &str, fields: &mut Vec<Field>) {
    let only = |these: &str, those: &str| -> Vec<Value> {
        let lines = these.lines().filter(|line| !those.lines().any(|other| other == *line));
        lines.map(Value::from).collect()
    };
    let (to, from) = (only(wanted, found), only(found, wanted));
    for at in 0..to.len().max(from.len()).max(1) {
        let line = |lines: &[Value]| text(lines.get(at).unwrap_or(&Value::Null));
        fields.push(Field {
            path: path.into(),
            from: line(&from),
            to: line(&to),
        });
    }
}

/// One line; a long value is cut, since the change is told and not the document. Of a variable its value.
fn text(value: &Value) -> String {
    let text = match value.get("value").unwrap_or(value) {
        Value::Null => "nothing".to_owned(),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    };
    let line: String = text.lines().next().unwrap_or_default().chars().take(80).collect();
    if line.len() < text.len() {
        format!("{line}…")
    } else {
        line
    }
}

impl Field {
    fn is_digest(&self) -> bool {
        self.path.ends_with(names::TEMPLATE_ANNOTATION) || self.path.ends_with(names::APPLIED_ANNOTATION)
    }

    /// The size of a volume, which never shrinks.
    pub fn is_irreversible(&self) -> bool {
        self.path.ends_with("requests.storage") || self.path.ends_with(names::VOLUME_SIZE_ANNOTATION)
    }

    /// The path as people say it.
    pub fn label(&self) -> String {
        if self.path.ends_with(names::TEMPLATE_ANNOTATION) {
            return "pod template: a field was removed".into();
        }
        if self.path.ends_with(names::APPLIED_ANNOTATION) {
            return "a field was removed".into();
        }
        let path = self.path.strip_prefix("spec.template.").unwrap_or(&self.path);
        path.strip_prefix("spec.").unwrap_or(path).to_owned()
    }
}
