//! What a service tells about itself: logs as JSON on standard output, metrics for Prometheus, and spans by OTLP.
//! Nothing here makes a request fail, and no request waits for a collector.

mod logs;
mod metrics;
mod scope;
pub mod trace;

pub use logs::{AUDIT, start_logs};
pub use metrics::{Metrics, OPEN_METRICS, TransferGauge, TransferPhase, counters};
pub use scope::{BatchItem, Scope};
pub use shop_contract::redact::redact;

/// Who logs and spans come from.
#[derive(Clone, Debug)]
pub struct Resource {
    pub shop: Option<String>,
    pub pod: Option<String>,
    /// Unless a [`Scope`] names another one.
    pub service: &'static str,
}
