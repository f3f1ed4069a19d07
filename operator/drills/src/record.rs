//! Where people learn of runs: the drill's status, the shop's, a report, and events.

use crate::{Context, ask, schedule, world};
use anyhow::Result;
use jiff::Timestamp;
use k8s_openapi::api::core::v1::ConfigMap;
use kube::api::{DeleteParams, Patch, PatchParams, PostParams};
use kube::runtime::events::{Event, EventType, Recorder};
use kube::{Api, Resource, ResourceExt};
use serde_json::{Value, from_value, json};
use shop_api::drill::{DrillSummary, FailoverDrill, FailoverDrillStatus, REPORT_FILE, Run, Verdict};
use shop_plan::names::DRILL_RUNNER;

/// The API server takes notes of up to 1024 bytes.
const NOTE_CHARACTERS: usize = 500;

pub fn drills(context: &Context, namespace: &str) -> Api<FailoverDrill> {
    Api::namespaced(context.kube.clone(), namespace)
}

/// `shops/nightly`
pub fn id(drill: &FailoverDrill) -> String {
    format!("{}/{}", namespace(drill), drill.name_any())
}

pub fn namespace(drill: &FailoverDrill) -> &str {
    drill.metadata.namespace.as_deref().unwrap_or_default()
}

/// As it is now; `None` once it is deleted, whatever has its name by then.
pub async fn again(context: &Context, drill: &FailoverDrill) -> Result<Option<FailoverDrill>> {
    let now = ask(drills(context, namespace(drill)).get_opt(&drill.name_any())).await?;
    Ok(now.filter(|now| now.uid() == drill.uid() && now.metadata.deletion_timestamp.is_none()))
}

/// Fails if anybody has changed the drill since it was read.
pub async fn status(context: &Context, drill: &FailoverDrill, status: &FailoverDrillStatus) -> Result<()> {
    if drill.status.as_ref() == Some(status) {
        return Ok(());
    }
    let mut patch = json!({"metadata": {"resourceVersion": drill.resource_version()}, "status": status});
    for optional in ["nextRunAt", "dueAt", "request"] {
        patch["status"][optional] = patch["status"][optional].clone();
    }
    let (api, name) = (drills(context, namespace(drill)), drill.name_any());
    ask(api.patch_status(&name, &PatchParams::default(), &Patch::Merge(patch)))
        .await
        .map(drop)
}

/// Writes `status` with this run in it, and tells of its beginning and its end.
pub async fn run(context: &Context, drill: &FailoverDrill, mut status: FailoverDrillStatus, run: &Run) -> Result<()> {
    let is_news = !status
        .runs
        .iter()
        .any(|known| known.number == run.number && known.verdict == run.verdict);
    let dropped = schedule::put(drill, &mut status, run.clone(), Timestamp::now());
    self::status(context, drill, &status).await?;
    let reports = Api::<ConfigMap>::namespaced(context.kube.clone(), namespace(drill));
    for report in dropped {
        // Else it goes with the drill.
        let _ = ask(reports.delete(&report, &DeleteParams::default())).await;
    }
    if is_news && let Err(error) = tell(context, drill, run).await {
        tracing::warn!(drill = id(drill), "cannot write the event: {error:#}");
    }
    Ok(())
}

pub async fn tell(context: &Context, drill: &FailoverDrill, run: &Run) -> Result<()> {
    let (what, text) = match run.verdict {
        None => ("Started".into(), &run.fault),
        Some(verdict) => (format!("{verdict:?}"), &run.message),
    };
    let note = format!(
        "drill {}, run {}, {}: {text}",
        drill.name_any(),
        run.number,
        what.to_lowercase()
    );
    tracing::info!(drill = id(drill), "{note}");
    let is_bad = run.verdict.is_some_and(|verdict| verdict != Verdict::Passed);
    let event = Event {
        type_: if is_bad { EventType::Warning } else { EventType::Normal },
        reason: format!("Drill{what}"),
        note: Some(note.chars().take(NOTE_CHARACTERS).collect()),
        action: "Drill".into(),
        secondary: None,
    };
    let recorder = Recorder::new(context.kube.clone(), DRILL_RUNNER.into());
    ask(recorder.publish(&event, &drill.object_ref(&()))).await?;
    // A refusal has done nothing to the shop.
    if run.verdict != Some(Verdict::Refused) {
        let shop = ask(world::shops(context, namespace(drill)).get(&drill.spec.shop)).await?;
        ask(recorder.publish(&event, &shop.object_ref(&world::kind()))).await?;
    }
    Ok(())
}

/// Returns its name.
pub async fn report(context: &Context, drill: &FailoverDrill, run: &Run, orders: &Value) -> Result<String> {
    let content = json!({"drill": id(drill), "spec": drill.spec, "run": run, "orders": orders});
    let report = json!({
        "metadata": {"generateName": format!("{}-{}-", drill.name_any(), run.number), "ownerReferences": [drill.owner_ref(&())]},
        "immutable": true,
        "data": {REPORT_FILE: format!("{content:#}")},
    });
    let reports = Api::<ConfigMap>::namespaced(context.kube.clone(), namespace(drill));
    Ok(ask(reports.create(&PostParams::default(), &from_value(report)?))
        .await?
        .name_any())
}

/// `drills` are all of that shop.
pub async fn in_shop(context: &Context, namespace: &str, shop: &str, drills: &[&FailoverDrill]) -> Result<()> {
    let summary = |drill: &&FailoverDrill| {
        let status = drill.status.as_ref()?;
        let last_run = status.last_result().map(|run| Run {
            timeline: Vec::new(),
            ..run.clone()
        });
        let (name, mut due_at) = (drill.name_any(), status.due_at.clone());
        let mut running_since = status.under_way().map(|run| run.started_at.clone());
        // It holds no autoscaler still, and is not overdue while it takes its time.
        if status.under_way().is_some_and(Run::is_rehearsal) {
            let limit = 2 * crate::duration(&drill.spec.hypothesis.restore_time);
            due_at = due_at.and_then(|it| Some((it.parse::<Timestamp>().ok()? + limit).to_string()));
            running_since = None;
        }
        let moves = status
            .under_way()
            .and_then(|run| run.fault.strip_prefix("move of "))
            .map(str::to_owned);
        (last_run.is_some() || moves.is_some() || due_at.is_some() || running_since.is_some()).then_some(DrillSummary {
            name,
            due_at,
            last_run,
            running_since,
            moves,
        })
    };
    let (api, all) = (
        world::shops(context, namespace),
        Vec::from_iter(drills.iter().filter_map(summary)),
    );
    let wanted = json!((!all.is_empty()).then_some(&all));
    let found = ask(api.get_opt(shop)).await?;
    // The operator tells by the status whether it has seen a shop before.
    let status = found
        .as_ref()
        .map(|shop| &shop.data["status"])
        .filter(|status| status.is_object());
    if status.is_some_and(|status| from_value(status["drills"].clone()).unwrap_or(Vec::<DrillSummary>::new()) != all) {
        let patch = Patch::Merge(json!({"status": {"drills": wanted}}));
        ask(api.patch_status(shop, &PatchParams::default(), &patch)).await?;
    }
    Ok(())
}
