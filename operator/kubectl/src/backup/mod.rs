//! `kubectl shop backup` and `restore`. See docs/backups.md and docs/restore.md.

mod in_place;
mod rows;

use crate::cluster::refuse;
use crate::shards::{self, Shard};
use crate::shop::Shop;
use crate::terminal::note;
use anyhow::{Result, ensure};
use jiff::{SignedDuration, Timestamp};
use shop_api::region::RegionPhase;
use shop_contract::database::CATALOG;
use shop_plan::component::postgres::CONTAINER;
use shop_plan::datastore::postgres::backup::POINT_NAME;
use std::time::Duration;
use uuid::Uuid;

/// Longer than an agent waits for its store.
const ANSWERS_WITHIN: Duration = Duration::from_secs(60);
/// A point may have what was done so much later than its name says.
const BLUR: SignedDuration = SignedDuration::from_secs(3);

#[derive(clap::Subcommand)]
pub enum Command {
    /// List the restore points in the backup store, oldest first
    List,
    /// Start a full backup of every database
    Now,
}

#[derive(clap::Args)]
pub struct Restore {
    /// Restore point such as `20270101T120000Z`, or a time such as `2027-01-01T13:05+01:00` to use the last point
    /// before that time
    #[arg(required_unless_present = "cancel", value_parser = point_or_time)]
    point: Option<(String, Timestamp)>,
    /// Restore only the missing rows of this table, such as `catalog.products`
    #[arg(long, value_name = "DATABASE.TABLE", value_parser = rows::table)]
    table: Option<(String, String)>,
    /// Also reset these columns of existing rows to their values at the restore point
    #[arg(long, value_name = "COLUMN", value_delimiter = ',', requires = "table")]
    overwrite: Vec<String>,
    /// Restore only this customer's missing data: account, addresses, notifications, webhook and orders
    #[arg(long, value_name = "ID", conflicts_with = "table")]
    #[arg(value_parser = |text: &str| text.parse::<Uuid>().map_err(|_| "not an account ID: kubectl shop order shows the ID of an order's customer"))]
    customer: Option<Uuid>,
    /// Cancel the restore in progress and discard the data it has loaded
    #[arg(long, conflicts_with_all = ["point", "table", "customer"])]
    cancel: bool,
    /// Skip the confirmation prompt
    #[arg(short, long)]
    yes: bool,
    /// Maximum time to wait for each step
    #[arg(long, default_value = "6h", value_parser = crate::duration)]
    timeout: SignedDuration,
}

fn point_or_time(text: &str) -> Result<(String, Timestamp), &'static str> {
    let time = text
        .parse()
        .map_err(|_| "expected a restore point, or a time with a time zone such as 2027-01-01T12:05Z")?;
    Ok((text.into(), time))
}

pub async fn carry_out(shop: &Shop, command: Command) -> Result<String> {
    if let Command::List = command {
        return points(shop).await;
    }
    for shard in shards::serving(shop).await? {
        agent(shop, &shard, &["full"], ANSWERS_WITHIN).await?;
    }
    Ok(
        "backup requested: status.backup.lastBackup is updated when all databases are done, and later restore \
         points use the new backups\n"
            .into(),
    )
}

pub async fn restore(shop: &Shop, wanted: &Restore) -> Result<String> {
    let Some((text, time)) = &wanted.point else {
        return in_place::cancel(shop).await;
    };
    let point = choose(&points(shop).await?, text, *time)?;
    if point != *text {
        note(format!("the last restore point before that time is {point}"));
    }
    match wanted.table.is_some() || wanted.customer.is_some() {
        true => rows::restore(shop, &point, wanted).await,
        false => in_place::restore(shop, &point, wanted).await,
    }
}

/// A name is never taken for a time: it may have a typing error.
fn choose(points: &str, text: &str, time: Timestamp) -> Result<String> {
    let [name, before] = [time, time - BLUR].map(|it| it.strftime(POINT_NAME).to_string());
    let found = points
        .lines()
        .rfind(|it| if name == text { *it == name } else { **it <= *before });
    ensure!(
        time < Timestamp::now() || name == text,
        refuse(format!("{time} is in the future"))
    );
    found.map(str::to_owned).ok_or_else(|| {
        refuse(match points.lines().next().zip(points.lines().last()) {
            Some((first, last)) => {
                format!(
                    "there is no restore point for {text}: kubectl shop backup list shows points from {first} to \
                     {last}"
                )
            }
            None => "there is no restore point yet".into(),
        })
    })
}

async fn points(shop: &Shop) -> Result<String> {
    agent(shop, &shards::named(shop, CATALOG).await?, &["points"], ANSWERS_WITHIN).await
}

/// What `shop-sentinel backup` prints beside the primary. Spaces keep proxies from closing the connection meanwhile.
async fn agent(shop: &Shop, shard: &Shard, arguments: &[&str], limit: Duration) -> Result<String> {
    const SCRIPT: &str = r#"while sleep 15 > /dev/null 2>&1; do printf ' '; done &
        told=$(shop-sentinel backup "$@" 2>&1); code=$?; kill $!; echo "$code $told""#;
    ensure!(
        shop.status.backup.is_some(),
        refuse(format!("{} has no spec.backup in effect", shop.name))
    );
    ensure!(!shop.is_suspended(), refuse(format!("shop {} is suspended", shop.name)));
    if let Some(it) = shop.status.region.as_ref().filter(|it| it.phase != RegionPhase::Active) {
        let (name, phase) = (&it.name, it.phase);
        return Err(refuse(format!(
            "region {name} is {phase:?}: run this command in the active region"
        )));
    }
    let primary = shard
        .primary()
        .ok_or_else(|| refuse(format!("{} has no primary", shard.name)))?;
    let command = [&["bash", "-c", SCRIPT, "agent"], arguments].concat();
    let told = shop.cluster.exec(&primary.pod, CONTAINER, &command, limit).await?;
    let (code, told) = told.trim_start().split_once(' ').unwrap_or_default();
    let why = told.split(" (exit status").next().unwrap_or_default();
    ensure!(code == "0", refuse(format!("{}: {}", shard.name, why.trim())));
    Ok(told.trim_start().into())
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_time_gives_a_point_that_is_surely_before_it_and_a_name_only_itself() {
        for (text, point) in [
            ("20260101T120200Z", Some("20260101T120200Z")),
            ("20260101T120210Z", None),
            ("2026-01-01T13:03+01:00", Some("20260101T120200Z")),
            ("2026-01-01T12:02:02Z", Some("20260101T120000Z")),
            ("2026-01-01T11:00Z", None),
            ("2126-01-01T11:00Z", None),
        ] {
            let chosen = super::choose("20260101T120000Z\n20260101T120200Z\n", text, text.parse().unwrap());
            assert_eq!(chosen.ok().as_deref(), point, "{text}");
        }
    }
}
