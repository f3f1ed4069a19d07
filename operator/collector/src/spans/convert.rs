//! From an OTLP request to records. Query strings go first, because they hold what customers typed. Pure.

use super::Export;
use crate::record::{MESSAGE, Record, SPAN, TIME};
use jiff::Timestamp;
use opentelemetry_proto::tonic::collector::logs::v1::ExportLogsServiceRequest;
use opentelemetry_proto::tonic::common::v1::{AnyValue, KeyValue, any_value::Value};
use opentelemetry_proto::tonic::logs::v1::{LogRecord, ResourceLogs};
use opentelemetry_proto::tonic::trace::v1::{
    ResourceSpans, ScopeSpans, Span, Status, span::SpanKind, status::StatusCode,
};
use prost::Message;
use shop_contract::request_id::{RootSpan, root_span};
use shop_plan::component::observability::collector::{
    ABANDONED_AFTER_MILLIS, DURATION_MICROS, METHOD, REQUEST_ID, ROUTE, STATUS_CODE,
};
use std::borrow::Cow;

/// The fields that tell where a span comes from.
pub const STREAM: [&str; 2] = ["signal", "service"];
const URLS: [&str; 5] = ["http.url", "http.target", "url.full", "url.original", "url.path"];
const QUERY: &str = "url.query";

const GATEWAY: &str = "gateway";
/// Of the requests that are not sampled in one batch of the gateway's access log, which it sends every second.
const MAX_FAILURES: usize = 50;

pub fn decode(body: &[u8]) -> Result<Export, prost::DecodeError> {
    let mut export = Export::decode(body)?;
    for group in &mut export.resource_spans {
        // Envoy's tracer, which a shop has until its upgrade, tells the customer's address, URL and user agent.
        let is_gateway = service(group) == GATEWAY;
        for span in group.scope_spans.iter_mut().flat_map(|scope| &mut scope.spans) {
            span.attributes.retain(|_| !is_gateway);
            cut_queries(span);
        }
    }
    Ok(export)
}

/// Log records of anybody but the gateway are left out: containers' logs are read where they are written.
pub fn decode_access_log(body: &[u8]) -> Result<Export, prost::DecodeError> {
    let as_spans = |group: ResourceLogs| {
        let records = group.scope_logs.into_iter().flat_map(|scope| scope.log_records);
        let mut failures = 0..MAX_FAILURES;
        let taken = records
            .filter_map(gateway_span)
            .filter(|(root, _)| root.sampled || failures.next().is_some());
        let scope = ScopeSpans {
            spans: taken.map(|(_, span)| span).collect(),
            ..ScopeSpans::default()
        };
        ResourceSpans {
            resource: group.resource,
            scope_spans: vec![scope],
            ..ResourceSpans::default()
        }
    };
    let groups = ExportLogsServiceRequest::decode(body)?.resource_logs.into_iter();
    let resource_spans = Vec::from_iter(groups.map(as_spans).filter(|group| service(group) == GATEWAY));
    Ok(Export { resource_spans })
}

/// `None` for a request without a route: if it was refused early, its id is still the client's.
fn gateway_span(mut record: LogRecord) -> Option<(RootSpan, Span)> {
    let get = |key: &str| {
        let attribute = record.attributes.iter().find(|attribute| attribute.key == key)?;
        attribute.value.as_ref().map(text)
    };
    let root = root_span(&get(REQUEST_ID)?)?;
    let name = format!("{} {}", get(METHOD)?, get(ROUTE).filter(|it| it.starts_with('/'))?);
    let micros: u64 = get(DURATION_MICROS)?.split(' ').find_map(|word| word.parse().ok())?;
    let code: u16 = get(STATUS_CODE)?.parse().ok()?;
    let has_failed = code >= 500 || (code == 0 && micros / 1000 >= u64::from(ABANDONED_AFTER_MILLIS));
    record.attributes.retain(|attribute| attribute.key != DURATION_MICROS);
    let span = Span {
        trace_id: root.trace.to_be_bytes().into(),
        span_id: root.span.to_be_bytes().into(),
        name,
        kind: SpanKind::Server.into(),
        start_time_unix_nano: record.time_unix_nano,
        end_time_unix_nano: record.time_unix_nano.saturating_add(micros.saturating_mul(1000)),
        attributes: record.attributes,
        status: has_failed.then(|| Status {
            code: StatusCode::Error.into(),
            ..Status::default()
        }),
        ..Span::default()
    };
    Some((root, span))
}

/// For a trace store that several shops share.
pub fn name_shop(export: &mut Export, namespace: &str, shop: &str) {
    for group in &mut export.resource_spans {
        let attributes = &mut group.resource.get_or_insert_default().attributes;
        for (key, value) in [("k8s.namespace.name", namespace), ("shop", shop)] {
            attributes.retain(|attribute| attribute.key != key);
            attributes.push(attribute(key, value));
        }
    }
}

pub fn attribute(key: &str, value: &str) -> KeyValue {
    KeyValue {
        key: key.into(),
        value: Some(AnyValue {
            value: Some(Value::StringValue(value.into())),
        }),
        ..KeyValue::default()
    }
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
        let service = service(group);
        let spans = group.scope_spans.iter().flat_map(|scope| &scope.spans);
        spans.map(move |span| (service, span))
    })
}

fn service(group: &ResourceSpans) -> &str {
    let mut attributes = group.resource.iter().flat_map(|resource| &resource.attributes);
    let name = attributes.find(|attribute| attribute.key == "service.name");
    match name.and_then(|name| name.value.as_ref()?.value.as_ref()) {
        Some(Value::StringValue(name)) => name.as_str(),
        _ => "unknown_service",
    }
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

fn text(any: &AnyValue) -> Cow<'_, str> {
    match &any.value {
        Some(Value::StringValue(text)) => text.into(),
        Some(Value::BoolValue(flag)) => flag.to_string().into(),
        Some(Value::IntValue(number)) => number.to_string().into(),
        Some(Value::DoubleValue(number)) => number.to_string().into(),
        Some(Value::ArrayValue(list)) => Vec::from_iter(list.values.iter().map(text)).join(",").into(),
        _ => "".into(),
    }
}

fn hex(bytes: &[u8]) -> String {
    let mut hex = String::with_capacity(2 * bytes.len());
    for byte in bytes {
        hex.push(char::from(b"0123456789abcdef"[usize::from(byte >> 4)]));
        hex.push(char::from(b"0123456789abcdef"[usize::from(byte & 0xf)]));
    }
    hex
}
