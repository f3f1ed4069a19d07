//! What a customer does after arriving. The first step counts from the scheduled arrival, each further one from its own
//! beginning, which the answer before it decided.

use super::Run;
use super::checkout::{End, checkout};
use crate::client::outcome;
use crate::customer::Customer;
use crate::order_log::Line;
use crate::schedule::{Arrival, Journey};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use serde::de::IgnoredAny;
use shop_client::{Client, Error};
use shop_contract::api::{OrderLine, PRODUCTS};
use std::collections::BTreeMap;
use tokio::time::Instant;
use uuid::Uuid;

const LINES: u32 = 3;
const QUANTITY: u32 = 2;

pub async fn run_journey(run: &Run, arrival: Arrival, since: Instant) -> anyhow::Result<()> {
    let mut random = StdRng::seed_from_u64(arrival.seed);
    let customer = &run.customers[arrival.customer];
    match arrival.journey {
        Journey::Browse => browse(run, &mut random, since).await,
        Journey::Search => search(run, &mut random, since).await,
        Journey::Cart => return cart(run, customer, &mut random, since).await,
        Journey::Checkout => return buy(run, customer, &mut random, since).await,
        Journey::Orders => return orders(run, customer, since).await,
    }
    Ok(())
}

/// Notes how long it took and what came back. A failure is counted and ends no journey.
async fn timed<T>(
    run: &Run,
    step: &'static str,
    since: Instant,
    ask: impl Future<Output = Result<T, Error>>,
) -> Option<T> {
    let answer = ask.await;
    run.recorder.latencies.note(step, since.elapsed(), &outcome(&answer));
    answer.ok()
}

fn wanted(run: &Run, random: &mut StdRng) -> Uuid {
    run.products[run.zipf.rank(random.random())].id
}

async fn browse(run: &Run, random: &mut StdRng, since: Instant) {
    timed(run, "list products", since, run.client.products(20, None)).await;
    for _ in 0..2 {
        let product = run
            .client
            .get::<IgnoredAny>(format!("{PRODUCTS}/{}", wanted(run, random)));
        timed(run, "read product", Instant::now(), product).await;
    }
}

async fn search(run: &Run, random: &mut StdRng, since: Instant) {
    let name = &run.products[run.zipf.rank(random.random())].name;
    let letters = |word: &&str| word.chars().all(char::is_alphanumeric) && !word.is_empty();
    let words: Vec<&str> = name.split_whitespace().filter(letters).collect();
    let word = words
        .get(random.random_range(0..words.len().max(1)))
        .copied()
        .unwrap_or("lamp");
    let ascii: String = word.chars().filter(char::is_ascii_alphanumeric).collect();
    let found = run.client.get::<IgnoredAny>(format!("{PRODUCTS}?q={ascii}&limit=20"));
    timed(run, "search", since, found).await;
}

async fn cart(run: &Run, customer: &Customer, random: &mut StdRng, since: Instant) -> anyhow::Result<()> {
    let client = customer.client(&run.client).await?;
    let put = client.put_cart_line(wanted(run, random), random.random_range(1..=QUANTITY));
    let filled = timed(run, "fill cart", since, put).await;
    timed(run, "read cart", Instant::now(), client.cart()).await;
    // A third of the carts are bought; what they hold the shop knows.
    if filled.is_some() && random.random_range(0..3) == 0 {
        place(run, customer, &client, None, random, Instant::now()).await?;
    }
    Ok(())
}

async fn buy(run: &Run, customer: &Customer, random: &mut StdRng, since: Instant) -> anyhow::Result<()> {
    let client = customer.client(&run.client).await?;
    let mut lines: BTreeMap<Uuid, u32> = BTreeMap::new();
    for _ in 0..random.random_range(1..=LINES) {
        lines.insert(wanted(run, random), random.random_range(1..=QUANTITY));
    }
    let lines = lines
        .into_iter()
        .map(|(product_id, quantity)| OrderLine { product_id, quantity });
    place(run, customer, &client, Some(lines.collect()), random, since).await
}

async fn place(
    run: &Run,
    customer: &Customer,
    client: &Client,
    lines: Option<Vec<OrderLine>>,
    random: &mut StdRng,
    since: Instant,
) -> anyhow::Result<()> {
    let payment = run.tokens.choose(random.random_range(0..100));
    let end = checkout(&run.recorder, client, customer.id, lines, payment, since).await?;
    let End::Placed(order) = end else { return Ok(()) };
    if random.random_range(0..100) < run.cancel_percent {
        let cancelled = timed(run, "cancel", Instant::now(), client.cancel_order(order.id)).await;
        if cancelled.is_some() {
            let (user, order) = (customer.id, order.id);
            run.recorder.log.write(Line::Cancelled { user, order }).await?;
        }
    }
    Ok(())
}

async fn orders(run: &Run, customer: &Customer, since: Instant) -> anyhow::Result<()> {
    let client = customer.client(&run.client).await?;
    let listed = timed(run, "list orders", since, client.orders()).await;
    if let Some(order) = listed.and_then(|page| page.items.into_iter().next()) {
        timed(run, "read order", Instant::now(), client.order(order.id)).await;
    }
    Ok(())
}
