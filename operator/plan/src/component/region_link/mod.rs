//! The link between two regions: pods that carry WAL and the regions' records over mutual TLS.
//! See docs/decisions/standby-region.md.

mod forwarding;
mod pod;
mod record;
pub(crate) mod redundancy;
pub(crate) mod replication;

use super::common_objects::{self, Backends, Owner, port};
use super::postgres::{self, Shard, credentials};
use super::workload::deployment;
use super::workload_status::stateless;
use crate::contract::{Caller, Component, ComponentPlan, Holder, Listener, PlanError};
use crate::datastore::region::{self, LINK, RECORD, Settings, View};
use crate::datastore::{self, Target};
use crate::health::{Health, State};
use crate::names;
use crate::object::ComponentId;
use crate::observed::{Observed, Seen};
use crate::shop::ValidatedShop;
use crate::task::SecretRef;
pub(crate) use forwarding::forwarding;
use k8s_openapi::api::core::v1::{ServicePort, ServiceSpec};
use k8s_openapi::api::rbac::v1::PolicyRule;
pub(crate) use record::{record, service_pod};
use serde_json::json;
use shop_api::spec::GatewayServiceType;
use shop_contract::port::{LINK_CONTROL, LINK_GATEWAY, LINK_PEER, LINK_REPLICATION};

pub struct RegionLink(pub Settings);

impl Component for RegionLink {
    fn id(&self) -> ComponentId {
        LINK.into()
    }

    fn needs(&self) -> Vec<ComponentId> {
        Vec::new()
    }

    fn plan(&self, shop: &ValidatedShop, seen: &Observed) -> Result<ComponentPlan, PlanError> {
        let owner = Owner {
            shop,
            id: self.id(),
            component: LINK,
            name: LINK.into(),
        };
        let name = object_name(&shop.name);
        let record = json!(record(shop, &self.0, seen)).to_string();
        let ports = vec![port("replication", LINK_REPLICATION), port("control", LINK_CONTROL)];
        let mut objects = vec![
            owner.account(&name),
            owner.config_map(&name, &[(RECORD, record)]),
            owner.internal_service(&name, ports),
            owner.service_of(&format!("{name}-peer"), peer_service(&owner)),
            deployment(&owner, &name, replicas(shop), pod::pod(&owner, &self.0)),
        ];
        let read_record = PolicyRule {
            resource_names: Some(vec![name.clone()]),
            ..common_objects::rule("", "configmaps", &["get"])
        };
        objects.extend(owner.role(&name, vec![read_record]));
        objects.extend((replicas(shop) > 1).then(|| owner.budget(&name)));
        Ok(ComponentPlan {
            objects,
            ..ComponentPlan::default()
        })
    }

    fn listeners(&self, _: &ValidatedShop) -> Vec<Listener> {
        let mut listeners = vec![
            Listener::new(LINK, LINK_PEER, [Caller::OtherRegion]),
            Listener::new(LINK, LINK_REPLICATION, [Caller::Databases]),
            Listener::new(LINK, LINK_CONTROL, [Caller::Operator]),
        ];
        if self.0.has_serving_standby {
            listeners.push(Listener::new(LINK, LINK_GATEWAY, [Caller::Gateway]));
        }
        listeners
    }

    fn certificates(&self, shop: &ValidatedShop) -> Vec<Holder> {
        vec![Holder::new(LINK, [host(&shop.namespace, &shop.name)])]
    }

    fn health(&self, shop: &ValidatedShop, seen: &Observed) -> Health {
        let wanted = replicas(shop).into();
        let health = stateless(seen, LINK, LINK, &object_name(&shop.name), wanted);
        let regions = replication::Regions::of(shop, &self.0, seen);
        let required = if self.0.is_synchronous() {
            redundancy::check(&self.0, &regions)
        } else {
            regions.check()
        };
        match required {
            Err(problem) if health.state == State::Ready => {
                Health::new(State::Degraded, problem.message, health.ready, wanted)
            }
            _ => health,
        }
    }
}

pub fn object_name(shop: &str) -> String {
    format!("{shop}-{LINK}")
}

pub fn host(namespace: &str, shop: &str) -> String {
    names::host(namespace, &object_name(shop))
}

/// The link survives the loss of a node if the databases do. With a barrier, the loss of the link would cause a failover.
fn replicas(shop: &ValidatedShop) -> u16 {
    if shop.orders().replicas > 0 || shop.has_barrier() {
        2
    } else {
        1
    }
}

pub(crate) fn shards(shop: &ValidatedShop) -> Vec<Shard<'_>> {
    let databases = shop.datastores.databases.iter();
    databases.flat_map(|it| Shard::all_of(shop, it)).collect()
}

fn peer_service(owner: &Owner<'_>) -> ServiceSpec {
    let link = owner.shop.spec.multi_region.as_ref().map(|it| &it.link);
    let kind = link.and_then(|it| it.service_type);
    let port = ServicePort {
        node_port: link.and_then(|it| it.node_port).map(i32::from),
        ..port("peer", LINK_PEER)
    };
    ServiceSpec {
        type_: Some(format!("{:?}", kind.unwrap_or(GatewayServiceType::LoadBalancer))),
        ..owner.service_spec(Backends::Pods([].into()), vec![port])
    }
}

/// The name under which the [`View`] is kept, and whom to ask. The leaders are asked also while no link pod runs, because
/// a failover with asynchronous replication does not depend on the link.
pub fn target(shop: &str, seen: &Observed) -> Option<(String, Target)> {
    let link = super::workload_status::deployment(seen, &object_name(shop))?;
    let namespace = link.metadata.namespace.as_deref()?;
    let leader = |pod| {
        let scope = crate::pod::label(pod, postgres::names::SCOPE_LABEL)?;
        crate::pod::ip(pod)?;
        let label = scope.strip_prefix(shop)?.strip_prefix('-')?;
        Some((label.to_owned(), names::host(namespace, scope)))
    };
    let target = region::Target {
        link: host(namespace, shop),
        leaders: seen.pods.known()?.iter().filter_map(leader).collect(),
        superuser_password: SecretRef::of(shop, credentials::SUPERUSER),
    };
    Some((object_name(shop), Target::Region(target)))
}

pub(crate) fn view<'a>(shop: &ValidatedShop, seen: &'a Observed) -> Seen<&'a View> {
    seen.datastore(&object_name(&shop.name), datastore::View::region)
}
