//! A field that stays as it is for now: the object is applied with what the cluster has there, which changes nothing.
//! Pure. Which field that is, the plan says.

use serde_json::Value;
use shop_plan::names::RESTARTED_ANNOTATION;
use shop_plan::object::FORMER_KEYS;
use shop_plan::topology::zones;

/// `body` with the live value at `field`, a JSON pointer; where there is none, the planned one counts.
pub fn with_live(body: &Value, live: &Value, field: &str) -> Value {
    let mut body = body.clone();
    if field == FORMER_KEYS {
        for (key, value) in live["data"].as_object().into_iter().flatten() {
            if body["data"][key].is_null() {
                body["data"][key] = value.clone();
            }
        }
        return body;
    }
    let live = live.pointer(field).filter(|live| !live.is_null());
    if let (Some(planned), Some(live)) = (body.pointer_mut(field), live) {
        let before = std::mem::replace(planned, live.clone());
        zones::carry_over(&before, planned);
        let annotations = planned.pointer_mut("/metadata/annotations");
        if let Some(annotations) = annotations.and_then(Value::as_object_mut) {
            // It stays its owner's, so that it can be changed at any moment.
            annotations.remove(RESTARTED_ANNOTATION);
        }
    }
    body
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use shop_plan::difference::{difference, stamped};

    fn set(replicas: u32, template: Value) -> Value {
        let spec = json!({"replicas": replicas, "template": template});
        json!({"kind": "StatefulSet", "metadata": {"name": "demo-cache"}, "spec": spec})
    }

    /// A second pass over what the first one wrote finds nothing to write.
    #[test]
    fn the_live_template_stays_and_the_rest_is_as_planned() {
        let ours = json!({"shop-operator.io/template": "old", "example.com/scrape": "true"});
        let mut annotations = ours.clone();
        annotations[RESTARTED_ANNOTATION] = json!("noon");
        let container = json!({"name": "main", "image": "old", "terminationMessagePath": "/dev/termination-log"});
        let template = json!({
            "metadata": {"annotations": annotations, "creationTimestamp": null},
            "spec": {"containers": [container]},
        });
        let new = json!({"metadata": {}, "spec": {"containers": [{"name": "main", "image": "new"}]}});
        let planned = set(3, new);
        let applied = with_live(&planned, &set(2, template.clone()), "/spec/template");
        assert_eq!(applied["spec"]["replicas"], 3);
        assert_eq!(applied["spec"]["template"]["spec"], template["spec"]);
        assert_eq!(applied["spec"]["template"]["metadata"]["annotations"], ours);
        let mut live = stamped(&applied);
        live["spec"]["template"] = template;
        let again = stamped(&with_live(&planned, &live, "/spec/template"));
        assert_eq!(difference(&again, &live), []);
    }

    #[test]
    fn the_limit_per_zone_is_never_held() {
        let template = |limit: Option<u32>, image: &str| {
            let mut template = json!({"metadata": {"annotations": {}}, "spec": {"image": image}});
            let mut rules = vec![json!({"topologyKey": "node", "maxSkew": 1})];
            if let Some(limit) = limit {
                template["metadata"]["annotations"]["shop-operator.io/members-per-zone"] = json!(limit.to_string());
                rules.push(json!({"topologyKey": "topology.kubernetes.io/zone", "maxSkew": limit, "minDomains": 64}));
            }
            template["spec"]["topologySpreadConstraints"] = json!(rules);
            set(4, template)
        };
        for (live, planned) in [(Some(1), Some(2)), (None, Some(1)), (Some(1), None), (None, None)] {
            let applied = with_live(&template(planned, "new"), &template(live, "old"), "/spec/template");
            assert_eq!(applied, template(planned, "old"));
        }
    }

    #[test]
    fn former_keys_stay_beside_the_planned_ones() {
        let planned = json!({"data": {"patroni.json": "new", "backup.json": "new"}});
        let live = json!({"data": {"start.py": "old", "backup.json": "old"}});
        let expected = json!({"data": {"patroni.json": "new", "backup.json": "new", "start.py": "old"}});
        assert_eq!(with_live(&planned, &live, FORMER_KEYS), expected);
        assert_eq!(with_live(&planned, &json!({}), FORMER_KEYS), planned);
    }

    #[test]
    fn what_is_lost_is_made_as_planned() {
        let map = json!({"kind": "ConfigMap", "data": {"valkey.conf": "new"}});
        assert_eq!(with_live(&map, &json!({"metadata": {}}), "/data"), map);
        let live = json!({"data": {"valkey.conf": "old"}});
        assert_eq!(with_live(&map, &live, "/data")["data"], live["data"]);
    }
}
