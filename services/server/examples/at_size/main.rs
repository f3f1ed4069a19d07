//! A benchmark: what the services' own statements read, and how long they take, with 10 million generated rows in each large table
//! (or as many millions as the argument says). Prints the median of five runs after a first, and the catalogue's indexes and tables
//! that one run reads, with their rows. Starts a Postgres of its own, which needs 2 GB of disk for each million.
//! See docs/at-size.md.

use anyhow::{Result, ensure};
use prometheus::Registry;
use shop_contract::seed::product_id;
use shop_kit_postgres::{Pool, Reads, Time};
use shop_kit_testshards::{OneDatabase, TwoShards};
use shop_product::search::{Filter, PostgresSearch, Search, SearchQuery, Sort};
use shop_reconciliation::check::Limits;
use shop_reconciliation::job::reconcile::reconcile_orders;
use shop_reconciliation::metrics::ReconciliationMetrics;
use shop_reconciliation::read::Sources;
use sqlx::{AssertSqlSafe, Row};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};
use uuid::Uuid;

const RUNS: usize = 5;
const FILLING: Duration = Duration::from_secs(4 * 3600);
/// What the balances and the table of best sellers stand in for.
const ALL_MOVEMENTS: &str = "select sum(quantity) from stock_movements where product_id = any($1) group by product_id";
const ALL_SALES: &str =
    "select product_id, sum(quantity) from recommendation_sales group by 1 order by 2 desc limit 150";

#[tokio::main]
async fn main() -> Result<()> {
    let millions: u32 = std::env::args().nth(1).map_or(Ok(10), |it| it.parse())?;
    let sources = fill(millions * 1_000_000).await?;
    println!("{millions} million rows; milliseconds: median (least to most); rows read");
    catalogue(&sources.catalog).await?;
    workers(&sources).await
}

async fn fill(rows: u32) -> Result<Sources> {
    let catalog = OneDatabase::start(&[
        (shop_product::migrator, shop_product::MIGRATIONS_TABLE),
        (shop_inventory::migrator, shop_inventory::MIGRATIONS_TABLE),
        (shop_recommendation::migrator, shop_recommendation::MIGRATIONS_TABLE),
    ]);
    let payments = OneDatabase::start(&[
        (shop_payment::migrator, shop_payment::MIGRATIONS_TABLE),
        (shop_reconciliation::migrator, shop_reconciliation::MIGRATIONS_TABLE),
    ]);
    let (mut catalog, mut payments) = (catalog.await?, payments.await?);
    let mut shards = TwoShards::start(&[(shop_order::migrator, shop_order::MIGRATIONS_TABLE)]).await?;
    for timeouts in [
        &mut catalog.timeouts,
        &mut payments.timeouts,
        &mut shards.settings.timeouts,
    ] {
        // One, because each reports what it has read when it pleases, unless it is told to.
        (timeouts.connections, timeouts.statement) = (1, FILLING);
    }
    let sources = Sources {
        shards: shards.open(),
        catalog: catalog.pool("postgres/catalog"),
        standbys: Default::default(),
        payment_location: Default::default(),
        stock_location: Default::default(),
        payments: payments.pool("postgres/payments"),
    };
    shop_product::job::seed::seed(&sources.catalog, 10_000).await?;
    let now = Time::now().0.as_millisecond().to_string();
    for (pool, script) in [
        (&sources.catalog, include_str!("catalog.sql")),
        (&sources.shards.all()[0].pool, include_str!("orders.sql")),
        (&sources.payments, include_str!("payments.sql")),
    ] {
        eprintln!("filling {}", pool.tier());
        let script = [include_str!("ids.sql"), script].concat();
        pool.execute(AssertSqlSafe(
            script.replace(":rows", &rows.to_string()).replace(":now", &now),
        ))
        .await?;
        pool.execute("vacuum analyze").await?;
    }
    Ok(sources)
}

async fn catalogue(pool: &Pool) -> Result<()> {
    let search = PostgresSearch::new(Reads::new(pool.clone(), None), 4);
    let filter = |text: Option<&str>, category: Option<&str>| Filter {
        text: text.map(str::to_owned),
        category: category.map(str::to_owned),
        ..Filter::default()
    };
    for (name, filter, sort) in [
        ("everything", filter(None, None), Sort::Newest),
        ("a department", filter(None, Some("kitchen")), Sort::PriceAsc),
        ("a category of two", filter(None, Some("rare")), Sort::Newest),
        ("a model's number", filter(Some("7604"), None), Sort::Relevance),
        ("a common word", filter(Some("steel"), None), Sort::Relevance),
    ] {
        let query = SearchQuery {
            filter: filter.clone(),
            sort,
            after: None,
            limit: 20,
        };
        let list = async || Ok(format!("{} shown", search.find(query.clone()).await?.products.len()));
        measure(pool, &format!("list of {name}"), list).await?;
        let count = async || Ok(format!("{} counted", search.count(filter.clone()).await?.total));
        measure(pool, &format!("facets of {name}"), count).await?;
    }
    Ok(())
}

async fn workers(sources: &Sources) -> Result<()> {
    let (pool, products) = (&sources.catalog, Vec::from_iter((0..500).map(product_id)));
    let stock = async || Ok(format!("{} checked", sources.stock(&products).await?.len()));
    measure(pool, "stock of 500 products, a best seller among them", stock).await?;
    let sums = async || {
        Ok(format!(
            "{} sums",
            pool.execute(sqlx::query(ALL_MOVEMENTS).bind(&products)).await?
        ))
    };
    measure(pool, "  adding up all their movements instead", sums).await?;
    let ledger = || shop_inventory::store::movement::list(pool, products[0], None, 21);
    measure(pool, "the best seller's latest movements", async || {
        Ok(format!("{} shown", ledger().await?.len()))
    })
    .await?;
    let best = || shop_recommendation::store::sales::best_sellers(pool, 150);
    measure(pool, "best sellers", async || {
        Ok(format!("{} found", best().await?.len()))
    })
    .await?;
    let sums = async || Ok(format!("{} found", pool.execute(ALL_SALES).await?));
    measure(pool, "  adding up seven days instead", sums).await?;
    let clear = async || {
        shop_inventory::store::reservation::purge(pool).await?;
        shop_recommendation::store::sales::remove_old(pool).await?;
        Ok("nothing due".to_owned())
    };
    measure(pool, "clearing reservations and sales", clear).await?;
    let yesterday = Uuid::from_u128((Time::now().0.as_millisecond() as u128 - 86_400_000) << 80);
    let metrics = ReconciliationMetrics::new(&Registry::new())?;
    let check = async || {
        let window = sources.window(yesterday, Uuid::max()).await?;
        let (checked, _) = reconcile_orders(sources, &window.ids, &Limits::default(), &metrics).await?;
        ensure!(checked.findings.is_empty(), "{:?}", checked.findings[0]);
        Ok(format!("{} orders", window.ids.len()))
    };
    measure(pool, "a step of the full scan", check).await
}

/// A failure of `work`, such as its time limit, is a result too.
async fn measure(pool: &Pool, name: &str, work: impl AsyncFn() -> Result<String>) -> Result<()> {
    let before = rows_read(pool).await?;
    let result = work().await.unwrap_or_else(|error| format!("FAILS: {error}"));
    let read = rows_read(pool).await?.into_iter();
    let read = read.map(|(from, rows)| (rows - before.get(&from).unwrap_or(&0), from));
    let read = Vec::from_iter(
        read.filter(|(rows, _)| *rows > 0)
            .map(|(rows, from)| format!("{from} {rows}")),
    );
    let mut times = Vec::new();
    for _ in 0..RUNS {
        let begun = Instant::now();
        let _ = work().await;
        times.push(begun.elapsed().as_secs_f64() * 1000.0);
    }
    times.sort_by(f64::total_cmp);
    let (median, least, most) = (times[RUNS / 2], times[0], times[RUNS - 1]);
    println!(
        "{name:<50}{median:>8.1} ({least:.1} to {most:.1})  {result}\n      {}",
        read.join(", ")
    );
    Ok(())
}

/// So far, by index and, without one, by table. Partitions count for their whole.
async fn rows_read(pool: &Pool) -> Result<BTreeMap<String, i64>> {
    pool.execute("select pg_stat_force_next_flush()").await?;
    let select = sqlx::query(
        "select coalesce(pg_partition_root(id), id)::regclass || how, sum(rows)::bigint from ( \
             select indexrelid, '', idx_tup_read from pg_stat_user_indexes union all \
             select relid, ' (no index)', seq_tup_read from pg_stat_user_tables) as read (id, how, rows) group by 1",
    );
    let read = pool
        .fetch_all(select, |row| Ok((row.try_get(0)?, row.try_get(1)?)))
        .await?;
    Ok(BTreeMap::from_iter(read))
}
