//! `shop-sentinel instance start PATRONI` runs as the container's first process once the volume is locked. It prepares the
//! member and then replaces itself with Patroni, which inherits the lock.

use super::api::{Api, annotation};
use super::bootstrap::{Member, WAIT_FOR_OTHERS};
use super::volume::Volume;
use super::{move_slots, patches, patroni_file, probes};
use crate::member::kubernetes::Kubernetes;
use crate::{own_binary, variable};
use anyhow::{Context, Result};
use serde_json::json;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, exit};
use std::time::Duration;
use tokio::signal::unix::{SignalKind, signal};
use tokio::time::sleep;

/// The Secrets of `spec.restoreFrom` are mounted here.
const RESTORE: &str = "/etc/restore";
const FENCED: &str = "shop-operator.io/fenced";
const MISSING_PATCHES: &str = "shop-operator.io/missing-patches";

pub async fn run(patroni: &str) -> Result<()> {
    exit_on_sigterm()?;
    let scope = variable("SCOPE")?;
    let member = Member {
        api: Kubernetes::new(scope.clone())?,
        volume: Volume::of_pod(),
        scope,
        name: variable("POD_NAME")?,
        follows_other_region: patroni_file::follows_other_region()?,
    };
    wait_while_fenced(&member).await?;
    forget_old_address(&member, &variable("POD_IP")?).await?;
    report_patches(&member, patches::missing(Path::new(patroni))).await?;
    member.wait_for_turn(WAIT_FOR_OTHERS).await?;
    let may_start = if Path::new(RESTORE).exists() {
        probes::answer_during(restore(&member, async || backup("restore").await)).await?
    } else {
        !creates_first_database(&member).await? || probes::answer_during(backup("guard")).await?
    };
    if !may_start {
        // The operator parses the reason, which must remain the last line of the log.
        exit(1);
    }
    if !patroni_file::synchronizes_slots()? {
        move_slots::remove_from_standby(&member.volume)?;
    }
    let file = patroni_file::write()?;
    Err(Command::new(patroni).arg(file).exec()).with_context(|| format!("cannot run {patroni}"))
}

/// The first process of a container ignores signals that it does not handle. The handler has its own thread, because the
/// main thread can block for a long time.
fn exit_on_sigterm() -> Result<()> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_io().build()?;
    let mut sigterm = {
        let _context = runtime.enter();
        signal(SignalKind::terminate())?
    };
    std::thread::spawn(move || {
        runtime.block_on(sigterm.recv());
        exit(0)
    });
    Ok(())
}

/// The container of a fenced member keeps running, so that an administrator can inspect the data.
async fn wait_while_fenced(member: &Member<impl Api>) -> Result<()> {
    let (api, pod, is_fenced) = (&member.api, member.pod(), member.volume.is_fenced()?);
    if is_fenced {
        println!("this member is fenced: it starts after kubectl shop fence --lift");
        // Without its status annotation, the other members no longer count this one.
        api.annotate(&pod, json!({FENCED: "true", "status": null})).await?;
        let lifted = async {
            while member.volume.is_fenced()? {
                sleep(Duration::from_secs(1)).await;
            }
            Ok(())
        };
        probes::answer_during(lifted).await?;
    }
    // The container may also have restarted just after the fence was lifted.
    if is_fenced || annotation(&api.get(&pod).await?, FENCED).is_some() {
        api.annotate(&pod, json!({FENCED: null})).await?;
    }
    Ok(())
}

/// After its node has restarted, the pod has a new address, and another pod may have the one that Patroni published.
/// Patroni 4.0 would find a member with its own name there, and refuse to start.
async fn forget_old_address(member: &Member<impl Api>, address: &str) -> Result<()> {
    let pod = member.api.get(&member.pod()).await?;
    let status = annotation(&pod, "status").unwrap_or_default();
    let is_current = status.contains(&format!("//{address}:")) || status.contains(&format!("//[{address}]:"));
    if !status.is_empty() && !is_current {
        member.api.annotate(&member.pod(), json!({"status": null})).await?;
    }
    Ok(())
}

/// A pod's image does not change, so the annotation never has to be removed.
async fn report_patches(member: &Member<impl Api>, missing: Option<String>) -> Result<()> {
    match missing {
        Some(names) => {
            member
                .api
                .annotate(&member.pod(), json!({MISSING_PATCHES: names}))
                .await
        }
        None => Ok(()),
    }
}

/// The first member restores the backup, and the others clone it. They must not start Patroni on an empty volume before
/// the cluster has its database, or Patroni would create one.
async fn restore(member: &Member<impl Api>, restore: impl AsyncFnOnce() -> Result<bool>) -> Result<bool> {
    while !member.cluster_has_database().await? {
        if !member.volume.entries()?.is_empty() || member.is_first() {
            return restore().await;
        }
        sleep(Duration::from_secs(2)).await;
    }
    Ok(true)
}

/// Whether Patroni could create an empty database here. The backup path must be checked before that.
async fn creates_first_database(member: &Member<impl Api>) -> Result<bool> {
    Ok(member.volume.entries()?.is_empty() && !member.cluster_has_database().await?)
}

async fn backup(subcommand: &str) -> Result<bool> {
    succeeds(Command::new(own_binary()?).args(["backup", subcommand])).await
}

async fn succeeds(command: &mut Command) -> Result<bool> {
    let mut child = command.spawn()?;
    Ok(tokio::task::spawn_blocking(move || child.wait()).await??.success())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::instance::fixtures::{Control, Fixture, database};

    #[tokio::test]
    async fn only_an_old_address_is_forgotten() {
        for (address, own, other) in [
            ("10.0.0.1", "10.0.0.1", "10.0.0.12"),
            ("fd00::1", "[fd00::1]", "[fd00::12]"),
        ] {
            for (published, is_kept) in [(own, true), (other, false)] {
                let fixture = Fixture::new(&[]);
                let status = json!({"api_url": format!("http://{published}:8008/patroni")}).to_string();
                fixture.api.set("pods/x-0", json!({"status": status}));
                forget_old_address(&fixture.member("x-0"), address).await.unwrap();
                assert_eq!(fixture.api.annotation("pods/x-0", "status").is_some(), is_kept);
            }
        }
    }

    #[tokio::test]
    async fn a_member_that_is_no_longer_fenced_removes_its_annotation() {
        let fixture = Fixture::new(&[]);
        fixture.api.set("pods/x-0", json!({FENCED: "true"}));
        wait_while_fenced(&fixture.member("x-0")).await.unwrap();
        assert_eq!(fixture.api.annotation("pods/x-0", FENCED), None);
    }

    #[tokio::test]
    async fn only_the_first_database_of_a_cluster_needs_the_backup_path_checked() {
        for (files, identifier, expected) in [
            (Vec::new(), None, true),
            (Vec::new(), Some(""), true),
            (Vec::new(), Some("7"), false),
            (database(Some(Control::YOUNG.text())), None, false),
        ] {
            let fixture = Fixture::new(&files);
            fixture.set_identifier(identifier);
            let creates = creates_first_database(&fixture.member("x-0")).await.unwrap();
            assert_eq!(creates, expected, "{files:?} {identifier:?}");
        }
    }

    #[tokio::test]
    async fn a_check_that_refuses_or_is_killed_gives_no_consent() {
        for (script, expected) in [("exit 0", true), ("exit 2", false), ("kill -9 $$", false)] {
            let succeeded = succeeds(Command::new("/bin/sh").args(["-c", script])).await;
            assert_eq!(succeeded.unwrap(), expected, "{script}");
        }
    }

    #[tokio::test]
    async fn the_first_member_restores_and_the_others_wait_for_its_database() {
        let outcome = async |fixture: &Fixture, name| {
            let member = fixture.member(name);
            let done = tokio::time::timeout(Duration::from_millis(50), restore(&member, async || Ok(false)));
            done.await.ok().map(Result::unwrap)
        };
        let (empty, used) = (Fixture::new(&[]), Fixture::new(&database(None)));
        assert_eq!(outcome(&empty, "x-0").await, Some(false));
        assert_eq!(outcome(&used, "x-1").await, Some(false));
        assert_eq!(outcome(&empty, "x-1").await, None);
        empty.set_identifier(Some("7"));
        assert_eq!(outcome(&empty, "x-0").await, Some(true));
    }
}
