//! A deterministic simulation of one shop: the real planner runs against models of Kubernetes, PostgreSQL, the mover and
//! the backup agent, while random edits and faults arrive. See "The simulation" in CONTRIBUTING.md.

mod apply;
mod backup;
mod cluster;
mod convergence;
mod edits;
mod events;
mod invariants;
mod mover;
mod observe;
mod planner;
mod postgres;
mod reconcile;
mod regions;
mod regressions;
mod scenario;
mod search;
mod tasks;
mod transfers;
mod world;

/// The number of seeds that every test run tries.
const SEEDS: u64 = 64;

/// How often each of these must happen in a hundred seeds, so that the test cannot pass by doing nothing.
const MINIMUM_COVERAGE: [(&str, u64); 19] = [
    ("shops converged", 80),
    ("cutovers", 30),
    ("cutovers back", 8),
    ("moves completed", 20),
    ("moves cancelled", 8),
    ("restores finished", 12),
    ("upgrades finished", 10),
    ("password rotations finished", 5),
    ("stock transferred", 10),
    ("content transferred", 10),
    ("analytics transferred", 10),
    ("operations overlapped", 25),
    ("switchovers", 30),
    ("volumes deleted", 50),
    ("volumes expanded", 5),
    ("volumes replaced", 2),
    ("claims of an earlier shop came back", 5),
    ("reconciles interrupted", 4),
    ("plans with an unknown observation", 150),
];

fn number(variable: &str) -> Option<u64> {
    let text = std::env::var(variable).ok()?;
    Some(text.parse().unwrap_or_else(|_| panic!("{variable} must be a number")))
}

#[test]
fn no_sequence_of_edits_and_faults_breaks_an_invariant() {
    let first = number("SIMULATION_FIRST_SEED").unwrap_or(0);
    let count = number("SIMULATION_SEEDS").unwrap_or(SEEDS);
    let coverage = search::run(first..first + count).unwrap_or_else(|failure| panic!("{failure}"));
    println!("{count} seeds passed: {coverage:#?}");
    // A few seeds, as in a replay, cannot cover everything.
    if count >= SEEDS {
        for (what, per_hundred) in MINIMUM_COVERAGE {
            let (found, wanted) = (coverage.get(what).copied().unwrap_or(0), per_hundred * count / 100);
            assert!(found >= wanted.max(1), "{what}: {found} times in {count} seeds");
        }
    }
}
