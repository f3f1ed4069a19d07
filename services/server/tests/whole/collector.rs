//! Receives spans by OTLP/HTTP and keeps them.

use crate::shop::until;
use anyhow::{Context, Result};
use axum::Router;
use axum::body::Bytes;
use axum::routing::post;
use opentelemetry_proto::tonic::collector::trace::v1::ExportTraceServiceRequest;
use opentelemetry_proto::tonic::common::v1::{KeyValue, any_value::Value};
use opentelemetry_proto::tonic::trace::v1 as otlp;
use prost::Message;
use shop_kit_telemetry::trace::SpanContext;
use std::collections::BTreeMap;
use tokio::net::TcpListener;
use tokio::sync::watch;

pub struct Collector {
    pub url: String,
    spans: watch::Receiver<Vec<Span>>,
}

#[derive(Clone, Debug)]
pub struct Span {
    pub trace: String,
    pub id: String,
    pub parent: String,
    pub name: String,
    pub error: Option<String>,
    /// With those of its resource.
    attributes: BTreeMap<String, String>,
}

impl Collector {
    pub async fn start() -> Result<Self> {
        Self::at(TcpListener::bind("127.0.0.1:0").await?)
    }

    pub fn at(listener: TcpListener) -> Result<Self> {
        let url = format!("http://{}", listener.local_addr()?);
        let (kept, spans) = watch::channel(Vec::new());
        let receive = move |body: Bytes| async move { kept.send_modify(|spans| spans.extend(decode(body))) };
        tokio::spawn(axum::serve(listener, Router::new().route("/v1/traces", post(receive))).into_future());
        Ok(Self { url, spans })
    }

    pub fn all(&self) -> Vec<Span> {
        self.spans.borrow().clone()
    }

    pub fn trace(&self, root: SpanContext) -> Vec<Span> {
        self.all()
            .into_iter()
            .filter(|span| span.trace == root.trace_id())
            .collect()
    }

    /// Waits for a span of this name in a trace.
    pub async fn span(&self, root: SpanContext, name: &str) -> Result<Span> {
        let find = |spans: &Vec<Span>| spans.iter().find(|span| span.name == name).cloned();
        let spans = until(async || anyhow::Ok(self.trace(root)), |spans| find(spans).is_some()).await;
        find(&spans.with_context(|| format!("the span `{name}`"))?).context("it was just found")
    }
}

impl Span {
    /// Empty if it has no such attribute.
    pub fn get(&self, attribute: &str) -> &str {
        self.attributes.get(attribute).map_or("", String::as_str)
    }
}

fn decode(body: Bytes) -> Vec<Span> {
    let mut spans = Vec::new();
    for service in ExportTraceServiceRequest::decode(body).expect("OTLP").resource_spans {
        let resource = service.resource.unwrap_or_default().attributes;
        let own = service.scope_spans.into_iter().flat_map(|scope| scope.spans);
        spans.extend(own.map(|own| span(own, &resource)));
    }
    spans
}

fn span(span: otlp::Span, resource: &[KeyValue]) -> Span {
    let hex = |bytes: &[u8]| bytes.iter().map(|byte| format!("{byte:02x}")).collect();
    let text = |pair: &KeyValue| match pair.value.clone().and_then(|value| value.value) {
        Some(Value::StringValue(text)) => text,
        Some(Value::IntValue(number)) => number.to_string(),
        other => format!("{other:?}"),
    };
    let attributes = resource.iter().chain(&span.attributes);
    let error = span
        .status
        .filter(|status| status.code() == otlp::status::StatusCode::Error);
    Span {
        trace: hex(&span.trace_id),
        id: hex(&span.span_id),
        parent: hex(&span.parent_span_id),
        name: span.name,
        error: error.map(|status| status.message),
        attributes: attributes.map(|pair| (pair.key.clone(), text(pair))).collect(),
    }
}
