//! What was read, in Prometheus' text format. Pure. Label values are names of Kubernetes or constants, so none needs
//! escaping.

use super::cluster::{ContainerMetrics, Sizes, Usage};
use crate::pods::Pod;
use shop_drivers::statistics::Statistics;
use shop_plan::volume::claim_of;
use std::collections::BTreeMap;

/// Lines by metric.
#[derive(Default)]
pub struct Page(BTreeMap<String, String>);

impl Page {
    pub fn add_datastore(&mut self, pod: &Pod, statistics: &Statistics, sizes: &Sizes) {
        for sample in &statistics.samples {
            let label = sample.label.as_ref().map(|(name, value)| (*name, value.as_str()));
            self.add_known(pod, label, &sample.name, Some(sample.value));
        }
        let claim = claim_of(&pod.instance.pod);
        let size = sizes.get(&claim).copied();
        // A volume that is a folder of its node has all the room of that disk.
        let free = statistics.free_space.map(|free| free.min(size.unwrap_or(free)));
        for (name, value) in [("shop_volume_size_bytes", size), ("shop_volume_free_bytes", free)] {
            self.add_known(pod, Some(("persistentvolumeclaim", &claim)), name, value);
        }
    }

    pub fn add_containers(&mut self, pod: &Pod, usage: &Usage) {
        for (name, container) in &pod.containers {
            let used = usage.get(&pod.instance.pod);
            let used = used.and_then(|containers| containers.iter().find(|used| used.name == *name));
            let request = container.cpu_request_millicores.map(|request| request as f64 / 1e3);
            let limit = container.memory_limit_bytes.map(|limit| limit as f64);
            for (metric, value) in [
                ("shop_container_cpu_cores", used.and_then(ContainerMetrics::cpu_cores)),
                (
                    "shop_container_memory_bytes",
                    used.and_then(ContainerMetrics::memory_bytes),
                ),
                ("shop_container_cpu_request_cores", request),
                ("shop_container_memory_limit_bytes", limit),
                ("shop_container_restarts_total", container.restarts.map(f64::from)),
            ] {
                self.add_known(pod, Some(("container", name)), metric, value);
            }
        }
    }

    fn add_known(&mut self, pod: &Pod, label: Option<(&str, &str)>, name: &str, value: Option<f64>) {
        let Some(value) = value else { return };
        let of_pod = [
            ("component", pod.instance.component.as_str()),
            ("part", &pod.part),
            ("pod", &pod.instance.pod),
        ];
        self.add(name, of_pod.into_iter().chain(label), value);
    }

    pub fn add<'a>(&mut self, name: &str, labels: impl Iterator<Item = (&'a str, &'a str)>, value: f64) {
        let labels: Vec<String> = labels.map(|(label, value)| format!("{label}=\"{value}\"")).collect();
        let kind = if name.ends_with("_total") { "counter" } else { "gauge" };
        let lines = self
            .0
            .entry(name.to_owned())
            .or_insert_with(|| format!("# TYPE {name} {kind}\n"));
        *lines += &format!("{name}{{{}}} {value}\n", labels.join(","));
    }

    pub fn text(self) -> String {
        self.0.into_values().collect()
    }
}
