//! Decides how long the worker may rest after a round that has left nothing to do. A rest ends when the next order of a
//! customer settles, so it does not delay the check or the repair of that order.

use super::scan::settled_before;
use crate::check::Limits;
use crate::read::Sources;
use crate::store::finding;
use shop_kit_postgres::{StoreError, Time};
use std::time::Duration;

/// Shorter than [`Limits::order_seconds`], so an order that is placed during a rest does not settle before its end.
pub const LONGEST_REST: Duration = Duration::from_secs(120);
/// An order can become late shortly after it has settled, because its ID is older than its row and clocks differ.
const MARGIN_SECONDS: i64 = 15;

/// The rest is counted from `now_seconds`, the beginning of the round. It is zero while any finding is open.
pub async fn rest(sources: &Sources, limits: &Limits, now_seconds: i64) -> Result<Duration, StoreError> {
    if finding::any_open(&sources.payments).await? {
        return Ok(Duration::ZERO);
    }
    let after = settled_before(now_seconds - MARGIN_SECONDS, limits);
    let Some(first) = sources.first_order(after, settled_before(now_seconds, limits)).await? else {
        return Ok(LONGEST_REST);
    };
    // One second more, because the time of the ID is rounded down.
    let settles_at = Time::of_id(first).unwrap_or_default().0.as_second() + limits.order_seconds + 1;
    let seconds = u64::try_from(settles_at - now_seconds).unwrap_or_default();
    Ok(Duration::from_secs(seconds).min(LONGEST_REST))
}
