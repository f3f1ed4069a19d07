//! The limit in front of a simulated server that answers 200 requests a second, in the order of their arrival.

use super::limit::{Limit, Priority};
use super::{Admission, tells_of_load};
use futures::FutureExt;
use std::collections::VecDeque;
use std::sync::Arc;
use std::time::{Duration, Instant};

const TARGET: Option<Duration> = Some(Duration::from_millis(500));

struct Server {
    limit: Limit,
    now: Instant,
    queue: VecDeque<(&'static str, Instant)>,
    is_stalled: bool,
    millis_each: u32,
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
            millis_each: 5,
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
            self.limit.release("cached", TARGET, Some(Duration::from_millis(1)));
            if let Some((route, since)) = self
                .queue
                .pop_front_if(|_| millisecond % self.millis_each == 0 && !self.is_stalled)
            {
                self.limit.release(route, TARGET, Some(self.now - since));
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

/// As when workers begin on the first orders, and take their share of the database.
#[test]
fn answers_stay_in_time_when_less_can_be_done_than_at_first() {
    let (mut server, twice) = (Server::new(), [(Priority::Checkout, 3)]);
    server.run(15, &twice);
    for millis in [8, 14] {
        server.millis_each = millis;
        server.run(10, &twice);
    }
    let good = server.run(28, &twice).good;
    assert!(good >= 1900, "{good} of 2000");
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
            limit.release("route", TARGET, Some(Duration::from_millis([10, 5000][request % 2])));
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
            limit.release("route", TARGET, Some(took));
        }
        if limit.admit("route", Priority::Checkout, TARGET, now) {
            ends.push_back(now + took);
            admitted += 1;
        }
    }
    assert!(admitted > 60_000, "{admitted}");
}

#[tokio::test]
async fn work_that_outlasts_its_client_keeps_its_place() {
    let admitted = Admission::new().admit(&Default::default(), "route").unwrap();
    let work = crate::run_to_completion::<()>(std::future::pending());
    assert!(admitted.during(work).now_or_never().is_none());
    assert!(Arc::into_inner(admitted).is_none());
}

#[test]
fn mistakes_and_clients_who_leave_early_hide_no_overload() {
    let tells = |status| [1, 100, 900].map(|took| tells_of_load(status, Duration::from_millis(took), TARGET));
    assert_eq!(tells(Some(401)), [false, true, true]);
    assert_eq!(tells(None), [false, false, true]);
}

#[test]
fn checkouts_that_call_their_own_process_stay_in_time() {
    let mut now = Instant::now();
    let (mut limit, mut queue, mut took) = (Limit::new(now), VecDeque::new(), Duration::ZERO);
    for _ in 0..10_000 {
        now += Duration::from_millis(5);
        for _ in 0..2 {
            if limit.admit("checkout", Priority::Checkout, TARGET, now) {
                assert!(limit.admit("reservation", Priority::Normal, None, now));
                queue.push_back(now);
            }
        }
        took = now - queue.pop_front().unwrap();
        limit.release("reservation", None, Some(took.mul_f64(0.9)));
        limit.release("checkout", TARGET, Some(took));
    }
    assert!(took < Duration::from_millis(650), "{took:?}");
}
