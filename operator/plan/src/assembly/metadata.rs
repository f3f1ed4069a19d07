//! The owner, the annotations and the template digest that every planned object gets.

use crate::digest::digest_of_json;
use crate::names;
use crate::object::{Body, Object};
use crate::shop::ValidatedShop;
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
        allow_eviction(&mut value["spec"]);
    }
}

/// By the cluster autoscaler, where another member takes over. Not part of the digest: a first standby restarts nobody.
fn allow_eviction(set: &mut Value) {
    let annotations = &set["template"]["metadata"]["annotations"];
    if set["replicas"].as_u64() > Some(1) && annotations[names::SAFE_TO_EVICT_ANNOTATION].is_null() {
        set["template"]["metadata"]["annotations"][names::SAFE_TO_EVICT_ANNOTATION] = json!("true");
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
