//! The shared buffers that a checkout, a product page and an order history read in a shop, and in one with ten times as
//! many products and orders. `BUFFERS_ROWS` sets the larger size. See docs/at-size.md.
//!
//! No worker runs, so only the statements of the requests count. Every request is for another product, which no cache has.

use super::large_tables::fill;
use super::split_shop::{Layout, SplitShop};
use anyhow::{Context, Result, ensure};
use serde_json::Value;
use shop_client::at_any_price;
use shop_client::payment_token::PAYS;
use shop_contract::api::{PRODUCTS, RECOMMENDATIONS, STOCK};
use shop_contract::seed::product_id;
use shop_kit_testbed::Postgres;
use sqlx::{Connection, PgConnection};
use uuid::Uuid;

const DEFAULT_ROWS: u32 = 50_000;
const MAX_RATIO: f64 = 1.3;
/// Below this size, an index has so few levels that one more is a large share. A scan would still exceed the bound.
const FULL_SIZE: u32 = 1_000_000;
const MAX_RATIO_WHEN_SMALL: f64 = 2.0;
/// The first requests load the system catalogs and choose the plans of each connection.
const WARM_UP: u32 = 14;
/// The median leaves out the requests that coincide with a periodic statement of a service.
const MEASURED: u32 = 15;
const ORDERS_IN_HISTORY: u32 = 10;
const REQUESTS: [&str; 3] = ["checkout", "product page", "order history"];

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn requests_read_hardly_more_buffers_with_ten_times_the_rows() -> Result<()> {
    let large = std::env::var("BUFFERS_ROWS").map_or(Ok(DEFAULT_ROWS), |it| it.parse());
    let large = large.ok().filter(|rows| *rows >= DEFAULT_ROWS);
    let large = large.with_context(|| format!("BUFFERS_ROWS must be a number of at least {DEFAULT_ROWS}"))?;
    let small = large / 10;
    let bound = match small >= FULL_SIZE {
        true => MAX_RATIO,
        false => MAX_RATIO_WHEN_SMALL,
    };
    let (before, after) = (Box::pin(measure(small)).await?, Box::pin(measure(large)).await?);
    let mut exceeded = Vec::new();
    for ((name, before), after) in REQUESTS.into_iter().zip(before).zip(after) {
        ensure!(before > 0, "the counting is broken: the {name} read no buffer");
        let ratio = after as f64 / before as f64;
        println!("{name}: {before} buffers with {small} rows, {after} with {large}; ratio {ratio:.2} (bound {bound})");
        exceeded.extend((ratio > bound).then_some(name));
    }
    ensure!(exceeded.is_empty(), "these grow with the tables: {exceeded:?}");
    Ok(())
}

/// The buffers of each of [`REQUESTS`].
async fn measure(rows: u32) -> Result<[i64; 3]> {
    let server = Postgres::start_with_statement_statistics().await?;
    let layout = Layout {
        shards: 1,
        has_payments_in_shards: false,
        apis: &["user", "product", "order", "inventory", "recommendation"],
        workers: &[],
        ..Layout::default()
    };
    let shop = Box::pin(SplitShop::start(&server, &layout)).await?;
    let shard = shop.shard_of(Uuid::nil())?;
    Box::pin(fill(&server, &shop.catalog, shard, rows)).await?;

    let (users, orders) = (shop.client("user")?, shop.url("order"));
    let buyer = users.new_customer().await?.1.at(&orders);
    let (id, regular) = users.new_customer().await?;
    let regular = regular.at(&orders);
    let assign = "update orders set user_id = $1 where id = any(array(select nth_order(n) from generate_series(0, $2, $3) as n))";
    let assign = sqlx::query(assign).bind(id).bind(i64::from(rows - 1));
    let step = rows.div_ceil(ORDERS_IN_HISTORY);
    shard.execute(assign.bind(i64::from(step))).await?;
    // Every tenth product has recommendations. The two sizes share Redis, so each uses the upper half of its products.
    let nth = |request: u32| product_id((rows / 2 + request * (rows / 4 / (WARM_UP + MEASURED))) / 10 * 10);

    let [product, inventory, recommendation] =
        ["product", "inventory", "recommendation"].map(|it| users.at(&shop.url(it)));
    let mut counter = Counter::connect(&server).await?;
    let mut samples = REQUESTS.map(|_| Vec::new());
    for round in 0..WARM_UP + MEASURED {
        let (bought, viewed) = (nth(2 * round), nth(2 * round + 1));
        counter.take().await?;
        // The cart counts too, because it reads the price, which the order then finds in a cache.
        buyer.put_cart_line(bought, 1).await?;
        buyer.place_order(&at_any_price(None, PAYS), Uuid::now_v7()).await?;
        let checkout = counter.take().await?;
        for (client, path) in [
            (&product, format!("{PRODUCTS}/{viewed}")),
            (&inventory, format!("{STOCK}?ids={viewed}")),
            (&recommendation, format!("{RECOMMENDATIONS}/bought-together/{viewed}")),
        ] {
            client.get::<Value>(path).await?;
        }
        let page = counter.take().await?;
        let listed = regular.orders().await?.items.len();
        ensure!(listed == ORDERS_IN_HISTORY as usize, "the history has {listed} orders");
        let history = counter.take().await?;
        if round >= WARM_UP {
            for (all, sample) in samples.iter_mut().zip([checkout, page, history]) {
                all.push(sample);
            }
        }
    }
    Ok(std::array::from_fn(|it| report(REQUESTS[it], rows, &mut samples[it])))
}

/// The buffers and the text of each statement.
type Sample = Vec<(i64, String)>;

/// Prints the statements of the median request, and returns its buffers.
fn report(name: &str, rows: u32, samples: &mut [Sample]) -> i64 {
    let total = |sample: &Sample| sample.iter().map(|(buffers, _)| buffers).sum::<i64>();
    samples.sort_by_key(total);
    let (least, most) = (total(&samples[0]), total(&samples[samples.len() - 1]));
    println!("{name} with {rows} rows, from {least} to {most} buffers:");
    let median = &samples[samples.len() / 2];
    for (buffers, statement) in median {
        println!("{buffers:>7}  {:.110}", statement.replace('\n', " "));
    }
    total(median)
}

/// The superuser's connection, whose own statements do not count.
struct Counter(PgConnection);

impl Counter {
    async fn connect(server: &Postgres) -> Result<Self> {
        let mut connection = PgConnection::connect(&server.url("postgres")).await?;
        let create = sqlx::query("create extension pg_stat_statements");
        create.execute(&mut connection).await?;
        Ok(Self(connection))
    }

    /// What was hit or read in all databases since the last call, in planning and in execution.
    async fn take(&mut self) -> Result<Sample> {
        let select = "select shared_blks_hit + shared_blks_read, query from pg_stat_statements \
            where userid <> current_user::regrole and shared_blks_hit + shared_blks_read > 0 order by query";
        let sample = sqlx::query_as(select).fetch_all(&mut self.0).await?;
        let reset = sqlx::query("select pg_stat_statements_reset()");
        reset.execute(&mut self.0).await?;
        Ok(sample)
    }
}
