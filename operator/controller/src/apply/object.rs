//! One object: skip it when it is there as wanted or is not ours, else apply it. In comes a whole object, out goes what
//! was written.

use super::admitted::{Admitted, fingerprint};
use super::{Applier, ApplyError, Class, drift, held, ownership, refused, replace, scale};
use crate::context::FIELD_MANAGER;
use crate::events::{self, EventText};
use crate::kinds::{KindIndex, index_of, kind_at};
use kube::Api;
use kube::api::{DynamicObject, ObjectMeta, Patch, PatchParams};
use serde_json::Value;
use shop_plan::difference::{Difference, difference, stamped};
use shop_plan::object::ComponentId;
use std::time::Instant;

/// `stays`: the field that is left as it is where the object exists.
pub async fn apply(
    applier: &Applier<'_>,
    component: &ComponentId,
    body: &Value,
    stays: Option<&str>,
) -> Result<Option<String>, ApplyError> {
    let as_it_was = as_before_deletion(applier, body, stays);
    let (planned, body) = (body, as_it_was.as_ref().unwrap_or(body));
    let applied = try_to_apply(applier, component, body, stays).await;
    let is_refused = |error: &ApplyError| error.class == Class::Invalid && error.kind == "StatefulSet";
    if as_it_was.is_some()
        && let Err(
            refusal @ ApplyError {
                class: Class::Invalid, ..
            },
        ) = &applied
        && let Some(kind) = index_of(&refusal.kind)
        && replace::try_to_create(&api(applier, kind), &refusal.name, planned)
            .await
            .is_ok()
    {
        // The cluster takes it as planned, and no longer as it was. The next pass makes it so.
        as_before_deletion(applier, body, None);
    }
    if stays.is_none() && applied.as_ref().is_err_and(is_refused) {
        // Perhaps only for its new claims: a quota may have no room for the trial. The rest need not wait for that.
        try_to_apply(applier, component, body, Some(replace::CLAIMS)).await?;
    }
    if applied.as_ref().is_err_and(is_below_limit_range) {
        // A preflight pod requests next to nothing. Without requests it gets its limits, or the namespace's defaults.
        let mut body = body.clone();
        for list in ["/spec/containers", "/spec/initContainers"] {
            for container in body
                .pointer_mut(list)
                .and_then(Value::as_array_mut)
                .into_iter()
                .flatten()
            {
                container["resources"]["requests"] = Value::Null;
            }
        }
        return try_to_apply(applier, component, &body, stays).await;
    }
    applied
}

/// Of an object that was deleted while a field of it stayed: with that field as it was. Notes it for as long as it stays.
fn as_before_deletion(applier: &Applier<'_>, body: &Value, stays: Option<&str>) -> Option<Value> {
    let (kind, name) = (index_of(body["kind"].as_str()?)?, body["metadata"]["name"].as_str()?);
    let live = applier.context.cache.entry(applier.key, kind, name);
    let (object, stayed) = (path(kind, name), &mut applier.memory.lock().stayed);
    match (live, stays) {
        (Some(live), Some(_)) => stayed.insert(object, live),
        (None, Some(field)) => return Some(held::with_live(body, &stayed.get(&object)?.value(), field)),
        (_, None) if stayed.contains_key(&object) => stayed.remove(&object),
        (_, None) => None,
    };
    None
}

/// `Kind/name`.
pub fn path(kind: KindIndex, name: &str) -> String {
    format!("{}/{name}", kind_at(kind).kind)
}

fn is_below_limit_range(error: &ApplyError) -> bool {
    error.kind == "Pod"
        && [" per Container ", " per Pod "]
            .iter()
            .any(|words| error.why.contains(words))
}

async fn try_to_apply(
    applier: &Applier<'_>,
    component: &ComponentId,
    body: &Value,
    stays: Option<&str>,
) -> Result<Option<String>, ApplyError> {
    let kind_name = body["kind"].as_str().unwrap_or_default();
    let name = body["metadata"]["name"].as_str().unwrap_or_default();
    let error = |why: &str| ApplyError {
        component: component.clone(),
        kind: kind_name.to_owned(),
        name: name.to_owned(),
        class: Class::Invalid,
        why: why.to_owned(),
    };
    let kind = index_of(kind_name).ok_or_else(|| error("this kind is not in the operator's table of kinds"))?;
    let keeps_its_pods = kind_name == "Deployment" && body["spec"]["replicas"].is_null();
    if (stays.is_some() || keeps_its_pods) && !applier.context.cache.known(applier.key, kind) {
        // Nobody can say how it is before the first list is complete.
        return Ok(None);
    }
    let as_it_is = stays.and_then(|field| {
        let live = applier.context.cache.entry(applier.key, kind, name)?;
        Some(held::with_live(body, &live.value(), field))
    });
    let body = as_it_is.as_ref().unwrap_or(body);
    let fingerprint = fingerprint(body);
    let Some(Change { wanted, edited }) = change(applier, kind, name, body, fingerprint) else {
        return Ok(None);
    };
    let api = api(applier, kind);
    let existing = existing_metadata(applier, &api, kind, name)
        .await
        .map_err(|answer| refused(component, kind_name, name, &answer))?;
    let uid = applier.shop.metadata.uid.as_deref().unwrap_or_default();
    if let Some(owner) = existing.and_then(|meta| ownership::other_owner(&meta, &applier.key.name, uid)) {
        return Err(error(&format!(
            "already exists and belongs to {owner}, so it is not modified: delete it, or rename the conflicting \
             service of shop {}",
            applier.key.name
        )));
    }
    if let Some(live) = applier.context.cache.entry(applier.key, kind, name) {
        let live = live.value();
        let released = scale::release_replicas(&api, &live, body).await;
        released.map_err(|answer| refused(component, kind_name, name, &answer))?;
        let is_free = replace::delete_if_claims_differ(&api, &live, &wanted).await;
        if !is_free.map_err(|answer| refused(component, kind_name, name, &answer))? {
            // Its end wakes the shop.
            return Ok(Some(format!("{kind_name} {name} deleted")));
        }
    }
    let force = PatchParams::apply(FIELD_MANAGER).force();
    match api.patch(name, &force, &Patch::Apply(&wanted)).await {
        Ok(live) => {
            let (live, mutations) = drift::undo(&api, name, live, &wanted).await;
            let version = live.metadata.resource_version.clone().unwrap_or_default();
            applier.context.cache.put_response(kind, &live);
            let admitted = Admitted::new(fingerprint, version, &mutations);
            applier.memory.lock().applied.insert(path(kind, name), admitted);
            applier.context.metrics.writes.with_label_values(&[kind_name]).inc();
            if let Some(field) = edited {
                tell_reverted(applier, kind_name, name, &field).await;
            }
            Ok(Some(format!("{kind_name} {name}")))
        }
        Err(answer) => Err(refused(component, kind_name, name, &answer)),
    }
}

/// The metadata of what bears the name now. Asks only about what the watch does not show.
async fn existing_metadata(
    applier: &Applier<'_>,
    api: &Api<DynamicObject>,
    kind: KindIndex,
    name: &str,
) -> kube::Result<Option<ObjectMeta>> {
    let cached = applier.context.cache.entry(applier.key, kind, name);
    match cached.and_then(|entry| entry.meta()) {
        Some(meta) => Ok(Some(meta)),
        None => Ok(api.get_metadata_opt(name).await?.map(|found| found.metadata)),
    }
}

/// The API of one kind in the shop's namespace.
pub fn api(applier: &Applier<'_>, kind: KindIndex) -> Api<DynamicObject> {
    Api::namespaced_with(
        applier.context.client.clone(),
        &applier.key.namespace,
        &kind_at(kind).resource(),
    )
}

/// Whoever edited it by hand looks for what became of the edit.
pub async fn tell_reverted(applier: &Applier<'_>, kind: &str, name: &str, field: &str) {
    applier
        .context
        .metrics
        .drift
        .add([&applier.key.namespace, &applier.key.name], &[kind], 1);
    let way_out = match (kind, field) {
        ("Deployment", "spec.replicas") => {
            applier.memory.lock().contested.set_back(name, Instant::now());
            "set replicas or autoscaling in the ShopDeployment instead, or autoscaling.external to scale it yourself"
        }
        ("Secret", _) => "the datastores still use these passwords",
        _ => "edit the ShopDeployment instead",
    };
    let text = EventText {
        warning: false,
        action: "Reconcile",
        reason: "EditReverted",
        note: &format!("{kind} {name}: an edit of {field} was reverted; {way_out}"),
    };
    events::tell(applier.context, applier.shop, applier.memory, text).await;
}

struct Change {
    wanted: Value,
    /// The field that somebody else has changed since the same object was applied.
    edited: Option<String>,
}

/// What to apply; `None` when there is nothing to do: the same was applied before and nobody touched it since, or nothing
/// differs.
fn change(applier: &Applier<'_>, kind: KindIndex, name: &str, body: &Value, fingerprint: u64) -> Option<Change> {
    let Some(entry) = applier.context.cache.entry(applier.key, kind, name) else {
        let wanted = stamped(body);
        return Some(Change { wanted, edited: None });
    };
    if entry.deleting || kind_at(kind).kind == "Pod" {
        // What is going away is not worth a change: its end wakes us again. A pod cannot be changed.
        return None;
    }
    let object = path(kind, name);
    let before = applier.memory.lock().applied.get(&object).cloned();
    let before = before.filter(|it| it.fingerprint == fingerprint);
    if before.as_ref().is_some_and(|it| it.version == entry.resource_version) {
        return None;
    }
    let wanted = stamped(body);
    let differences = difference(&wanted, &entry.value());
    let is_new = |found: &&Difference| before.as_ref().is_none_or(|it| !it.explains(found));
    if let Some(first) = differences.iter().find(is_new) {
        tracing::debug!(
            kind = kind_at(kind).kind,
            name,
            field = first.path,
            "differs from the desired state"
        );
        let edited = before.is_some().then(|| first.path.clone());
        return Some(Change { wanted, edited });
    }
    let admitted = Admitted::new(fingerprint, entry.resource_version, &differences);
    applier.memory.lock().applied.insert(object, admitted);
    None
}
