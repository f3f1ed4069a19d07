//! The consumer of `product.work`: writes changed products to the cache, as they are now and under their version, so the same
//! event may come any number of times and in any order. It does not delete keys: a load that began before the change could
//! fill a deleted one with the old version.

use crate::cache::{Cache, Kind};
use crate::http::product::load;
use shop_contract::event::ProductChanged;
use shop_kit_events::{HandleError, Handler, Message};
use shop_kit_postgres::Pool;
use uuid::Uuid;

pub struct CacheRefresher {
    pub pool: Pool,
    pub cache: Cache,
}

impl Handler for CacheRefresher {
    async fn handle(&self, batch: &[Message]) -> Result<(), HandleError> {
        let changed = batch.iter().map(|message| message.read::<ProductChanged>());
        let ids: Result<Vec<Uuid>, HandleError> = changed.map(|event| Ok(event?.product_id)).collect();
        refresh(&self.pool, &self.cache, &ids?).await
    }
}

/// A server that is down keeps no product from the others.
pub(crate) async fn refresh(pool: &Pool, cache: &Cache, ids: &[Uuid]) -> Result<(), HandleError> {
    let mut written = Ok(());
    for (id, entry) in load(pool, ids).await? {
        written = written.and(cache.put(Kind::Product, &id.to_string(), &entry).await);
    }
    // The message waits until Redis is back, which may still have the old version then.
    written.map_err(|_| HandleError::Unavailable("redis does not answer".to_owned()))
}
