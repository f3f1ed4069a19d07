//! A benchmark of searches with facets in a large catalogue, before and during a rebuild of the index. Only PostgreSQL,
//! OpenSearch and the product service run, without a cache.
//!
//! The arguments are the URL of a disposable OpenSearch and, optionally, the number of products. The benchmark starts a
//! PostgreSQL server of its own, and leaves an index whose name begins with `benchmark-`. See docs/benchmarks.md.

mod searches;
mod service;

use anyhow::{Context, Result, ensure};
use searches::{Answers, Searches};
use service::Service;
use std::time::{Duration, Instant};

const RATE: u32 = 50;
/// Gives the JVM time to compile the code of searches.
const WARM_UP_RATE: u32 = 20;
const ROUND: Duration = Duration::from_secs(60);
const ROUNDS: u32 = 3;
/// An index that is built more slowly than this has stalled.
const LEAST_PRODUCTS_PER_ROUND: u32 = 5_000;

#[tokio::main]
async fn main() -> Result<()> {
    let mut arguments = std::env::args().skip(1);
    let engine = arguments.next().context("usage: search_at_size URL [PRODUCTS]")?;
    let products: u32 = arguments
        .next()
        .map_or(Ok(1_000_000), |text| text.parse())
        .context("PRODUCTS must be a whole number")?;

    let begun = Instant::now();
    let service = Service::start(&engine, products).await?;
    println!("Seeded {products} products in {:.0?}.", begun.elapsed());
    let longest_build = ROUND * (5 + products / LEAST_PRODUCTS_PER_ROUND);
    let is_building = async |begun: Instant| {
        ensure!(
            begun.elapsed() < longest_build,
            "the index was not built within {longest_build:?}; see OpenSearch's log"
        );
        service.is_building().await
    };
    let begun = Instant::now();
    while is_building(begun).await? {
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    println!("Built the index in {:.0?}.", begun.elapsed());

    let searches = Searches::for_products_of(&service).await?;
    searches.send(WARM_UP_RATE, ROUND).await.print("Warm-up");
    for round in 1..=ROUNDS {
        searches.send(RATE, ROUND).await.print(&format!("Round {round}"));
    }

    let begun = Instant::now();
    service.rebuild().await?;
    let mut answers = Answers::default();
    for round in 1..=u32::MAX {
        let of_round = searches.send(RATE, ROUND).await;
        of_round.print(&format!("Round {round} of the rebuild"));
        answers.append(of_round);
        if !is_building(begun).await? {
            break;
        }
    }
    answers.print(&format!("During a rebuild of at most {:.0?}", begun.elapsed()));
    // The replaced index is deleted during this round.
    searches.send(RATE, ROUND).await.print("After the rebuild");
    Ok(())
}
