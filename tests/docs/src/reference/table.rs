//! Writes Markdown tables.

use serde_json::Value;
use shop_compatibility::schema::{items, text};

/// The table and a blank line after it, or nothing if there are no rows.
pub fn table<const N: usize>(header: [&str; N], rows: &[[String; N]]) -> String {
    if rows.is_empty() {
        return String::new();
    }
    let mut lines = vec![format!("| {} |", header.join(" | ")), format!("|{}", "---|".repeat(N))];
    for row in rows {
        lines.push(format!(
            "| {} |",
            row.each_ref().map(|content| cell(content)).join(" | ")
        ));
    }
    lines.join("\n") + "\n\n"
}

fn cell(content: &str) -> String {
    prose(&Vec::from_iter(content.split_whitespace()).join(" ")).replace('|', "\\|")
}

/// Keeps a placeholder such as `<name>` outside a code span from being read as HTML.
pub fn prose(content: &str) -> String {
    let parts = content.split('`').enumerate();
    let escaped = parts.map(|(index, part)| match index % 2 {
        0 => part.replace('<', "&lt;"),
        _ => part.to_owned(),
    });
    Vec::from_iter(escaped).join("`")
}

/// A value as it can be written in YAML.
pub fn code(value: &Value) -> String {
    match text(value) {
        "" => format!("`{value}`"),
        string => format!("`{string}`"),
    }
}

/// A description, followed by the values that the schema allows for the field or its items.
pub fn with_allowed_values(description: &str, schema: &Value) -> String {
    let values = items(&schema["enum"]).iter().chain(items(&schema["items"]["enum"]));
    let values = Vec::from_iter(values.filter(|value| !value.is_null()).map(code));
    if values.is_empty() {
        return description.to_owned();
    }
    format!("{description} Allowed values: {}.", values.join(", "))
}

#[test]
fn a_description_cannot_break_its_table() {
    let written = table(["A"], &[["a | b\n<name> `<name>`".to_owned()]]);
    assert_eq!(written, "| A |\n|---|\n| a \\| b &lt;name> `<name>` |\n\n");
}
