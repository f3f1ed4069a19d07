use super::reader::{Reader, since};
use super::*;
use crate::pods::Pod;
use crate::record::MAX_BYTES;
use futures::TryStreamExt;
use serde_json::json;
use shop_plan::names;

fn stream(component: &str, part: &str) -> Record {
    let pod = json!({"metadata": {"name": "one", "labels": names::labels("demo", component, part)}});
    line::stream("shops", &Pod::of(&serde_json::from_value(pod).unwrap()), "main")
}

fn record(line: &serde_json::Value) -> Record {
    line::record(&stream("service", "order"), Timestamp::UNIX_EPOCH, &line.to_string())
}

#[test]
fn the_fields_of_a_line_and_of_its_span_become_those_of_the_record() {
    let line = json!({"timestamp": "x", "level": "WARN", "message": "late", "shard": 1,
        "span": {"name": "request", "trace_id": "ab", "shard": 1}});
    let wanted = json!({"signal": "log", "namespace": "shops", "shop": "demo", "component": "service", "part": "order",
        "pod": "one", "container": "main", "_time": "1970-01-01T00:00:00Z", "_msg": "late", "level": "warn",
        "shard": "1", "span": "request", "trace_id": "ab"});
    assert_eq!(json!(record(&line)), wanted);
}

#[test]
fn a_line_cannot_forge_where_and_when_it_was_written() {
    for name in line::STREAM.into_iter().chain(["_time", "_msg", "_stream", ""]) {
        for line in [json!({name: "forged"}), json!({"span": {name: "forged"}})] {
            assert_ne!(record(&line).get(name), "forged", "{line}");
            assert_eq!(record(&line).get(&format!("field.{name}")), "forged");
        }
    }
}

#[test]
fn the_lines_of_a_shard_and_its_poolers_name_it() {
    for (part, shard) in [("orders-12", "12"), ("orders-1-pooler", "1"), ("catalog-0", "")] {
        assert_eq!(stream("postgres", part).get("shard"), shard);
    }
}

#[test]
fn a_failover_is_stored_and_a_heartbeat_is_not() {
    let database = stream("postgres", "orders-0");
    let is_heartbeat = |text| line::is_heartbeat(&database, &format!("2026-01-05 10:00:00,123 INFO: {text}"));
    assert!(is_heartbeat("no action. I am (one), the leader with the lock"));
    assert!(!is_heartbeat("promoted self to leader by acquiring session lock"));
}

#[test]
fn the_level_of_plain_text_is_guessed() {
    for (line, wanted) in [
        (
            "2026-01-05 10:00:00.123 UTC [71] FATAL:  the system is starting up",
            "error",
        ),
        ("2026-01-05 10:00:00.123 UTC [1] LOG error", "info"),
        ("2026-01-05 10:00:00,123 WARNING: Loop time exceeded", "warn"),
        ("1:M 05 Jan 2026 10:00:00.123 # Cluster state changed: fail", "warn"),
        ("2026-01-05 10:00:00.123456+00:00 [error] <0.1.0> closing", "error"),
        ("[2026-01-05 10:00:00.123][1][warning][main] caught SIGTERM", "warn"),
        ("2026-01-05T10:00:00.123Z\tinfo\tmain.go:1\tstarted", "info"),
        ("time=2026-01-05T10:00:00.123Z level=ERROR msg=failed", "error"),
        ("there was no error", ""),
    ] {
        assert_eq!(level::guess(line).unwrap_or_default(), wanted, "{line}");
    }
}

#[tokio::test]
async fn reading_resumes_after_the_last_line_and_cuts_long_ones() {
    let at = |fraction: u8| format!("2026-01-05T10:00:00.{fraction}Z");
    let position = at(6).parse().unwrap();
    assert_eq!(since(position), at(0).parse().ok());
    let kept = "x".repeat(MAX_BYTES - at(9).len() - 1);
    let long = format!("{kept}{} forged", at(9));
    let lines = [
        (5, "old"),
        (6, "old"),
        (8, "out"),
        (7, "err"),
        (9, ""),
        (9, &long),
        (9, "last words"),
    ];
    let log = lines.map(|(time, text)| format!("{} {text}", at(time))).join("\n");
    let (mut reader, mut read) = (Reader::new(log.as_bytes(), position), Vec::new());
    while let Some((_, text)) = reader.next().await.unwrap() {
        read.push(text);
    }
    assert!(read == ["out", "err", &kept, "last words"], "{read:.20?}");
}

#[tokio::test]
async fn half_a_line_of_a_broken_stream_is_left_for_the_next() {
    let chunks = [Ok("2026-01-05T10:00:00Z ha"), Err(std::io::Error::other("reset"))];
    let broken = futures::stream::iter(chunks).into_async_read();
    assert!(Reader::new(broken, Timestamp::UNIX_EPOCH).next().await.is_err());
}

#[test]
fn what_a_database_quotes_is_redacted_and_the_name_of_a_broker_is_not() {
    let stored = |container: &str, line: &str| {
        let mut stream = Record::default();
        stream.set("container", container);
        stream.set("component", &container.replace("alertmanager", "observability"));
        line::record(&stream, Timestamp::UNIX_EPOCH, line)
            .get("_msg")
            .to_owned()
    };
    assert_eq!(
        stored("postgres", "ERROR: no integer: tok_1"),
        "ERROR: no integer: [redacted]"
    );
    let refused = r#"{"msg":"550 \"ann@example.com\" unknown"}"#;
    assert_eq!(stored("alertmanager", refused), "550 [redacted]\" unknown");
    assert_eq!(stored("rabbitmq", "rabbit@demo-0 is down"), "rabbit@demo-0 is down");
}
