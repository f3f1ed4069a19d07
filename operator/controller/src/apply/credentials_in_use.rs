//! Which keys of the generated Secret open data that are there already: a new password would lock everybody out of them.
//! In come lost keys and what holds data, out goes a refusal. Passwords that are in no data may be generated
//! again.

use crate::cache::{Cache, ShopKey};
use kube::api::{DynamicObject, ObjectMeta};
use shop_plan::Seen;
use shop_plan::{component, names};
use std::collections::BTreeSet;

/// What stands for data: a claim, or a StatefulSet that is about to have one.
const DATA_KINDS: [&str; 2] = ["PersistentVolumeClaim", "StatefulSet"];

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DataObject {
    kind: &'static str,
    name: String,
    /// Its label `component`: the engine's name.
    component: String,
    /// Its label `name`: `orders-0`.
    part: String,
}

/// Everything that holds data of a shop; `Err` says why that is not known.
pub fn data_objects(cache: &Cache, shop: &ShopKey) -> Result<Vec<DataObject>, String> {
    let mut found = Vec::new();
    for kind in DATA_KINDS {
        match cache.list::<DynamicObject>(shop, kind) {
            Seen::Known(objects) => found.extend(objects.iter().map(|object| data_object(kind, &object.metadata))),
            Seen::Absent => {}
            Seen::Unknown(why) => return Err(why),
        }
    }
    Ok(found)
}

fn data_object(kind: &'static str, meta: &ObjectMeta) -> DataObject {
    let label = |name: &str| meta.labels.as_ref().and_then(|all| all.get(name)).cloned();
    DataObject {
        kind,
        name: meta.name.clone().unwrap_or_default(),
        component: label(names::COMPONENT).unwrap_or_default(),
        part: label(names::NAME).unwrap_or_default(),
    }
}

/// Why the lost keys must not be generated again; `None` when none of them opens anything.
pub fn refusal<'a>(
    shop: &ShopKey,
    lost: impl Iterator<Item = &'a String>,
    data_objects: &[DataObject],
) -> Option<String> {
    let lost: Vec<&String> = lost
        .filter(|key| data_objects.iter().any(|data_object| opens(key, data_object)))
        .collect();
    let locked: Vec<&DataObject> = data_objects
        .iter()
        .filter(|data_object| lost.iter().any(|key| opens(key, data_object)))
        .collect();
    let first = locked.first()?;
    let parts: BTreeSet<&str> = locked.iter().map(|data_object| data_object.part.as_str()).collect();
    Some(format!(
        "{} missing, and only the old passwords can access the data of {} {}{}: restore them from a backup, or \
         delete the data permanently: kubectl delete statefulset,pvc -n {} -l '{},{} in ({})'",
        said(&lost),
        first.kind,
        first.name,
        match locked.len() {
            1 => String::new(),
            all => format!(" and {} more", all - 1),
        },
        shop.namespace,
        names::managed_selector(&shop.name),
        names::NAME,
        parts.into_iter().collect::<Vec<_>>().join(","),
    ))
}

fn said(keys: &[&String]) -> String {
    let words = keys.iter().map(|key| key.as_str()).collect::<Vec<_>>().join(", ");
    match keys {
        [_] => format!("key {words} is"),
        _ => format!("keys {words} are"),
    }
}

fn opens(lost: &str, data_object: &DataObject) -> bool {
    component::engine(&data_object.component).is_some_and(|engine| engine.is_locked_by(lost, &data_object.part))
}

#[cfg(test)]
mod tests;
