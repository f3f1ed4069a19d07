//! Secrets whose values are all the operator's. Each is written over the version that was read.

use super::object::api;
use super::secret::{KIND, encoded, kind};
use super::{Applier, ApplyError, Class, refused};
use crate::authority::Values;
use crate::context::FIELD_MANAGER;
use crate::observe::secrets;
use kube::Resource;
use kube::api::{DynamicObject, Patch, PatchParams, PostParams};
use serde_json::{Value, json};
use shop_plan::component::PREREQUISITES;
use shop_plan::names;

pub type Written = Result<Option<String>, ApplyError>;

/// One that `is_kept` outlives its shop.
pub async fn write(applier: &Applier<'_>, name: &str, values: &Values, is_kept: bool) -> Written {
    let Applier {
        context,
        key,
        shop,
        memory,
    } = applier;
    let entry = context.cache.entry(key, kind(), name);
    let read = memory.lock().secrets.get(name).cloned().unwrap_or_default();
    if entry
        .as_ref()
        .is_some_and(|entry| is_kept || entry.owner == shop.metadata.uid)
        && read.live() == *values
    {
        return Ok(None);
    }
    let label = if is_kept { "passwords" } else { "certificate" };
    let component = (names::COMPONENT_ANNOTATION, PREREQUISITES);
    let annotations = names::KEPT_ANNOTATIONS
        .into_iter()
        .filter(|_| is_kept)
        .chain([component]);
    let metadata = json!({
        "name": name,
        "labels": names::labels(&key.name, label, label),
        "annotations": Value::from_iter(annotations),
        "ownerReferences": Vec::from_iter(shop.controller_owner_ref(&()).filter(|_| !is_kept)),
    });
    let mut body = json!({"apiVersion": "v1", "kind": KIND, "metadata": metadata, "data": encoded(values)});
    let live = if entry.is_some() {
        body["metadata"]["resourceVersion"] = json!(read.resource_version);
        for surplus in read.present.iter().filter(|key| !values.contains_key(*key)) {
            body["data"][surplus] = Value::Null;
        }
        patch(applier, name, &body).await
    } else {
        match create(applier, body).await {
            Err(kube::Error::Api(status)) if status.code == 409 => return Err(adopt(applier, name, metadata).await),
            created => created,
        }
    };
    let live = live.map_err(|error| refused(&PREREQUISITES.into(), KIND, name, &error))?;
    secrets::remember(memory, name, &live);
    context.cache.put_response(kind(), &live);
    context.metrics.writes.with_label_values(&[KIND]).inc();
    Ok(Some(format!("{KIND} {name}")))
}

async fn create(applier: &Applier<'_>, body: Value) -> kube::Result<DynamicObject> {
    let params = PostParams {
        field_manager: Some(FIELD_MANAGER.to_owned()),
        ..PostParams::default()
    };
    let object = serde_json::from_value(body).map_err(kube::Error::SerdeError)?;
    api(applier, kind()).create(&params, &object).await
}

pub async fn patch(applier: &Applier<'_>, name: &str, body: &Value) -> kube::Result<DynamicObject> {
    api(applier, kind())
        .patch(name, &PatchParams::default(), &Patch::Merge(body))
        .await
}

/// One that the watch does not show gets its labels back, if it is ours; the next pass reads it.
async fn adopt(applier: &Applier<'_>, name: &str, metadata: Value) -> ApplyError {
    let labelled = async {
        let live = api(applier, kind()).get(name).await?;
        let instance = live
            .metadata
            .labels
            .as_ref()
            .and_then(|labels| labels.get(names::INSTANCE));
        let is_ours =
            live.data["data"].get("rotate").is_some() && instance.is_none_or(|shop| *shop == applier.key.name);
        if !is_ours {
            let why = "exists, but was not created by the operator: delete or rename it";
            return Ok(failure(name, Class::Invalid, why.to_owned()));
        }
        patch(applier, name, &json!({"metadata": metadata})).await?;
        Ok(failure(name, Class::Transient, "has not been read yet".to_owned()))
    };
    let failed = |error: kube::Error| refused(&PREREQUISITES.into(), KIND, name, &error);
    labelled.await.unwrap_or_else(failed)
}

pub fn failure(name: &str, class: Class, why: String) -> ApplyError {
    ApplyError {
        component: PREREQUISITES.into(),
        kind: KIND.to_owned(),
        name: name.to_owned(),
        class,
        why,
    }
}
