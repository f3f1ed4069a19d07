//! The replication barrier, at which a service waits until the standby region has a commit.
//! See docs/decisions/replication-barrier.md.

use serde::{Deserialize, Serialize};

/// Creates the barrier in a database. It has no table, so it neither obstructs a later move nor is part of a restore.
/// Only a superuser may read the positions of WAL senders. A standby that is ahead on an older timeline reports a position
/// that this server has never sent, and the WAL sender of a clone replays nothing.
pub const INSTALL: &str = "create schema if not exists shop_region;
grant usage on schema shop_region to public;
create or replace function shop_region.barrier(out flushed int8, out confirmed int8)
language sql security definer set search_path = pg_catalog, pg_temp as $$
    select (pg_current_wal_flush_lsn() - '0/0')::int8,
        case when setting.standby is not null then (
            select coalesce(max(least(flush_lsn, sent_lsn) - '0/0'), 0)::int8 from pg_stat_replication
            where application_name = setting.standby and flush_lsn is not null and replay_lsn is not null
        ) end
    from (select obj_description('shop_region'::regnamespace, 'pg_namespace')::jsonb ->> 'standby' as standby) as setting
$$";

/// Returns the primary's WAL position, and the position that the standby has confirmed. The second is null while the
/// barrier is lifted. The statement fails on a server in recovery.
pub const READ: &str = "select flushed, confirmed from shop_region.barrier()";

/// The SQLSTATE of [`READ`] in a database whose barrier has never been set.
pub const NOT_INSTALLED: &str = "3F000";

/// The comment on the schema `shop_region`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Setting {
    /// The UID of the ShopDeployment that has written the setting.
    pub writer: String,
    pub epoch: u32,
    /// The version of the database's entry at the witness.
    pub version: u64,
    /// The `application_name` of the standby for which commits wait. `None` lifts the barrier.
    pub standby: Option<String>,
}

impl Setting {
    /// Whether this setting may overwrite another, so that a delayed write changes nothing. The setting of another writer
    /// has arrived by replication or from a backup.
    pub fn supersedes(&self, other: &Self) -> bool {
        self.writer != other.writer || (self.epoch, self.version) > (other.epoch, other.version)
    }
}
