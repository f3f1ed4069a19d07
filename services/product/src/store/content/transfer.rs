//! The position of the job that moves descriptions and revisions, which any worker can continue from.

use crate::store::next_due;
use serde::{Deserialize, Serialize};
use shop_kit_postgres::{Pool, StoreError};
use shop_kit_telemetry::TransferPhase;
use sqlx::Row;
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use std::time::Duration;
use uuid::Uuid;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    /// The number of finished rounds.
    pub rounds: u64,
    pub stage: Stage,
    /// The rows that this round has read.
    pub rows: i64,
    /// Estimates of the catalogue's rows when the transfer began.
    pub products: i64,
    pub revisions: i64,
}

/// Each stage has the key of the last row that it has read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Stage {
    /// Only the first round has this stage.
    Queueing(Uuid),
    Descriptions(Uuid),
    Revisions(i64),
}

impl Progress {
    pub fn phase(&self) -> TransferPhase {
        match self.rounds {
            0 => TransferPhase::of_pass(1, self.rows, 2 * self.products + self.revisions),
            1 => TransferPhase::of_pass(2, self.rows, self.products + self.revisions),
            _ => TransferPhase::Completed,
        }
    }
}

/// The progress and the time until the next step is due, or `None` before the transfer has begun.
pub async fn read(pool: &Pool) -> Result<Option<(Progress, Duration)>, StoreError> {
    let select =
        "select progress, extract(epoch from due_at - now())::float8 as next_due from product_content_transfer";
    let read = |row: &PgRow| Ok((row.try_get::<Json<_>, _>(0)?.0, next_due(row)?.unwrap_or_default()));
    pool.fetch_optional(sqlx::query(select), read).await
}

/// Does nothing if the transfer has begun already.
pub async fn begin(pool: &Pool) -> Result<(), StoreError> {
    let estimate = sqlx::query(
        "select (select greatest(reltuples, 0)::bigint from pg_class where oid = 'products'::regclass), \
             (select greatest(reltuples, 0)::bigint from pg_class where oid = 'product_revisions'::regclass)",
    );
    let read = |row: &PgRow| {
        Ok(Progress {
            rounds: 0,
            stage: Stage::Queueing(Uuid::nil()),
            rows: 0,
            products: row.try_get(0)?,
            revisions: row.try_get(1)?,
        })
    };
    let progress = pool.fetch_one(estimate, read).await?;
    let insert = sqlx::query("insert into product_content_transfer (progress) values ($1) on conflict do nothing");
    pool.execute(insert.bind(Json(progress))).await.map(drop)
}

/// Records a step, unless another worker has recorded it. The next one is due after `pause`.
pub async fn advance(pool: &Pool, from: &Progress, to: &Progress, pause: Duration) -> Result<(), StoreError> {
    let update =
        sqlx::query("update product_content_transfer set progress = $2, due_at = now() + $3 where progress @> $1");
    pool.execute(update.bind(Json(from)).bind(Json(to)).bind(pause))
        .await
        .map(drop)
}
