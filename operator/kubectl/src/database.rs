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
    /// Database or shard, such as `orders-0`, `catalog` or `payments`
    shard: String,
    /// Allow writes
    #[arg(long, conflicts_with = "standby")]
    write: bool,
    /// Connect to a standby instead of the primary
    #[arg(long)]
    standby: bool,
    /// Arguments for psql, such as `-- -c 'select 1'`
    #[arg(last = true)]
    arguments: Vec<OsString>,
}

#[derive(clap::Args)]
pub struct Switchover {
    /// Database or shard, such as `orders-0`, `catalog` or `payments`
    shard: String,
    /// Pod to promote; does nothing if it is already the primary [default: the synchronous standby]
    #[arg(long, value_name = "POD")]
    to: Option<String>,
    /// Skip the confirmation prompt, even if a drill is in progress
    #[arg(short, long)]
    yes: bool,
    /// Print what would be done without doing it
    #[arg(long)]
    dry_run: bool,
}

#[derive(clap::Args)]
pub struct Fence {
    /// Pod of the database member, such as `demo-orders-0-1`
    pod: String,
    /// Lift the fence, so that PostgreSQL starts again
    #[arg(long)]
    lift: bool,
    /// Skip the confirmation prompt, even for the primary or the only standby, or during a drill
    #[arg(short, long)]
    yes: bool,
    /// Print what would be done without doing it
    #[arg(long)]
    dry_run: bool,
}

/// Becomes kubectl, which knows terminals; so it returns only errors.
pub async fn psql(shop: &Shop, psql: &Psql, kubeconfig: &Kubeconfig) -> Result<String> {
    let shard = shards::named(shop, &psql.shard).await?;
    let (member, lack) = match psql.standby {
        true => (shard.standbys().next(), "no ready standby"),
        false => (shard.primary(), "no primary; use --standby to read from a standby"),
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
    if shard.synchronous && shop.is_standby() {
        let why = "this is the standby region, whose databases have no synchronous standby to switch over to";
        return Err(refuse(format!("{}: {why}", shard.name)));
    }
    let (from, to) = successor(&shard, wanted.to.as_deref()).map_err(|why| refuse(format!("{}: {why}", shard.name)))?;
    let (name, from, to) = (&shard.name, &from.pod, &to.pod);
    if from == to {
        return Ok(format!("{to} is already the primary of {name}\n"));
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
    let failed = format!("{to} is not the primary; it is safe to repeat kubectl shop switchover {name} --to {to}");
    let told = told.with_context(|| failed.clone())?;
    Err(refuse(format!("{failed}. Patroni reports:\n{}", told.trim())))
}

/// A file in the member's volume keeps Patroni from starting.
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
            found.ok_or_else(|| refuse(format!("{pod} is not a database member: see kubectl shop shards")))?;
        anyhow::Ok((shard.clone(), member.clone()))
    };
    let ((shard, member), file) = (find().await?, format!("{DATA}/.fenced"));
    if member.state == FENCED && !lift {
        return Ok(format!("{pod} is already fenced\n"));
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
        return Ok(format!(
            "{pod} is no longer fenced; follow its start with kubectl shop shards\n"
        ));
    }
    // Else the file would lie in wait for the next release. Pods with an instance manager have no script, and print nothing.
    let known = run(&format!("grep -sc FENCED {FOLDER}/{START_SCRIPT} || true")).await?;
    ensure!(
        known.trim() != "0",
        refuse(format!("{pod} runs a release that does not support fencing"))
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
        "{pod} is fenced: its container is running, but PostgreSQL is stopped; to start it, run kubectl shop fence \
         --lift {pod}\n"
    ))
}

/// What customers would notice, or could.
fn fencing(shard: &Shard, member: &Member) -> Option<String> {
    let (name, has_other) = (&shard.name, shard.standbys().any(|other| other.pod != member.pod));
    match (member.role, successor(shard, None).is_ok()) {
        (Role::Primary, true) => Some(format!(
            "{name} will fail over, and its requests will wait for a few seconds"
        )),
        (Role::Primary, false) => Some(format!("{name} will have no primary until the fence is lifted")),
        _ => (!has_other && member.ready).then(|| format!("{name} will have no standby until the fence is lifted")),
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
            "{} is not a ready {kind}; use {}",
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
                "standby; use demo-orders-0-2",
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
