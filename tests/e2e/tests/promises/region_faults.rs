//! In each round, every fault between the regions and their witness strikes once, in a random order, while customers order
//! through both gateways. No acknowledged order is lost, and only the loss of the active region moves the shop.
//! `SHOP_E2E_ROUNDS` sets the number of rounds, and `SHOP_E2E_SEED` replays them.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use anyhow::ensure;
use rand::RngExt;
use rand::rngs::StdRng;
use rand::seq::SliceRandom;
use serde_json::json;
use shop_api::condition::REGION_REDUNDANT;
use shop_api::region::{RegionPhase, RegionStatus};
use shop_e2e::catalogue::PRODUCT;
use shop_e2e::fixture::alone;
use shop_e2e::regions::checkouts::{Checkout, Checkouts, longest_pause};
use shop_e2e::regions::{Regions, Site, Stopped, WitnessDistance, until_phase};
use shop_e2e::{Shop, TIMEOUT, eventually, ledger, seed};
use std::time::{Duration, Instant};
use tokio::time::sleep;
use uuid::Uuid;

const WEST: &str = "e2e-region-faults-west";
const WITNESS: &str = "e2e-region-faults-witness";
/// Longer than the default `failoverAfter`, so that a wrong takeover would have begun.
const SHORTEST_FAULT: Duration = Duration::from_secs(20);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fault {
    LinkCut,
    NothingReachesStandby,
    NothingReturns,
    Flapping,
    WitnessLost,
    /// Every process of the active region is killed, and restarts before the region's network returns.
    RegionKilled,
    /// Every process of the active region stops, and continues after the takeover.
    RegionFrozen,
}

const FAULTS: [Fault; 7] = [
    Fault::LinkCut,
    Fault::NothingReachesStandby,
    Fault::NothingReturns,
    Fault::Flapping,
    Fault::WitnessLost,
    Fault::RegionKilled,
    Fault::RegionFrozen,
];

struct Side<'a> {
    site: Site,
    shop: &'a Shop,
    checkouts: Checkouts,
}

impl Side<'_> {
    async fn until_it_sells(&self) {
        let (now, what) = (Instant::now(), format!("{:?} acknowledges a checkout", self.site));
        eventually(TIMEOUT, what, || async {
            ensure!(self.checkouts.has_sold_since(now), "not yet");
            Ok(())
        })
        .await;
    }
}

async fn role(shop: &Shop) -> RegionStatus {
    shop.get().await.unwrap().status.unwrap().region.unwrap()
}

fn both_ways(a: Site, b: Site) -> Vec<[Site; 2]> {
    vec![[a, b], [b, a]]
}

async fn wait_at_most(random: &mut StdRng, milliseconds: u64) {
    sleep(Duration::from_millis(random.random_range(0..milliseconds))).await;
}

/// The active region reports the fault, and sells during it.
async fn disturb(regions: &Regions, fault: Fault, [active, standby]: &[Side<'_>; 2], random: &mut StdRng) {
    let (a, b) = (active.site, standby.site);
    let directions = match fault {
        Fault::NothingReachesStandby => vec![[a, b]],
        Fault::NothingReturns => vec![[b, a]],
        Fault::WitnessLost => [both_ways(a, Site::Witness), both_ways(b, Site::Witness)].concat(),
        _ => both_ways(a, b),
    };
    let network = async {
        loop {
            regions.wire.stall(&directions);
            wait_at_most(random, 6000).await;
            if fault == Fault::Flapping {
                regions.wire.stall(&[]);
                wait_at_most(random, 2000).await;
            }
        }
    };
    let effects = async {
        let reported = active.shop.until_condition(REGION_REDUNDANT, "False", &[]);
        tokio::join!(reported, sleep(SHORTEST_FAULT));
        active.until_it_sells().await;
    };
    tokio::select! {
        () = network => {}
        () = effects => {}
    }
    regions.wire.stall(&[]);
}

/// The old region takes checkouts again for some seconds before it can learn that it has been replaced.
async fn lose(regions: &Regions, fault: Fault, [active, standby]: &[Side<'_>; 2], random: &mut StdRng) {
    let cut_off = [
        both_ways(active.site, standby.site),
        both_ways(active.site, Site::Witness),
    ];
    regions.wire.stall(&cut_off.concat());
    let processes = Stopped::region(active.shop).await;
    if fault == Fault::RegionKilled {
        processes.kill();
    }
    until_phase(standby.shop, RegionPhase::Active).await;
    let promoted = Instant::now();
    standby.until_it_sells().await;
    drop(processes);
    // Without a gateway that reaches its services and databases, the old region would refuse orders anyway.
    eventually(TIMEOUT, "the replaced region serves again", || async {
        anyhow::Ok(active.shop.gateway().await?.look_up_product().await?)
    })
    .await;
    sleep(Duration::from_secs(10)).await;
    wait_at_most(random, 5000).await;
    assert!(
        !active.checkouts.has_sold_since(promoted),
        "the replaced region has acknowledged an order"
    );
    regions.wire.stall(&[]);
    until_phase(active.shop, RegionPhase::Standby).await;
}

/// Returns the region that is active afterwards, and the checkouts at both gateways.
async fn strike<'a>(regions: &'a Regions, fault: Fault, random: &mut StdRng) -> (&'a Shop, Vec<Checkout>) {
    let mut shops = [(Site::East, &regions.east), (Site::West, &regions.west)];
    if role(&regions.east).await.phase != RegionPhase::Active {
        shops.reverse();
    }
    let epoch = role(shops[0].1).await.epoch;
    let side = async |(site, shop)| Side {
        site,
        shop,
        checkouts: Checkouts::start(shop).await,
    };
    let mut sides = [side(shops[0]).await, side(shops[1]).await];
    tokio::join!(sides[0].until_it_sells(), sides[1].until_it_sells());
    wait_at_most(random, 3000).await;

    let is_loss = matches!(fault, Fault::RegionKilled | Fault::RegionFrozen);
    if is_loss {
        lose(regions, fault, &sides, random).await;
        sides.reverse();
    } else {
        disturb(regions, fault, &sides, random).await;
    }
    tokio::join!(sides[0].until_it_sells(), sides[1].until_it_sells());
    regions.until_redundant().await;

    let [active, standby] = sides;
    let RegionStatus { phase, epoch: now, .. } = role(active.shop).await;
    assert_eq!((phase, now), (RegionPhase::Active, epoch + u32::from(is_loss)));
    let (mut checkouts, forwarded) = tokio::join!(active.checkouts.stop(), standby.checkouts.stop());
    let pause = longest_pause(&checkouts);
    checkouts.extend(forwarded);
    let failures = Vec::from_iter(checkouts.iter().filter_map(|it| it.order.as_ref().err()));
    let (failed, all) = (failures.len(), checkouts.len());
    eprintln!(
        "{fault:?}: pause {pause:.1?} in {:?}; {failed} of {all} checkouts failed",
        active.site
    );
    assert!(fault != Fault::WitnessLost || failed == 0, "{failures:?}");
    (active.shop, checkouts)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn no_fault_between_the_regions_loses_an_acknowledged_order() {
    let rounds = seed::number("SHOP_E2E_ROUNDS").unwrap_or(1);
    let mut random = seed::generator("region_faults");
    let test = async move |east: Shop| {
        east.comes_up().await;
        east.storefront().await;
        let regions = Regions::add_standby(east, WEST).await;
        regions.settle().await;
        regions.make_synchronous(WITNESS, WitnessDistance::Far).await;
        let (mut acknowledged, mut attempts) = (Vec::<Uuid>::new(), 0);
        for _ in 0..rounds {
            let mut faults = FAULTS;
            faults.shuffle(&mut random);
            for fault in faults {
                regions.until_redundant().await;
                regions.until_healthy().await;
                let (active, checkouts) = Box::pin(strike(&regions, fault, &mut random)).await;
                attempts += checkouts.len();
                acknowledged.extend(checkouts.into_iter().filter_map(|it| it.order.ok()));
                let audit = || ledger::is_balanced(active, PRODUCT, 100_000, &acknowledged);
                let stored = eventually(TIMEOUT, "orders, stock and payments are consistent", audit).await;
                assert!(stored.len() <= attempts, "{} orders are stored", stored.len());
            }
        }
        eprintln!(
            "{} of {attempts} checkouts were acknowledged, and kept",
            acknowledged.len()
        );
    };
    let spec = json!({"services": null, "postgres": {"orders": {"replicas": 1}}});
    let fixture = alone().minutes(10 + 20 * rounds).removing(&[WEST, WITNESS]);
    fixture.with_tiny_shop("region-faults-east", spec, test).await;
}
