//! Spans → the body of an OTLP request, with a resource for each service. Pure.

use super::span::{SpanData, Value};
use crate::Resource;
use opentelemetry_proto::tonic::collector::trace::v1::ExportTraceServiceRequest;
use opentelemetry_proto::tonic::common::v1::{AnyValue, KeyValue, any_value};
use opentelemetry_proto::tonic::resource::v1 as resource;
use opentelemetry_proto::tonic::trace::v1::status::StatusCode;
use opentelemetry_proto::tonic::trace::v1::{ResourceSpans, ScopeSpans, Span, Status};
use prost::Message;
use std::collections::BTreeMap;
use std::time::{SystemTime, UNIX_EPOCH};

pub(super) fn encode(process: &Resource, spans: Vec<SpanData>) -> Vec<u8> {
    let mut by_service: BTreeMap<&'static str, ScopeSpans> = BTreeMap::new();
    for data in spans {
        let service = data.service.unwrap_or(process.service);
        by_service.entry(service).or_default().spans.push(span(data));
    }
    let resource_spans = by_service.into_iter().map(|(service, spans)| ResourceSpans {
        resource: Some(resource(process, service)),
        scope_spans: vec![spans],
        ..ResourceSpans::default()
    });
    let resource_spans = resource_spans.collect();
    ExportTraceServiceRequest { resource_spans }.encode_to_vec()
}

fn resource(process: &Resource, service: &'static str) -> resource::Resource {
    let attributes = [
        Some(("service.name", service.into())),
        process.shop.as_ref().map(|shop| ("shop", shop.into())),
        process.pod.as_ref().map(|pod| ("k8s.pod.name", pod.into())),
    ];
    resource::Resource {
        attributes: attributes.into_iter().flatten().map(attribute).collect(),
        ..resource::Resource::default()
    }
}

fn span(data: SpanData) -> Span {
    let order = data.subject.order.map(|id| ("order_id", String::from(id).into()));
    let shard = data.subject.shard.map(|shard| ("shard", i64::from(shard).into()));
    let attributes = data.attributes.into_iter().chain(order).chain(shard);
    let code = StatusCode::Error.into();
    Span {
        trace_id: data.context.trace.to_be_bytes().into(),
        span_id: data.context.span.to_be_bytes().into(),
        parent_span_id: data.parent.map(|id| id.to_be_bytes().into()).unwrap_or_default(),
        flags: data.context.sampled.into(),
        name: data.name,
        kind: data.kind.into(),
        start_time_unix_nano: nanoseconds(data.start),
        end_time_unix_nano: nanoseconds(data.end),
        attributes: attributes.map(attribute).collect(),
        status: data.error.map(|message| Status { message, code }),
        ..Span::default()
    }
}

fn attribute((name, value): (&str, Value)) -> KeyValue {
    let value = Some(match value {
        Value::Text(text) => any_value::Value::StringValue(text.into_owned()),
        Value::Number(number) => any_value::Value::IntValue(number),
    });
    KeyValue {
        key: name.to_owned(),
        value: Some(AnyValue { value }),
        ..KeyValue::default()
    }
}

fn nanoseconds(time: SystemTime) -> u64 {
    time.duration_since(UNIX_EPOCH).unwrap_or_default().as_nanos() as u64
}
