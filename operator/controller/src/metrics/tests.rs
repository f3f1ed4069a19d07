//! Which figures there are after members and shops have come and gone.

use super::*;
use shop_api::status::ComponentState;

impl Metrics {
    fn text(&self) -> String {
        (0..).map_while(|index| self.piece(index)).collect()
    }
}

/// The labels of every figure with this name.
fn labels(metrics: &Metrics, name: &str) -> Vec<String> {
    let text = metrics.text();
    let lines = text
        .lines()
        .filter_map(|line| line.strip_prefix(name)?.split('}').next());
    lines.map(|labels| labels.replace(['{', '"'], "")).collect()
}

#[test]
fn a_member_that_is_gone_or_silent_has_no_lag() {
    let (metrics, name) = (Metrics::new().expect("names differ"), "shop_replication_lag_bytes");
    metrics.replication_lag("a", "demo", &[("demo-orders-0-1", 0), ("demo-orders-0-2", 4096)].into());
    metrics.replication_lag("b", "demo", &[("demo-orders-0-1", 0)].into());
    assert_eq!(labels(&metrics, name).len(), 3);
    assert_eq!(metrics.text().matches(&format!("# TYPE {name} ")).count(), 1);
    metrics.replication_lag("a", "demo", &[("demo-orders-0-2", 0)].into());
    let left = [
        "member=demo-orders-0-2,namespace=a,shop=demo",
        "member=demo-orders-0-1,namespace=b,shop=demo",
    ];
    assert_eq!(labels(&metrics, name), left);
    metrics.replication_lag("a", "demo", &BTreeMap::new());
    assert_eq!(labels(&metrics, name), left[1..]);
}

#[test]
fn only_the_tier_that_failed_last_is_named() {
    let (metrics, name) = (Metrics::new().expect("names differ"), "shop_synthetic_order_failure");
    metrics.failing_tier("a", "demo", Some("gateway"));
    metrics.failing_tier("a", "demo", Some("service/order\n"));
    assert_eq!(labels(&metrics, name), ["namespace=a,shop=demo,tier=service/order"]);
    metrics.failing_tier("a", "demo", None);
    assert_eq!(labels(&metrics, name), ["namespace=a,shop=demo,tier="]);
}

#[test]
fn a_shop_that_is_gone_has_no_figures() {
    let metrics = Metrics::new().expect("names differ");
    for shop in ["demo", "other"] {
        metrics.status("default", shop, &status("True", ComponentState::Ready));
        metrics.replication_lag("default", shop, &[("x", 0)].into());
        for outcome in ["succeeded", "failed", "failed"] {
            metrics.synthetic_orders.add(["default", shop], &[outcome], 1);
        }
    }
    metrics.forget("default", "demo");
    let text = metrics.text();
    assert!(!text.contains("shop=\"demo\""), "{text}");
    assert_eq!(text.matches("shop=\"other\"").count(), 9, "{text}");
    assert!(text.contains("# TYPE shop_synthetic_orders_total counter"));
    assert!(
        metrics.text().contains("outcome=\"failed\",shop=\"other\"} 2\n"),
        "{text}"
    );
}

fn status(ready: &str, state: ComponentState) -> ShopDeploymentStatus {
    let condition = serde_json::json!({
        "type": "Ready", "status": ready, "reason": "", "message": "", "lastTransitionTime": "",
    });
    ShopDeploymentStatus {
        conditions: vec![serde_json::from_value(condition).expect("a condition")],
        components: vec![ComponentStatus {
            name: "postgres/orders".into(),
            state,
            ..ComponentStatus::default()
        }],
        ..ShopDeploymentStatus::default()
    }
}

#[test]
fn a_component_has_one_state_and_an_unknown_condition_no_figure() {
    let metrics = Metrics::new().expect("names differ");
    metrics.status("a", "demo", &status("False", ComponentState::Unavailable));
    assert!(
        metrics
            .text()
            .contains("shop_condition{condition=\"Ready\",namespace=\"a\",shop=\"demo\"} 0")
    );
    metrics.status("a", "demo", &status("Unknown", ComponentState::Ready));
    assert_eq!(labels(&metrics, "shop_condition{"), Vec::<String>::new());
    let states = labels(&metrics, "shop_component_state{");
    assert_eq!(
        states,
        ["component=postgres,namespace=a,part=orders,shop=demo,state=Ready"]
    );
}

#[test]
fn a_step_is_counted_under_its_name() {
    let metrics = Metrics::new().expect("names differ");
    metrics.timer("plan").of(|| ());
    assert!(
        metrics
            .text()
            .contains("shop_operator_step_seconds_count{step=\"plan\"} 1")
    );
}

#[test]
fn a_region_reports_its_current_role_and_nothing_after_its_removal() {
    let metrics = Metrics::new().expect("names differ");
    let series = |region: serde_json::Value| {
        let status = serde_json::from_value(serde_json::json!({"region": region})).expect("a status");
        metrics.status("a", "demo", &status);
        let text = metrics.text();
        let lines = text.lines().filter(|it| it.starts_with("shop_region_"));
        Vec::from_iter(lines.map(|it| it.replace('"', "")))
    };
    for (phase, peer, reachable) in [("Standby", None, 0), ("Active", Some(serde_json::json!({})), 1)] {
        let expected = [
            format!("shop_region_phase{{namespace=a,phase={phase},shop=demo,shop_region=west}} 1"),
            format!("shop_region_peer_reachable{{namespace=a,shop=demo}} {reachable}"),
        ];
        assert_eq!(
            series(serde_json::json!({"name": "west", "phase": phase, "peer": peer})),
            expected
        );
    }
    assert_eq!(series(serde_json::Value::Null), Vec::<String>::new());
}
