//! What the operator is told: problems that a person has to mend, and the error budgets. Checks run in the background
//! and report to the [`Board`], from which `/status` is answered.

mod board;
mod budget;
mod notifications;
mod scrapes;
#[cfg(test)]
mod tests;

pub use board::{Board, Grace};

use crate::Context;
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::sleep;

/// Between two checks.
const INTERVAL: Duration = Duration::from_secs(10);

pub fn start(context: &Arc<Context>, tasks: &mut JoinSet<()>) {
    tasks.spawn(watch_files(context.clone()));
    if let Some(url) = &context.config.prometheus_url {
        tasks.spawn(budget::watch(context.clone(), url.clone()));
    }
    if let Some(url) = &context.config.alertmanager_url {
        tasks.spawn(notifications::watch(context.clone(), url.clone()));
    }
    if context.config.expects_scrapes {
        tasks.spawn(scrapes::watch(context.clone()));
    }
}

async fn watch_files(context: Arc<Context>) {
    loop {
        for file in &context.config.required_files {
            let is_there = std::fs::metadata(&file.path).is_ok_and(|found| found.len() > 0);
            let problem = (!is_there).then(|| file.problem.clone());
            context.board.report(&file.path, Grace::NONE, problem);
        }
        sleep(INTERVAL).await;
    }
}
