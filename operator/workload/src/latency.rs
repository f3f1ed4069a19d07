//! Percentiles of latencies.

use std::time::Duration;

/// Returns the percentile for each of `ranks`, which range from 0 to 100. A rank between two samples selects the
/// shorter sample. Without samples, every percentile is zero.
pub fn percentiles<const N: usize>(samples: impl IntoIterator<Item = Duration>, ranks: [usize; N]) -> [Duration; N] {
    let mut sorted = Vec::from_iter(samples);
    sorted.sort_unstable();
    let last = sorted.len().saturating_sub(1);
    ranks.map(|rank| sorted.get(last * rank / 100).copied().unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ranks_are_rounded_down() {
        let samples = (1..=10).rev().map(Duration::from_millis);
        let expected = [1, 5, 9, 10].map(Duration::from_millis);
        assert_eq!(percentiles(samples, [0, 50, 99, 100]), expected);
    }

    #[test]
    fn percentiles_without_samples_are_zero() {
        assert_eq!(percentiles(Vec::new(), [50, 100]), [Duration::ZERO; 2]);
    }
}
