//! Opens all days again when the outboxes may not report every change: after a restore, a move, a loss of commits or a long
//! pause, and on request.

use super::scan::Round;
use crate::day::first_id_at;
use crate::read::{Identified, StockPlace};
use crate::store::cursor::{self, Cursors};
use crate::store::database::{self, Databases};
use crate::store::finding;
use shop_kit_postgres::{Pool, StoreError};
use uuid::Uuid;

/// An outbox keeps an event for at least an hour. The rest is a margin for clocks that differ.
const RETAINED_SECONDS: i64 = 50 * 60;

/// `shop-server recheck-history`. Returns what to print.
pub async fn request(payments: &Pool) -> Result<&'static str, StoreError> {
    database::forget(payments).await?;
    Ok("the reconciliation worker will begin to check all orders again within two minutes")
}

/// Returns whether it has changed the cursors.
pub(super) async fn reopen_if_needed(round: Round<'_>, cursors: &Cursors) -> Result<bool, StoreError> {
    let pool = &round.sources.payments;
    let retained = first_id_at(round.now_seconds - RETAINED_SECONDS)..first_id_at(round.now_seconds + 1);
    let mut changes = cursors.get(cursor::CHANGES);
    let has_gap = changes.position < retained.start;
    let known = database::list(pool).await?;
    let current = round.sources.identify(&known, retained).await?;
    let Some(reason) = reason(&known, &current, has_gap) else {
        if current.databases != known {
            database::set_last_events(pool, &current.databases).await?;
        }
        return Ok(false);
    };
    tracing::info!("checking all orders: {reason}");
    for (name, position) in [
        (cursor::CLOSED_DAYS, Uuid::nil()),
        (cursor::LATEST_DAYS, Uuid::nil()),
        (cursor::BACKGROUND, Uuid::max()),
    ] {
        let mut cursor = cursors.get(name);
        cursor.restart(position);
        cursor.save(pool).await?;
    }
    // The shards of `inventory` are not among the databases until its transfer has finished.
    if !matches!(round.sources.locate_stock().await?, StockPlace::Transferring(_)) {
        let tiers = Vec::from_iter(current.databases.keys().cloned());
        finding::resolve_outboxes_of_removed_shards(pool, &tiers).await?;
    }
    // The reasons are removed last, so that an interrupted attempt is repeated.
    if has_gap {
        changes.restart(round.settled);
        changes.save(pool).await?;
    }
    database::replace(pool, &current.databases).await?;
    Ok(true)
}

fn reason(known: &Databases, current: &Identified, has_gap: bool) -> Option<String> {
    if known.is_empty() {
        return Some("the databases are new, an order is lost, or a recheck was requested".to_owned());
    }
    let differs = |tier: &&String| {
        let [before, now] = [known, &current.databases].map(|all| all.get(*tier).map(|it| &it.identity));
        before != now
    };
    if let Some(tier) = known.keys().chain(current.databases.keys()).find(differs) {
        return Some(match known.contains_key(tier) {
            true => format!("{tier} was moved or restored"),
            false => format!("{tier} is new"),
        });
    }
    if let Some(tier) = &current.lost_commits {
        return Some(format!("{tier} has lost commits"));
    }
    has_gap.then(|| format!("the outboxes were not read for {} minutes", RETAINED_SECONDS / 60))
}
