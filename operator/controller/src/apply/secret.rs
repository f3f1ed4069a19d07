//! The generated Secret: made once, later only completed. A value that somebody deleted comes back as it is in use. What is
//! not known is generated again only where no data need the old one. Like the claims it has no owner and outlives its shop:
//! kept data without its passwords could never be opened again.
//! See docs/decisions/passwords.md.

use super::object::{api, tell_reverted};
use super::{Applier, ApplyError, Class, credentials_in_use, generate, refused};
use crate::context::FIELD_MANAGER;
use crate::kinds::{KindIndex, index_of};
use crate::memory::SecretValues;
use crate::observe::secrets;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use kube::api::{DynamicObject, Patch, PatchParams, PostParams};
use serde_json::{Value, json};
use shop_plan::names;
use shop_plan::object::{ComponentId, GeneratedKey};
use std::collections::BTreeMap;

pub const KIND: &str = "Secret";

/// The Secret as it should be.
pub struct Wanted<'a> {
    pub component: &'a ComponentId,
    pub name: &'a str,
    pub labels: &'a BTreeMap<String, String>,
    pub keys: &'a [GeneratedKey],
}

/// What lies under the Secret's name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Found {
    Nothing,
    Ours,
    /// Put there by somebody, such as from a backup; it only lacks our labels.
    Unlabelled,
}

pub async fn ensure(applier: &Applier<'_>, wanted: &Wanted<'_>) -> Result<Option<String>, ApplyError> {
    let found = look(applier, wanted).await?;
    let known = applier.memory.lock().secrets.get(wanted.name).cloned();
    let mut known = known.unwrap_or_default();
    for GeneratedKey { key, .. } in wanted.keys {
        if let (false, Some(in_use)) = (known.values.contains_key(key), applier.memory.lock().passwords.get(key)) {
            known.values.insert(key.clone(), in_use.clone());
        }
    }
    let made = generate::missing(wanted.keys, &known.values)
        .map_err(|error| wanted.error(Class::Invalid, error.to_string()))?;
    refuse_while_in_use(applier, wanted, &made)?;
    let data = lacking(wanted.keys, &known, made);
    if found == Found::Ours && data.is_empty() {
        return Ok(None);
    }
    let live = match found {
        Found::Nothing => create(applier, wanted, &data).await,
        Found::Ours | Found::Unlabelled => complete(applier, wanted, &known.resource_version, &data).await,
    };
    let live = live.map_err(|error| wanted.refused(&error))?;
    secrets::remember(applier.memory, wanted.name, &live);
    applier.context.cache.put_response(kind(), &live);
    applier.context.metrics.writes.with_label_values(&[KIND]).inc();
    if data.keys().any(|key| known.values.contains_key(key)) {
        tell_reverted(applier, KIND, wanted.name, "data").await;
    }
    Ok(Some(format!("{KIND} {}", wanted.name)))
}

impl Wanted<'_> {
    fn error(&self, class: Class, why: String) -> ApplyError {
        ApplyError {
            component: self.component.clone(),
            kind: KIND.to_owned(),
            name: self.name.to_owned(),
            class,
            why,
        }
    }

    fn refused(&self, error: &kube::Error) -> ApplyError {
        refused(self.component, KIND, self.name, error)
    }

    fn annotations(&self) -> Value {
        let component = (names::COMPONENT_ANNOTATION, self.component.0.as_str());
        names::KEPT_ANNOTATIONS.into_iter().chain([component]).collect()
    }
}

pub fn kind() -> KindIndex {
    index_of(KIND).expect("Secret is in the table of kinds")
}

/// What is there now; its values are in the memory afterwards.
async fn look(applier: &Applier<'_>, wanted: &Wanted<'_>) -> Result<Found, ApplyError> {
    let Applier {
        context, key, memory, ..
    } = applier;
    if context.cache.entry(key, kind(), wanted.name).is_some() {
        let read = secrets::refresh(context, key, memory, wanted.name).await;
        return read.map(|()| Found::Ours).map_err(|error| wanted.refused(&error));
    }
    // The watch shows only what carries our labels, and may be late.
    let live = api(applier, kind()).get_opt(wanted.name).await;
    match live.map_err(|error| wanted.refused(&error))? {
        None => {
            secrets::forget_version(memory, wanted.name);
            Ok(Found::Nothing)
        }
        Some(live) => {
            let found = classify(&live, &key.name, wanted.keys).map_err(|why| wanted.error(Class::Invalid, why))?;
            secrets::remember(memory, wanted.name, &live);
            Ok(found)
        }
    }
}

/// Whether a Secret the watch does not show is, or may become, the shop's; else whose it is.
fn classify(live: &DynamicObject, shop: &str, keys: &[GeneratedKey]) -> Result<Found, String> {
    let label = |name: &str| Some(live.metadata.labels.as_ref()?.get(name)?.as_str());
    let managed = label(names::MANAGED_BY) == Some(names::OPERATOR);
    match label(names::INSTANCE) {
        Some(instance) if managed && instance == shop => return Ok(Found::Ours),
        Some(instance) if managed => {
            return Err(format!(
                "is labelled as belonging to shop {instance}: correct its labels"
            ));
        }
        _ => {}
    }
    if keys.iter().any(|wanted| live.data["data"].get(&wanted.key).is_some()) {
        return Ok(Found::Unlabelled);
    }
    Err("exists, but contains none of the shop's keys: delete or rename it".to_owned())
}

/// A new password would fit no data that are there already.
fn refuse_while_in_use(
    applier: &Applier<'_>,
    wanted: &Wanted<'_>,
    made: &BTreeMap<String, String>,
) -> Result<(), ApplyError> {
    if made.is_empty() {
        return Ok(());
    }
    let data = credentials_in_use::data_objects(&applier.context.cache, applier.key).map_err(|why| {
        let why = format!("keys are missing, and it is not yet known whether existing data needs them: {why}");
        wanted.error(Class::Transient, why)
    })?;
    match credentials_in_use::refusal(applier.key, made.keys(), &data) {
        Some(why) => Err(wanted.error(Class::Invalid, why)),
        None => Ok(()),
    }
}

/// What is to be written: what was lost and is remembered, and what was made. Of a Secret that is gone everything comes
/// back, also what another version of the operator had put there.
fn lacking(keys: &[GeneratedKey], known: &SecretValues, made: BTreeMap<String, String>) -> BTreeMap<String, String> {
    let wanted = |key: &String| known.present.is_empty() || keys.iter().any(|wanted| wanted.key == *key);
    let lost = known
        .values
        .iter()
        .filter(|(key, _)| !known.present.contains(*key) && wanted(key));
    lost.map(|(key, value)| (key.clone(), value.clone()))
        .chain(made)
        .collect()
}

/// One that was made a moment ago is refused by the API server and looked at in the next pass.
async fn create(
    applier: &Applier<'_>,
    wanted: &Wanted<'_>,
    data: &BTreeMap<String, String>,
) -> kube::Result<DynamicObject> {
    let body = json!({
        "apiVersion": "v1",
        "kind": KIND,
        "metadata": {
            "name": wanted.name,
            "namespace": applier.key.namespace,
            "labels": wanted.labels,
            "annotations": wanted.annotations(),
        },
        "type": "Opaque",
        "data": encoded(data),
    });
    let object: DynamicObject = serde_json::from_value(body).map_err(kube::Error::SerdeError)?;
    let params = PostParams {
        field_manager: Some(FIELD_MANAGER.to_owned()),
        ..PostParams::default()
    };
    api(applier, kind()).create(&params, &object).await
}

/// Only over the version that was read.
async fn complete(
    applier: &Applier<'_>,
    wanted: &Wanted<'_>,
    version: &str,
    data: &BTreeMap<String, String>,
) -> kube::Result<DynamicObject> {
    let patch = json!({
        "metadata": {"resourceVersion": version, "labels": wanted.labels, "annotations": wanted.annotations()},
        "data": encoded(data),
    });
    api(applier, kind())
        .patch(wanted.name, &PatchParams::default(), &Patch::Merge(&patch))
        .await
}

pub fn encoded(values: &BTreeMap<String, String>) -> BTreeMap<&String, String> {
    values
        .iter()
        .map(|(key, value)| (key, STANDARD.encode(value)))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use shop_plan::object::Generator;
    use std::collections::BTreeSet;

    fn keys() -> Vec<GeneratedKey> {
        let of = |key: &str| GeneratedKey {
            key: key.into(),
            how: Generator::Password { length: 8 },
        };
        vec![of("orders-password"), of("webhook-secret")]
    }

    fn values(pairs: &[(&str, &str)]) -> BTreeMap<String, String> {
        pairs
            .iter()
            .map(|(key, value)| ((*key).to_owned(), (*value).to_owned()))
            .collect()
    }

    fn known(present: &[&str]) -> SecretValues {
        SecretValues {
            resource_version: "7".into(),
            present: present.iter().map(|key| (*key).to_owned()).collect::<BTreeSet<_>>(),
            values: values(&[("orders-password", "o"), ("webhook-secret", "r"), ("others", "x")]),
        }
    }

    #[test]
    fn a_lost_key_comes_back_and_one_nobody_wants_does_not() {
        let all = ["orders-password", "webhook-secret", "others"];
        assert!(lacking(&keys(), &known(&all), BTreeMap::new()).is_empty());
        let back = lacking(&keys(), &known(&["webhook-secret"]), values(&[("new", "n")]));
        assert_eq!(back, values(&[("orders-password", "o"), ("new", "n")]));
    }

    #[test]
    fn of_a_secret_that_is_gone_everything_comes_back() {
        assert_eq!(lacking(&keys(), &known(&[]), BTreeMap::new()), known(&[]).values);
    }

    fn secret(labels: Value, data: Value) -> DynamicObject {
        let object = json!({"metadata": {"name": "demo-secrets", "labels": labels}, "data": data});
        serde_json::from_value(object).expect("a Secret")
    }

    #[test]
    fn one_from_a_backup_is_adopted_and_an_unmanaged_one_is_not() {
        let classify = |labels, data| classify(&secret(labels, data), "demo", &keys());
        let ours = |shop: &str| json!(names::labels(shop, "service", "shop"));
        assert_eq!(classify(ours("demo"), json!({})), Ok(Found::Ours));
        assert_eq!(
            classify(json!({}), json!({"orders-password": "bw=="})),
            Ok(Found::Unlabelled)
        );
        assert!(classify(json!({}), json!({"tls.key": "bw=="})).is_err());
        let others = classify(ours("other"), json!({"orders-password": "bw=="}));
        assert!(others.is_err_and(|why| why.contains("shop other")));
    }
}
