//! A custom service runs beside the built-in ones and is reached through the gateway.

use crate::{gateway_admission, gateway_caches, gateway_policies};
use anyhow::ensure;
use k8s_openapi::api::apps::v1::Deployment;
use kube::api::Api;
use serde_json::{Value, json};
use shop_e2e::fixture::minutes;
use shop_e2e::{SOON, Shop, TIMEOUT, eventually};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_custom_service_is_routed_and_removed() {
    minutes(10)
        .with_shared_shop("custom-service", json!({}), |shop| async move {
            shop.comes_up().await;
            // Any image will do: this one cannot serve without its environment, so the gateway answers 503 for it. That
            // it is run, routed to, in nobody's way and removed is the promise.
            let image = image_of(&shop, &format!("{}-all-in-one", shop.name)).await;
            let custom =
                json!({"image": image, "port": 8080, "route": "/mine", "replicas": 1, "env": {"GREETING": "hello"}});
            let gateway = gateway_admission::section();
            shop.edit(json!({"services": {"mine": custom}, "gateway": gateway}))
                .await;
            let deployments: Api<Deployment> = shop.cluster.api(shop.namespace());
            let mine = format!("{}-mine", shop.name);
            eventually(SOON, format!("Deployment {mine} is created"), || deployments.get(&mine)).await;
            eventually(TIMEOUT, "the gateway knows /mine", || async {
                let answer = shop.gateway().await?.api.get::<Value>("/mine").await;
                let named = answer.as_ref().is_err_and(|error| error.tier() == Some("service/mine"));
                ensure!(named, "the gateway answers {answer:?}");
                anyhow::Ok(())
            })
            .await;
            let pods = gateway_policies::Pods::of(&shop, &mine).await;
            gateway_admission::what_its_section_says(&shop, pods.address).await;
            gateway_caches::what_is_public(&shop, &pods.origin).await;
            gateway_policies::what_they_promise(&shop, &pods).await;
            let storefront = shop.storefront().await;
            let customer = eventually(SOON, "a customer registers beside it", || storefront.register()).await;
            eventually(SOON, "orders go on beside it", || customer.buy()).await;
            let gateway =
                json!({"cors": null, "clientAddress": null, "limits": null, "authorization": null, "replicas": null});
            let policies = json!({"rateLimit": null, "services": null});
            shop.edit(json!({"services": {"mine": null}, "gateway": gateway, "policies": policies}))
                .await;
            eventually(TIMEOUT, format!("Deployment {mine} is removed"), || async {
                ensure!(deployments.get_opt(&mine).await?.is_none(), "it is still there");
                anyhow::Ok(())
            })
            .await;
        })
        .await;
}

pub async fn image_of(shop: &Shop, deployment: &str) -> String {
    let deployments: Api<Deployment> = shop.cluster.api(shop.namespace());
    let template = deployments
        .get(deployment)
        .await
        .expect("the Deployment")
        .spec
        .expect("a spec")
        .template;
    template
        .spec
        .expect("a pod spec")
        .containers
        .remove(0)
        .image
        .expect("an image")
}
