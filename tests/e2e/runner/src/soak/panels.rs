//! `./shop soak --what panels`: every metric that a panel names moves, under load or under the fault that it is there for.

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};

use super::Round;
use super::customers::under_load;
use crate::fault::Injected;
use shop_dev::dashboards;
use shop_dev::screen::human;
use shop_dev::verbs::dashboards::Target;
use shop_dev::wait;

const LOAD: &[&str] = &["--for", "1h", "--until-eof", "--rate", "10", "--users", "20"];
/// Reconciliation repairs an order that has been stuck for four minutes.
const LIMIT: Duration = Duration::from_secs(330);
/// Until counters were scraped once: what they have counted before has not moved.
const FIRST_SCRAPE: Duration = Duration::from_secs(40);

/// A fault with its arguments, and the metrics that it has to move. Those of a group last at the same time. All other
/// metrics move under load, or while the shop recovers.
const GROUPS: &[&[(&str, &str)]] = &[
    &[
        ("order-refunded", "shop_refunds_minor_total shop_webhooks_total"),
        ("transactions-deadlocked", "pg_stat_database_deadlocks_total"),
        ("parameter-needs-restart", "patroni_pending_restart"),
        ("child-edited", "shop_drift_total"),
        ("container-killed", "shop_container_restarts_total"),
        ("message-unreadable", "shop_queue_dead_letters_total"),
        (
            "redis-short-of-memory",
            "redis_evicted_keys_total redis_is_primary redis_master_link_up",
        ),
        (
            "service-hangs-in-a-rush",
            "envoy_cluster_upstream_rq_ envoy_cluster_upstream_cx_connect_ envoy_cluster_outlier_",
        ),
        ("primary-deleted", "patroni_primary patroni_sync_standby"),
        ("leader-deleted", "shop_operator_leader"),
    ],
    &[
        (
            "inventory-worker-loses-broker",
            "shop_reconciliation_violations shop_reconciliation_repairs_total rabbitmq_queue_messages_ready",
        ),
        ("user-worker-loses-databases", "shop_queue_retries_total"),
        ("recommendation-worker-loses-broker", ""),
        ("queue-full", "shop_outbox_refused_total"),
        ("webhook-hangs", "shop_operator_queue_"),
        ("stock-locked", "pg_locks_waiting shop:journey_slow"),
    ],
    &[
        (
            "pooler-paused",
            "pgbouncer_pools_ shop_ready_ shop_synthetic_order_failure",
        ),
        ("broker-short-of-memory", "rabbitmq_alarms_memory_"),
        ("broker-volume-filled", "rabbitmq_alarms_free_disk_"),
        ("part-frozen payments-0-pooler", "pgbouncer_up"),
        ("part-frozen redis", "redis_up"),
        ("primary-stopped-in-maintenance", "patroni_"),
        ("standby-loses-primary", "shop_replication_"),
    ],
    &[(
        "gateway-refuses",
        "envoy_http_jwt_ envoy_http_rbac_ envoy_http_local_ envoy_http_ext_ envoy_cluster_upstream_cx_none_",
    )],
];

pub(super) fn round(round: &Round<'_>) -> Result<String> {
    round.wait_until_settled()?;
    screen_line!();
    // The first time it installs the viewer, for which no fault should last.
    dashboards::unmoved(round.place, &Target::demo(), FIRST_SCRAPE)?;
    let begun = Instant::now();
    let unmoved = || dashboards::unmoved(round.place, &Target::demo(), begun.elapsed());
    under_load(round, LOAD, |_| {
        std::thread::sleep(FIRST_SCRAPE);
        for group in GROUPS {
            let faults = group.iter().map(|(fault, _)| inject(round, fault));
            let faults = faults.collect::<Result<Vec<_>>>()?;
            let wanted = Vec::from_iter(group.iter().flat_map(|(_, metrics)| metrics.split_whitespace()));
            let mut still = Vec::new();
            let moved = wait::until_ok("the metrics move", LIMIT, Duration::from_secs(10), || {
                still = unmoved()?;
                still.retain(|metric| wanted.iter().any(|start| metric.starts_with(start)));
                ensure!(still.is_empty(), "not {}", still.join(", "));
                Ok(())
            });
            faults.into_iter().rev().try_for_each(Injected::undo)?;
            round.wait_until_settled()?;
            // What is still missing in the end fails the round.
            let told = moved.map_or_else(|_| format!("not yet: {}", still.join(", ")), |()| wanted.join(" "));
            screen_line!(" {:>7}  {told}", human(begun.elapsed()));
        }
        Ok(vec!["the faults of panels".into()])
    })?;
    dashboards::all_moved(round.place, &Target::demo(), begun.elapsed()).map(|((), told)| told)
}

fn inject(round: &Round<'_>, fault: &str) -> Result<Injected> {
    let words = Vec::from_iter(fault.split(' '));
    round.note(fault)?;
    Injected::new(round.place, words[0], &words[1..], &round.log)
}
