//! Takes a node out of service while a test acts. The node returns even if the test fails.

use std::panic::{AssertUnwindSafe, resume_unwind};
use std::path::Path;

use futures::FutureExt;
use tokio::process::Command;

/// Drains the node with kubectl, which respects disruption budgets.
pub async fn while_drained(node: &str, act: impl Future<Output = ()>) {
    let drained = async {
        let flags = ["--ignore-daemonsets", "--delete-emptydir-data", "--timeout=300s"];
        run(Command::new("kubectl").args(["drain", node]).args(flags)).await;
        act.await;
    };
    then_always(drained, run(Command::new("kubectl").args(["uncordon", node]))).await;
}

/// Kills all processes of the node at once, as a power failure would. Requires the embedded cluster.
pub async fn while_lost(node: &str, act: impl Future<Output = ()>) {
    let checkout = std::env::var_os("SHOP_CHECKOUT").unwrap_or(concat!(env!("CARGO_MANIFEST_DIR"), "/../..").into());
    let shop = Path::new(&checkout).join("shop");
    run(Command::new(&shop).args(["node", "kill", node])).await;
    then_always(act, run(Command::new(&shop).args(["node", "start", node]))).await;
}

async fn then_always(act: impl Future<Output = ()>, undo: impl Future<Output = ()>) {
    let acted = AssertUnwindSafe(act).catch_unwind().await;
    undo.await;
    acted.unwrap_or_else(|panic| resume_unwind(panic));
}

async fn run(command: &mut Command) {
    let ended = command.output().await.expect("the program is installed");
    let complaint = String::from_utf8_lossy(&ended.stderr);
    assert!(ended.status.success(), "{:?} failed: {complaint}", command.as_std());
}
