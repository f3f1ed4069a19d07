//! Checks a value against the schema of a CRD, as the API server does, but without the CEL rules.

use regex::Regex;
use serde_json::Value;
use shop_compatibility::schema::{entries, items, text, types};

#[derive(Clone, Copy, PartialEq)]
pub enum Extent {
    Complete,
    /// It may leave out required fields.
    Fragment,
}

pub fn problems(path: &str, value: &Value, schema: &Value, extent: Extent) -> Vec<String> {
    let (allowed, actual) = (types(schema), type_of(value));
    if !(allowed.contains(&actual) || (actual == "integer" && allowed.contains(&"number"))) {
        return vec![format!("{path}: must be {}, not {actual}", allowed.join(" or "))];
    }
    let mut found = Vec::from_iter(
        violations(value, schema)
            .iter()
            .map(|rule| format!("{path}: violates {rule}")),
    );
    for (index, item) in items(value).iter().enumerate() {
        found.extend(problems(&format!("{path}[{index}]"), item, &schema["items"], extent));
    }
    for (name, field) in entries(value) {
        let path = format!("{path}.{name}");
        match schema["properties"].get(name).or(schema.get("additionalProperties")) {
            Some(known) => found.extend(problems(&path, field, known, extent)),
            None if schema["x-kubernetes-preserve-unknown-fields"] == true => {}
            None => found.push(format!("{path}: unknown field")),
        }
    }
    for name in items(&schema["required"]).iter().map(text) {
        let has_default = schema["properties"][name].get("default").is_some();
        if extent == Extent::Complete && value.get(name).is_none() && !has_default {
            found.push(format!("{path}.{name}: required field is missing"));
        }
    }
    found
}

fn type_of(value: &Value) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Bool(_) => "boolean",
        Value::Number(number) if number.is_f64() => "number",
        Value::Number(_) => "integer",
        Value::String(_) => "string",
        Value::Array(_) => "array",
        Value::Object(_) => "object",
    }
}

/// The keywords of the schema that the value itself violates, with their arguments.
fn violations(value: &Value, schema: &Value) -> Vec<String> {
    let mut keywords = Vec::new();
    if schema["enum"].as_array().is_some_and(|values| !values.contains(value)) {
        keywords.push("enum");
    }
    if let (Some(string), Some(pattern)) = (value.as_str(), schema["pattern"].as_str())
        && !Regex::new(pattern).is_ok_and(|pattern| pattern.is_match(string))
    {
        keywords.push("pattern");
    }
    let (size, lower, upper) = match value {
        Value::String(string) => (Some(string.chars().count() as f64), "minLength", "maxLength"),
        Value::Array(list) => (Some(list.len() as f64), "minItems", "maxItems"),
        Value::Object(map) => (Some(map.len() as f64), "minProperties", "maxProperties"),
        _ => (value.as_f64(), "minimum", "maximum"),
    };
    if size
        .zip(schema[lower].as_f64())
        .is_some_and(|(size, bound)| size < bound)
    {
        keywords.push(lower);
    }
    if size
        .zip(schema[upper].as_f64())
        .is_some_and(|(size, bound)| size > bound)
    {
        keywords.push(upper);
    }
    keywords
        .into_iter()
        .map(|keyword| format!("{keyword} {}", schema[keyword]))
        .collect()
}
