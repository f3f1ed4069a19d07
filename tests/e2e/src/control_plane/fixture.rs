//! Runs a test in its own namespace of the shared control plane. Tests run concurrently, except for those that kill
//! the operator. If a test fails, the shop's status and the end of the logs are printed.

use std::time::{Duration, Instant};

use anyhow::Result;
use serde_json::{Value, json};
use tokio::sync::Mutex;

use super::process::log_tail;
use super::{ControlPlane, Operator, servers};
use crate::fixture::{Outcome, caught, finish};
use crate::waiting::within;
use crate::{Cluster, SOON, Shop};

const TEST_TIMEOUT: Duration = Duration::from_secs(10 * 60);

/// Passes a tiny shop in the new namespace `e2e-<name>`, with `change` merged into its spec. The test creates the shop.
pub async fn with_tiny_shop<F: Future<Output = ()>>(name: &str, change: Value, test: impl FnOnce(Shop) -> F) {
    let control_plane = ControlPlane::shared().await;
    let _lock = control_plane.operator.read().await;
    let begun = Instant::now();
    let shop = prepare(control_plane, name, change).await;
    let tested = run(control_plane, &shop, Box::pin(test(shop.clone()))).await;
    finish(begun, tested, caught(clean_up(&shop)).await);
}

/// Passes only the cluster and the new namespace `e2e-<name>`.
pub async fn with_namespace<F: Future<Output = ()>>(name: &str, test: impl FnOnce(Cluster, String) -> F) {
    with_tiny_shop(name, json!({}), |shop| {
        test(shop.cluster.clone(), shop.namespace().to_owned())
    })
    .await;
}

/// Works like [`with_tiny_shop`], but also passes the operator, and no other test runs at the same time. If the test
/// leaves the operator stopped, it is started again.
pub async fn with_exclusive_operator(name: &str, change: Value, test: impl AsyncFnOnce(Shop, &mut Operator)) {
    let control_plane = ControlPlane::shared().await;
    let mut lock = control_plane.operator.write().await;
    let begun = Instant::now();
    let shop = prepare(control_plane, name, change).await;
    let operator: &mut Operator = &mut lock;
    let tested = run(control_plane, &shop, Box::pin(test(shop.clone(), operator))).await;
    let restore = async {
        lock.start().await.expect("the operator starts again");
        clean_up(&shop).await;
    };
    finish(begun, tested, caught(restore).await);
}

/// Starts a separate control plane with a scheduler, because nodes would affect the tests on the shared one. Only one
/// such test runs at a time.
pub async fn with_scheduler(test: impl AsyncFnOnce(Cluster, &mut Operator) -> Result<()>) -> Result<()> {
    static TURN: Mutex<()> = Mutex::const_new(());
    let _turn = TURN.lock().await;
    let begun = Instant::now();
    let mut control_plane = Box::pin(ControlPlane::start(&["persistentvolume-binder-controller"])).await?;
    let _scheduler = servers::start_scheduler(&control_plane.folder)?;
    let cluster = control_plane.connect().await?;
    let tested = Box::pin(test(cluster, control_plane.operator.get_mut())).await;
    if tested.is_err() {
        control_plane.print_logs();
        let log = control_plane.folder.log(servers::SCHEDULER);
        println!("{}", log_tail(servers::SCHEDULER, &log));
    }
    finish(begun, Ok(()), Ok(()));
    tested
}

async fn prepare(control_plane: &ControlPlane, name: &str, change: Value) -> Shop {
    let cluster = control_plane.connect().await.expect("the kubeconfig is valid");
    let namespace = format!("e2e-{name}");
    cluster.create_namespace(&namespace).await;
    Shop::tiny(&cluster, &namespace, change)
}

async fn run(control_plane: &ControlPlane, shop: &Shop, test: impl Future<Output = ()>) -> Outcome {
    let tested = caught(within(TEST_TIMEOUT, test)).await;
    if tested.is_err() {
        control_plane.print_logs();
        let _ = tokio::time::timeout(SOON, shop.print_state()).await;
    }
    tested
}

async fn clean_up(shop: &Shop) {
    within(SOON, shop.cluster.begin_to_delete_namespace(shop.namespace())).await;
}
