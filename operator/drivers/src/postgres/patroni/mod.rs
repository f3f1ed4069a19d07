//! Patroni's REST interface: who is the primary, the dynamic configuration, a switchover, a new copy for a standby.
//!
//! `shape` reads its answers and compares configurations (pure), `rest` asks; this file holds the verbs.
//! Any member can be asked, so one that is gone does not matter. Restarts nothing by itself.

mod rest;
mod shape;

use super::PostgresError;
use serde_json::Value;
use shop_kit_tls::Tls;
use shop_plan::component::postgres::{MEMBER_ZONES, Patroni, READ_ONLY, View};
use shop_plan::digest::digest_of_json;
use std::time::Duration;
use tokio::time::{Instant, sleep};

const SWITCHOVER_TIMEOUT: Duration = Duration::from_secs(60);
const PAUSE: Duration = Duration::from_millis(500);

/// `GET /cluster` of the first member that answers; an error when none does within 5 s.
pub async fn read_cluster(members: &[Patroni], tls: Option<&Tls>) -> Result<View, PostgresError> {
    let action = "reading the cluster";
    let answer = rest::get(members, tls, "/cluster", action).await?;
    shape::cluster(&answer.body).map_err(|cause| PostgresError::Unreadable {
        host: answer.host,
        action,
        cause: cause.to_string(),
    })
}

/// The digest of the dynamic configuration, and whether by it transactions do not write unless they ask to.
pub async fn read_config(members: &[Patroni], tls: Option<&Tls>) -> Result<(String, bool), PostgresError> {
    let answer = rest::get(members, tls, "/config", "reading the configuration").await?;
    let is_read_only = answer.body["postgresql"]["parameters"][READ_ONLY] == "on";
    Ok((digest_of_json(&answer.body), is_read_only))
}

/// How far a standby has got in the WAL, in bytes.
pub async fn read_position(standby: &Patroni, tls: Option<&Tls>) -> Result<u64, PostgresError> {
    let action = "reading the position of a standby";
    let answer = rest::get(std::slice::from_ref(standby), tls, "/patroni", action).await?;
    shape::position(&answer.body).ok_or_else(|| PostgresError::Unreadable {
        host: answer.host,
        action,
        cause: "the response contains no WAL position".to_owned(),
    })
}

/// Lets a standby remove its data and begin to copy the primary's. Patroni refuses where there is no primary, or on it.
pub async fn reinitialize(standby: &Patroni, tls: Option<&Tls>, password: &str) -> Result<(), PostgresError> {
    rest::post_reinitialize(standby, tls, password).await
}

/// Makes the keys of `config` so in Patroni's dynamic configuration and leaves all others alone; a null removes one, and a
/// parameter of Postgres that `config` does not name is removed. Writes only what differs, and names that.
pub async fn ensure_config(
    members: &[Patroni],
    tls: Option<&Tls>,
    password: &str,
    config: &Value,
) -> Result<Vec<String>, PostgresError> {
    let answer = rest::get(members, tls, "/config", "reading the configuration").await?;
    let Some(patch) = shape::difference(&answer.body, config) else {
        return Ok(Vec::new());
    };
    rest::patch_config(members, tls, password, &patch).await?;
    Ok(settings_of(&patch))
}

fn settings_of(patch: &Value) -> Vec<String> {
    let names = |(name, value): (&String, &Value)| match value {
        Value::Object(slots) if name == "slots" => {
            let verb = |slot: &Value| if slot.is_null() { "removed" } else { "declared" };
            Vec::from_iter(
                slots
                    .iter()
                    .map(|(name, slot)| format!("{} the replication slot {name}", verb(slot))),
            )
        }
        Value::Object(_) if name != MEMBER_ZONES => settings_of(value),
        _ => vec![name.clone()],
    };
    patch.as_object().into_iter().flatten().flat_map(names).collect()
}

/// Switches over from `from` to `to` and waits until `to` runs as the primary; nothing to do when it does already.
/// Fails when another is the primary, when Patroni refuses, or after 60 s.
pub async fn switchover(
    members: &[Patroni],
    tls: Option<&Tls>,
    password: &str,
    from: &str,
    to: &str,
) -> Result<(), PostgresError> {
    let end = Instant::now() + SWITCHOVER_TIMEOUT;
    let before = read_cluster(members, tls).await?;
    let is_primary = |view: &View, name: &str| view.primary().is_some_and(|primary| primary.name == name);
    if is_primary(&before, to) {
        return Ok(());
    }
    if !before
        .members
        .iter()
        .any(|member| member.name == from && member.is_primary())
    {
        return Err(failed(from, to, &format!("{from} is not the primary: {before}")));
    }
    // Patroni answers only when it is done, so a lost answer says nothing: what counts is the primary in the end.
    let asked = rest::post_switchover(members, tls, password, from, to).await;
    if let Err(refused @ PostgresError::Patroni { .. }) = asked {
        return Err(refused);
    }
    let mut seen = String::new();
    while Instant::now() < end {
        match read_cluster(members, tls).await {
            Ok(view) if is_primary(&view, to) => return Ok(()),
            Ok(view) => seen = view.to_string(),
            Err(error) => seen = error.to_string(),
        }
        sleep(PAUSE).await;
    }
    let asked = asked
        .err()
        .map(|error| format!(" (asked: {error})"))
        .unwrap_or_default();
    Err(failed(from, to, &format!("{seen}{asked}")))
}

fn failed(from: &str, to: &str, seen: &str) -> PostgresError {
    PostgresError::Switchover {
        from: from.to_owned(),
        to: to.to_owned(),
        seconds: SWITCHOVER_TIMEOUT.as_secs(),
        seen: seen.to_owned(),
    }
}
