//! The state of the transfer into the shards, which the database `payments` keeps in one row.

use crate::databases::Location;
use shop_contract::database::RELAY_LOCK;
use shop_kit_postgres::{Pool, StoreError};
use sqlx::Row;
use sqlx::postgres::PgRow;
use uuid::Uuid;

/// The message with which the database `payments` refuses a write after the transfer has begun.
pub const REFUSAL: &str = "payments are now stored in the shards of orders";

/// The row of `payment_transfer`, whose migration describes the columns.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    pub last_order: Uuid,
    pub total: i64,
    pub pass: i32,
    pub position: Uuid,
    pub checked: i64,
    pub copied: i64,
    pub is_finished: bool,
    pub is_emptied: bool,
}

impl Progress {
    pub fn location(&self) -> Location {
        match self.is_finished {
            true => Location::Shards,
            false => Location::InTransit {
                last_order: self.last_order,
            },
        }
    }

    /// The progress after a batch that ended at the order `last`, or at the end of the table without one.
    pub fn after_batch(self, last: Option<Uuid>, checked: i64, copied: i64) -> Self {
        let (checked, copied) = (self.checked + checked, self.copied + copied);
        match last {
            Some(position) => Self {
                position,
                checked,
                copied,
                ..self
            },
            None if self.pass > 1 && copied == 0 => Self {
                checked,
                is_finished: true,
                ..self
            },
            None => Self {
                total: checked,
                pass: self.pass + 1,
                position: Uuid::nil(),
                checked: 0,
                copied: 0,
                ..self
            },
        }
    }
}

pub async fn read(central: &Pool) -> Result<Option<Progress>, StoreError> {
    let select = sqlx::query(
        "select last_order, total, pass, position, checked, copied, finished_at is not null as is_finished, \
         emptied_at is not null as is_emptied from payment_transfer",
    );
    let read = |row: &PgRow| {
        Ok(Progress {
            last_order: row.try_get("last_order")?,
            total: row.try_get("total")?,
            pass: row.try_get("pass")?,
            position: row.try_get("position")?,
            checked: row.try_get("checked")?,
            copied: row.try_get("copied")?,
            is_finished: row.try_get("is_finished")?,
            is_emptied: row.try_get("is_emptied")?,
        })
    };
    central.fetch_optional(select, read).await
}

/// Makes the payments in this database read-only for good. Returns false if that has to wait for a backup or a restore.
pub async fn begin(central: &Pool) -> Result<bool, StoreError> {
    let mut transaction = central.begin().await?;
    let select = sqlx::query("select begin_payment_transfer($1)").bind(RELAY_LOCK);
    let has_begun = transaction.fetch_one(select, |row| row.try_get(0)).await?;
    transaction.commit().await.map(|()| has_begun)
}

/// Does nothing if another worker was first. It also does nothing while a restore point is being created, because that
/// point could otherwise contain this progress without the copies that it stands for.
pub async fn advance(central: &Pool, from: &Progress, to: &Progress) -> Result<(), StoreError> {
    let update = sqlx::query(
        "update payment_transfer set total = $1, pass = $2, position = $3, checked = $4, copied = $5, \
         finished_at = case when $6 then now() end \
         where pass = $7 and position = $8 and finished_at is null and pg_try_advisory_xact_lock_shared($9)",
    );
    let update = update.bind(to.total).bind(to.pass).bind(to.position);
    let update = update.bind(to.checked).bind(to.copied).bind(to.is_finished);
    let update = update.bind(from.pass).bind(from.position).bind(RELAY_LOCK);
    central.execute(update).await.map(drop)
}

/// Empties the old tables a day after the transfer has finished, unless the database is being moved.
pub async fn empty_when_due(central: &Pool) -> Result<(), StoreError> {
    let mut transaction = central.begin().await?;
    let update = "update payment_transfer set emptied_at = now() \
         where emptied_at is null and finished_at < now() - interval '1 day' and to_regnamespace('shop_move') is null";
    if transaction.execute(update).await? == 1 {
        let truncate = "set local lock_timeout = '500ms'; \
             truncate payments, payment_refunds, payment_addresses, payment_webhooks, payment_idempotency, \
             payment_ended_sessions, provider_ledger, provider_webhooks";
        transaction.execute(truncate).await?;
    }
    transaction.commit().await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_later_pass_that_copies_nothing_finishes_the_transfer() {
        let start = Progress {
            last_order: Uuid::max(),
            total: 0,
            pass: 1,
            position: Uuid::nil(),
            checked: 0,
            copied: 0,
            is_finished: false,
            is_emptied: false,
        };
        let pass = |progress: Progress, copied| {
            let middle = progress.after_batch(Some(Uuid::from_u128(5)), 5, copied);
            assert_eq!((middle.position, middle.is_finished), (Uuid::from_u128(5), false));
            middle.after_batch(None, 2, 0)
        };
        let second = pass(start, 0);
        assert_eq!((second.pass, second.total, second.is_finished), (2, 7, false));
        let third = pass(second, 1);
        assert_eq!((third.pass, third.position, third.is_finished), (3, Uuid::nil(), false));
        assert!(pass(third, 0).is_finished);
    }
}
