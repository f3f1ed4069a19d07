//! Break any tier and the Ready condition names it; let it back and the shop is Ready again. `kubectl describe` tells
//! the same story in plain sentences: what the shop waits for, that it sells, what is wrong with an edit, which tier
//! broke.

use serde_json::{Value, json};
use shop_api::condition::{READY, VALID};
use shop_e2e::event::{about, is_told, message};
use shop_e2e::fixture::minutes;
use shop_e2e::{SOON, Shop, TIMEOUT, eventually, fault};

const POSTGRES: &str = "app.kubernetes.io/component=postgres";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_broken_tier_is_named_and_forgotten_when_it_is_back() {
    minutes(14)
        .with_tiny_shop("tiers", json!({}), |shop| async move {
            shop.create().await;
            shop.becomes_ready().await;
            is_told(&shop, "Normal", &["Progressing", "CheckoutPending"], "").await;
            is_told(&shop, "Normal", &["CheckoutSucceeds"], "order").await;
            a_refused_edit_is_told(&shop).await;
            for (pods, names) in [
                (
                    "app.kubernetes.io/component=rabbitmq".to_owned(),
                    ["rabbitmq", "RabbitMQ"],
                ),
                (
                    format!("{POSTGRES},app.kubernetes.io/name=orders-0"),
                    ["postgres/orders", "orders: "],
                ),
                (
                    format!("{POSTGRES},app.kubernetes.io/name=catalog-0"),
                    ["postgres/catalog", "catalog: "],
                ),
            ] {
                let outage = fault::take_down(&shop.cluster, shop.namespace(), &shop.pod_names(&pods).await).await;
                let ready = shop.until_condition(READY, "False", &names).await;
                println!("{}: {}", names[0], ready.message);
                if names[0] == "rabbitmq" {
                    is_told(&shop, "Warning", &["CheckoutFails"], "abbit").await;
                }
                outage.end().await;
                shop.becomes_ready().await;
            }
            // Redis only caches: the shop may stay Ready without it, but the status has to say that it is gone.
            let redis = shop.pod_names("app.kubernetes.io/component=redis").await;
            let outage = fault::take_down(&shop.cluster, shop.namespace(), &redis).await;
            eventually(TIMEOUT, "the status names redis", || async {
                let seen = shop.get().await?;
                let told = seen
                    .status
                    .iter()
                    .flat_map(|status| &status.components)
                    .any(|one| one.name == "redis" && one.ready == 0);
                anyhow::ensure!(told, "{}", shop_e2e::status::summary(&seen));
                anyhow::Ok(())
            })
            .await;
            let storefront = shop.storefront().await;
            eventually(SOON, "the catalogue is served without its cache", || {
                storefront.look_up_product()
            })
            .await;
            outage.end().await;
            shop.becomes_ready().await;
            every_event_is_a_sentence(&shop).await;
        })
        .await;
}

async fn a_refused_edit_is_told(shop: &Shop) {
    shop.edit(json!({"redis": {"maxMemory": "100Gi"}})).await;
    shop.until_condition(VALID, "False", &["spec.redis.maxMemory"]).await;
    is_told(shop, "Warning", &["SpecInvalid"], "spec.redis.maxMemory").await;
    shop.edit(json!({"redis": {"maxMemory": null}})).await;
    shop.becomes_ready().await;
}

async fn every_event_is_a_sentence(shop: &Shop) {
    for event in about(shop).await.expect("events can be listed") {
        let said = message(&event);
        let plain = said.contains(' ') && serde_json::from_str::<Value>(said).is_err();
        assert!(plain, "event {:?} is no sentence: {said:?}", event.reason);
    }
}
