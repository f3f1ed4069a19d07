//! The worker: the relays of its events, the consumer of its queue, the expiry of reservations, the housekeeping, and what a
//! shop with the database `inventory` needs in addition, until told to stop.

use crate::databases::Databases;
use crate::job::availability::report_availability;
use crate::job::comparison::compare_availability;
use crate::job::events::InventoryHandler;
use crate::job::expire_ledger;
use crate::job::housekeeping::keep_house_until_stopped;
use crate::job::sweep::expire_until_stopped;
use crate::job::transfer::Transfer;
use crate::store::TABLES;
use prometheus::IntGauge;
use shop_contract::event::INVENTORY_WORK;
use shop_kit_events::{Broker, Consumer, EventMetrics, relay_all_shards, relay_one};
use std::num::NonZeroU16;
use tokio_util::sync::CancellationToken;

pub struct Worker {
    pub databases: Databases,
    /// Only in a shop that has the database `inventory`.
    pub transfer: Option<Transfer>,
    pub broker: Broker,
    pub ledger_months: Option<NonZeroU16>,
    pub metrics: EventMetrics,
    pub overdue: IntGauge,
}

impl Worker {
    pub async fn run(self, stop: CancellationToken) {
        let (databases, broker, metrics) = (&self.databases, &self.broker, &self.metrics);
        let handler = InventoryHandler {
            databases: databases.clone(),
            ledger_months: self.ledger_months,
        };
        let consumer = Consumer::new(INVENTORY_WORK, broker.clone(), handler, stop.clone());
        let relay_shards = async {
            if let Some(shards) = stop.run_until_cancelled(databases.wait_for_shards()).await {
                relay_all_shards(shards.clone(), TABLES, broker.clone(), metrics.clone(), stop.clone()).await;
            }
        };
        let transfer = async {
            if let Some(transfer) = &self.transfer {
                transfer.run(&stop).await;
            }
        };
        tokio::join!(
            // The catalogue's outbox is published in either layout, because a restore or a lost queue replays it.
            relay_one(
                databases.catalog.clone(),
                TABLES,
                broker.clone(),
                metrics.clone(),
                stop.clone()
            ),
            Box::pin(relay_shards),
            Box::pin(transfer),
            Box::pin(stop.run_until_cancelled(report_availability(databases))),
            Box::pin(stop.run_until_cancelled(compare_availability(databases))),
            consumer.metrics(metrics.clone()).run(),
            expire_until_stopped(databases, &self.overdue, &stop),
            keep_house_until_stopped(databases, &stop),
            Box::pin(expire_ledger::work(databases, self.ledger_months, &stop)),
        );
    }
}
