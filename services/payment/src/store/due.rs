//! Reads how long it is until a job has work, by the database's clock. Zero means that work is due, and `None` that no
//! work is waiting. Each condition must match that of the corresponding `take_due`.

use shop_kit_postgres::{Pool, StoreError};
use sqlx::Row;
use sqlx::postgres::PgRow;
use std::time::Duration;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NextCalls {
    pub payment: Option<Duration>,
    pub refund: Option<Duration>,
}

pub async fn calls(pool: &Pool) -> Result<NextCalls, StoreError> {
    let select = sqlx::query(
        "/* select next calls */ select \
         (select date_part('epoch', due_at - now()) from payments \
             where state in ('authorizing', 'capturing', 'voiding') order by due_at limit 1), \
         (select date_part('epoch', due_at - now()) from payment_refunds where state = 'pending' \
             and (select dispute ->> 'status' from payments where id = payment_id) is distinct from 'open' \
             order by due_at limit 1)",
    );
    let read = |row: &PgRow| {
        Ok(NextCalls {
            payment: delay(row, 0)?,
            refund: delay(row, 1)?,
        })
    };
    pool.fetch_one(select, read).await
}

pub async fn statement(pool: &Pool) -> Result<Option<Duration>, StoreError> {
    let select = sqlx::query("select date_part('epoch', min(statement_due_at) - now()) from payments");
    pool.fetch_one(select, |row| delay(row, 0)).await
}

fn delay(row: &PgRow, column: usize) -> sqlx::Result<Option<Duration>> {
    let seconds: Option<f64> = row.try_get(column)?;
    Ok(seconds.map(|seconds| Duration::try_from_secs_f64(seconds).unwrap_or_default()))
}
