//! Goodput, which is the checkouts that succeed in time: at its peak, and when twice as many arrive.

use super::report::Report;
use super::{Setup, saga};
use shop_client::Client;
use shop_client::payment_token::PAYS;
use shop_workload::open_loop::Spawner;
use shop_workload::schedule::even;
use std::time::Duration;
use tokio::time::Instant;
use uuid::Uuid;

/// The latency objective of a checkout.
const IN_TIME: Duration = Duration::from_secs(1);
/// Not counted: queues grow and admission control sets in.
const ONSET: Duration = Duration::from_secs(10);
/// Requests a second at first. Each step is a third more, until less than nine in ten are answered in time twice.
const FIRST_RATE: f64 = 15.0;
const MOST_STEPS: i32 = 20;
/// The longest measurement of a step, which only has to find the load to compare.
const STEP: Duration = Duration::from_secs(8);
const PAIRS: u32 = 3;

pub async fn measure(setup: &Setup<'_>, report: &mut Report) -> anyhow::Result<()> {
    let (mut peak, mut misses, lasting) = (1.0_f64, 0, setup.bench.lasting);
    for step in 0..MOST_STEPS {
        let rate = FIRST_RATE * 1.33_f64.powi(step);
        let goodput = offer(setup, rate, Duration::from_secs(2), lasting.min(STEP)).await?;
        peak = peak.max(goodput);
        misses += u32::from(goodput < 0.9 * rate);
        if misses == 2 {
            break;
        }
    }
    // Steps end too soon when the machine is slow for a moment.
    peak = peak.max(offer(setup, 2.0 * peak, ONSET, lasting.min(STEP)).await?);
    // The best of several steps has had the machine's best seconds. So both sides are measured anew, in turn.
    report.add("goodput of the best step /s", peak);
    for _ in 0..PAIRS {
        report.add("goodput at its peak /s", offer(setup, peak, ONSET, lasting).await?);
        report.add(
            "goodput at twice that load /s",
            offer(setup, 2.0 * peak, ONSET, lasting).await?,
        );
    }
    Ok(())
}

async fn offer(setup: &Setup<'_>, rate: f64, onset: Duration, lasting: Duration) -> anyhow::Result<f64> {
    let mut spawner = Spawner::new(usize::MAX);
    for (number, at) in even(rate, onset + lasting).enumerate() {
        let customer = setup.customers[number % setup.customers.len()]
            .client(&setup.client)
            .await?;
        let product = setup.products[rand::random_range(0..setup.products.len())].id;
        let request = move |due: Instant| async move {
            let outcome = checkout(customer, product, due).await;
            (at >= onset).then_some(outcome)
        };
        spawner.spawn_at(at, request).await;
    }
    let results = spawner.finish(Duration::MAX).await.results;
    let outcomes: Vec<Outcome> = results.into_iter().flatten().flatten().collect();
    let per_second =
        |which| outcomes.iter().filter(|outcome| **outcome == which).count() as f64 / lasting.as_secs_f64();
    let [good, late, refused, sold_out] =
        [Outcome::Good, Outcome::Late, Outcome::Refused, Outcome::SoldOut].map(per_second);
    anyhow::ensure!(
        sold_out == 0.0,
        "products are sold out: add new ones with ./shop seed --products and a higher number than the shop has"
    );
    eprintln!("    {rate:>5.0} checkouts a second: {good:.0} in time, {late:.0} late, {refused:.0} refused at once");
    saga::drained(setup).await?;
    Ok(good)
}

#[derive(Clone, Copy, PartialEq)]
enum Outcome {
    Good,
    Late,
    Refused,
    SoldOut,
}

async fn checkout(customer: Client, product: Uuid, due: Instant) -> Outcome {
    match customer.buy(product, PAYS).await {
        Err(error) if error.kind() == "out-of-stock" => Outcome::SoldOut,
        _ if due.elapsed() > IN_TIME => Outcome::Late,
        Err(_) => Outcome::Refused,
        Ok(_) => Outcome::Good,
    }
}
