//! The page of a CRD: one section for each type of object, with a table of its fields.

use super::table::{code, prose, table, with_allowed_values};
use crate::markdown::anchor;
use serde_json::Value;
use shop_compatibility::schema::{entries, items, text, types};
use std::collections::VecDeque;

/// Fields with types of Kubernetes, which its own reference describes.
const KUBERNETES_TYPES: [(&str, &str); 2] = [
    ("nodeAffinity", "Kubernetes NodeAffinity"),
    ("tolerations", "list of Kubernetes Toleration"),
];

/// One type of object.
struct Section<'a> {
    schema: &'a Value,
    /// The shortest path at which the type occurs.
    path: String,
    other_paths: Vec<String>,
}

pub fn page(crd: &Value) -> String {
    let (spec, version) = (&crd["spec"], &crd["spec"]["versions"][0]);
    let root = &version["schema"]["openAPIV3Schema"];
    let [kind, singular] = ["kind", "singular"].map(|key| text(&spec["names"][key]));
    let mut parts = vec![format!(
        "# {kind} reference\n\n{}\n\n\
         The API version is `{}/{}`. This page lists every field of [`spec`](#spec) and [`status`](#status).\n\
         To read the same descriptions from a cluster, run `kubectl explain {singular}.spec`.\n\n\
         The Default column shows the value that the API server fills in. If the column is empty, the field is\n\
         optional, and its description says what applies when you omit it. A field is required only if you set the\n\
         object that contains it.\n\n",
        prose(text(&root["description"])),
        text(&spec["group"]),
        text(&version["name"]),
    )];
    let sections = sections(root);
    parts.extend(sections.iter().map(|section| describe(section, &sections)));
    parts.concat()
}

/// Searches breadth first, so that a repeated type is named after its shortest path.
fn sections(root: &Value) -> Vec<Section<'_>> {
    let mut found: Vec<Section<'_>> = Vec::new();
    let top = entries(&root["properties"]).into_iter();
    let mut pending = VecDeque::from_iter(top.map(|(name, schema)| (name.to_owned(), schema)));
    while let Some((path, schema)) = pending.pop_front() {
        if let Some(item) = schema.get("items") {
            pending.push_back((format!("{path}[]"), item));
        } else if let Some(value) = schema.get("additionalProperties") {
            pending.push_back((format!("{path}.<name>"), value));
        } else if let Some(known) = found.iter_mut().find(|known| is_same_type(known.schema, schema)) {
            known.other_paths.push(path);
        } else if let Some(fields) = schema.get("properties") {
            for (name, field) in entries(fields) {
                if kubernetes_type(name).is_none() {
                    pending.push_back((format!("{path}.{name}"), field));
                }
            }
            found.push(Section {
                schema,
                path,
                other_paths: Vec::new(),
            });
        }
    }
    found.sort_by(|one, other| one.path.cmp(&other.path));
    found
}

/// The description and the default of an object belong to the field that holds it, not to its type.
fn is_same_type(one: &Value, other: &Value) -> bool {
    one["properties"] == other["properties"] && one["required"] == other["required"]
}

fn kubernetes_type(field: &str) -> Option<&'static str> {
    KUBERNETES_TYPES
        .into_iter()
        .find_map(|(name, kind)| (name == field).then_some(kind))
}

fn describe(section: &Section<'_>, all: &[Section<'_>]) -> String {
    let introduction = if section.other_paths.is_empty() {
        prose(text(&section.schema["description"]))
    } else {
        let paths = Vec::from_iter(section.other_paths.iter().map(|path| format!("`{path}`")));
        format!("The same fields are also used in {}.", paths.join(",\n"))
    };
    let required = items(&section.schema["required"]);
    let mut rows = Vec::new();
    for (name, field) in entries(&section.schema["properties"]) {
        let default = match field.get("default") {
            // The defaults of an object are shown with its own fields.
            Some(value) if field.get("properties").is_none() => code(value),
            None if required.iter().any(|it| text(it) == name) => "required".to_owned(),
            _ => String::new(),
        };
        rows.push([
            format!("`{name}`"),
            kubernetes_type(name).map_or_else(|| type_name(field, all), str::to_owned),
            default,
            with_allowed_values(text(&field["description"]), field),
        ]);
    }
    let head = format!("## `{}`\n\n{introduction}", section.path);
    format!(
        "{}\n\n{}",
        head.trim_end(),
        table(["Field", "Type", "Default", "Description"], &rows)
    )
}

fn type_name(schema: &Value, all: &[Section<'_>]) -> String {
    if let Some(item) = schema.get("items") {
        format!("list of {}", type_name(item, all))
    } else if let Some(value) = schema.get("additionalProperties") {
        format!("map of {}", type_name(value, all))
    } else if let Some(section) = all.iter().find(|section| is_same_type(section.schema, schema)) {
        format!("[object](#{})", anchor(&section.path))
    } else {
        types(schema).join(" or ")
    }
}

#[test]
fn a_repeated_type_is_described_once_at_its_shortest_path() {
    use serde_json::json;

    let pods = json!({"type": "object", "properties": {"zone": {"type": "string", "default": "a"}}});
    let cache = json!({"type": "object", "properties": {"pods": pods}});
    let root = json!({"properties": {"spec": {"type": "object", "properties": {"cache": cache, "pods": pods}}}});
    let written = page(&json!({"spec": {"versions": [{"schema": {"openAPIV3Schema": root}}]}}));
    assert_eq!(written.matches("| `zone` | string | `a` |").count(), 1, "{written}");
    assert_eq!(written.matches("[object](#specpods)").count(), 2, "{written}");
}
