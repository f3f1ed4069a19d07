//! The owner, the annotations and the template digest that every planned object gets, and the settings of a pod template
//! that change without a restart.

use crate::component::only_watches;
use crate::digest::digest_of_json;
use crate::names;
use crate::object::{Body, Object};
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use crate::topology::zones;
use serde_json::{Value, json};

pub(super) fn add_metadata(object: &mut Object, shop: &ValidatedShop) {
    let component = object.component.0.clone();
    let Body::Applied(value) = &mut object.body else { return };
    let kind = value["kind"].as_str().unwrap_or_default().to_owned();
    value["metadata"]["namespace"] = json!(shop.namespace);
    value["metadata"]["annotations"][names::COMPONENT_ANNOTATION] = json!(component);
    if kind != "PersistentVolumeClaim" && !shop.uid.is_empty() {
        // What a component put there owns the object as well.
        let others = value["metadata"]["ownerReferences"].take();
        let owners = std::iter::once(owner(shop)).chain(others.as_array().into_iter().flatten().cloned());
        value["metadata"]["ownerReferences"] = owners.collect();
    }
    if kind == "StatefulSet" || kind == "Deployment" {
        stamp_template(&mut value["spec"]["template"]);
    }
    if kind == "StatefulSet" {
        let replicas = value["spec"]["replicas"].to_string();
        value["metadata"]["annotations"][names::REPLICAS_ANNOTATION] = json!(replicas);
        advise_autoscalers(&mut value["spec"], only_watches(&component));
    }
}

/// Node autoscalers may evict a member only if another takes over. The cluster autoscaler needs permission for that, and
/// Karpenter a prohibition. Neither is part of the digest, so that a first standby restarts nothing.
fn advise_autoscalers(set: &mut Value, is_dispensable: bool) {
    let key = match set["replicas"].as_u64() {
        Some(2..) => names::SAFE_TO_EVICT_ANNOTATION,
        _ if is_dispensable => return,
        _ => names::DO_NOT_DISRUPT_ANNOTATION,
    };
    let annotation = &mut set["template"]["metadata"]["annotations"][key];
    if annotation.is_null() {
        *annotation = json!("true");
    }
}

pub(super) fn confine_to_zones(object: &mut Object, shop: &ValidatedShop, seen: &Observed) {
    if let (true, Body::Applied(set)) = (
        shop.spec.spans_zones() && object.kind() == "StatefulSet",
        &mut object.body,
    ) {
        zones::confine(set, seen);
    }
}

/// Not `blockOwnerDeletion`: deleting a shop must never wait for a datastore.
fn owner(shop: &ValidatedShop) -> Value {
    json!({
        "apiVersion": "shop-operator.io/v1alpha1",
        "kind": "ShopDeployment",
        "name": shop.name,
        "uid": shop.uid,
        "controller": true,
    })
}

fn stamp_template(template: &mut Value) {
    let digest = digest_of_json(template);
    template["metadata"]["annotations"][names::TEMPLATE_ANNOTATION] = json!(digest);
}
