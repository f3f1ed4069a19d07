//! What applying an object would change. Comes in: the object as wanted and as it is. Goes out: each place that differs;
//! none means there is nothing to do. It is judged as the API server judges a server-side apply: only fields that we write
//! count, items of a list are told apart by their keys, and quantities, defaults and empty values are kept in its own way.
//! Apply, the removal of manual edits and `shop-operator plan` all ask here, so what is printed is what happens.
//! See docs/decisions/server-side-apply.md.

mod field_path;
#[cfg(test)]
mod tests;

use crate::digest::digest_of_json;
use crate::names;
use crate::quantity;
use field_path::FieldPath;
use serde_json::{Map, Value};

#[derive(Clone, Debug, PartialEq)]
pub struct Difference {
    /// JSON pointer (RFC 6901) into the live object.
    pub pointer: String,
    /// As people say it: `spec.template.spec.containers[envoy].image`.
    pub path: String,
    /// `Null`: somebody else put an item into a list of ours.
    pub wanted: Value,
    /// `Null`: it is not there.
    pub live: Value,
}

/// How a value is compared: as the API server keeps it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Comparison {
    /// The API server leaves it out when it is empty.
    IgnoringEmpty,
    Exactly,
    /// A quantity, in a notation of the API server's choice.
    AsQuantity,
    /// It is no object of the API server, so whatever differs counts, also what is no longer wanted.
    AsDocument,
}

/// The object with a digest of itself: by that a field is noticed that is no longer wanted.
pub fn stamped(body: &Value) -> Value {
    let mut stamped = body.clone();
    stamped["metadata"]["annotations"][names::APPLIED_ANNOTATION] = digest_of_json(body).into();
    stamped
}

/// `wanted` is [`stamped`], `live` as the API server or a watch gives it.
pub fn difference(wanted: &Value, live: &Value) -> Vec<Difference> {
    let mut found = Vec::new();
    // Watches leave these out.
    let named = |field: &&String| !matches!(field.as_str(), "apiVersion" | "kind");
    let fields = wanted.as_object().into_iter().flatten();
    for (field, value) in fields.filter(|(field, _)| named(field)) {
        compare(
            &FieldPath::field(None, field),
            comparison_of(field),
            value,
            &live[field],
            &mut found,
        );
    }
    // Others may own our objects too.
    found.retain(|one| !one.wanted.is_null() || !one.path.starts_with("metadata.ownerReferences["));
    found
}

/// Of two configuration files.
pub fn difference_of_documents(wanted: &Value, live: &Value) -> Vec<Difference> {
    let mut found = Vec::new();
    compare(&FieldPath::ROOT, Comparison::AsDocument, wanted, live, &mut found);
    found
}

fn comparison_of(field: &str) -> Comparison {
    match field {
        "labels" | "annotations" | "matchLabels" | "nodeSelector" | "data" | "stringData" => Comparison::Exactly,
        // Left out, these mean something else than false or 0.
        "automountServiceAccountToken" | "enableServiceLinks" | "allowPrivilegeEscalation" => Comparison::Exactly,
        "replicas" | "maxUnavailable" | "maxSurge" => Comparison::Exactly,
        "requests" | "limits" | "sizeLimit" | "averageValue" | "tolerance" => Comparison::AsQuantity,
        _ => Comparison::IgnoringEmpty,
    }
}

/// The keys by which the API server tells the items of a list apart; none: it takes the list as a whole.
fn keys(field: &str) -> &'static [&'static str] {
    match field {
        "containers" | "initContainers" | "volumes" | "env" | "imagePullSecrets" => &["name"],
        "volumeMounts" => &["mountPath"],
        "ports" => &["containerPort", "port"],
        "topologySpreadConstraints" => &["topologyKey", "whenUnsatisfiable"],
        "ownerReferences" => &["uid"],
        _ => &[],
    }
}

fn compare(at: &FieldPath, how: Comparison, wanted: &Value, live: &Value, found: &mut Vec<Difference>) {
    match (wanted, live) {
        (Value::Null, _) if how != Comparison::AsDocument => {}
        (Value::Object(wanted), Value::Object(_) | Value::Null) => fields(at, how, wanted, live, found),
        (Value::Array(wanted), Value::Array(live)) => items(at, how, wanted, live, found),
        _ if same(how, wanted, live) => {}
        _ => found.push(at.difference(wanted, live)),
    }
}

fn fields(at: &FieldPath, how: Comparison, wanted: &Map<String, Value>, live: &Value, found: &mut Vec<Difference>) {
    for (field, value) in wanted {
        let how = if how == Comparison::IgnoringEmpty {
            comparison_of(field)
        } else {
            how
        };
        compare(&FieldPath::field(Some(at), field), how, value, &live[field], found);
    }
    let live = live.as_object().into_iter().flatten();
    for (field, value) in live.filter(|(field, _)| how == Comparison::AsDocument && !wanted.contains_key(*field)) {
        found.push(FieldPath::field(Some(at), field).difference(&Value::Null, value));
    }
}

fn items(at: &FieldPath, how: Comparison, wanted: &[Value], live: &[Value], found: &mut Vec<Difference>) {
    let named = |items: &[Value]| items.iter().all(|item| item["name"].is_string());
    let keys: &[&str] = match how {
        Comparison::AsDocument if named(wanted) && named(live) => &["name"],
        Comparison::AsDocument => &[],
        Comparison::IgnoringEmpty | Comparison::Exactly | Comparison::AsQuantity => keys(at.field_name()),
    };
    if !keys.is_empty() {
        return keyed(at, how, keys, wanted, live, found);
    }
    if wanted.len() != live.len() {
        return found.push(at.difference(&wanted.into(), &live.into()));
    }
    for (index, (wanted, live)) in wanted.iter().zip(live).enumerate() {
        compare(&FieldPath::item(at, index, ""), how, wanted, live, found);
    }
}

fn keyed(
    at: &FieldPath,
    how: Comparison,
    keys: &[&str],
    wanted: &[Value],
    live: &[Value],
    found: &mut Vec<Difference>,
) {
    let position = |items: &[Value], item: &Value| {
        let is_it = |other: &Value| keys.iter().all(|key| other[*key] == item[*key]);
        items.iter().position(is_it)
    };
    let name = |item: &Value| match keys.iter().map(|key| &item[*key]).find(|part| !part.is_null()) {
        Some(Value::String(name)) => name.clone(),
        Some(other) => other.to_string(),
        None => String::new(),
    };
    for item in wanted {
        match position(live, item) {
            Some(index) => compare(&FieldPath::item(at, index, &name(item)), how, item, &live[index], found),
            None => found.push(FieldPath::item(at, live.len(), &name(item)).difference(item, &Value::Null)),
        }
    }
    // From the end, so that they can be taken out one after the other.
    for (index, item) in live.iter().enumerate().rev() {
        if position(wanted, item).is_none() {
            found.push(FieldPath::item(at, index, &name(item)).difference(&Value::Null, item));
        }
    }
}

fn same(how: Comparison, wanted: &Value, live: &Value) -> bool {
    wanted == live
        || match how {
            Comparison::IgnoringEmpty => is_empty(wanted) && is_empty(live),
            Comparison::AsQuantity => amount(wanted).is_some_and(|wanted| Some(wanted) == amount(live)),
            Comparison::Exactly | Comparison::AsDocument => false,
        }
}

fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::Bool(flag) => !flag,
        Value::Number(number) => number.as_f64() == Some(0.0),
        Value::String(text) => text.is_empty(),
        Value::Array(items) => items.is_empty(),
        Value::Object(fields) => fields.is_empty(),
    }
}

/// In thousandths: `500m`, `0.5`, `1Gi`.
fn amount(value: &Value) -> Option<u64> {
    let text = match value {
        Value::String(text) => text.clone(),
        Value::Number(number) => number.to_string(),
        _ => return None,
    };
    let bytes = || quantity::bytes(&text).map(|bytes| bytes.0.saturating_mul(1000));
    quantity::millicores(&text).or_else(|_| bytes()).ok()
}
