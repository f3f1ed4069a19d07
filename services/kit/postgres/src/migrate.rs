//! Runs a service's embedded migrations at the primary of one database, or of every shard. Retries until the deadline:
//! a primary may still be starting. A migration that runs may take as long as it needs.
//! See docs/decisions/migrations.md.

use crate::database::shard_tier;
use crate::migration_session::{Attempt, attempt};
use crate::{Credentials, ShardSettings, ShardsError, StoreError, Timeouts};
use shop_contract::gate::Note;
use shop_contract::shard_map::{Address, Shard};
use sqlx::migrate::Migrator;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

const PAUSE: Duration = Duration::from_secs(1);
/// How long a pod waits for a shard that does not answer while another does: a failover takes less.
pub(crate) const UNREACHABLE: Duration = Duration::from_secs(45);
/// One attempt at what was left out; a change of the shard map is seen after it.
const RETRY_TIMEOUT: Duration = Duration::from_secs(10);

/// Migrates one database, or the servers that have replaced it in a move. `table` keeps the versions of services apart
/// that share a database.
pub async fn migrate(
    tier: &str,
    primary: &Address,
    credentials: &Credentials,
    timeouts: Timeouts,
    mut migrator: Migrator,
    table: &'static str,
    deadline: Instant,
) -> Result<(), StoreError> {
    migrator.dangerous_set_table_name(table);
    // Those of a later release, which was rolled back or is being rolled out.
    migrator.set_ignore_missing(true);
    let tier: Arc<str> = tier.into();
    let attempt = || async {
        let outcome = attempt_where_served(primary, credentials, timeouts, &migrator, table).await;
        outcome.map_err(|error| StoreError::of(&tier, &error))
    };
    while_unavailable(deadline, attempt).await?;
    tracing::info!(tier = &*tier, "migrated");
    Ok(())
}

/// Repeats an attempt until the database answers or the deadline has come.
pub(crate) async fn while_unavailable<T, F>(deadline: Instant, attempt: impl Fn() -> F) -> Result<T, StoreError>
where
    F: Future<Output = Result<T, StoreError>>,
{
    loop {
        match attempt().await {
            Err(error) if error.is_unavailable() && Instant::now() + PAUSE < deadline => {
                tracing::info!("{error}; trying again");
            }
            outcome => return outcome,
        }
        tokio::time::sleep(PAUSE).await;
    }
}

/// Follows the notes of closed databases, as the pools do. During a cutover the notes lead back to a closed database, which
/// then counts as unavailable.
async fn attempt_where_served(
    primary: &Address,
    credentials: &Credentials,
    timeouts: Timeouts,
    migrator: &Migrator,
    table: &str,
) -> sqlx::Result<()> {
    let (mut pending, mut closed) = (vec![primary.clone()], Vec::new());
    while let Some(at) = pending.pop() {
        let outcome = Box::pin(attempt(&at, credentials, timeouts, migrator, table)).await?;
        let Attempt::Closed(note) = outcome else {
            continue;
        };
        closed.push(at);
        let next = successors(note);
        if next.is_empty() || next.iter().any(|it| closed.contains(it)) {
            return Err(std::io::Error::other("it is closed for a move").into());
        }
        pending.extend(next);
    }
    Ok(())
}

/// The primaries that serve the buckets of a closed database.
fn successors(note: Note) -> Vec<Address> {
    let (first, last) = note.buckets.unwrap_or((0, u16::MAX));
    let overlaps = |shard: &Shard| shard.buckets.iter().any(|&(from, to)| from <= last && first <= to);
    let shards = note.map.into_iter().flat_map(|map| map.shards);
    shards.filter(overlaps).map(|shard| shard.primary).collect()
}

/// Migrates every shard, all of them at the same time. Once one is done, this waits for the others for as
/// long as `unreachable` and then succeeds without them: a shard that is lost must keep no pod from serving the
/// customers of another. [`migrate_remaining`] sees to those left out.
pub async fn migrate_shards(
    settings: &impl ShardSettings,
    migrator: fn() -> Migrator,
    table: &'static str,
    unreachable: Duration,
    deadline: Instant,
) -> Result<(), ShardsError> {
    loop {
        let until = deadline.min(Instant::now() + unreachable);
        let outcome = migrate_all(settings, migrator, table, until).await?;
        if !outcome.failed.is_empty() {
            return Err(ShardsError(outcome.failed.join("; ")));
        }
        if outcome.unreachable.is_empty() || outcome.migrated > 0 {
            for shard in &outcome.unreachable {
                tracing::warn!("not migrated, left to the worker: {shard}");
            }
            return Ok(());
        }
        if Instant::now() + PAUSE >= deadline {
            return Err(ShardsError(outcome.unreachable.join("; ")));
        }
    }
}

/// In a worker: migrates what [`migrate_shards`] left out, as soon as it answers. Ends when nothing is left.
pub async fn migrate_remaining(
    settings: impl ShardSettings,
    migrator: fn() -> Migrator,
    table: &'static str,
    stop: CancellationToken,
) {
    let rest = async {
        loop {
            let left = match migrate_all(&settings, migrator, table, Instant::now() + RETRY_TIMEOUT).await {
                Ok(outcome) => [outcome.failed, outcome.unreachable].concat(),
                Err(error) => vec![error.to_string()],
            };
            if left.is_empty() {
                return;
            }
            tracing::warn!("not migrated yet: {}", left.join("; "));
            tokio::time::sleep(PAUSE).await;
        }
    };
    tokio::select! {
        () = stop.cancelled() => {}
        () = rest => {}
    }
}

/// Of one attempt at all shards; those not migrated are named with their error.
#[derive(Default)]
struct Outcome {
    migrated: usize,
    unreachable: Vec<String>,
    failed: Vec<String>,
}

async fn migrate_all(
    settings: &impl ShardSettings,
    migrator: fn() -> Migrator,
    table: &'static str,
    deadline: Instant,
) -> Result<Outcome, ShardsError> {
    let map = settings.map()?;
    let mut running = tokio::task::JoinSet::new();
    for shard in map.shards {
        let (credentials, timeouts) = (settings.credentials().clone(), settings.timeouts());
        running.spawn(async move {
            let (tier, at) = (shard_tier(&credentials, shard.index), &shard.primary);
            migrate(&tier, at, &credentials, timeouts, migrator(), table, deadline).await
        });
    }
    let mut outcome = Outcome::default();
    while let Some(done) = running.join_next().await {
        match done {
            Ok(Ok(())) => outcome.migrated += 1,
            Ok(Err(error)) if error.is_unavailable() => outcome.unreachable.push(error.to_string()),
            Ok(Err(error)) => outcome.failed.push(error.to_string()),
            Err(error) => outcome.failed.push(error.to_string()),
        }
    }
    Ok(outcome)
}
