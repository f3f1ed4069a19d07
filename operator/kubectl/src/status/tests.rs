use super::*;
use crate::shop::tests::shop;
use crate::terminal::Screen;
use anyhow::anyhow;
use serde_json::json;

#[tokio::test]
async fn a_degraded_shop_says_why_and_what_to_do() {
    let conditions = [
        ["Degraded", "True", "ComponentsDegraded", "node node2 is not ready"],
        [
            "Redundant",
            "False",
            "NoSynchronousReplica",
            "no synchronous replica: orders shard 1",
        ],
    ];
    let components = json!([
        {"name": "gateway", "state": "Ready", "ready": 2, "wanted": 2},
        {"name": "opensearch", "state": "Ready", "ready": 6, "wanted": 6, "message": "copies can share a zone"},
        {"name": "postgres/catalog", "state": "Ready", "ready": 2, "wanted": 2},
        {"name": "postgres/orders", "state": "Degraded", "ready": 3, "wanted": 4, "message": "a pod is not ready"},
        {"name": "prerequisites", "state": "Ready"},
    ]);
    let spec = json!({"observability": {"alerts": {"runbooksUrl": "https://r.example/"}}});
    let mut shop = shop(&spec, &conditions, &components);
    let never_redundant = shop
        .status
        .conditions
        .iter_mut()
        .find(|it| it.reason == "NoSynchronousReplica");
    never_redundant.unwrap().last_transition_time = "2026-01-01T00:00:00Z".into();
    let metrics = Metrics {
        traffic: Some(metrics::Traffic {
            requests_per_second: 200.0,
            errors_per_second: 0.1,
            checkout_p99_seconds: Some(0.041),
        }),
        alerts: [("ShopDegraded".into(), "warning".into())].into(),
    };
    let (overview, mut screen) = (
        overview(&shop, &Operator::Runs, Ok(metrics), Err(anyhow!("forbidden"))),
        Screen::new(80),
    );
    print::overview(&mut screen, &shop, &overview, "2026-01-05T02:17:51Z".parse().unwrap());
    let wanted = "\
DEGRADED     default/demo, since 2026-01-05T02:13:41Z (4m)
traffic      200.0 req/s, 0.05 % failed, checkout p99 41 ms (last 5m)
gateway      2/2
opensearch   6/6
postgres     catalog 2/2, orders 3/4 DEGRADED
caveat       opensearch: copies can share a zone
release      VERSION+ab
not shown    events: forbidden
alerts       ShopDegraded (warning)
why          node node2 is not ready
             no synchronous replica: orders shard 1
do           https://r.example/ShopDegraded.md
             https://r.example/ShopNotRedundant.md
";
    assert_eq!(screen.text, wanted.replace("VERSION", shop_operator::VERSION));
}

#[tokio::test]
async fn a_rate_limit_is_called_enforced_only_when_the_gateways_refuse() {
    for (is_shadow, programmed, told) in [
        (false, "True", "enforced"),
        (true, "True", "in shadow"),
        (false, "False", "not confirmed"),
    ] {
        let spec = json!({"policies": {"rateLimit": {"shadowMode": is_shadow}}});
        let shop = shop(&spec, &[["Programmed", programmed, "", ""]], &json!([]));
        let overview = overview(&shop, &Operator::Runs, Ok(Metrics::default()), Ok(Vec::new()));
        let mut screen = Screen::new(80);
        print::overview(&mut screen, &shop, &overview, jiff::Timestamp::now());
        assert!(screen.text.contains(&format!("rate limit   {told}")), "{}", screen.text);
    }
}

#[tokio::test]
async fn ready_is_not_believed_while_the_operator_is_away() {
    let shop = shop(&json!({}), &[], &json!([]));
    let state = |operator| overview(&shop, &operator, Ok(Metrics::default()), Ok(Vec::new())).state;
    assert_eq!(state(Operator::Runs), State::Ready);
    assert_eq!(state(Operator::Unknown("forbidden".into())), State::Ready);
    assert_eq!(state(Operator::Away("gone".into())), State::Unknown);
}

#[tokio::test]
async fn a_rollout_with_all_pods_ready_is_no_failure() {
    for (reason, wanted) in [("RollingOut", State::Ready), ("ComponentsDegraded", State::Degraded)] {
        let shop = shop(&json!({}), &[["Degraded", "True", reason, "why"]], &json!([]));
        let overview = overview(&shop, &Operator::Runs, Ok(Metrics::default()), Ok(Vec::new()));
        assert_eq!(overview.state, wanted);
    }
}

#[tokio::test]
async fn a_shop_that_takes_test_cards_is_ready_with_a_note() {
    let condition = ["PaymentsLive", "False", "TestProvider", "the shop takes test cards"];
    let shop = shop(&json!({}), &[condition], &json!([]));
    let overview = overview(&shop, &Operator::Runs, Ok(Metrics::default()), Ok(Vec::new()));
    let mut screen = Screen::new(80);
    print::overview(&mut screen, &shop, &overview, jiff::Timestamp::now());
    assert_eq!(overview.state, State::Ready);
    let note = "note         payments: the shop takes test cards\n";
    assert!(screen.text.ends_with(note), "{}", screen.text);
}
