//! Traces. A span is exported when its parent was sampled, which the gateway decides, or when it has failed.
//! See docs/decisions/traces.md.

mod context;
mod export;
mod otlp;
mod queue;
mod span;

pub use context::{SpanContext, TRACEPARENT};
pub use export::{flush, is_enabled, start};
pub use opentelemetry_proto::tonic::trace::v1::span::SpanKind;
pub use span::{Span, Value};
