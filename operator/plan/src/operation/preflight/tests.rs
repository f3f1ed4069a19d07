//! The pods that test a new template, in a cluster with a service mesh, a quota on limits and volumes on nodes.

use super::*;
use crate::contract::Rollout;
use crate::fixtures::{empty_world, shop};
use crate::object::ComponentId;
use crate::observed::Seen;

const NAME: &str = "demo-payments-0-preflight-01234567";

/// As the API server shows it: the mesh's container runs on.
fn pod_that(tested: &Value) -> Pod {
    let running = json!({"running": {}});
    let statuses = [("a-mesh", &running), (CONTAINER, tested)].map(|(name, state)| {
        json!({"name": name, "state": state, "image": "i", "imageID": "",
            "ready": false, "restartCount": 0})
    });
    let pod = json!({"metadata": {"name": NAME}, "status": {"phase": "Running", "containerStatuses": statuses}});
    serde_json::from_value(pod).expect("a pod")
}

#[test]
fn the_container_that_is_tested_decides() {
    let ended = |end: Value| outcome(&pod_that(&json!({ "terminated": end })));
    assert_eq!(ended(json!({"exitCode": 0, "reason": "Completed"})), Preflight::Passed);
    let failed = |words: &str| Preflight::Failed(format!("pod {NAME}: the test ended with exit code {words}"));
    let missing = json!({"exitCode": 127, "reason": "Error", "message": "starting\nlibpq.so.5 is missing\n"});
    assert_eq!(ended(missing), failed("127: libpq.so.5 is missing"));
    assert_eq!(
        ended(json!({"exitCode": 137, "reason": "OOMKilled"})),
        failed("137: OOMKilled")
    );
    assert_eq!(outcome(&pod_that(&json!({"running": {}}))), Preflight::Pending);
    let unknown = outcome(&pod_that(&json!({"waiting": {"reason": "ImagePullBackOff"}})));
    assert_eq!(
        unknown,
        Preflight::Failed(format!("pod {NAME}: image i cannot be pulled"))
    );
}

/// What tests a new template with more CPU, a node selector and a label of the user's.
fn tests(pods: &Value, claims: &Value) -> Vec<Value> {
    let resources = json!({"requests": {"cpu": "500m", "memory": "1Gi"}, "limits": {"memory": "2Gi"}});
    let mut labels = names::labels("demo", "postgres", "payments-0");
    labels.insert("team".into(), "shop".into());
    let template = json!({
        "metadata": {"labels": labels, "annotations": {names::TEMPLATE_ANNOTATION: "0123456789abcdef"}},
        "spec": {
            "containers": [{"name": "postgres", "image": "new", "resources": resources}],
            "nodeSelector": {"disktype": "ssd"},
            "topologySpreadConstraints": [{"maxSkew": 1}],
        },
    });
    let set = json!({"kind": "StatefulSet", "metadata": {"name": "demo-payments-0"}, "spec": {
        "replicas": 2, "template": template}});
    let objects = [Object {
        component: ComponentId::from("postgres/payments"),
        wave: Wave::Data,
        body: Body::Applied(set),
    }];
    let rollout = Rollout {
        stateful_set: "demo-payments-0".into(),
        preflight: vec!["/usr/bin/patroni".into(), "--version".into()],
        restart_blocker: None,
        fails_to_start: false,
        primaries: None,
    };
    let seen = Observed {
        pods: Seen::Known(serde_json::from_value(pods.clone()).expect("pods")),
        claims: Seen::Known(serde_json::from_value(claims.clone()).expect("claims")),
        ..empty_world()
    };
    let set = PlannedSet::of(&shop(), &rollout, &objects, &seen).expect("it is planned");
    let (objects, outcome) = preflight(&shop(), &set, &seen);
    assert_eq!(outcome, Preflight::Pending);
    let body = |object: Object| object.applied().cloned().expect("a whole pod");
    objects.into_iter().map(body).collect()
}

#[test]
fn each_goes_where_its_pod_can_run_and_requests_only_what_is_new() {
    let pods = json!([
        {"metadata": {"name": "demo-payments-0-0"}, "spec": {"nodeName": "worker-1", "containers": [
            {"name": "a-mesh", "resources": {"requests": {"cpu": "100m"}}},
            {"name": "postgres", "resources": {"requests": {"cpu": "200m", "memory": "1Gi"}, "limits": {"memory": "1536Mi"}}},
        ]}},
        {"metadata": {"name": "demo-payments-0-1"}, "spec": {"containers": []}},
    ]);
    let leaves = json!({"name": "data-demo-payments-0-1", "deletionTimestamp": "2025-11-24T16:00:00Z"});
    let claims = json!([
        {"metadata": {"name": "data-demo-payments-0-0"}, "status": {"phase": "Bound"}},
        {"metadata": leaves, "status": {"phase": "Bound"}},
    ]);
    let tests = tests(&pods, &claims);
    assert_eq!(tests.len(), 2);
    assert_ne!(tests[0]["metadata"]["name"], tests[1]["metadata"]["name"]);
    let (first, second) = (&tests[0]["spec"], &tests[1]["spec"]);
    let resources = |spec: &Value| spec["containers"][0]["resources"].clone();
    let increase = json!({"requests": {"cpu": "300m", "memory": "0"}, "limits": {"memory": "512Mi"}});
    assert_eq!(resources(first), increase);
    let all = json!({"requests": {"cpu": "500m", "memory": "1Gi"}, "limits": {"memory": "2Gi"}});
    assert_eq!(resources(second), all);
    assert_eq!(first["nodeSelector"], json!({"disktype": "ssd"}));
    assert_eq!(first["topologySpreadConstraints"], json!([{"maxSkew": 1}]));
    let its_node = json!([{"weight": 100, "preference": {"matchFields": [
        {"key": "metadata.name", "operator": "In", "values": ["worker-1"]}]}}]);
    assert_eq!(first["affinity"]["nodeAffinity"][PREFERRED], its_node);
    assert_eq!(second["affinity"]["nodeAffinity"][PREFERRED], json!([]));
    let its_volume = json!([{"name": "data", "persistentVolumeClaim": {"claimName": "data-demo-payments-0-0"}}]);
    assert_eq!(first["volumes"], its_volume);
    assert_eq!(second["volumes"], json!([]), "it would keep the claim from going");
}

#[test]
fn without_any_pod_there_are_tests_that_no_service_finds() {
    let tests = tests(&json!([]), &json!([]));
    assert_eq!(tests.len(), 2);
    let meta = &tests[0]["metadata"];
    assert_eq!(meta["labels"]["team"], "shop");
    assert_eq!(meta["labels"][names::COMPONENT], "preflight");
    assert_eq!(meta["annotations"], json!({}));
}

/// Or a selector that excludes its node would pass, and it would come back with that.
#[test]
fn a_member_that_is_away_is_tested_where_its_volume_is() {
    let claims = json!([{"metadata": {"name": "data-demo-payments-0-0"}, "status": {"phase": "Bound"}}]);
    let stops = json!({"metadata": {"name": "demo-payments-0-0", "deletionTimestamp": "2025-11-24T16:00:00Z"}});
    for pods in [json!([]), json!([stops])] {
        let volume = &tests(&pods, &claims)[0]["spec"]["volumes"][0];
        assert_eq!(volume["persistentVolumeClaim"]["claimName"], "data-demo-payments-0-0");
    }
}

#[test]
fn the_test_gets_the_files_of_init_containers_but_not_the_data() {
    let [data, binary] = ["data", "binary"].map(|name| json!({"name": name}));
    let template = json!({
        "initContainers": [{"volumeMounts": [binary], "resources": {"requests": {"cpu": "4"}}}],
        "containers": [{"volumeMounts": [data, binary]}],
        "volumes": [{"name": "config"}, binary],
    });
    let small = json!({"requests": {"cpu": "0m"}});
    let mut spec = json!({"volumes": [data], "containers": [{"resources": small}]});
    add_init_containers(&mut spec, &template);
    let container = json!({"volumeMounts": [binary], "resources": small});
    let expected = json!({"volumes": [data, binary], "initContainers": [container], "containers": [container]});
    assert_eq!(spec, expected);
}
