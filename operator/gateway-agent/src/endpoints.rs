//! The pods behind each Service. While they are unknown, a service is reached at its Service's own address.

use crate::kubernetes;
use k8s_openapi::api::discovery::v1::EndpointSlice;
use kube::runtime::watcher;
use kube::{Client, ResourceExt};
use serde_json::{Value, json};
use shop_contract::gateway::Endpoints;
use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::sync::Arc;
use tokio::sync::watch;

const SERVICE_LABEL: &str = "kubernetes.io/service-name";

/// By the name of their Service.
type Pods = BTreeMap<String, BTreeSet<SocketAddr>>;

#[derive(Clone, Default, PartialEq)]
pub struct Known {
    pods: Pods,
    is_current: bool,
}

/// `labels` are those of the shop's EndpointSlices.
pub fn follow(client: Client, labels: String) -> watch::Receiver<Known> {
    let (tell, known) = watch::channel(Known::default());
    let which = watcher::Config::default().labels(&labels);
    tokio::spawn(kubernetes::follow(client, which, move |slices| {
        tell.send_if_modified(|known| {
            let next = Known {
                is_current: slices.is_ok(),
                pods: slices.map_or_else(|_| known.pods.clone(), |slices| choose(&slices, &known.pods)),
            };
            std::mem::replace(known, next) != *known
        });
    }));
    known
}

/// Those that are ready. Where none is, the last that were, while they exist: they may be merely slow, or still stopping.
fn choose(slices: &[Arc<EndpointSlice>], before: &Pods) -> Pods {
    let (mut ready, mut former) = (Pods::new(), Pods::new());
    for slice in slices {
        let port = slice.ports.iter().flatten().find_map(|port| port.port);
        let port = port.and_then(|port| u16::try_from(port).ok());
        let (Some(service), Some(port)) = (slice.labels().get(SERVICE_LABEL), port) else {
            continue;
        };
        for endpoint in &slice.endpoints {
            let Some(ip) = endpoint.addresses.first().and_then(|ip| ip.parse().ok()) else {
                continue;
            };
            let address = SocketAddr::new(ip, port);
            // Kubernetes has an unknown state count as ready.
            if endpoint.conditions.as_ref().and_then(|all| all.ready) != Some(false) {
                ready.entry(service.clone()).or_default().insert(address);
            } else if before.get(service).is_some_and(|all| all.contains(&address)) {
                former.entry(service.clone()).or_default().insert(address);
            }
        }
    }
    former.extend(ready);
    former
}

/// Envoy's `ClusterLoadAssignment` of this name. `None` while nothing better is known than what Envoy has.
pub async fn assignment(name: &str, known: &Known) -> Option<Value> {
    let listed = |service: &str| known.pods.get(service).into_iter().flatten().copied();
    let addresses: BTreeSet<SocketAddr> = match Endpoints::parse(name)? {
        Endpoints::Service { name, .. } if known.is_current => listed(name).collect(),
        Endpoints::Service { name, port } => tokio::net::lookup_host((name, port)).await.ok()?.take(1).collect(),
        // One address for each pod, also of a Service with both families.
        Endpoints::Pods { service, port } => {
            let is_ipv4 = listed(service).any(|pod| pod.is_ipv4());
            let pods = listed(service).filter(|pod| pod.is_ipv4() == is_ipv4);
            pods.map(|pod| SocketAddr::new(pod.ip(), port)).collect()
        }
    };
    let endpoint = |address: SocketAddr| json!({"endpoint": {"address": {"socket_address": {"address": address.ip(), "port_value": address.port()}}}});
    let endpoints = Vec::from_iter(addresses.into_iter().map(endpoint));
    Some(json!({"cluster_name": name, "endpoints": [{"lb_endpoints": endpoints}]}))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chosen(pods: &[(&str, bool)], before: &Pods) -> Pods {
        let endpoint = |(ip, is_ready): &(&str, bool)| json!({"addresses": [ip], "conditions": {"ready": is_ready}});
        let slice = json!({
            "metadata": {"labels": {SERVICE_LABEL: "localhost"}},
            "addressType": "IPv4",
            "ports": [{"port": 8080}],
            "endpoints": Vec::from_iter(pods.iter().map(endpoint)),
        });
        choose(&[Arc::new(serde_json::from_value(slice).unwrap())], before)
    }

    #[test]
    fn a_pod_that_is_not_ready_is_used_only_if_it_was_among_the_last_that_were() {
        let text = |pods: &Pods| format!("{:?}", pods.get("localhost"));
        let one = chosen(&[("10.0.0.1", true), ("10.0.0.2", false)], &Pods::new());
        assert_eq!(text(&one), "Some({10.0.0.1:8080})");
        assert_eq!(chosen(&[("10.0.0.1", false), ("10.0.0.2", false)], &one), one);
        let next = chosen(&[("10.0.0.1", false), ("10.0.0.2", true)], &one);
        assert_eq!(text(&next), "Some({10.0.0.2:8080})");
        assert_eq!(text(&chosen(&[("10.0.0.2", false)], &one)), "None");
    }

    #[tokio::test]
    async fn without_the_api_server_a_service_is_reached_at_its_own_address_and_gateways_stay_as_they_were() {
        let pods = chosen(&[("10.0.0.1", true)], &Pods::new());
        let has_pod = async |which: Endpoints<'_>, is_current| {
            let pods = pods.clone();
            let found = assignment(&which.to_string(), &Known { pods, is_current }).await;
            found.unwrap().to_string().contains("10.0.0.1")
        };
        let (name, service, port) = ("localhost", "localhost", 1);
        assert!(has_pod(Endpoints::Service { name, port }, true).await);
        assert!(!has_pod(Endpoints::Service { name, port }, false).await);
        assert!(has_pod(Endpoints::Pods { service, port }, false).await);
    }
}
