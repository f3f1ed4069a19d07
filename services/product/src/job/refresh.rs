//! The consumer of `product.work`: writes changed products to the cache, as they are now and under their version, so the same
//! event may come any number of times and in any order. It does not delete keys: a load that began before the change could
//! fill a deleted one with the old version. It also records the staff sessions that have ended.

use crate::cache::{Cache, Kind};
use crate::content::Content;
use crate::http::product::load;
use crate::session;
use shop_contract::event::{AccountEvent, ProductChanged, STAFF_LOGGED_OUT};
use shop_kit_events::{HandleError, Handler, Message};
use shop_kit_postgres::Pool;
use uuid::Uuid;

pub struct CacheRefresher {
    pub pool: Pool,
    pub content: Content,
    pub cache: Cache,
}

impl Handler for CacheRefresher {
    async fn handle(&self, batch: &[Message]) -> Result<(), HandleError> {
        let mut ids = Vec::new();
        for message in batch {
            match message.kind.as_str() {
                STAFF_LOGGED_OUT => session::end(&self.pool, &message.read::<AccountEvent>()?.sessions).await?,
                _ => ids.push(message.read::<ProductChanged>()?.product_id),
            }
        }
        refresh(&self.pool, &self.content, &self.cache, &ids).await
    }
}

/// A server that is down keeps no product from the others.
pub(crate) async fn refresh(pool: &Pool, content: &Content, cache: &Cache, ids: &[Uuid]) -> Result<(), HandleError> {
    let mut written = Ok(());
    for (id, entry) in load(pool, content, ids).await? {
        written = written.and(cache.put(Kind::Product, &id.to_string(), &entry).await);
    }
    // The message waits until Redis is back, which may still have the old version then.
    written.map_err(|_| HandleError::Unavailable("redis does not answer".to_owned()))
}
