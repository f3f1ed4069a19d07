//! Replaces the data of a standby that cannot catch up, because the primary no longer has the WAL it needs next.
//! Patroni would let it try for ever. Nothing is touched before the primary itself has said so, and as long as the
//! standby moves.

use super::connect::named;
use super::{Login, PostgresError, connect, patroni};
use shop_plan::component::postgres::Patroni;
use sqlx::Connection;
use std::time::Duration;
use tokio::time::sleep;

/// A standby may still be reading what it received before, and a long query holds that up for 30 s.
const STUCK_AFTER: Duration = Duration::from_secs(60);

/// Lets Patroni clone it from the primary; an error when it can still catch up by itself.
pub(super) async fn replace(primary: &Login, standby: &Patroni, password: &str) -> Result<(), PostgresError> {
    let can_catch_up = || PostgresError::CanCatchUp {
        standby: standby.pod.clone(),
    };
    let tls = primary.tls.as_ref();
    let position = patroni::read_position(standby, tls).await?;
    if position >= oldest_wal(primary).await? {
        return Err(can_catch_up());
    }
    sleep(STUCK_AFTER).await;
    if patroni::read_position(standby, tls).await? != position {
        return Err(can_catch_up());
    }
    patroni::reinitialize(standby, tls, password).await
}

/// Where the WAL begins that a server still has, in bytes. The names of its files say so: 8 digits for the timeline, 8
/// for a piece of 4 GiB, and 8 for a segment of that.
pub async fn oldest_wal(login: &Login) -> Result<u64, PostgresError> {
    let mut server = connect(login).await?;
    let begin: i64 = sqlx::query_scalar(
        "select min(('x' || substr(name, 9, 8))::bit(32)::bigint * 4294967296
            + ('x' || substr(name, 17, 8))::bit(32)::bigint * segment.setting::bigint)
         from pg_ls_waldir(), (select setting from pg_settings where name = 'wal_segment_size') as segment
         where name ~ '^[0-9A-F]{24}$'",
    )
    .fetch_one(&mut server)
    .await
    .map_err(|error| named(login, "reading its oldest WAL position", error))?;
    let _ = server.close().await;
    Ok(u64::try_from(begin).unwrap_or_default())
}
