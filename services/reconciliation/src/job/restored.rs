//! Takes note of the payments that an in-place restore has carried over in the shards. In the database `payments`, the
//! restore writes the same notes itself; see `operator/sentinel/src/backup/sql/payments.sql`.

use crate::read::Sources;
use futures::future::join_all;
use shop_kit_postgres::{Pool, StoreError};
use sqlx::Row;
use uuid::Uuid;

/// The number of orders that a round takes from each shard.
const BATCH: i64 = 5_000;

/// An order that was settled and is then found lost waits for a person. Open findings are checked first.
const NOTE: &str = "\
with restored as (
    select * from jsonb_to_recordset($1::text::jsonb)
        as restored (order_id uuid, user_id uuid, amount_minor bigint, currency text, is_reversed boolean)
), settled as (
    insert into reconciliation_lost_orders (order_id, user_id, amount_minor, currency, settled_at)
    select order_id, user_id, amount_minor, currency, now() from restored on conflict do nothing
)
insert into reconciliation_findings (invariant, object, detail)
select 'paid_once', 'order/' || order_id, 'cancelled, refunded or disputed after the restore point' from restored where is_reversed
on conflict (invariant, object) do update set resolved_at = null";

/// Returns whether no shard has any left.
pub(super) async fn note_restored_orders(sources: &Sources) -> Result<bool, StoreError> {
    if !sources.payment_location.may_have_restored_orders() {
        return Ok(true);
    }
    let (shards, mut noting) = (sources.shards.all(), Vec::new());
    for shard in &shards {
        noting.push(note_batch(&shard.pool, &sources.payments));
    }
    let are_done = join_all(noting).await.into_iter().collect::<Result<Vec<bool>, _>>()?;
    let is_done = !are_done.contains(&false);
    if is_done {
        sources.payment_location.set_restored_orders_noted();
    }
    Ok(is_done)
}

async fn note_batch(shard: &Pool, own: &Pool) -> Result<bool, StoreError> {
    let select = sqlx::query(
        "select array_agg(order_id), jsonb_agg(restored)::text from (table payment_restored_orders limit $1) as restored",
    );
    let read = shard.fetch_one(select.bind(BATCH), |row| Ok((row.try_get(0)?, row.try_get(1)?)));
    let (Some(orders), Some(document)): (Option<Vec<Uuid>>, Option<String>) = read.await? else {
        return Ok(true);
    };
    own.execute(sqlx::query(NOTE).bind(document)).await?;
    let delete = sqlx::query("delete from payment_restored_orders where order_id = any($1)");
    let deleted = shard.execute(delete.bind(orders)).await?;
    Ok(deleted < BATCH.unsigned_abs())
}
