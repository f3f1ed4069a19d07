//! Whether another service may be called now, and whether a call may be repeated, as Envoy decides that in the gateway.

use shop_contract::policy::CallPolicy;
use shop_kit_backoff::Backoff;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// Of one service. Clones share it.
#[derive(Clone, Default)]
pub struct CircuitBreaker(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    policy: CallPolicy,
    calls: u32,
    retries: u32,
    errors_in_a_row: u16,
    opened: Option<Instant>,
}

/// One that is under way.
pub struct Call<'a> {
    breaker: &'a CircuitBreaker,
    pub policy: CallPolicy,
    retries: u16,
}

impl CircuitBreaker {
    pub fn set(&self, policy: CallPolicy) {
        self.state().policy = policy;
    }

    pub fn begin(&self, now: Instant) -> Option<Call<'_>> {
        let mut state = self.state();
        let policy = state.policy;
        let is_over = |since: &mut Instant| now >= *since + Duration::from_millis(policy.open_ms.into());
        state
            .opened
            .take_if(|since| is_over(since) || policy.consecutive_errors.is_none());
        if state.opened.is_some() || state.calls >= policy.max_parallel_requests.into() {
            return None;
        }
        state.calls += 1;
        Some(Call {
            breaker: self,
            policy,
            retries: 0,
        })
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Call<'_> {
    /// The pause before another attempt, if there may be one.
    pub fn retry(&mut self) -> Option<Duration> {
        let (mut state, policy) = (self.breaker.state(), self.policy);
        let budget = (state.calls * u32::from(policy.budget_percent) / 100).max(policy.min_concurrent_retries.into());
        if self.retries >= policy.retries || self.retries == 0 && state.retries >= budget {
            return None;
        }
        state.retries += u32::from(self.retries == 0);
        self.retries += 1;
        let first = Duration::from_millis(policy.backoff_ms.into());
        Some(Backoff::new(first, first * 2).delay_after(self.retries.into()))
    }

    pub fn end(self, has_failed: bool, now: Instant) {
        let mut state = self.breaker.state();
        state.errors_in_a_row = if has_failed {
            state.errors_in_a_row.saturating_add(1)
        } else {
            0
        };
        if self
            .policy
            .consecutive_errors
            .is_some_and(|most| state.errors_in_a_row >= most)
        {
            (state.opened, state.errors_in_a_row) = (Some(now), 0);
        }
    }
}

impl Drop for Call<'_> {
    fn drop(&mut self) {
        let mut state = self.breaker.state();
        state.calls -= 1;
        state.retries -= u32::from(self.retries > 0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn calls_and_retries_stay_within_their_limits() {
        let (breaker, now) = (CircuitBreaker::default(), Instant::now());
        breaker.set(CallPolicy {
            retries: 2,
            budget_percent: 20,
            max_parallel_requests: 50,
            ..CallPolicy::default()
        });
        for _ in 0..2 {
            let mut calls = Vec::from_iter((0..60).filter_map(|_| breaker.begin(now)));
            assert_eq!(calls.len(), 50);
            assert_eq!(
                [(); 3].map(|()| calls.iter_mut().filter_map(Call::retry).count()),
                [10, 10, 0]
            );
        }
    }

    #[test]
    fn errors_in_a_row_open_it_for_a_while() {
        let (breaker, now) = (CircuitBreaker::default(), Instant::now());
        breaker.set(CallPolicy {
            consecutive_errors: Some(2),
            open_ms: 1000,
            ..CallPolicy::default()
        });
        for has_failed in [true, false, true, true] {
            breaker.begin(now).unwrap().end(has_failed, now);
        }
        assert!(breaker.begin(now + Duration::from_millis(999)).is_none());
        assert!(breaker.begin(now + Duration::from_secs(1)).is_some());
    }
}
