//! The connections to one datastore that stay open from one poll to the next.
//! See docs/decisions/reconcile-triggers.md.

use crate::redis::Links;
use sqlx::{Connection, PgConnection};

/// A connection that fails is replaced. The owner must discard all of them when the datastore's pods, the passwords or
/// the certificates change.
#[derive(Debug, Default)]
pub struct Connections {
    /// The client of RabbitMQ's management API or of an object store, with its connection pool.
    pub(crate) http: Option<reqwest::Client>,
    /// The connection to a PostgreSQL primary, with the name of its pod.
    pub(crate) primary: Option<(String, PgConnection)>,
    pub(crate) redis: Links,
}

impl Connections {
    pub fn is_empty(&self) -> bool {
        self.http.is_none() && self.primary.is_none() && self.redis.is_empty()
    }

    /// Unlike dropping them, this leaves no message about a lost client in PostgreSQL's log.
    pub async fn close(self) {
        if let Some((_, connection)) = self.primary {
            let _ = connection.close().await;
        }
    }
}
