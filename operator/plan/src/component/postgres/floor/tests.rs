use crate::component::postgres::tests::world;
use crate::fixtures::{deployment, empty_world, inputs};
use crate::{Observed, decide, explain};

const TINY: &str = "audience: {dailyActiveUsers: 10k}";

/// Applies the plan, and returns the standbys and the memory of `orders`.
fn apply(seen: &mut Observed, spec: &str) -> (u16, String) {
    let shop = world::apply(seen, spec);
    (shop.orders().replicas, shop.orders().memory.to_string())
}

#[test]
fn a_lower_audience_keeps_standbys_and_memory_until_they_are_set() {
    let mut seen = empty_world();
    assert_eq!(apply(&mut seen, "{}"), (1, "1Gi".into()));
    for _ in 0..3 {
        assert_eq!(apply(&mut seen, TINY), (1, "1Gi".into()));
    }
    let shop = decide::validated(&deployment(TINY), &inputs(), &seen).unwrap();
    assert!(shop.orders().synchronous);
    let kept = Vec::from_iter(
        explain::kept(&deployment(TINY), &inputs(), &shop)
            .iter()
            .map(ToString::to_string),
    );
    for line in [
        "spec.postgres.orders.replicas: 1 (a new shop has 0)",
        "spec.postgres.orders.resources.limits.memory: 1Gi (a new shop has 384Mi)",
    ] {
        assert!(kept.iter().any(|it| it == line), "{kept:?}");
    }

    let with = |orders: &str| format!("{{{TINY}, postgres: {{orders: {orders}}}}}");
    assert_eq!(apply(&mut seen, &with("{replicas: 0}")), (0, "1Gi".into()));
    assert_eq!(
        apply(&mut seen, &with("{resources: {limits: {memory: 512Mi}}}")),
        (0, "512Mi".into())
    );
    assert_eq!(apply(&mut seen, TINY), (0, "384Mi".into()));
}

#[test]
fn memory_that_no_pod_ever_had_is_not_kept() {
    let mut seen = empty_world();
    apply(&mut seen, "{}");
    assert_eq!(apply(&mut seen, "audience: {dailyActiveUsers: 10M}").1, "16Gi");
    assert_eq!(apply(&mut seen, "{}").1, "1Gi");
}
