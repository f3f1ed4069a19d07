//! Checkouts per second with everything that follows from them done, against the bare SQL of the order's transaction.

use super::report::Report;
use super::{Setup, sql};
use crate::load::checkout::{End, checkout};
use anyhow::{bail, ensure};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use shop_client::payment_token::PAYS;
use shop_contract::api::OrderLine;
use shop_workload::closed_loop::ClosedLoop;
use sqlx::Row;
use std::time::Duration;
use tokio::time::Instant;
use uuid::Uuid;

/// The design's order has two lines.
const LINES: usize = 2;
const PLACED: &str = "select count(*) from orders where status = 'placed' and user_id = any($1)";
const CONFIRMED: &str = "select count(*) from orders where status = 'confirmed' and user_id = any($1)";
/// For the saga to drain.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(180);
/// After the last confirmation, emails, notifications and analytics get this long, and their CPU time counts.
const AFTERMATH: Duration = Duration::from_secs(5);

pub async fn measure(setup: &Setup<'_>, report: &mut Report) -> anyhow::Result<()> {
    // Opens connections and prepares statements; not counted.
    buy(setup, setup.bench.lasting / 4).await?;
    drained(setup).await?;
    tokio::time::sleep(AFTERMATH).await;

    let confirmed_before = count(setup, CONFIRMED).await?;
    let (before, begun) = (setup.meter.sample(), Instant::now());
    let (placed, tried) = buy(setup, setup.bench.lasting).await?;
    let front = begun.elapsed().as_secs_f64();
    drained(setup).await?;
    let all = begun.elapsed().as_secs_f64();
    tokio::time::sleep(AFTERMATH).await;
    let used = setup.meter.since(&before);
    let confirmed = count(setup, CONFIRMED).await? - confirmed_before;
    ensure!(confirmed > 0, "no checkout was confirmed: is there stock?");
    if confirmed < tried {
        report.note(format!(
            "in one measurement, only {confirmed} of {tried} checkouts were confirmed"
        ));
    }
    report.add_cpu("checkout, whole saga", &used, confirmed as f64);
    report.add("checkouts acknowledged /s", placed as f64 / front);
    report.add("confirmed checkouts /s", confirmed as f64 / all);
    // The deprecated name of the same figure, which scripts may read.
    report.add("saga drained orders/s", confirmed as f64 / all);
    report.add("bare SQL orders/s", sql::orders_per_second(setup).await?);
    Ok(())
}

/// Returns how many orders were placed, and how many were tried.
async fn buy(setup: &Setup<'_>, lasting: Duration) -> anyhow::Result<(i64, i64)> {
    let load = &ClosedLoop::lasting(lasting);
    let bought = setup.customers.iter().enumerate().map(|(number, customer)| async move {
        let (mut placed, mut random) = (0_i64, StdRng::seed_from_u64(number as u64));
        let mut worker = load.worker();
        while worker.next_turn().await {
            let client = customer.client(&setup.client).await?;
            // Evenly: what is measured is the saga, not the hot product.
            let first: usize = random.random_range(0..setup.products.len());
            let mut products: Vec<Uuid> = (0..LINES)
                .map(|line| setup.products[(first + line) % setup.products.len()].id)
                .collect();
            products.dedup();
            let lines = products
                .into_iter()
                .map(|product_id| OrderLine {
                    product_id,
                    quantity: 1,
                })
                .collect();
            let end = checkout(&setup.recorder, &client, customer.id, Some(lines), PAYS, Instant::now()).await?;
            placed += i64::from(matches!(end, End::Placed(_)));
        }
        anyhow::Ok((placed, i64::try_from(worker.turns())?))
    });
    let (mut placed, mut tried) = (0, 0);
    for counts in futures::future::join_all(bought).await {
        let counts = counts?;
        placed += counts.0;
        tried += counts.1;
    }
    Ok((placed, tried))
}

/// Runs a count of the customers' orders in every shard.
async fn count(setup: &Setup<'_>, statement: &'static str) -> anyhow::Result<i64> {
    let customers: Vec<Uuid> = setup.customers.iter().map(|customer| customer.id).collect();
    let mut orders = 0;
    for shard in setup.opened.sources.shards.all() {
        let query = sqlx::query(statement).bind(&customers);
        orders += shard.pool.fetch_one(query, |row| row.try_get::<i64, _>(0)).await?;
    }
    Ok(orders)
}

/// Until no order of these customers waits any more.
pub async fn drained(setup: &Setup<'_>) -> anyhow::Result<()> {
    let deadline = Instant::now() + DRAIN_TIMEOUT;
    loop {
        let waiting = count(setup, PLACED).await?;
        if waiting == 0 {
            return Ok(());
        }
        if Instant::now() > deadline {
            bail!(
                "{waiting} orders are still placed {} s after the last checkout",
                DRAIN_TIMEOUT.as_secs()
            );
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}
