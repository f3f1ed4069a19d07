//! Properties of the assignment, and whole resizes against a model of Kafka. The seed is fixed.

use super::assignment::{Member, assign};
use super::partitions;
use super::reassignment::{Cluster, Reassignment, Step};
use crate::datastore::self_managed::{Layout, Partition, TopicLayout};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use proptest::test_runner::RngSeed;
use shop_contract::stream::{ORDERS, TOPICS};
use std::collections::BTreeSet;

const OFFSETS: &str = "__consumer_offsets";
const ZONES: [&str; 3] = ["a", "b", "c"];

fn assigned(present: &[Vec<u16>], zones: &[Option<&str>]) -> Vec<Vec<u16>> {
    let members = Vec::from_iter(zones.iter().map(|&zone| Member {
        zone,
        ..Member::default()
    }));
    assign(&Vec::from_iter(present.iter().map(Vec::as_slice)), &members)
}

fn is_balanced(all: &[Vec<u16>], nodes: u16) -> bool {
    let held = |member| all.iter().flatten().filter(|it| **it == member).count();
    let (total, members) = (3 * all.len(), usize::from(nodes));
    let is_whole = |it: &Vec<u16>| it.len() == 3 && BTreeSet::from_iter(it.iter().filter(|it| **it < nodes)).len() == 3;
    all.iter().all(is_whole) && (0..nodes).all(|it| (total / members..=total.div_ceil(members)).contains(&held(it)))
}

/// The pairs of replicas that share a zone, and the replicas that are copied.
fn cost(before: &[Vec<u16>], after: &[Vec<u16>], zones: &[Option<&str>]) -> (usize, usize) {
    let shared = |it: &Vec<u16>| {
        let zone = |index: usize| zones[usize::from(it[index])];
        (0..3).filter(|index| zone(*index) == zone((index + 1) % 3)).count()
    };
    let copied = |(before, after): (&Vec<u16>, &Vec<u16>)| after.iter().filter(|it| !before.contains(it)).count();
    (
        after.iter().map(shared).sum(),
        before.iter().zip(after).map(copied).sum(),
    )
}

fn any_replicas(nodes: u16) -> impl Strategy<Value = Vec<u16>> {
    subsequence(Vec::from_iter(0..nodes), 1..=3).prop_shuffle()
}

fn any_zone() -> impl Strategy<Value = Option<&'static str>> {
    select(&ZONES[..]).prop_map(Some)
}

fn at_rest(replicas: Vec<u16>) -> Partition {
    Partition {
        in_sync: replicas.clone(),
        replicas,
        ..Partition::default()
    }
}

/// A cluster that was created with so many nodes, and in which nine brokers run.
fn created(nodes: u16, count: u16) -> Layout {
    let topic = |index, count, nodes| TopicLayout {
        retention_bytes: 100,
        partitions: match nodes {
            1 => vec![at_rest(vec![0]); usize::from(count)],
            _ => partitions::replicas(index, count, nodes)
                .into_iter()
                .map(at_rest)
                .collect(),
        },
    };
    let topics = (0..)
        .zip(TOPICS)
        .map(|(index, it)| (it.name.to_owned(), topic(index, count, nodes)));
    Layout {
        epoch: 1,
        brokers: (0..9).collect(),
        topics: topics
            .chain([(OFFSETS.to_owned(), topic(0, 3, nodes.min(3)))])
            .collect(),
    }
}

fn cluster(layout: &Layout, staying: u16) -> Cluster<'_> {
    Cluster {
        layout,
        staying,
        zones: None,
        has_earlier_image: false,
    }
}

fn replicas_of(layout: &Layout, topic: &str) -> Vec<Vec<u16>> {
    layout.topics[topic]
        .partitions
        .iter()
        .map(|it| it.replicas.clone())
        .collect()
}

fn all_partitions(layout: &mut Layout) -> impl Iterator<Item = &mut Partition> {
    layout.topics.values_mut().flat_map(|it| &mut it.partitions)
}

fn without(all: &[u16], dropped: &[u16]) -> Vec<u16> {
    all.iter().copied().filter(|it| !dropped.contains(it)).collect()
}

/// What the quorum's leader and Kafka do with instructions.
fn apply(layout: &mut Layout, instructions: &[Reassignment]) {
    let is_idle = !all_partitions(layout).any(|it| it.is_moving());
    for asked in instructions {
        let it = &mut layout.topics.get_mut(&asked.topic).unwrap().partitions[asked.partition];
        match &asked.to {
            _ if it.replicas != asked.from => {}
            Some(to) if is_idle => {
                (it.adding, it.removing) = (without(to, &it.replicas), without(&it.replicas, to));
                it.replicas = [to.clone(), it.removing.clone()].concat();
            }
            Some(_) => {}
            None => {
                (it.replicas, it.in_sync) = (without(&it.replicas, &it.adding), without(&it.in_sync, &it.adding));
                (it.adding, it.removing) = (Vec::new(), Vec::new());
            }
        }
    }
}

/// The running brokers catch up, and a reassignment ends when its new replicas have.
fn catch_up(partition: &mut Partition, brokers: &BTreeSet<u16>) {
    partition.in_sync = partition
        .replicas
        .iter()
        .copied()
        .filter(|it| brokers.contains(it))
        .collect();
    if without(&partition.adding, &partition.in_sync).is_empty() {
        partition.replicas = without(&partition.replicas, &partition.removing);
        partition.in_sync = without(&partition.in_sync, &partition.removing);
        (partition.adding, partition.removing) = (Vec::new(), Vec::new());
    }
}

/// Follows the planner until it has nothing more to do.
fn settle(layout: &mut Layout, staying: u16, has_earlier_image: bool) {
    for _ in 0..=TOPICS.len() + 2 {
        let mut cluster = cluster(layout, staying);
        cluster.has_earlier_image = has_earlier_image;
        match cluster.progress().step {
            None => return,
            Some(Step::Apply(instructions)) => apply(layout, &instructions),
            Some(Step::Wait(_)) => {}
        }
        let brokers = layout.brokers.clone();
        all_partitions(layout).for_each(|it| catch_up(it, &brokers));
    }
    panic!("a topic moves more than once: {layout:?}");
}

#[derive(Clone, Debug)]
enum Event {
    Resize(u16),
    Plan,
    /// The leader reads the instructions of so many plans ago.
    Deliver(usize),
    /// One in so many partitions catches up.
    CatchUp(usize),
    /// This broker is down instead of the one before.
    Fail(u16),
}

fn any_event() -> impl Strategy<Value = Event> {
    prop_oneof![
        1 => (3..=9_u16).prop_map(Event::Resize),
        4 => Just(Event::Plan),
        4 => (0..3_usize).prop_map(Event::Deliver),
        2 => (1..4_usize).prop_map(Event::CatchUp),
        1 => (1..18_u16).prop_map(Event::Fail),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig {
        failure_persistence: None,
        rng_seed: RngSeed::Fixed(1),
        ..ProptestConfig::with_cases(48)
    })]

    #[test]
    fn an_assignment_is_balanced_and_stays_even_if_the_zones_become_unknown(
        present in vec(any_replicas(14), 1..=24),
        zones in vec(any_zone(), 3..=12),
    ) {
        let after = assigned(&present, &zones);
        prop_assert!(is_balanced(&after, zones.len() as u16), "{after:?}");
        prop_assert_eq!(&assigned(&after, &zones), &after);
        prop_assert_eq!(&assigned(&after, &vec![None; zones.len()]), &after);
    }

    #[test]
    fn no_balanced_assignment_shares_fewer_zones_or_copies_less(
        present in vec(any_replicas(6), 3),
        zones in vec(any_zone(), 4..=5),
    ) {
        let nodes = zones.len() as u16;
        let subsets = (0..1 << nodes).map(|bits| Vec::from_iter((0..nodes).filter(|it| bits >> it & 1 == 1)));
        let triples = Vec::from_iter(subsets.filter(|it| it.len() == 3));
        let nth = |number: usize| [0, 1, 2].map(|it| triples[number / triples.len().pow(it) % triples.len()].clone());
        let balanced = (0..triples.len().pow(3)).map(nth).filter(|it| is_balanced(it, nodes));
        let least = balanced.map(|it| cost(&present, &it, &zones)).min();
        prop_assert_eq!(Some(cost(&present, &assigned(&present, &zones), &zones)), least);
    }

    #[test]
    fn three_equal_zones_get_one_replica_each(present in vec(any_replicas(12), 1..=24), per_zone in 1..=4_usize) {
        let zones = Vec::from_iter(ZONES.iter().flat_map(|it| vec![Some(*it); per_zone]));
        prop_assert_eq!(cost(&present, &assigned(&present, &zones), &zones).0, 0);
    }

    #[test]
    fn resizes_with_failures_and_late_instructions_keep_the_data_and_converge(
        nodes in select(&[1_u16, 3, 5, 8][..]),
        count in select(&[3_u16, 6][..]),
        mut staying in 3..=9_u16,
        events in vec(any_event(), 0..40),
    ) {
        let (mut layout, mut plans) = (created(nodes, count), Vec::new());
        for event in events {
            match event {
                Event::Resize(nodes) => staying = nodes,
                Event::Plan => {
                    let Some(Step::Apply(instructions)) = cluster(&layout, staying).progress().step else {
                        plans.push(Vec::new());
                        continue;
                    };
                    for to in instructions.iter().filter_map(|it| it.to.as_ref()) {
                        prop_assert!(to.iter().all(|it| *it < staying && layout.brokers.contains(it)), "{to:?}");
                    }
                    plans.push(instructions);
                }
                Event::Deliver(age) => apply(&mut layout, plans.iter().nth_back(age).map_or(&[], Vec::as_slice)),
                Event::CatchUp(step) => {
                    let brokers = layout.brokers.clone();
                    all_partitions(&mut layout).step_by(step).for_each(|it| catch_up(it, &brokers));
                }
                Event::Fail(broker) => {
                    let all = BTreeSet::from_iter(0..9);
                    for it in all_partitions(&mut layout) {
                        catch_up(it, &all);
                        it.in_sync.retain(|it| *it != broker);
                    }
                    layout.brokers = (0..9).filter(|it| *it != broker).collect();
                }
            }
            let moving = layout.topics.values().filter(|it| it.partitions.iter().any(Partition::is_moving));
            prop_assert!(moving.count() <= 1, "{layout:?}");
            for it in all_partitions(&mut layout) {
                let old = without(&it.replicas, &it.adding).len();
                prop_assert!(old >= usize::from(nodes.min(3)) && it.in_sync.len() >= old.min(2), "{it:?}");
            }
        }
        layout.brokers = (0..9).collect();
        settle(&mut layout, staying, false);
        prop_assert!(is_balanced(&replicas_of(&layout, OFFSETS), 3));
        for topic in TOPICS {
            prop_assert!(is_balanced(&replicas_of(&layout, topic.name), staying), "{layout:?}");
        }
    }
}

#[test]
fn the_largest_topic_copies_only_what_the_new_members_take() {
    let (present, zones) = (partitions::replicas(0, 48, 36), [None; 48]);
    let after = assigned(&present, &zones);
    assert!(is_balanced(&after, 48));
    assert_eq!(cost(&present, &after, &zones).1, 12 * 3);
}

#[test]
fn new_members_get_replicas_and_leaders_even_if_topics_are_small() {
    let mut layout = created(3, 3);
    settle(&mut layout, 8, false);
    let all = Vec::from_iter(TOPICS.iter().flat_map(|it| replicas_of(&layout, it.name)));
    for member in 0..8 {
        // Each topic has one replica above the even share, and the old members take turns in keeping it.
        let held = all.iter().filter(|it| it.contains(&member)).count();
        assert!((6..=8).contains(&held), "{member}: {all:?}");
        assert!(all.iter().any(|it| it[0] == member), "{member}: {all:?}");
    }
}

#[test]
fn a_move_waits_for_staying_members_but_not_for_a_leaving_one() {
    let step = |down: u16, is_back: bool| {
        let mut layout = created(5, 6);
        all_partitions(&mut layout).for_each(|it| it.in_sync.retain(|it| *it != down));
        layout.brokers.retain(|it| *it != down || is_back);
        cluster(&layout, 4).progress().step.unwrap().to_string()
    };
    assert_eq!(step(4, false), "the brokers are asked to start the move of shop.clicks");
    assert_eq!(step(3, false), "broker 3 is not in the cluster");
    assert!(step(3, true).ends_with("of shop.clicks are not in sync"));
}

#[test]
fn a_move_to_a_leaving_member_is_cancelled_only_if_enough_old_replicas_are_in_sync() {
    let cancels = |staying, in_sync: &[u16]| {
        let mut layout = created(3, 3);
        layout.topics.get_mut(ORDERS.name).unwrap().partitions[1] = Partition {
            replicas: vec![3, 4, 0, 1, 2],
            in_sync: in_sync.to_vec(),
            adding: vec![3, 4],
            removing: vec![1, 2],
        };
        let Some(Step::Apply(all)) = cluster(&layout, staying).progress().step else {
            return false;
        };
        assert_eq!(
            Vec::from_iter(all.iter().map(|it| (it.partition, &it.to))),
            [(1, &None)]
        );
        true
    };
    assert!(cancels(4, &[0, 1]));
    assert!(!cancels(4, &[0, 3]));
    assert!(!cancels(5, &[0, 1, 2]));
}

#[test]
fn beside_an_earlier_image_the_partitions_go_where_that_image_would_put_them() {
    let (mut mixed, mut current) = (created(3, 6), created(3, 6));
    settle(&mut mixed, 5, true);
    settle(&mut current, 5, false);
    let sets = |layout: &Layout| {
        let all = TOPICS.iter().flat_map(|it| replicas_of(layout, it.name));
        Vec::from_iter(all.map(BTreeSet::from_iter))
    };
    assert_eq!(sets(&mixed), sets(&created(5, 6)));
    assert_ne!(sets(&mixed), sets(&current));
    assert_eq!(
        cluster(&mixed, 5).progress().step,
        None,
        "the end of the upgrade moves nothing"
    );
}

#[test]
fn retention_is_lowered_before_a_move_and_raised_after_it() {
    let mut layout = created(3, 6);
    let keeps = |layout: &Layout| [50, 200].map(|it| cluster(layout, 6).progress().keeps_retention(ORDERS.name, it));
    assert_eq!(keeps(&layout), [false, true]);
    settle(&mut layout, 6, false);
    assert_eq!(keeps(&layout), [false, false]);
}
