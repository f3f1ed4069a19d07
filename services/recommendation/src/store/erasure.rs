//! Erases the history of a deleted account wherever this service has a copy of it.

use super::{analytics, recent, transfer, viewed};
use crate::databases::Databases;
use shop_kit_postgres::{StoreError, erase_in_former_schemas};
use uuid::Uuid;

/// For the schemas that in-place restores have left.
const ERASE_FORMER: [&str; 2] = [
    "delete from FORMER.recommendation_recent where user_id = $1[1]::uuid",
    "delete from FORMER.recommendation_viewed where user_id = $1[1]::uuid",
];
/// A restore during the transfer also leaves its log behind.
const ERASE_FORMER_LOG: &str = "delete from FORMER.recommendation_transfer_log where key ->> 'user_id' = $1[1]";

/// It is safe to repeat. While the tables are being copied, the log of the transfer carries the deletions to `analytics`.
pub async fn erase(databases: &Databases, user: Uuid) -> Result<(), StoreError> {
    let (route, keys) = (databases.route().await?, [user.to_string()]);
    recent::forget(&route.pool, user).await?;
    // The stream may be away, or switched off.
    let mut transaction = route.pool.begin().await?;
    analytics::lock(&mut transaction).await?;
    viewed::forget(&mut transaction, user).await?;
    erase_in_former_schemas(&mut transaction, &ERASE_FORMER, &keys).await?;
    transaction.commit().await?;

    let Some(analytics) = &databases.analytics else {
        return Ok(());
    };
    let mut catalog = databases.catalog.begin().await?;
    erase_in_former_schemas(&mut catalog, &[ERASE_FORMER_LOG], &keys).await?;
    if route.catalog.is_some() {
        transfer::exempt(&mut catalog).await?;
        let delete = sqlx::query(
            "with bought as (delete from recommendation_recent where user_id = $1) \
             delete from recommendation_viewed where user_id = $1",
        );
        catalog.execute(delete.bind(user)).await?;
        erase_in_former_schemas(&mut catalog, &ERASE_FORMER, &keys).await?;
        return catalog.commit().await;
    }
    catalog.commit().await?;
    let mut analytics = analytics.begin().await?;
    erase_in_former_schemas(&mut analytics, &ERASE_FORMER, &keys).await?;
    analytics.commit().await
}
