//! The whole shop: writes `spec.backup.restoreTo`, and after a question the confirmation. The operator does the work.

use super::Restore;
use crate::cluster::refuse;
use crate::request::{needs_operator, patch, wait};
use crate::shop::Shop;
use crate::terminal::{confirm, note, say};
use anyhow::{Context as _, Result, ensure};
use jiff::SignedDuration;
use kube::ResourceExt;
use serde_json::json;
use shop_api::backup::{CONFIRM_ANNOTATION, Phase, RestoreStatus};
use shop_api::condition::{READY, RECONCILING, RESTORED, RESTORING};

const UNDECIDED: &str =
    "the shop has not been restored; repeat this command to continue, or run kubectl shop restore --cancel";

fn phase(shop: &Shop) -> Option<Phase> {
    shop.status.restore.as_ref().map(|it| it.phase)
}

fn is_accepted(shop: &Shop) -> Result<()> {
    shop.refusal().map_or(Ok(()), |why| {
        Err(refuse(format!("no edit takes effect while the spec is refused: {why}")))
    })
}

async fn withdraw(shop: &Shop) -> Result<()> {
    let change =
        json!({"metadata": {"annotations": {CONFIRM_ANNOTATION: null}}, "spec": {"backup": {"restoreTo": null}}});
    patch(shop, change, false).await?;
    wait(SignedDuration::from_mins(1), async || {
        let now = shop.again().await?;
        is_accepted(&now)?;
        ensure!(
            phase(&now) != Some(Phase::Switching),
            refuse("too late to cancel: the databases are already switching")
        );
        Ok(phase(&now).map(|_| "waiting for the operator".into()))
    })
    .await
}

pub async fn cancel(shop: &Shop) -> Result<String> {
    match phase(shop) {
        Some(Phase::Switching | Phase::Done) => Err(refuse(
            "too late to cancel; to undo the restore, restore a later point from kubectl shop backup list",
        )),
        _ if shop.status.restore.as_ref().is_some_and(|it| it.is_partly_restored) => Err(refuse(
            "an interrupted restore switched only some databases, so the shop stays closed until a restore has finished",
        )),
        _ if shop.spec()["backup"]["restoreTo"].is_null() => Ok("no restore is in progress\n".into()),
        _ => withdraw(shop)
            .await
            .map(|()| "restore cancelled: the shop keeps its data\n".into()),
    }
}

pub async fn restore(shop: &Shop, point: &str, wanted: &Restore) -> Result<String> {
    is_accepted(shop)?;
    needs_operator(shop).await?;
    let asked = shop.spec()["backup"]["restoreTo"].as_str();
    // Neither the restore of a partly restored shop nor a failing switch can be cancelled, so another point may take
    // its place.
    let fails = shop.status.condition(RESTORED).is_some_and(|it| it.reason != RESTORING);
    let is_replaceable = |it: &RestoreStatus| match it.phase {
        Phase::Done => true,
        Phase::Loading => it.is_partly_restored,
        Phase::Stopping => false,
        Phase::Switching => fails,
    };
    if let Some(other) = asked.filter(|it| *it != point && !shop.status.restore.as_ref().is_some_and(is_replaceable)) {
        return Err(refuse(format!(
            "a restore to {other} is in progress; use --cancel to cancel it"
        )));
    }
    match &shop.status.restore {
        Some(it) if it.point == point && it.phase == Phase::Done => {
            let done = shop
                .status
                .condition(RESTORED)
                .context("the shop's status is incomplete")?;
            withdraw(shop).await?;
            let (time, summary) = (&done.last_transition_time, &done.message);
            return Err(refuse(format!(
                "no new restore was started, because one finished at {time}: {summary}. Repeat this command only to \
                 restore again"
            )));
        }
        // An earlier command has not seen its end.
        Some(it) if it.point == point => {}
        _ => {
            let change = json!({"metadata": {"annotations": {CONFIRM_ANNOTATION: null}}, "spec": {"backup": {"restoreTo": point}}});
            patch(shop, change, false).await?;
        }
    }
    note(
        "restore requested; the request stays active if this command exits, until you run kubectl shop restore \
         --cancel",
    );
    let loaded = until(shop, point, wanted, |it| {
        it.confirmation.is_some() || it.phase != Phase::Loading
    })
    .await;
    if let Some(code) = loaded.context(UNDECIDED)?.status.restore.and_then(|it| it.confirmation) {
        if !wanted.yes {
            let (namespace, name) = (&shop.cluster.namespace, &shop.name);
            let consequence = format!(
                "{namespace}/{name} will be unavailable for several minutes, and will lose all orders, accounts and \
                 edits since {point}"
            );
            confirm(&consequence, name).context(UNDECIDED)?;
        }
        needs_operator(shop).await?;
        patch(
            shop,
            json!({"metadata": {"annotations": {CONFIRM_ANNOTATION: code}}}),
            false,
        )
        .await?;
    }
    let done = until(shop, point, wanted, |it| it.phase == Phase::Done).await?;
    let summary = done.status.condition(RESTORED).map_or("", |it| &it.message);
    say(&format!("{summary}\n"));
    // The edit makes a generation, which is settled only by a new synthetic order.
    withdraw(shop).await?;
    wait(wanted.timeout, async || {
        let status = shop.again().await?.status;
        let holding = |kind| status.condition(kind).filter(|it| it.status == "True");
        let starts = holding(RECONCILING).is_some_and(|it| !shop_plan::operation::rollout::is_deferred(&it.message));
        Ok((starts || holding(READY).is_none())
            .then(|| "the shop is starting; see kubectl shop status for details".into()))
    })
    .await?;
    let runbook = shop.runbook("ShopReconciliationViolation");
    Ok(format!(
        "the shop accepts orders again. Payments made since {point} require your decision: \
         {runbook}#paid-orders-are-lost\n"
    ))
}

async fn until(shop: &Shop, point: &str, wanted: &Restore, is_there: fn(&RestoreStatus) -> bool) -> Result<Shop> {
    wait(wanted.timeout, async || {
        let now = shop.again().await?;
        let found = now.status.restore.as_ref().filter(|it| it.point == point);
        if found.is_none_or(|it| it.phase == Phase::Loading) {
            is_accepted(&now)?;
            ensure!(
                now.spec()["backup"]["restoreTo"] == point,
                refuse("spec.backup.restoreTo was changed by another client, possibly a GitOps tool")
            );
        }
        let Some((found, told)) = found.zip(now.status.condition(RESTORED)) else {
            return Ok(Some("waiting for the operator".into()));
        };
        match found.confirmation {
            _ if is_there(found) => Ok(None),
            Some(_) => Ok(Some("waiting for the operator".into())),
            None if told.reason == RESTORING || now.object.annotations().contains_key(CONFIRM_ANNOTATION) => {
                Ok(Some(told.message.clone()))
            }
            None => Err(refuse(&told.message)),
        }
    })
    .await?;
    shop.again().await
}
