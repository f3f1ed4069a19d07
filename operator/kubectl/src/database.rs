//! `kubectl shop psql` and `switchover`. Both run a program in a member's pod, where it needs no password.

use crate::cluster::refuse;
use crate::shards::{self, Member, Role, Shard};
use crate::shop::Shop;
use crate::terminal::note;
use anyhow::{Context as _, Result, ensure};
use shop_operator::kubeconfig::Kubeconfig;
use shop_plan::component::postgres::{CONTAINER, READ_ONLY};
use std::ffi::OsString;
use std::io::IsTerminal;
use std::os::unix::process::CommandExt;
use std::time::{Duration, Instant};

const SWITCHOVER: Duration = Duration::from_secs(60);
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
