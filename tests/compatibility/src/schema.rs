//! Turns a JSON schema into lines: one for each type, enum value and required property.

use crate::Lines;
use crate::release::REQUIRES;
use serde_json::Value;
use std::collections::BTreeSet;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Direction {
    /// Users write it: no property may become required.
    Input,
    /// Users read it: no property may become optional.
    Output,
}

/// Collects the lines of the schemas of one document.
pub struct Walker<'a> {
    document: &'a Value,
    /// Precedes the names of the document's components.
    prefix: &'a str,
    visited: BTreeSet<(&'a str, Direction)>,
    pub lines: Lines,
}

impl<'a> Walker<'a> {
    pub fn new(document: &'a Value, prefix: &'a str) -> Self {
        Self {
            document,
            prefix,
            visited: BTreeSet::new(),
            lines: Lines::new(),
        }
    }

    pub fn walk(&mut self, path: &str, schema: &'a Value, direction: Direction) {
        if let Some(reference) = schema["$ref"].as_str() {
            self.follow(path, reference, direction);
            return;
        }
        let variants = Vec::from_iter(
            ["allOf", "anyOf", "oneOf"]
                .into_iter()
                .flat_map(|key| items(&schema[key])),
        );
        let mut kinds = types(schema);
        if kinds.is_empty() && variants.is_empty() {
            kinds.push("any");
        }
        for kind in kinds {
            // An output that is no longer null breaks nobody.
            if kind != "null" || direction == Direction::Input {
                self.lines.insert(format!("{path} type {kind}"));
            }
        }
        for value in items(&schema["enum"]) {
            self.lines.insert(format!("{path} value {value}"));
        }
        for name in items(&schema["required"]).iter().map(text) {
            self.lines.insert(match direction {
                Direction::Input => format!("{path}{REQUIRES}{name}"),
                Direction::Output => format!("{path} always has {name}"),
            });
        }
        for variant in variants {
            self.walk(path, variant, direction);
        }
        for (name, property) in entries(&schema["properties"]) {
            self.walk(&format!("{path}.{name}"), property, direction);
        }
        for (key, suffix) in [("items", "[]"), ("additionalProperties", ".*")] {
            if schema[key].is_object() {
                self.walk(&format!("{path}{suffix}"), &schema[key], direction);
            }
        }
    }

    /// Generated clients use the names of components, so those are listed once under their names. The name of any other
    /// definition is private.
    fn follow(&mut self, path: &str, reference: &'a str, direction: Direction) {
        let Some(target) = resolve(self.document, reference) else {
            return;
        };
        let Some(name) = reference.strip_prefix("#/components/schemas/") else {
            self.walk(path, target, direction);
            return;
        };
        self.lines.insert(format!("{path} is {name}"));
        if self.visited.insert((name, direction)) {
            let path = format!("{}{name}", self.prefix);
            self.walk(&path, target, direction);
        }
    }
}

/// The target of a `$ref` within the same document.
pub fn resolve<'a>(document: &'a Value, reference: &str) -> Option<&'a Value> {
    document.pointer(reference.strip_prefix('#')?)
}

/// The JSON types that a schema names.
pub fn types(schema: &Value) -> Vec<&str> {
    match &schema["type"] {
        Value::String(one) => vec![one.as_str()],
        _ if schema["x-kubernetes-int-or-string"] == true => vec!["integer", "string"],
        several => items(several).iter().map(text).collect(),
    }
}

/// The items of an array; none for any other value.
pub fn items(value: &Value) -> &[Value] {
    value.as_array().map(Vec::as_slice).unwrap_or_default()
}

/// The entries of an object, sorted by key; none for any other value.
pub fn entries(value: &Value) -> Vec<(&str, &Value)> {
    let all = value.as_object().into_iter().flatten();
    let mut sorted = Vec::from_iter(all.map(|(key, value)| (key.as_str(), value)));
    sorted.sort_by_key(|(key, _)| *key);
    sorted
}

/// A string; empty for any other value.
pub fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::release::breaks;
    use serde_json::json;

    fn after(direction: Direction, edit: impl Fn(&mut Value)) -> Vec<String> {
        let lines = |schema: &Value| {
            let mut walker = Walker::new(schema, "");
            walker.walk("spec", schema, direction);
            walker.lines
        };
        let properties = json!({"size": {"type": "integer"}, "mode": {"type": "string", "enum": ["a", "b"]}});
        let old = json!({"type": "object", "required": ["size"], "properties": properties});
        let mut new = old.clone();
        edit(&mut new);
        breaks(&lines(&old), &lines(&new))
    }

    #[test]
    fn a_changed_type_and_a_removed_value_are_rejected() {
        let found = after(Direction::Input, |schema| {
            schema["properties"]["size"]["type"] = json!("string");
            schema["properties"]["mode"]["enum"] = json!(["a"]);
        });
        assert_eq!(
            found,
            ["missing: spec.mode value \"b\"", "missing: spec.size type integer"]
        );
    }

    #[test]
    fn neither_an_old_nor_a_new_input_may_become_required() {
        let found = after(Direction::Input, |schema| {
            schema["properties"]["zone"] = json!({"type": "string"});
            schema["required"] = json!(["mode", "size", "zone"]);
        });
        assert_eq!(
            found,
            [
                "newly required: spec requires mode",
                "newly required: spec requires zone"
            ]
        );
    }

    #[test]
    fn a_new_optional_object_may_have_required_fields() {
        let found = after(Direction::Input, |schema| {
            schema["properties"]["store"] = json!({"type": "object", "required": ["url"]});
        });
        assert!(found.is_empty(), "{found:?}");
    }

    #[test]
    fn only_an_input_may_become_optional() {
        let relax = |schema: &mut Value| schema["required"] = json!([]);
        assert!(after(Direction::Input, relax).is_empty());
        assert_eq!(after(Direction::Output, relax), ["missing: spec always has size"]);
    }
}
