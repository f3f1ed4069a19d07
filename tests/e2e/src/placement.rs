//! A test that replaces the pods of a Deployment can leave all of them on one node, because the scheduler still counts
//! their predecessors. The operator reports that and never moves them, so the fixture does what the report advises.

use crate::Shop;
use crate::status::condition;
use anyhow::{Context, Result, bail, ensure};
use shop_api::ShopDeployment;
use shop_api::condition::REDUNDANT;
use std::collections::BTreeSet;
use std::io::Write;
use tokio::process::Command;
use tokio::sync::Mutex;

/// Restarts each Deployment at most once, so that a rule that never spreads its pods still fails the test.
#[derive(Default)]
pub struct Spreader {
    restarted: Mutex<BTreeSet<String>>,
}

impl Spreader {
    /// Fails for as long as the status names a Deployment whose pods share a node.
    pub async fn check(&self, shop: &Shop, found: &ShopDeployment) -> Result<()> {
        let Some(crowded) = condition(found, REDUNDANT).filter(|it| it.reason == "PodsOnOneNode") else {
            return Ok(());
        };
        let advice = &crowded.message;
        let deployment = advice.split(' ').find(|word| word.starts_with("deployment/"));
        let deployment = deployment.with_context(|| format!("no Deployment is named: {advice}"))?;
        if self.restarted.lock().await.insert(deployment.to_owned()) {
            // The test harness would capture `eprintln`.
            let _ = writeln!(std::io::stderr(), "following the advice: {advice}");
            let arguments = ["-n", shop.namespace(), "rollout", "restart", deployment];
            let ended = Command::new("kubectl").args(arguments).output().await?;
            ensure!(ended.status.success(), "{}", String::from_utf8_lossy(&ended.stderr));
        }
        bail!("{advice}")
    }
}
