//! Failovers between two PostgreSQL servers, with the real guards and the services' barrier. Each round has one fault
//! that must cause no failover, and then loses the active region. The end-to-end test `regions` has a real witness.
//!
//! The test prints the pauses, and judges none. docs/benchmarks.md describes its variables.

mod network;
mod regions;

use super::{FAILOVER_AFTER, MEMBER, SHARD, record};
use crate::watch::{CALL_INTERVAL, CALL_LIMIT};
use futures::future::join_all;
use network::Cut;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use regions::{Acknowledged, Regions, commit};
use shop_api::region::RegionPhase::{Active, Standby};
use std::time::{Duration, Instant};
use tokio::time::sleep;

const TIMEOUT: Duration = Duration::from_secs(120);

#[derive(Clone, Copy, Debug)]
enum Fault {
    LinkCut,
    CutToStandby,
    CutToActive,
    Flapping,
    WitnessLost,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Loss {
    /// Its server crashes, and its guards and customers end.
    Killed,
    /// It keeps running without the link and the witness, and gets both back after the takeover.
    CutOff,
}

async fn until(what: &str, holds: impl Fn() -> bool) {
    let begun = Instant::now();
    while !holds() {
        assert!(begun.elapsed() < TIMEOUT, "timed out until {what}");
        sleep(Duration::from_millis(20)).await;
    }
}

fn milliseconds(random: &mut StdRng, most: u64) -> Duration {
    Duration::from_millis(random.random_range(0..most))
}

/// The fault lasts for longer than the standby region would need to take over.
async fn inject(regions: &Regions, fault: Fault, random: &mut StdRng, label: &str) {
    let network = &regions.network;
    // A silence is counted from the end of the first unanswered call, and grows with the end of each further one.
    let end = Instant::now() + CALL_INTERVAL + 2 * CALL_LIMIT + FAILOVER_AFTER + Duration::from_secs(1);
    match fault {
        Fault::LinkCut => network.state().cut = Cut::BOTH,
        Fault::CutToStandby => network.state().cut.to_west = true,
        Fault::CutToActive => network.state().cut.to_east = true,
        Fault::WitnessLost => network.state().without_witness = vec!["east", "west"],
        Fault::Flapping => {
            while Instant::now() < end {
                for (cut, most) in [(Cut::BOTH, 5_000), (Cut::NONE, 2_000)] {
                    network.state().cut = cut;
                    sleep(milliseconds(random, most)).await;
                }
            }
        }
    }
    sleep(end.saturating_duration_since(Instant::now())).await;
    regions
        .sells(&format!("{label}: the east sells during the fault"), 10)
        .await;
    let ruling = network.ruling();
    assert!(ruling.is_held_by(&record("east", Active, 1)), "{label}: {ruling:?}");
    let is_cut = network.state().cut != Cut::NONE;
    assert!(!(is_cut && ruling.is_in_sync(SHARD)), "{label}: {ruling:?}");
    network.repair();
}

/// Returns the time until the west has acknowledged an order, and the number of orders that the east has acknowledged.
async fn lose_the_east(regions: &mut Regions, loss: Loss, label: &str) -> (Duration, usize) {
    let network = regions.network.clone();
    until(&format!("{label}: the shard is in sync"), || network.isolate_the_east()).await;
    let begun = Instant::now();
    if loss == Loss::Killed {
        regions.east.tasks.shutdown().await;
        regions.east.server.shut_down(false).await.unwrap();
    }
    let has_taken_over = || network.ruling().has_promoted(&record("west", Standby, 1));
    until(&format!("{label}: the west takes over"), has_taken_over).await;
    regions.promote_the_west().await;
    let select = sqlx::query_scalar("select id from orders");
    let kept: Vec<i32> = select.fetch_all(&regions.west.pool).await.unwrap();
    let from_east = regions.acknowledged();
    let lost = Vec::from_iter(from_east.iter().map(|it| it.order).filter(|it| !kept.contains(it)));
    assert!(lost.is_empty(), "{label}: acknowledged orders are lost: {lost:?}");

    regions.sell_in_the_west();
    let first = regions.sells(&format!("{label}: the west sells"), 10).await[0].at;
    if loss == Loss::CutOff {
        // The old region returns, and still takes itself for the writer.
        network.repair();
        commit(&regions.east.pool).await.unwrap();
        let refusal = regions.east.pool.pass_barrier().await.unwrap_err().to_string();
        assert!(refusal.contains("has confirmed nothing"), "{label}: {refusal}");
    }
    assert!(network.ruling().has_replaced(&record("east", Active, 1)), "{label}");
    (first - begun, from_east.len())
}

fn longest_pause(acknowledged: &[Acknowledged]) -> Duration {
    let pauses = acknowledged.windows(2).map(|pair| pair[1].at - pair[0].at);
    pauses.max().unwrap()
}

async fn round(fault: Fault, seed: u64, round_trip: Duration) {
    let loss = [Loss::Killed, Loss::CutOff][(seed as usize + fault as usize) % 2];
    let label = format!("seed {seed}, {fault:?}, {loss:?}");
    let (mut regions, mut random) = (
        Regions::start(round_trip).await,
        StdRng::seed_from_u64(seed * 8 + fault as u64),
    );
    regions.sells("the shop sells before its barrier exists", 10).await;
    regions.start_guards();
    let network = regions.network.clone();
    let is_in_sync = || network.ruling().is_in_sync(SHARD);
    until(&format!("{label}: the shard is in sync"), is_in_sync).await;
    let mut calm = regions.sells("the shop sells behind its barrier", 40).await;
    calm.sort_by_key(|it| it.waited);
    let wait = calm[calm.len() / 2].waited;

    sleep(milliseconds(&mut random, 1_000)).await;
    let before = regions.acknowledged().len() - 1;
    inject(&regions, fault, &mut random, &label).await;
    until(&format!("{label}: the shard is in sync again"), is_in_sync).await;
    let pause = longest_pause(&regions.acknowledged()[before..]);

    sleep(milliseconds(&mut random, 1_000)).await;
    let (takeover, orders) = lose_the_east(&mut regions, loss, &label).await;
    eprintln!("{label}: barrier {wait:.0?}, pause {pause:.2?}, takeover {takeover:.1?}, all {orders} orders kept");
}

fn variable(name: &str, default: u64) -> u64 {
    std::env::var(name).map_or(default, |text| text.parse().expect(name))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn acknowledged_commits_survive_each_fault_and_then_the_loss_of_a_region() {
    use Fault::{CutToActive, CutToStandby, Flapping, LinkCut, WitnessLost};
    let round_trip = Duration::from_millis(variable("SHOP_REGION_ROUND_TRIP_MS", 60));
    for seed in 1..=variable("SHOP_REGION_ROUNDS", 1) {
        let faults = [LinkCut, CutToStandby, CutToActive, Flapping, WitnessLost];
        join_all(faults.map(|fault| Box::pin(round(fault, seed, round_trip)))).await;
    }
}
