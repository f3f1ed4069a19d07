use super::*;
use opentelemetry_proto::tonic::collector::logs::v1::ExportLogsServiceRequest;
use opentelemetry_proto::tonic::logs::v1::{LogRecord, ResourceLogs, ScopeLogs};
use opentelemetry_proto::tonic::resource::v1::Resource;
use opentelemetry_proto::tonic::trace::v1::{ResourceSpans, ScopeSpans, Span, span::SpanKind};
use serde_json::json;
use shop_plan::component::observability::collector::{
    DURATION_MICROS, HEADERS, METHOD, Otlp, REQUEST_ID, ROUTE, STATUS_CODE,
};

fn export(service: &str, attributes: &[(&str, &str)]) -> Vec<u8> {
    let attribute = |&(key, value): &(&str, &str)| convert::attribute(key, value);
    let span = Span {
        trace_id: vec![0x0a; 16],
        span_id: vec![0xb0; 8],
        name: "checkout".into(),
        kind: SpanKind::Server.into(),
        start_time_unix_nano: 1_000_000_000,
        end_time_unix_nano: 1_002_500_000,
        attributes: attributes.iter().map(attribute).collect(),
        ..Span::default()
    };
    let resource_spans = vec![ResourceSpans {
        resource: Some(Resource {
            attributes: vec![attribute(&("service.name", service))],
            ..Resource::default()
        }),
        scope_spans: vec![ScopeSpans {
            spans: vec![span],
            ..ScopeSpans::default()
        }],
        ..ResourceSpans::default()
    }];
    Export { resource_spans }.encode_to_vec()
}

#[test]
fn a_span_becomes_a_record_without_what_the_customer_typed() {
    let attributes = [
        ("http.url", "http://shop/a?q=me"),
        ("url.query", "q=me"),
        ("signal", "log"),
    ];
    let export = convert::decode(&export("reviews", &attributes)).unwrap();
    let (service, span) = convert::spans(&export).next().unwrap();
    let wanted = json!({"signal": "span", "service": "reviews", "_time": "1970-01-01T00:00:01Z", "_msg": "checkout",
        "trace_id": "0a".repeat(16), "span_id": "b0".repeat(8), "parent_span_id": "", "kind": "server",
        "duration_us": "2500", "status": "unset", "status_message": "", "http.url": "http://shop/a",
        "field.signal": "log"});
    assert_eq!(json!(convert::record(service, span)), wanted);
    assert_eq!(convert::record(service, &Span::default()), None);
}

#[test]
fn the_gateway_tells_nothing_of_the_client_and_every_span_names_its_shop() {
    let told = [("http.url", "/me@example.com"), ("peer.address", "b")];
    let mut export = convert::decode(&export("gateway", &told)).unwrap();
    let (_, span) = convert::spans(&export).next().unwrap();
    assert_eq!(span.attributes, []);
    convert::name_shop(&mut export, "staging", "demo");
    let resource = export.resource_spans[0].resource.as_ref().unwrap();
    assert!(
        resource
            .attributes
            .contains(&convert::attribute("k8s.namespace.name", "staging"))
    );
}

const SAMPLED: &str = "11888ed0-6592-9764-aee1-9824fb5eac88";
const UNSAMPLED: &str = "11888ed0-6592-4764-aee1-9824fb5eac88";

/// Of requests with this id, route, status and duration.
fn gateway_spans(requests: &[[&str; 4]]) -> Vec<Record> {
    let record = |values: &[&str; 4]| {
        let told = [REQUEST_ID, ROUTE, STATUS_CODE, DURATION_MICROS]
            .into_iter()
            .zip(*values);
        let told = told.chain([(METHOD, "GET")]);
        LogRecord {
            attributes: told.map(|(key, value)| convert::attribute(key, value)).collect(),
            ..LogRecord::default()
        }
    };
    let resource_logs = vec![ResourceLogs {
        resource: Some(Resource {
            attributes: vec![convert::attribute("service.name", "gateway")],
            ..Resource::default()
        }),
        scope_logs: vec![ScopeLogs {
            log_records: requests.iter().map(record).collect(),
            ..ScopeLogs::default()
        }],
        ..ResourceLogs::default()
    }];
    let export = convert::decode_access_log(&ExportLogsServiceRequest { resource_logs }.encode_to_vec()).unwrap();
    let records = convert::spans(&export).filter_map(|(service, span)| convert::record(service, span));
    records.collect()
}

#[test]
fn a_request_has_failed_with_5xx_or_when_it_was_left_after_a_long_wait() {
    for (code, duration, micros, status) in [
        ("0", "- 2000000", "2000000", "error"),
        ("0", "- 0000", "0", "unset"),
        ("404", "2000123 2000000", "2000123", "unset"),
        ("503", "123 0000", "123", "error"),
    ] {
        let span = gateway_spans(&[[SAMPLED, "/a", code, duration]]).remove(0);
        let told = ["_msg", "trace_id", "span_id", "duration_us", "status"].map(|field| span.get(field));
        let trace = SAMPLED.replace('-', "");
        assert_eq!(told, ["GET /a", &trace, &trace[16..], micros, status]);
    }
}

#[test]
fn an_outage_is_no_flood_and_a_client_writes_no_span() {
    let [failed, sampled] = [UNSAMPLED, SAMPLED].map(|id| [[id, "/a", "503", "1"]; 60]);
    assert_eq!(gateway_spans(&[failed, sampled].concat()).len(), 50 + 60);
    assert_eq!(gateway_spans(&[[SAMPLED, "-", "400", "1"]]), []);
}

#[test]
fn a_flood_of_spans_leaves_room_for_those_that_failed() {
    let (queues, mut span) = (Queues::new(4), Record::default());
    span.set("status", "unset");
    span.set("name", &"x".repeat(100));
    while queues.store(&span) == 0 {}
    span.set("status", "error");
    assert_eq!(queues.store(&span), 0);
}

#[tokio::test]
async fn a_queue_joins_exports_and_drops_what_does_not_fit() {
    let (queue, export) = (Queue::default(), export("order", &[]));
    let room = queue::MAX_BYTES / export.len();
    assert_eq!((0..room + 7).map(|_| queue.push(&export, 1)).sum::<usize>(), 7);
    let (batch, spans) = queue.pop(Duration::ZERO).await;
    assert!(spans > 1);
    assert_eq!(convert::spans(&convert::decode(&batch).unwrap()).count(), spans);
    assert_eq!(queue.push(&export, 1), 0);
}

#[tokio::test]
async fn a_full_batch_wakes_a_queue_that_waits() {
    let (queue, large) = (Queue::default(), vec![0; queue::MAX_BYTES / 4]);
    let popped = timeout(Duration::from_secs(60), queue.pop(Duration::from_secs(3600)));
    let (popped, _) = tokio::join!(popped, async { [1, 2].map(|spans| queue.push(&large, spans)) });
    assert_eq!(popped.unwrap().1, 1);
}

#[tokio::test]
async fn a_changed_secret_is_used_and_never_told() {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let folder = tempfile::tempdir().unwrap();
    let mut forwarder = Forwarder::new(Otlp {
        endpoint: format!("http://{}/", listener.local_addr().unwrap()),
        secret: Some(folder.path().display().to_string()),
    });
    let check = async |headers: http::HeaderMap| match headers.get("authorization") {
        Some(value) if value == "Basic t0ken==" => StatusCode::OK,
        _ => StatusCode::UNAUTHORIZED,
    };
    tokio::spawn(axum::serve(listener, Router::new().route(PATH, post(check))).into_future());
    for (told, next_headers) in [
        ("it is missing", "authorization: t0ken"),
        ("headers is malformed", "authorization=t0ken"),
        (
            "(HTTP 401 Unauthorized): check the key headers",
            "a=b, authorization=Basic%20t0ken==\n",
        ),
    ] {
        let failure = forwarder.send(Bytes::new()).await.unwrap_err();
        let problem = forwarder.problem(&failure);
        assert!(problem.contains(told) && !problem.contains("t0ken"), "{problem}");
        std::fs::write(folder.path().join(HEADERS), next_headers).unwrap();
    }
    assert_eq!(forwarder.send(Bytes::new()).await, Ok(()));
}
