//! What Patroni says of one shard, and what follows from it: who takes writes, who may take over. Pure.

use super::{PATRONI_PASSWORD, PATRONI_PORT};
use crate::names;
use crate::observed::Observed;
use crate::pod;
use crate::task::SecretRef;
use k8s_openapi::api::core::v1::Pod;
use serde::{Deserialize, Serialize};
use std::fmt;

/// Behind by less, a standby counts as caught up: the synthetic order of an idle shop must not change its status.
pub const CAUGHT_UP: u64 = 1 << 20;
/// Lag beyond this makes a difference to people. A primary keeps at least as much WAL (`wal_keep_size`).
pub const FAR_BEHIND: u64 = 16 << 20;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct View {
    pub members: Vec<Member>,
    /// Patroni leaves failover to people.
    pub paused: bool,
    /// The digest of Patroni's settings.
    pub settings: String,
    /// By Patroni's settings, transactions do not write unless they ask to.
    pub read_only: bool,
    /// Bytes on the volume of the primary, if that answers.
    pub free_space: Option<u64>,
    /// From beside the primary.
    pub backup: Option<Box<super::backup::Report>>,
    /// By the primary, if that answers.
    pub contents: Option<Box<Contents>>,
}

/// Of the shop's database on a server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Contents {
    pub bytes: u64,
    pub note: shop_contract::gate::Note,
}

/// A shard: its members, and how to log in to whoever is the primary.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cluster {
    pub members: Vec<Patroni>,
    pub host: String,
    pub superuser_password: SecretRef,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    /// The pod's name.
    pub name: String,
    /// `leader`, `sync_standby`, `quorum_standby`, `replica`, `standby_leader`.
    pub role: String,
    /// `running`, `streaming`, `starting`, `stopped`, `crashed`, `creating replica`, …
    pub state: String,
    /// Behind the primary; none for the primary and when Patroni does not know.
    pub lag_bytes: Option<u64>,
    /// Parameters that have changed and take effect with its next start.
    pub pending_restart: Vec<String>,
}

/// Where the Patroni of a member answers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Patroni {
    pub pod: String,
    pub ip: String,
    pub port: u16,
    pub password: SecretRef,
}

impl Patroni {
    /// Of every member of a shard that may answer and stays: it does so before its pod is ready.
    pub fn all(scope: &str, seen: &Observed) -> Vec<Self> {
        Self::of(scope, seen, |pod| !pod::is_terminating(pod))
    }

    /// The same with those that are being stopped.
    pub fn including_stopping(scope: &str, seen: &Observed) -> Vec<Self> {
        Self::of(scope, seen, |_| true)
    }

    fn of(scope: &str, seen: &Observed, may_answer: fn(&Pod) -> bool) -> Vec<Self> {
        let pods = pod::of_stateful_set(seen, scope).into_iter();
        let patroni = |pod| {
            Some(Self {
                pod: pod::name(pod).to_owned(),
                ip: pod::ip(pod)?.to_owned(),
                port: pod::port(pod, PATRONI_PORT)?,
                password: SecretRef::of(pod::label(pod, names::INSTANCE)?, PATRONI_PASSWORD),
            })
        };
        pods.filter(|pod| may_answer(pod)).filter_map(patroni).collect()
    }
}

impl Member {
    pub fn is_primary(&self) -> bool {
        matches!(self.role.as_str(), "leader" | "master" | "primary" | "standby_leader")
    }

    /// Has each commit before it is acknowledged.
    pub fn is_synchronous(&self) -> bool {
        matches!(self.role.as_str(), "sync_standby" | "quorum_standby")
    }

    pub fn is_well(&self) -> bool {
        matches!(self.state.as_str(), "running" | "streaming")
    }

    pub fn fails_to_start(&self) -> bool {
        matches!(self.state.as_str(), "start failed" | "restart failed")
    }

    /// It follows the primary closely.
    pub fn is_caught_up(&self) -> bool {
        self.state == "streaming" && self.lag_bytes.is_some_and(|lag| lag < CAUGHT_UP)
    }
}

impl View {
    /// Whoever is the primary and runs.
    pub fn primary(&self) -> Option<&Member> {
        let runs = |member: &&Member| member.is_primary() && member.state == "running";
        self.members.iter().find(runs)
    }

    /// Whether the leader is the standby of another region, or is fenced.
    pub fn is_standby_cluster(&self) -> bool {
        self.members.iter().any(|member| member.role == "standby_leader")
    }

    /// The best standby among those that may take over: a synchronous one loses nothing, and Patroni takes no other where
    /// there is one; then the one with the least lag.
    pub fn successor(&self, may: impl Fn(&Member) -> bool) -> Option<&Member> {
        let rank = |member: &&Member| {
            let lag = member.lag_bytes.unwrap_or(u64::MAX);
            (!member.is_synchronous(), lag, member.name.clone())
        };
        let able = self.members.iter().filter(|member| !member.is_primary() && may(member));
        able.min_by_key(rank)
    }

    /// Whether the primary may go, because somebody else has all its commits. Where commits wait for a standby
    /// (`synchronous`), Patroni lets no other take over, and nobody while it is paused.
    pub fn has_successor(&self, synchronous: bool) -> bool {
        let able = |member: &Member| member.is_synchronous() || (!synchronous && member.is_caught_up());
        !self.paused && self.members.iter().any(|member| !member.is_primary() && able(member))
    }

    /// A standby that runs without streaming and may have missed more than the primary keeps. Whether it did is found
    /// out before its data are touched. None while another one is being cloned.
    pub fn left_behind(&self) -> Option<&Member> {
        let being_cloned = |member: &Member| member.state == "creating replica";
        if self.paused || self.primary().is_none() || self.members.iter().any(being_cloned) {
            return None;
        }
        let behind = |member: &&Member| {
            let far = member.lag_bytes.is_some_and(|lag| lag >= FAR_BEHIND);
            !member.is_primary() && !member.is_synchronous() && member.state == "running" && far
        };
        self.members.iter().find(behind)
    }

    pub fn in_sync(&self) -> u32 {
        let synchronous = self.members.iter().filter(|member| member.is_synchronous());
        u32::try_from(synchronous.count()).unwrap_or(u32::MAX)
    }

    /// Of each standby whose lag is known. Without a primary none is: Patroni then compares with the position that the last
    /// one published, which was not its last.
    pub fn lag(&self) -> Vec<(&str, u64)> {
        let standbys = self.members.iter().filter(|member| !member.is_primary());
        standbys
            .filter(|_| self.primary().is_some())
            .filter_map(|member| Some((member.name.as_str(), member.lag_bytes?)))
            .collect()
    }

    /// On the volume of the primary.
    pub fn free_space(&self) -> Option<(&str, u64)> {
        Some((self.primary()?.name.as_str(), self.free_space?))
    }

    /// Lag in steps that matter, and no sizes. [`crate::thresholds`] compares the free space.
    pub fn steady(&self) -> Self {
        let mut steady = self.clone();
        steady.free_space = None;
        if let Some(it) = &mut steady.contents {
            it.bytes = 0;
        }
        for member in &mut steady.members {
            member.lag_bytes = member.lag_bytes.map(|lag| lag / FAR_BEHIND);
        }
        steady
    }

    /// All is well: `primary` is the ordinal of the primary, and the next member is its synchronous standby.
    pub fn healthy(scope: &str, instances: u32, primary: u32) -> Self {
        let standby = u32::from(primary == 0);
        let member = |ordinal: u32| Member {
            name: names::pod(scope, ordinal),
            role: match ordinal {
                _ if ordinal == primary => "leader",
                _ if ordinal == standby => "sync_standby",
                _ => "replica",
            }
            .into(),
            state: if ordinal == primary { "running" } else { "streaming" }.into(),
            lag_bytes: Some(0),
            pending_restart: Vec::new(),
        };
        Self {
            members: (0..instances).map(member).collect(),
            paused: false,
            settings: String::new(),
            read_only: false,
            free_space: None,
            backup: None,
            contents: Some(Box::default()),
        }
    }
}

impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, Member { name, role, state, .. }) in self.members.iter().enumerate() {
            write!(f, "{}{name} {role} {state}", if index == 0 { "" } else { ", " })?;
        }
        f.write_str(if self.paused { " (paused)" } else { "" })
    }
}
