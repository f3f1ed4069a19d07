//! In a process of its own, because tracing is turned on for all of it.

use axum::Router;
use axum::routing::post;
use shop_kit_telemetry::trace::{self, Span, SpanContext, SpanKind};
use shop_kit_telemetry::{Metrics, Resource};
use tokio::net::TcpListener;

#[tokio::test]
async fn a_flush_sends_what_waits() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let endpoint = format!("http://{}/", listener.local_addr().unwrap());
    tokio::spawn(axum::serve(listener, Router::new().route("/v1/traces", post(async || ()))).into_future());
    let span = || Span::start(SpanKind::Server, Some(SpanContext::root(true)), "GET /");
    assert_eq!(span().context(), None, "tracing is off");

    let (shop, pod, service, metrics) = (None, None, "order", Metrics::new("order").unwrap());
    trace::start(&endpoint, Resource { shop, pod, service }, metrics.registry()).unwrap();
    drop(span());
    trace::flush().await;
    let text = metrics.text();
    assert!(text.contains(r#"{outcome="exported",service="order"} 1"#), "{text}");
}
