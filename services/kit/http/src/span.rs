//! The server span of a request. It names the route's template, never path, query or headers, which are the client's.

use axum::http::HeaderMap;
use axum::response::Response;
use shop_contract::problem::Problem;
use shop_kit_telemetry::redact;
use shop_kit_telemetry::trace::{Span, SpanContext, SpanKind, TRACEPARENT};

pub(crate) fn start(headers: &HeaderMap, request_id: &str, method: &'static str, route: &String) -> Span {
    let parent = headers.get(TRACEPARENT).and_then(|value| value.to_str().ok());
    let parent = SpanContext::of_request(request_id, parent);
    Span::start(SpanKind::Server, parent, format_args!("{method} {route}"))
        .with("http.request.method", method)
        .with("http.route", route)
}

/// Returns the span's context if it is exported. The detail of a 4xx is left out: it may quote the request.
pub(crate) fn end(mut span: Span, response: &Response, request_id: &str) -> Option<SpanContext> {
    let (status, problem) = (response.status(), response.extensions().get::<Problem>());
    span.set("http.response.status_code", i64::from(status.as_u16()));
    if let Some(problem) = problem {
        span.set("problem", &problem.kind);
    }
    if status.is_server_error() {
        let detail = problem.and_then(|problem| problem.detail.as_deref());
        span.fail(status.as_str().to_owned(), detail.unwrap_or_default());
        span.set("request_id", redact(request_id).into_owned());
        if let Some(tier) = problem.and_then(|problem| problem.tier.as_ref()) {
            span.set("tier", tier);
        }
    }
    span.end()
}
