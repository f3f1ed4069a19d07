//! Customers who keep ordering while a test changes or breaks the shop, and the audit of their orders.

use std::time::{Duration, Instant};

use futures::future::join_all;
use shop_workload::closed_loop::{ClosedLoop, Pace};
use shop_workload::latency::percentiles;
use tokio::task::JoinHandle;
use uuid::Uuid;

use crate::catalogue::PRODUCT;
use crate::{Customer, Shop, TIMEOUT, eventually, ledger};

/// The order or the error, and how long the request took.
type Checkout = (Result<Uuid, String>, Duration);

/// Each customer orders about once a second until `work` ends. Panics unless the acknowledged orders, the stock and the
/// payments are consistent afterwards. Returns the checkouts that failed.
pub async fn under_load(shop: &Shop, customers: usize, work: impl Future<Output = ()>) -> Vec<String> {
    shop.comes_up().await;
    shop.storefront().await;
    let load = ClosedLoop::until_stopped(Pace::PauseBefore(Duration::from_secs(1)));
    let work = async {
        work.await;
        load.stop();
    };
    let (checkouts, ()) = tokio::join!(join_all((0..customers).map(|_| keep_ordering(shop, &load))), work);
    let (outcomes, times): (Vec<_>, Vec<Duration>) = checkouts.into_iter().flatten().unzip();
    let orders = Vec::from_iter(outcomes.iter().flatten().copied());
    let failed = Vec::from_iter(outcomes.into_iter().filter_map(Result::err));
    assert!(!orders.is_empty(), "no checkout succeeded: {failed:?}");
    let [median, p99, worst] = percentiles(times, [50, 99, 100]).map(|time| time.as_millis());
    let (acknowledged, unknown) = (orders.len(), failed.len());
    eprintln!("{acknowledged} orders, {unknown} failed; median {median} ms, p99 {p99} ms, worst {worst} ms");
    let audit = || ledger::is_balanced(shop, PRODUCT, 100_000, &orders);
    let stored = eventually(TIMEOUT, "orders, stock and payments are consistent", audit)
        .await
        .len();
    assert!(stored <= acknowledged + unknown, "{stored} orders are stored");
    failed
}

async fn keep_ordering(shop: &Shop, load: &ClosedLoop) -> Vec<Checkout> {
    let mut checkouts = Vec::new();
    while !load.is_stopped() {
        let register = || async { anyhow::Ok(shop.gateway().await?.register().await?) };
        let mut customer = eventually(TIMEOUT, "a customer registers", register).await;
        let mut worker = load.worker();
        while worker.turns() < 60 && worker.next_turn().await {
            let begun = Instant::now();
            let outcome = customer.buy().await.map(|order| order.id);
            let took = begun.elapsed();
            // The gateway's pod may have been replaced.
            if outcome.is_err()
                && let Ok(storefront) = shop.gateway().await
            {
                customer = customer.at(&storefront);
            }
            checkouts.push((
                outcome.map_err(|error| format!("{}: {error}", jiff::Timestamp::now())),
                took,
            ));
        }
    }
    checkouts
}

/// Customers who each order up to ten times a second in a background task. Failed checkouts are ignored, because the
/// tests that use this type check only the acknowledged orders.
pub struct BackgroundOrders {
    load: ClosedLoop,
    tasks: Vec<JoinHandle<Vec<Uuid>>>,
}

impl BackgroundOrders {
    /// `payment_token` receives the number of a customer's checkout, starting at 1.
    pub fn start(customers: &[Customer], product: Uuid, payment_token: fn(u64) -> &'static str) -> Self {
        let load = ClosedLoop::until_stopped(Pace::Every(Duration::from_millis(100)));
        let mut tasks = Vec::new();
        for customer in customers {
            let (api, mut worker) = (customer.api.clone(), load.worker());
            tasks.push(tokio::spawn(async move {
                let mut acknowledged = Vec::new();
                while worker.next_turn().await {
                    let token = payment_token(worker.turns());
                    if let Ok(order) = api.buy(product, token).await {
                        acknowledged.push(order.id);
                    }
                }
                acknowledged
            }));
        }
        Self { load, tasks }
    }

    /// Waits for the checkouts in progress, and returns every order that the shop acknowledged.
    pub async fn stop(self) -> Vec<Uuid> {
        self.load.stop();
        let mut acknowledged = Vec::new();
        for task in self.tasks {
            acknowledged.extend(task.await.expect("the ordering task ends"));
        }
        acknowledged
    }
}
