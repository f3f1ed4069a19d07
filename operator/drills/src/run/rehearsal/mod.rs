//! The action `restore`: the newest point becomes a shop in another namespace, which has to sell and have its books right.
//! See docs/backups.md.

mod copy;
mod source;

use super::journal::Journal;
use super::unless_interrupted;
use crate::{Context, duration};
use anyhow::{Context as _, Result, anyhow};
pub use copy::Copy;
use jiff::Timestamp;
use serde_json::Value;
use shop_api::backup::Rehearsal;
use shop_api::condition::{READY, RESTORED, RESTORING, VALID};
use shop_api::drill::{FailoverDrillSpec, Run, Verdict};
use shop_plan::operation::backup::TOO_OLD;
pub use source::Source;
use std::time::{Duration, Instant};
use tokio::time::{sleep, timeout};

const LOOK_EVERY: Duration = Duration::from_secs(2);
/// Reasons of `Restored` that speak against the backups, and not against the place of the rehearsal.
const DAMAGE: [&str; 3] = ["BackupDamaged", "WrongKey", "PointExpired"];
/// Reconciliation leaves younger orders alone, and those just before the point matter most.
const SETTLED_AFTER: Duration = Duration::from_secs(185);

type Outcome = (Verdict, String, Option<Rehearsal>);

pub async fn conduct(context: &Context, journal: &Journal, spec: &FailoverDrillSpec, source: &Source) -> Run {
    let copy = Copy::of(context).expect("a source is read only where there is a namespace");
    let bound = duration(&spec.hypothesis.restore_time);
    let (verdict, message, rehearsal) =
        match unless_interrupted(context, journal, rehearse(journal, &copy, source, bound)).await {
            Ok(Ok(outcome)) => outcome,
            Ok(Err(error)) => (Verdict::Error, format!("{error:#}"), None),
            Err(why) => (Verdict::Aborted, why.into(), None),
        };
    // The runner's next looks see to the rest.
    journal.note(match copy.remove().await {
        Ok(_) => "the copy is being deleted, with its volumes".into(),
        Err(error) => format!("the copy is not deleted yet: {error:#}"),
    });
    Run {
        verdict: Some(verdict),
        message,
        rehearsal,
        ..journal.run()
    }
}

async fn rehearse(journal: &Journal, copy: &Copy<'_>, source: &Source, bound: Duration) -> Result<Outcome> {
    let (point, made) = (&source.point, source.point.parse::<Timestamp>()?);
    let loss = Timestamp::now().duration_since(made);
    let mut found = Rehearsal {
        url: source.url.clone(),
        point: point.clone(),
        time: journal.run().started_at,
        loss_seconds: loss.as_secs().try_into().unwrap_or_default(),
        ..Rehearsal::default()
    };
    copy.create(source).await?;
    journal.note(format!("restoring {point} in namespace {}", copy.namespace));
    let (begun, mut lack, mut has_data) = (Instant::now(), String::new(), false);
    loop {
        if begun.elapsed() > bound {
            return Ok((
                Verdict::Failed,
                format!(
                    "the copy of {point} does not accept orders after {} s: {lack}",
                    bound.as_secs()
                ),
                None,
            ));
        }
        sleep(LOOK_EVERY).await;
        let Ok(status) = copy.status().await else { continue };
        let status = status.context("the copy was deleted during the restore test")?;
        let is = |kind, wanted| status.condition(kind).filter(|it| it.status == wanted);
        if let Some(refused) = is(VALID, "False") {
            return Err(anyhow!("the operator refuses the copy: {}", refused.message));
        }
        if let Some(it) = is(RESTORED, "False").filter(|it| DAMAGE.contains(&it.reason.as_str())) {
            found.failure = Some(it.message.clone());
            return Ok((
                Verdict::Failed,
                format!("{point} cannot be restored: {}", it.message),
                Some(found),
            ));
        }
        if is(RESTORED, "True").is_some() && !std::mem::replace(&mut has_data, true) {
            journal.note("all databases are restored");
        }
        if is(READY, "True").is_some() {
            break;
        }
        lack = is(RESTORED, "False")
            .filter(|it| it.reason != RESTORING)
            .map_or(&status.message, |it| &it.message)
            .clone();
    }
    let seconds = begun.elapsed().as_secs();
    found.restore_seconds = seconds.try_into().ok();
    journal.note("a synthetic order has passed in every shard; reconciliation compares orders, payments and stock");
    sleep(
        (made + SETTLED_AFTER)
            .duration_since(Timestamp::now())
            .try_into()
            .unwrap_or_default(),
    )
    .await;
    let books = timeout(bound + 2 * SETTLED_AFTER, books(copy)).await;
    let books = books.context("reconciliation takes longer than hypothesis.restoreTime")??;
    if let Some(wrong) = disagreement(&books) {
        return Ok((
            Verdict::Failed,
            format!("the copy of {point} accepts orders, but {wrong}"),
            Some(found),
        ));
    }
    let message = format!(
        "{point} accepts orders after {seconds} s (bound {} s), {} orders and {} products are consistent; the last \
         {} s would be lost (bound {} s)",
        bound.as_secs(),
        books["orders"],
        books["products"],
        found.loss_seconds,
        TOO_OLD.as_secs()
    );
    Ok((
        if loss > TOO_OLD {
            Verdict::Failed
        } else {
            Verdict::Passed
        },
        message,
        Some(found),
    ))
}

/// Events are still published again during the first pass, and in a large shop that may be the only one.
async fn books(copy: &Copy<'_>) -> Result<Value> {
    let first = copy.reconcile().await?;
    if first["holds"] == true {
        Ok(first)
    } else {
        copy.reconcile().await
    }
}

/// In the report of `shop-server reconcile`.
fn disagreement(books: &Value) -> Option<String> {
    (books["holds"] != true).then(|| match books["findings"].as_array().map(Vec::as_slice) {
        Some(all @ [first, ..]) => {
            let [invariant, object] = ["invariant", "object"].map(|key| first[key].as_str().unwrap_or_default());
            format!(
                "reconciliation has {} findings, such as {invariant} of {object}",
                all.len()
            )
        }
        _ => "not all orders could be checked".into(),
    })
}
