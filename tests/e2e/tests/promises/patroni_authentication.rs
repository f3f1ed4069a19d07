//! Whoever can reach a database's pod cannot change its configuration, restart it or have it cloned again: with the
//! configuration comes a shell beside the data.

use reqwest::{Method, StatusCode};
use serde_json::json;
use shop_e2e::fixture::with_demo_shop;
use shop_e2e::pod::address_of;

/// With an empty object as their body they do nothing.
const COMMANDS: [(Method, &str); 3] = [
    (Method::PATCH, "config"),
    (Method::POST, "switchover"),
    (Method::DELETE, "restart"),
];

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn patroni_asks_for_its_password() {
    with_demo_shop(|demo| async move {
        let members = demo.ready_pods("app.kubernetes.io/component=postgres,role").await;
        let members = members.expect("pods can be listed");
        assert!(!members.is_empty());
        let tls = demo.tls().await.expect("its Secret can be read");
        let http = shop_kit_tls::http_client(tls.as_ref()).build().expect("a client");
        for member in members {
            let address = address_of(&member).expect("it runs");
            let containers = member.spec.into_iter().flat_map(|spec| spec.containers);
            let mut ports = containers.filter_map(|container| container.ports).flatten();
            let port = ports.find(|port| port.name.as_deref() == Some("patroni"));
            let port = port.expect("it has that port").container_port;
            for (method, path) in COMMANDS {
                let request = http.request(method, format!("https://{address}:{port}/{path}"));
                let answer = request
                    .basic_auth("operator", Some("guess"))
                    .json(&json!({}))
                    .send()
                    .await;
                assert_eq!(answer.expect("it answers").status(), StatusCode::UNAUTHORIZED, "{path}");
            }
        }
    })
    .await;
}
