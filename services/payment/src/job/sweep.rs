//! Removes the operator's synthetic payments and old answers to idempotent requests. The relay removes old events.

use crate::store::{account, payment};
use crate::{IDEMPOTENCY, provider};
use shop_kit_postgres::{Pool, StoreError};
use std::time::Duration;

pub const EVERY: Duration = Duration::from_secs(300);

pub async fn sweep(pool: &Pool) -> Result<(), StoreError> {
    payment::remove_old(pool).await?;
    account::remove_old(pool).await?;
    provider::remove_old(pool).await?;
    shop_kit_idempotency::purge(pool, IDEMPOTENCY).await?;
    Ok(())
}
