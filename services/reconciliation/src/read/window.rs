//! A window over order ids: the ids that any source has in a range, up to a limit. All sources have to answer, because an
//! order that is left out would be missing when its day is closed.

use super::snapshot::fetch_ids_in;
use super::{Sources, orders, payments, stock};
use futures::future::try_join_all;
use shop_kit_postgres::StoreError;
use uuid::Uuid;

/// Order ids read from each source at a time.
pub(super) const LIMIT: usize = 500;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Window {
    pub ids: Vec<Uuid>,
    /// Everything up to and including this id is in the window.
    pub reached: Uuid,
    /// The window reaches the end of the range.
    pub complete: bool,
}

impl Sources {
    /// Orders after one id and before another.
    pub async fn window(&self, after: Uuid, before: Uuid) -> Result<Window, StoreError> {
        let reserved = self.orders_with_stock(after, before, LIMIT as i64).await?;
        self.complete_window(after, before, reserved).await
    }

    /// The same, but may read a standby.
    pub async fn window_in_bulk(&self, after: Uuid, before: Uuid) -> Result<Window, StoreError> {
        let select = stock::between(after, before, LIMIT as i64);
        match self.on_standby(|it| fetch_ids_in(it, select)).await {
            Some(reserved) => self.complete_window(after, before, reserved).await,
            None => self.window(after, before).await,
        }
    }

    /// The stock and the database `payments` decide where the window ends. The shards of `orders` then return only the orders
    /// up to there, which are about as many in all as one source returns.
    async fn complete_window(&self, after: Uuid, before: Uuid, reserved: Vec<Uuid>) -> Result<Window, StoreError> {
        let (shards, limit) = (self.shards.all(), LIMIT as i64);
        let paid = match self.payment_location.includes_central() {
            true => payments::between(&self.payments, after, before, limit).await?,
            false => Vec::new(),
        };
        let last = [&paid, &reserved]
            .into_iter()
            .filter_map(|ids| ids.get(LIMIT - 1))
            .min();
        let end = last.map_or(before, |id| Uuid::from_u128(id.as_u128() + 1));
        let mut lists = try_join_all(shards.iter().map(|shard| orders::between(shard, after, end, limit))).await?;
        let shards = self.shards_with_payments();
        lists.extend(
            try_join_all(
                shards
                    .iter()
                    .map(|shard| payments::between(&shard.pool, after, end, limit)),
            )
            .await?,
        );
        lists.extend([paid, reserved]);
        Ok(unite(lists, LIMIT, before))
    }
}

/// A source that gave as many as it was asked for may have more, so nothing after its last id is complete.
pub(super) fn unite(lists: Vec<Vec<Uuid>>, limit: usize, before: Uuid) -> Window {
    let full = lists.iter().filter(|list| list.len() >= limit);
    let bound = full.filter_map(|list| list.last().copied()).min();
    let reached = bound.unwrap_or(before);
    let mut ids: Vec<Uuid> = lists.into_iter().flatten().filter(|id| *id <= reached).collect();
    ids.sort_unstable();
    ids.dedup();
    Window {
        ids,
        reached,
        complete: bound.is_none(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ids(numbers: &[u128]) -> Vec<Uuid> {
        numbers.iter().copied().map(Uuid::from_u128).collect()
    }

    #[test]
    fn a_window_ends_where_its_fullest_source_does() {
        let window = unite(
            vec![ids(&[1, 2, 9]), ids(&[2, 4]), ids(&[3, 5, 6])],
            3,
            Uuid::from_u128(100),
        );
        assert_eq!(window.ids, ids(&[1, 2, 3, 4, 5, 6]));
        assert_eq!((window.reached, window.complete), (Uuid::from_u128(6), false));
    }

    #[test]
    fn a_window_that_fits_is_complete() {
        let window = unite(vec![ids(&[1]), ids(&[]), ids(&[7])], 3, Uuid::from_u128(100));
        assert_eq!(
            (window.ids, window.reached, window.complete),
            (ids(&[1, 7]), Uuid::from_u128(100), true)
        );
    }
}
