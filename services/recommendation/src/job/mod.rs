//! What runs in the worker.

pub mod analytics;
pub mod gauges;
pub mod mirror;
pub mod projection;
pub mod purchases;
pub mod sweep;
pub mod training;
pub mod transfer;
pub mod work;

use jiff::Timestamp;
use shop_kit_events::HandleError;
use uuid::Uuid;

/// What the stream has of an `AccountEvent`.
#[derive(serde::Deserialize)]
pub(crate) struct Account {
    pub user_id: Uuid,
    #[serde(default)]
    pub guests: Vec<Uuid>,
}

/// A time in an event; one that cannot be read never will be.
pub(crate) fn time(text: &str) -> Result<Timestamp, HandleError> {
    text.parse()
        .map_err(|error| HandleError::Poison(format!("`{text}` is no time: {error}")))
}
