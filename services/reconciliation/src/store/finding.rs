//! Stored findings. When one was first seen decides whether it is a violation.

use crate::check::Finding;
use crate::invariant::Invariant;
use shop_contract::api::reconciliation;
use shop_kit_backoff::Backoff;
use shop_kit_postgres::{Pool, StoreError, Time, parsed};
use sqlx::Row;
use sqlx::postgres::PgRow;
use std::collections::BTreeMap;
use std::time::Duration;
use uuid::Uuid;

/// A younger finding may be work in progress.
const LASTING_SECONDS: f64 = 60.0;
/// The pauses between the repairs of one finding. Repairs never stop, because an obstacle can take long to pass and should
/// need no manual action afterwards.
const REPAIR_PAUSES: Backoff = Backoff::new(Duration::from_secs(120), Duration::from_secs(17 * 3600));
/// From this repair on, the pause no longer grows.
const LONGEST_PAUSE_FROM: u32 = 10;

/// What [`record`] changed.
pub struct Recorded {
    /// Invariant and object of findings that were not open before.
    pub opened: Vec<(Invariant, String)>,
    /// Objects with a finding that is resolved now.
    pub resolved: Vec<String>,
}

/// Writes what was found about these objects, and resolves their other findings.
pub async fn record(pool: &Pool, objects: &[String], findings: &[Finding]) -> Result<Recorded, StoreError> {
    let invariants: Vec<String> = findings.iter().map(|finding| finding.invariant.to_string()).collect();
    let found: Vec<&str> = findings.iter().map(|finding| finding.object.as_str()).collect();
    let details: Vec<&str> = findings.iter().map(|finding| finding.detail.as_str()).collect();
    let upsert = sqlx::query(
        "insert into reconciliation_findings as known (invariant, object, detail) \
         select distinct on (invariant, object) invariant, object, detail \
         from unnest($1::text[], $2::text[], $3::text[]) as found (invariant, object, detail) \
         on conflict (invariant, object) do update set detail = excluded.detail, last_seen = now(), resolved_at = null, \
           first_seen = case when known.resolved_at is null then known.first_seen else now() end, \
           repairs = case when known.resolved_at is null then known.repairs else 0 end, \
           repair_at = case when known.resolved_at is null then known.repair_at else now() end \
         returning invariant, object, first_seen = now() as opened",
    );
    let resolve = sqlx::query(
        "update reconciliation_findings set resolved_at = now() where resolved_at is null and object = any($1) \
         and not exists (select from unnest($2::text[], $3::text[]) as found (invariant, object) \
           where found.invariant = reconciliation_findings.invariant and found.object = reconciliation_findings.object) \
         returning object",
    );
    let resolve = resolve.bind(objects).bind(&invariants).bind(&found);
    if findings.is_empty() {
        let resolved = pool.fetch_all(resolve, |row| row.try_get("object")).await?;
        return Ok(Recorded {
            opened: Vec::new(),
            resolved,
        });
    }
    let mut transaction = pool.begin().await?;
    let read = |row: &PgRow| {
        Ok((
            (parsed(row, "invariant")?, row.try_get("object")?),
            row.try_get("opened")?,
        ))
    };
    let upsert = upsert.bind(&invariants).bind(&found).bind(details);
    let recorded: Vec<((Invariant, String), bool)> = transaction.fetch_all(upsert, read).await?;
    let resolved = transaction.fetch_all(resolve, |row| row.try_get("object")).await?;
    transaction.commit().await?;
    let opened = recorded.into_iter().filter(|(_, opened)| *opened);
    Ok(Recorded {
        opened: opened.map(|(finding, _)| finding).collect(),
        resolved,
    })
}

/// No check reaches the outbox of a shard that resharding has removed. `tiers` are the databases that the shop has now.
pub async fn resolve_outboxes_of_removed_shards(pool: &Pool, tiers: &[String]) -> Result<(), StoreError> {
    let update = sqlx::query(
        "update reconciliation_findings set resolved_at = now() where resolved_at is null \
         and 'postgres/' || substring(object from '^outbox/(.+)/[^/]+$') <> all($1)",
    );
    pool.execute(update.bind(tiers)).await.map(drop)
}

/// Notes that these invariants were checked, whether or not anything was found.
pub async fn set_checked(pool: &Pool, invariants: &[Invariant]) -> Result<(), StoreError> {
    let names: Vec<String> = invariants.iter().map(ToString::to_string).collect();
    let upsert = sqlx::query(
        "insert into reconciliation_checks (invariant, checked_at) select name, now() from unnest($1::text[]) as name \
         on conflict (invariant) do update set checked_at = now()",
    );
    pool.execute(upsert.bind(names)).await.map(drop)
}

/// Ids of the orders (`kind` is `order`) or products with an open finding, those checked longest ago first. Lost orders
/// come last: they may be many, and wait for days.
pub async fn open_ids(pool: &Pool, kind: &str, limit: i64) -> Result<Vec<Uuid>, StoreError> {
    let select = sqlx::query(
        "select split_part(object, '/', 2)::uuid as id from reconciliation_findings \
         where resolved_at is null and split_part(object, '/', 1) = $1 group by object \
         order by bool_or(invariant = 'payment_has_order'), min(last_seen) limit $2",
    );
    pool.fetch_all(select.bind(kind).bind(limit), |row| row.try_get("id"))
        .await
}

pub async fn any_open(pool: &Pool) -> Result<bool, StoreError> {
    let select = "select min(first_seen) is not null from reconciliation_findings where resolved_at is null";
    pool.fetch_one(sqlx::query(select), |row| row.try_get(0)).await
}

/// True when the finding lasts and its next repair is due; counts the repair.
pub async fn take_repair(pool: &Pool, finding: &Finding) -> Result<bool, StoreError> {
    let update = sqlx::query(
        "update reconciliation_findings set repairs = repairs + 1, \
           repair_at = now() + ($3::float8[])[least(repairs + 1, cardinality($3::float8[]))] * interval '1 second' \
         where invariant = $1 and object = $2 and resolved_at is null and repair_at <= now() \
           and first_seen < now() - $4 * interval '1 second'",
    );
    let update = update.bind(finding.invariant.to_string()).bind(&finding.object);
    let pauses =
        Vec::from_iter((1..=LONGEST_PAUSE_FROM).map(|repairs| REPAIR_PAUSES.delay_after(repairs).as_secs_f64()));
    let update = update.bind(pauses).bind(LASTING_SECONDS);
    Ok(pool.execute(update).await? == 1)
}

/// Open findings, oldest first.
pub async fn list(pool: &Pool, limit: i64) -> Result<Vec<reconciliation::Finding>, StoreError> {
    let select = sqlx::query(
        "select invariant, object, detail, first_seen, last_seen, first_seen < now() - $2 * interval '1 second' as lasting \
         from reconciliation_findings where resolved_at is null order by first_seen, object limit $1",
    );
    let read = |row: &PgRow| {
        Ok(reconciliation::Finding {
            invariant: row.try_get("invariant")?,
            object: row.try_get("object")?,
            detail: row.try_get("detail")?,
            lasting: row.try_get("lasting")?,
            first_seen: row.try_get::<Time, _>("first_seen")?.to_string(),
            last_seen: row.try_get::<Time, _>("last_seen")?.to_string(),
        })
    };
    pool.fetch_all(select.bind(limit).bind(LASTING_SECONDS), read).await
}

/// An invariant, how many violations it has, and when it was last checked.
pub type InvariantState = (Invariant, i64, Option<Time>);

pub async fn states(pool: &Pool) -> Result<Vec<InvariantState>, StoreError> {
    let violations = sqlx::query(
        "select invariant, count(*) from reconciliation_findings where resolved_at is null \
         and first_seen < now() - $1 * interval '1 second' group by invariant",
    );
    let violations = violations.bind(LASTING_SECONDS);
    let violations = pool.fetch_all(violations, |row| Ok((row.try_get("invariant")?, row.try_get("count")?)));
    let checks = sqlx::query("select invariant, checked_at from reconciliation_checks");
    let checks = pool.fetch_all(checks, |row| {
        Ok((row.try_get("invariant")?, row.try_get("checked_at")?))
    });
    // By name: a later version may have written invariants this one does not know.
    let violations: BTreeMap<String, i64> = violations.await?.into_iter().collect();
    let checks: BTreeMap<String, Time> = checks.await?.into_iter().collect();
    let state = |invariant: Invariant| {
        let name = invariant.to_string();
        (
            invariant,
            violations.get(&name).copied().unwrap_or_default(),
            checks.get(&name).copied(),
        )
    };
    Ok(Invariant::ALL.into_iter().map(state).collect())
}
