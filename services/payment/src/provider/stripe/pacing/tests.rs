//! Workers' queues on a simulated clock, in front of a provider that allows so many calls in each second.

use super::queue::{Purpose, Queue};
use crate::store::worker::{Load, Others};
use std::time::{Duration, Instant};

const STEPS_PER_SECOND: u32 = 100;

fn released(queue: &mut Queue<Purpose>, now: Instant) -> Vec<Purpose> {
    let mut calls = Vec::new();
    queue.release(now, |purpose| {
        calls.push(purpose);
        true
    });
    calls
}

fn exchange(queues: &mut [Queue<Purpose>], now: Instant) {
    let loads: Vec<Option<Load>> = queues.iter_mut().map(|queue| queue.report(now, |_| true)).collect();
    for (index, queue) in queues.iter_mut().enumerate() {
        let Some(own) = loads[index] else { continue };
        let mut others = Others::default();
        for load in loads[..index].iter().chain(&loads[index + 1..]).flatten() {
            others.count += 1.0;
            others.demand += load.demand;
            others.backlog += load.backlog;
            others.rate += load.rate * load.demand;
        }
        others.rate /= others.demand.max(1.0);
        queue.share_with(own, others, now);
    }
}

#[derive(Debug, Default)]
struct Run {
    paid: u32,
    shed: u32,
    refused_calls: u32,
    delayed_taken: u32,
}

/// `offered` payments arrive each second. `delayed` more are waiting in the database at the start.
fn simulate(workers: usize, configured: u32, limit: impl Fn(u32) -> u32, offered: u32, delayed: u32) -> Run {
    let start = Instant::now();
    let mut queues = Vec::from_iter((0..workers).map(|_| Queue::new(configured.into(), start)));
    let (mut run, mut allowance, mut arrived) = (Run::default(), 0, 0);
    for step in 0..120 * STEPS_PER_SECOND {
        let now = start + Duration::from_secs(step.into()) / STEPS_PER_SECOND;
        if step % STEPS_PER_SECOND == 0 {
            allowance = limit(step / STEPS_PER_SECOND);
        }
        while arrived < step * offered / STEPS_PER_SECOND {
            arrived += 1;
            let queue = &mut queues[arrived as usize % workers];
            match queue.admit(now) {
                true => queue.push(Purpose::Create, Purpose::Create, now),
                false => run.shed += 1,
            }
        }
        if step % (STEPS_PER_SECOND / 2) == 0 {
            exchange(&mut queues, now);
            for _ in 0..queues[0].room_for_delayed(1, now).min(delayed - run.delayed_taken) {
                run.delayed_taken += 1;
                queues[0].push(Purpose::Create, Purpose::Create, now);
            }
        }
        for worker in 0..workers {
            for purpose in released(&mut queues[worker], now) {
                if allowance == 0 {
                    run.refused_calls += 1;
                    queues[worker].push_refused(purpose, purpose, now);
                    continue;
                }
                allowance -= 1;
                match purpose {
                    Purpose::Create => queues[worker].push(Purpose::Confirm, Purpose::Confirm, now),
                    // Any worker may hear that the stock was claimed.
                    Purpose::Confirm => queues[step as usize % workers].push(Purpose::Capture, Purpose::Capture, now),
                    _ => run.paid += 1,
                }
            }
        }
    }
    run
}

#[test]
fn under_twice_the_load_the_allowance_ends_in_paid_orders() {
    for (workers, configured, limit) in [(1, 30, 30), (1, 100, 15), (4, 90, 90), (4, 300, 30), (22, 100, 75)] {
        let run = simulate(workers, configured, |_| limit, limit * 2 / 3, 0);
        let (allowance, offered) = (limit * 120, limit * 80);
        let case = format!("{workers} workers, {configured} configured, {limit} allowed: {run:?}");
        assert!(run.paid * 3 >= allowance * 9 / 10, "{case}");
        assert!(run.refused_calls <= allowance / 4, "{case}");
        let waiting = offered - run.paid - run.shed;
        assert!(waiting * 3 <= limit * 8, "more than 8 s of backlog with {case}");
    }
}

#[test]
fn workers_share_the_configured_rate_even_if_the_provider_allows_more() {
    let run = simulate(5, 60, |_| 1000, 100, 0);
    assert!((2300..=2450).contains(&run.paid), "{run:?}");
}

#[test]
fn the_rate_recovers_when_the_refusals_end() {
    let run = simulate(2, 90, |second| if second < 20 { 0 } else { 90 }, 60, 0);
    assert!(run.paid >= 30 * 60, "{run:?}");
}

#[test]
fn the_backlog_of_an_outage_is_paid_without_declining_new_payments() {
    let run = simulate(2, 90, |_| 90, 15, 1000);
    assert_eq!((run.shed, run.delayed_taken), (0, 1000), "{run:?}");
    let overloaded = simulate(1, 90, |_| 90, 60, 1000);
    assert!(overloaded.delayed_taken >= 500, "{overloaded:?}");
}

#[test]
fn captures_come_first_and_statements_last_but_not_never() {
    use Purpose::{Capture, Confirm, Create, Statement};
    let start = Instant::now();
    let mut queue = Queue::new(100.0, start);
    for purpose in [Statement, Statement, Create, Confirm, Capture]
        .into_iter()
        .chain([Create; 30])
    {
        queue.push(purpose, purpose, start);
    }
    let calls = released(&mut queue, start + Duration::from_secs(1));
    assert_eq!(calls[..3], [Capture, Confirm, Create]);
    let statements = Vec::from_iter((0..calls.len()).filter(|index| calls[*index] == Statement));
    assert_eq!(statements, [24, 34]);
}
