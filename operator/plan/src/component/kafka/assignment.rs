//! Which members should hold the partitions of one topic, given those that hold them now. See docs/decisions/kafka.md.

use super::flow::Network;
use crate::component::self_managed::COPIES;
use std::collections::BTreeMap;

// The costs of an assignment. Each exceeds the sum of all lesser ones over the 144 replicas that a topic can have.
/// A member gets one replica more than the even share.
const UNEVEN: i64 = 1 << 44;
/// Two replicas of a partition share a zone.
const SHARED_ZONE: i64 = 1 << 34;
/// A replica has to be copied. The least cost is the member's load.
const COPIED: i64 = 1 << 24;

#[derive(Default)]
pub struct Member<'a> {
    pub zone: Option<&'a str>,
    /// How many replicas of other topics it holds.
    pub load: u16,
    /// How many partitions of other topics it is the preferred leader of.
    pub leads: u16,
}

/// The three members of each partition, the preferred leader first. `members` are those that stay, by ordinal, and are at
/// least three. In order of priority:
///
/// 1. No member has more than one replica above any other, because the volumes are sized for that.
/// 2. As few replicas of a partition as possible share a zone.
/// 3. As few replicas as possible are copied. An assignment that meets the first two goals is therefore returned unchanged.
/// 4. Copies, and replicas above the even share, go to the members that hold the least of other topics.
pub fn assign(present: &[&[u16]], members: &[Member<'_>]) -> Vec<Vec<u16>> {
    let mut network = Network::default();
    let (source, sink) = (network.vertex(), network.vertex());
    let replicas = present.len() * usize::from(COPIES);
    let mut zones = BTreeMap::<_, Vec<_>>::new();
    for (ordinal, member) in (0_u16..).zip(members) {
        let vertex = network.vertex();
        for _ in 0..replicas / members.len() {
            network.edge(vertex, sink, 0);
        }
        network.edge(vertex, sink, UNEVEN + i64::from(member.load));
        zones
            .entry(member.zone)
            .or_default()
            .push((ordinal, vertex, member.load));
    }
    let mut choices = Vec::new();
    for (index, holders) in present.iter().enumerate() {
        let partition = network.vertex();
        for _ in 0..COPIES {
            network.edge(source, partition, 0);
        }
        for in_zone in zones.values() {
            let zone = network.vertex();
            for neighbours in 0..COPIES {
                network.edge(partition, zone, SHARED_ZONE * i64::from(neighbours));
            }
            for &(ordinal, member, load) in in_zone {
                let cost = if holders.contains(&ordinal) {
                    0
                } else {
                    COPIED + i64::from(load)
                };
                choices.push((index, ordinal, network.edge(zone, member, cost)));
            }
        }
    }
    for _ in 0..replicas {
        network.send(source, sink);
    }
    let mut assigned = vec![Vec::new(); present.len()];
    for (index, ordinal, _) in choices.into_iter().filter(|it| network.is_used(it.2)) {
        assigned[index].push(ordinal);
    }
    choose_leaders(present, &mut assigned, members);
    assigned
}

/// A partition that stays where it is keeps its leader. Any other gets the member that leads the fewest of this topic, and
/// then of the others.
fn choose_leaders(present: &[&[u16]], assigned: &mut [Vec<u16>], members: &[Member<'_>]) {
    let mut led = vec![0_u16; members.len()];
    let mut moved = Vec::new();
    for (before, after) in present.iter().zip(assigned) {
        if are_same(before, after) {
            *after = before.to_vec();
            led[usize::from(after[0])] += 1;
        } else {
            moved.push(after);
        }
    }
    for after in moved {
        after.sort_by_key(|it| (led[usize::from(*it)], members[usize::from(*it)].leads));
        led[usize::from(after[0])] += 1;
    }
}

/// Whether a partition has the assigned members, in any order.
pub fn are_same(present: &[u16], assigned: &[u16]) -> bool {
    present.len() == assigned.len() && assigned.iter().all(|it| present.contains(it))
}
