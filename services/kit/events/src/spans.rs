//! Spans of events. An event carries its `traceparent` as a member of its JSON, so it stays in its trace whatever it is
//! bundled with, and through retries and dead letters.
//! See docs/decisions/traces.md.

use crate::Message;
use crate::backlog::Claimed;
use serde::Deserialize;
use shop_contract::event::EXCHANGE;
use shop_kit_telemetry::trace::{self, Span, SpanContext, SpanKind};
use shop_kit_telemetry::{BatchItem, Scope};
use uuid::Uuid;

const ROUTING_KEY: &str = "messaging.rabbitmq.destination.routing_key";

/// What spans and logs tell of any event.
#[derive(Default, Deserialize)]
pub(crate) struct Origin<'a> {
    traceparent: Option<&'a str>,
    order_id: Option<Uuid>,
}

impl<'a> Origin<'a> {
    pub fn of(payload: &'a [u8]) -> Self {
        serde_json::from_slice(payload).unwrap_or_default()
    }

    /// `trace_id` and `order_id`.
    pub fn log_fields(&self) -> (Option<String>, Option<String>) {
        (self.span().map(SpanContext::trace_id), self.order_id.map(String::from))
    }

    fn span(&self) -> Option<SpanContext> {
        SpanContext::parse(self.traceparent?)
    }
}

/// Starts the span of an event that is about to be published, and makes it the parent of those who consume the event.
pub(crate) fn publish(row: &mut Claimed, shard: Option<u16>) -> Span {
    if !trace::is_enabled() {
        return Span::default();
    }
    let origin = Origin::of(row.payload.as_bytes());
    let span = start(SpanKind::Producer, "publish", &row.kind, &origin)
        .with("messaging.destination.name", EXCHANGE)
        .with(ROUTING_KEY, &row.kind);
    if let (Some(parent), Some(own)) = (origin.traceparent, span.context()) {
        row.payload = row.payload.replacen(parent, &own.to_string(), 1);
    }
    span.shard(shard)
}

/// Starts a span for each event of a batch. The scope is for their handler.
pub(crate) fn process(queue: &'static str, batch: &[Message]) -> (Vec<Span>, Scope) {
    if !trace::is_enabled() {
        return (Vec::new(), Scope::current());
    }
    let (mut spans, mut items) = (Vec::new(), Vec::new());
    for message in batch {
        let origin = Origin::of(&message.payload);
        let span = start(SpanKind::Consumer, "process", queue, &origin)
            .with("messaging.destination.name", queue)
            .with(ROUTING_KEY, &message.kind)
            .with("messaging.batch.message_count", batch.len() as i64);
        let (event, order) = (message.id, origin.order_id);
        items.extend(span.context().map(|span| BatchItem { event, order, span }));
        spans.push(span);
    }
    (spans, Scope::batch(items))
}

fn start(kind: SpanKind, operation: &'static str, target: &str, origin: &Origin<'_>) -> Span {
    Span::start(kind, origin.span(), format_args!("{operation} {target}"))
        .order(origin.order_id)
        .with("messaging.system", "rabbitmq")
        .with("messaging.operation.name", operation)
}
