//! The limit in front of a simulated server that answers 200 requests a second, in the order of their arrival.

use super::limit::{Limit, Priority};
use std::collections::VecDeque;
use std::time::{Duration, Instant};

const TARGET: Option<Duration> = Some(Duration::from_millis(500));

struct Server {
    limit: Limit,
    now: Instant,
    queue: VecDeque<(&'static str, Instant)>,
    is_stalled: bool,
}

#[derive(Debug, Default)]
struct Outcome {
    /// Answered within a second.
    good: u32,
    shed: Vec<Priority>,
}

impl Server {
    fn new() -> Self {
        let now = Instant::now();
        Self {
            limit: Limit::new(now),
            now,
            queue: VecDeque::new(),
            is_stalled: false,
        }
    }

    /// Requests of each priority arrive every so many milliseconds.
    fn run(&mut self, seconds: u32, arrivals: &[(Priority, u32)]) -> Outcome {
        let mut outcome = Outcome::default();
        for millisecond in 0..seconds * 1000 {
            self.now += Duration::from_millis(1);
            for (priority, _) in arrivals.iter().filter(|(_, every)| millisecond % every == 0) {
                let route = if *priority == Priority::Checkout {
                    "checkout"
                } else {
                    "slow"
                };
                match self.limit.admit(route, *priority, TARGET, self.now) {
                    true => self.queue.push_back((route, self.now)),
                    false => outcome.shed.push(*priority),
                }
            }
            // Five times as many are answered from a cache.
            assert!(self.limit.admit("cached", Priority::Low, TARGET, self.now));
            self.limit.release("cached", Some(Duration::from_millis(1)));
            if let Some((route, since)) = self.queue.pop_front_if(|_| millisecond % 5 == 0 && !self.is_stalled) {
                self.limit.release(route, Some(self.now - since));
                outcome.good += u32::from(self.now - since < Duration::from_secs(1));
            }
        }
        outcome
    }
}

#[test]
fn at_twice_the_capacity_answers_stay_in_time_and_checkouts_are_shed_last() {
    let mut server = Server::new();
    let twice = [(Priority::Low, 5), (Priority::Normal, 10), (Priority::Checkout, 10)];
    server.run(15, &twice);
    let Outcome { good, shed } = server.run(60, &twice);
    assert!(good >= 60 * 190, "{good}");
    let count = |which| shed.iter().filter(|priority| **priority == which).count();
    let [low, normal, checkouts] = [Priority::Low, Priority::Normal, Priority::Checkout].map(count);
    assert!(low > 10 * normal && checkouts == 0, "{low}, {normal}, {checkouts}");

    server.run(15, &[(Priority::Low, 20)]);
    assert!((0..10_000).all(|_| server.limit.admit("slow", Priority::Low, TARGET, server.now)));
}

#[test]
fn a_failover_sheds_nothing() {
    let mut server = Server::new();
    for (seconds, is_stalled) in [(5, false), (4, true), (10, false)] {
        server.is_stalled = is_stalled;
        assert_eq!(server.run(seconds, &[(Priority::Low, 20)]).shed, []);
    }
}

#[test]
fn the_customers_of_one_slow_shard_keep_no_others_out() {
    let mut now = Instant::now();
    let mut limit = Limit::new(now);
    for request in 0..10_000 {
        now += Duration::from_millis(5);
        assert!(limit.admit("route", Priority::Low, TARGET, now));
        if request > 500 {
            limit.release("route", Some(Duration::from_millis([10, 5000][request % 2])));
        }
    }
}

#[test]
fn a_call_of_another_service_is_never_shed() {
    let mut server = Server::new();
    assert_ne!(server.run(15, &[(Priority::Checkout, 2)]).shed, []);
    assert!((0..1000).all(|_| server.limit.admit("slow", Priority::Low, None, server.now)));
}

#[test]
fn answers_that_are_a_little_late_whatever_the_load_do_not_close_the_shop() {
    let (mut now, took) = (Instant::now(), Duration::from_millis(600));
    let (mut limit, mut ends, mut admitted) = (Limit::new(now), VecDeque::new(), 0);
    for _ in 0..100_000 {
        now += Duration::from_millis(5);
        if ends.pop_front_if(|end| *end <= now).is_some() {
            limit.release("route", Some(took));
        }
        if limit.admit("route", Priority::Checkout, TARGET, now) {
            ends.push_back(now + took);
            admitted += 1;
        }
    }
    assert!(admitted > 60_000, "{admitted}");
}
