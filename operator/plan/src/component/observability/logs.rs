//! VictoriaLogs, into which the collector writes log lines and spans.

use super::Store;
use super::store::{DATA, Server, victoria};
use crate::shop::ValidatedShop;
use shop_contract::port::VICTORIA_LOGS;

pub fn server(shop: &ValidatedShop, store: &Store) -> Server {
    let days = shop.spec.observability.logs.retention_days.unwrap_or(7);
    let args = vec![
        format!("-storageDataPath={DATA}/logs"),
        format!("-retentionPeriod={days}d"),
        // Of the claim, not of the file system: some volumes are folders on the disk of their node.
        format!("-retention.maxDiskSpaceUsageBytes={}", store.volume.size.0 / 5 * 4),
        "-storage.minFreeDiskSpaceBytes=50MB".into(),
    ];
    Server {
        containers: vec![victoria(store, "victoria-logs", ("metrics", VICTORIA_LOGS), args)],
        ports: vec![("http", VICTORIA_LOGS)],
        ..Server::default()
    }
}
