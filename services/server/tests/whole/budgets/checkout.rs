//! The round trips and commits of a lone checkout, from the request until the order is confirmed.
//!
//! Connections are taken to be warm, so pings and the preparation of statements do not count. Only the workers of the
//! saga run, because emails, notifications and analytics do not belong to the checkout.

use super::customer::{APIS, COUNTRIES, Customer, SAGA_EVENTS};
use super::protocol::Kind;
use super::proxy::RoundTrip;
use super::split_shop::{Layout, SplitShop};
use super::tally::Tally;
use anyhow::{Context, Result, ensure};
use shop_contract::event::ORDER_CONFIRMED;
use shop_kit_testbed::Postgres;
use sqlx::Row;

const MAX_ROUND_TRIPS: usize = 30;
const MAX_COMMITS: usize = 11;
/// The relays' asynchronous commits: one for each event of the saga, and one for `order.confirmed`.
const MAX_MARKS: usize = SAGA_EVENTS + 1;
const ORDER_WORKER: &str = "work order";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_lone_checkout_stays_within_its_round_trips_and_commits() -> Result<()> {
    Box::pin(check_budget(1, false)).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn with_payments_in_the_shards_it_uses_only_one_shard_and_the_catalogue() -> Result<()> {
    Box::pin(check_budget(4, true)).await
}

async fn check_budget(shards: u16, has_payments_in_shards: bool) -> Result<()> {
    // All databases of a server share the transaction IDs, so no other test may use this server.
    let server = Postgres::start().await?;
    let layout = Layout {
        shards,
        has_payments_in_shards,
        apis: APIS,
        workers: &[("order", 1), ("inventory", 1), ("payment", 1)],
        ..Layout::default()
    };
    let shop = Box::pin(SplitShop::start(&server, &layout)).await?;
    let customer = Customer::register(&shop).await?;

    let (mut tallies, mut commits, mut marks) = (Vec::new(), usize::MAX, usize::MAX);
    for country in COUNTRIES {
        customer.fill_cart().await?;
        let first_id = next_transaction_id(&shop).await?;
        let position = shop.proxy.position();
        customer.check_out(country).await?;
        let mut statements = shop.proxy.since(position);
        let written = usize::try_from(next_transaction_id(&shop).await? - first_id)?;

        statements.retain(|it| it.request.kind == Kind::Statement);
        let marked = statements.iter().filter(|it| it.request.is_mark()).count();
        commits = commits.min(written.saturating_sub(marked));
        marks = marks.min(marked);
        let counted = until_confirmation(&statements)?;
        tallies.push(Tally::of(counted.into_iter().filter(|it| !it.request.is_mark())));
    }

    // On a fast machine, two events can share a mark. Counting one mark for each event gives every machine the same result.
    let tally = Tally::minimum(tallies);
    let round_trips = tally.total() + SAGA_EVENTS;
    let figures = format!(
        "A lone checkout takes {round_trips} round trips (budget {MAX_ROUND_TRIPS}), {commits} commits (budget \
         {MAX_COMMITS}) and {marks} asynchronous commits of the relays (budget {MAX_MARKS}).\n\
         {tally}{SAGA_EVENTS:>5}  one mark for each event"
    );
    println!("{figures}");
    ensure!(
        tally.total() > 0 && commits > 0 && marks > 0,
        "the counting is broken. {figures}"
    );
    ensure!(
        round_trips <= MAX_ROUND_TRIPS && commits <= MAX_COMMITS && marks <= MAX_MARKS,
        "a budget is exceeded. {figures}"
    );
    let databases = tally.databases();
    ensure!(
        databases.contains("payments") != has_payments_in_shards
            && databases.len() == if has_payments_in_shards { 2 } else { 3 },
        "it uses {databases:?}. {figures}"
    );
    Ok(())
}

/// A transaction gets an ID when it first writes or locks a row.
async fn next_transaction_id(shop: &SplitShop) -> Result<i64> {
    let query = sqlx::query("select pg_snapshot_xmax(pg_current_snapshot())::text::bigint");
    Ok(shop.catalog.fetch_one(query, |row| row.try_get::<i64, _>(0)).await?)
}

/// Leaves out what the order worker does after the transaction that writes `order.confirmed`, which is to relay that event.
fn until_confirmation(statements: &[RoundTrip]) -> Result<Vec<&RoundTrip>> {
    let writes_event = |it: &RoundTrip| it.process == ORDER_WORKER && it.request.mentions(ORDER_CONFIRMED);
    let event = statements.iter().position(writes_event);
    let event = event.with_context(|| format!("no statement writes {ORDER_CONFIRMED}:\n{}", Tally::of(statements)))?;
    let commits = |it: &RoundTrip| it.connection == statements[event].connection && it.ends_transaction;
    // The commit can become visible before its answer has passed the proxy.
    let to_commit = statements[event..].iter().position(commits);
    let (before, after) = statements.split_at(to_commit.map_or(statements.len(), |distance| event + distance + 1));
    let others = after.iter().filter(|it| it.process != ORDER_WORKER);
    Ok(before.iter().chain(others).collect())
}
