//! What we made and no longer want. Deletes only what this very shop controls, only kinds we make, only when the watches
//! are complete, and nothing of a component the plan says to keep. Claims are never pruned.

use super::{Applier, ApplyError, object, refused};
use crate::cache::{Entry, ObjectKey};
use crate::kinds::{Use, index_of, kind_at};
use kube::api::{DeleteParams, Preconditions, PropagationPolicy};
use shop_plan::names;
use shop_plan::object::{Body, ComponentId, Object, Plan};
use std::collections::HashSet;

/// Objects to delete, the last wave first. Pure.
fn surplus(plan: &Plan, owner: &str, entries: Vec<(ObjectKey, Entry)>) -> Vec<(ObjectKey, Entry, ComponentId)> {
    let secrets = plan.secrets().map(|name| (super::secret::kind(), name.to_owned()));
    let wanted: HashSet<ObjectKey> = plan.objects.iter().filter_map(key_of).chain(secrets).collect();
    // Whoever switches them off is locked out now, and cannot wait for an upgrade.
    let is_policy = |key: &ObjectKey| kind_at(key.0).kind == "NetworkPolicy";
    let has_policies = wanted.iter().any(is_policy);
    // It would undo the number of pods that is wanted instead.
    let is_rival = |(kind, name): &ObjectKey| {
        let has_target = index_of("Deployment").is_some_and(|of| wanted.contains(&(of, name.clone())));
        kind_at(*kind).kind == "HorizontalPodAutoscaler" && has_target && plan.knows_autoscalers
    };
    let mut surplus: Vec<_> = entries
        .into_iter()
        .filter(|(key, entry)| {
            kind_at(key.0).used == Use::Made
                && kind_at(key.0).kind != "PersistentVolumeClaim"
                && entry.owner.as_deref() == Some(owner)
                && !entry.deleting
                && !wanted.contains(key)
        })
        .map(|(key, entry)| {
            let component = component_of(&entry);
            (key, entry, component)
        })
        .filter(|(key, _, component)| {
            !plan.keep.contains(component) || (is_policy(key) && !has_policies) || is_rival(key)
        })
        .collect();
    surplus.sort_by(|one, other| other.0.cmp(&one.0));
    surplus
}

fn key_of(object: &Object) -> Option<ObjectKey> {
    match &object.body {
        Body::Applied(body) => Some((
            index_of(body["kind"].as_str()?)?,
            body["metadata"]["name"].as_str()?.to_owned(),
        )),
        Body::Generated {
            name,
            labels: _,
            keys: _,
        } => Some((index_of("Secret")?, name.clone())),
    }
}

fn component_of(entry: &Entry) -> ComponentId {
    let value = entry.value();
    ComponentId(
        value["metadata"]["annotations"][names::COMPONENT_ANNOTATION]
            .as_str()
            .unwrap_or_default()
            .to_owned(),
    )
}

/// Deletes the surplus; the uid as precondition, so that never a namesake goes. Until the whole plan `is_applied`, what it
/// replaces may still be needed, except an autoscaler.
pub async fn prune(applier: &Applier<'_>, plan: &Plan, is_applied: bool) -> (Vec<String>, Vec<ApplyError>) {
    let owner = applier.shop.metadata.uid.as_deref().unwrap_or_default();
    if owner.is_empty() || !applier.context.cache.complete(&applier.key.namespace) {
        return (Vec::new(), Vec::new());
    }
    let (mut deleted, mut failed) = (Vec::new(), Vec::new());
    for ((kind, name), entry, component) in surplus(plan, owner, applier.context.cache.entries(applier.key)) {
        if !is_applied && kind_at(kind).kind != "HorizontalPodAutoscaler" {
            continue;
        }
        let preconditions = Preconditions {
            uid: Some(entry.uid),
            resource_version: None,
        };
        let params = DeleteParams {
            preconditions: Some(preconditions),
            propagation_policy: Some(PropagationPolicy::Background),
            ..DeleteParams::default()
        };
        match object::api(applier, kind).delete(&name, &params).await {
            Ok(_) => {
                applier.memory.lock().stayed.remove(&object::path(kind, &name));
                if kind == super::secret::kind() {
                    applier.memory.lock().secrets.remove(&name);
                    applier.memory.lock().certificates.forget(&name);
                }
                applier
                    .context
                    .metrics
                    .writes
                    .with_label_values(&[kind_at(kind).kind])
                    .inc();
                deleted.push(format!("{} {name} deleted", kind_at(kind).kind));
            }
            Err(kube::Error::Api(status)) if status.is_not_found() || status.is_conflict() => {}
            Err(error) => failed.push(refused(&component, kind_at(kind).kind, &name, &error)),
        }
    }
    (deleted, failed)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cache::{Cache, ShopKey};
    use crate::kinds::KindIndex;
    use kube::api::DynamicObject;
    use serde_json::json;

    fn cache(kind: &str, name: &str, owner: Option<&str>) -> (Cache, ShopKey) {
        let owners = owner.map(|uid| json!([{"apiVersion": "v", "kind": "ShopDeployment", "name": "demo", "uid": uid, "controller": true}]));
        let object: DynamicObject = serde_json::from_value(json!({"metadata": {
            "name": name, "namespace": "default", "uid": "u", "resourceVersion": "1", "ownerReferences": owners,
            "labels": {"app.kubernetes.io/instance": "demo"},
            "annotations": {"shop-operator.io/component": "service/old"},
        }}))
        .expect("an object");
        let cache = Cache::default();
        let kind: KindIndex = index_of(kind).expect("in the table");
        cache.put(kind, &object);
        (
            cache,
            ShopKey {
                namespace: "default".into(),
                name: "demo".into(),
            },
        )
    }

    fn names(plan: &Plan, (cache, key): (Cache, ShopKey)) -> Vec<String> {
        surplus(plan, "shop", cache.entries(&key))
            .into_iter()
            .map(|((_, name), _, _)| name)
            .collect()
    }

    #[test]
    fn what_we_made_and_no_longer_want_goes() {
        assert_eq!(
            names(&Plan::default(), cache("Deployment", "demo-old", Some("shop"))),
            ["demo-old"]
        );
    }

    #[test]
    fn what_belongs_to_nobody_or_to_others_stays() {
        assert!(names(&Plan::default(), cache("Deployment", "demo-old", None)).is_empty());
        assert!(names(&Plan::default(), cache("Deployment", "demo-old", Some("another"))).is_empty());
    }

    #[test]
    fn claims_and_kept_components_stay() {
        assert!(names(&Plan::default(), cache("PersistentVolumeClaim", "data-0", Some("shop"))).is_empty());
        let keep = Plan {
            keep: vec![ComponentId("service/old".into())],
            ..Plan::default()
        };
        assert!(names(&keep, cache("Deployment", "demo-old", Some("shop"))).is_empty());
    }

    #[test]
    fn an_autoscaler_that_is_switched_off_goes_also_from_a_kept_component() {
        let mut plan = Plan {
            keep: vec![ComponentId("service/old".into())],
            objects: vec![Object {
                component: "service/old".into(),
                wave: shop_plan::object::Wave::Work,
                body: Body::Applied(json!({"kind": "Deployment", "metadata": {"name": "demo-old"}})),
            }],
            ..Plan::default()
        };
        let old = || cache("HorizontalPodAutoscaler", "demo-old", Some("shop"));
        assert!(names(&plan, old()).is_empty());
        plan.knows_autoscalers = true;
        assert_eq!(names(&plan, old()), ["demo-old"]);
    }

    #[test]
    fn policies_that_are_switched_off_go_also_from_kept_components() {
        let mut plan = Plan {
            keep: vec![ComponentId("service/old".into())],
            ..Plan::default()
        };
        let old = || cache("NetworkPolicy", "demo-old", Some("shop"));
        assert_eq!(names(&plan, old()), ["demo-old"]);
        plan.objects.push(Object {
            component: "gateway".into(),
            wave: shop_plan::object::Wave::Network,
            body: Body::Applied(json!({"kind": "NetworkPolicy", "metadata": {"name": "demo-gateway"}})),
        });
        assert!(names(&plan, old()).is_empty());
    }
}
