//! `kubectl shop psql`, `switchover` and `fence`. Each runs a program in a member's pod, where it needs no password.

use crate::cluster::{TIMEOUT, refuse};
use crate::drill;
use crate::request::wait;
use crate::shards::{self, Member, Role, Shard};
use crate::shop::Shop;
use crate::terminal::{confirm, note};
use anyhow::{Context as _, Result, ensure};
use jiff::SignedDuration;
use shop_operator::kubeconfig::Kubeconfig;
use shop_plan::component::postgres::records::FENCED;
use shop_plan::component::postgres::{CONTAINER, DATA, FOLDER, READ_ONLY, START_SCRIPT};
use std::ffi::OsString;
use std::io::IsTerminal;
use std::os::unix::process::CommandExt;
use std::time::{Duration, Instant};

const SWITCHOVER: Duration = Duration::from_secs(60);
const FENCED_WITHIN: SignedDuration = SignedDuration::from_mins(3);
/// Patroni answers when it is done, or has given up. It may have been done just then.
const AFTER_ANSWER: Duration = Duration::from_secs(15);

#[derive(clap::Args)]
pub struct Psql {
    /// Such as `orders-0`, `catalog` or `payments`
    shard: String,
    /// Let transactions write
    #[arg(long, conflicts_with = "standby")]
    write: bool,
    /// On a standby instead of the primary
    #[arg(long)]
    standby: bool,
    /// For psql, such as `-- -c 'select 1'`
    #[arg(last = true)]
    arguments: Vec<OsString>,
}

#[derive(clap::Args)]
pub struct Switchover {
    /// Such as `orders-0`, `catalog` or `payments`
    shard: String,
    /// The next primary; nothing is done if it is the primary already [default: the synchronous standby]
    #[arg(long, value_name = "POD")]
    to: Option<String>,
    /// Do not ask, although a drill is under way
    #[arg(short, long)]
    yes: bool,
    /// Only say what would be done
    #[arg(long)]
    dry_run: bool,
}

#[derive(clap::Args)]
pub struct Fence {
    /// Such as `demo-orders-0-1`
    pod: String,
    /// Let it start again
    #[arg(long)]
    lift: bool,
    /// Do not ask, although it is the primary or the only standby, or a drill is under way
    #[arg(short, long)]
    yes: bool,
    /// Only say what would be done
    #[arg(long)]
    dry_run: bool,
}

/// Becomes kubectl, which knows terminals; so it returns only errors.
pub async fn psql(shop: &Shop, psql: &Psql, kubeconfig: &Kubeconfig) -> Result<String> {
    let shard = shards::named(shop, &psql.shard).await?;
    let (member, lack) = match psql.standby {
        true => (shard.standbys().next(), "no standby that is ready"),
        false => (shard.primary(), "no primary; --standby reads from a standby"),
    };
    let pod = &member.ok_or_else(|| refuse(format!("{} has {lack}", shard.name)))?.pod;
    let is_interactive = std::io::stdin().is_terminal() && std::io::stdout().is_terminal();
    if is_interactive && !psql.write {
        note(format!("{pod}, read-only"));
    }
    let read_only = format!("PGOPTIONS=-c {READ_ONLY}=on");
    let error = std::process::Command::new("kubectl")
        .args([
            "exec",
            if is_interactive { "-it" } else { "-i" },
            "-n",
            &shop.cluster.namespace,
            pod,
            "-c",
            CONTAINER,
        ])
        .args(kubeconfig.flags())
        .args(["--", "env", "PSQL_HISTORY=/dev/null"])
        .args((!psql.write).then_some(read_only))
        .args(["psql", "--pset=pager=off", "--dbname", &shard.database])
        .args(&psql.arguments)
        .exec();
    Err(error).context("cannot run kubectl")
}

pub async fn switchover(shop: &Shop, wanted: &Switchover) -> Result<String> {
    let shard = shards::named(shop, &wanted.shard).await?;
    let (from, to) = successor(&shard, wanted.to.as_deref()).map_err(|why| refuse(format!("{}: {why}", shard.name)))?;
    let (name, from, to) = (&shard.name, &from.pod, &to.pod);
    if from == to {
        return Ok(format!("{to} is the primary of {name} already\n"));
    }
    drill::confirm_if_under_way(shop, wanted.yes || wanted.dry_run).await?;
    if wanted.dry_run {
        return Ok(format!("{name} would switch over from {from} to {to}\n"));
    }
    note(format!("switching {name} over from {from} to {to}"));
    // Patroni refuses if somebody else is the primary by now.
    let command = [
        "patronictl",
        "switchover",
        &shard.scope,
        "--leader",
        from,
        "--candidate",
        to,
        "--force",
    ];
    let told = shop.cluster.exec(to, CONTAINER, &command, SWITCHOVER).await;
    // Its exit code is 0 when Patroni refuses, and Patroni goes on when the connection breaks: the lock tells.
    let answered = Instant::now();
    while answered.elapsed() < AFTER_ANSWER {
        let has_taken_over = |now: Shard| now.primary().is_some_and(|primary| primary.pod == *to && primary.ready);
        if shards::named(shop, name).await.is_ok_and(has_taken_over) {
            return Ok(format!("{to} is the primary of {name}; {from} is becoming a standby\n"));
        }
        tokio::time::sleep(Duration::from_millis(250)).await;
    }
    let failed = format!("{to} is not the primary; kubectl shop switchover {name} --to {to} can be repeated safely");
    let told = told.with_context(|| failed.clone())?;
    Err(refuse(format!("{failed}. Patroni says:\n{}", told.trim())))
}

/// A file in the member's volume keeps Patroni from starting (`start.py`).
pub async fn fence(
    shop: &Shop,
    Fence {
        pod,
        lift,
        yes,
        dry_run,
    }: &Fence,
) -> Result<String> {
    let find = async || {
        let all = shards::all(shop).await?;
        let found = all
            .iter()
            .find_map(|shard| Some((shard, shard.members.iter().find(|it| it.pod == *pod)?)));
        let (shard, member) =
            found.ok_or_else(|| refuse(format!("{pod} is no member of a database: see kubectl shop shards")))?;
        anyhow::Ok((shard.clone(), member.clone()))
    };
    let ((shard, member), file) = (find().await?, format!("{DATA}/.fenced"));
    if member.state == FENCED && !lift {
        return Ok(format!("{pod} is fenced already\n"));
    }
    if !lift {
        drill::confirm_if_under_way(shop, *yes || *dry_run).await?;
    }
    let consequence = fencing(&shard, &member).filter(|_| !lift);
    if *dry_run {
        let what = if *lift { "started" } else { "fenced" };
        return Ok(format!(
            "{pod} would be {what}{}\n",
            consequence.map(|it| format!(": {it}")).unwrap_or_default()
        ));
    }
    if let Some(consequence) = consequence.filter(|_| !yes) {
        confirm(&consequence, pod)?;
    }
    let run = async |script: &str| shop.cluster.exec(pod, CONTAINER, &["sh", "-ec", script], TIMEOUT).await;
    if *lift {
        // Its state says so only once it has stopped.
        if run(&format!("rm -fv {file}; sync {DATA}")).await?.trim().is_empty() {
            let fenced = shard
                .members
                .iter()
                .filter(|other| other.state == FENCED && other.pod != *pod);
            let others = String::from_iter(fenced.map(|other| format!("; {} is", other.pod)));
            ensure!(others.is_empty(), refuse(format!("{pod} is not fenced{others}")));
            return Ok(format!("{pod} is not fenced\n"));
        }
        return Ok(format!("{pod} may start; kubectl shop shards follows it\n"));
    }
    // Else the file would lie in wait for the next release.
    let known = run(&format!("grep -c FENCED {FOLDER}/{START_SCRIPT} || true")).await?;
    ensure!(
        known.trim() != "0",
        refuse(format!("{pod} is of a release that knows no fence"))
    );
    // The end of the container may take this command with it.
    if let Err(error) = run(&format!("touch {file}; sync {DATA}; kill -TERM 1")).await {
        note(format!("warning: {error:#}"));
    }
    wait(FENCED_WITHIN, async || {
        Ok((find().await?.1.state != FENCED).then(|| format!("{pod} is stopping")))
    })
    .await?;
    Ok(format!(
        "{pod} is fenced: its container runs, PostgreSQL does not; kubectl shop fence --lift {pod} starts it\n"
    ))
}

/// What customers would notice, or could.
fn fencing(shard: &Shard, member: &Member) -> Option<String> {
    let (name, has_other) = (&shard.name, shard.standbys().any(|other| other.pod != member.pod));
    match (member.role, successor(shard, None).is_ok()) {
        (Role::Primary, true) => Some(format!("{name} fails over, and its customers wait for some seconds")),
        (Role::Primary, false) => Some(format!("{name} has no primary until the fence is lifted")),
        _ => (!has_other && member.ready).then(|| format!("{name} has no standby until the fence is lifted")),
    }
}

/// The primary, and who may take over from it without a loss.
fn successor<'a>(shard: &'a Shard, wanted: Option<&str>) -> Result<(&'a Member, &'a Member)> {
    let primary = shard
        .primary()
        .context("it has no primary; see runbooks/ShopDatabaseWithoutPrimary.md")?;
    ensure!(
        primary.ready,
        "its primary {} is not ready, and cannot hand over",
        primary.pod
    );
    if wanted == Some(&primary.pod) {
        return Ok((primary, primary));
    }
    ensure!(!shard.paused, "Patroni is paused");
    ensure!(shard.members.len() > 1, "it has no standby");
    let able = Vec::from_iter(
        shard
            .standbys()
            .filter(|it| !shard.synchronous || it.role == Role::Synchronous),
    );
    let kind = if shard.synchronous {
        "synchronous standby"
    } else {
        "standby"
    };
    let first = able
        .first()
        .with_context(|| format!("it has no {kind} that is ready"))?;
    let found = able
        .iter()
        .find(|member| wanted.is_none_or(|wanted| member.pod == wanted));
    let other = || {
        format!(
            "{} is no {kind} that is ready; {} is",
            wanted.unwrap_or_default(),
            first.pod
        )
    };
    Ok((primary, found.with_context(other)?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shards::tests::orders;
    use serde_json::json;

    #[test]
    fn only_who_has_every_commit_takes_over() {
        let (synchronous, paused) = (json!({"synchronous_mode": true}), json!({"pause": true}));
        for (shard, wanted, told) in [
            (orders(&[true; 3], "0", "2", &synchronous), None, "to demo-orders-0-2"),
            (
                orders(&[true; 3], "0", "2", &synchronous),
                Some("demo-orders-0-0"),
                "to demo-orders-0-0",
            ),
            (
                orders(&[true; 3], "0", "2", &synchronous),
                Some("demo-orders-0-1"),
                "ready; demo-orders-0-2 is",
            ),
            (
                orders(&[true, true, false], "0", "2", &synchronous),
                None,
                "no synchronous standby",
            ),
            (
                orders(&[true, false, true], "0", "", &json!({})),
                None,
                "to demo-orders-0-2",
            ),
            (
                orders(&[false, true], "0", "1", &synchronous),
                Some("demo-orders-0-0"),
                "cannot hand over",
            ),
            (orders(&[true; 2], "", "1", &synchronous), None, "no primary"),
            (orders(&[true; 2], "0", "1", &paused), None, "paused"),
        ] {
            let found =
                successor(&shard, wanted).map_or_else(|why| why.to_string(), |(_, to)| format!("to {}", to.pod));
            assert!(found.contains(told), "{found}, not {told}");
        }
    }
}
