//! Attributes the machine's CPU time and the pods' memory to components.
//!
//! A component is `shop/NAME` for the shop's pods, `cluster/NAME` for the other pods and the daemons of Kubernetes,
//! `load-generator`, or `other` for the remainder, such as kernel threads. The components add up to the whole machine.

use super::cgroup::{CONTROL_PLANE, Cgroups, Memory};
use super::processes;
use crate::arguments::Bench;
use anyhow::{Result, ensure};
use std::collections::BTreeMap;
use std::path::Path;
use std::time::Instant;

pub const SHOP: &str = "shop/";
pub const CLUSTER: &str = "cluster/";

pub type ByComponent = BTreeMap<String, f64>;

pub struct Meter {
    cgroups: Cgroups,
    /// The component of each pod, by UID.
    components: BTreeMap<String, String>,
}

/// The CPU counters at one moment, in milliseconds.
pub struct Sample {
    at: Instant,
    machine: f64,
    /// By component, and then by cgroup or process.
    counters: BTreeMap<(String, String), f64>,
}

/// The CPU time between two samples.
pub struct Used {
    pub seconds: f64,
    pub millis: ByComponent,
}

impl Meter {
    pub fn new(bench: &Bench) -> Result<Self> {
        let mut components = BTreeMap::new();
        for (prefix, pods) in [(SHOP, &bench.pods), (CLUSTER, &bench.other_pods)] {
            let named = pods.iter().filter_map(|pod| pod.split_once('='));
            components.extend(named.map(|(name, uid)| (uid.to_owned(), format!("{prefix}{name}"))));
        }
        let this = Self {
            cgroups: Cgroups::at(Path::new("/sys/fs/cgroup")),
            components,
        };
        ensure!(
            bench.pods.is_empty() || this.sample().millis_of(|name| name.starts_with(SHOP)) > 0.0,
            "/sys/fs/cgroup has no CPU accounting for the pods in --pods: run the benchmark on the embedded cluster"
        );
        Ok(this)
    }

    pub fn sample(&self) -> Sample {
        let mut counters = BTreeMap::new();
        let mut add = |component: &str, source: &str, millis: Option<f64>| {
            counters.extend(millis.map(|millis| ((component.to_owned(), source.to_owned()), millis)));
        };
        for (component, group) in self.pods() {
            add(&component, &group, self.cgroups.cpu_millis(&group));
        }
        for machine in self.cgroups.machines() {
            let name = if machine == CONTROL_PLANE {
                "control-plane"
            } else {
                "node-daemons"
            };
            let (component, group) = (format!("{CLUSTER}{name}"), format!("{machine}/host"));
            match self.cgroups.cpu_millis(&group) {
                Some(millis) => add(&component, &group, Some(millis)),
                // If cgroup v1 has `cpuacct` in a hierarchy of its own, the daemons have no group in it.
                None => {
                    for process in self.cgroups.processes(&group) {
                        add(&component, &process, processes::cpu_millis(&process));
                    }
                }
            }
        }
        add("load-generator", "self", processes::cpu_millis("self"));
        Sample {
            at: Instant::now(),
            machine: processes::machine_millis(),
            counters,
        }
    }

    pub fn since(&self, before: &Sample) -> Used {
        self.sample().since(before)
    }

    /// One figure of the pods' memory.
    pub fn memory(&self, figure: impl Fn(&Memory) -> f64) -> ByComponent {
        let mut sums = ByComponent::new();
        for (component, group) in self.pods() {
            *sums.entry(component).or_default() += self.cgroups.memory(&group).as_ref().map_or(0.0, &figure);
        }
        sums
    }

    /// The component and the group of every pod. A pod that was created after the benchmark began has no name.
    fn pods(&self) -> Vec<(String, String)> {
        let named = |(uid, group): (String, String)| {
            let component = self.components.get(&uid).cloned();
            (component.unwrap_or_else(|| format!("{CLUSTER}unnamed-pods")), group)
        };
        self.cgroups.pods().into_iter().map(named).collect()
    }
}

impl Sample {
    /// The CPU time that the selected components have used since they started.
    pub fn millis_of(&self, is_selected: impl Fn(&str) -> bool) -> f64 {
        let selected = self
            .counters
            .iter()
            .filter(|((component, _), _)| is_selected(component));
        selected.map(|(_, millis)| millis).sum()
    }

    /// The time of a pod or a daemon that has disappeared meanwhile counts as `other`.
    fn since(&self, before: &Self) -> Used {
        let mut millis = ByComponent::new();
        for (key, now) in &self.counters {
            let earlier = before.counters.get(key).copied().unwrap_or_default();
            *millis.entry(key.0.clone()).or_default() += (now - earlier).max(0.0);
        }
        let attributed: f64 = millis.values().sum();
        millis.insert("other".to_owned(), self.machine - before.machine - attributed);
        Used {
            seconds: (self.at - before.at).as_secs_f64(),
            millis,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn the_components_add_up_to_the_machine_while_pods_come_and_go() {
        let sample = |at: Instant, machine: f64, pods: [(&str, f64); 2]| Sample {
            at,
            machine,
            counters: BTreeMap::from(pods.map(|(pod, millis)| (("shop/order".to_owned(), pod.to_owned()), millis))),
        };
        let now = Instant::now();
        let before = sample(now, 1_000.0, [("stays", 100.0), ("goes", 800.0)]);
        let after = sample(
            now + Duration::from_secs(2),
            1_100.0,
            [("stays", 130.0), ("comes", 20.0)],
        );
        let used = after.since(&before);
        assert_eq!(
            (used.seconds, used.millis["shop/order"], used.millis["other"]),
            (2.0, 50.0, 50.0)
        );
    }
}
