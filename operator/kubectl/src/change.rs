//! `kubectl shop restart`, `rotate`, `suspend` and `resume`. Each is one patch; the operator and Kubernetes do the work.

use crate::cluster::{TIMEOUT, ask, refuse};
use crate::request::{needs_operator, options, patch, wait};
use crate::shop::{Operator, Shop};
use crate::terminal::{confirm, note};
use crate::{Named, duration};
use anyhow::{Result, ensure};
use clap::builder::PossibleValuesParser;
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::apps::v1::{Deployment, StatefulSet};
use k8s_openapi::api::core::v1::Pod;
use kube::ResourceExt;
use kube::api::Patch;
use serde_json::json;
use shop_api::condition::{
    Condition, ENCRYPTED, READY, RECONCILING, REGION_INACTIVE, REPLACING_AUTHORITY, STALLED, WAITING_FOR_ISSUER,
};
use shop_contract::degradation::Degradation;
use shop_plan::names::{self, RESTARTED_ANNOTATION, ROTATE_ANNOTATION};
use shop_plan::operation::{rollout, rotate};
use shop_plan::pod;
use std::cell::Cell;

/// By an operator that runs and has nothing else to do with the shop.
const TAKEN_UP_WITHIN: SignedDuration = SignedDuration::from_mins(1);

#[derive(clap::Args)]
pub struct Restart {
    /// Component to restart, such as `gateway`, `order`, `order-work`, `orders-0`, `orders-0-pooler` or `redis`
    part: String,
    /// Skip the confirmation prompt, even if the restart causes downtime or a drill is in progress
    #[arg(short, long)]
    yes: bool,
    #[command(flatten)]
    how: How,
}

#[derive(clap::Args)]
pub struct Rotate {
    /// What to rotate
    #[arg(value_parser = PossibleValuesParser::new(rotate::ALL))]
    what: String,
    /// Replace an earlier rotation request, even if the operator has not processed it yet
    #[arg(long)]
    force: bool,
    /// Skip the confirmation prompt, even if a drill is in progress
    #[arg(short, long)]
    yes: bool,
    /// Validate the change with the API server without applying it
    #[arg(long)]
    dry_run: bool,
}

#[derive(clap::Args)]
pub struct Suspend {
    #[command(flatten)]
    pub named: Named,
    /// Skip the confirmation prompt
    #[arg(short, long)]
    yes: bool,
    #[command(flatten)]
    how: How,
}

#[derive(clap::Args)]
pub struct Resume {
    #[command(flatten)]
    pub named: Named,
    #[command(flatten)]
    how: How,
}

#[derive(clap::Args)]
struct How {
    /// Wait until the operation has finished
    #[arg(long, conflicts_with = "dry_run")]
    wait: bool,
    /// Maximum time for --wait; the operation continues after a timeout
    #[arg(long, default_value = "15m", value_parser = duration, requires = "wait")]
    timeout: SignedDuration,
    /// Validate the change with the API server without applying it
    #[arg(long)]
    dry_run: bool,
}

/// A StatefulSet or a Deployment.
struct Workload {
    name: String,
    part: String,
    is_datastore: bool,
    replicas: usize,
}

pub async fn restart(shop: &Shop, Restart { part, yes, how }: &Restart) -> Result<String> {
    ensure!(!shop.is_suspended(), refuse(format!("shop {} is suspended", shop.name)));
    let Workload {
        name,
        is_datastore,
        replicas,
        ..
    } = workload(shop, part).await?;
    crate::drill::confirm_if_under_way(shop, *yes || how.dry_run).await?;
    if is_datastore {
        needs_operator(shop).await?;
        if replicas < 2 && !yes && !how.dry_run {
            confirm(
                &format!("{name} has only one pod, and will be unavailable during the restart"),
                &name,
            )?;
        }
    }
    let stale = Degradation::Stale.meaning();
    let serves_stale = shop.status.degradations.iter().any(|words| words.ends_with(stale));
    if serves_stale && name == names::gateway(&shop.name) && !yes && !how.dry_run {
        confirm(
            &format!("{name} is serving stale responses, which a restart will turn into errors"),
            &name,
        )?;
    }
    let (time, options) = (format!("{:.3}", Timestamp::now()), options(how.dry_run));
    let patch =
        Patch::Merge(json!({"spec": {"template": {"metadata": {"annotations": {RESTARTED_ANNOTATION: time}}}}}));
    let to = format!("restart {name}");
    if is_datastore {
        ask(to, shop.cluster.api::<StatefulSet>().patch(&name, &options, &patch)).await?;
    } else {
        ask(to, shop.cluster.api::<Deployment>().patch(&name, &options, &patch)).await?;
    }
    if !how.wait {
        return Ok(told(how.dry_run, &format!("the pods of {name} will be replaced")));
    }
    wait(how.timeout, async || {
        let Workload { part, replicas, .. } = workload(shop, part).await?;
        let mut pods: Vec<Pod> = shop
            .cluster
            .list(&format!("{},{}={part}", shop.selector(), names::NAME))
            .await?;
        // That of a lost node stays until the node is back, and only a StatefulSet waits for it.
        pods.retain(|pod| !pod::is_replaced(pod) && (is_datastore || !pod::is_stranded(pod)));
        // Another restart may have been asked for since.
        let is_new = |pod: &&Pod| {
            pod.annotations()
                .get(RESTARTED_ANNOTATION)
                .is_some_and(|asked| *asked >= time)
        };
        let done = pods.iter().filter(is_new).filter(|pod| pod::is_ready(pod)).count();
        let problems = String::from_iter(pods.iter().filter_map(pod::problem_of).map(|it| format!("; {it}")));
        Ok((done < replicas.max(pods.len())).then(|| format!("{done} of {replicas} pods are new and ready{problems}")))
    })
    .await?;
    Ok(format!("{name} was restarted\n"))
}

async fn workload(shop: &Shop, wanted: &str) -> Result<Workload> {
    let (cluster, selector) = (&shop.cluster, shop.selector());
    let (sets, deployments) = tokio::try_join!(
        cluster.list::<StatefulSet>(&selector),
        cluster.list::<Deployment>(&selector)
    )?;
    let sets = sets
        .into_iter()
        .map(|it| (it.metadata, true, it.spec.and_then(|spec| spec.replicas)));
    let deployments = deployments
        .into_iter()
        .map(|it| (it.metadata, false, it.spec.and_then(|spec| spec.replicas)));
    let mut all = Vec::from_iter(sets.chain(deployments).map(|(metadata, is_datastore, replicas)| {
        Workload {
            part: metadata
                .labels
                .unwrap_or_default()
                .remove(names::NAME)
                .unwrap_or_default(),
            name: metadata.name.unwrap_or_default(),
            is_datastore,
            replicas: replicas.unwrap_or(1).unsigned_abs() as usize,
        }
    }));
    let parts = Vec::from_iter(all.iter().map(|it| it.part.as_str())).join(", ");
    let found = all.iter().position(|it| it.part == wanted || it.name == wanted);
    let found = found.ok_or_else(|| {
        refuse(format!(
            "{wanted} is not a component of {}, which has {parts}",
            shop.name
        ))
    })?;
    Ok(all.swap_remove(found))
}

pub async fn rotate(
    shop: &Shop,
    Rotate {
        what,
        force,
        yes,
        dry_run,
    }: &Rotate,
) -> Result<String> {
    let is_clear = shop.status.condition(ENCRYPTED).is_some_and(|it| it.status == "False");
    let needs_tls = [rotate::CERTIFICATES, rotate::AUTHORITY].contains(&what.as_str());
    ensure!(
        !(is_clear && needs_tls),
        refuse(format!("TLS is not enabled between the components of {}", shop.name))
    );
    needs_operator(shop).await?;
    crate::drill::confirm_if_under_way(shop, *yes || *dry_run).await?;
    // The answer to that may have taken long.
    let (shop, now) = (&shop.again().await?, Timestamp::now());
    if let Some(why) = unread_rotation(shop, now).filter(|_| !force) {
        return Err(refuse(format!(
            "{why}, and this request would replace it: try again later, or add --force"
        )));
    }
    let annotations = json!({ROTATE_ANNOTATION: format!("{what}/{now:.0}")});
    let change = json!({"metadata": {"annotations": annotations, "resourceVersion": shop.object.resource_version()}});
    patch(shop, change, *dry_run).await?;
    Ok(told(*dry_run, &format!("{} will get new {what}", shop.name)))
}

/// Only Secrets record which request was taken up.
fn unread_rotation(shop: &Shop, now: Timestamp) -> Option<String> {
    let before = shop.object.annotations().get(ROTATE_ANNOTATION)?;
    let asked = before.split_once('/').and_then(|(_, time)| time.parse().ok());
    let is_recent = asked.is_some_and(|asked| now.duration_since(asked).abs() < TAKEN_UP_WITHIN);
    let with = |kind, is_busy: fn(&Condition) -> bool| shop.status.condition(kind).filter(|it| is_busy(it));
    let change = with(RECONCILING, |it| it.status == "True").or(with(ENCRYPTED, |it| {
        it.reason == REPLACING_AUTHORITY || it.reason == WAITING_FOR_ISSUER
    }));
    let unread = format!("the request {before} may not have been processed yet");
    match change {
        Some(change) => Some(format!("a change is in progress ({}); {unread}", change.message)),
        None => is_recent.then_some(unread),
    }
}

pub async fn suspend(shop: &Shop, Suspend { yes, how, .. }: &Suspend) -> Result<String> {
    let Shop { name, cluster, .. } = shop;
    if !is_asked(shop, true)? {
        needs_operator(shop).await?;
        if !yes && !how.dry_run {
            confirm(
                &format!(
                    "{}/{name} will be unavailable to customers until it is resumed",
                    cluster.namespace
                ),
                name,
            )?;
        }
    }
    set_suspended(shop, true, how).await
}

pub async fn resume(shop: &Shop, Resume { how, .. }: &Resume) -> Result<String> {
    // Not refused: the sooner the better.
    if let Operator::Away(why) = shop.operator(TIMEOUT).await {
        note(format!(
            "warning: nothing will start until the operator is running again: {why}"
        ));
    }
    set_suspended(shop, false, how).await
}

/// Whether its spec says so already. A change of one that is refused would take effect at some later time, by surprise.
fn is_asked(shop: &Shop, suspended: bool) -> Result<bool> {
    let is_asked = (shop.spec()["suspend"] == true) == suspended;
    match shop.refusal() {
        Some(why) if !is_asked || shop.is_suspended() != suspended => {
            Err(refuse(format!("no edit takes effect while the spec is refused: {why}")))
        }
        _ => Ok(is_asked),
    }
}

async fn set_suspended(shop: &Shop, wanted: bool, how: &How) -> Result<String> {
    let (name, state) = (&shop.name, if wanted { "suspended" } else { "resumed" });
    if !is_asked(shop, wanted)? {
        patch(shop, json!({"spec": {"suspend": wanted}}), how.dry_run).await?;
    } else if !how.wait {
        return Ok(format!("spec.suspend of {name} is already {wanted}: nothing to do\n"));
    }
    if !how.wait {
        return Ok(told(how.dry_run, &format!("{name} will be {state}")));
    }
    let sells = Cell::new(false);
    let waited = wait(how.timeout, async || {
        sells.set(false);
        let now = shop.again().await?;
        ensure!(
            is_asked(&now, wanted)?,
            refuse("spec.suspend was reverted by another client, possibly a GitOps tool")
        );
        if !now.is_observed() || now.is_suspended() != wanted {
            return Ok(Some("waiting for the operator".into()));
        }
        if !wanted
            && now
                .status
                .condition(READY)
                .is_some_and(|it| it.reason == REGION_INACTIVE)
        {
            return Ok(None);
        }
        if !wanted {
            let holding = |name| now.status.condition(name).filter(|it| it.status == "True");
            if holding(READY).is_none() {
                return Ok(Some(now.status.message.clone()));
            }
            // What was edited meanwhile restarts now.
            let work = holding(RECONCILING)
                .filter(|it| ["Waiting", "Updating"].contains(&it.reason.as_str()))
                .filter(|it| holding(STALLED).is_none() && !rollout::is_deferred(&it.message));
            sells.set(true);
            return Ok(work.map(|it| format!("the shop accepts orders; {}", it.message)));
        }
        // One that is not ready any more may still write to its volume.
        let pods: Vec<Pod> = shop.cluster.list(&shop.selector()).await?;
        let left = Vec::from_iter(pods.iter().filter(|pod| !pod::is_replaced(pod)).map(pod::name));
        Ok(left
            .first()
            .map(|first| format!("pods left: {}, such as {first}", left.len())))
    })
    .await;
    match waited {
        Err(late) if sells.get() => note(format!("warning: {late}")),
        waited => waited?,
    }
    Ok(format!("{name} is {state}\n"))
}

fn told(dry_run: bool, what: &str) -> String {
    match dry_run {
        true => format!("dry run, nothing was changed: {what}\n"),
        false => format!("requested: {what}; follow the progress with kubectl shop status -w\n"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shop::tests::shop;

    #[tokio::test]
    async fn a_refused_spec_is_not_taken_for_how_the_shop_runs() {
        let suspended = ["Ready", "False", "Suspended", ""];
        let refused = ["Stalled", "True", "SpecInvalid", "a typo"];
        let resumed =
            |conditions: &[[&str; 4]]| is_asked(&shop(&json!({"suspend": false}), conditions, &json!([])), false);
        assert!(resumed(&[suspended]).unwrap() && resumed(&[refused]).unwrap());
        assert!(
            resumed(&[suspended, refused])
                .unwrap_err()
                .to_string()
                .contains("a typo")
        );
    }

    #[tokio::test]
    async fn a_rotation_does_not_replace_one_that_may_be_unread() {
        let is_unread = |before: &str, conditions: &[[&str; 4]]| {
            let mut shop = shop(&json!({}), conditions, &json!([]));
            shop.object
                .annotations_mut()
                .insert(ROTATE_ANNOTATION.into(), before.into());
            unread_rotation(&shop, "2026-01-05T10:00:00Z".parse().unwrap()).is_some()
        };
        assert!(!is_unread("passwords/2026-01-05T09:58:00Z", &[]) && !is_unread("passwords/monday", &[]));
        assert!(is_unread("passwords/2026-01-05T09:59:58Z", &[]));
        assert!(is_unread("passwords/monday", &[["Reconciling", "True", "Waiting", ""]]));
        assert!(is_unread(
            "authority/monday",
            &[["Encrypted", "True", REPLACING_AUTHORITY, ""]]
        ));
    }
}
