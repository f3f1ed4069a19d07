//! Checkouts per second with everything that follows from them done, against the bare SQL of the order's transaction.

use super::report::Report;
use super::{Setup, processes, sql};
use crate::load::checkout::{End, checkout};
use anyhow::bail;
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
/// For the saga to drain.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(180);

pub async fn measure(setup: &Setup<'_>, report: &mut Report) -> anyhow::Result<()> {
    let (before, begun) = (processes::cpu(), Instant::now());
    let placed = buy(setup).await?;
    let front = begun.elapsed().as_secs_f64();
    if placed == 0 {
        bail!("no checkout succeeded: is there stock?");
    }
    drained(setup).await?;
    let all = begun.elapsed().as_secs_f64();
    report.add_cpu(
        "checkout, whole saga",
        processes::per(&before, &processes::cpu(), placed as f64),
    );
    report.add("checkouts acknowledged /s", placed as f64 / front);
    report.add("saga drained orders/s", placed as f64 / all);
    report.add("bare SQL orders/s", sql::orders_per_second(setup).await?);
    Ok(())
}

async fn buy(setup: &Setup<'_>) -> anyhow::Result<usize> {
    let load = &ClosedLoop::lasting(setup.bench.lasting);
    let bought = setup.customers.iter().enumerate().map(|(number, customer)| async move {
        let (mut placed, mut random) = (0, StdRng::seed_from_u64(number as u64));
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
            placed += usize::from(matches!(end, End::Placed(_)));
        }
        anyhow::Ok(placed)
    });
    let counts: anyhow::Result<Vec<usize>> = futures::future::join_all(bought).await.into_iter().collect();
    Ok(counts?.into_iter().sum())
}

/// Until no order of these customers waits any more.
pub async fn drained(setup: &Setup<'_>) -> anyhow::Result<()> {
    let customers: Vec<Uuid> = setup.customers.iter().map(|customer| customer.id).collect();
    let deadline = Instant::now() + DRAIN_TIMEOUT;
    loop {
        let mut waiting: i64 = 0;
        for shard in setup.opened.sources.shards.all() {
            let query = sqlx::query("select count(*) from orders where status = 'placed' and user_id = any($1)");
            let count = shard
                .pool
                .fetch_one(query.bind(&customers), |row| row.try_get::<i64, _>(0));
            waiting += count.await?;
        }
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
