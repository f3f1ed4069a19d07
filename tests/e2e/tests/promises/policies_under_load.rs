//! What ejection, breaker and retry budget save customers from, and that a change costs them nothing. Prints the effect of each.

use crate::custom_service::image_of;
use crate::gateway_policies::{Pods, program};
use serde_json::{Value, json};
use shop_e2e::fixture::alone;
use shop_e2e::open_loop::send;
use std::sync::atomic::Ordering::SeqCst;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_pod_fails_a_service_hangs_and_routes_change() {
    alone()
        .with_demo_shop(|demo| async move {
            let image = image_of(&demo, "demo-gateway").await;
            let service = |route| json!({"image": image, "port": 8080, "route": route, "replicas": 1});
            program(&demo, json!({"services": {"mine": service("/mine")}}), 2).await;
            let pods = Pods::of(&demo, "demo-mine").await;
            let policy =
                async |policy: Value| program(&demo, json!({"policies": {"services": {"mine": policy}}}), 2).await;
            let (http, base) = (
                shop_kit_tls::plain_http_client(),
                demo.gateway().await.expect("a gateway").address,
            );
            let get = |path: &str| http.get(format!("{base}{path}"));

            policy(json!({"retry": {"minConcurrent": 0}})).await;
            send("both pods work", 200, 3, |_| get("/mine")).await;
            let answers = send("one pod of two answers 500", 200, 25, |_| get("/mine/half")).await;
            assert!(answers.share("200") > 0.995);

            policy(json!({"timeout": "2s", "retry": {"perTryTimeout": "300ms"}})).await;
            pods.requests.store(0, SeqCst);
            send("every try times out", 200, 10, |_| get("/mine/hangs")).await;
            let tries = f64::from(pods.requests.load(SeqCst)) / 2000.0;
            eprintln!("with a budget of 20 % the service got {tries} tries for each request, of 6 allowed");
            assert!((1.05..=1.3).contains(&tries));

            let degrade = json!({"mode": "Default", "body": "[]"});
            policy(json!({"timeout": null, "retry": null, "degrade": degrade})).await;
            for what in ["a service begins to hang", "its breaker is open"] {
                pods.requests.store(0, SeqCst);
                assert_eq!(
                    send(what, 100, 10, |_| get("/mine/hangs")).await.share("200 default"),
                    1.0
                );
            }
            assert_eq!(pods.requests.load(SeqCst), 0, "callers have waited for the service");
            demo.until_degradations(&["mine: pods", "mine: fails"]).await;

            policy(Value::Null).await;
            let changes = async {
                for (route, cache) in [("/mine/a", false), ("/b", true), ("/c", false), ("/d", true)] {
                    let policies = json!({"services": {"product": {"cache": cache}, "mine": {"cache": !cache}}});
                    program(
                        &demo,
                        json!({"services": {"other": service(route)}, "policies": policies}),
                        2,
                    )
                    .await;
                }
            };
            let paths = ["/mine", "/api/v1/products"];
            let (answers, ()) = tokio::join!(
                send("routes change four times", 100, 40, |at| get(paths[at % 2])),
                changes
            );
            assert_eq!(answers.share("200"), 1.0);
        })
        .await;
}
