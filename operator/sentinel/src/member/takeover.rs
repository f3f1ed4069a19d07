//! Fences the primary and gives the leader lock to its synchronous standby, whose Patroni then promotes it.
//!
//! A primary acknowledges a commit only when that standby has it. To do without the standby, its Patroni reads the sync
//! record, renews the lock, and writes the sync record, each write only if nobody else has written since it read. Here
//! the two are read and written in the opposite order, so at most one of both succeeds. See docs/failover.md.

use super::patroni::Policy;
use anyhow::{Context, Result, ensure};
use jiff::Timestamp;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::time::Duration;

/// On the sync record: who was fenced last.
const FENCED: &str = "shop-operator.io/fenced";
/// On the lock: when primaries that may have been alive were replaced in the last hour.
const FAILOVERS: &str = "shop-operator.io/failovers";
/// On the lock, for the operator's event: the `acquireTime` of the last takeover, and its reason.
const TAKEOVER: &str = "shop-operator.io/takeover";
const HOUR: i64 = 3600;
/// A switchover leaves the former primary nothing to rewind, so it gets this long to end.
const SWITCHOVER: Duration = Duration::from_secs(5);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Name {
    Lock,
    /// Who has every commit.
    Sync,
    /// One that was asked for.
    Switchover,
}

pub struct Record {
    pub version: String,
    pub values: BTreeMap<String, String>,
    /// By the API server's clock, the only one that is used.
    pub read_at: Timestamp,
}

pub trait Records {
    async fn read(&self, name: Name) -> Result<Record>;
    /// Whether there is such a pod, and its Patroni has said where it is.
    async fn is_member(&self, pod: &str) -> Result<bool>;
    /// Fails unless it still has this version.
    async fn write(&self, name: Name, version: &str, values: Value) -> Result<()>;
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Failure {
    pub evidence: Evidence,
    pub votes: usize,
    pub overdue: Duration,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Evidence {
    /// To most voters. It may be alive.
    Silent,
    /// Most voters were refused, which nobody can mistake.
    Stopped,
    /// If the API server confirms it. A pod that was deleted by force runs on for seconds, and is killed then.
    PodMissing,
}

pub struct Case<'a> {
    pub me: &'a str,
    pub policy: &'a Policy,
    pub failure: Failure,
}

impl Case<'_> {
    /// Of the former primary.
    pub fn reason(&self) -> String {
        let sentinels = format!("{} of {} sentinels", self.failure.votes, self.policy.voters);
        match self.failure.evidence {
            Evidence::Silent => format!(
                "a write was overdue by {:.1} s for {sentinels}",
                self.failure.overdue.as_secs_f64()
            ),
            Evidence::Stopped => format!("it had stopped serving for {sentinels}"),
            Evidence::PodMissing => "its pod was deleted by force".to_owned(),
        }
    }
}

impl Record {
    fn get(&self, key: &str) -> &str {
        self.values.get(key).map_or("", String::as_str)
    }
}

/// The name of the former primary, or why it stays.
pub async fn take_over(records: &impl Records, case: &Case<'_>) -> Result<String> {
    let asked = records.read(Name::Switchover).await?;
    let is_asked = !asked.get("leader").is_empty() || !asked.get("member").is_empty();
    let is_now = is_asked && asked.get("scheduled_at").is_empty();
    let lock = records.read(Name::Lock).await?;
    let sync = records.read(Name::Sync).await?;
    let (former, holder) = (sync.get("leader"), lock.get("leader"));
    ensure!(
        holder != case.me,
        "this member has the leader lock, and is being promoted"
    );
    ensure!(
        holder.is_empty() || holder == former,
        "{holder} has the leader lock now"
    );
    ensure!(
        sync.get("sync_standby") == case.me,
        "this member is not the synchronous standby"
    );
    let is_deleted = async || anyhow::Ok(!holder.is_empty() && !records.is_member(holder).await?);
    if is_now && case.failure.overdue <= SWITCHOVER {
        // A drain that somebody has lost patience with.
        ensure!(is_deleted().await?, "a switchover is in progress");
    } else if case.failure.evidence == Evidence::PodMissing {
        ensure!(!holder.is_empty(), "the leader lock is free");
        ensure!(is_deleted().await?, "the pod of {holder} still exists");
    }
    let failovers = match guard(&lock, case.policy, case.failure.evidence) {
        // Somebody has lost patience with the silent primary, and deleted it by force.
        Err(_) if is_deleted().await? => lock.get(FAILOVERS).to_owned(),
        failovers => failovers?,
    };

    let fenced = json!({FENCED: format!("{former}, whose lock had version {}", lock.version)});
    let fencing = records.write(Name::Sync, &sync.version, fenced).await;
    fencing.context("the primary cannot be fenced")?;
    let now = lock.read_at.to_string();
    let transitions = lock.get("transitions").parse().unwrap_or(0_u64) + 1;
    let mine = json!({
        "leader": case.me, "acquireTime": now, "renewTime": now, "transitions": transitions.to_string(),
        FAILOVERS: failovers, TAKEOVER: format!("{now} {}", case.reason()),
    });
    let locking = records.write(Name::Lock, &lock.version, mine).await;
    locking.context("the leader lock cannot be taken")?;
    Ok(former.to_owned())
}

/// Whether a primary that falls silent now may be replaced.
pub async fn is_allowed(records: &impl Records, policy: &Policy) -> bool {
    let lock = records.read(Name::Lock).await;
    lock.and_then(|lock| guard(&lock, policy, Evidence::Silent)).is_ok()
}

/// The failovers of the last hour with this one. Silence may be overload or a bad network, which the successor would have too.
fn guard(lock: &Record, policy: &Policy, evidence: Evidence) -> Result<String> {
    let age = |time: &Timestamp| lock.read_at.as_second() - time.as_second();
    let times = lock.get(FAILOVERS).split(' ').filter_map(|time| time.parse().ok());
    let mut times: Vec<Timestamp> = times.filter(|time| (0..HOUR).contains(&age(time))).collect();
    if evidence == Evidence::Silent {
        let field = "spec.policies.failover";
        let is_cool = times.iter().all(|time| age(time) >= policy.cool_down_seconds);
        ensure!(is_cool, "the last failover was within {field}.coolDown");
        ensure!(times.len() < policy.max_per_hour, "{field}.maxPerHour is reached");
        times.push(lock.read_at);
    }
    Ok(Vec::from_iter(times.iter().map(ToString::to_string)).join(" "))
}

#[cfg(test)]
mod tests;
