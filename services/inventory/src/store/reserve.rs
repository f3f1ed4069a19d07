//! Reserves for a batch of orders with one statement, which is its own transaction and waits for no lock on a slot. After
//! an error nothing was written, unless the connection broke.

use crate::decide::Outcome;
use crate::reservation::Line;
use crate::store::reservation;
use shop_contract::api::RESERVATION_TTL;
use shop_kit_postgres::{Pool, StoreError};
use sqlx::Row;
use sqlx::postgres::PgRow;
use uuid::Uuid;

/// An order that is about to be placed.
pub struct Request {
    pub order: Uuid,
    pub lines: Vec<Line>,
}

/// An outcome per request, in their order; `None` for an order that has to be executed with locks.
pub async fn reserve(pool: &Pool, requests: &[&Request]) -> Result<Vec<Option<Outcome>>, StoreError> {
    let (mut first, mut last, mut count) = (Vec::new(), Vec::new(), 0);
    for request in requests {
        first.push(count + 1);
        count += request.lines.len() as i32;
        last.push(count);
    }
    let lines = || requests.iter().flat_map(|request| &request.lines);
    let query = sqlx::query(
        "select request.order_id, done.* from unnest($1::uuid[], $2::integer[], $3::integer[]) \
             with ordinality as request (order_id, first, last, position) \
         cross join lateral inventory_reserve(request.order_id, ($4::uuid[])[request.first:request.last], \
             ($5::integer[])[request.first:request.last], $6) as done \
         order by request.position",
    )
    .bind(requests.iter().map(|request| request.order).collect::<Vec<_>>())
    .bind(first)
    .bind(last)
    .bind(lines().map(|line| line.product).collect::<Vec<_>>())
    .bind(lines().map(|line| line.quantity).collect::<Vec<_>>())
    .bind(RESERVATION_TTL.as_secs_f64());
    pool.fetch_all(query, outcome).await
}

fn outcome(row: &PgRow) -> sqlx::Result<Option<Outcome>> {
    let reservation = || reservation::read(row.try_get("order_id")?, row);
    let outcome: &str = row.try_get("outcome")?;
    match outcome {
        "reserved" => Ok(Some(Outcome::Reserved(reservation()?))),
        "known" => Ok(Some(Outcome::Unchanged(reservation()?))),
        "contended" => Ok(None),
        "short" => {
            let lines: Vec<i32> = row.try_get("short")?;
            let positions = lines.into_iter().map(|line| line as usize - 1);
            Ok(Some(Outcome::Short(positions.collect())))
        }
        other => Err(sqlx::Error::Decode(
            format!("unknown outcome `{other}`: update this program").into(),
        )),
    }
}
