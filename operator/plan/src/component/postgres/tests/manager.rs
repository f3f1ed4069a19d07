//! The instance manager reaches custom images, and the pods of earlier releases keep their scripts.

use crate::fixtures::{self, empty_world, shop, shop_of};
use crate::names::FILES_ANNOTATION;
use crate::object::{FORMER_KEYS, Plan};
use crate::observed::{Observed, Seen};
use serde_json::{Value, json};

const SET: &str = "demo-orders-0";

fn body(plan: &Plan, kind: &str, name: &str) -> Value {
    let found = plan.objects.iter().find(|it| it.kind() == kind && it.name() == name);
    found.unwrap().applied().unwrap().clone()
}

#[test]
fn a_custom_image_runs_the_instance_manager_of_the_installation() {
    let [standard, custom] = [shop(), shop_of("postgres: {image: 'mine:17'}")];
    let [standard, custom] = [standard, custom].map(|shop| crate::plan(&shop, &empty_world()).unwrap());
    for (kind, name) in [("StatefulSet", SET), ("Deployment", "demo-orders-0-pooler")] {
        let [standard, custom] =
            [&standard, &custom].map(|plan| body(plan, kind, name)["spec"]["template"]["spec"].take());
        assert!(standard["initContainers"].is_null());
        let (copy, server) = (&custom["initContainers"][0], &custom["containers"][0]);
        assert_eq!(server["image"], "mine:17");
        assert_eq!(copy["image"], standard["containers"][0]["image"]);
        let staging = &copy["volumeMounts"][0];
        let mut mounts = server["volumeMounts"].as_array().unwrap().iter();
        let binary = mounts.find(|mount| mount["name"] == staging["name"]).unwrap();
        assert_eq!(binary["mountPath"], server["command"][0]);
        let path = [&staging["mountPath"], &binary["subPath"]].map(|part| part.as_str().unwrap());
        assert_eq!(copy["command"][2], path.join("/"));
    }
}

#[test]
fn the_scripts_stay_in_the_config_map_until_the_last_pod_of_an_earlier_release_is_gone() {
    let set = body(&crate::plan(&shop(), &empty_world()).unwrap(), "StatefulSet", SET);
    let template = &set["spec"]["template"];
    let config_map = template["spec"]["volumes"][0]["configMap"]["name"].as_str().unwrap();
    let held = |pods| {
        let seen = Observed {
            stateful_sets: Seen::Known(vec![serde_json::from_value(set.clone()).unwrap()]),
            pods,
            ..empty_world()
        };
        let mut held = crate::plan(&shop(), &seen).unwrap().held.into_iter();
        held.find(|it| it.kind == "ConfigMap" && it.name == config_map)
            .map(|it| it.field)
    };
    let pod = |name: &str, annotations: &Value| {
        let mut pod = fixtures::pod("demo", "postgres", "orders-0", name);
        pod.metadata.annotations = serde_json::from_value(annotations.clone()).unwrap();
        pod
    };
    let mut annotations = template["metadata"]["annotations"].clone();
    let upgraded = pod("demo-orders-0-1", &annotations);
    annotations.as_object_mut().unwrap().remove(FILES_ANNOTATION).unwrap();
    annotations[crate::names::TEMPLATE_ANNOTATION] = json!("earlier");
    let mixed = vec![pod("demo-orders-0-0", &annotations), upgraded.clone()];
    assert_eq!(held(Seen::Known(mixed)).as_deref(), Some(FORMER_KEYS));
    assert_eq!(held(Seen::Unknown("not listed".into())).as_deref(), Some(FORMER_KEYS));
    assert_eq!(held(Seen::Known(vec![upgraded])), None);
}
