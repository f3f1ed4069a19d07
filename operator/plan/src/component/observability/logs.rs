//! VictoriaLogs, into which the collector writes log lines and spans.

use super::Store;
use super::store::{DATA, Server, victoria};
use crate::shop::ValidatedShop;
use shop_contract::port::VICTORIA_LOGS;

/// It drops whole days, and never the last two.
const KEPT_SECONDS: u64 = 2 * 86_400;
/// Records as JSON, to what they take on its disk.
const COMPRESSION_RATIO: u64 = 10;

/// Bytes of its volume that it may fill.
fn capacity(store: &Store) -> u64 {
    store.volume.size.0 / 5 * 4
}

/// At which it is full before it may drop anything.
pub fn bytes_per_second(store: &Store) -> u64 {
    capacity(store) / KEPT_SECONDS * COMPRESSION_RATIO
}

pub fn server(shop: &ValidatedShop, store: &Store) -> Server {
    let days = shop.spec.observability.logs.retention_days.unwrap_or(7);
    let args = vec![
        format!("-storageDataPath={DATA}/logs"),
        format!("-retentionPeriod={days}d"),
        // Of the claim, not of the file system: some volumes are folders on the disk of their node.
        format!("-retention.maxDiskSpaceUsageBytes={}", capacity(store)),
        "-storage.minFreeDiskSpaceBytes=50MB".into(),
    ];
    Server {
        containers: vec![victoria(store, "victoria-logs", ("metrics", VICTORIA_LOGS), args)],
        ports: vec![("http", VICTORIA_LOGS)],
        ..Server::default()
    }
}
