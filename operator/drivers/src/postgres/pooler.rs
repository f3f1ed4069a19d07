//! The statistics of PgBouncer, from its console, which takes only simple queries and uses no connection to a server.

use crate::statistics::{Sample, Statistics};
use sqlx::postgres::PgRow;
use sqlx::{PgConnection, Row};

/// The console's name as a database.
pub const CONSOLE: &str = "pgbouncer";
const MICROSECONDS: f64 = 1e6;

pub async fn read_statistics(console: &mut PgConnection) -> sqlx::Result<Statistics> {
    let pools = show(console, "SHOW POOLS").await?;
    let totals = show(console, "SHOW STATS").await?;
    let seconds = |rows, column| Some(sum(rows, column)? / MICROSECONDS);
    // There is one pool at most.
    let longest_wait = sum(&pools, "maxwait").zip(seconds(&pools, "maxwait_us"));
    let longest_wait = longest_wait.map(|(whole, fraction)| whole + fraction);
    let values = [
        ("pgbouncer_pools_client_active_connections", sum(&pools, "cl_active")),
        ("pgbouncer_pools_client_waiting_connections", sum(&pools, "cl_waiting")),
        ("pgbouncer_pools_server_active_connections", sum(&pools, "sv_active")),
        ("pgbouncer_pools_server_idle_connections", sum(&pools, "sv_idle")),
        ("pgbouncer_pools_client_maxwait_seconds", longest_wait),
        ("pgbouncer_stats_queries_total", sum(&totals, "total_query_count")),
        (
            "pgbouncer_stats_queries_duration_seconds_total",
            seconds(&totals, "total_query_time"),
        ),
        (
            "pgbouncer_stats_client_wait_seconds_total",
            seconds(&totals, "total_wait_time"),
        ),
    ];
    let samples = values.map(|(name, value)| Some(Sample::new(name, value?)));
    Ok(Statistics {
        samples: samples.into_iter().flatten().collect(),
        ..Statistics::default()
    })
}

/// Without the rows of the console itself. Before the first client has come there are no others.
async fn show(console: &mut PgConnection, command: &'static str) -> sqlx::Result<Vec<PgRow>> {
    let mut rows = sqlx::raw_sql(command).fetch_all(console).await?;
    rows.retain(|row| text(row, "database") != Some(CONSOLE));
    Ok(rows)
}

fn sum(rows: &[PgRow], column: &str) -> Option<f64> {
    let add = |sum, row| Some(sum + text(row, column)?.parse::<f64>().ok()?);
    rows.iter().try_fold(0.0, add)
}

/// The answer to a simple query is text, whatever the column's type.
fn text<'a>(row: &'a PgRow, column: &str) -> Option<&'a str> {
    row.try_get_unchecked(column).ok()
}
