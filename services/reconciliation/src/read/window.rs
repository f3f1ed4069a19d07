//! A window over order ids: the ids that any source has in a range, up to a limit. All sources have to answer, because an
//! order that is left out would be missing when its day is closed.

use super::{Sources, StandbySet, Standbys, orders, payments};
use futures::future::try_join_all;
use shop_kit_postgres::{Shard, StoreError};
use sqlx::Postgres;
use sqlx::postgres::PgArguments;
use sqlx::query::Query;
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
        self.window_at(&Standbys::default(), after, before).await
    }

    /// The same, but may read standbys.
    pub async fn window_in_bulk(&self, after: Uuid, before: Uuid) -> Result<Window, StoreError> {
        self.window_at(&self.standbys, after, before).await
    }

    /// The stock and the database `payments` decide where the window ends. The shards of `orders` then return only the orders
    /// up to there, which are about as many in all as one source returns.
    async fn window_at(&self, standbys: &Standbys, after: Uuid, before: Uuid) -> Result<Window, StoreError> {
        let limit = LIMIT as i64;
        let reserved = self.orders_with_stock(standbys, after, before, limit).await?;
        let central = standbys.payments.reader(&self.payments);
        let paid = match self.payment_location.includes_central() {
            true => central.ids(|| payments::between(after, before, limit)).await?,
            false => Vec::new(),
        };
        let last = [&paid, &reserved]
            .into_iter()
            .filter_map(|ids| ids.get(LIMIT - 1))
            .min();
        let end = last.map_or(before, |id| Uuid::from_u128(id.as_u128() + 1));
        let (orders, payments) = (
            || orders::between(after, end, limit),
            || payments::between(after, end, limit),
        );
        let mut lists = ids_in(self.shards.all(), &standbys.orders, orders).await?;
        lists.extend(ids_in(self.shards_with_payments(), &standbys.orders, payments).await?);
        lists.extend([paid, reserved]);
        Ok(unite(lists, LIMIT, before))
    }
}

async fn ids_in(
    shards: Vec<Shard>,
    standbys: &StandbySet,
    select: impl Fn() -> Query<'static, Postgres, PgArguments> + Copy,
) -> Result<Vec<Vec<Uuid>>, StoreError> {
    let mut reads = Vec::new();
    for shard in shards {
        reads.push(async move { standbys.reader(&shard.pool).ids(select).await });
    }
    try_join_all(reads).await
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
