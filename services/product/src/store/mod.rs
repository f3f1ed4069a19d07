//! SQL of this service, one file per noun.

pub mod category;
pub mod content;
pub mod document;
pub mod history;
pub mod import;
pub mod offer;
pub mod picture;
pub mod pricing;
pub mod product;
pub mod search;
pub mod search_build;

use sqlx::Row;
use sqlx::postgres::PgRow;
use std::time::Duration;

/// Reads the column `next_due`, which holds the seconds until something is due, or null. What is overdue gives zero.
fn next_due(row: &PgRow) -> sqlx::Result<Option<Duration>> {
    let seconds: Option<f64> = row.try_get("next_due")?;
    Ok(seconds.map(|seconds| Duration::try_from_secs_f64(seconds).unwrap_or_default()))
}
