//! A benchmark of the transactions and the CPU time that an order costs in each database, at a steady rate of orders and with
//! every worker that handles an order running. It only prints its figures. See docs/benchmarks.md.

use super::customer::{APIS, Customer, wait_for};
use super::protocol::Kind;
use super::split_shop::{Layout, SplitShop};
use super::tally::Tally;
use anyhow::{Context, Result};
use futures::future::try_join_all;
use shop_kit_postgres::Pool;
use shop_kit_testbed::Postgres;
use sqlx::Row;
use std::collections::BTreeMap;
use std::time::Duration;

const CUSTOMERS: u16 = 16;
/// Each connection plans a statement anew for its first executions, and every shard has its own connections.
const WARM_UP_ORDERS_PER_SHARD: u32 = 40;
/// A measurement lasts this long, or longer if a low rate would give too few orders.
const SECONDS: u32 = 32;
const LEAST_ORDERS: u32 = 384;

pub async fn measure(shards: u16, orders_per_second: u32) -> Result<()> {
    let layout = Layout {
        shards,
        has_payments_in_shards: true,
        stock_shards: shards,
        apis: APIS,
        workers: &[
            ("order", 1),
            ("inventory", 1),
            ("payment", 1),
            ("user", 1),
            ("recommendation", 1),
        ],
        ..Layout::default()
    };
    let server = Postgres::start().await?;
    let (shop, mut customers) = (SplitShop::start(&server, &layout).await?, Vec::new());
    for number in 0..CUSTOMERS {
        customers.push(Customer::in_shard(&shop, number % shards).await?);
    }
    let mut databases = vec![
        ("catalog".to_owned(), &shop.catalog),
        ("payments".to_owned(), &shop.payments),
    ];
    for (name, pools) in [("orders", &shop.shards), ("stock", &shop.stock)] {
        databases.extend(
            pools
                .iter()
                .enumerate()
                .map(|(index, pool)| (format!("{name}/{index}"), pool)),
        );
    }

    let warm_up = (WARM_UP_ORDERS_PER_SHARD * u32::from(shards)).max(10 * orders_per_second);
    order(&shop, &customers, orders_per_second, warm_up).await?;
    let orders = (SECONDS * orders_per_second).max(LEAST_ORDERS);
    let before = try_join_all(databases.iter().map(|(_, pool)| cpu_of_backends(pool))).await?;
    let position = shop.proxy.position();
    order(&shop, &customers, orders_per_second, orders).await?;
    let (trips, orders) = (shop.proxy.since(position), f64::from(orders));
    if std::env::var_os("SHARD_LOAD_STATEMENTS").is_some() {
        println!("The statements of {orders} orders:\n{}", Tally::of(&trips));
    }
    println!("With {shards} shards and {orders_per_second} orders a second, an order takes:");
    for ((name, pool), before) in databases.iter().zip(before) {
        let ends = trips
            .iter()
            .filter(|it| it.request.kind == Kind::Statement && it.ends_transaction);
        let transactions = ends.filter(|it| it.database == *name).count() as f64 / orders;
        let after = cpu_of_backends(pool).await?;
        let used: Duration = after
            .iter()
            .map(|(pid, time)| time.saturating_sub(before.get(pid).copied().unwrap_or_default()))
            .sum();
        println!(
            "{name:>12}{transactions:>8.2} transactions{:>8.2} ms",
            used.as_secs_f64() * 1000.0 / orders
        );
    }
    Ok(())
}

/// Returns when all orders have been confirmed.
async fn order(shop: &SplitShop, customers: &[Customer<'_>], per_second: u32, orders: u32) -> Result<()> {
    let place = async |number: u32| {
        tokio::time::sleep(Duration::from_secs(1) * number / per_second).await;
        customers[number as usize % customers.len()].buy().await
    };
    try_join_all((0..orders).map(place)).await?;
    tokio::time::sleep(Duration::from_secs(1)).await;
    for shard in &shop.shards {
        wait_for(shard, "not exists (select from orders where status <> 'confirmed')").await?;
    }
    Ok(())
}

/// The CPU time of each server process that is connected to this database for the shop.
async fn cpu_of_backends(database: &Pool) -> Result<BTreeMap<i32, Duration>> {
    let select =
        "select pid from pg_stat_activity where datname = current_database() and application_name ~ '^(serve|work) '";
    let mut times = BTreeMap::new();
    for pid in database
        .fetch_all(sqlx::query(select), |row| row.try_get::<i32, _>(0))
        .await?
    {
        let statistics = std::fs::read_to_string(format!("/proc/{pid}/schedstat"))?;
        let nanoseconds = statistics.split(' ').next().context("schedstat is empty")?;
        times.insert(pid, Duration::from_nanos(nanoseconds.parse()?));
    }
    Ok(times)
}
