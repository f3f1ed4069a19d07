//! The event stream in Kafka: a second relay of each outbox writes it, and consumers keep their place in their own database.
//! See docs/decisions/event-stream.md.

mod follow;
mod metrics;
mod partition;
mod relay;
mod replay;
mod sender;

pub use follow::Projection;
pub(crate) use metrics::StreamMetrics;
pub use replay::Replay;
pub use sender::Sender;

use crate::HandleError;
use shop_contract::env;
use shop_contract::stream::PARTITIONS;
use shop_kit_backoff::Backoff;
use shop_kit_config::{Env, HostPort, Secret};
use shop_kit_postgres::StoreError;
use shop_kit_tls::Tls;
use std::fmt::Display;
use std::num::NonZeroU16;
use std::time::Duration;

const RETRY: Backoff = Backoff::new(Duration::from_millis(400), Duration::from_secs(5));
const DEFAULT_PARTITIONS: NonZeroU16 = NonZeroU16::new(PARTITIONS as u16).unwrap();

/// Where Kafka is.
#[derive(Clone, Debug)]
pub struct Stream {
    addresses: Vec<HostPort>,
    user: String,
    password: Secret,
    mechanism: String,
    /// The text before each topic name.
    prefix: String,
    /// Of each topic.
    partitions: NonZeroU16,
    tls: Option<Tls>,
    /// Seconds since 1970. Earlier records may tell of what a restore has undone.
    restored_at: i64,
}

#[derive(Debug, thiserror::Error)]
pub enum StreamError {
    #[error("kafka {at}: {detail}")]
    Kafka { at: String, detail: String },
    #[error(transparent)]
    Store(#[from] StoreError),
}

impl Stream {
    /// `Some(None)`: the shop has none.
    pub fn read(env: &Env) -> Option<Option<Self>> {
        if env.optional(env::KAFKA_ADDRESSES).is_none() {
            return Some(None);
        }
        let (addresses, user) = (env.host_ports(env::KAFKA_ADDRESSES), env.text(env::KAFKA_USER));
        let (password, restored_at) = (env.secret(env::KAFKA_PASSWORD), env.parsed_or(env::TOKENS_SINCE, 0));
        let partitions = env.parsed_or(env::KAFKA_PARTITIONS, DEFAULT_PARTITIONS);
        Some(Some(Self {
            addresses: addresses?,
            user: user?,
            password: password?,
            mechanism: env.optional(env::KAFKA_MECHANISM).unwrap_or_default(),
            prefix: env.optional(env::KAFKA_PREFIX).unwrap_or_default(),
            partitions: partitions?,
            tls: Tls::for_datastore(env, "kafka"),
            restored_at: restored_at?,
        }))
    }
}

impl From<StreamError> for HandleError {
    fn from(error: StreamError) -> Self {
        Self::Unavailable(error.to_string())
    }
}

/// In a row. Hours of them fill no log.
#[derive(Default)]
struct Failures(u32);

impl Failures {
    async fn back_off(&mut self, who: &str, error: impl Display) {
        if self.0 % 60 == 1 {
            tracing::warn!("{who}: {error}");
        }
        self.0 += 1;
        tokio::time::sleep(RETRY.delay_after(self.0)).await;
    }
}
