//! The same simulation for a shop with two regions: two planners, each with its own cluster, and a link between them.

pub mod link;
mod pair;
mod scenario;

use crate::invariants::Checked;
use crate::scenario::Start;
use crate::world::{Coverage, World};
use pair::Pair;
use proptest::strategy::ValueTree;
use scenario::Event;
use std::sync::OnceLock;

const SEEDS: u64 = 16;
const HISTORY_LINES: usize = 40;
/// How often each of these must happen in a hundred seeds.
const MINIMUM_COVERAGE: [(&str, u64); 5] = [
    ("evacuations", 30),
    ("failovers", 10),
    ("Patroni states deleted", 30),
    ("upgrades finished", 10),
    ("moves completed", 10),
];

/// Odd seeds have a serving standby. Each pair is created once, and every scenario gets a copy of it.
fn start(seed: u64) -> Pair {
    static PAIRS: [OnceLock<Pair>; 2] = [const { OnceLock::new() }; 2];
    let index = seed as usize % 2;
    let create = || {
        let mut spec = Start::TinyWithStandbys.spec();
        spec.tls.enabled = true;
        let pair = Pair::around(World::running(spec), ["Passive", "Serving"][index]);
        pair.unwrap_or_else(|it| panic!("a region cannot be added: {it:?}"))
    };
    PAIRS[index].get_or_init(create).clone()
}

fn play(pair: &mut Pair, steps: &[(Event, Option<u32>)]) -> Checked {
    for (event, ticks) in steps {
        pair.happen(event);
        match ticks {
            Some(ticks) => drop(pair.run(*ticks)?),
            None => pair.run_until_quiet()?,
        }
    }
    pair.converge()?;
    pair.drop_the_standby()
}

#[test]
fn no_sequence_of_operations_and_changes_of_region_breaks_an_invariant() {
    let first = crate::number("SIMULATION_FIRST_SEED").unwrap_or(0);
    let count = crate::number("SIMULATION_SEEDS").unwrap_or(SEEDS);
    let mut coverage = Coverage::new();
    for seed in first..first + count {
        let mut pair = start(seed);
        let steps = crate::search::seeded(scenario::steps(), seed).current();
        for world in &mut pair.sides {
            world.steps_per_reconcile = crate::scenario::steps_per_reconcile(seed);
        }
        if let Err(violation) = play(&mut pair, &steps) {
            for World { region, history, .. } in &pair.sides {
                let end = &history[history.len().saturating_sub(HISTORY_LINES)..];
                println!("the end of the history of {region:?}:\n  {}", end.join("\n  "));
            }
            let (invariant, detail) = (violation.invariant, violation.detail);
            panic!("seed {seed} breaks the invariant \"{invariant}\"\n  {detail}\nevents: {steps:?}");
        }
        for (what, count) in pair.sides.iter().flat_map(|it| &it.coverage) {
            *coverage.entry(what).or_default() += count;
        }
    }
    println!("{count} seeds passed: {coverage:#?}");
    for (what, per_hundred) in MINIMUM_COVERAGE.into_iter().filter(|_| count >= SEEDS) {
        let found = coverage.get(what).copied().unwrap_or(0);
        assert!(
            found >= per_hundred * count / 100,
            "{what}: {found} times in {count} seeds"
        );
    }
}

#[test]
fn a_move_keeps_waiting_when_the_active_region_loses_its_status() {
    let steps = [
        Event::InBoth(crate::events::Event::Edit(crate::edits::Edit::Shards(Some(2)))),
        Event::In(scenario::Side::Writer, crate::events::Event::LoseStatus),
    ];
    play(&mut start(0), &steps.map(|event| (event, None))).unwrap();
}
