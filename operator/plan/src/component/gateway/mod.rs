//! The gateway: Envoy, the public entry point, with the edge cache and an agent that puts changes in force while it runs.
//! Comes in: the services, their routes and policies. Goes out: objects and health; it has no tasks.

mod authorization;
mod client_address;
mod cluster;
mod compression;
mod config;
mod cors;
mod edge;
mod fast_path;
mod health;
mod host;
mod overload;
mod pictures;
mod pod;
mod programming;
mod rate_limit;
mod region;
mod reply;
mod route;
mod service_policy;
mod storefront;
mod telemetry;
#[cfg(test)]
mod tests;
mod tls;

use super::common_objects::{self, Backends, Owner};
use super::workload::deployment;
use super::workload_status::{stateless, wanted};
use crate::contract::{Caller, Component, ComponentPlan, Holder, Listener, PlanError};
pub use crate::datastore::gateway::{NAME, View};
use crate::digest::digest_of;
use crate::health::{Health, State};
use crate::names;
use crate::object::{Body, ComponentId, Object, Waiting};
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use k8s_openapi::api::core::v1::{ServicePort, ServiceSpec};
use k8s_openapi::api::rbac::v1::PolicyRule;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
pub use programming::{Programming, degradations, lacks_next_key, programming, target};
pub use region::region_service;
use shop_api::spec::{GatewayServiceType, IpFamilyPolicy};
use shop_contract::forwarding::{self, Forwarding};
use shop_contract::gateway::{MADE_FOR, RESOURCES, VERSION};
use shop_contract::port::{GATEWAY, GATEWAY_RATE_LIMIT, GATEWAY_TLS, SERVICE_ADMIN};
pub use storefront::PATHS as STOREFRONT_PATHS;
pub use tls::{PUBLIC_CERTIFICATE, PUBLIC_KEY};

/// The maximum number of Envoy's worker threads in a pod.
pub const THREADS: u64 = 2;

pub struct Gateway;

impl Component for Gateway {
    fn id(&self) -> ComponentId {
        NAME.into()
    }

    /// It answers for services that are not there yet, with 503 and their names.
    fn needs(&self) -> Vec<ComponentId> {
        Vec::new()
    }

    fn plan(&self, shop: &ValidatedShop, seen: &Observed) -> Result<ComponentPlan, PlanError> {
        let owner = Owner {
            shop,
            id: self.id(),
            component: NAME,
            name: NAME.into(),
        };
        let objects = objects(&owner, super::region_link::forwarding(shop, seen));
        let reason = match programming(shop, &objects, seen) {
            Programming::Pending(reason) | Programming::Silent(reason) => Some(reason),
            Programming::Done | Programming::Refused(_) | Programming::Held | Programming::Unasked => None,
        };
        let component = self.id();
        Ok(ComponentPlan {
            objects,
            waiting: Vec::from_iter(reason.map(|reason| Waiting { component, reason })),
            ..ComponentPlan::default()
        })
    }

    fn listeners(&self, shop: &ValidatedShop) -> Vec<Listener> {
        let callers = [
            Caller::Customers,
            Caller::Operator,
            Caller::Drills,
            Caller::CustomServices,
        ];
        let ports = [GATEWAY].into_iter().chain(shop.is_encrypted.then_some(GATEWAY_TLS));
        let public = ports.map(|port| Listener::new(NAME, port, callers.clone()));
        let inner = [
            Listener::new(NAME, SERVICE_ADMIN, [Caller::Monitoring, Caller::Operator]),
            Listener::new(NAME, GATEWAY_RATE_LIMIT, [Caller::Gateway]),
        ];
        public.chain(inner).chain(region::callers(shop)).collect()
    }

    fn certificates(&self, shop: &ValidatedShop) -> Vec<Holder> {
        let hosts = host::service_names(shop).into_iter();
        vec![Holder::new(NAME, hosts.chain(shop.gateway.hostnames.clone()))]
    }

    fn health(&self, shop: &ValidatedShop, seen: &Observed) -> Health {
        let wanted = wanted(shop, seen, NAME, NAME, &shop.gateway.replicas);
        let health = stateless(seen, NAME, NAME, &names::gateway(&shop.name), wanted);
        match programming::refusal(shop, seen) {
            Some(why) if health.serves() => Health::new(State::Degraded, why, health.ready, wanted),
            _ => health,
        }
    }
}

fn objects(owner: &Owner<'_>, forwarding: Option<Forwarding>) -> Vec<Object> {
    let (shop, name) = (owner.shop, names::gateway(&owner.shop.name));
    let (bootstrap, resources) = (
        format!("{:#}", config::bootstrap(shop)),
        // Indented they would take half of what a ConfigMap holds, without any custom service.
        config::resources(shop).to_string(),
    );
    // A pod takes no configuration that may need another's files or programs.
    let made_for = digest_of(&(&bootstrap, &shop.gateway.image, shop.is_encrypted));
    let pod = pod::pod(owner, &made_for);
    let mut files = vec![
        (config::BOOTSTRAP, bootstrap),
        (VERSION, digest_of(&resources)),
        (RESOURCES, resources),
        (MADE_FOR, made_for),
    ];
    files.extend(tls::files().into_iter().filter(|_| shop.is_encrypted));
    let mut files = owner.config_map(&name, &files);
    if let (Body::Applied(files), Some(forwarding)) = (&mut files.body, forwarding) {
        files["metadata"]["annotations"][forwarding::ANNOTATION] = forwarding.name().into();
    }
    let mut objects = vec![
        owner.account(&name),
        files,
        owner.service_of(&name, service_spec(owner)),
    ];
    objects.extend(region::service(owner));
    objects.extend(owner.role(&name, rules(&name)));
    if shop.gateway.replicas.max() > 1 {
        objects.push(owner.budget(&name));
    }
    objects.push(deployment(owner, &name, shop.gateway.replicas.min(), pod));
    objects
}

/// Of the agent. `name` is that of its ConfigMap.
fn rules(name: &str) -> Vec<PolicyRule> {
    let own = PolicyRule {
        resource_names: Some(vec![name.into()]),
        ..common_objects::rule("", "configmaps", &["list", "watch"])
    };
    vec![
        own,
        common_objects::rule("discovery.k8s.io", "endpointslices", &["list", "watch"]),
    ]
}

fn service_spec(owner: &Owner<'_>) -> ServiceSpec {
    let gateway = &owner.shop.gateway;
    let kind = match gateway.service_type {
        GatewayServiceType::ClusterIP => "ClusterIP",
        GatewayServiceType::NodePort => "NodePort",
        GatewayServiceType::LoadBalancer => "LoadBalancer",
    };
    let families = match gateway.ip_family_policy {
        IpFamilyPolicy::SingleStack => "SingleStack",
        IpFamilyPolicy::PreferDualStack => "PreferDualStack",
        IpFamilyPolicy::RequireDualStack => "RequireDualStack",
    };
    let port = |name, number, target: u16, node_port: Option<u16>| ServicePort {
        target_port: Some(IntOrString::Int(target.into())),
        node_port: node_port.map(i32::from),
        ..common_objects::port(name, number)
    };
    let mut ports = vec![port("http", 80, GATEWAY, gateway.node_port)];
    if owner.shop.is_encrypted {
        ports.push(port("https", 443, GATEWAY_TLS, owner.shop.spec.gateway.tls.node_port));
    }
    ServiceSpec {
        external_traffic_policy: gateway.is_local.then(|| "Local".into()),
        load_balancer_class: owner.shop.spec.gateway.load_balancer_class.clone(),
        load_balancer_source_ranges: owner.shop.spec.gateway.load_balancer_source_ranges.clone(),
        type_: Some(kind.into()),
        ip_family_policy: Some(families.into()),
        ..owner.service_spec(Backends::Pods([].into()), ports)
    }
}
