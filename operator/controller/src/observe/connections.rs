//! The connections that stay open between polls, within a limit for all shops together.
//! See docs/decisions/reconcile-triggers.md.

use shop_drivers::Connections;
use tokio::sync::{Semaphore, SemaphorePermit};

/// Each open connection needs buffers, so only this many datastores keep theirs. The others connect at every poll.
static SLOTS: Semaphore = Semaphore::const_new(128);

/// The connections to one datastore.
#[derive(Debug, Default)]
pub struct Kept {
    pub connections: Connections,
    slot: Option<SemaphorePermit<'static>>,
}

impl Kept {
    /// Keeps the connections for the next poll if there is room for them, and closes them otherwise.
    pub async fn keep(mut self) -> Option<Self> {
        if self.connections.is_empty() {
            return None;
        }
        if self.slot.is_none() {
            self.slot = SLOTS.try_acquire().ok();
        }
        if self.slot.is_some() {
            return Some(self);
        }
        self.connections.close().await;
        None
    }
}
