//! Each rung of docs/degradation.md is entered and left while requests keep coming. Prints what they got.

use crate::gateway_policies::{log_in, program};
use anyhow::{Context, ensure};
use reqwest::RequestBuilder;
use serde_json::{Value, json};
use shop_client::payment_token::PAYS;
use shop_contract::api::{FOR_YOU, ORDERS, PRODUCTS};
use shop_contract::database::CATALOG;
use shop_e2e::catalogue::PRODUCT;
use shop_e2e::fixture::alone;
use shop_e2e::open_loop::{outcome, send};
use shop_e2e::{SOON, Shop, TIMEOUT, eventually, fault, postgres};
use uuid::Uuid;

/// A customer of the demo shop.
struct Visit {
    demo: Shop,
    http: reqwest::Client,
    base: String,
    token: String,
    products: Vec<Uuid>,
}

impl Visit {
    async fn begin(demo: Shop) -> Self {
        let storefront = demo.storefront().await;
        let page = eventually(SOON, "there are products", || storefront.api.products(60, None)).await;
        let (_, header) = eventually(SOON, "a customer logs in", || log_in(&demo)).await;
        Self {
            demo,
            http: shop_kit_tls::plain_http_client(),
            base: storefront.address,
            token: header.replace("authorization: Bearer ", ""),
            products: page.items.iter().map(|product| product.id).collect(),
        }
    }

    fn get(&self, path: &str) -> RequestBuilder {
        // Each comes to any gateway.
        self.http
            .get(format!("{}{path}", self.base))
            .bearer_auth(&self.token)
            .header("connection", "close")
    }

    fn product(&self, number: usize) -> RequestBuilder {
        self.get(&format!("{PRODUCTS}/{}", self.products[number % self.products.len()]))
    }

    fn checkout(&self) -> RequestBuilder {
        let request = self
            .http
            .post(format!("{}{ORDERS}", self.base))
            .bearer_auth(&self.token);
        request.json(&shop_client::one_piece(PRODUCT, PAYS))
    }

    async fn order(&self) -> Value {
        let placed = async || self.checkout().send().await?.error_for_status()?.json().await;
        eventually(SOON, "an order is accepted", placed).await
    }

    async fn pods(&self, part: &str) -> Vec<String> {
        self.demo.pod_names(&format!("app.kubernetes.io/name={part}")).await
    }

    async fn take_down(&self, pods: &[String]) -> fault::Outage {
        fault::take_down(&self.demo.cluster, self.demo.namespace(), pods).await
    }

    /// While a service has no pod.
    async fn without(&self, service: &str, act: impl Future<Output = ()>) {
        let act = async || {
            fault::kill(&self.demo.cluster, self.demo.namespace(), &self.pods(service).await).await;
            act.await;
        };
        fault::while_cordoned(&self.demo.cluster, act).await;
    }
}

async fn rung(test: impl AsyncFnOnce(Visit)) {
    alone()
        .with_demo_shop(async |demo| test(Visit::begin(demo).await).await)
        .await;
}

/// Ten in a row.
async fn until(wanted: &str, request: impl Fn(usize) -> RequestBuilder) {
    eventually(TIMEOUT, format!("the answers are {wanted}"), || async {
        for number in 0..10 {
            let got = outcome(request(number)).await;
            ensure!(got == wanted, got);
        }
        Ok(())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn without_product_browsing_goes_on() {
    rung(async |visit| {
        let browse = |number| {
            if number % 3 == 0 {
                visit.get(PRODUCTS)
            } else {
                visit.product(number % 10)
            }
        };
        send("browsing", 50, 10, browse).await;
        visit
            .without("product", async {
                let answers = send("product has no pod", 50, 60, browse).await;
                assert!(answers.share("200") == 1.0 && answers.share("200 stale") > 0.5);
                visit.demo.until_degradations(&["product: fails"]).await;
            })
            .await;
        until("200", browse).await;
        visit.demo.until_degradations(&[]).await;
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn without_recommendations_best_sellers_and_then_none() {
    rung(async |visit| {
        let for_you = |_| visit.get(FOR_YOU);
        visit
            .without("recommendation", async {
                until("200 fallback", for_you).await;
                assert_eq!(
                    send("recommendation has no pod", 50, 10, for_you)
                        .await
                        .share("200 fallback"),
                    1.0
                );
                let policy = json!({"degrade": {"mode": "Default", "maxStaleness": "0s"}});
                program(
                    &visit.demo,
                    json!({"policies": {"services": {"recommendation": policy}}}),
                    2,
                )
                .await;
                until("200 default", for_you).await;
                assert_eq!(
                    send("and the best sellers are too old", 50, 5, for_you)
                        .await
                        .share("200"),
                    1.0
                );
            })
            .await;
        until("200", for_you).await;
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn without_redis_products_come_from_postgres() {
    rung(async |visit| {
        let read = |number| visit.product(number).header("cache-control", "no-cache");
        let outage = visit.take_down(&visit.pods("redis").await).await;
        let answers = send("Redis is down", 25, 20, read).await;
        assert!(answers.share("200") == 1.0 && answers.share("200 uncached") > 0.9);
        assert_eq!(outcome(visit.checkout()).await, "201");
        outage.end().await;
        until("200", read).await;
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn without_search_categories_are_listed() {
    rung(async |visit| {
        let search = |number| visit.get(&format!("{PRODUCTS}?q=lamps+{number}"));
        let mut catalog = postgres::connect(&visit.demo, CATALOG, 0).await.expect("the catalogue");
        let mut run = async |statement| sqlx::raw_sql(statement).execute(&mut catalog).await.expect(statement);
        run("alter table products rename search to broken").await;
        let answers = send("searches fail", 20, 10, search).await;
        run("alter table products rename broken to search").await;
        assert!(answers.share("200") == 1.0 && answers.share("200 category-list") > 0.9);
        until("200", search).await;
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn without_the_provider_orders_are_held() {
    rung(async |visit| {
        let silence = async |percent: Value| {
            visit
                .demo
                .edit(json!({"services": {"payment": {"env": {"PAYMENT_TEST_TIMEOUT_PERCENT": percent}}}}))
                .await
        };
        let former = visit.pods("payment-work").await;
        silence(json!("100")).await;
        eventually(TIMEOUT, "no worker reaches the provider", || async {
            ensure!(
                visit.pods("payment-work").await.iter().all(|pod| !former.contains(pod)),
                "a former one runs"
            );
            Ok(())
        })
        .await;
        let order = format!("{ORDERS}/{}", visit.order().await["id"].as_str().expect("an id"));
        assert_eq!(
            send("the provider is silent", 2, 20, |_| visit.checkout())
                .await
                .share("201"),
            1.0
        );
        until("200 order-held", |_| visit.get(&order)).await;
        silence(Value::Null).await;
        until("200", |_| visit.get(&order)).await;
        let order: Value = eventually(SOON, "it is read", async || {
            visit.get(&order).send().await?.json().await
        })
        .await;
        assert_eq!(order["status"], "confirmed");
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn without_rabbitmq_orders_are_accepted_up_to_a_limit() {
    rung(async |visit| {
        program(&visit.demo, json!({"policies": {"outbox": {"maxEvents": 100}}}), 2).await;
        let outage = visit.take_down(&visit.pods("rabbitmq").await).await;
        assert_eq!(
            send("RabbitMQ is down", 10, 9, |_| visit.checkout()).await.share("201"),
            1.0
        );
        assert!(
            send("and the outbox fills up", 10, 25, |_| visit.checkout())
                .await
                .share("503 outbox-full")
                > 0.4
        );
        outage.end().await;
        until("201", |_| visit.checkout()).await;
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn without_a_shard_only_its_customers_are_refused() {
    rung(async |visit| {
        let shard = visit.order().await["shard"].take();
        let other = eventually(SOON, "another shard has a customer", || async {
            let other = Visit::begin(visit.demo.clone()).await;
            ensure!(other.order().await["shard"] != shard, "the same");
            Ok(other)
        })
        .await;
        let outage = visit.take_down(&visit.pods(&format!("orders-{shard}")).await).await;
        eventually(SOON, "its primary has stopped", async || {
            visit
                .checkout()
                .send()
                .await?
                .error_for_status()
                .err()
                .context("it sells")
        })
        .await;
        let (its, others) = tokio::join!(
            send("a shard is down: its checkouts", 5, 30, |_| visit.checkout()),
            send("a shard is down: the other's", 5, 30, |_| other.checkout()),
        );
        assert!(its.share("503") > 0.9 && others.share("201") == 1.0);
        outage.end().await;
        until("201", |_| visit.checkout()).await;
    })
    .await;
}
