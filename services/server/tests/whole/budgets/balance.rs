//! With payments in the shards and the stock in its own database, more shards divide the work of the busiest database.

use super::customer::{APIS, COUNTRIES, Customer};
use super::load;
use super::protocol::Kind;
use super::split_shop::{Layout, SplitShop};
use super::tally::Tally;
use anyhow::{Result, ensure};
use shop_kit_testbed::Postgres;
use std::collections::BTreeMap;

/// With N shards, the busiest database may have this many Nths of its work with one.
const MAX_SHARE: f64 = 1.3;
const MAX_TOTAL: f64 = 1.25;
/// Checkouts of each customer, of which the lowest counts are taken.
const REPEATS: usize = 3;

/// `SHARD_COUNTS` changes the numbers of shards. `SHARD_LOAD_RATE` adds a [benchmark](load) for each of them.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_busiest_database_does_an_nth_of_the_work_with_n_shards() -> Result<()> {
    let (counts, mut with_one) = (std::env::var("SHARD_COUNTS").unwrap_or_else(|_| "1,8".to_owned()), None);
    for shards in counts.split(',').map(str::parse::<u16>) {
        let shards = shards?;
        let statements = Box::pin(statements_per_order(shards)).await?;
        let busiest = statements.values().copied().fold(0.0, f64::max);
        let total: f64 = statements.values().sum();
        let figures = format!("With {shards} shards, an order takes {total} statements: {statements:?}");
        println!("{figures}");
        let (first_busiest, first_total) = *with_one.get_or_insert((busiest, total));
        ensure!(
            busiest > 0.0 && !statements.contains_key("payments"),
            "the counting is broken. {figures}"
        );
        ensure!(
            busiest <= first_busiest * MAX_SHARE / f64::from(shards) && total <= first_total * MAX_TOTAL,
            "one shard has {first_busiest} of {first_total}. {figures}"
        );
        if let Ok(rate) = std::env::var("SHARD_LOAD_RATE") {
            Box::pin(load::measure(shards, rate.parse()?)).await?;
        }
    }
    Ok(())
}

/// The mean over one customer and one product in each shard, by database. The relays' marks are left out.
async fn statements_per_order(shards: u16) -> Result<BTreeMap<String, f64>> {
    let layout = Layout {
        shards,
        has_payments_in_shards: true,
        stock_shards: shards,
        apis: APIS,
        workers: &[("order", 1), ("inventory", 1), ("payment", 1)],
        ..Layout::default()
    };
    let server = Postgres::start().await?;
    let (shop, mut means) = (SplitShop::start(&server, &layout).await?, BTreeMap::new());
    for index in 0..shards {
        let (customer, mut tallies) = (Customer::in_shard(&shop, index).await?, Vec::new());
        for country in &COUNTRIES[..REPEATS] {
            customer.fill_cart().await?;
            let position = shop.proxy.position();
            customer.check_out(country).await?;
            let mut statements = shop.proxy.since(position);
            statements.retain(|it| it.request.kind == Kind::Statement && !it.request.is_mark());
            // On a slow machine, this periodic job runs in every shard during every checkout.
            statements.retain(|it| !it.request.text.contains("stock_availability_changes"));
            tallies.push(Tally::of(&statements));
        }
        let tally = Tally::minimum(tallies);
        for database in tally.databases() {
            *means.entry(database.to_owned()).or_default() += tally.of_database(database) as f64 / f64::from(shards);
        }
    }
    Ok(means)
}
