use crate::fixtures::{self, deployment, empty_world, inputs};
use crate::object::Object;
use crate::{Observed, Seen, accepted, component, decide, explain};
use serde_json::{from_value, json};

const TINY: &str = "audience: {dailyActiveUsers: 10k}";

/// Applies the plan, and returns the standbys and the memory of `orders`. Pods are created but never replaced.
fn apply(seen: &mut Observed, spec: &str) -> (u16, String) {
    let shop = decide::validated(&deployment(spec), &inputs(), seen).unwrap();
    let plan = crate::plan(&shop, seen).unwrap();
    let bodies = || plan.objects.iter().filter_map(Object::applied);
    let record = bodies().find(|it| it["data"][accepted::FILE].is_string()).unwrap();
    seen.accepted_spec = accepted::read(&Seen::Known(from_value(record.clone()).unwrap()));
    let sets = Vec::from_iter(bodies().filter(|it| it["kind"] == "StatefulSet"));
    if seen.pods.known().unwrap().is_empty() {
        let pods = sets.iter().map(|set| {
            let name = format!("{}-0", set["metadata"]["name"].as_str().unwrap());
            let mut pod = fixtures::pod("demo", "postgres", "any", &name);
            pod.metadata.labels = from_value(set["spec"]["template"]["metadata"]["labels"].clone()).unwrap();
            pod.spec.as_mut().unwrap().containers =
                from_value(set["spec"]["template"]["spec"]["containers"].clone()).unwrap();
            pod
        });
        seen.pods = Seen::Known(pods.collect());
    }
    let sets: Vec<_> = from_value(json!(sets)).unwrap();
    seen.datastores = Seen::Known(component::if_healthy(&sets));
    seen.stateful_sets = Seen::Known(sets);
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
    assert_eq!(apply(&mut seen, "audience: {dailyActiveUsers: 10M}").1, "8Gi");
    assert_eq!(apply(&mut seen, "{}").1, "1Gi");
}
