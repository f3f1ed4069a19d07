//! A replication barrier that waits for a standby that does not exist.

use crate::TIMEOUT;
use shop_contract::barrier::{INSTALL, READ, Setting};
use shop_kit_postgres::Pool;
use sqlx::AssertSqlSafe;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// Makes the barrier of this database wait for a standby that never confirms anything, as in a replaced region.
pub async fn close_barrier(pool: &Pool) -> anyhow::Result<()> {
    set(pool, Some("region nowhere 0")).await
}

pub async fn lift_barrier(pool: &Pool) -> anyhow::Result<()> {
    set(pool, None).await
}

async fn set(pool: &Pool, standby: Option<&str>) -> anyhow::Result<()> {
    let setting = serde_json::to_string(&Setting {
        standby: standby.map(str::to_owned),
        ..Setting::default()
    })?;
    let statements = format!("{INSTALL}; comment on schema shop_region is '{setting}'");
    sqlx::raw_sql(AssertSqlSafe(statements)).execute(pool).await?;
    Ok(())
}

/// Runs `work` until it waits at the barrier of this database, calls `meanwhile`, and then lets the work finish. Fails if
/// the work finishes without waiting. The work must use pools that have a barrier.
pub async fn held_at_barrier<T>(
    pool: &Pool,
    work: impl Future<Output = T>,
    meanwhile: impl AsyncFnOnce(),
) -> anyhow::Result<T> {
    close_barrier(pool).await?;
    let since: String = sqlx::query_scalar("select now()::text").fetch_one(pool).await?;
    let polled = "select exists (select from pg_stat_activity \
                  where datname = current_database() and query = $1 and query_start > $2::timestamptz)";
    let holding = async {
        while !sqlx::query_scalar::<_, bool>(polled)
            .bind(READ)
            .bind(&since)
            .fetch_one(pool)
            .await?
        {
            sleep(Duration::from_millis(20)).await;
        }
        // Time for an effect that does not wait.
        sleep(Duration::from_millis(500)).await;
        meanwhile().await;
        anyhow::Ok(())
    };
    let mut work = Box::pin(work);
    tokio::select! {
        _ = &mut work => anyhow::bail!("the work has not waited at the barrier"),
        held = timeout(TIMEOUT, Box::pin(holding)) => held??,
    }
    let (lifted, result) = tokio::join!(lift_barrier(pool), work);
    lifted.map(|()| result)
}
