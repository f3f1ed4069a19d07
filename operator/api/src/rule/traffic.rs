//! Of the policies that gateway and services carry out.

use super::{built_in, rule};
use kube::core::Rule;

/// The shortest and the longest that a duration may be.
pub type Bounds = [&'static str; 2];
pub const TIMEOUT: Bounds = ["10ms", "5m"];
pub const BACKOFF: Bounds = ["1ms", "10s"];
pub const EJECTION: Bounds = ["1s", "5m"];
pub const LATENCY_TARGET: Bounds = ["50ms", "5s"];
pub const STALENESS: Bounds = ["0s", "24h"];
pub const OUTBOX: (u32, u32) = (100, 1_000_000);
pub const DEFAULT_TIMEOUT_SECONDS: u16 = 15;

pub const SHORTER_THAN_TIMEOUT: &str = "must be shorter than timeout, or no time is left for a retry";
pub const NO_SUCH_SERVICE: &str = "each policy must name a built-in service or an entry of spec.services";
pub const NEEDS_ADDRESSES: &str = "requires the client addresses, or all anonymous customers would share one limit: set \
    spec.gateway.externalTrafficPolicy to Local, name your proxies in spec.gateway.clientAddress, or set shadowMode";
pub const TARGET_BELOW_TIMEOUT: &str = "must be shorter than timeout, or requests would time out before load is shed";
pub const BODY_NEEDS_DEFAULT: &str = "is only for the mode Default";
pub const FAIL_IS_NEVER_STALE: &str = "cannot be set with the mode Fail, which never serves stale responses";
pub const DEFAULT_NEEDS_BODY: &str = "degrade.mode Default requires degrade.body, except for recommendation";
pub const STALE_NEEDS_CACHE: &str = "degrade.mode StaleCache and degrade.maxStaleness need cache: true";
pub const NOTHING_PUBLIC: &str = "cache and degrade apply only to product, recommendation and custom services: \
    accounts, orders, stock and payments must be served as they are, never from a cache or a fallback";
pub const NO_DEFAULT_PRODUCT: &str =
    "degrade.mode of product must be StaleCache or Fail: a default response cannot replace a product";
pub const ONLY_BUILT_IN_SHED: &str =
    "admissionControl applies only to built-in services; use circuitBreaker to limit a custom service";

pub fn a_target_is_below_the_timeout() -> Rule {
    let absent = "!has(self.timeout) || !has(self.admissionControl) || !has(self.admissionControl.latencyTarget)";
    let holds = format!("{absent} || duration(self.admissionControl.latencyTarget) < duration(self.timeout)");
    rule(holds, TARGET_BELOW_TIMEOUT).field_path(".admissionControl.latencyTarget")
}

pub fn degrade_fits_its_mode() -> [Rule; 2] {
    [
        rule("!has(self.body) || self.mode == 'Default'", BODY_NEEDS_DEFAULT).field_path(".body"),
        rule("!has(self.maxStaleness) || self.mode != 'Fail'", FAIL_IS_NEVER_STALE).field_path(".maxStaleness"),
    ]
}

pub fn policies_suit_their_service() -> [Rule; 5] {
    let (is_built_in, is_public) = (
        format!("name in [{}]", built_in("'")),
        "name in ['product', 'recommendation']",
    );
    let (cache, degrade) = ("self[name].cache", "self[name].degrade");
    let is_cached = format!("(has({cache}) ? {cache} : {is_public})");
    let wants_stale = format!("({degrade}.mode == 'StaleCache' || has({degrade}.maxStaleness))");
    let lacks_body = format!("{degrade}.mode == 'Default' && !has({degrade}.body)");
    [
        (
            format!("has(self[name].admissionControl) && !({is_built_in})"),
            ONLY_BUILT_IN_SHED,
        ),
        (
            format!("({is_cached} || has({degrade})) && {is_built_in} && !({is_public})"),
            NOTHING_PUBLIC,
        ),
        (
            format!("has({degrade}) && name == 'product' && {degrade}.mode in ['Default', 'Omit']"),
            NO_DEFAULT_PRODUCT,
        ),
        (
            format!("has({degrade}) && {wants_stale} && !{is_cached}"),
            STALE_NEEDS_CACHE,
        ),
        (
            format!("has({degrade}) && {lacks_body} && !({is_built_in})"),
            DEFAULT_NEEDS_BODY,
        ),
    ]
    .map(|(is_wrong, message)| rule(format!("!self.exists(name, {is_wrong})"), message))
}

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
