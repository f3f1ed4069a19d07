//! One object as the cache keeps it, and which shop it belongs to. Pure.

use super::ShopKey;
use crate::body::{Body, body_of};
use crate::kinds::{KindIndex, kind_at};
use kube::api::{DynamicObject, ObjectMeta};
use serde::{Deserialize, Serialize};
use shop_plan::names::INSTANCE;

/// One object: enough of its metadata to decide without parsing, and its body.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Entry {
    pub uid: String,
    pub resource_version: String,
    /// Uid of the owner that controls it.
    pub owner: Option<String>,
    pub deleting: bool,
    pub(super) body: Body,
}

impl Entry {
    pub(super) fn of(kind: KindIndex, object: &DynamicObject) -> Self {
        let meta = &object.metadata;
        let owners = meta.owner_references.as_deref().unwrap_or_default();
        let ours = owners
            .iter()
            .any(|owner| owner.controller == Some(true) && owner.kind == "ShopDeployment");
        Self {
            uid: meta.uid.clone().unwrap_or_default(),
            resource_version: meta.resource_version.clone().unwrap_or_default(),
            owner: owners
                .iter()
                .find(|owner| owner.controller == Some(true))
                .map(|owner| owner.uid.clone()),
            deleting: meta.deletion_timestamp.is_some(),
            body: body_of(kind_at(kind), object, ours),
        }
    }

    /// The object as JSON; an empty object when it cannot be read, which then counts as "differs".
    pub fn value(&self) -> serde_json::Value {
        serde_json::from_str(&self.body.whole).unwrap_or_default()
    }

    /// Its metadata; `None` when they cannot be read.
    pub fn meta(&self) -> Option<ObjectMeta> {
        serde_json::from_value(self.value().get_mut("metadata")?.take()).ok()
    }
}

/// The shop an object belongs to, by its label.
pub fn shop_of(meta: &ObjectMeta) -> Option<ShopKey> {
    let name = meta.labels.as_ref()?.get(INSTANCE)?;
    Some(ShopKey {
        namespace: meta.namespace.clone()?,
        name: name.clone(),
    })
}

/// Whether a version of an object is newer than another.
pub(super) fn newer(candidate: &str, than: &str) -> bool {
    match (candidate.parse::<u64>(), than.parse::<u64>()) {
        (Ok(candidate), Ok(than)) => candidate > than,
        _ => candidate != than,
    }
}
