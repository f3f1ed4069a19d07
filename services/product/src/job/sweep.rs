//! Deletes the rows whose retention has ended. See docs/retention.md.

use crate::{IDEMPOTENCY, store};
use shop_kit_postgres::{Pool, StoreError, purge};

pub async fn sweep(pool: &Pool) -> Result<(), StoreError> {
    shop_kit_idempotency::purge(pool, IDEMPOTENCY).await?;
    purge(pool, "product_set_aside", "at < now() - interval '30 days'").await?;
    purge(
        pool,
        "product_removed_vouchers",
        "removed_at < now() - interval '90 days'",
    )
    .await?;
    store::import::remove_old(pool).await
}
