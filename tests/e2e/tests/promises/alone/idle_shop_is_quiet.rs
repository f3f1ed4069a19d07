//! An idle shop costs the API nothing, and an upgrade of the operator does not touch a running shop.

use anyhow::ensure;
use shop_e2e::fixture::alone;
use shop_e2e::operator::Operator;
use shop_e2e::writes::{Objects, growth, write_requests};
use shop_e2e::{SOON, Shop, eventually, seed, throughout};
use std::cell::Cell;
use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;

/// A write stays visible. Listing everything all the time would saturate a slow machine, and the status would tell of that.
const BETWEEN_LOOKS: Duration = Duration::from_secs(5);

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn an_idle_shop_is_not_written_to_nor_touched_by_an_upgrade() {
    // 300 s is the whole promise; the short form still sees the synthetic order of every minute.
    let seconds = seed::number("SHOP_E2E_IDLE_SECONDS").unwrap_or(70);
    alone()
        .minutes(8 + seconds.div_ceil(60))
        .with_demo_shop(|demo| async move {
            calms_down(&demo).await;
            let pods = starts(&demo).await;
            let (objects, requests) = (
                Mutex::new(Objects::of(&demo).await.expect("objects")),
                write_requests(&demo.cluster).await.expect("counters"),
            );
            let excused = stays_unwritten(&demo, &objects, Duration::from_secs(seconds)).await;
            let after = write_requests(&demo.cluster).await.expect("counters");
            // A budget may have come since the last look.
            let excused = excused + stays_unwritten(&demo, &objects, Duration::from_secs(1)).await;
            let mut more = growth(&requests, &after);
            let is_status = |line: &str| line.contains("\"shopdeployments\"") && line.contains("\"status\"");
            more.retain(|line| !(is_status(line) && (1..=excused).any(|count| line.ends_with(&format!("+{count}")))));
            assert!(
                more.is_empty(),
                "write requests in {seconds} idle seconds, even if they changed nothing: {more:#?}"
            );

            // Another process leads then, as after any restart of the operator.
            Operator::of(&demo.cluster).await.upgrade().await;
            stays_unwritten(&demo, &objects, Duration::from_secs(30)).await;
            assert_eq!(pods, starts(&demo).await, "pods were restarted");
        })
        .await;
}

/// Waits until ten seconds passed without a write: what a test before this one caused is over.
async fn calms_down(shop: &Shop) {
    shop.until_degradations(&[]).await;
    let last = Mutex::new((Objects::of(shop).await.expect("objects"), std::time::Instant::now()));
    eventually(SOON, "ten seconds without a write", || async {
        tokio::time::sleep(BETWEEN_LOOKS / 2).await;
        let now = Objects::of(shop).await?;
        let mut last = last.lock().expect("no panic while held");
        let changes = last.0.changes_until(&now);
        if !changes.is_empty() {
            *last = (now, std::time::Instant::now());
        }
        ensure!(
            last.1.elapsed() > Duration::from_secs(10),
            "last change {} s ago: {changes:?}",
            last.1.elapsed().as_secs()
        );
        anyhow::Ok(())
    })
    .await;
}

/// Returns how often the status told of a new error budget.
async fn stays_unwritten(shop: &Shop, before: &Mutex<Objects>, duration: Duration) -> u32 {
    let excused = Cell::new(0);
    throughout(duration, "no object of the shop is written", || async {
        tokio::time::sleep(BETWEEN_LOOKS.min(duration)).await;
        let now = Objects::of(shop).await?;
        let mut before = before.lock().expect("no panic while held");
        excused.set(excused.get() + u32::from(before.excuse_budgets(&now)));
        let changes = before.changes_until(&now);
        ensure!(changes.is_empty(), "{}", changes.join("\n  "));
        anyhow::Ok(())
    })
    .await;
    excused.get()
}

/// Pod → its identity and how often its containers started.
async fn starts(shop: &Shop) -> BTreeMap<String, String> {
    let pods = shop.pods("").await.expect("pods");
    let line = |pod: &k8s_openapi::api::core::v1::Pod| {
        let containers = pod
            .status
            .as_ref()
            .and_then(|status| status.container_statuses.clone())
            .unwrap_or_default();
        let restarts: i32 = containers.iter().map(|container| container.restart_count).sum();
        let name = pod.metadata.name.clone().unwrap_or_default();
        (
            name,
            format!(
                "{} restarted {restarts} times",
                pod.metadata.uid.clone().unwrap_or_default()
            ),
        )
    };
    pods.iter().map(line).collect()
}
