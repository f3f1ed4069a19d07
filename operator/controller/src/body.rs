//! What is kept of an object: its body for comparing, and for reading a slimmer one without what no decision looks at (a
//! pod's volumes and environment, a workload's pod template). Pure. Keeps the memory small and a pass short.

use crate::kinds::{Keep, Kind};
use kube::api::{DynamicObject, ObjectMeta};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Body {
    /// For comparing with what is wanted.
    pub whole: String,
    slim: Option<String>,
}

impl Body {
    /// For reading.
    pub fn slim(&self) -> &str {
        self.slim.as_ref().unwrap_or(&self.whole)
    }
}

/// `ours`: a shop controls the object itself, so it is compared; a pod of a StatefulSet never is.
pub fn body_of(kind: &Kind, object: &DynamicObject, ours: bool) -> Body {
    let mut meta = object.metadata.clone();
    meta.managed_fields = None;
    if kind.kind == "Pod" {
        // A database under load writes there every few seconds how far it is, which is no news.
        meta.resource_version = None;
        if let Some(annotations) = &mut meta.annotations {
            annotations.remove("status");
        }
    }
    if kind.kind == "HorizontalPodAutoscaler" {
        // Nor is the CPU that it has seen last.
        meta.resource_version = None;
        let status = &object.data["status"];
        let status = json!({"desiredReplicas": status["desiredReplicas"], "conditions": status["conditions"]});
        let whole = text(&meta, &json!({"spec": object.data["spec"], "status": status}));
        return Body { whole, slim: None };
    }
    if kind.keep == Keep::Metadata {
        let ours = |(key, _): &(String, String)| key.starts_with("shop-operator.io/");
        let annotations = meta.annotations.map(|all| all.into_iter().filter(ours).collect());
        let whole = text(&ObjectMeta { annotations, ..meta }, &Value::Null);
        return Body { whole, slim: None };
    }
    let slim = slimmed(kind.kind, &object.data).map(|data| text(&meta, &data));
    match slim {
        Some(whole) if kind.kind == "Pod" && !ours => Body { whole, slim: None },
        slim => Body {
            whole: text(&meta, &object.data),
            slim,
        },
    }
}

/// Data are plain maps; were they ever not, the empty body counts as "differs".
fn text(meta: &ObjectMeta, data: &Value) -> String {
    let object = DynamicObject {
        types: None,
        metadata: meta.clone(),
        data: data.clone(),
    };
    let written = match data {
        Value::Null => serde_json::to_string(&json!({ "metadata": meta })),
        _ => serde_json::to_string(&object),
    };
    written.unwrap_or_default()
}

/// `None` for a kind that is read whole.
fn slimmed(kind: &str, data: &Value) -> Option<Value> {
    match kind {
        "Pod" => Some(json!({"spec": slim_pod(&data["spec"]), "status": data["status"]})),
        "StatefulSet" | "Deployment" => {
            let mut data = data.clone();
            let template = data.get_mut("spec")?.get_mut("template")?.as_object_mut()?;
            template.remove("spec");
            Some(data)
        }
        _ => None,
    }
}

fn slim_pod(spec: &Value) -> Value {
    let kept = ["name", "image", "ports", "resources"];
    let slim = |container: &Value| -> Value {
        let fields = kept
            .iter()
            .filter_map(|key| Some(((*key).to_owned(), container.get(*key)?.clone())));
        Value::Object(Map::from_iter(fields))
    };
    let containers: Vec<Value> = spec["containers"].as_array().into_iter().flatten().map(slim).collect();
    match spec.get("nodeName") {
        Some(node) => json!({"nodeName": node, "containers": containers}),
        None => json!({ "containers": containers }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kinds::{index_of, kind_at};
    use k8s_openapi::api::apps::v1::StatefulSet;
    use k8s_openapi::api::core::v1::Pod;

    fn body(kind: &str, object: Value, ours: bool) -> Body {
        let object = serde_json::from_value(object).expect("an object");
        body_of(kind_at(index_of(kind).expect("in the table")), &object, ours)
    }

    #[test]
    fn a_pod_keeps_where_it_runs_and_what_it_requests() {
        let pod = json!({"metadata": {"name": "p"}, "status": {"podIP": "1.2.3.4"}, "spec": {"nodeName": "node1",
            "volumes": [{"name": "v"}],
            "containers": [{"name": "c", "image": "i", "ports": [{"name": "api", "containerPort": 8009}],
                "env": [{"name": "X"}], "resources": {"requests": {"cpu": "1"}}}]}});
        let body = body("Pod", pod, false);
        assert_eq!(body.whole, body.slim());
        let pod: Pod = serde_json::from_str(body.slim()).expect("still a pod");
        let spec = pod.spec.expect("kept");
        assert_eq!((spec.node_name.as_deref(), spec.volumes), (Some("node1"), None));
        assert!(spec.containers[0].env.is_none() && spec.containers[0].resources.is_some());
        assert!(spec.containers[0].ports.is_some(), "where it is asked");
    }

    #[test]
    fn a_pod_tells_for_which_passwords_it_was_made() {
        use shop_plan::passwords::{Step, step};
        use shop_plan::{Observed, Seen, fixtures};
        let mut shop = fixtures::shop();
        shop.password_step = Step(4);
        let plan = shop_plan::plan(&shop, &fixtures::unknown_world()).expect("a plan");
        let is_it = |object: &&shop_plan::Object| (object.kind(), object.name()) == ("Deployment", "demo-order");
        let planned = plan.objects.iter().find(is_it).and_then(|object| object.applied());
        let pod = body(
            "Pod",
            planned.expect("it is planned")["spec"]["template"].clone(),
            false,
        );
        let seen = Observed {
            pods: Seen::Known(vec![serde_json::from_str(pod.slim()).expect("a pod")]),
            ..fixtures::empty_world()
        };
        assert_eq!(step(&seen), Step(4));
    }

    #[test]
    fn a_workload_is_compared_whole_and_read_without_its_pod_template() {
        let set = json!({"metadata": {"name": "s"}, "spec": {"serviceName": "s", "selector": {}, "template": {
            "metadata": {"annotations": {"a": "b"}}, "spec": {"containers": [{"name": "c"}]}}}});
        let body = body("StatefulSet", set, true);
        let whole: Value = serde_json::from_str(&body.whole).expect("JSON");
        assert_eq!(whole["spec"]["template"]["spec"]["containers"][0]["name"], "c");
        let set: StatefulSet = serde_json::from_str(body.slim()).expect("still a StatefulSet");
        let template = set.spec.expect("kept").template;
        assert!(template.spec.is_none() && template.metadata.is_some());
    }
}
