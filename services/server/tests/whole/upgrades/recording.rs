//! The files in `tests/compatibility/shops/COMMIT`: a dump of each database, and the requests that the release served.

use super::api::Request;
use super::legacy;
use crate::datastores::Datastores;
use anyhow::{Context, Result, ensure};
use jiff::civil::DateTime;
use jiff::{SignedDuration, Timestamp};
use regex::{Captures, Regex};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use shop_contract::database;
use sqlx::AssertSqlSafe;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use tokio::process::Command;
use uuid::Uuid;

const REQUESTS: &str = "requests.json";

#[derive(Serialize, Deserialize)]
pub struct Recording {
    pub recorded_at: Timestamp,
    /// An unused refresh token of Alice.
    pub refresh_token: String,
    /// Bob's order, whose `order.placed` event is still in the outbox.
    pub unfinished_order: Uuid,
    /// Alice's order, which is paid but not shipped.
    pub open_order: Uuid,
    /// A product that is in stock and is sold only by its ID.
    pub unlisted_product: Uuid,
    pub exchanges: Vec<Exchange>,
}

/// A request that can be repeated, with the release's response.
#[derive(Serialize, Deserialize)]
pub struct Exchange {
    pub request: Request,
    pub status: u16,
    pub response: Value,
}

fn directory() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/compatibility/shops")
}

pub fn commits() -> Result<BTreeSet<String>> {
    let entries = std::fs::read_dir(directory())?;
    entries
        .map(|entry| Ok(entry?.file_name().to_string_lossy().into_owned()))
        .collect()
}

/// Restores the dumps and returns the requests. Every timestamp is moved forward by the age of the recording, so that no
/// session, reservation or idempotency key has expired. The unfinished order also gets a current ID, because an order is
/// charged only within 15 minutes of the time in its ID. The other orders stay in their old partitions.
pub async fn load(commit: &str, datastores: &Datastores) -> Result<Recording> {
    let read = |name: &str| {
        let path = directory().join(commit).join(name);
        std::fs::read_to_string(&path).with_context(|| format!("cannot read {}", path.display()))
    };
    let recorded: Recording = serde_json::from_str(&read(REQUESTS)?)?;
    let now = Timestamp::now();
    let age = SignedDuration::from_secs(now.duration_since(recorded.recorded_at).as_secs());
    let old_id = recorded.unfinished_order;
    let new_id = Uuid::from_u128((u128::try_from(now.as_millisecond())? << 80) | (old_id.as_u128() & ((1 << 80) - 1)));
    let renew =
        |name: &str| anyhow::Ok(shift_times(&read(name)?, age)?.replace(&old_id.to_string(), &new_id.to_string()));
    for name in database::ALL {
        // Since PostgreSQL 17, a partition inherits identity columns. A dump of an earlier version does not override them.
        let dump = renew(&format!("{name}.sql"))?.replace(" OVERRIDING SYSTEM VALUE", "");
        let mut dump = dump.replace(" VALUES\n", " OVERRIDING SYSTEM VALUE VALUES\n");
        if name == database::ORDERS {
            // The dump inserts the order and its lines directly into the partitions of their old ID.
            dump = dump.replace(&format!("\t('{new_id}'"), &format!("\t('{old_id}'"));
            dump += &move_order(commit, old_id, new_id, now);
        }
        let mut connection = datastores.connect(name).await?;
        let restored = sqlx::raw_sql(AssertSqlSafe(dump)).execute(&mut connection).await;
        restored.with_context(|| format!("cannot restore {name}"))?;
    }
    Ok(serde_json::from_str(&renew(REQUESTS)?)?)
}

/// The statements that give an order an ID from the month of `now`.
fn move_order(commit: &str, old_id: Uuid, new_id: Uuid, now: Timestamp) -> String {
    let create_partitions = match commit {
        legacy::COMMIT => "order_month_make",
        _ => "create_order_partitions",
    };
    let month = now.strftime("%Y-%m-01");
    format!(
        "set search_path = public; select {create_partitions}('{month}'); \
         update orders set id = '{new_id}' where id = '{old_id}'; \
         update order_lines set order_id = '{new_id}' where order_id = '{old_id}';"
    )
}

/// Shifts the timestamps of both SQL and JSON, and keeps their format.
fn shift_times(text: &str, by: SignedDuration) -> Result<String> {
    let pattern = Regex::new("[0-9]{4}-[0-9]{2}-[0-9]{2}([ T])[0-9]{2}:[0-9]{2}:[0-9]{2}")?;
    let shifted = pattern.replace_all(text, |found: &Captures<'_>| {
        let time = found[0].parse::<DateTime>().expect("a valid time") + by;
        format!("{}{}{}", time.date(), &found[1], time.time())
    });
    Ok(shifted.into_owned())
}

pub async fn save(commit: &str, recording: &Recording, datastores: &Datastores) -> Result<()> {
    let directory = directory().join(commit);
    std::fs::create_dir(&directory).with_context(|| format!("cannot create a new recording of {commit}"))?;
    for name in database::ALL {
        let dump = dump(&datastores.postgres.url(name)).await?;
        std::fs::write(directory.join(format!("{name}.sql")), dump)?;
    }
    let requests = serde_json::to_string_pretty(recording)? + "\n";
    Ok(std::fs::write(directory.join(REQUESTS), requests)?)
}

/// Plain SQL without comments, psql commands, or settings that only some versions of PostgreSQL have.
async fn dump(url: &str) -> Result<String> {
    let mut command = Command::new("pg_dump");
    command.args(["--no-owner", "--no-privileges", "--rows-per-insert=100", url]);
    let output = command
        .env("PGTZ", "UTC")
        .output()
        .await
        .context("cannot run pg_dump")?;
    ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let omitted = ["--", "\\restrict", "\\unrestrict", "SET transaction_timeout"];
    let is_kept = |line: &&str| !line.is_empty() && !omitted.iter().any(|start| line.starts_with(start));
    let text = String::from_utf8(output.stdout)?;
    Ok(Vec::from_iter(text.lines().filter(is_kept)).join("\n") + "\n")
}

#[test]
fn times_are_shifted_in_their_own_format() -> Result<()> {
    let text = r#"'2027-01-31 23:59:30.25+00', {"at":"2027-01-04T10:00:00Z"}, '2027-01-04'"#;
    let shifted = r#"'2027-02-01 00:00:30.25+00', {"at":"2027-01-04T10:01:00Z"}, '2027-01-04'"#;
    assert_eq!(shift_times(text, SignedDuration::from_mins(1))?, shifted);
    Ok(())
}
