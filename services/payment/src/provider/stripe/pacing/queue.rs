//! Decides when each of a worker's calls to Stripe is made, and whether there is room for another payment. It reads no
//! clock. See docs/decisions/stripe.md.

use crate::store::worker::{Load, Others};
use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// A payment is created, confirmed and captured.
const CALLS_PER_PAYMENT: f64 = 3.0;
/// New payments are declined while the backlog takes longer than this.
pub const LONGEST_BACKLOG: Duration = Duration::from_secs(5);
/// Work that is waiting in the database is taken up while the backlog takes less than this many seconds.
const SHORT_BACKLOG: f64 = 2.0;
/// The part of the rate that such work receives however long the backlog is.
const DELAYED_SHARE: f64 = 0.2;
/// Statements receive one in so many calls however long the backlog is, because they hold disputed orders.
const STATEMENT_TURN: u32 = 25;
/// The part of the rate that is divided equally among the workers. The rest follows their demand.
const EQUAL_SHARE: f64 = 0.2;
/// Each response with status 429 lowers the rate by so many calls per second, which halves an excess every 1.4 seconds.
const DECREASE: f64 = 0.5;
/// The rate grows by this fraction each second, and faster the longer Stripe has refused nothing.
const GROWTH: f64 = 0.02;
const LOWEST_RATE: f64 = 1.0;
/// The seconds of unused allowance that are saved while no call is waiting.
const BURST: f64 = 0.25;

/// What a call is for, from the most urgent to the least.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    Capture,
    Confirm,
    /// Any other call that continues what an earlier one has begun.
    Continue,
    Create,
    Refund,
    Statement,
}

impl Purpose {
    fn lane(self) -> usize {
        match self {
            Self::Capture => 0,
            Self::Confirm | Self::Continue => 1,
            Self::Create | Self::Refund => 2,
            Self::Statement => 3,
        }
    }

    /// This call and those that will follow it.
    fn calls(self) -> f64 {
        match self {
            Self::Create => CALLS_PER_PAYMENT,
            Self::Confirm | Self::Refund => 2.0,
            Self::Capture | Self::Continue => 1.0,
            Self::Statement => 0.0,
        }
    }
}

pub struct Queue<T> {
    lanes: [VecDeque<(Purpose, T)>; 4],
    configured_rate: f64,
    /// Of all workers together. It is below the configured rate after responses with status 429.
    rate: f64,
    /// This worker's part of the rate.
    share: f64,
    tokens: f64,
    /// The calls that delayed work may make although the backlog is long.
    delayed_tokens: f64,
    updated_at: Instant,
    limited_at: Instant,
    /// Payments that were admitted and have not reached the queue yet.
    admitted: u32,
    /// Calls and requests for admission since the last report.
    activity: u32,
    calls_since_statement: u32,
    others: Others,
    reported_backlog: f64,
}

impl<T> Queue<T> {
    pub fn new(rate: f64, now: Instant) -> Self {
        Self {
            lanes: Default::default(),
            configured_rate: rate,
            rate,
            share: 1.0,
            tokens: 1.0,
            delayed_tokens: 0.0,
            updated_at: now,
            limited_at: now,
            admitted: 0,
            activity: 0,
            calls_since_statement: 0,
            others: Others::default(),
            reported_backlog: 0.0,
        }
    }

    pub fn push(&mut self, purpose: Purpose, waiter: T, now: Instant) {
        self.advance(now);
        if purpose == Purpose::Create {
            self.admitted = self.admitted.saturating_sub(1);
        }
        self.lanes[purpose.lane()].push_back((purpose, waiter));
    }

    /// Lowers the rate after a response with status 429. The refused call is the next of its kind to be made.
    pub fn push_refused(&mut self, purpose: Purpose, waiter: T, now: Instant) {
        self.advance(now);
        let decrease = (DECREASE / self.share).min(self.rate / 5.0);
        self.rate = (self.rate - decrease).max(LOWEST_RATE);
        self.limited_at = now;
        self.lanes[purpose.lane()].push_front((purpose, waiter));
    }

    /// Starts the calls that may be made now. `start` returns false for a call that has been given up. Returns the time until
    /// the next call may be made, if one is waiting.
    pub fn release(&mut self, now: Instant, mut start: impl FnMut(T) -> bool) -> Option<Duration> {
        self.advance(now);
        while self.tokens >= 1.0 {
            let is_statements_turn = self.calls_since_statement + 1 >= STATEMENT_TURN;
            let order = if is_statements_turn { [3, 0, 1, 2] } else { [0, 1, 2, 3] };
            let (purpose, waiter) = order.into_iter().find_map(|lane| self.lanes[lane].pop_front())?;
            if start(waiter) {
                self.tokens -= 1.0;
                self.activity = self.activity.saturating_add(1);
                self.calls_since_statement = match purpose {
                    Purpose::Statement => 0,
                    _ => self.calls_since_statement.saturating_add(1),
                };
            }
        }
        (self.waiting() > 0).then(|| Duration::from_secs_f64((1.0 - self.tokens) / self.own_rate()))
    }

    /// Whether a new payment can be made soon. The room that was left at the last report is divided among the workers.
    pub fn admit(&mut self, now: Instant) -> bool {
        self.advance(now);
        self.activity = self.activity.saturating_add(1);
        let room = LONGEST_BACKLOG.as_secs_f64() * self.rate - self.others.backlog - self.reported_backlog;
        let is_admitted = self.backlog() < self.reported_backlog + room / (self.others.count + 1.0);
        self.admitted += u32::from(is_admitted);
        is_admitted
    }

    /// How many delayed payments or refunds may join the queue now without crowding out new payments. The free room is
    /// divided among the databases, which ask before the calls of any of them have joined. Saved tokens go to the first.
    pub fn room_for_delayed(&mut self, databases: u32, now: Instant) -> u32 {
        self.advance(now);
        let free = SHORT_BACKLOG * self.own_rate() - self.backlog();
        let share = ((free / CALLS_PER_PAYMENT).floor() / f64::from(databases)).ceil();
        let room = share.max((self.delayed_tokens / CALLS_PER_PAYMENT).floor());
        self.delayed_tokens = (self.delayed_tokens - room * CALLS_PER_PAYMENT).max(0.0);
        room as u32
    }

    /// What to tell the other workers, or `None` if this one is idle. Forgets the calls for which `is_waiting` is false.
    pub fn report(&mut self, now: Instant, is_waiting: impl Fn(&T) -> bool) -> Option<Load> {
        self.advance(now);
        for lane in &mut self.lanes {
            lane.retain(|(_, waiter)| is_waiting(waiter));
        }
        // An admitted payment never arrives if its event was a duplicate.
        self.admitted /= 2;
        let demand = f64::from(std::mem::take(&mut self.activity)) + self.waiting() as f64;
        if demand == 0.0 {
            (self.others.backlog, self.reported_backlog) = (0.0, 0.0);
            return None;
        }
        Some(Load {
            demand,
            backlog: self.backlog(),
            rate: self.rate,
        })
    }

    /// Takes this worker's share of the rate, and averages its estimate of the rate with those of the others.
    pub fn share_with(&mut self, own: Load, others: Others, now: Instant) {
        self.advance(now);
        let demand = own.demand + others.demand;
        self.share = EQUAL_SHARE / (others.count + 1.0) + (1.0 - EQUAL_SHARE) * own.demand / demand;
        let rate = (own.demand * self.rate + others.demand * others.rate) / demand;
        self.rate = rate.min(self.configured_rate);
        (self.others, self.reported_backlog) = (others, own.backlog);
    }

    fn advance(&mut self, now: Instant) {
        let seconds = now.saturating_duration_since(self.updated_at).as_secs_f64();
        self.updated_at = self.updated_at.max(now);
        let calm = now.saturating_duration_since(self.limited_at).as_secs_f64();
        let growth = GROWTH * (calm * self.share).max(1.0);
        self.rate = (self.rate * (growth * seconds).exp()).min(self.configured_rate);
        let rate = self.own_rate();
        // Waiting calls make up for a timer that fires late.
        let saved = if self.waiting() > 0 { 1.0 } else { BURST };
        self.tokens = (self.tokens + rate * seconds).min((rate * saved).max(1.0));
        let delayed_rate = rate * DELAYED_SHARE;
        self.delayed_tokens = (self.delayed_tokens + delayed_rate * seconds).min(delayed_rate + CALLS_PER_PAYMENT);
    }

    fn own_rate(&self) -> f64 {
        self.rate * self.share
    }

    fn waiting(&self) -> usize {
        self.lanes.iter().map(VecDeque::len).sum()
    }

    /// The calls that the admitted and waiting work still needs.
    fn backlog(&self) -> f64 {
        let waiting: f64 = self.lanes.iter().flatten().map(|(purpose, _)| purpose.calls()).sum();
        waiting + f64::from(self.admitted) * CALLS_PER_PAYMENT
    }
}
