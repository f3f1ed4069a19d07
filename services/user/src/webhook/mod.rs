//! Webhooks of customers and of the merchant (`endpoint`):
//! where they may lead (`rules`), one signed call (`client`), and the loop that delivers what
//! waits (`sender`). Which events are delivered is decided in `job::notifications`.

mod client;
mod endpoint;
mod rules;
mod sender;

pub use client::{WebhookClient, new_secret};
pub use endpoint::Endpoint;
pub use rules::WebhookRules;
pub use sender::{WebhookMetrics, WebhookSender};
