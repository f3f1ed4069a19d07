//! What nobody plans: pods that die, a cache that is emptied, a power cut of all nodes.

use std::time::{Duration, Instant};

use anyhow::Result;

use super::Round;
use super::customers::under_load;
use crate::fault::{self, SeededRandom};
use shop_dev::cluster::Cluster;
use shop_dev::cluster::address::Node;
use shop_dev::owner;
use shop_dev::screen;
use shop_dev::shop::{demo, test_order};
use shop_dev::verbs::node;

/// How long customers order. The payment provider fails as well: of 30 % of the orders its first answers never arrive.
const LOAD: &[&str] = &[
    "--for",
    "30s",
    "--payment",
    "declined=5,slow=1,timeout=30,flaky=3,twice=3",
];
/// When accidents happen.
const WITHIN: Duration = Duration::from_secs(20);

/// One or two, at moments the seed chooses; the load goes on whatever comes of it.
pub(super) fn faults(round: &Round<'_>) -> Result<String> {
    let mut random = SeededRandom(round.seed);
    let impact = under_load(round, LOAD, |begun| {
        let count = 1 + random.below(2);
        let mut moments: Vec<Duration> = (0..count).map(|_| moment(&mut random)).collect();
        moments.sort_unstable();
        let strike = |moment: Duration| {
            std::thread::sleep(moment.saturating_sub(begun.elapsed()));
            fault::strike(round.place, &round.kube, &mut random, &round.log)
        };
        moments.into_iter().map(strike).collect()
    })?;
    Ok(impact.line())
}

/// All nodes lose their power at once; they come back, and the shop sells again by itself. Pods have other addresses
/// then, often those of others before.
pub(super) fn power(round: &Round<'_>) -> Result<String> {
    let mut random = SeededRandom(round.seed);
    let cluster = Cluster::new(round.place, owner::running(round.place)?.nodes)?;
    let gateway = demo::gateway(round.place);
    let impact = under_load(round, LOAD, |begun| {
        std::thread::sleep(moment(&mut random).saturating_sub(begun.elapsed()));
        for node in Node::all(cluster.count) {
            node::kill(round.place, &cluster, node)?;
        }
        let back = Instant::now();
        cluster.start_nodes_and_control_plane(&|_| ())?;
        test_order::place(&round.kube, &gateway)?;
        let after = screen::human(back.elapsed());
        Ok(vec![format!("a power cut (sells again {after} after power is back)")])
    })?;
    Ok(impact.line())
}

fn moment(random: &mut SeededRandom) -> Duration {
    Duration::from_millis(random.below(WITHIN.as_millis() as u64))
}
