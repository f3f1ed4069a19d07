//! The HTTP server every service shares. In: a router of handlers. Out: the same router whose every failure is a
//! problem body (RFC 9457), whose requests carry an id, a deadline, a size limit and metrics, which describes itself
//! and stops gracefully. Knows no datastore and no business rule.

mod admin;
mod admission;
mod audit;
mod confirmation;
mod error;
mod extract;
mod layer;
pub mod openapi;
mod page;
mod public;
mod run_to_completion;
mod serve;
mod span;
mod synthetic;
mod tls_listener;

pub use admin::{Health, admin_router};
pub use audit::Actor;
pub use confirmation::confirm_before_answer;
pub use error::ApiError;
pub use extract::{Json, Path, Query};
pub use layer::{HttpLayer, RequestId};
pub use page::{PageQuery, cursor, id_list, page, position};
pub use public::Public;
pub use run_to_completion::run_to_completion;
pub use serve::{Drain, serve};
pub use synthetic::{Synthetic, SyntheticKey};
