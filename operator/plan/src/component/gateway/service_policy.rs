//! The policies that built-in services carry out themselves, as headers of their requests.
//! See docs/decisions/policies-in-requests.md.

use super::cluster::Upstream;
use super::route::set_header;
use crate::shop::{ServicePolicy, ValidatedShop};
use jiff::SignedDuration;
use serde_json::{Value, json};
use shop_contract::policy::{CallPolicy, LATENCY_TARGET, ORDER_POLICY, OrderPolicy};
use shop_contract::service::{INVENTORY, ORDER, PRODUCT};

pub fn tell(route: &mut Value, shop: &ValidatedShop, upstream: &Upstream<'_>) {
    if upstream.service.built_in.is_none() {
        return;
    }
    if let Some(target) = upstream.policy.latency_target {
        set_header(route, LATENCY_TARGET, &milliseconds(target).to_string());
    }
    if ORDER.routes.iter().any(|prefix| route["name"] == *prefix) {
        let limit = shop.gateway.rate_limit.as_ref().filter(|limit| limit.is_enforced);
        let policy = OrderPolicy {
            product: calls(&shop.gateway.policy(PRODUCT.name)),
            inventory: calls(&shop.gateway.policy(INVENTORY.name)),
            max_outbox_events: Some(shop.gateway.max_outbox_events),
            max_unpaid_orders: limit.map(|limit| limit.unpaid_orders),
        };
        set_header(route, ORDER_POLICY, &json!(policy).to_string());
    }
}

fn calls(policy: &ServicePolicy) -> CallPolicy {
    CallPolicy {
        timeout_ms: milliseconds(policy.timeout),
        per_try_timeout_ms: policy.per_try_timeout.map(milliseconds),
        retries: policy.retries,
        backoff_ms: milliseconds(policy.backoff),
        budget_percent: policy.retry_budget_percent,
        min_concurrent_retries: policy.min_concurrent_retries,
        max_parallel_requests: policy.max_parallel_requests,
        // The caller knows one address, and ejecting that leaves none.
        consecutive_errors: (policy.panic_threshold == 0).then_some(policy.consecutive_errors),
        open_ms: milliseconds(policy.base_ejection_time),
    }
}

fn milliseconds(duration: SignedDuration) -> u32 {
    duration.as_millis().try_into().unwrap_or(u32::MAX)
}
