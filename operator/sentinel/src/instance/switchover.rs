//! The hooks that turn a planned change of the primary into a delay instead of an error. The poolers pause their clients
//! until the next primary accepts writes.
//! See docs/decisions/patroni.md.

use super::api::Api;
use super::bootstrap::Member;
use super::poolers::{self, Poolers};
use super::volume::{Volume, names_in};
use super::{consumers, move_slots};
use crate::member::kubernetes::Kubernetes;
use crate::member::patroni;
use crate::pooler::admin::Admin;
use crate::{password, variable};
use anyhow::Result;
use reqwest::{Method, StatusCode};
use serde_json::json;
use std::collections::BTreeSet;
use std::net::IpAddr;
use std::process::Stdio;
use std::time::{Duration, Instant};
use tokio::time::timeout;

const SECOND: Duration = Duration::from_secs(1);

/// What the hooks need from outside the container's file system.
trait Surroundings {
    /// The status of Patroni's `/leader`, if it answers within a second. A Patroni that is exiting does not answer.
    async fn leader_status(&self) -> Option<StatusCode>;
    async fn request_switchover(&self) -> Result<()>;
    async fn grace_period(&self) -> Result<Option<u64>>;
    async fn record_primary(&self, scope: &str) -> Result<()>;
    async fn pooler_addresses(&self) -> BTreeSet<IpAddr>;
    async fn sleep(&self, duration: Duration);
    /// The time since the hook began.
    fn elapsed(&self) -> Duration;
}

struct Hooks<S> {
    surroundings: S,
    volume: Volume,
    poolers: Poolers,
}

/// The pod's `preStop` hook.
pub async fn pre_stop() -> Result<()> {
    Hooks::of_pod()?.hand_over().await;
    Ok(())
}

/// Patroni's `before_stop` hook.
pub async fn before_stop() -> Result<()> {
    warn_of(consumers::watch_shutdown());
    Hooks::of_pod()?.pause_clients().await;
    Ok(())
}

/// Patroni runs this after it has started, restarted or promoted PostgreSQL.
pub async fn callback(event: &str, role: &str, scope: &str) -> Result<()> {
    Hooks::of_pod()?.after_start(event, role, scope).await;
    Ok(())
}

impl Hooks<Pod> {
    fn of_pod() -> Result<Self> {
        Ok(Self {
            surroundings: Pod {
                name: variable("POD_NAME")?,
                rest_port: variable("REST_PORT")?,
                poolers: variable("POOLERS")?,
                began: Instant::now(),
            },
            volume: Volume::of_pod(),
            poolers: Poolers {
                admin: Admin::new(variable("POOLER_USER")?)?,
                port: variable("POOLER_PORT")?,
            },
        })
    }
}

impl<S: Surroundings> Hooks<S> {
    /// The operator has the primaries of stopping pods hand over one at a time. If that does not happen in time, this
    /// primary requests the switchover itself.
    async fn hand_over(&self) {
        let pod = &self.surroundings;
        // A node that shuts down deletes no pod, and may give it only 30 s.
        let (mut limit, mut has_asked) = (20 * SECOND, false);
        while pod.elapsed() < limit {
            if self.volume.is_standby() || pod.leader_status().await == Some(StatusCode::SERVICE_UNAVAILABLE) {
                return;
            }
            // Without replication slots there is no standby to wait for.
            let slots = names_in(&self.volume.data().join("pg_replslot"));
            if slots.unwrap_or_default().is_empty() {
                break;
            }
            if !has_asked && pod.elapsed() >= 10 * SECOND {
                has_asked = true;
                if let Ok(Some(seconds)) = pod.grace_period().await {
                    limit = Duration::from_secs(seconds.min(60).saturating_sub(15));
                }
            }
            pod.sleep(SECOND).await;
        }
        // Patroni refuses if no member can take over.
        warn_of(pod.request_switchover().await);
    }

    /// Only a primary that still leads may pause the poolers, because its successor will resume them. Patroni may not know
    /// yet that it has lost the lock, but then nothing can be committed.
    async fn pause_clients(&self) {
        if self.volume.is_standby() {
            return;
        }
        let require = |condition: bool| condition.then_some(()).ok_or(());
        let commits = async { require(self.can_commit().await) };
        let leads = async { require(self.surroundings.leader_status().await == Some(StatusCode::OK)) };
        if tokio::try_join!(commits, leads).is_ok() {
            self.poolers.pause(self.surroundings.pooler_addresses().await).await;
        }
    }

    async fn can_commit(&self) -> bool {
        let mut psql = tokio::process::Command::from(self.volume.binary("psql"));
        psql.args([
            "--no-psqlrc",
            "--command",
            "select pg_logical_emit_message(true, 'hold', '')",
        ]);
        psql.stdin(Stdio::null()).stdout(Stdio::null()).kill_on_drop(true);
        matches!(timeout(SECOND, psql.status()).await, Ok(Ok(status)) if status.success())
    }

    async fn after_start(&self, event: &str, role: &str, scope: &str) {
        let pod = &self.surroundings;
        // A database that has started is complete.
        warn_of(self.volume.mark_finished());
        if !matches!(role, "primary" | "promoted") {
            let drop_slots = move_slots::drop_after_demotion(&self.volume, async |pause| pod.sleep(pause).await);
            // A primary that becomes the leader of a standby region has paused the poolers, and has no successor here.
            let resume = async {
                if role == "standby_leader" {
                    self.poolers.resume_all(async || pod.pooler_addresses().await).await;
                }
            };
            warn_of(tokio::join!(drop_slots, resume).0);
            return;
        }
        // Patroni reports a promotion before PostgreSQL accepts writes. Each poll takes CPU time from the promotion.
        while !self.volume.is_writable() {
            pod.sleep(SECOND / 5).await;
        }
        let record = async {
            pod.sleep(SECOND).await;
            warn_of(pod.record_primary(scope).await);
        };
        let resume = async {
            if event == "on_role_change" {
                // The Service needs this time to lead to the new primary.
                pod.sleep(2 * SECOND).await;
            }
            self.poolers.resume_all(async || pod.pooler_addresses().await).await;
        };
        tokio::join!(record, resume);
    }
}

fn warn_of(outcome: Result<()>) {
    if let Err(error) = outcome {
        log!("WARNING", "{error:#}");
    }
}

/// Seconds, or `None` if the pod was not deleted, as when its node shuts down.
async fn grace_period(api: &impl Api, pod: &str) -> Result<Option<u64>> {
    let pod = api.send(Method::GET, &format!("pods/{pod}"), None).await?;
    Ok(pod.map_or(Some(0), |pod| pod["metadata"]["deletionGracePeriodSeconds"].as_u64()))
}

struct Pod {
    name: String,
    rest_port: String,
    /// The headless Service of the poolers.
    poolers: String,
    began: Instant,
}

impl Pod {
    async fn switch_over(&self, user: &str, password: &str) -> Result<()> {
        let request = patroni::request_to(&self.rest_port, Method::POST, "/switchover")?.timeout(25 * SECOND);
        let request = request.basic_auth(user, Some(password));
        let response = request.json(&json!({"leader": self.name})).send().await?;
        println!("{}", response.status().as_u16());
        Ok(())
    }
}

impl Surroundings for Pod {
    async fn leader_status(&self) -> Option<StatusCode> {
        let request = patroni::request_to(&self.rest_port, Method::GET, "/leader").ok()?;
        Some(request.timeout(SECOND).send().await.ok()?.status())
    }

    async fn request_switchover(&self) -> Result<()> {
        let (user, password) = (variable("REST_USER")?, password("postgres-patroni")?);
        self.switch_over(&user, &password).await
    }

    async fn grace_period(&self) -> Result<Option<u64>> {
        let api = Kubernetes::new(variable("SCOPE")?)?;
        timeout(8 * SECOND, grace_period(&api, &self.name)).await?
    }

    async fn record_primary(&self, scope: &str) -> Result<()> {
        let member = Member {
            api: Kubernetes::new(scope.into())?,
            volume: Volume::of_pod(),
            scope: scope.into(),
            name: self.name.clone(),
            follows_other_region: false,
        };
        member.record_primary().await
    }

    async fn pooler_addresses(&self) -> BTreeSet<IpAddr> {
        poolers::look_up(&self.poolers).await
    }

    async fn sleep(&self, duration: Duration) {
        tokio::time::sleep(duration).await;
    }

    fn elapsed(&self) -> Duration {
        self.began.elapsed()
    }
}

#[cfg(test)]
mod tests;
