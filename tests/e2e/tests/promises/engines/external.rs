//! A shop uses a Kafka and an OpenSearch that it does not run. They belong to a second shop, whose services are not used.

use super::{JAVA_SERVERS, are_well, learning, search};
use k8s_openapi::api::core::v1::Secret;
use kube::api::{Patch, PatchParams};
use serde_json::json;
use shop_api::condition::STALLED;
use shop_contract::port::{KAFKA, SEARCH};
use shop_e2e::Shop;
use shop_e2e::fixture::minutes;

async fn put_password(shop: &Shop, password: &str) {
    let data = json!({"username": shop_contract::stream::USER, "password": password});
    let secret = json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "login"}, "stringData": data});
    let secrets = shop.cluster.api::<Secret>(shop.namespace());
    secrets
        .patch("login", &PatchParams::apply("e2e"), &Patch::Apply(secret))
        .await
        .unwrap();
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_shop_streams_to_and_searches_in_external_engines() {
    let mut open = super::spec();
    (open["tls"], open["networkPolicy"]) = (json!({"enabled": false}), json!({"enabled": false}));
    let test = async |provider: Shop| {
        let _turn = JAVA_SERVERS.lock().await;
        let namespace = provider.namespace();
        let at = |engine: &str, port: u16| format!("tiny-{engine}.{namespace}.svc:{port}");
        let login = json!({"name": "login"});
        let spec = json!({
            "services": null,
            "kafka": {"external": {"endpoints": [at("kafka", KAFKA)], "tls": false, "secretRef": login}},
            "opensearch": {"external": {"endpoint": at("opensearch", SEARCH), "tls": false, "secretRef": login}},
        });
        let shop = &Shop::tiny(&provider.cluster, namespace, spec).renamed("tenant");
        put_password(shop, "mistyped").await;
        shop.create().await;
        provider.comes_up().await;
        are_well(&provider, "the start", 1, &[]).await;
        shop.until_condition(STALLED, "True", &["the password of user shop is refused"])
            .await;

        // This Kafka allows its user only the topics without a prefix.
        put_password(shop, &provider.in_use("kafka-shop").await.unwrap()).await;
        shop.until_condition(STALLED, "True", &["let that user create topics"])
            .await;
        shop.edit(json!({"kafka": {"external": {"topicPrefix": ""}}})).await;
        shop.settles().await;
        are_well(shop, "they were reached", 0, &[]).await;
        learning::learns(shop).await;

        let pods = provider
            .ready_pods("app.kubernetes.io/component=opensearch")
            .await
            .unwrap();
        let address = pods[0].status.as_ref().unwrap().pod_ip.as_ref().unwrap();
        let aliases =
            shop_kit_tls::plain_http_client().get(format!("http://{address}:{SEARCH}/_cat/aliases?h=alias&s=alias"));
        let aliases = aliases.send().await.unwrap().text().await.unwrap();
        assert_eq!(
            Vec::from_iter(aliases.split_whitespace()),
            [&format!("{namespace}.tenant.products"), "products"]
        );
        assert!(search::is_answered_by_engine(&provider).await.unwrap());
    };
    minutes(20).with_tiny_shop("external-engines", open, test).await;
}
