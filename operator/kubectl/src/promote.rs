//! `kubectl shop promote`: the way out for a shard that has lost both its primary and its synchronous standby. Patroni then
//! promotes no other standby, because that may lack acknowledged commits. See docs/zones.md.

use crate::cluster::refuse;
use crate::request::wait;
use crate::shards::{self, Member, Role, Shard};
use crate::shop::Shop;
use crate::terminal::{confirm, note};
use anyhow::{Context as _, Result, bail};
use jiff::SignedDuration;
use shop_plan::component::postgres::CONTAINER;
use shop_plan::component::postgres::records::{FENCED, NODE_LOST};
use std::time::Duration;

/// patronictl first tries to reach the lost primary.
const ANSWERS_WITHIN: Duration = Duration::from_secs(90);
const PROMOTED_WITHIN: SignedDuration = SignedDuration::from_mins(2);

#[derive(clap::Args)]
pub struct Promote {
    /// Database or shard, such as `orders-0`, `catalog` or `payments`
    shard: String,
    /// Pod to promote [default: the running standby that has reported the most WAL]
    #[arg(long, value_name = "POD")]
    to: Option<String>,
    /// Accept the loss of data without a confirmation prompt
    #[arg(short, long)]
    yes: bool,
    /// Print what would be done and what may be lost, without doing it
    #[arg(long)]
    dry_run: bool,
}

pub async fn promote(shop: &Shop, wanted: &Promote) -> Result<String> {
    let name = &wanted.shard;
    let choose = async |to: Option<&str>| {
        let shard = shards::named(shop, name).await?;
        let chosen = candidate(&shard, to).map_err(|why| refuse(format!("{}: {why}", shard.name)))?;
        anyhow::Ok((chosen.pod.clone(), loss(&shard, chosen), shard.scope.clone()))
    };
    let (to, loss, scope) = choose(wanted.to.as_deref()).await?;
    if wanted.dry_run {
        return Ok(format!("{to} would be promoted: {loss}\n"));
    }
    if wanted.yes {
        note(&loss);
    } else {
        confirm(&loss, &to)?;
        // A lost member may have returned while the prompt was open.
        choose(Some(&to)).await?;
    }
    let command = ["patronictl", "failover", &scope, "--candidate", &to, "--force"];
    // Its exit code is 0 when Patroni refuses, so only the leader lock shows the result.
    match shop.cluster.exec(&to, CONTAINER, &command, ANSWERS_WITHIN).await {
        Ok(output) if output.contains("failed") => note(format!("Patroni reports:\n{}", output.trim())),
        Ok(_) => {}
        Err(error) => note(format!("warning: {error:#}")),
    }
    wait(PROMOTED_WITHIN, async || {
        let shard = shards::named(shop, name).await?;
        let is_promoted = shard
            .primary()
            .is_some_and(|primary| primary.pod == to && primary.ready);
        Ok((!is_promoted).then(|| format!("{to} is not the primary yet")))
    })
    .await?;
    Ok(format!(
        "{to} is the primary of {name}. Check orders, stock and payments for lost transactions: see \
         runbooks/ShopDatabaseWithoutPrimary.md\n"
    ))
}

fn is_away(member: &Member) -> bool {
    [NODE_LOST, FENCED, "stopping", "pending"].contains(&member.state.as_str())
}

/// Nothing is forced while a member that has every commit can still take over.
fn candidate<'a>(shard: &'a Shard, wanted: Option<&str>) -> Result<&'a Member> {
    let mut present = shard.members.iter().filter(|it| !is_away(it));
    if let Some(Member { pod, role, state, .. }) = present.clone().find(|it| it.role != Role::Standby) {
        let role = if *role == Role::Primary {
            "primary"
        } else {
            "synchronous standby"
        };
        bail!(
            "its {role} {pod} is {state} and has every commit. Use kubectl shop switchover for a planned change. A lost \
             node is recognised after about a minute; if {pod} is damaged, stop it with kubectl shop fence first"
        );
    }
    let runs = |it: &&Member| ["running", "streaming", "in archive recovery", "not ready"].contains(&it.state.as_str());
    match wanted {
        Some(pod) => present
            .find(|it| it.pod == pod)
            .filter(runs)
            .with_context(|| format!("{pod} is not a running standby")),
        None => present
            .filter(runs)
            .max_by_key(|it| it.position)
            .context("no standby is running; restore a backup instead"),
    }
}

fn loss(shard: &Shard, chosen: &Member) -> String {
    let furthest = shard
        .members
        .iter()
        .filter_map(|it| Some((it.position?, &it.pod)))
        .max();
    let known = match furthest.zip(chosen.position) {
        Some(((ahead, pod), own)) if ahead > own => {
            format!(
                "By the last reports, it is {} KiB of WAL behind {pod}",
                (ahead - own).div_ceil(1024)
            )
        }
        _ => "The last reports show no difference".into(),
    };
    format!(
        "every transaction of {} that {} has not received is lost, including acknowledged orders and payments. {known}, \
         but these reports are seconds older than the failure. When the other members return, they erase these \
         transactions from their volumes",
        shard.name, chosen.pod
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shards::tests::orders;
    use serde_json::json;

    /// The first member was the primary, and the second its synchronous standby.
    fn shard(states: [&str; 4]) -> Shard {
        let mut shard = orders(&[true; 4], "0", "1", &json!({"synchronous_mode": true}));
        for ((member, state), kib) in shard.members.iter_mut().zip(states).zip([90, 90, 20, 50]) {
            (member.state, member.position) = (state.into(), Some(kib << 10));
        }
        shard
    }

    #[test]
    fn the_furthest_standby_is_forced_only_when_no_member_with_every_commit_is_left() {
        let both_lost = [NODE_LOST, "stopping", "running", "running"];
        for (states, wanted, told) in [
            (both_lost, None, "that demo-orders-0-3 has not received is lost"),
            (both_lost, None, "40 KiB of WAL behind demo-orders-0-1"),
            (both_lost, Some("demo-orders-0-2"), "70 KiB"),
            (both_lost, Some("demo-orders-0-1"), "is not a running standby"),
            (
                ["starting", NODE_LOST, "running", "running"],
                None,
                "its primary demo-orders-0-0 is starting",
            ),
            (
                [NODE_LOST, "running", "running", "running"],
                None,
                "its synchronous standby demo-orders-0-1",
            ),
            (
                [NODE_LOST, FENCED, "creating replica", NODE_LOST],
                None,
                "no standby is running",
            ),
        ] {
            let shard = shard(states);
            let found = candidate(&shard, wanted).map_or_else(|why| why.to_string(), |it| loss(&shard, it));
            assert!(found.contains(told), "{found}, not {told}");
        }
    }
}
