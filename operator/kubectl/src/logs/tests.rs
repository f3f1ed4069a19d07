use super::*;
use serde_json::{from_value, json};

#[test]
fn a_waterfall_shows_each_span_once_below_its_parent() {
    let spans = [
        ("checkout", "", 0, 10, "ok"),
        ("publish", "checkout", 2, 0, "ok"),
        ("publish", "checkout", 2, 0, "ok"),
        ("orphan", "lost", 3, 2, "ok"),
        ("confirm", "publish", 20, 10, "error"),
    ];
    let spans = spans.map(|(name, parent, start, duration, status)| {
        json!({"trace_id": "ab", "service": "order", "_msg": name, "span_id": name, "parent_span_id": parent,
            "_time": format!("2026-01-05T10:00:00.{start:03}Z"), "duration_us": format!("{duration}000"),
            "status": status})
    });
    let wanted = "\
trace ab  2026-01-05T10:00:00.000Z  30.0 ms
                      start  duration
order: checkout      0.0 ms   10.0 ms  ██████████····················
 order: publish      2.0 ms    0.0 ms  ··█···························
  order: confirm    20.0 ms   10.0 ms  ····················██████████  ERROR
order: orphan        3.0 ms    2.0 ms  ···██·························

";
    assert_eq!(waterfall::traces(&spans.map(|span| from_value(span).unwrap())), wanted);
}

#[test]
fn lines_are_printed_without_control_characters() {
    let line = json!({"signal": "log", "_time": "2026-01-05T10:00:00Z", "level": "warn", "pod": "one",
        "_msg": "a\u{1b}[2J\nb", "error": "too late"});
    let records = [line, json!({"pod": "one", "lines": "3"})].map(|record| from_value(record).unwrap());
    let wanted = "2026-01-05T10:00:00.000Z  warn   one  a [2J b  error=\"too late\"\nlines=3 pod=one\n";
    assert_eq!(print::lines(&records), wanted);
}

#[test]
fn ids_and_durations_are_checked() {
    let uuid = Uuid::from_u128(0xab);
    assert_eq!(id(&uuid.to_string()), Ok(Id::Order(uuid)));
    assert_eq!(id(&format!("{:032X}", 0xab)), Ok(Id::Trace(0xab)));
    let request = "11888ed0-6592-9764-aee1-9824fb5eac88";
    assert_eq!(id(request), id(&request.replace('-', "")));
    assert!(with_ids(uuid.to_string()).starts_with("order_id:="));
    assert_eq!(with_ids("level:error".into()), "level:error");
    assert!(id("\" or *").is_err());
    assert_eq!(duration("2d"), Ok(SignedDuration::from_hours(48)));
    assert!(["15", "-1h", "0s"].iter().all(|text| duration(text).is_err()));
}

#[test]
fn without_a_store_all_words_and_fields_have_to_match() {
    let line = from_value(json!({"level": "warn", "part": "order", "_msg": "too late", "order_id": "ab-cd"})).unwrap();
    let matches = |query| pods::Filter::parse(query).unwrap().matches(&line);
    assert!(["*", "late", "level:warn part:order ab-cd"].into_iter().all(matches));
    assert!(!["early", "level:error late", "pod:order"].into_iter().any(matches));
    // They would match nothing, which looks like good news.
    for query in [
        "level:in(warn, error)",
        "* | stats count()",
        "a or b",
        "-late",
        "level:=warn",
    ] {
        assert!(pods::Filter::parse(query).is_err(), "{query}");
    }
}
