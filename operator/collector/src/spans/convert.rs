//! From an OTLP request to records. Query strings go first, because they hold what customers typed. Pure.

use super::Export;
use crate::record::{MESSAGE, Record, SPAN, TIME};
use jiff::Timestamp;
use opentelemetry_proto::tonic::common::v1::{AnyValue, any_value::Value};
use opentelemetry_proto::tonic::trace::v1::{Span, span::SpanKind, status::StatusCode};
use prost::Message;

/// The fields that tell where a span comes from.
pub const STREAM: [&str; 2] = ["signal", "service"];
const URLS: [&str; 5] = ["http.url", "http.target", "url.full", "url.original", "url.path"];
const QUERY: &str = "url.query";

pub fn decode(body: &[u8]) -> Result<Export, prost::DecodeError> {
    let mut export = Export::decode(body)?;
    let scopes = export
        .resource_spans
        .iter_mut()
        .flat_map(|resource| &mut resource.scope_spans);
    scopes.flat_map(|scope| &mut scope.spans).for_each(cut_queries);
    Ok(export)
}

fn cut_queries(span: &mut Span) {
    span.attributes.retain(|attribute| attribute.key != QUERY);
    for attribute in &mut span.attributes {
        if URLS.contains(&attribute.key.as_str())
            && let Some(Value::StringValue(url)) = attribute.value.as_mut().and_then(|any| any.value.as_mut())
        {
            url.truncate(url.find(['?', '#']).unwrap_or(url.len()));
        }
    }
}

/// Each with the name of its service.
pub fn spans(export: &Export) -> impl Iterator<Item = (&str, &Span)> {
    export.resource_spans.iter().flat_map(|group| {
        let mut attributes = group.resource.iter().flat_map(|resource| &resource.attributes);
        let name = attributes.find(|attribute| attribute.key == "service.name");
        let service = match name.and_then(|name| name.value.as_ref()?.value.as_ref()) {
            Some(Value::StringValue(name)) => name.as_str(),
            _ => "unknown_service",
        };
        let spans = group.scope_spans.iter().flat_map(|scope| &scope.spans);
        spans.map(move |span| (service, span))
    })
}

/// `None` for a span without valid ids.
pub fn record(service: &str, span: &Span) -> Option<Record> {
    if span.trace_id.len() != 16 || span.span_id.len() != 8 {
        return None;
    }
    let start = Timestamp::from_nanosecond(span.start_time_unix_nano.into()).ok()?;
    let microseconds = span.end_time_unix_nano.saturating_sub(span.start_time_unix_nano) / 1000;
    let status = span.status.clone().unwrap_or_default();
    let mut record = Record::default();
    for (name, value) in [
        ("signal", SPAN),
        ("service", service),
        (TIME, &start.to_string()),
        (MESSAGE, &span.name),
        ("trace_id", &hex(&span.trace_id)),
        ("span_id", &hex(&span.span_id)),
        ("parent_span_id", &hex(&span.parent_span_id)),
        ("kind", kind(span.kind())),
        ("duration_us", &microseconds.to_string()),
        ("status", outcome(status.code())),
        ("status_message", &status.message),
    ] {
        record.set(name, value);
    }
    for attribute in &span.attributes {
        record.add(&attribute.key, &attribute.value.as_ref().map(text).unwrap_or_default());
    }
    Some(record)
}

fn kind(kind: SpanKind) -> &'static str {
    match kind {
        SpanKind::Server => "server",
        SpanKind::Client => "client",
        SpanKind::Producer => "producer",
        SpanKind::Consumer => "consumer",
        SpanKind::Internal | SpanKind::Unspecified => "internal",
    }
}

fn outcome(code: StatusCode) -> &'static str {
    match code {
        StatusCode::Error => "error",
        StatusCode::Ok => "ok",
        StatusCode::Unset => "unset",
    }
}

fn text(any: &AnyValue) -> String {
    match &any.value {
        Some(Value::StringValue(text)) => text.clone(),
        Some(Value::BoolValue(flag)) => flag.to_string(),
        Some(Value::IntValue(number)) => number.to_string(),
        Some(Value::DoubleValue(number)) => number.to_string(),
        Some(Value::ArrayValue(list)) => Vec::from_iter(list.values.iter().map(text)).join(","),
        _ => String::new(),
    }
}

fn hex(bytes: &[u8]) -> String {
    let digits = bytes.iter().flat_map(|byte| [byte >> 4, byte & 0xf]);
    digits.filter_map(|digit| char::from_digit(digit.into(), 16)).collect()
}
