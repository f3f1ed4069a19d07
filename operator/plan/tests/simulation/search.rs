//! Runs the scenarios of a range of seeds, and shrinks the first one that fails.

use crate::events::Step;
use crate::invariants::Violation;
use crate::scenario;
use crate::world::Coverage;
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};
use std::fmt;
use std::num::NonZero;
use std::ops::Range;
use std::sync::Mutex;

/// Each attempt runs a whole scenario.
const SHRINK_ATTEMPTS: u64 = 40;
const HISTORY_LINES: usize = 60;
const NO_PANIC: &str = "no thread panics while it holds a lock";

pub struct Failure {
    seed: u64,
    steps: Vec<Step>,
    violation: Violation,
    history: Vec<String>,
}

/// Seeds are started in order, so the failure that is returned is that of the lowest seed with any number of threads.
pub fn run(seeds: Range<u64>) -> Result<Coverage, Box<Failure>> {
    let (seeds, total, failures) = (Mutex::new(seeds), Mutex::new(Coverage::new()), Mutex::new(Vec::new()));
    let next = || seeds.lock().expect(NO_PANIC).next();
    let work = || {
        while let Some(seed) = next() {
            match attempt(seed, tree(seed).current()) {
                Ok(coverage) => {
                    let mut total = total.lock().expect(NO_PANIC);
                    for (what, count) in coverage {
                        *total.entry(what).or_default() += count;
                    }
                }
                Err(failure) => {
                    failures.lock().expect(NO_PANIC).push(failure);
                    *seeds.lock().expect(NO_PANIC) = 0..0;
                }
            }
        }
    };
    std::thread::scope(|scope| {
        for _ in 0..std::thread::available_parallelism().map_or(1, NonZero::get) {
            scope.spawn(work);
        }
    });
    match failures
        .into_inner()
        .expect(NO_PANIC)
        .into_iter()
        .min_by_key(|it| it.seed)
    {
        Some(failure) => Err(shrink(failure)),
        None => Ok(total.into_inner().expect(NO_PANIC)),
    }
}

fn tree(seed: u64) -> impl ValueTree<Value = Vec<Step>> {
    seeded(scenario::steps(seed), seed)
}

pub fn seeded<S: Strategy>(strategy: S, seed: u64) -> S::Tree {
    let random = TestRng::from_seed(RngAlgorithm::ChaCha, &seed.to_le_bytes().repeat(4));
    let mut runner = TestRunner::new_with_rng(Config::default(), random);
    strategy.new_tree(&mut runner).expect("no strategy rejects")
}

fn attempt(seed: u64, steps: Vec<Step>) -> Result<Coverage, Box<Failure>> {
    let mut world = scenario::start(seed).world();
    world.steps_per_reconcile = scenario::steps_per_reconcile(seed);
    let outcome = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| world.play(&steps)));
    let panicked = |_| Err(Violation::new("nothing panics", "see the message above".into()));
    match outcome.unwrap_or_else(panicked) {
        Ok(()) => Ok(world.coverage),
        Err(violation) => Err(Box::new(Failure {
            seed,
            steps,
            violation,
            history: world.history,
        })),
    }
}

/// A simpler scenario counts only if it breaks the same invariant.
fn shrink(mut simplest: Box<Failure>) -> Box<Failure> {
    let mut tree = tree(simplest.seed);
    let mut has_more = tree.simplify();
    for _ in 0..crate::number("SIMULATION_SHRINK_ATTEMPTS").unwrap_or(SHRINK_ATTEMPTS) {
        if !has_more {
            break;
        }
        has_more = match attempt(simplest.seed, tree.current()) {
            Err(failure) if failure.violation.invariant == simplest.violation.invariant => {
                simplest = failure;
                tree.simplify()
            }
            _ => tree.complicate(),
        };
    }
    simplest
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { seed, violation, .. } = self;
        writeln!(f, "seed {seed} breaks the invariant \"{}\"", violation.invariant)?;
        writeln!(f, "  {}", violation.detail)?;
        writeln!(f, "events, starting from {:?}:", scenario::start(*seed))?;
        for Step { event, pause } in &self.steps {
            writeln!(f, "  {event:?}, then {pause:?}")?;
        }
        writeln!(f, "the end of the history:")?;
        for line in &self.history[self.history.len().saturating_sub(HISTORY_LINES)..] {
            writeln!(f, "  {line}")?;
        }
        write!(f, "to replay it, set SIMULATION_FIRST_SEED={seed} SIMULATION_SEEDS=1")
    }
}
