//! How a database does: it serves when each shard has a running primary behind a pooler; it is Ready when every standby
//! streams and, where commits wait for one, one is in sync.

use super::config::{ENOUGH_SPACE, ROLE_LABEL};
use super::pooler::Upstream;
use super::{NAME, Shard, tasks};
use crate::component::workload_status::{WorkloadStatus, only_rolls_out, services_exist, stateless};
use crate::datastore::postgres::{CAUGHT_UP, FAR_BEHIND, Member, View};
use crate::health::{Health, ShardStatus, State};
use crate::names::MISSING_PATCHES_ANNOTATION;
use crate::observed::{Observed, Seen};
use crate::pod;
use crate::task::Task;
use crate::volume::claim_of;

pub fn health(shards: &[Shard<'_>], seen: &Observed) -> Health {
    let each: Vec<Health> = shards.iter().map(|shard| of_shard(shard, seen)).collect();
    let rank = |health: &&Health| {
        (
            severity(health.state),
            !only_rolls_out(health),
            !health.message.is_empty(),
        )
    };
    let worst = each.iter().max_by_key(rank).cloned();
    let mut health = worst.unwrap_or_else(|| Health::new(State::Ready, "", 0, 0));
    health.ready = each.iter().map(|health| health.ready).sum();
    health.wanted = each.iter().map(|health| health.wanted).sum();
    health.shards = each.into_iter().flat_map(|health| health.shards).collect();
    health
}

/// The shard that speaks for all: an unreachable one before an unknown one before one on its way.
fn severity(state: State) -> u8 {
    match state {
        State::Ready => 0,
        State::Suspended => 1,
        State::Degraded => 2,
        State::Progressing => 3,
        State::Unknown => 4,
        State::Unavailable => 5,
    }
}

fn of_shard(shard: &Shard<'_>, seen: &Observed) -> Health {
    let words = shard.words();
    let wanted = 1 + u32::from(shard.database.replicas);
    let pods = match WorkloadStatus::of(seen, NAME, &shard.label()) {
        Ok(pods) => pods,
        Err(why) => return Health::unknown(format!("{words}: {why}")),
    };
    let view = shard.view(seen);
    let (state, message) = match &view {
        Seen::Unknown(why) if pods.ready > 0 => (State::Unknown, format!("cannot query Patroni: {why}")),
        Seen::Known(view) if view.primary().is_some() => with_primary(shard, seen, view, &pods, wanted),
        Seen::Known(_) | Seen::Unknown(_) | Seen::Absent => without_primary(shard, seen, &pods, view.known().copied()),
    };
    let message = if message.is_empty() {
        message
    } else {
        format!("{words}: {message}")
    };
    Health {
        shards: vec![status(shard, view.known().copied())],
        ..Health::new(state, message, pods.ready, wanted)
    }
}

fn without_primary(
    shard: &Shard<'_>,
    seen: &Observed,
    pods: &WorkloadStatus<'_>,
    view: Option<&View>,
) -> (State, String) {
    let has_data = |member: &&Member| member.is_well() || member.state == "in archive recovery";
    if let Some(problem) = &pods.problem {
        return (State::Unavailable, format!("no primary: {problem}"));
    }
    let members = view.map_or(0, |view| view.members.iter().filter(has_data).count());
    if members > 0 {
        let leader = view.and_then(|view| view.members.iter().find(|member| member.is_primary()));
        let why = leader.map_or_else(
            || format!("no primary: no member holds the leader lock ({members} running)"),
            |leader| format!("primary {} is {}", leader.name, leader.state),
        );
        return (State::Unavailable, why);
    }
    let all = view.map_or(&[][..], |view| &view.members).iter();
    if let Some(Member { name, .. }) = all.clone().find(|member| member.fails_to_start()) {
        return (
            State::Unavailable,
            format!("no primary: {name} does not start: see its log for the cause"),
        );
    }
    // The instance manager of a single instance reports its empty volume itself.
    let instances = all
        .len()
        .max(pods.pods.len())
        .max(1 + usize::from(shard.database.replicas));
    let stopped = all.filter(|member| member.state == "stopped").count();
    if stopped == instances && stopped > 1 && shard.shop.has_sold && services_exist(seen) {
        let (scope, namespace) = (shard.scope(), &shard.shop.namespace);
        let why = format!(
            "no primary: every member is stopped, and may be recovering. The data is lost only if all their logs say \
             \"waiting for leader to bootstrap\"; in that case, to start empty: kubectl delete -n {namespace} \
             endpoints {scope}-sync, and create the shop again"
        );
        return (State::Unavailable, why);
    }
    (State::Progressing, why_no_ready_primary(pods))
}

/// A deleted primary may still serve. Who reads that there is none might delete it by force.
pub fn why_no_ready_primary(pods: &WorkloadStatus<'_>) -> String {
    let mut terminating = pods.pods.iter().filter(|it| pod::is_terminating(it));
    match terminating.find(|it| pod::label(it, ROLE_LABEL) == Some("primary")) {
        Some(it) => format!(
            "primary {} is terminating, and may serve until a standby can take over",
            pod::name(it)
        ),
        None => "no primary yet".into(),
    }
}

/// The first thing that keeps a serving shard from being Ready.
fn with_primary(
    shard: &Shard<'_>,
    seen: &Observed,
    view: &View,
    pods: &WorkloadStatus<'_>,
    wanted: u32,
) -> (State, String) {
    let degraded = |message: String| (State::Degraded, message);
    let namespace = &shard.shop.namespace;
    if view.is_standby_cluster() && shard.shop.region.is_none() {
        let message = "is read-only, because its volumes belong to a standby or fenced region: delete this ShopDeployment, \
                       and either create it again with spec.multiRegion or delete its volumes";
        return (State::Unavailable, message.into());
    }
    if let Some(unfinished) = unfinished(shard, seen) {
        return unfinished;
    }
    if view.read_only {
        let message = format!("refuses writes until {ENOUGH_SPACE} % of its volume is free");
        return (State::Unavailable, message);
    }
    if view.paused {
        return degraded("Patroni is paused: automatic failover is disabled".into());
    }
    if let Some(problem) = &pods.problem {
        return degraded(problem.clone());
    }
    if let Some(Member { name, .. }) = view.members.iter().find(|member| member.fails_to_start()) {
        return degraded(format!(
            "{name} does not start: see its log for the cause; if its data is damaged, clone it again with kubectl \
             delete -n {namespace} pvc/{} pod/{name}",
            claim_of(name)
        ));
    }
    if shard.synchronous() && view.in_sync() == 0 {
        return degraded("no synchronous replica".into());
    }
    let replicas = shard.database.replicas;
    let streaming = view.members.iter().filter(|member| member.state == "streaming").count();
    if pods.ready < wanted || streaming < usize::from(replicas) {
        let ready = pods.ready;
        return degraded(format!(
            "{streaming} of {replicas} standbys are streaming, {ready} of {wanted} pods are ready"
        ));
    }
    if let Some(member) = view.members.iter().find(|member| !member.pending_restart.is_empty()) {
        let (parameters, scope) = (member.pending_restart.join(", "), shard.scope());
        return degraded(format!(
            "a restart is pending for {parameters}: kubectl rollout restart statefulset/{scope} -n {namespace}"
        ));
    }
    // Without its readers' pooler the primary serves their reads as well.
    let readers = Upstream::of(shard)
        .iter()
        .filter(|upstream| **upstream != Upstream::Primary);
    let mut readers = readers.map(|upstream| pooler(shard, seen, *upstream));
    match readers.find(|health| health.state != State::Ready) {
        Some(lost) => degraded(lost.message),
        None => (State::Ready, missing_patches(shard, pods).unwrap_or_default()),
    }
}

/// The database works without the patches, so it stays Ready.
fn missing_patches(shard: &Shard<'_>, pods: &WorkloadStatus<'_>) -> Option<String> {
    let mut annotations = pods.pods.iter().filter_map(|it| it.metadata.annotations.as_ref());
    let missing = annotations.find_map(|all| all.get(MISSING_PATCHES_ANNOTATION))?;
    let field = match shard.shop.spec.postgres.image {
        Some(_) => "spec.postgres.image",
        None => "the chart's PostgreSQL image",
    };
    Some(format!(
        "Patroni in {field} lacks patches that failover relies on ({missing}): build the image from this release's \
         PostgreSQL image, or apply the patches in images/postgres"
    ))
}

fn pooler(shard: &Shard<'_>, seen: &Observed, upstream: Upstream) -> Health {
    let wanted = u32::from(shard.database.pooler.replicas);
    stateless(seen, NAME, &upstream.label(shard), &upstream.pooler(shard), wanted)
}

/// A primary alone is not a database yet: its role must exist and the pooler must answer.
fn unfinished(shard: &Shard<'_>, seen: &Observed) -> Option<(State, String)> {
    let pooler = pooler(shard, seen, Upstream::Primary);
    match pooler.state {
        State::Ready | State::Suspended => {}
        State::Degraded | State::Progressing | State::Unavailable | State::Unknown => {
            return Some((pooler.state, pooler.message));
        }
    }
    if shard.shop.is_inactive_region() {
        return None;
    }
    let task = Task::from(tasks::database(shard, seen));
    if let Some(failure) = seen.failure_of(&task) {
        return Some((State::Degraded, format!("its database could not be created: {failure}")));
    }
    // The outcome is kept in memory only: after a restart of the operator, services that exist show that it was created.
    let first = !seen.done.contains_key(&task.key()) && !services_exist(seen);
    first.then(|| (State::Progressing, "its database is being created".into()))
}

fn status(shard: &Shard<'_>, view: Option<&View>) -> ShardStatus {
    let index = shard.id.index;
    let Some(view) = view else {
        return ShardStatus {
            index,
            ..ShardStatus::default()
        };
    };
    let primary = view.primary().map(|member| member.name.clone());
    let others = view
        .members
        .iter()
        .filter(|member| Some(&member.name) != primary.as_ref());
    let lag = view.lag().into_iter().map(|(_, bytes)| bytes).max();
    ShardStatus {
        index,
        in_sync: view.in_sync(),
        replicas: u32::try_from(others.count()).unwrap_or(u32::MAX),
        lag: lag.map(|bytes| match bytes {
            bytes if bytes < CAUGHT_UP => "none".into(),
            bytes if bytes < FAR_BEHIND => "< 16 MiB".into(),
            _ => "≥ 16 MiB".into(),
        }),
        primary,
    }
}
