//! A rollout of the gateway fails no request behind a load balancer that learns of endpoints late, if `drainTime` covers
//! that delay.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use serde_json::json;
use shop_contract::port::GATEWAY;
use shop_e2e::Shop;
use shop_e2e::fixture::minutes;
use shop_e2e::pod::address_of;

const DELAY: Duration = Duration::from_secs(20);

/// Replaces the gateway's pods with `change`, while requests go to the pods that were ready 20 seconds before. Returns the
/// failures.
async fn rollout(shop: &Shop, change: serde_json::Value) -> Vec<String> {
    let ready = async || {
        let mut pods = shop.ready_pods("app.kubernetes.io/name=gateway").await.unwrap();
        pods.retain(|it| it.metadata.deletion_timestamp.is_none());
        Vec::from_iter(pods.iter().filter_map(address_of))
    };
    let old = ready().await;
    let (mut targets, mut history, mut failures) = (old.clone(), VecDeque::new(), Vec::new());
    shop.edit(change).await;
    while targets.iter().any(|it| old.contains(it)) {
        history.push_back((Instant::now(), ready().await));
        while let Some((_, known)) = history.pop_front_if(|(at, _)| at.elapsed() > DELAY) {
            targets = known;
        }
        for target in &targets {
            let request = shop_kit_tls::plain_http_client().get(format!("http://{target}:{GATEWAY}/api/v1/products"));
            let response = request.timeout(Duration::from_secs(5)).send().await;
            failures.extend(
                response
                    .and_then(|it| it.error_for_status())
                    .err()
                    .map(|it| it.to_string()),
            );
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    shop.settles().await;
    failures
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_gateway_drains_for_longer_than_its_load_balancer_lags() {
    let test = async |shop: Shop| {
        shop.comes_up().await;
        let by_default = rollout(&shop, json!({"gateway": {"drainTime": "30s"}})).await;
        assert!(
            !by_default.is_empty(),
            "the old pods drain for 5 s, which must be too short"
        );
        let failures = rollout(
            &shop,
            json!({"gateway": {"pods": {"annotations": {"example.com/turn": "2"}}}}),
        )
        .await;
        assert_eq!(failures, [""; 0]);
    };
    minutes(15)
        .with_tiny_shop(
            "load-balancer",
            json!({"services": null, "gateway": {"replicas": 2}}),
            test,
        )
        .await;
}
