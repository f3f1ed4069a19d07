//! The state of the transfer into the database `inventory`, which the catalogue keeps in one row.

use crate::databases::Location;
use shop_contract::database::RELAY_LOCK;
use shop_kit_postgres::{Pool, StoreError, Time};
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};
use uuid::Uuid;

/// What a pass reads. The order is stored as `step`, so it must not change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Table {
    /// These come first, because they expire only in the shards.
    OpenReservations,
    Products,
    Balances,
    Answers,
    Reservations,
    Changes,
    Movements,
}

const STEPS: [Table; 7] = [
    Table::OpenReservations,
    Table::Products,
    Table::Balances,
    Table::Answers,
    Table::Reservations,
    Table::Changes,
    Table::Movements,
];

/// The row of `stock_transfer`, whose migration describes the columns.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    pub last_order: Uuid,
    pub total: i64,
    pub pass: i32,
    pub step: i32,
    pub position: Uuid,
    pub checked: i64,
    pub copied: i64,
    pub is_finished: bool,
    pub is_emptied: bool,
}

impl Progress {
    pub fn location(&self) -> Location {
        let last_order = self.last_order;
        match (self.is_finished, self.is_emptied) {
            (false, _) => Location::InTransit { last_order },
            (true, false) => Location::Transferred { last_order },
            (true, true) => Location::Shards,
        }
    }

    pub fn table(&self) -> Table {
        STEPS[(self.step.unsigned_abs() as usize).min(STEPS.len() - 1)]
    }

    /// The progress after a batch. The table continues at the key `next`, or has ended if there is none.
    pub fn after_batch(self, next: Option<Uuid>, checked: i64, copied: i64) -> Self {
        let counted = Self {
            position: next.unwrap_or_default(),
            checked: self.checked + checked,
            copied: self.copied + copied,
            ..self
        };
        match next {
            Some(_) => counted,
            None if self.table() != Table::Movements => Self {
                step: self.step + 1,
                ..counted
            },
            None if self.pass > 1 && counted.copied == 0 => Self {
                is_finished: true,
                ..counted
            },
            None => Self {
                total: counted.checked,
                pass: self.pass + 1,
                step: 0,
                checked: 0,
                copied: 0,
                ..counted
            },
        }
    }
}

pub async fn read(catalog: &Pool) -> Result<Option<Progress>, StoreError> {
    let select = sqlx::query(
        "select last_order, total, pass, step, position, checked, copied, finished_at is not null as is_finished, \
         emptied_at is not null as is_emptied from stock_transfer",
    );
    let read = |row: &PgRow| {
        Ok(Progress {
            last_order: row.try_get("last_order")?,
            total: row.try_get("total")?,
            pass: row.try_get("pass")?,
            step: row.try_get("step")?,
            position: row.try_get("position")?,
            checked: row.try_get("checked")?,
            copied: row.try_get("copied")?,
            is_finished: row.try_get("is_finished")?,
            is_emptied: row.try_get("is_emptied")?,
        })
    };
    catalog.fetch_optional(select, read).await
}

/// The keys of a table from `first` on, in their order. The ID of a movement is the low half of its key.
pub async fn keys(catalog: &Pool, table: Table, first: Uuid, limit: i64) -> Result<Vec<Uuid>, StoreError> {
    let (key, rows) = match table {
        // `offset 0` keeps the planner from walking the primary key, at whose end these few rows are.
        Table::OpenReservations => (
            "order_id",
            "(select order_id from inventory_reservations where state = 'reserved' offset 0) as open where",
        ),
        Table::Products => ("product_id", "stock_slots where slot = 0 and"),
        Table::Balances => ("product_id", "stock_balances where"),
        Table::Answers => ("token", "inventory_idempotency where"),
        Table::Reservations => ("order_id", "inventory_reservations where"),
        Table::Changes => ("id", "stock_changes where"),
        Table::Movements => {
            let select = sqlx::query("select id from stock_movements where id >= $1 order by id limit $2");
            let read = |row: &PgRow| Ok(Uuid::from_u64_pair(0, row.try_get::<i64, _>(0)?.cast_unsigned()));
            return catalog
                .fetch_all(select.bind(movement_id(first)).bind(limit), read)
                .await;
        }
    };
    let select = sqlx::query(AssertSqlSafe(format!(
        "select {key} from {rows} {key} >= $1 order by {key} limit $2"
    )));
    catalog
        .fetch_all(select.bind(first).bind(limit), |row| row.try_get(0))
        .await
}

pub fn movement_id(key: Uuid) -> i64 {
    key.as_u64_pair().1.cast_signed()
}

/// The first month for which the catalogue's ledger has a partition, or the previous month if that is earlier.
pub async fn first_month(catalog: &Pool) -> Result<Time, StoreError> {
    let select = sqlx::query(
        "select least(min(to_date(right(relname, 7), 'YYYY_MM'))::timestamp at time zone 'utc', now() - interval '1 month') \
         from pg_inherits join pg_class on oid = inhrelid \
         where inhparent = 'stock_movements_of_orders'::regclass and relname ~ '_[0-9]{4}_[0-9]{2}$'",
    );
    catalog.fetch_one(select, |row| row.try_get(0)).await
}

/// Makes the stock in the catalogue read-only for good. Returns false if that has to wait for a backup or a restore.
pub async fn begin(catalog: &Pool) -> Result<bool, StoreError> {
    let mut transaction = catalog.begin().await?;
    let select = sqlx::query("select begin_stock_transfer($1)").bind(RELAY_LOCK);
    let has_begun = transaction.fetch_one(select, |row| row.try_get(0)).await?;
    transaction.commit().await.map(|()| has_begun)
}

/// Returns false if another worker was first, or while a restore point is being created. That point could otherwise contain
/// this progress without the copies that it stands for.
pub async fn advance(catalog: &Pool, from: &Progress, to: &Progress) -> Result<bool, StoreError> {
    let update = sqlx::query(
        "update stock_transfer set total = $1, pass = $2, step = $3, position = $4, checked = $5, copied = $6, \
         finished_at = case when $7 then now() end \
         where (pass, step, position) = ($8, $9, $10) and finished_at is null and pg_try_advisory_xact_lock_shared($11)",
    );
    let update = update.bind(to.total).bind(to.pass).bind(to.step).bind(to.position);
    let update = update.bind(to.checked).bind(to.copied).bind(to.is_finished);
    let update = update.bind(from.pass).bind(from.step).bind(from.position);
    Ok(catalog.execute(update.bind(RELAY_LOCK)).await? == 1)
}

/// Empties the old tables seven days after the transfer has finished, unless the catalogue is being moved.
pub async fn empty_when_due(catalog: &Pool) -> Result<(), StoreError> {
    catalog
        .execute(sqlx::query("select empty_transferred_stock()"))
        .await
        .map(drop)
}
