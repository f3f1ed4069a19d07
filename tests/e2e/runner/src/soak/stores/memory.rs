//! The working set of the demo shop's pods, as `kubectl top` has it.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};

use shop_dev::kube::Kube;
use shop_dev::shop::demo::{NAME, NAMESPACE};

/// By how many MiB a pod's memory goes up and down anyway.
const NOISE: u64 = 4;

/// MiB by pod.
pub type Memory = BTreeMap<String, u64>;

pub fn of(kube: &Kube, labels: &str) -> Result<Memory> {
    let labels = format!("app.kubernetes.io/instance={NAME},{labels}");
    let table = kube.run(&["-n", NAMESPACE, "top", "pods", "-l", &labels, "--no-headers"])?;
    let pod = |line: &str| {
        let mut words = line.split_whitespace();
        Some((
            words.next()?.to_owned(),
            words.nth(1)?.strip_suffix("Mi")?.parse().ok()?,
        ))
    };
    table
        .lines()
        .map(|line| pod(line).with_context(|| format!("kubectl top says `{line}`")))
        .collect()
}

/// Buffers may fill at first, so the last third of the samples is compared with the middle one, each by its lowest.
/// Returns the most that a pod grew.
pub fn levels_off(samples: &[Memory]) -> Result<u64> {
    let third = samples.len() / 3;
    let lowest = |of: &[Memory], pod: &str| of.iter().filter_map(|sample| sample.get(pod).copied()).min();
    let mut most = None;
    for pod in samples.first().into_iter().flat_map(Memory::keys) {
        let both = lowest(&samples[third..2 * third], pod).zip(lowest(&samples[2 * third..], pod));
        let (middle, last) = both.with_context(|| format!("the memory of {pod} is no longer known"))?;
        ensure!(
            last <= middle + NOISE,
            "{pod} keeps growing: from {middle} to {last} MiB"
        );
        most = most.max(Some(last.saturating_sub(middle)));
    }
    most.context("no memory was measured")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_buffer_and_a_peak_are_no_leak() {
        let judge = |sizes: [u64; 6]| levels_off(&sizes.map(|size| Memory::from([("a".into(), size)])));
        assert_eq!(judge([10, 20, 30, 30, 31, 50]).unwrap(), 1);
        assert_eq!(
            judge([10, 13, 16, 19, 22, 25]).unwrap_err().to_string(),
            "a keeps growing: from 16 to 22 MiB"
        );
        assert!(levels_off(&[]).is_err());
    }
}
