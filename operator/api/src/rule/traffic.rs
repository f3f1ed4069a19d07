//! Of the policies that the gateway carries out.

use super::{built_in, rule};
use kube::core::Rule;

/// The shortest and the longest that a duration may be.
pub type Bounds = [&'static str; 2];
pub const TIMEOUT: Bounds = ["10ms", "5m"];
pub const BACKOFF: Bounds = ["1ms", "10s"];
pub const EJECTION: Bounds = ["1s", "5m"];
pub const DEFAULT_TIMEOUT_SECONDS: u16 = 15;

pub const SHORTER_THAN_TIMEOUT: &str = "must be shorter than timeout, or no time is left for another try";
pub const NO_SUCH_SERVICE: &str = "a policy needs a built-in service, or one of spec.services, of its name";
pub const NEEDS_ADDRESSES: &str = "needs the customers' addresses, or all who have not logged in would share one limit: set \
    spec.gateway.externalTrafficPolicy to Local, name your proxies in spec.gateway.clientAddress, or set shadowMode";

pub fn a_try_ends_before_the_request() -> Rule {
    let timeout = format!("duration(has(self.timeout) ? self.timeout : '{DEFAULT_TIMEOUT_SECONDS}s')");
    let absent = "!has(self.retry) || !has(self.retry.perTryTimeout)";
    let holds = format!("{absent} || duration(self.retry.perTryTimeout) < {timeout}");
    rule(holds, SHORTER_THAN_TIMEOUT).field_path(".retry.perTryTimeout")
}

pub fn policies_have_a_service() -> Rule {
    let is_known = format!(
        "name in [{}] || (has(self.services) && name in self.services)",
        built_in("'")
    );
    let holds =
        format!("!has(self.policies) || !has(self.policies.services) || self.policies.services.all(name, {is_known})");
    rule(holds, format!("{NO_SUCH_SERVICE} (built in are {})", built_in(""))).field_path(".policies.services")
}

pub fn rate_limit_needs_addresses() -> Rule {
    let is_idle = "!has(self.policies) || !has(self.policies.rateLimit) || self.policies.rateLimit.shadowMode";
    let is_local = "has(self.gateway.externalTrafficPolicy) && self.gateway.externalTrafficPolicy == 'Local'";
    let holds = format!("{is_idle} || has(self.gateway) && (has(self.gateway.clientAddress) || {is_local})");
    rule(holds, NEEDS_ADDRESSES).field_path(".policies.rateLimit")
}
