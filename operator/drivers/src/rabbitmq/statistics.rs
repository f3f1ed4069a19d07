//! The free space of a node. Everything else is scraped from the node itself.

use crate::statistics::{Instance, Statistics};
use shop_contract::port::RABBITMQ_METRICS;

/// A few lines: the whole page costs a node much more.
const PATH: &str = "/metrics/detailed?family=node_coarse_metrics";
const FREE_SPACE: &str = "rabbitmq_detailed_disk_space_available_bytes";

pub async fn read(instance: &Instance) -> Statistics {
    if !instance.has_port(RABBITMQ_METRICS) {
        return Statistics::default();
    }
    Statistics::read_free_space(instance, RABBITMQ_METRICS, PATH, FREE_SPACE).await
}
