//! Beside a member. A synchronous standby counts the votes against the primary, and takes over. A primary has Patroni
//! drop a synchronous standby that holds its commits up.

pub mod kubernetes;
pub mod patroni;
mod postmaster;
mod process;
mod server;
mod takeover;
mod verdict;

use crate::instance::patches;
use crate::{Once, beat, variable};
use anyhow::{Context, Result, ensure};
use kubernetes::Kubernetes;
use process::Process;
use server::{Role, Server};
use std::path::Path;
use std::time::{Duration, Instant};
use takeover::{Case, Records};
use tokio::sync::mpsc;
use tokio::time::{sleep, timeout};
use verdict::{Judge, Verdict};

/// The interval between two looks at the first sign of trouble.
const CALM: Duration = Duration::from_millis(250);
/// Paused looks fall between the poolers' probes, when the standby has confirmed the last one.
const AFTER_PROBE: Duration = Duration::from_millis(250);
const URGENT: Duration = Duration::from_millis(50);
/// After it has acted, and while it has nobody to watch.
const REST: Duration = Duration::from_secs(1);
/// A standby whose disk takes longer is no better than its primary.
const OWN_WRITE: Duration = Duration::from_secs(1);
const PATRONI: &str = "/usr/bin/patroni";

pub async fn run() -> Result<()> {
    let _ = crate::crypto_provider().install_default();
    let (me, api) = (variable("POD_NAME")?, Kubernetes::new(variable("SCOPE")?)?);
    let (mut server, mut judge, mut reason) = (Server::new()?, Judge::default(), Once::default());
    let (tell, mut deletions) = mpsc::channel(1);
    let mut replication = Process::default();
    let is_patched = patches::allow_takeover(patches::missing(Path::new(PATRONI)).as_deref());
    tokio::spawn(api.clone().watch_deletions(tell));
    loop {
        if deletions.try_recv().is_ok() {
            judge.hear_of_deletion(Instant::now());
        }
        // It looks also while the policy is off: the server's statistics show that it runs.
        let seen = server.look().await;
        let is_primary = seen
            .as_ref()
            .is_ok_and(|seen| matches!(seen.role, Role::Primary { .. }));
        // Patroni alone may have promoted it, while the former primary's PostgreSQL still serves.
        if is_primary && !server.has_announced_something() && patroni::has_lock().await.unwrap_or(false) {
            let _ = server.announce_lock().await;
        }
        let policy = patroni::policy();
        let role = seen.as_ref().map(|seen| seen.role);
        let has_standby = matches!(role, Ok(Role::Primary { waits: true, .. }));
        // Without a successor, sessions that go on are better than none.
        let hangs = match &policy {
            Some(policy) if has_standby && server.postmaster.hangs(Instant::now()).await => {
                server.has_announced_hang || takeover::is_allowed(&api, policy).await
            }
            _ => false,
        };
        let _ = server.announce_hang(hangs).await;
        let (Ok(seen), Some(policy)) = (seen, policy) else {
            judge.lose_sight();
            sleep(REST).await;
            continue;
        };
        let acted = match judge.look(Instant::now(), &seen, &policy) {
            Verdict::Alone => {
                sleep(REST).await;
                continue;
            }
            Verdict::Calm => {
                reason.clear();
                let pause = judge.pause().filter(|_| !server.postmaster.is_on_trial());
                tokio::select! {
                    Some(()) = deletions.recv() => judge.hear_of_deletion(Instant::now()),
                    () = wait(pause.zip(seen.process), &mut replication) => {}
                }
                continue;
            }
            Verdict::Doubt => {
                sleep(URGENT).await;
                continue;
            }
            Verdict::StandbyFailed => {
                reason.warn(
                    "the synchronous standby is not acknowledging writes: asking Patroni to continue without it".into(),
                );
                drop_standby(&api, &me, &mut server).await
            }
            Verdict::PrimaryFailed(failure) => {
                let case = Case {
                    me: &me,
                    policy: &policy,
                    failure,
                };
                take_over(&api, &case, &mut server, is_patched)
                    .await
                    .context("not taking over")
            }
        };
        match acted {
            Ok(()) => sleep(REST).await,
            Err(error) => {
                reason.warn(format!("{error:#}"));
                sleep(CALM).await;
            }
        }
    }
}

/// Waits for the next look. `pause` has the interval and the replication process, whose exit ends the wait.
async fn wait(pause: Option<(Duration, i32)>, replication: &mut Process) {
    match pause {
        Some((interval, id)) => {
            let _ = timeout(beat::until_next(interval, AFTER_PROBE), replication.exit(id)).await;
        }
        None => sleep(CALM).await,
    }
}

async fn drop_standby(api: &Kubernetes, me: &str, server: &mut Server) -> Result<()> {
    ensure!(
        api.is_member(me).await?,
        "this member's pod was deleted: the standby has to take over"
    );
    server.disconnect_standby().await?;
    patroni::wake().await
}

async fn take_over(api: &Kubernetes, case: &Case<'_>, server: &mut Server, is_patched: bool) -> Result<()> {
    ensure!(is_patched, "Patroni is not known to have the patch recheck-lock");
    let (written, runs) = tokio::join!(timeout(OWN_WRITE, patroni::write_to_disk()), patroni::runs());
    ensure!(
        matches!(written, Ok(Ok(()))),
        "this member cannot write to its own disk"
    );
    runs?;
    let former = takeover::take_over(api, case).await?;
    log!(
        "WARNING",
        "{former} is fenced, and this member has the leader lock: {}",
        case.reason()
    );
    // Without it the poolers follow when the former primary has fallen silent.
    let _ = server.announce_lock().await;
    Ok(())
}
