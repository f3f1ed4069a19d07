//! A cluster to which plans are applied, for tests of what a database keeps.

use crate::fixtures::{self, deployment, inputs};
use crate::object::Object;
use crate::shop::ValidatedShop;
use crate::{Observed, Seen, accepted, component, decide};
use serde_json::{from_value, json};

/// Applies the accepted spec and the StatefulSets of the plan. Pods are created but never replaced.
pub fn apply(seen: &mut Observed, spec: &str) -> ValidatedShop {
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
    shop
}

/// The entries of a list that the test has made known.
pub fn known<T>(seen: &mut Seen<Vec<T>>) -> &mut Vec<T> {
    match seen {
        Seen::Known(all) => all,
        Seen::Absent | Seen::Unknown(_) => panic!("the list is known"),
    }
}

/// Gives the first member of each StatefulSet a bound claim, unless it has one.
pub fn claim_volumes(seen: &mut Observed) {
    for set in known(&mut seen.stateful_sets).clone() {
        let mut claim = set.spec.unwrap().volume_claim_templates.unwrap().remove(0);
        claim.metadata.name = Some(format!("data-{}-0", set.metadata.name.unwrap()));
        claim.status = from_value(json!({"phase": "Bound"})).unwrap();
        let claims = known(&mut seen.claims);
        if claims.iter().all(|it| it.metadata.name != claim.metadata.name) {
            claims.push(claim);
        }
    }
}
