//! The round trips and new connections of a shop without customers.

use super::protocol::Kind;
use super::split_shop::{Layout, SplitShop};
use super::tally::Tally;
use anyhow::{Result, ensure};
use shop_contract::service;
use shop_kit_testbed::Postgres;
use std::time::{Duration, Instant};

/// Other tests run meanwhile. A job with a longer interval counts either not at all or too much.
const WINDOW: Duration = Duration::from_secs(30);
/// Pings count. The preparation of a statement does not, because it happens only once on each connection.
const MAX_ROUND_TRIPS_PER_MINUTE: f64 = 300.0;
/// In the whole window. A pool opens another connection when two jobs coincide, or when a busy server answers slowly.
const MAX_POSTGRES_CONNECTIONS: usize = 10;
const MAX_RABBITMQ_CONNECTIONS: usize = 3;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_idle_shop_stays_within_its_round_trips_and_connections() -> Result<()> {
    let services = Vec::from_iter(service::ALL.iter().map(|service| service.name));
    let workers = Vec::from_iter(services.iter().map(|service| (*service, 1)));
    let layout = Layout {
        shards: 2,
        has_payments_in_shards: false,
        apis: &services,
        workers: &workers,
        ..Layout::default()
    };
    let shop = Box::pin(SplitShop::start(Postgres::shared().await?, &layout)).await?;

    let (begun, position) = (Instant::now(), shop.proxy.position());
    let (postgres_before, rabbitmq_before) = (shop.proxy.connections(), shop.broker.connections());
    tokio::time::sleep(WINDOW).await;
    let recorded = shop.proxy.since(position);
    let postgres = shop.proxy.connections() - postgres_before;
    let rabbitmq = shop.broker.connections() - rabbitmq_before;
    let seconds = begun.elapsed().as_secs_f64();

    let tally = Tally::of(recorded.iter().filter(|it| it.request.kind != Kind::Prepare));
    let pings = recorded.iter().filter(|it| it.request.kind == Kind::Ping).count();
    let [round_trips, pings] = [tally.total(), pings].map(|count| count as f64 * 60.0 / seconds);
    let figures = format!(
        "An idle shop makes {round_trips:.0} round trips a minute (budget {MAX_ROUND_TRIPS_PER_MINUTE}), of which \
         {pings:.0} are pings. In {seconds:.0} s, it opened {postgres} connections to PostgreSQL (budget \
         {MAX_POSTGRES_CONNECTIONS}) and {rabbitmq} to RabbitMQ (budget {MAX_RABBITMQ_CONNECTIONS}), and sent:\n{tally}"
    );
    println!("{figures}");
    ensure!(
        postgres_before > 0 && rabbitmq_before > 0,
        "the shop bypasses the proxies. {figures}"
    );
    ensure!(
        round_trips <= MAX_ROUND_TRIPS_PER_MINUTE
            && postgres <= MAX_POSTGRES_CONNECTIONS
            && rabbitmq <= MAX_RABBITMQ_CONNECTIONS,
        "a budget is exceeded. {figures}"
    );
    Ok(())
}
