//! `cache` and `degrade` of a service's policy, which the edge cache carries out.

use super::Problems;
use super::service_policy::duration;
use crate::shop::EdgePolicy;
use jiff::SignedDuration;
use serde::de::IgnoredAny;
use shop_api::rule;
use shop_api::spec::{Degrade, DegradeMode, ServicePolicy};
use shop_contract::service::{ALL, PRODUCT, RECOMMENDATION};

pub(super) fn policy(service: &str, written: &ServicePolicy, problems: &mut Problems) -> Option<EdgePolicy> {
    let field = format!("spec.policies.services.{service}");
    let is_public = [PRODUCT.name, RECOMMENDATION.name].contains(&service);
    let is_cached = written.cache.unwrap_or(is_public);
    if !is_public && ALL.iter().any(|known| known.name == service) && (is_cached || written.degrade.is_some()) {
        problems.add(field, service, rule::NOTHING_PUBLIC);
        return None;
    }
    let mut policy = EdgePolicy {
        is_cached,
        mode: if service == RECOMMENDATION.name {
            DegradeMode::Default
        } else {
            DegradeMode::StaleCache
        },
        max_staleness: SignedDuration::from_hours(1),
        body: None,
    };
    if let Some(degrade) = &written.degrade {
        check(&format!("{field}.degrade"), service, degrade, is_cached, problems);
        let lasts = |written| {
            duration(
                format!("{field}.degrade.maxStaleness"),
                written,
                rule::STALENESS,
                problems,
            )
        };
        let never = (degrade.mode == DegradeMode::Fail).then_some(SignedDuration::ZERO);
        policy.max_staleness = degrade
            .max_staleness
            .as_deref()
            .and_then(lasts)
            .or(never)
            .unwrap_or(policy.max_staleness);
        policy.body = degrade
            .body
            .as_ref()
            .map(|body| body.trim().replace(char::is_control, " "));
        policy.mode = degrade.mode;
    }
    (is_cached || replaces_errors(policy.mode)).then_some(policy)
}

fn replaces_errors(mode: DegradeMode) -> bool {
    matches!(mode, DegradeMode::Default | DegradeMode::Omit)
}

fn check(field: &str, service: &str, degrade: &Degrade, is_cached: bool, problems: &mut Problems) {
    let Degrade {
        mode,
        max_staleness,
        body,
    } = degrade;
    let is_product = service == PRODUCT.name;
    let needs_body = *mode == DegradeMode::Default && !is_product && service != RECOMMENDATION.name;
    let wants_stale = *mode == DegradeMode::StaleCache || max_staleness.is_some();
    for (is_wrong, rule) in [
        (is_product && replaces_errors(*mode), rule::NO_DEFAULT_PRODUCT),
        (needs_body && body.is_none(), rule::DEFAULT_NEEDS_BODY),
        (wants_stale && !is_cached, rule::STALE_NEEDS_CACHE),
    ] {
        if is_wrong {
            problems.add(format!("{field}.mode"), format!("{mode:?}"), rule);
        }
    }
    if let Some(written) = max_staleness.as_ref().filter(|_| *mode == DegradeMode::Fail) {
        problems.add(format!("{field}.maxStaleness"), written, rule::FAIL_IS_NEVER_STALE);
    }
    let Some(body) = body else { return };
    if *mode != DegradeMode::Default {
        problems.add(format!("{field}.body"), body, rule::BODY_NEEDS_DEFAULT);
    } else if let Err(error) = serde_json::from_str::<IgnoredAny>(body) {
        problems.add(format!("{field}.body"), body, format!("must be JSON: {error}"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_contradiction_is_one_problem() {
        for (service, written, rule) in [
            ("order", "{cache: true}", rule::NOTHING_PUBLIC),
            ("product", "{degrade: {mode: Default}}", rule::NO_DEFAULT_PRODUCT),
            (
                "product",
                "{degrade: {mode: Fail, maxStaleness: 1s}}",
                rule::FAIL_IS_NEVER_STALE,
            ),
            ("mine", "{degrade: {mode: StaleCache}}", rule::STALE_NEEDS_CACHE),
            ("mine", "{degrade: {mode: Default}}", rule::DEFAULT_NEEDS_BODY),
            ("mine", "{degrade: {mode: Omit, body: '[]'}}", rule::BODY_NEEDS_DEFAULT),
            ("mine", "{degrade: {mode: Default, body: '{a: 1}'}}", "must be JSON"),
        ] {
            let mut problems = Problems::default();
            policy(service, &serde_saphyr::from_str(written).unwrap(), &mut problems);
            assert!(
                matches!(&problems.0[..], [only] if only.rule.starts_with(rule)),
                "{written}: {:?}",
                problems.0
            );
        }
    }
}
