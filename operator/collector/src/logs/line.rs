//! Turns a line of a container's log, JSON or plain text, into a record. Pure.

use super::level;
use crate::pods::Pod;
use crate::record::{LOG, MESSAGE, Record, TIME};
use jiff::Timestamp;
use serde_json::{Map, Value};
use shop_contract::redact::redact;
use shop_plan::component;
use std::borrow::Cow;

/// The fields that tell where a line comes from.
pub const STREAM: [&str; 7] = ["signal", "namespace", "shop", "component", "part", "pod", "container"];
/// The node's time counts, because reading is resumed by it.
const OWN_TIMES: [&str; 3] = ["timestamp", "time", "ts"];

/// What all lines of a container have in common.
pub fn stream(namespace: &str, Pod { instance, part, .. }: &Pod, container: &str) -> Record {
    let mut record = Record::default();
    let values = [
        LOG,
        namespace,
        &instance.shop,
        &instance.component,
        part,
        &instance.pod,
        container,
    ];
    for (name, value) in STREAM.into_iter().zip(values) {
        record.set(name, value);
    }
    if let Some(shard) = component::engine(&instance.component).and_then(|engine| engine.shard(part)) {
        record.set("shard", &shard.to_string());
    }
    record
}

pub fn is_heartbeat(stream: &Record, line: &str) -> bool {
    component::engine(stream.get("component")).is_some_and(|engine| engine.is_heartbeat(line))
}

pub fn record(stream: &Record, time: Timestamp, line: &str) -> Record {
    let mut record = stream.clone();
    // Services redact their lines themselves.
    let engine = component::engine(stream.get("component"));
    let quotes = engine.is_some_and(|engine| engine.quotes_input(stream.get("container")));
    let mut fields: Map<String, Value> = serde_json::from_str(line).unwrap_or_default();
    let level = if fields.is_empty() {
        level::guess(line)
    } else {
        fields.remove("level").and_then(|name| level::named(name.as_str()?))
    };
    let message = fields.remove("message").or_else(|| fields.remove("msg")).map(text);
    record.set(TIME, &time.to_string());
    record.set(
        MESSAGE,
        &redacted(
            quotes,
            message.as_deref().filter(|message| !message.is_empty()).unwrap_or(line),
        ),
    );
    record.set("level", level.unwrap_or_default());
    // Where services put what they know of the request, such as its trace.
    let mut span = fields
        .get_mut("span")
        .and_then(Value::as_object_mut)
        .map(std::mem::take);
    if let Some(span) = &mut span {
        fields.insert("span".into(), span.remove("name").unwrap_or_default());
    }
    for (name, value) in fields.into_iter().chain(span.into_iter().flatten()) {
        if !OWN_TIMES.contains(&name.as_str()) {
            record.add(&name, &redacted(quotes, &text(value)));
        }
    }
    record
}

fn redacted(is_needed: bool, text: &str) -> Cow<'_, str> {
    if is_needed { redact(text) } else { text.into() }
}

fn text(value: Value) -> String {
    match value {
        Value::String(text) => text,
        Value::Null => String::new(),
        other => other.to_string(),
    }
}
