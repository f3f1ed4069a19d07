//! Patroni's account. It keeps its state in Endpoints and marks its own pod; it may touch those of this shop and nothing
//! else. One for all databases, so it belongs to the shop's prerequisites.

use super::{NAME, Postgres, backup, names, shards};
use crate::component::common_objects::{self, Owner};
use crate::object::{ComponentId, Object};
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use k8s_openapi::api::rbac::v1::PolicyRule;

pub fn objects(owner: &ComponentId, shop: &ValidatedShop, seen: &Observed) -> Vec<Object> {
    let owner = Owner {
        shop,
        id: owner.clone(),
        component: NAME,
        name: NAME.into(),
    };
    let name = names::account(&shop.name);
    let [role, binding] = owner.role(&name, rules(shop, seen));
    vec![owner.annotated_account(&name, backup::identity(shop)), role, binding]
}

fn rules(shop: &ValidatedShop, seen: &Observed) -> Vec<PolicyRule> {
    let databases = &shop.datastores.databases;
    let endpoints = databases
        .iter()
        .flat_map(|it| it.sides())
        .flat_map(shards::ids)
        .flat_map(|shard| {
            let state = names::state(&shop.name, &shard);
            state.into_iter().chain([names::scope(&shop.name, &shard)])
        });
    let pods = databases
        .iter()
        .flat_map(|database| Postgres::of(database).pods(shop, seen));
    let mut rules = vec![
        rule("endpoints", &["create", "list", "watch"], Vec::new()),
        rule("endpoints", &["get", "patch", "update"], endpoints.collect()),
        rule("pods", &["list", "watch"], Vec::new()),
        rule("pods", &["get", "patch", "update"], pods.collect()),
    ];
    // OpenShift requires it for Endpoints with a pod's address.
    let is_restricted = shop.spec.pod_security.is_some();
    rules.extend(is_restricted.then(|| rule("endpoints/restricted", &["create"], Vec::new())));
    rules
}

fn rule(resource: &str, verbs: &[&str], names: Vec<String>) -> PolicyRule {
    PolicyRule {
        resource_names: (!names.is_empty()).then_some(names),
        ..common_objects::rule("", resource, verbs)
    }
}
