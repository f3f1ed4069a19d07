//! How many partitions a topic has, and on which members they are created. See docs/events.md.

use crate::capacity::Demand;
use crate::component::self_managed::COPIES;
use crate::validation::Context;
use shop_contract::stream::PARTITIONS;

pub const LEAST: u16 = PARTITIONS as u16;
/// Every relay and consumer has a connection to each.
pub const MOST: u16 = 48;
/// Assumed: the orders a second at the peak for which a topic gets one partition.
const ORDERS_PER_PARTITION: f64 = 50.0;
/// Assumed: the orders a second at the peak that one broker takes.
pub const ORDERS_PER_BROKER: f64 = 600.0;

/// An existing stream keeps its number, which is [`LEAST`] unless its StatefulSet or its claims say otherwise.
pub fn count(context: &Context, stateful_set: &str, nodes: u16) -> u16 {
    let shape = context.shape;
    if shape.stateful_sets.contains_key(stateful_set) || shape.claims.contains_key(stateful_set) {
        return shape
            .get(stateful_set, |it| it.shards)
            .unwrap_or(LEAST)
            .clamp(LEAST, MOST);
    }
    let for_load = if context.spec.overcommit {
        LEAST
    } else {
        for_load(&context.demand)
    };
    for_load.max(nodes).clamp(LEAST, MOST).next_multiple_of(COPIES)
}

fn for_load(demand: &Demand) -> u16 {
    (demand.peak.checkouts / ORDERS_PER_PARTITION).ceil() as u16
}

/// The members on which each partition of the topic with this index is created, the preferred leader first. They are dealt out
/// in turn, so that no member has more than one replica of a topic above any other. An earlier image also moves existing
/// partitions there, so the result must not change between releases.
pub fn replicas(topic: u16, partitions: u16, nodes: u16) -> Vec<Vec<u16>> {
    let mut led = vec![0_u16; nodes.into()];
    let place = |partition: u16| {
        let first = (topic * partitions + partition) * COPIES;
        let mut members = Vec::from_iter((first..first + COPIES).map(|slot| slot % nodes));
        members.sort_by_key(|member| led[usize::from(*member)]);
        led[usize::from(members[0])] += 1;
        members
    };
    (0..partitions).map(place).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::datastore::self_managed::pieces_per_node;
    use std::collections::BTreeSet;

    #[test]
    fn every_partition_has_three_members_and_no_member_more_than_its_volume_is_sized_for() {
        for (partitions, nodes) in (LEAST..=MOST)
            .step_by(3)
            .flat_map(|it| (4..=48).map(move |nodes| (it, nodes)))
        {
            let all = replicas(5, partitions, nodes);
            assert_eq!(all.len(), usize::from(partitions));
            assert!(all.iter().all(|it| BTreeSet::from_iter(it).len() == 3));
            let held = |member| all.iter().filter(|it| it.contains(&member)).count();
            assert_eq!((0..nodes).map(held).sum::<usize>(), all.len() * 3);
            assert_eq!(
                (0..nodes).map(held).max(),
                Some(pieces_per_node(partitions, nodes).into())
            );
        }
        let leaders = BTreeSet::from_iter(replicas(0, 6, 6).into_iter().map(|it| it[0]));
        assert_eq!(leaders.len(), 6);
    }
}
