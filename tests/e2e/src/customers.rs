//! Customers who keep ordering while a test changes or breaks the shop, and the audit of their orders.

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::{Duration, Instant};

use futures::future::join_all;
use tokio::time::sleep;
use uuid::Uuid;

use crate::catalogue::PRODUCT;
use crate::{Shop, TIMEOUT, eventually, ledger};

/// The order or the error, and how long the request took.
type Checkout = (Result<Uuid, String>, Duration);

/// Each customer orders about once a second until `work` ends. Panics unless the acknowledged orders, the stock and the
/// payments are consistent afterwards. Returns the checkouts that failed.
pub async fn under_load(shop: &Shop, customers: usize, work: impl Future<Output = ()>) -> Vec<String> {
    shop.comes_up().await;
    shop.storefront().await;
    let is_done = AtomicBool::new(false);
    let work = async {
        work.await;
        is_done.store(true, Relaxed);
    };
    let (checkouts, ()) = tokio::join!(join_all((0..customers).map(|_| keep_ordering(shop, &is_done))), work);
    let (outcomes, mut times): (Vec<_>, Vec<_>) = checkouts.into_iter().flatten().unzip();
    times.sort();
    let orders = Vec::from_iter(outcomes.iter().flatten().copied());
    let failed = Vec::from_iter(outcomes.into_iter().filter_map(Result::err));
    assert!(!orders.is_empty(), "no checkout succeeded: {failed:?}");
    let [median, p99, worst] = [50, 99, 100].map(|rank| times[(times.len() - 1) * rank / 100].as_millis());
    let (acknowledged, unknown) = (orders.len(), failed.len());
    eprintln!("{acknowledged} orders, {unknown} failed; median {median} ms, p99 {p99} ms, worst {worst} ms");
    let audit = || ledger::is_balanced(shop, PRODUCT, 100_000, &orders);
    let stored = eventually(TIMEOUT, "orders, stock and payments are consistent", audit)
        .await
        .len();
    assert!(stored <= acknowledged + unknown, "{stored} orders are stored");
    failed
}

async fn keep_ordering(shop: &Shop, is_done: &AtomicBool) -> Vec<Checkout> {
    let mut checkouts = Vec::new();
    while !is_done.load(Relaxed) {
        let register = || async { anyhow::Ok(shop.gateway().await?.register().await?) };
        let mut customer = eventually(TIMEOUT, "a customer registers", register).await;
        for _ in (0..60).take_while(|_| !is_done.load(Relaxed)) {
            sleep(Duration::from_secs(1)).await;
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
