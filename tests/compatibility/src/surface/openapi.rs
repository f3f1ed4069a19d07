//! The operations of the HTTP APIs. A test of each service keeps its committed `openapi.json` current.

use crate::release::REQUIRES;
use crate::schema::{Direction, Walker, entries, items, text};
use crate::{Lines, checkout};
use anyhow::Result;
use serde_json::Value;

pub fn lines() -> Result<Lines> {
    let mut lines = Lines::new();
    for file in checkout::files("services")? {
        if let Some(directory) = file.strip_suffix("/openapi.json") {
            let service = directory.trim_start_matches("services/");
            lines.extend(lines_of(service, &checkout::read_json(&file)?));
        }
    }
    Ok(lines)
}

fn lines_of(service: &str, document: &Value) -> Lines {
    let prefix = format!("{service}:");
    let mut walker = Walker::new(document, &prefix);
    for (path, methods) in entries(&document["paths"]) {
        for (method, operation) in entries(methods) {
            let name = format!("{} {path}", method.to_uppercase());
            walker
                .lines
                .insert(format!("{name} operation {}", text(&operation["operationId"])));
            request(&mut walker, &name, operation);
            responses(&mut walker, service, &name, operation);
        }
    }
    walker.lines
}

fn request<'a>(walker: &mut Walker<'a>, name: &str, operation: &'a Value) {
    for parameter in items(&operation["parameters"]) {
        let place = format!("{} {}", text(&parameter["in"]), text(&parameter["name"]));
        walker.walk(&format!("{name} {place}"), &parameter["schema"], Direction::Input);
        if parameter["required"] == true {
            walker.lines.insert(format!("{name}{REQUIRES}{place}"));
        }
    }
    let body = &operation["requestBody"];
    for (media, content) in entries(&body["content"]) {
        walker.walk(&format!("{name} body {media}"), &content["schema"], Direction::Input);
    }
    if body["required"] == true {
        walker.lines.insert(format!("{name}{REQUIRES}body"));
    }
}

/// An operation may stop returning an error, so error bodies are listed once for the whole service.
fn responses<'a>(walker: &mut Walker<'a>, service: &str, name: &str, operation: &'a Value) {
    for (status, response) in entries(&operation["responses"]) {
        let owner = if status.starts_with(['4', '5']) {
            format!("{service} errors")
        } else {
            format!("{name} response {status}")
        };
        for (header, _) in entries(&response["headers"]) {
            walker.lines.insert(format!("{owner} header {header}"));
        }
        for (media, content) in entries(&response["content"]) {
            walker.walk(&format!("{owner} {media}"), &content["schema"], Direction::Output);
        }
        walker.lines.insert(owner);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::release::breaks;
    use serde_json::json;

    #[test]
    fn a_parameter_that_is_removed_or_newly_required_is_rejected() {
        let with = |name: &str, required: bool| {
            let parameter = json!({"in": "query", "name": name, "required": required, "schema": {"type": "string"}});
            let operation = json!({"operationId": "list", "parameters": [parameter]});
            lines_of("order", &json!({"paths": {"/orders": {"get": operation}}}))
        };
        let old = with("status", false);
        assert_eq!(
            breaks(&old, &with("state", false)),
            ["missing: GET /orders query status type string"]
        );
        assert_eq!(
            breaks(&old, &with("status", true)),
            ["newly required: GET /orders requires query status"]
        );
    }
}
