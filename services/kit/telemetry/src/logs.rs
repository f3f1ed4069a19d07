//! Logs: one flat JSON object a line, of the event's own fields and of what its [`Scope`] knows. All text is redacted.

use crate::{Resource, Scope, redact};
use anyhow::Context;
use serde_json::{Map, Value};
use std::fmt;
use tracing::field::{Field, Visit};
use tracing::{Event, Level, Metadata, Subscriber};
use tracing_subscriber::EnvFilter;
use tracing_subscriber::filter::filter_fn;
use tracing_subscriber::fmt::format::Writer;
use tracing_subscriber::fmt::{FmtContext, FormatEvent, FormatFields};
use tracing_subscriber::prelude::*;
use tracing_subscriber::registry::LookupSpan;

/// The target of the audit trail, which no filter leaves out.
pub const AUDIT: &str = "audit";

/// Starts logging, of panics too; a second call in one process does nothing.
pub fn start_logs(filter: &str, resource: Resource) -> anyhow::Result<()> {
    let filter = EnvFilter::try_new(filter).with_context(|| format!("log filter `{filter}`"))?;
    let filter = filter.add_directive(format!("{AUDIT}=info").parse()?);
    // Its errors are told by whoever gets them.
    let filter = filter.add_directive("rskafka=off".parse()?);
    let lines = tracing_subscriber::fmt::layer().event_format(JsonLines(resource));
    let logs = tracing_subscriber::registry().with(lines).with(filter_fn(may_log));
    if logs.with(filter).try_init().is_ok() {
        std::panic::set_hook(Box::new(|panic| tracing::error!("{panic}")));
    }
    Ok(())
}

/// Below `info`, libraries print what they send and receive, passwords included.
fn may_log(metadata: &Metadata<'_>) -> bool {
    *metadata.level() <= Level::INFO || metadata.target().starts_with("shop_")
}

struct JsonLines(Resource);

impl<S, N> FormatEvent<S, N> for JsonLines
where
    S: Subscriber + for<'a> LookupSpan<'a>,
    N: for<'a> FormatFields<'a> + 'static,
{
    fn format_event(&self, _: &FmtContext<'_, S, N>, mut writer: Writer<'_>, event: &Event<'_>) -> fmt::Result {
        let (mut line, scope) = (Line::default(), Scope::current());
        let subject = scope.subject();
        line.set("timestamp", format!("{:.6}", jiff::Timestamp::now()));
        line.set("level", event.metadata().level().as_str());
        line.set("target", event.metadata().target());
        // Some libraries log fields only.
        line.set("message", event.metadata().target());
        line.set("shop", self.0.shop.as_deref());
        line.set("service", scope.service.unwrap_or(self.0.service));
        line.set("trace_id", scope.span().map(|span| span.trace_id()));
        line.set("order_id", subject.order.map(String::from));
        line.set("shard", subject.shard);
        if let Some(request) = &scope.request {
            line.set("request_id", redact(&request.id));
            line.set("route", request.route.as_str());
        }
        event.record(&mut line);
        writeln!(writer, "{}", Value::Object(line.0))
    }
}

#[derive(Default)]
struct Line(Map<String, Value>);

impl Line {
    /// What is not known is left out.
    fn set(&mut self, name: &str, value: impl Into<Value>) {
        let value = value.into();
        if !value.is_null() {
            self.0.insert(name.to_owned(), value);
        }
    }
}

impl Visit for Line {
    fn record_str(&mut self, field: &Field, value: &str) {
        self.set(field.name(), redact(value));
    }

    fn record_debug(&mut self, field: &Field, value: &dyn fmt::Debug) {
        self.record_str(field, &format!("{value:?}"));
    }

    fn record_i64(&mut self, field: &Field, value: i64) {
        self.set(field.name(), value);
    }

    fn record_u64(&mut self, field: &Field, value: u64) {
        self.set(field.name(), value);
    }

    fn record_f64(&mut self, field: &Field, value: f64) {
        self.set(field.name(), value);
    }

    fn record_bool(&mut self, field: &Field, value: bool) {
        self.set(field.name(), value);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bad_log_filter_is_named() {
        let (shop, pod, service) = (None, None, "order");
        let error = start_logs("shop=loudest", Resource { shop, pod, service }).unwrap_err();
        assert!(format!("{error:#}").contains("shop=loudest"), "{error:#}");
    }
}
