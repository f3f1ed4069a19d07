//! Arrival schedules, which give the time of each request as an offset from the start of a run. They read no clock.

use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use std::time::Duration;

/// Returns `rate` evenly spaced arrivals per second, starting at zero. The total number is rounded down.
pub fn even(rate: f64, lasting: Duration) -> impl Iterator<Item = Duration> {
    let total = (rate * lasting.as_secs_f64()) as u64;
    (0..total).map(move |number| Duration::from_secs_f64(number as f64 / rate))
}

/// Returns the arrivals of a Poisson process with a mean of `rate` per second, or of one per second if `rate` is zero.
///
/// `arrival` builds each item from its time. It receives the generator that also draws the times, so that one seed
/// determines both the times and the caller's random choices.
pub fn poisson<T>(
    seed: u64,
    rate: u32,
    lasting: Duration,
    mut arrival: impl FnMut(Duration, &mut StdRng) -> T,
) -> Vec<T> {
    let mut random = StdRng::seed_from_u64(seed);
    let (mut at, mut arrivals) = (0.0_f64, Vec::new());
    loop {
        // The time between two events of a Poisson process is exponentially distributed.
        let uniform: f64 = random.random();
        at += -(1.0 - uniform).ln() / f64::from(rate.max(1));
        if at >= lasting.as_secs_f64() {
            return arrivals;
        }
        arrivals.push(arrival(Duration::from_secs_f64(at), &mut random));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn even_arrivals_start_at_zero_and_end_before_the_duration() {
        let arrivals = Vec::from_iter(even(4.0, Duration::from_secs(1)));
        assert_eq!(arrivals, [0, 250, 500, 750].map(Duration::from_millis));
        assert_eq!(even(2.5, Duration::from_secs(3)).count(), 7);
        assert_eq!(even(0.0, Duration::from_secs(3)).count(), 0);
    }

    #[test]
    fn poisson_arrivals_depend_on_the_seed_and_have_the_mean_rate() {
        let lasting = Duration::from_secs(60);
        let times = |seed: u64| poisson(seed, 50, lasting, |at, _| at);
        let first = times(7);
        assert_eq!(first, times(7));
        assert_ne!(first, times(8));
        assert!((2_700..3_300).contains(&first.len()), "{}", first.len());
        assert!(first.is_sorted());
        assert!(first.iter().all(|at| *at < lasting));
    }
}
