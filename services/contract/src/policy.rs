//! The policies that built-in services carry out. The gateway sends them with each request, so they are in force when it is
//! `Programmed`. No client can send these headers. See docs/decisions/policies-in-requests.md.

use serde::{Deserialize, Serialize};

/// Of admission control, in milliseconds. A request without it is never shed.
pub const LATENCY_TARGET: &str = "x-shop-latency-target";
/// An [`OrderPolicy`] in JSON.
pub const ORDER_POLICY: &str = "x-shop-order-policy";
/// The request comes from a network that the rate limit exempts.
pub const EXEMPT: &str = "x-shop-exempt";

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct OrderPolicy {
    pub product: CallPolicy,
    pub inventory: CallPolicy,
    /// In each shard.
    pub max_outbox_events: Option<u32>,
    /// Of each customer.
    pub max_unpaid_orders: Option<u16>,
}

/// How one service calls another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallPolicy {
    pub timeout_ms: u32,
    pub per_try_timeout_ms: Option<u32>,
    pub retries: u16,
    pub backoff_ms: u32,
    pub budget_percent: u16,
    pub min_concurrent_retries: u16,
    pub max_parallel_requests: u16,
    /// After so many errors in a row no call is made for `open_ms`; `None`: calls go on.
    pub consecutive_errors: Option<u16>,
    pub open_ms: u32,
}

/// Without a gateway: one retry, and no limit.
impl Default for CallPolicy {
    fn default() -> Self {
        Self {
            timeout_ms: u32::MAX,
            per_try_timeout_ms: None,
            retries: 1,
            backoff_ms: 0,
            budget_percent: 100,
            min_concurrent_retries: 0,
            max_parallel_requests: u16::MAX,
            consecutive_errors: None,
            open_ms: 0,
        }
    }
}
