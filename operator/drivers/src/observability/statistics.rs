//! The free space of the stores. Everything else is scraped from them directly.

use crate::statistics::{Instance, Statistics};
use shop_contract::{port, probe};

const FREE_SPACE: [(u16, &str); 2] = [
    (port::VICTORIA_METRICS, "vm_free_disk_space_bytes"),
    (port::VICTORIA_LOGS, "vl_free_disk_space_bytes"),
];

pub async fn read(instance: &Instance) -> Statistics {
    match FREE_SPACE.into_iter().find(|(port, _)| instance.has_port(*port)) {
        Some((port, metric)) => Statistics::read_free_space(instance, port, probe::METRICS, metric).await,
        None if instance.has_port(port::ALERTMANAGER) => Statistics::read_beside_server(instance).await,
        None => Statistics::default(),
    }
}
