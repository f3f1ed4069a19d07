//! Migration from the one process of the smallest size to a service each, or back. The gateway sends customers to whoever
//! serves now until all successors do; the old services go when no gateway sends to them any more.

use crate::component::gateway::{NAME as GATEWAY, Programming, programming};
use crate::health::Health;
use crate::names;
use crate::names::ALL_IN_ONE;
use crate::object::{ComponentId, Object, Plan, Waiting};
use crate::observed::{Observed, Seen};
use crate::pod;
use crate::shop::ValidatedShop;
use k8s_openapi::api::core::v1::Pod;
use shop_contract::service::ALL;
use std::collections::BTreeMap;

pub fn migrate_services(shop: &ValidatedShop, seen: &Observed, plan: &mut Plan) {
    // Their pods would run on in a shop that is to have none.
    if shop.suspend {
        return;
    }
    let Seen::Known(deployments) = &seen.deployments else {
        plan.keep.extend(retired(shop));
        return;
    };
    let runs = |id: &str| {
        deployments
            .iter()
            .any(|one| component(&one.metadata.annotations) == Some(id))
    };
    let leaving: Vec<ComponentId> = retired(shop).filter(|id| runs(&id.0)).collect();
    let Some(old) = leaving.first() else { return };
    let reason = match first_unserved(shop, &plan.health) {
        Some(successor) if runs(GATEWAY) => {
            plan.objects.retain(|object| object.component.0 != GATEWAY);
            plan.keep.push(GATEWAY.into());
            format!("customers are served by {old} until {successor} is ready")
        }
        _ if is_rolled_out(shop, seen, plan) && programming(shop, &plan.objects, seen) == Programming::Done => return,
        _ => format!("{old} is kept until every gateway pod routes to the services that replace it"),
    };
    plan.waiting.push(Waiting {
        component: GATEWAY.into(),
        reason,
    });
    plan.keep.extend(leaving);
}

/// The built-in services this shop does not have.
pub fn retired(shop: &ValidatedShop) -> impl Iterator<Item = ComponentId> {
    let all = ALL.iter().map(|known| known.name).chain([ALL_IN_ONE]);
    all.filter(|name| shop.services.iter().all(|service| service.name != *name))
        .map(service)
}

fn service(name: &str) -> ComponentId {
    ComponentId(format!("service/{name}"))
}

fn component(annotations: &Option<BTreeMap<String, String>>) -> Option<&str> {
    Some(annotations.as_ref()?.get(names::COMPONENT_ANNOTATION)?)
}

fn first_unserved(shop: &ValidatedShop, health: &BTreeMap<ComponentId, Health>) -> Option<ComponentId> {
    let successors = shop.services.iter().filter(|service| service.built_in.is_some());
    successors
        .map(|successor| service(&successor.name))
        .find(|id| !health.get(id).is_some_and(Health::serves))
}

/// Whether a gateway of the planned template is ready and none of another runs, not even one that is stopping.
fn is_rolled_out(shop: &ValidatedShop, seen: &Observed, plan: &Plan) -> bool {
    let name = names::gateway(&shop.name);
    let is_deployment = |object: &&Object| object.kind() == "Deployment" && object.name() == name;
    let planned = plan.objects.iter().find(is_deployment).and_then(|object| {
        let annotations = &object.applied()?["spec"]["template"]["metadata"]["annotations"];
        annotations[names::TEMPLATE_ANNOTATION].as_str()
    });
    let Seen::Known(pods) = pod::pods_of(seen, GATEWAY, GATEWAY) else {
        return false;
    };
    let digest = |pod: &Pod| {
        let annotations = pod.metadata.annotations.as_ref();
        annotations.and_then(|all| all.get(names::TEMPLATE_ANNOTATION).cloned())
    };
    pods.iter().all(|pod| digest(pod).as_deref() == planned) && pods.iter().any(|pod| pod::is_ready(pod))
}
