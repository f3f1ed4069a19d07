//! Reads the due rows of an outbox, within the IDs that its [`LowerBound`] chooses.

use crate::Tables;
use crate::backlog::{Claimed, claimed};
use crate::lower_bound::{LowerBound, STEP_TIME};
use crate::turns::OVERDUE;
use shop_contract::database::RELAY_LOCK;
use shop_kit_postgres::{Pool, StoreError, Transaction};
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};
use std::time::{Duration, Instant};
use uuid::Uuid;

/// A row that was read without a lock.
pub(crate) struct Due {
    pub row: Claimed,
    pub is_overdue: bool,
}

/// Whether an event has been due for at least `time`. The partial index holds only unpublished events.
pub(crate) async fn any_due_for(
    pool: &Pool,
    tables: &Tables,
    bound: &mut LowerBound,
    time: Duration,
) -> Result<bool, StoreError> {
    let reader = Reader {
        on: On::Pool(pool),
        outbox: tables.outbox,
        columns: "id",
        due_for: time,
        except: &[],
        yields_to_restore_point: false,
        read: |_| Ok(()),
    };
    Ok(!reader.poll(bound, 1).await?.is_empty())
}

/// Reads the oldest due rows without locking them. Returns none while a restore point is made, so every row that it does
/// return was committed before that point, or is published after all databases have it.
pub(crate) async fn read_due(
    pool: &Pool,
    tables: &Tables,
    bound: &mut LowerBound,
    except: &[Uuid],
    limit: usize,
) -> Result<Vec<Due>, StoreError> {
    let overdue = OVERDUE.as_millis();
    let columns = format!("id, kind, payload, retry_at <= now() - interval '{overdue} milliseconds' as is_overdue");
    let reader = Reader {
        on: On::Pool(pool),
        outbox: tables.outbox,
        columns: &columns,
        due_for: Duration::ZERO,
        except,
        yields_to_restore_point: true,
        read: |row| {
            Ok(Due {
                row: claimed(row)?,
                is_overdue: row.try_get("is_overdue")?,
            })
        },
    };
    reader.poll(bound, limit).await
}

/// Locks the oldest due rows; another relay skips them. None while a restore point is made.
pub(crate) async fn claim(
    transaction: &mut Transaction,
    tables: &Tables,
    bound: &mut LowerBound,
    limit: usize,
) -> Result<Vec<Claimed>, StoreError> {
    let reader = Reader {
        on: On::Locking(transaction),
        outbox: tables.outbox,
        columns: "id, kind, payload",
        due_for: Duration::ZERO,
        except: &[],
        yields_to_restore_point: true,
        read: claimed,
    };
    reader.poll(bound, limit).await
}

enum On<'a> {
    Pool(&'a Pool),
    Locking(&'a mut Transaction),
}

struct Reader<'a, T> {
    on: On<'a>,
    outbox: &'static str,
    columns: &'a str,
    due_for: Duration,
    except: &'a [Uuid],
    yields_to_restore_point: bool,
    read: fn(&PgRow) -> sqlx::Result<T>,
}

struct Found<T> {
    first: Option<Uuid>,
    rows: Vec<T>,
}

impl<T: Send> Reader<'_, T> {
    /// A read that a restore point has prevented says nothing about the outbox, and therefore leaves the bound alone.
    async fn poll(mut self, bound: &mut LowerBound, limit: usize) -> Result<Vec<T>, StoreError> {
        let (mut rows, begun) = (Vec::new(), Instant::now());
        while let Some(ids) = bound.step().filter(|_| rows.is_empty() && begun.elapsed() < STEP_TIME) {
            let step_begun = Instant::now();
            let Some(found) = self.select(ids.start, Some(ids.end), limit).await.transpose() else {
                return Ok(rows);
            };
            bound.end_step(found.as_ref().map(|found| found.first), step_begun, Instant::now());
            rows = found?.rows;
        }
        if rows.len() < limit {
            let poll = bound.begin(Instant::now());
            // The limit is part of the statement's text, so it stays the same and the surplus is left for the next poll.
            if let Some(found) = self.select(poll.from, None, limit).await.transpose() {
                bound.end(&poll, found.as_ref().map(|found| found.first), Instant::now());
                rows.extend(found?.rows);
                rows.truncate(limit);
            }
        }
        Ok(rows)
    }

    /// Returns `None` while a restore point is made.
    async fn select(&mut self, from: Uuid, until: Option<Uuid>, limit: usize) -> Result<Option<Found<T>>, StoreError> {
        let (outbox, columns, due_for) = (self.outbox, self.columns, self.due_for.as_millis());
        let is_open = match self.yields_to_restore_point {
            true => format!("pg_try_advisory_xact_lock_shared({RELAY_LOCK})"),
            false => "true".to_owned(),
        };
        let below = if until.is_some() { "and id < $3" } else { "" };
        let locking = match self.on {
            On::Pool(_) => "",
            On::Locking(_) => "for update skip locked",
        };
        let statement = format!(
            "select is_open, due.* from (select {is_open} as is_open) as gate left join lateral ( \
                 select {columns} from {outbox} where is_open and published_at is null and id >= $1 {below} \
                 and retry_at <= now() - interval '{due_for} milliseconds' and id <> all($2) \
                 order by id limit {limit} {locking}) as due on true \
             order by id"
        );
        let mut query = sqlx::query(AssertSqlSafe(statement)).bind(from).bind(self.except);
        if let Some(until) = until {
            query = query.bind(until);
        }
        let read_columns = self.read;
        let read = move |row: &PgRow| -> sqlx::Result<(bool, Option<Uuid>, Option<T>)> {
            let id: Option<Uuid> = row.try_get("id")?;
            Ok((row.try_get("is_open")?, id, id.map(|_| read_columns(row)).transpose()?))
        };
        let rows = match &mut self.on {
            On::Pool(pool) => pool.fetch_all(query, read).await?,
            On::Locking(transaction) => transaction.fetch_all(query, read).await?,
        };
        let Some(&(true, first, _)) = rows.first() else {
            return Ok(None);
        };
        let rows = rows.into_iter().filter_map(|(_, _, row)| row).collect();
        Ok(Some(Found { first, rows }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shop_kit_testshards::OneDatabase;

    const TABLES: Tables = Tables {
        outbox: "test_outbox",
        inbox: "test_inbox",
    };

    fn migrator() -> sqlx::migrate::Migrator {
        shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/tests/migrations")
    }

    #[tokio::test]
    #[ignore = "needs datastore servers; ./shop test runs it"]
    async fn the_bound_stays_at_a_backlog_while_a_restore_point_is_made() {
        let database = OneDatabase::start(&[(migrator, "test_migrations")]).await.unwrap();
        let (pool, old) = (database.pool("postgres/test"), Uuid::from_u128(7));
        let insert = sqlx::query("insert into test_outbox (id, kind, payload) values ($1, '', '')");
        pool.execute(insert.bind(old)).await.unwrap();
        let (mut bound, begun) = (LowerBound::new(), Instant::now());
        assert!(any_due_for(&pool, &TABLES, &mut bound, Duration::ZERO).await.unwrap());

        let mut point = pool.begin().await.unwrap();
        let hold = sqlx::query("select pg_advisory_xact_lock($1)").bind(RELAY_LOCK);
        point.execute(hold).await.unwrap();
        assert!(read_due(&pool, &TABLES, &mut bound, &[], 2).await.unwrap().is_empty());
        assert_eq!(bound.begin(begun).from, old);
        let mut transaction = pool.begin().await.unwrap();
        assert!(
            claim(&mut transaction, &TABLES, &mut bound, 2)
                .await
                .unwrap()
                .is_empty()
        );
        assert_eq!(bound.begin(begun).from, old);
        point.commit().await.unwrap();
        assert_eq!(claim(&mut transaction, &TABLES, &mut bound, 2).await.unwrap().len(), 1);
    }
}
