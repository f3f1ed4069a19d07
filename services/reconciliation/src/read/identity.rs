//! Whether the databases are still those in which the closed days were read.

use super::snapshot::{fetch_all, standby_answered};
use super::{Sources, StockPlace};
use crate::store::database::{Database, Databases};
use futures::future::try_join_all;
use shop_contract::database::INVENTORY;
use shop_kit_postgres::{Pool, Shard, StoreError};
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};
use std::ops::Range;
use uuid::Uuid;

pub struct Identified {
    pub databases: Databases,
    /// The tier of a database that has lost its last known event.
    pub lost_commits: Option<String>,
}

impl Sources {
    /// `retained` are the IDs of events that no outbox has removed yet.
    pub async fn identify(&self, known: &Databases, retained: Range<Uuid>) -> Result<Identified, StoreError> {
        let shards = self.shards.all().into_iter();
        let mut all = Vec::from_iter(shards.map(|shard| (shard.pool, "orders", "outbox")));
        all.push((self.catalog.clone(), "inventory_reservations", "inventory_outbox"));
        all.push((self.payments.clone(), "payments", "payment_outbox"));
        let mut all = Vec::from_iter(all.into_iter().map(|it| (it.0.tier().to_string(), it)));
        // These appear when the transfer ends, so all days are then read again without the catalogue's rows.
        if let StockPlace::Shards(shards) = self.locate_stock().await? {
            for Shard { index, pool } in shards.all() {
                let tier = format!("postgres/{INVENTORY}/{index}");
                all.push((tier, (pool, "inventory_reservations", "inventory_outbox")));
            }
        }
        let mut reads = Vec::new();
        for (tier, (pool, table, outbox)) in all {
            let expected = known.get(&tier).and_then(|it| it.last_event);
            let expected = expected.filter(|id| *id > retained.start);
            reads.push(read(tier, pool, table, outbox, expected, retained.clone()));
        }
        let (mut databases, mut lost_commits) = (Databases::new(), None);
        for (tier, database, has_lost_event) in try_join_all(reads).await? {
            if has_lost_event {
                lost_commits = Some(tier.clone());
            }
            databases.insert(tier, database);
        }
        Ok(Identified {
            databases,
            lost_commits,
        })
    }
}

/// A move changes the host, and an in-place restore changes the OID of the table. A restore of single orders changes the
/// table's comment, in `operator/sentinel/src/backup/sql/rows.sql`.
async fn read(
    tier: String,
    pool: Pool,
    table: &'static str,
    outbox: &'static str,
    expected: Option<Uuid>,
    retained: Range<Uuid>,
) -> Result<(String, Database, bool), StoreError> {
    let select = format!(
        "select pg_is_in_recovery() as is_standby, \
           concat_ws(' ', $1::text, '{table}'::regclass::oid, obj_description('{table}'::regclass, 'pg_class')) as identity, \
           (select id from {outbox} where id > $2 and id < $3 order by id desc limit 1) as last_event, \
           $4::uuid is not null and not exists (select from {outbox} where id = $4) as has_lost_event"
    );
    let host = pool.connect_options().get_host().to_owned();
    let select = sqlx::query(AssertSqlSafe(select)).bind(host);
    let select = select.bind(retained.start).bind(retained.end).bind(expected);
    let read = |row: &PgRow| {
        let database = Database {
            identity: row.try_get("identity")?,
            last_event: row.try_get("last_event")?,
        };
        Ok((tier.clone(), database, row.try_get("has_lost_event")?))
    };
    let mut rows = fetch_all(&pool, select, read).await?;
    rows.pop().ok_or_else(|| standby_answered(&pool))
}
