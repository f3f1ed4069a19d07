//! Runs imports: reads the uploaded file, writes its products and deletes what was staged. Every step records its progress in
//! its own transaction, so another worker can take over at any moment.

mod product;
mod read;

pub use read::read_file;

use crate::content::Content;
use crate::job::when_due::run_when_due;
use crate::store::import::{self, queue};
use axum::http::StatusCode;
use shop_contract::api::import::ImportState;
use shop_kit_http::ApiError;
use shop_kit_postgres::Pool;
use shop_kit_wake::Intervals;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// While an import is unfinished, every worker checks this often whether it has to take over.
const TAKEOVER_INTERVAL: Duration = Duration::from_secs(2);
const INTERVALS: Intervals = Intervals {
    poll: TAKEOVER_INTERVAL,
    sweep: Duration::from_secs(60),
};

/// Returns after `stop`.
pub async fn work(pool: &Pool, content: &Content, stop: &CancellationToken) {
    let work = || async { Ok(run(pool, content, stop).await?.then_some(TAKEOVER_INTERVAL)) };
    run_when_due(import::JOB, INTERVALS, stop, work).await;
}

/// Works until nothing is left for this worker. Returns whether an import is still unfinished.
pub async fn run(pool: &Pool, content: &Content, stop: &CancellationToken) -> Result<bool, String> {
    let mut is_first = true;
    while let Some(turn) = queue::turn(pool).await.map_err(|error| error.to_string())? {
        if std::mem::take(&mut is_first) {
            queue::abandon_stalled(pool).await.map_err(|error| error.to_string())?;
        }
        if stop.is_cancelled()
            || !advance(pool, content, &turn, stop)
                .await
                .map_err(|error| error.detail)?
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns false if another worker is busy with the import.
async fn advance(
    pool: &Pool,
    content: &Content,
    turn: &queue::Turn,
    stop: &CancellationToken,
) -> Result<bool, ApiError> {
    match turn.state {
        ImportState::Uploading => Ok(false),
        ImportState::Reading => {
            let Some(rows_read) = queue::claim_reading(pool, turn.id).await? else {
                return Ok(false);
            };
            match read_file(pool, turn.id, &turn.options, rows_read, stop).await {
                Err(error) if error.status.is_server_error() && error.status != StatusCode::INTERNAL_SERVER_ERROR => {
                    Err(error)
                }
                _ => Ok(true),
            }
        }
        ImportState::Importing => {
            let mut has_written = false;
            while !stop.is_cancelled() && product::import_next(pool, content, turn).await? {
                has_written = true;
            }
            Ok(has_written)
        }
        ImportState::Completed | ImportState::Cancelled | ImportState::Failed => {
            queue::clean_up(pool, turn.id).await?;
            Ok(true)
        }
    }
}
