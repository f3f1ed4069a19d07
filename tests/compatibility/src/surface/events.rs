//! Topics, event types and payloads. A test of `shop-contract` keeps the committed AsyncAPI document current.

use crate::schema::{Direction, Walker, entries, text};
use crate::{Lines, checkout};
use anyhow::Result;
use serde_json::Value;

pub fn lines() -> Result<Lines> {
    Ok(lines_of(&checkout::read_json("docs/events.json")?))
}

fn lines_of(document: &Value) -> Lines {
    let mut walker = Walker::new(document, "");
    for (_, channel) in entries(&document["channels"]) {
        for (kind, message) in entries(&channel["messages"]) {
            let path = format!("{} {kind}", text(&channel["address"]));
            walker.walk(&path, &message["payload"], Direction::Output);
        }
    }
    walker.lines
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::release::breaks;
    use serde_json::json;

    #[test]
    fn a_field_that_is_removed_from_a_payload_is_rejected() {
        let with = |properties: Value| {
            let messages = json!({"order.placed": {"payload": {"$ref": "#/components/schemas/Order"}}});
            lines_of(&json!({
                "channels": {"orders": {"address": "shop.orders", "messages": messages}},
                "components": {"schemas": {"Order": {"type": "object", "properties": properties}}},
            }))
        };
        let (old, new) = (with(json!({"id": {"type": "string"}})), with(json!({})));
        assert_eq!(breaks(&old, &new), ["missing: Order.id type string"]);
    }
}
