use super::*;
use crate::datastore::View;
use crate::datastore::workers::Report;
use crate::fixtures::{datastores, empty_world, inputs, shop_of};
use crate::observed::Seen;
use shop_api::condition::Condition;

const GOOD: Keys = Keys {
    is_refused: false,
    is_mismatched: false,
};
const REFUSED: Keys = Keys {
    is_refused: true,
    ..GOOD
};
const MISMATCHED: Keys = Keys {
    is_mismatched: true,
    ..GOOD
};
const LIMITED: &str = "gateway: {clientAddress: {}}, policies: {rateLimit: {}}";

fn stripe(key: &str, rest: &str) -> String {
    format!("{{payment: {{provider: stripe, secretRef: {{name: keys}}, publishableKey: {key}}}, {rest}}}")
}

fn condition(spec: &str, reports: &[Keys]) -> Condition {
    let mut seen = empty_world();
    let report = |keys: &Keys| Report {
        keys: Some(*keys),
        ..Report::default()
    };
    let view = reports
        .iter()
        .enumerate()
        .map(|(pod, keys)| (pod.to_string(), report(keys)));
    datastores(&mut seen).insert("demo-worker-reports".into(), Seen::Known(View::Workers(view.collect())));
    let mut conditions = Conditions::new(&[], None, inputs().now);
    set(&shop_of(spec), &seen, &mut conditions);
    conditions.done().remove(0)
}

#[test]
fn payments_are_live_only_with_a_live_key_that_a_worker_has_checked() {
    let (live, test) = (stripe("pk_live_a", LIMITED), stripe("pk_test_a", LIMITED));
    let cases: [(String, &[Keys], &str, &str); 15] = [
        ("{}".into(), &[], "False ProviderNotSet", "takes test cards"),
        (
            "gateway: {serviceType: LoadBalancer}".into(),
            &[],
            "False ProviderNotSet",
            "anyone",
        ),
        (
            "gateway: {hostname: a.example}".into(),
            &[],
            "False ProviderNotSet",
            "anyone",
        ),
        (
            "{gateway: {serviceType: LoadBalancer}, payment: {provider: test}}".into(),
            &[REFUSED],
            "False TestProvider",
            "takes test cards",
        ),
        (test.clone(), &[], "False TestKey", "takes test cards"),
        (test, &[MISMATCHED], "False KeyMismatch", "spec.payment.publishableKey"),
        (live.clone(), &[GOOD], "True LiveKey", ""),
        (live.clone(), &[GOOD, REFUSED], "False KeyRefused", "the Secret keys"),
        (live, &[], "Unknown NotObserved", "no payment worker"),
        (
            stripe("null", LIMITED),
            &[GOOD],
            "Unknown ModeUnknown",
            "set spec.payment.publishableKey",
        ),
        (
            stripe("pk_live_a", "suspend: true"),
            &[GOOD],
            "Unknown Suspended",
            "set spec.policies.rateLimit",
        ),
        (
            stripe("pk_live_a", ""),
            &[GOOD],
            "True NoRateLimit",
            "set spec.policies.rateLimit",
        ),
        (
            stripe("pk_live_a", "policies: {rateLimit: {shadowMode: true}}"),
            &[GOOD],
            "True NoRateLimit",
            "shadowMode",
        ),
        (
            stripe("pk_live_a", "storefront: {currency: KWD}"),
            &[],
            "False CurrencyNotSupported",
            "KWD",
        ),
        (
            stripe("pk_live_a", &format!("{LIMITED}, storefront: {{currency: ISK}}")),
            &[GOOD],
            "True LiveKey",
            "",
        ),
    ];
    for (spec, reports, expected, words) in cases {
        let found = condition(&spec, reports);
        assert_eq!(format!("{} {}", found.status, found.reason), expected, "{spec}");
        assert!(found.message.contains(words), "{spec}: {}", found.message);
    }
}

#[test]
fn the_plan_warns_of_what_the_spec_alone_shows() {
    let count = |spec: &str| warnings(&shop_of(spec).spec).count();
    assert_eq!(count(&stripe("pk_live_a", LIMITED)), 0);
    assert_eq!(count(&stripe("pk_test_a", "storefront: {currency: KWD}")), 3);
    assert_eq!(count("storefront: {currency: KWD}"), 1);
}
