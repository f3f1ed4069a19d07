//! Step 7: everything → status, events and gauges. What the status says is decided by the plan crate; here it is written,
//! and only when it differs from what is there.

use crate::cache::ShopKey;
use crate::context::{Context, FIELD_MANAGER};
use crate::events::{self, EventText};
use crate::memory::Shared;
use crate::retry;
use k8s_openapi::api::core::v1::Endpoints;
use kube::api::{ApiResource, DynamicObject, Patch, PatchParams};
use kube::{Api, ResourceExt};
use serde_json::{Value, json};
use shop_api::condition::{
    CAPACITY_SUFFICIENT, KEY_MISMATCH, KEY_REFUSED, PAYMENTS_LIVE, READY, RECOVERABLE, REDUNDANT, RESTORED, STALLED,
    VALID,
};
use shop_api::region::RegionPhase;
use shop_api::{ShopDeployment, ShopDeploymentStatus};
use shop_plan::Observed;
use shop_plan::component::postgres::records;
use shop_plan::datastore::postgres::Database;
use shop_plan::decide::Refused;
use shop_plan::report::{Outcome, explain_edit, report};
use std::collections::BTreeMap;
use std::time::Duration;

/// A status that could not be written is tried again after this.
const AGAIN: Duration = Duration::from_secs(2);
/// A shop that is blocked is looked at again even without an event.
const BLOCKED: Duration = Duration::from_secs(10);

/// Writes the status when it differs; returns when to try again.
pub async fn write(
    context: &Context,
    shop: &ShopDeployment,
    memory: &Shared,
    outcome: Outcome<'_>,
    seen: &Observed,
) -> Option<Duration> {
    if let Some(Refused::Blocked(why)) = outcome.refused {
        tracing::warn!(why, "the spec cannot be applied");
    }
    let inputs = context.inputs(jiff::Timestamp::now());
    let mut status = report(shop, outcome, seen, inputs.now);
    if let (Some(running), None) = (outcome.running, outcome.refused) {
        explain_edit(&mut status, shop, running, seen, &inputs);
    }
    let (namespace, name) = (shop.metadata.namespace.as_deref()?, shop.metadata.name.as_deref()?);
    if !shop.spec.restore_from.as_ref().is_some_and(|it| it.rehearsal) {
        context.metrics.status(namespace, name, &status);
    }
    if let Some(running) = outcome.running {
        context.metrics.capacity(namespace, name, &running.plan.capacity);
    }
    let databases = outcome
        .running
        .map_or(&[][..], |running| &running.shop.datastores.databases);
    tell_switchovers(context, shop, memory, &status, databases).await;
    let blocked = matches!(outcome.refused, Some(Refused::Blocked(_))).then_some(BLOCKED);
    if shop.status.as_ref() == Some(&status) {
        return blocked;
    }
    let patch = json!({
        "metadata": {"uid": shop.metadata.uid},
        "status": status_patch(shop.status.as_ref(), &status),
    });
    match patch_status(context, shop, &patch).await {
        Ok(written) => {
            if shop.status.as_ref().is_some_and(|before| is_upgraded(before, &status)) {
                wake_others(context, shop);
            }
            if shop
                .status
                .as_ref()
                .is_some_and(|before| before.restore != status.restore || before.region != status.region)
            {
                context.queue.wake_now(key_of(shop));
            }
            tell(context, shop, memory, &status).await;
            tell_region(context, shop, &status).await;
            retry::earliest([blocked, (written.status != shop.status).then_some(retry::AFTER_WRITE)])
        }
        Err(again) => Some(again),
    }
}

fn is_upgraded(before: &ShopDeploymentStatus, status: &ShopDeploymentStatus) -> bool {
    let had_another = !before.version.is_empty() && before.version != status.version;
    status.upgrading_to.is_none() && (had_another || before.upgrading_to.is_some())
}

/// The upgrade of the next one may begin.
fn wake_others(context: &Context, shop: &ShopDeployment) {
    for other in context.cache.peers(&key_of(shop), &context.settings.installation()) {
        let (namespace, name) = (other.namespace.clone(), other.name.clone());
        context.queue.wake_now(ShopKey { namespace, name });
    }
}

fn key_of(shop: &ShopDeployment) -> ShopKey {
    ShopKey {
        namespace: shop.namespace().unwrap_or_default(),
        name: shop.name_any(),
    }
}

/// A merge patch: lists are replaced whole, and fields that are gone are named as null. `Err`: when to try again.
pub async fn patch_status(context: &Context, shop: &ShopDeployment, patch: &Value) -> Result<ShopDeployment, Duration> {
    let key = key_of(shop);
    let resource = ApiResource::erase::<ShopDeployment>(&());
    let api: Api<DynamicObject> = Api::namespaced_with(context.client.clone(), &key.namespace, &resource);
    let params = PatchParams {
        field_manager: Some(FIELD_MANAGER.to_owned()),
        ..PatchParams::default()
    };
    match api.patch_status(&key.name, &params, &Patch::Merge(patch)).await {
        Ok(live) => {
            context.metrics.writes.with_label_values(&["ShopDeployment"]).inc();
            Ok(context.cache.put_shop_if_known(&key, live))
        }
        Err(kube::Error::Api(answer)) if answer.is_not_found() || answer.is_conflict() => Err(AGAIN),
        Err(error) => {
            tracing::warn!(%error, "cannot write the status");
            Err(AGAIN)
        }
    }
}

/// The new status as a merge patch over the old one, without what others may have written during this pass: the manager,
/// and the results of drills.
fn status_patch(before: Option<&ShopDeploymentStatus>, status: &ShopDeploymentStatus) -> Value {
    let mut patch = serde_json::to_value(status).unwrap_or_default();
    let before = serde_json::to_value(before).unwrap_or_default();
    name_what_is_gone(&mut patch, &before);
    if let (Some(patch), true) = (patch.as_object_mut(), before.is_object()) {
        patch.remove("managedBy");
        patch.remove("drills");
    }
    patch
}

fn name_what_is_gone(patch: &mut Value, before: &Value) {
    if let (Some(patch), Some(before)) = (patch.as_object_mut(), before.as_object()) {
        for (key, before) in before {
            name_what_is_gone(patch.entry(key.clone()).or_insert(Value::Null), before);
        }
    }
}

/// An event for each change of this region's role.
async fn tell_region(context: &Context, shop: &ShopDeployment, status: &ShopDeploymentStatus) {
    let before = shop.status.as_ref().and_then(|it| it.region.as_ref());
    let changed = status.region.as_ref();
    if let Some(now) = changed.filter(|now| before.is_none_or(|it| it.phase != now.phase)) {
        let text = EventText {
            warning: matches!(now.phase, RegionPhase::Fenced | RegionPhase::Rebuilding),
            action: "Reconcile",
            reason: "RegionRoleChanged",
            note: &format!("region {} is {:?} at epoch {}", now.name, now.phase, now.epoch),
        };
        events::publish(context, shop, text).await;
    }
}

/// An event for each database that has another primary than before, planned or not.
async fn tell_switchovers(
    context: &Context,
    shop: &ShopDeployment,
    memory: &Shared,
    status: &ShopDeploymentStatus,
    databases: &[Database],
) {
    let key = key_of(shop);
    let count = |database: &str, changes| {
        context
            .metrics
            .primary_changes
            .add([&key.namespace, &key.name], &[database], changes)
    };
    let now = primaries(status);
    now.keys().for_each(|database| count(database, 0));
    let changes = {
        let mut memory = memory.lock();
        if memory.primaries.is_empty() {
            // A process that has just started knows them from the one before.
            memory.primaries = shop.status.as_ref().map(primaries).unwrap_or_default();
        }
        changes(&mut memory.primaries, now)
    };
    for (database, [before, now]) in changes {
        count(&database, 1);
        let lock = leader_lock(context, shop, &database).await;
        let failure = lock.as_ref().and_then(|lock| takeover(lock, &now));
        let how = match (&lock, failure) {
            (_, Some(failure)) => format!(", which was fenced: {failure}"),
            (Some(_), None) => ", which handed over or let its leader lock expire".to_owned(),
            (None, None) => String::new(),
        };
        let exhaustion = lock.as_ref().and_then(|lock| {
            let policy = databases.iter().find(|it| database.starts_with(&it.name))?.failover?;
            policy.exhaustion(&records::failovers(lock), jiff::Timestamp::now())
        });
        let change = format!("{now} is now the primary of {database}, replacing {before}{how}");
        let text = EventText {
            warning: failure.is_some() || exhaustion.is_some(),
            action: "Reconcile",
            reason: "PrimaryChanged",
            note: &Vec::from_iter([change].into_iter().chain(exhaustion)).join("; "),
        };
        events::publish(context, shop, text).await;
    }
}

/// Its annotations, if they can be read.
async fn leader_lock(context: &Context, shop: &ShopDeployment, database: &str) -> Option<BTreeMap<String, String>> {
    let api: Api<Endpoints> = Api::namespaced(context.client.clone(), &shop.namespace()?);
    let lock = api.get_metadata(&format!("{}-{database}", shop.name_any())).await;
    lock.ok()?.metadata.annotations
}

/// Why a sentinel gave `primary` the lock that it has now.
fn takeover<'a>(lock: &'a BTreeMap<String, String>, primary: &str) -> Option<&'a str> {
    records::takeover(lock).filter(|_| lock.get("leader").is_some_and(|leader| leader == primary))
}

/// `orders-0` → its primary, of each database that has one.
fn primaries(status: &ShopDeploymentStatus) -> BTreeMap<String, String> {
    let databases = status.components.iter().flat_map(|component| {
        let name = component.name.rsplit('/').next().unwrap_or_default();
        component
            .shards
            .iter()
            .filter_map(move |shard| Some((format!("{name}-{}", shard.index), shard.primary.clone()?)))
    });
    databases.collect()
}

/// Remembers who is the primary now; returns who was and who is, where that differs. While there is none, the last one
/// stays remembered.
fn changes(known: &mut BTreeMap<String, String>, now: BTreeMap<String, String>) -> Vec<(String, [String; 2])> {
    let mut changes = Vec::new();
    for (database, now) in now {
        if let Some(before) = known.insert(database.clone(), now.clone())
            && before != now
        {
            changes.push((database, [before, now]));
        }
    }
    changes
}

/// An event for each turn of `Ready`, for what a person has to mend, and when redundancy is lost.
async fn tell(context: &Context, shop: &ShopDeployment, memory: &Shared, status: &ShopDeploymentStatus) {
    let before = |kind| shop.status.as_ref().and_then(|status| status.condition(kind));
    let was_ready = before(READY).is_some_and(|ready| ready.status == "True");
    for kind in [
        VALID,
        STALLED,
        READY,
        REDUNDANT,
        RECOVERABLE,
        RESTORED,
        CAPACITY_SUFFICIENT,
        PAYMENTS_LIVE,
    ] {
        let Some(now) = status.condition(kind) else { continue };
        let was_as_meant =
            before(kind).is_some_and(|it| it.status == "True" || (was_ready && it.reason == "SingleInstance"));
        if kind == REDUNDANT && !was_as_meant {
            // It only starts, or the loss has been told.
            continue;
        }
        if kind == PAYMENTS_LIVE && ![KEY_REFUSED, KEY_MISMATCH].contains(&now.reason.as_str()) {
            // The other reasons only repeat what the spec says.
            continue;
        }
        let turned = before(kind).is_none_or(|before| {
            let edited = kind == VALID && before.message != now.message;
            before.status != now.status || before.reason != now.reason || edited
        });
        let wrong = now.status == if kind == STALLED { "True" } else { "False" };
        if !turned || (![READY, RESTORED].contains(&kind) && !wrong) {
            continue;
        }
        if kind == READY && now.status == "True" {
            // A shop that comes back says so each time, and what was told before may be told again.
            memory.lock().events.clear();
        }
        let text = EventText {
            warning: wrong && (kind == VALID || was_ready),
            action: "Reconcile",
            reason: &now.reason,
            note: if now.message.is_empty() {
                &now.reason
            } else {
                &now.message
            },
        };
        events::tell(context, shop, memory, text).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_switchover_is_told_once_also_when_there_was_no_primary_for_a_while() {
        let of = |primary: &str| BTreeMap::from([("orders-0".to_owned(), primary.to_owned())]);
        let mut known = of("a");
        assert_eq!(changes(&mut known, of("a")), []);
        assert_eq!(changes(&mut known, BTreeMap::new()), []);
        let changed = [("orders-0".to_owned(), ["a".to_owned(), "b".to_owned()])];
        assert_eq!(changes(&mut known, of("b")), changed);
        assert_eq!(changes(&mut known, of("b")), []);
    }

    #[test]
    fn an_earlier_takeover_does_not_explain_a_switchover() {
        let lock = |acquired: &str| {
            let lock = json!({"leader": "b", "acquireTime": acquired, "shop-operator.io/takeover": "10:00 it hung"});
            serde_json::from_value(lock).expect("annotations")
        };
        assert_eq!(takeover(&lock("10:00"), "b"), Some("it hung"));
        assert_eq!(takeover(&lock("11:00"), "b"), None);
    }

    #[test]
    fn a_field_that_is_gone_is_named_in_the_patch() {
        let before = ShopDeploymentStatus {
            endpoint: Some("http://old".into()),
            ..Default::default()
        };
        let patch = status_patch(Some(&before), &ShopDeploymentStatus::default());
        assert_eq!(patch["endpoint"], serde_json::Value::Null);
        assert!(patch.as_object().expect("a status").contains_key("endpoint"));
        let of = |slo: &str| ShopDeploymentStatus {
            error_budget_left: [(slo.into(), "5%".into())].into(),
            ..Default::default()
        };
        let patch = status_patch(Some(&of("reads")), &of("checkouts"));
        assert_eq!(patch["errorBudgetLeft"], json!({"checkouts": "5%", "reads": null}));
    }

    #[test]
    fn a_report_leaves_out_what_others_write() {
        let status = ShopDeploymentStatus {
            managed_by: Some("shop-system/shop-operator".into()),
            drills: vec![Default::default()],
            ..Default::default()
        };
        let patch = status_patch(Some(&status), &status);
        assert_eq!((patch.get("managedBy"), patch.get("drills")), (None, None));
    }
}
