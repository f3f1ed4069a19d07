//! What a service gives to a consumer: a handler, and the ways in which it may fail.

use serde::de::DeserializeOwned;
use shop_kit_postgres::StoreError;
use uuid::Uuid;

/// A message as a handler sees it.
#[derive(Clone, Debug)]
pub struct Message {
    /// The event's id: the same whenever the event comes again.
    pub id: Uuid,
    pub kind: String,
    pub payload: Vec<u8>,
    /// 1 at first; grows with every attempt that failed by itself.
    pub attempt: u32,
}

#[derive(Debug, thiserror::Error)]
pub enum HandleError {
    /// A tier does not answer: not the message's fault, and never counted as such.
    #[error("{0}")]
    Unavailable(String),
    /// A statement took too long: the tier is overloaded, or this message always asks too much of it.
    #[error("{0}")]
    TooSlow(String),
    /// Unexpected; may succeed when tried again.
    #[error("{0}")]
    Failed(String),
    /// Will never succeed.
    #[error("{0}")]
    Poison(String),
}

/// Applies the effects of messages, one transaction per batch (and shard). `Ok` only when all of it is durable; the
/// same message may come twice, also within one batch. After an error each message of the batch is handled alone.
pub trait Handler: Send + Sync + 'static {
    fn handle(&self, batch: &[Message]) -> impl Future<Output = Result<(), HandleError>> + Send;
}

impl Message {
    /// The event in the payload. A malformed one is poison: it would never be read.
    pub fn read<T: DeserializeOwned>(&self) -> Result<T, HandleError> {
        serde_json::from_slice(&self.payload).map_err(|error| {
            let why = without_values(&error);
            HandleError::Poison(format!("{} {} cannot be read: {why}", self.kind, self.id))
        })
    }
}

/// serde quotes a value that it did not expect, which may be anything.
fn without_values(error: &serde_json::Error) -> String {
    let text = error.to_string();
    if !error.is_data() || text.starts_with("missing field") {
        return text;
    }
    format!("unexpected value at line {} column {}", error.line(), error.column())
}

impl HandleError {
    pub(crate) fn kind(&self) -> &'static str {
        match self {
            Self::Unavailable(_) | Self::TooSlow(_) => "unavailable",
            Self::Failed(_) => "failed",
            Self::Poison(_) => "poison",
        }
    }
}

impl From<StoreError> for HandleError {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::Unavailable { .. } => Self::Unavailable(error.to_string()),
            StoreError::TimedOut { .. } => Self::TooSlow(error.to_string()),
            StoreError::Failed { .. } => Self::Failed(error.to_string()),
        }
    }
}
