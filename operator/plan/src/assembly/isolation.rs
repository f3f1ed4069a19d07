//! A NetworkPolicy for each workload. It admits the callers that the workload's component declares, and so nobody else.
//! See docs/decisions/isolation.md.

use crate::component::observability::{self, COLLECTOR, METRICS};
use crate::component::{gateway, service};
use crate::contract::{Caller, Listener};
use crate::datastore::region::LINK;
use crate::names;
use crate::names::ALL_IN_ONE;
use crate::object::{Body, Object, Wave};
use crate::shop::ValidatedShop;
use serde_json::{Value, json};
use shop_contract::service::BuiltIn;

/// Kubernetes puts it on every namespace.
const NAMESPACE_LABEL: &str = "kubernetes.io/metadata.name";

pub fn policies(shop: &ValidatedShop, objects: &[Object], listeners: &[Listener]) -> Vec<Object> {
    let is_isolated = |object: &&Object| matches!(object.kind(), "Deployment" | "StatefulSet");
    let workloads = objects.iter().filter(is_isolated);
    let workloads = workloads.filter(|_| shop.spec.network_policy.enabled);
    workloads.filter_map(|one| policy(shop, one, listeners)).collect()
}

fn policy(shop: &ValidatedShop, workload: &Object, listeners: &[Listener]) -> Option<Object> {
    let labels = &workload.applied()?["metadata"]["labels"];
    let (component, name) = (labels[names::COMPONENT].as_str()?, labels[names::NAME].as_str()?);
    let rule = |listener: &Listener| {
        let (first, last) = listener.ports.clone().into_inner();
        let mut rule = json!({"ports": [{"protocol": listener.protocol, "port": first}]});
        if last > first {
            rule["ports"][0]["endPort"] = json!(last);
        }
        let is_public =
            listener.callers.contains(&Caller::Customers) && shop.spec.network_policy.gateway_namespaces.is_empty();
        if !is_public && !listener.callers.contains(&Caller::OtherRegion) {
            let callers = listener.callers.iter();
            rule["from"] = callers.flat_map(|caller| peers(shop, component, caller)).collect();
        }
        // An empty list would admit everybody.
        (rule["from"] != json!([])).then_some(rule)
    };
    let own = listeners.iter().filter(|listener| listener.pods == name);
    let body = json!({
        "apiVersion": "networking.k8s.io/v1",
        "kind": "NetworkPolicy",
        "metadata": {"name": workload.name(), "labels": names::labels(&shop.name, component, name)},
        "spec": {
            "podSelector": {"matchLabels": names::selector(&shop.name, component, name)},
            "policyTypes": ["Ingress"],
            "ingress": Vec::from_iter(own.filter_map(rule)),
        },
    });
    Some(Object {
        component: workload.component.clone(),
        wave: Wave::Network,
        body: Body::Applied(body),
    })
}

/// `own` is the label `component` of the pods that are called.
fn peers(shop: &ValidatedShop, own: &str, caller: &Caller) -> Vec<Value> {
    let pods = |component, name| json!({"podSelector": {"matchLabels": names::selector(&shop.name, component, name)}});
    let namespace = |name: &str| json!({"namespaceSelector": {"matchLabels": {NAMESPACE_LABEL: name}}});
    let installed = |name: &str| {
        let mut peer = namespace(shop.installation.split('/').next().unwrap_or_default());
        peer["podSelector"] = json!({"matchLabels": {names::NAME: name}});
        peer
    };
    let all_services = json!({names::INSTANCE: shop.name, names::COMPONENT: service::NAME});
    let services = |operator: &str, programs: Vec<String>| {
        let named = json!({"key": names::NAME, "operator": operator, "values": programs});
        json!({"podSelector": {"matchLabels": all_services, "matchExpressions": [named]}})
    };
    match caller {
        Caller::Customers => {
            let theirs = shop.spec.network_policy.gateway_namespaces.iter();
            theirs.map(|name| namespace(name)).collect()
        }
        Caller::Namespace(name) => vec![namespace(name)],
        Caller::Operator => vec![installed(names::OPERATOR)],
        Caller::Drills => vec![installed(names::DRILL_RUNNER)],
        Caller::Rehearsals => {
            let labels = json!({"shop-operator.io/rehearsals-of": shop.installation.split('/').next()});
            vec![json!({"namespaceSelector": {"matchLabels": labels}})]
        }
        Caller::Gateway => vec![pods(gateway::NAME, gateway::NAME)],
        Caller::Collector => vec![pods(observability::NAME, COLLECTOR)],
        Caller::RegionLink => vec![pods(LINK, LINK)],
        Caller::OtherRegion => Vec::new(),
        Caller::Databases => {
            let labels = json!({names::INSTANCE: shop.name, names::COMPONENT: crate::component::postgres::NAME});
            vec![json!({"podSelector": {"matchLabels": labels}})]
        }
        Caller::Monitoring => {
            let theirs = shop.spec.network_policy.monitoring_namespaces.iter();
            let theirs = theirs.map(|name| namespace(name));
            theirs.chain([pods(observability::NAME, METRICS)]).collect()
        }
        Caller::UsersOf(used) => vec![services("In", programs(shop, |service| service.uses.contains(used)))],
        Caller::CustomServices => vec![services("NotIn", programs(shop, |_| true))],
        Caller::AllServices => vec![json!({"podSelector": {"matchLabels": all_services}})],
        Caller::Own(name) => vec![pods(own, name)],
    }
}

/// The labels `name` of these built-in services and their workers, in any size: while a shop changes its size, the single
/// process runs beside the separate ones.
fn programs(shop: &ValidatedShop, is_wanted: impl Fn(&BuiltIn) -> bool) -> Vec<String> {
    let mut programs = vec![ALL_IN_ONE.to_owned()];
    let all = shop_contract::service::all(shop.spec.postgres.placement());
    for BuiltIn { name, workers, .. } in all.iter().filter(|service| is_wanted(service)) {
        programs.push((*name).to_owned());
        programs.extend(workers.iter().map(|worker| format!("{name}-{worker}")));
    }
    programs
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::component;
    use crate::fixtures::{empty_world, shop_of};

    const EVERYTHING: &str = "observability: {mode: embedded}\nstorage: {buckets: [files]}\n\
        services: {mine: {image: 'registry.example/mine:1', port: 3000}}";

    fn planned(spec: &str) -> Vec<Value> {
        let plan = crate::plan(&shop_of(spec), &empty_world()).unwrap();
        let policies = plan.objects.iter().filter(|object| object.kind() == "NetworkPolicy");
        policies.filter_map(Object::applied).cloned().collect()
    }

    fn callers(spec: &str, workload: &str, port: u16) -> String {
        let all = planned(spec);
        let policy = all.iter().find(|one| one["metadata"]["name"] == workload).unwrap();
        let rules = policy["spec"]["ingress"].as_array().unwrap();
        rules.iter().find(|rule| rule["ports"][0]["port"] == port).unwrap()["from"].to_string()
    }

    #[test]
    fn every_workload_is_isolated_before_it_starts_and_no_port_is_forgotten() {
        let (shop, all) = (shop_of(EVERYTHING), planned(EVERYTHING));
        let components = component::all(&shop);
        let plans = components.iter().map(|one| one.plan(&shop, &empty_world()).unwrap());
        for object in plans.flat_map(|plan| plan.objects) {
            let pod = object.applied().map(|body| &body["spec"]["template"]["spec"]);
            let Some(containers) = pod.and_then(|pod| pod["containers"].as_array()) else {
                continue;
            };
            let policy = all.iter().find(|one| one["metadata"]["name"] == object.name());
            let policy = policy.unwrap_or_else(|| panic!("{} has no policy", object.name()));
            let rules = policy["spec"]["ingress"].as_array().unwrap();
            for port in containers.iter().filter_map(|one| one["ports"].as_array()).flatten() {
                let is_open = |rule: &Value| rule["ports"][0]["port"] == port["containerPort"];
                assert!(rules.iter().any(is_open), "{} {port}", object.name());
            }
        }
    }

    #[test]
    fn a_listener_without_callers_admits_nobody() {
        let shop = shop_of("");
        let objects = crate::contract::Component::plan(&gateway::Gateway, &shop, &empty_world());
        let found = policies(&shop, &objects.unwrap().objects, &[Listener::new("gateway", 1, [])]);
        assert_eq!(found[0].applied().unwrap()["spec"]["ingress"], json!([]));
    }

    #[test]
    fn a_shop_that_outgrows_its_single_process_still_admits_it() {
        let admitted = callers("", "demo-payments-0-pooler", 6433);
        assert!(
            admitted.contains(r#"["all-in-one","payment","payment-work","reconciliation","reconciliation-work"]"#),
            "{admitted}"
        );
    }

    #[test]
    fn the_shards_admit_the_payment_service_only_if_they_store_payments() {
        let admits = |spec| {
            let all = planned(spec);
            let policy = all.iter().find(|one| one["metadata"]["name"] == "demo-orders-0-pooler");
            policy.unwrap().to_string().contains("payment-work")
        };
        assert_eq!(["", "postgres: {paymentsDatabase: orders}"].map(admits), [false, true]);
    }

    #[test]
    fn a_gateway_behind_an_ingress_admits_that_and_synthetic_orders() {
        assert_eq!(callers("", "demo-gateway", 8080), "null");
        let named = callers("networkPolicy: {gatewayNamespaces: [ingress]}", "demo-gateway", 8080);
        assert!(
            named.contains(r#":"ingress""#) && named.contains(names::OPERATOR),
            "{named}"
        );
    }

    #[test]
    fn the_user_names_who_monitors_or_wants_no_policies() {
        assert!(callers("", "demo-order", 8081).contains(r#":"monitoring""#));
        let named = callers("networkPolicy: {monitoringNamespaces: [ours]}", "demo-order", 8081);
        assert!(named.contains(r#":"ours""#) && !named.contains("monitoring"), "{named}");
        assert_eq!(planned("networkPolicy: {enabled: false}"), Vec::<Value>::new());
    }
}
