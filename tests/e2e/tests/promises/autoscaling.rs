//! Pods come with CPU load and with a backlog, stay while it lasts or is unknown, and go again. Prints how long each took.

use anyhow::{Context, Result, ensure};
use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::autoscaling::v2::HorizontalPodAutoscaler;
use serde_json::{Value, json};
use shop_contract::api::{SESSIONS, USERS};
use shop_contract::database::CATALOG;
use shop_contract::event::PRODUCT_WORK;
use shop_e2e::catalogue::PRODUCT;
use shop_e2e::fixture::alone;
use shop_e2e::open_loop::{outcome, send};
use shop_e2e::rabbitmq::{RABBITMQ, RabbitMq};
use shop_e2e::waiting::throughout;
use shop_e2e::{Shop, TIMEOUT, eventually, fault, postgres, seed};
use std::time::{Duration, Instant};
use uuid::Uuid;

async fn pods(demo: &Shop, part: &str) -> Result<i32> {
    let found = demo
        .cluster
        .api::<Deployment>(demo.namespace())
        .get(&format!("demo-{part}"))
        .await?;
    found.spec.and_then(|spec| spec.replicas).context("no replicas")
}

async fn until(demo: &Shop, part: &str, what: &str, is_so: impl Fn(i32) -> bool) {
    let begun = Instant::now();
    let pods = eventually(Duration::from_secs(900), format!("{part} {what}"), || async {
        let pods = pods(demo, part).await?;
        ensure!(is_so(pods), "it has {pods} pods");
        Ok(pods)
    });
    eprintln!(
        "{part} {what}: {} pods after {} s",
        pods.await,
        begun.elapsed().as_secs()
    );
}

async fn autoscale(demo: &Shop, services: Value) {
    demo.edit(json!({"policies": {"autoscaling": {"enabled": true}}, "services": services}))
        .await;
    demo.settles().await;
}

/// `SHOP_E2E_STEADY_MINUTES=60` has the load last for an hour.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn by_cpu() {
    let minutes = seed::number("SHOP_E2E_STEADY_MINUTES").unwrap_or(2);
    let test = async |demo: Shop| {
        autoscale(&demo, json!({"user": {"autoscaling": {"maxReplicas": 12}}})).await;
        let (http, base) = (shop_kit_tls::plain_http_client(), demo.storefront().await.address);
        let login =
            json!({"email": format!("{}@example.com", Uuid::now_v7()), "password": "correct horse battery staple"});
        let mut account = login.clone();
        account["name"] = "Busy".into();
        assert_eq!(outcome(http.post(format!("{base}{USERS}")).json(&account)).await, "201");
        // Each hashes a password.
        let log_in = async |what, rate, seconds| {
            let answers = send(what, rate, seconds, |_| {
                http.post(format!("{base}{SESSIONS}")).json(&login)
            })
            .await;
            (answers.share("2") < 1.0).then_some(what)
        };
        let (rising, ()) = tokio::join!(
            log_in("log-ins, rising", 8, 120),
            until(&demo, "user", "scales up", |pods| pods > 2)
        );
        let mut failed = Vec::from_iter(rising);
        let mut seen = vec![pods(&demo, "user").await.unwrap()];
        for _ in 0..4 * minutes {
            failed.extend(log_in("log-ins, steady", 8, 15).await);
            seen.push(pods(&demo, "user").await.unwrap());
        }
        seen.dedup();
        eprintln!("pods in {minutes} steady minutes: {seen:?}");
        let sooner = json!({"behavior": {"scaleDown": {"stabilizationWindowSeconds": 15}}});
        demo.edit(json!({"services": {"user": {"autoscaling": sooner}}})).await;
        let (few, ()) = tokio::join!(
            log_in("log-ins, few", 1, 100),
            until(&demo, "user", "scales down", |pods| pods == 2)
        );
        failed.extend(few);
        assert!(
            seen.len() <= 2 && failed.is_empty(),
            "pods: {seen:?}, errors in {failed:?}"
        );
    };
    alone().minutes(10 + minutes).with_demo_shop(test).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn by_backlog() {
    let test = async |demo: Shop| {
        // Its CPU alone would have one pod, at once.
        let autoscaling = json!({"maxReplicas": 3, "behavior": {"scaleUp": {"selectPolicy": "Disabled"}, "scaleDown": {"stabilizationWindowSeconds": 0}}});
        autoscale(&demo, json!({"product": {"worker": {"autoscaling": autoscaling}}})).await;
        // A worker that runs would be through with them in seconds.
        let outage = fault::while_cordoned(&demo.cluster, async || {
            let worker = demo.pod_names("app.kubernetes.io/name=product-work").await;
            fault::kill(&demo.cluster, demo.namespace(), &worker).await;
            let queue = async || RabbitMq::of(&demo).await?.load(PRODUCT_WORK.name).await;
            eventually(TIMEOUT, "its worker has stopped", || async {
                ensure!(queue().await?.consumers == 0, "it still consumes");
                Ok(())
            })
            .await;
            let changes = "insert into inventory_outbox (id, kind, payload) \
                select id, 'product.changed', json_build_object('event_id', id, 'product_id', $1::uuid) \
                from (select gen_random_uuid() id from generate_series(1, 5000)) events";
            let mut catalog = postgres::connect(&demo, CATALOG, 0).await.unwrap();
            sqlx::query(changes).bind(PRODUCT).execute(&mut catalog).await.unwrap();
            until(&demo, "product-work", "scales up", |pods| pods == 3).await;
            demo.until_condition("CapacitySufficient", "False", &["product-work", "backlog"])
                .await;
            fault::take_down(&demo.cluster, demo.namespace(), &demo.pod_names(RABBITMQ).await).await
        })
        .await;
        throughout(Duration::from_secs(60), "without RabbitMQ nothing changes", || async {
            ensure!(pods(&demo, "product-work").await? == 3 && pods(&demo, "order-work").await? == 2);
            Ok(())
        })
        .await;
        let scalers = demo.cluster.api::<HorizontalPodAutoscaler>(demo.namespace());
        let behavior = json!(scalers.get("demo-order-work").await.unwrap().spec)["behavior"].take();
        assert_eq!(
            ["scaleUp", "scaleDown"].map(|way| &behavior[way]["selectPolicy"]),
            ["Disabled"; 2]
        );
        outage.end().await;
        eventually(TIMEOUT, "all events are handled", || async {
            demo.is_settled().await?;
            let waiting = RabbitMq::of(&demo).await?.waiting().await?;
            ensure!(
                waiting.iter().all(|(queue, _)| !queue.starts_with("product.")),
                "{waiting:?}"
            );
            Ok(())
        })
        .await;
        until(&demo, "product-work", "scales down", |pods| pods == 1).await;
    };
    alone().minutes(25).with_demo_shop(test).await;
}
