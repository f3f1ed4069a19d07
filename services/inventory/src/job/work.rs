//! The worker: the relay of its events, the consumer of the saga's events, and the sweeps, until told to stop.

use crate::job::saga::Saga;
use crate::job::sweep::{expire_due, purge};
use crate::store::{TABLES, movement};
use prometheus::IntGauge;
use shop_contract::event::INVENTORY_WORK;
use shop_kit_events::{Broker, Consumer, EventMetrics, relay_one};
use shop_kit_postgres::Pool;
use shop_kit_process::run_periodically;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

const EXPIRY_INTERVAL: Duration = Duration::from_secs(5);
const SWEEP_INTERVAL: Duration = Duration::from_secs(60);

pub async fn work(pool: Pool, broker: Broker, metrics: EventMetrics, due: IntGauge, stop: CancellationToken) {
    let saga = Saga { pool: pool.clone() };
    let consumer = Consumer::new(INVENTORY_WORK, broker.clone(), saga, stop.clone());
    let partitions = || movement::create_partitions(&pool);
    // After an upgrade there is much to add.
    let balances = || async {
        stop.run_until_cancelled(movement::advance_balances(&pool))
            .await
            .unwrap_or(Ok(()))
    };
    tokio::join!(
        relay_one(pool.clone(), TABLES, broker, metrics.clone(), stop.clone()),
        consumer.metrics(metrics).run(),
        run_periodically("expiry of reservations", EXPIRY_INTERVAL, &stop, || expire_due(
            &pool, &due
        )),
        run_periodically("purge", SWEEP_INTERVAL, &stop, || purge(&pool)),
        run_periodically("partitions", SWEEP_INTERVAL, &stop, partitions),
        run_periodically("balances", SWEEP_INTERVAL, &stop, balances),
    );
}
