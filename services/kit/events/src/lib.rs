//! Events between services, at least once and handled once. Writing side: a row in the outbox, in the transaction of
//! the change it reports, which the relay publishes with publisher confirms. Reading side: a consumer whose handler
//! records the events of a batch in the inbox, in the transaction of their effects. The operator creates exchanges and
//! queues.

mod backlog;
mod broker;
mod bundle;
mod consumer;
pub mod dead_letters;
mod delivery;
mod disposition;
mod handler;
mod headers;
mod in_flight;
mod inbox;
mod lower_bound;
mod metrics;
mod outbox;
mod pace;
mod poll;
mod publisher;
mod publishing;
mod refill;
mod relay;
mod relays;
mod replay;
mod spans;
pub mod stream;
mod subscription;
mod turns;
mod unmarked;

pub use backlog::{has_unsent, purge};
pub use broker::{Broker, BrokerError};
pub use bundle::events;
pub use consumer::Consumer;
pub use handler::{HandleError, Handler, Message};
pub use inbox::record_new_events;
pub use metrics::EventMetrics;
pub use outbox::{Outgoing, append, append_all, wake_relay};
pub use relay::{RelayError, relay_batch};
pub use relays::{relay_all_shards, relay_one};

/// The two tables of a service with events, for example `payment_outbox (id uuid, kind text, payload text, created_at,
/// retry_at, attempts int, published_at, position bigint, stream_offset bigint)` and `payment_inbox (consumer text, event_id uuid, handled_at)`. Constants of
/// the program: names cannot be bound parameters, and nothing a client sent may reach the text of a statement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tables {
    pub outbox: &'static str,
    pub inbox: &'static str,
}
