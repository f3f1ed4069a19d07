//! `kubectl shop region`. Each command acts on the cluster of the current context. See docs/regions.md.

use crate::cluster::refuse;
use crate::request::{needs_operator, patch, wait};
use crate::shop::Shop;
use crate::terminal::{Format, Screen, confirm};
use crate::{Answer, duration};
use anyhow::{Result, ensure};
use jiff::{SignedDuration, Timestamp};
use kube::ResourceExt;
use serde_json::json;
use shop_api::condition::{READY, REGION_REDUNDANT, REGION_REPLICATING};
use shop_api::region::{Action, REQUEST_ANNOTATION, RegionPhase, RegionStatus, Request};

#[derive(clap::Subcommand)]
pub enum Command {
    /// Show the role of this region, the other region, and the replication of each database
    Status {
        #[command(flatten)]
        format: Format,
    },
    /// Hand the shop over to the standby region without data loss; run it in the active region
    Evacuate(How),
    /// Evacuate the shop to its preferred region; run it in the active region
    Failback(How),
    /// Cancel a rebuild, or an evacuation that has not handed over yet; run it in the region that is being rebuilt or
    /// evacuated
    Cancel(How),
    /// Delete the databases of this fenced or standby region, and clone them again from the active region
    Rebuild(How),
    /// Make this region active after the loss of the other; loses the commits that have not arrived here
    Failover {
        /// State that the other region is turned off, and that its newest commits may be lost
        #[arg(long)]
        accept_data_loss: bool,
        #[command(flatten)]
        how: How,
    },
}

#[derive(clap::Args)]
pub struct How {
    /// Do not ask for confirmation
    #[arg(short, long)]
    yes: bool,
    /// How long to wait for the result; the change continues afterwards
    #[arg(long, default_value = "15m", value_parser = duration)]
    timeout: SignedDuration,
}

pub async fn carry_out(shop: &Shop, command: Command) -> Result<Answer> {
    let region = region_of(shop)?;
    let (action, how) = match &command {
        Command::Status { format } => return Ok(show(shop, region, *format)),
        Command::Evacuate(how) | Command::Failback(how) => (Action::Evacuate, how),
        Command::Cancel(how) => (Action::Cancel, how),
        Command::Rebuild(how) => (Action::Rebuild, how),
        Command::Failover { how, .. } => (Action::Failover, how),
    };
    let preferred = shop.spec()["multiRegion"]["preferredRegion"].as_str();
    let question = question(&command, region, preferred.unwrap_or_default())?;
    needs_operator(shop).await?;
    if !how.yes {
        confirm(&question, &shop.name)?;
    }
    let request = Request {
        action,
        shop_uid: shop.object.uid().unwrap_or_default(),
        epoch: region.epoch,
        id: Timestamp::now().as_millisecond().to_string(),
    };
    let text = request.to_string();
    patch(
        shop,
        json!({"metadata": {"annotations": {REQUEST_ANNOTATION: text}}}),
        false,
    )
    .await?;
    let goal = match action {
        Action::Evacuate | Action::Rebuild => RegionPhase::Standby,
        Action::Cancel if region.phase == RegionPhase::Rebuilding => RegionPhase::Fenced,
        Action::Failover | Action::Cancel => RegionPhase::Active,
    };
    wait(how.timeout, async || pending(&shop.again().await?, goal, &text)).await?;
    let shop = shop.again().await?;
    let RegionStatus { name, phase, epoch, .. } = region_of(&shop)?;
    let next = match action {
        Action::Evacuate => "; the other region is active: send customers there",
        Action::Failover => "; send customers here",
        Action::Rebuild => "; its databases are being cloned: see kubectl shop region status",
        Action::Cancel => "",
    };
    Ok(format!("region {name} is {phase:?} at epoch {epoch}{next}\n").into())
}

fn region_of(shop: &Shop) -> Result<&RegionStatus> {
    let why = match shop.refusal() {
        Some(why) => format!("the spec of shop {} is refused: {why}", shop.name),
        None => format!("shop {} runs in one region: see spec.multiRegion", shop.name),
    };
    shop.status.region.as_ref().ok_or_else(|| refuse(why))
}

/// What the person has to confirm, or why the command does not fit this region. The operator checks the request again.
fn question(command: &Command, region: &RegionStatus, preferred: &str) -> Result<String> {
    let (name, phase) = (&region.name, region.phase);
    Ok(match command {
        Command::Evacuate(_) | Command::Failback(_) => {
            let elsewhere = format!("region {name} is {phase:?}: run this command in the active region");
            ensure!(phase == RegionPhase::Active, refuse(elsewhere));
            let is_back = matches!(command, Command::Failback(_)) && name == preferred;
            ensure!(
                !is_back,
                refuse(format!("the preferred region {name} is already active"))
            );
            format!("the shop stops in region {name}, and is closed until the other region has taken over")
        }
        Command::Failover { accept_data_loss, .. } => {
            let loss = loss_of_failover(region)?;
            let rule = "a failover loses the commits that have not arrived: turn the other region off, and add \
                        --accept-data-loss";
            ensure!(*accept_data_loss, refuse(format!("{loss}; {rule}")));
            format!("{loss}; region {name} becomes active, and the commits that have not arrived are lost")
        }
        Command::Rebuild(_) => {
            let elsewhere = format!("region {name} is {phase:?}, and only a fenced or standby region can be rebuilt");
            ensure!(
                matches!(phase, RegionPhase::Fenced | RegionPhase::Standby),
                refuse(elsewhere)
            );
            format!("the databases of region {name} are deleted, with all commits that the other region lacks")
        }
        Command::Cancel(_) if phase == RegionPhase::Rebuilding => {
            format!("region {name} is fenced, and keeps the volumes that have not been deleted yet")
        }
        Command::Cancel(_) | Command::Status { .. } => {
            ensure!(
                phase.can_be_cancelled(),
                refuse(format!(
                    "region {name} is {phase:?}, so there is no evacuation or rebuild that can be cancelled"
                ))
            );
            format!("the shop opens in region {name} again")
        }
    })
}

fn loss_of_failover(region: &RegionStatus) -> Result<String> {
    let name = &region.name;
    if region.phase == RegionPhase::Active {
        let has_rival = region.peer.as_ref().is_some_and(|it| it.phase == RegionPhase::Active);
        ensure!(has_rival, refuse(format!("region {name} is already active")));
        return Ok("both regions are active, and the other region will be fenced".into());
    }
    let last_commits = region.databases.iter().filter_map(|it| it.last_commit.as_deref());
    Ok(match last_commits.max() {
        _ if region.databases.iter().all(|it| it.streaming) => {
            "the other region is still running, and an evacuation from there would lose nothing".into()
        }
        Some(time) => format!("the newest commit in region {name} is from {time}"),
        None => format!("the time of the newest commit in region {name} is unknown"),
    })
}

/// What the request still waits for.
fn pending(shop: &Shop, goal: RegionPhase, request: &str) -> Result<Option<String>> {
    let region = region_of(shop)?;
    let written = shop.object.annotations().get(REQUEST_ANNOTATION);
    ensure!(
        written.is_some_and(|it| it == request) || region.request.as_deref() == Some(request),
        refuse("another client has replaced the request")
    );
    if region.request.as_deref() != Some(request) {
        return Ok(Some("waiting for the operator".into()));
    }
    if let Some(why) = &region.refusal {
        return Err(refuse(why));
    }
    ensure!(
        region.phase != RegionPhase::Fenced || goal == RegionPhase::Fenced,
        refuse(format!("region {} is fenced: {}", region.name, region.message))
    );
    if region.phase != goal {
        return Ok(Some(format!("{:?}: {}", region.phase, region.message)));
    }
    let ready = shop.status.condition(READY).filter(|_| goal == RegionPhase::Active);
    Ok(ready.filter(|it| it.status != "True").map(|it| it.message.clone()))
}

fn show(shop: &Shop, region: &RegionStatus, format: Format) -> Answer {
    let replicating = shop.status.condition(REGION_REPLICATING);
    Answer {
        text: format.print(region, |screen| print(shop, region, screen)),
        is_yes: replicating.is_some_and(|it| it.status == "True"),
    }
}

fn print(shop: &Shop, region: &RegionStatus, screen: &mut Screen) {
    let RegionStatus { name, phase, epoch, .. } = region;
    screen.entry(
        "this region:",
        &format!("{name} is {phase:?} at epoch {epoch}: {}", region.message),
    );
    let peer = region.peer.as_ref();
    let peer = peer.map(|it| format!("{} is {:?} at epoch {}", it.name, it.phase, it.epoch));
    screen.entry("other:", peer.as_deref().unwrap_or("unknown"));
    for (label, kind) in [("replication:", REGION_REPLICATING), ("failover:", REGION_REDUNDANT)] {
        if let Some(it) = shop.status.condition(kind) {
            let colour = (it.status != "True" && it.reason != "Asynchronous").then_some(console::Color::Yellow);
            screen.coloured(colour, label, &it.message);
        }
    }
    if let Some(why) = &region.refusal {
        screen.entry("last request:", why);
    }
    let or_dash = |text: &Option<String>| text.clone().unwrap_or_else(|| "-".into());
    let rows = Vec::from_iter(region.databases.iter().map(|it| {
        let in_words = |is_true| String::from(if is_true { "yes" } else { "no" });
        [
            it.name.clone(),
            in_words(it.streaming),
            or_dash(&it.lag),
            or_dash(&it.last_commit),
            or_dash(&it.in_sync.map(in_words)),
        ]
    }));
    screen.text.push('\n');
    screen.table(["database", "streaming", "lag", "last commit", "in sync"], &rows);
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::Parser;

    #[derive(Parser)]
    struct Line {
        #[command(subcommand)]
        command: Command,
    }

    #[test]
    fn a_command_that_does_not_fit_the_region_is_refused_before_anything_is_asked() {
        let (streaming, cut_off) = (
            json!({"streaming": true}),
            json!({"lastCommit": "2027-01-05T10:00:00Z"}),
        );
        for (line, phase, database, is_asked, words) in [
            ("evacuate", "Active", &streaming, true, "stops in region east"),
            ("evacuate", "Standby", &streaming, false, "in the active region"),
            (
                "failback",
                "Active",
                &streaming,
                false,
                "preferred region east is already active",
            ),
            ("cancel", "Active", &streaming, false, "no evacuation"),
            ("cancel", "Rebuilding", &cut_off, true, "not been deleted yet"),
            ("rebuild", "Active", &streaming, false, "only a fenced or standby"),
            ("rebuild", "Fenced", &cut_off, true, "region east are deleted"),
            ("cancel", "Demoting", &cut_off, true, "opens in region east"),
            (
                "failover --accept-data-loss",
                "Active",
                &streaming,
                false,
                "east is already active",
            ),
            ("failover", "Standby", &streaming, false, "an evacuation from there"),
            ("failover", "Standby", &cut_off, false, "2027-01-05T10:00:00Z"),
            ("failover --accept-data-loss", "Standby", &cut_off, true, "are lost"),
        ] {
            let Line { command } = Line::parse_from(["region"].into_iter().chain(line.split(' ')));
            let region = json!({"name": "east", "phase": phase, "databases": [database]});
            let answer = question(&command, &serde_json::from_value(region).unwrap(), "east");
            assert_eq!(answer.is_ok(), is_asked, "{line} in {phase}");
            let text = answer.unwrap_or_else(|error| error.to_string());
            assert!(text.contains(words), "{line} in {phase}: {text}");
        }
    }
}
