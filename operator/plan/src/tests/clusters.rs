//! What shared clusters, node autoscalers and load balancers require of the planned objects.

use super::zones::object;
use super::*;
use crate::accepted::AcceptedSpec;
use crate::fixtures::{deployment, inputs, shop_of};

const ALL_PARTS: &str = "storage: {buckets: [images]}\nkafka: {}\nopensearch: {}\nobservability: {mode: embedded}
postgres: {image: custom, orders: {pooler: {resources: {requests: {cpu: 3}}}}, catalog: {resources: {limits: {cpu: 1}}}}
services: {reviews: {image: reviews, port: 8080, envFrom: [{secretRef: {name: keys}}]}}";

fn pods(plan: &Plan) -> impl Iterator<Item = (&str, &Value)> {
    let bodies = plan
        .objects
        .iter()
        .filter_map(|it| Some((it.name(), &it.applied()?["spec"]["template"]["spec"])));
    bodies.filter(|(_, pod)| pod.is_object())
}

pub(super) fn problems(spec: &str) -> String {
    let problems = validate(&deployment(spec), &inputs(), &ImmutableShape::default()).expect_err(spec);
    Vec::from_iter(problems.iter().map(ToString::to_string)).join("; ")
}

#[test]
fn every_container_can_have_all_requests_and_limits() {
    let plan = everything(&shop_of(&format!("defaultCpuLimit: 2\n{ALL_PARTS}")));
    for (name, pod) in pods(&plan) {
        for container in ["initContainers", "containers"]
            .iter()
            .filter_map(|list| pod[list].as_array())
            .flatten()
        {
            let resources = &container["resources"];
            let expected = match name {
                "demo-catalog-0" => "1",
                _ if container["name"] == "free-space" => "100m",
                "demo-orders-0-pooler" | "demo-orders-1-pooler" => "3000m",
                _ => "2000m",
            };
            assert_eq!(resources["limits"]["cpu"], expected, "{name}");
            let others = [
                &resources["limits"]["memory"],
                &resources["requests"]["memory"],
                &resources["requests"]["cpu"],
            ];
            assert!(others.iter().all(|it| it.is_string()), "{name}: {resources}");
        }
    }
    assert!(pods(&plan).count() > 30);
}

#[test]
fn all_pods_take_the_chosen_ids_or_leave_them_to_the_cluster() {
    for (wanted, id) in [
        ("assignedIds: true", Value::Null),
        ("runAsUser: 1000680000", json!(1_000_680_000)),
    ] {
        let plan = everything(&shop_of(&format!("podSecurity: {{{wanted}}}\n{ALL_PARTS}")));
        for (name, pod) in pods(&plan) {
            let context = &pod["securityContext"];
            assert_eq!(
                ["runAsUser", "runAsGroup", "fsGroup"].map(|it| &context[it]),
                [&id; 3],
                "{name}"
            );
            assert_eq!(context["runAsNonRoot"], true);
        }
        assert!(
            object(&plan, "Role", "demo-postgres")
                .to_string()
                .contains("endpoints/restricted")
        );
    }
}

#[test]
fn the_ids_can_be_changed_only_until_a_database_has_run() {
    let shop = deployment("podSecurity: {assignedIds: true}");
    let claim = json!({"metadata": {"name": "data"}, "spec": {"volumeName": "bound"}});
    let running = fixtures::pod("demo", "postgres", "orders-0", "demo-orders-0-0");
    let mut crashing = running.clone();
    crashing.status = None;
    let mut pooler = running.clone();
    let owner =
        json!([{"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "pooler", "uid": "u", "controller": true}]);
    pooler.metadata.owner_references = serde_json::from_value(owner).unwrap();
    for (before, pods, is_refused) in [
        ("{}", vec![], false),
        ("{}", vec![crashing, pooler], false),
        ("suspend: true", vec![], true),
        ("{}", vec![running], true),
    ] {
        let accepted = AcceptedSpec {
            shop: shop.metadata.uid.clone().unwrap(),
            spec: deployment(before).spec,
            release: None,
            floors: Default::default(),
        };
        let seen = Observed {
            accepted_spec: Seen::Known(accepted),
            claims: Seen::Known(vec![serde_json::from_value(claim.clone()).unwrap()]),
            pods: Seen::Known(pods),
            ..empty_world()
        };
        let refusal = crate::decide::validated(&shop, &inputs(), &seen)
            .err()
            .map(|it| it.to_string());
        assert_eq!(
            refusal.as_ref().map(|it| it.contains("must remain {}")),
            is_refused.then_some(true),
            "{refusal:?}"
        );
    }
}

#[test]
fn an_operator_that_would_restore_the_default_ids_is_kept_from_the_shop() {
    for (spec, format) in [
        ("{}", None),
        ("podSecurity: {}", None),
        ("podSecurity: {runAsUser: 2000}", Some("3")),
    ] {
        let plan = everything(&shop_of(spec));
        let mut bodies = plan.objects.iter().filter_map(|it| it.applied());
        let record = bodies.find(|it| it["data"][crate::accepted::FILE].is_string()).unwrap();
        assert_eq!(record["data"]["format"].as_str(), format, "{spec}");
    }
}

#[test]
fn only_a_custom_service_takes_its_environment_from_secrets() {
    let plan = everything(&shop_of(ALL_PARTS));
    let with_secrets =
        pods(&plan).filter(|(_, pod)| pod["containers"][0]["envFrom"] == json!([{"secretRef": {"name": "keys"}}]));
    assert_eq!(Vec::from_iter(with_secrets.map(|(name, _)| name)), ["demo-reviews"]);
    let refused = problems("services: {order: {envFrom: [{secretRef: {name: keys}}]}}");
    assert!(refused.contains("spec.services.order.envFrom"), "{refused}");
}

#[test]
fn karpenter_leaves_the_only_instance_of_a_datastore_alone() {
    let advice = |spec: &str, set: &str| {
        let plan = everything(&shop_of(spec));
        object(&plan, "StatefulSet", set)["spec"]["template"]["metadata"]["annotations"]
            [names::DO_NOT_DISRUPT_ANNOTATION]
            .clone()
    };
    assert_eq!(advice(ALL_PARTS, "demo-storage"), "true");
    assert_eq!(
        [advice(ALL_PARTS, "demo-orders-0"), advice(ALL_PARTS, "demo-logs")],
        [Value::Null, Value::Null]
    );
    let overruled = format!("pods: {{annotations: {{karpenter.sh/do-not-disrupt: 'false'}}}}\n{ALL_PARTS}");
    assert_eq!(advice(&overruled, "demo-storage"), "false");
}

#[test]
fn the_gateway_follows_its_load_balancer() {
    let settings = "loadBalancerClass: service.k8s.aws/nlb, loadBalancerSourceRanges: [192.0.2.0/24], drainTime: 2m";
    let plan = everything(&shop_of(&format!("gateway: {{serviceType: LoadBalancer, {settings}}}")));
    let service = &object(&plan, "Service", "demo-gateway")["spec"];
    assert_eq!(service["loadBalancerClass"], "service.k8s.aws/nlb");
    assert_eq!(service["loadBalancerSourceRanges"], json!(["192.0.2.0/24"]));
    let pod = &object(&plan, "Deployment", "demo-gateway")["spec"]["template"]["spec"];
    assert_eq!(
        pod["containers"][0]["lifecycle"]["preStop"]["exec"]["command"][5],
        "120"
    );
    assert_eq!(pod["terminationGracePeriodSeconds"], 145);
    let refused = problems("gateway: {loadBalancerSourceRanges: [192.0.2.1/24], drainTime: 1s}");
    for part in [
        "need serviceType LoadBalancer",
        "first address of a network",
        "between 5s and 10m",
    ] {
        assert!(refused.contains(part), "{refused}");
    }
}
