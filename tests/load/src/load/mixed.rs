//! The open loop: every journey begins at its time, whatever became of those before it.

use super::Run;
use super::journey::run_journey;
use super::report::Outcome;
use crate::arguments::Load;
use crate::schedule::arrivals;
use anyhow::bail;
use shop_workload::open_loop::{Finished, Spawner};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::Instant;

/// Journeys under way at a time; one that arrives beyond it waits, and its waiting counts.
const MOST_AT_A_TIME: usize = 5_000;
/// After the last arrival, for those still under way.
const FINISH_TIMEOUT: Duration = Duration::from_secs(120);

pub async fn run(run: &Arc<Run>, seed: u64, load: &Load) -> anyhow::Result<Outcome> {
    let arrivals = arrivals(seed, load.rate, load.lasting, run.customers.len());
    let (mut journeys, begun) = (0, Instant::now());
    let mut over = std::pin::pin!(input_ends(load.until_eof));
    let mut spawner = Spawner::new(MOST_AT_A_TIME);
    for arrival in arrivals {
        let run = run.clone();
        let journey = move |due: Instant| async move { run_journey(&run, arrival, due).await };
        tokio::select! {
            () = spawner.spawn_at(arrival.at, journey) => journeys += 1,
            () = &mut over => break,
        }
    }
    let Finished { results, aborted } = spawner.finish(FINISH_TIMEOUT).await;
    let mut broken = Vec::from_iter(results.into_iter().filter_map(failure));
    if aborted > 0 {
        // The intents of these journeys remain open in the log.
        broken.push(format!(
            "{aborted} journeys did not finish within {} s",
            FINISH_TIMEOUT.as_secs()
        ));
    }
    if broken.len() > journeys / 2 && journeys > 0 {
        bail!("most journeys failed: {}", broken[0]);
    }
    Ok(Outcome {
        holds: true,
        journeys,
        seconds: begun.elapsed().as_secs_f64(),
        notes: broken,
        hot: None,
    })
}

/// Whoever started the load ends it by closing its input.
async fn input_ends(asked: bool) {
    if !asked {
        return std::future::pending().await;
    }
    let (ended, end) = oneshot::channel();
    // Not a task: the program would wait for it to read on when time is over first.
    std::thread::spawn(move || {
        let _ = std::io::copy(&mut std::io::stdin(), &mut std::io::sink());
        let _ = ended.send(());
    });
    let _ = end.await;
}

fn failure(result: Result<anyhow::Result<()>, tokio::task::JoinError>) -> Option<String> {
    match result {
        Ok(Ok(())) => None,
        Ok(Err(error)) => Some(format!("{error:#}")),
        Err(error) => Some(error.to_string()),
    }
}
