//! The policy of one service in `spec.policies.services`, and its defaults.

use super::{Problems, edge};
use crate::shop::{Gateway, ServicePolicy};
use jiff::SignedDuration;
use shop_api::rule::{self, Bounds, DEFAULT_TIMEOUT_SECONDS, SHORTER_THAN_TIMEOUT};
use shop_api::spec::{self, DegradeMode};
use shop_contract::service::{ALL, RECOMMENDATION};

pub const COUNT: (u16, u16) = (1, 60_000);

impl Gateway {
    /// The one that is written, or that service's default.
    pub fn policy(&self, service: &str) -> ServicePolicy {
        let default = || policy(service, &spec::ServicePolicy::default(), &mut Problems::default());
        self.policies.get(service).cloned().unwrap_or_else(default)
    }
}

pub fn policy(service: &str, written: &spec::ServicePolicy, problems: &mut Problems) -> ServicePolicy {
    let field = format!("spec.policies.services.{service}");
    // Customers rather do without it than wait for it.
    let mode = written.degrade.as_ref().map(|degrade| degrade.mode);
    let is_optional = service == RECOMMENDATION.name || matches!(mode, Some(DegradeMode::Default | DegradeMode::Omit));
    let panic_threshold = if is_optional { 0 } else { 50 };
    // The API server holds `perTryTimeout` against the longer default.
    let is_brief = service == RECOMMENDATION.name || is_optional && written.retry.per_try_timeout.is_none();
    let seconds = if is_brief { 3 } else { DEFAULT_TIMEOUT_SECONDS };
    let (retry, breaker, outliers) = (&written.retry, &written.circuit_breaker, &written.outlier_detection);
    let mut lasts = |name, written: &Option<String>, bounds| {
        duration(format!("{field}.{name}"), written.as_ref()?, bounds, problems)
    };
    let timeout = lasts("timeout", &written.timeout, rule::TIMEOUT);
    let timeout = timeout.unwrap_or(SignedDuration::from_secs(seconds.into()));
    let per_try_timeout = lasts("retry.perTryTimeout", &retry.per_try_timeout, rule::TIMEOUT);
    let backoff = lasts("retry.backoff", &retry.backoff, rule::BACKOFF);
    let ejection = lasts(
        "outlierDetection.baseEjectionTime",
        &outliers.base_ejection_time,
        rule::EJECTION,
    );
    if let Some(written) = retry
        .per_try_timeout
        .as_ref()
        .filter(|_| per_try_timeout >= Some(timeout))
    {
        problems.add(format!("{field}.retry.perTryTimeout"), written, SHORTER_THAN_TIMEOUT);
    }
    let mut number =
        |name, written, default, bounds| problems.between(&format!("{field}.{name}"), written, default, bounds);
    ServicePolicy {
        timeout,
        // At the Service's own address every second attempt fails while one of two pods is on a lost node.
        retries: number("retry.attempts", retry.attempts, 5, (0, 10)),
        per_try_timeout,
        backoff: backoff.unwrap_or(SignedDuration::from_millis(50)),
        retry_budget_percent: number("retry.budgetPercent", retry.budget_percent, 20, (0, 100)),
        min_concurrent_retries: number("retry.minConcurrent", retry.min_concurrent, 16, (0, 1000)),
        max_connections: number("circuitBreaker.maxConnections", breaker.max_connections, 512, COUNT),
        max_pending_requests: number(
            "circuitBreaker.maxPendingRequests",
            breaker.max_pending_requests,
            256,
            COUNT,
        ),
        max_parallel_requests: number(
            "circuitBreaker.maxParallelRequests",
            breaker.max_parallel_requests,
            1024,
            COUNT,
        ),
        consecutive_errors: number(
            "outlierDetection.consecutiveErrors",
            outliers.consecutive_errors,
            5,
            (1, 1000),
        ),
        base_ejection_time: ejection.unwrap_or(SignedDuration::from_secs(30)),
        panic_threshold: number(
            "outlierDetection.panicThreshold",
            outliers.panic_threshold,
            panic_threshold,
            (0, 100),
        ),
        latency_target: latency_target(service, written, timeout, problems),
        edge: edge::policy(service, written, problems),
    }
}

fn latency_target(
    service: &str,
    written: &spec::ServicePolicy,
    timeout: SignedDuration,
    problems: &mut Problems,
) -> Option<SignedDuration> {
    let field = format!("spec.policies.services.{service}.admissionControl");
    let default = SignedDuration::from_millis(500).min(timeout / 2);
    let Some(control) = &written.admission_control else {
        return Some(default);
    };
    if ALL.iter().all(|known| known.name != service) {
        problems.add(&field, service, rule::ONLY_BUILT_IN_SHED);
    }
    let target = control.latency_target.as_ref().and_then(|written| {
        let field = format!("{field}.latencyTarget");
        let target = duration(field.clone(), written, rule::LATENCY_TARGET, problems)?;
        if target >= timeout {
            problems.add(field, written, rule::TARGET_BELOW_TIMEOUT);
        }
        Some(target)
    });
    (control.enabled != Some(false)).then_some(target.unwrap_or(default))
}

pub fn duration(
    field: String,
    written: &str,
    [least, most]: Bounds,
    problems: &mut Problems,
) -> Option<SignedDuration> {
    let read = |text: &str| text.parse::<SignedDuration>().ok();
    let duration = read(written).filter(|_| (read(least)..=read(most)).contains(&read(written)));
    if duration.is_none() {
        problems.add(field, written, format!("must be between {least} and {most}"));
    }
    duration
}
