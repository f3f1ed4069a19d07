//! Whatever dies while customers order: afterwards they can order again, every acknowledged order is confirmed or
//! cancelled, nothing is sold twice or paid twice, and stock, orders and payments agree.

use rand::RngExt;
use rand::rngs::StdRng;
use rand::seq::SliceRandom;
use shop_client::payment_token::{DECLINED, PAYS};
use shop_e2e::customers::BackgroundOrders;
use shop_e2e::fixture::minutes;
use shop_e2e::{Customer, SOON, Shop, TIMEOUT, catalogue, eventually, fault, ledger, seed};
use std::time::Duration;
use uuid::Uuid;

/// What dies in each burst of orders: one pod of each of these.
const VICTIMS: [(&str, &[&str]); 3] = [
    (
        "a worker of each kind",
        &[
            "app.kubernetes.io/component=service,app.kubernetes.io/name=payment-work",
            "app.kubernetes.io/component=service,app.kubernetes.io/name=inventory-work",
            "app.kubernetes.io/component=service,app.kubernetes.io/name=order-work",
        ],
    ),
    ("a RabbitMQ node", &["app.kubernetes.io/component=rabbitmq"]),
    (
        "the primary of a shard",
        &["shop-operator.io/scope=demo-orders-0,role=primary"],
    ),
];
const CUSTOMERS: usize = 6;
const PIECES: u32 = 5000;
/// Of each burst: before each fault, at most, and after the last.
const BEFORE: Duration = Duration::from_millis(2500);
const AFTER: Duration = Duration::from_millis(2500);

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn every_acknowledged_order_ends_well() {
    minutes(10)
        .with_demo_shop(|demo| async move {
            let mut random = seed::generator("consistency_under_faults");
            let storefront = demo.storefront().await;
            let product = Uuid::now_v7();
            catalogue::add_product(&demo, product, PIECES).await.expect("stock");
            let mut customers = Vec::new();
            while customers.len() < CUSTOMERS {
                customers.push(eventually(SOON, "a customer registers", || storefront.register()).await);
            }
            let mut victims = VICTIMS;
            victims.shuffle(&mut random);
            let mut acknowledged = Vec::new();
            for (name, kinds) in victims {
                let before = acknowledged.len();
                acknowledged.extend(burst(&demo, &customers, product, kinds, &mut random).await);
                let agreed = || ledger::is_balanced(&demo, product, PIECES.into(), &acknowledged);
                let sales = eventually(
                    TIMEOUT,
                    format!("orders, stock and payments agree after {name} died"),
                    agreed,
                )
                .await;
                println!(
                    "{name}: {} acknowledged, {} orders in all",
                    acknowledged.len() - before,
                    sales.len()
                );
                assert!(
                    acknowledged.len() > before + CUSTOMERS,
                    "no order was acknowledged while {name} died"
                );
                demo.settles().await;
            }
        })
        .await;
}

/// Customers order while pods die at moments of the seed's choice, and once more when they can; returns every order the
/// shop acknowledged.
async fn burst(demo: &Shop, customers: &[Customer], product: Uuid, kinds: &[&str], random: &mut StdRng) -> Vec<Uuid> {
    let orders = BackgroundOrders::start(customers, product, payment_token);
    for labels in kinds {
        tokio::time::sleep(BEFORE.mul_f64(random.random())).await;
        let pods = demo.pod_names(labels).await;
        let victim = pods[random.random_range(0..pods.len())].clone();
        fault::kill(&demo.cluster, demo.namespace(), &[victim]).await;
    }
    tokio::time::sleep(AFTER).await;
    let mut acknowledged = orders.stop().await;
    for customer in customers {
        let next = eventually(TIMEOUT, "every customer can order again", || {
            customer.api.buy(product, PAYS)
        });
        acknowledged.push(next.await.id);
    }
    acknowledged
}

/// Every fifth card is declined.
fn payment_token(checkout: u64) -> &'static str {
    if checkout.is_multiple_of(5) { DECLINED } else { PAYS }
}
