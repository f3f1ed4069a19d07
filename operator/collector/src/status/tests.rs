use super::*;
use serde_json::json;
use std::time::Instant;

#[test]
fn a_problem_and_its_words_are_shown_when_they_have_lasted() {
    let (mut check, start) = (board::Check::default(), Instant::now());
    for (second, problem, shown) in [
        (0, Some("late"), None),
        (6, Some("refused"), Some("refused")),
        (100, Some("late"), Some("refused")),
        (110, Some("late"), Some("refused")),
        (160, Some("late"), Some("late")),
        (170, None, None),
        (900, Some("refused"), None),
        (950, Some("refused"), None),
        (960, Some("refused"), Some("refused")),
    ] {
        let now = start + Duration::from_secs(second);
        assert_eq!(
            check.update(now, Grace::EXTERNAL, problem.map(Into::into)),
            shown,
            "at {second} s"
        );
    }
}

#[test]
fn a_channel_fails_until_it_succeeds_or_alertmanager_restarts() {
    let mut channels = notifications::Channels::default();
    let labels = r#"{integration="slack",receiver_name="on-call"}"#;
    let story = [
        (5, 0, false),
        (7, 2, true),
        (7, 2, true),
        (9, 3, false),
        (1, 1, true),
        (0, 0, false),
    ];
    for (attempts, failed, is_failing) in story {
        let page = format!(
            "alertmanager_notification_requests_total{labels} {attempts}\n\
             alertmanager_notification_requests_failed_total{labels} {failed}\n"
        );
        assert_eq!(
            channels.update(&page),
            is_failing.then_some("slack to on-call").as_slice(),
            "{page}"
        );
    }
}

#[test]
fn a_mended_secret_ends_the_failure_of_its_channel() {
    let mut channels = notifications::Channels::default();
    let page = "alertmanager_notification_requests_total{integration=\"slack\"} 2\n\
                alertmanager_notification_requests_failed_total{integration=\"slack\"} 2\n";
    assert_eq!(channels.update(page), ["slack"]);
    channels.forgive();
    assert!(channels.update(page).is_empty());
}

#[test]
fn budgets_are_whole_percent_and_absent_when_unknown() {
    let series = [("a", "0.876"), ("b", "-3"), ("c", "NaN")];
    let series = series.map(|(slo, value)| json!({"metric": {"slo": slo}, "value": [1, value]}));
    let budgets = budget::percentages(&json!({"data": {"result": series}}).to_string());
    assert_eq!(json!(budgets.unwrap()), json!({"a": 88, "b": 0}));
    assert!(budget::percentages("<html>Sign in</html>").is_err());
}

#[test]
fn a_missing_crd_is_told_at_once_and_a_missing_scrape_later() {
    let kinds = ["PodMonitor", "PrometheusRule"].map(String::from);
    let problem = |kinds, seconds| scrapes::problem(kinds, Duration::from_secs(seconds));
    assert!(problem(&kinds[..1], 0).unwrap().contains("no CRD for PrometheusRule"));
    assert_eq!(problem(&kinds, 299), None);
    assert!(problem(&kinds, 300).unwrap().contains("podMonitor.enabled"));
}
