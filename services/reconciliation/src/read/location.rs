//! Which databases have the payments. See docs/decisions/payments-in-shards.md.

use super::Sources;
use shop_kit_postgres::{Shard, StoreError};
use sqlx::Row;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

/// An SQL expression for the database `payments`: null before the transfer, and then whether it has finished.
pub(super) const IS_TRANSFERRED: &str = "(select finished_at is not null from payment_transfer)";

/// What is known of the transfer of payments into the shards, which never goes back. Cloning shares it.
#[derive(Clone, Default)]
pub struct PaymentLocation(Arc<Known>);

#[derive(Default)]
struct Known {
    has_begun: AtomicBool,
    has_finished: AtomicBool,
    has_noted_restore: AtomicBool,
}

impl PaymentLocation {
    /// Takes the value of [`IS_TRANSFERRED`].
    pub(super) fn learn(&self, is_transferred: Option<bool>) {
        self.0.has_begun.fetch_or(is_transferred.is_some(), Relaxed);
        self.0.has_finished.fetch_or(is_transferred == Some(true), Relaxed);
    }

    /// Whether the database `payments` may have a payment that no shard has.
    pub fn includes_central(&self) -> bool {
        !self.0.has_finished.load(Relaxed)
    }

    /// Whether the shards have payments. Their copy of a payment is the current one.
    pub fn includes_shards(&self) -> bool {
        self.0.has_begun.load(Relaxed)
    }

    /// Whether a shard may list payments that an in-place restore has carried over. A restore restarts this process.
    pub fn may_have_restored_orders(&self) -> bool {
        self.includes_shards() && !self.0.has_noted_restore.load(Relaxed)
    }

    pub fn set_restored_orders_noted(&self) {
        self.0.has_noted_restore.store(true, Relaxed);
    }
}

impl Sources {
    /// Must precede a scan, which would otherwise not look for payments in the shards.
    pub async fn locate_payments(&self) -> Result<(), StoreError> {
        if self.payment_location.includes_central() {
            let select = sqlx::query(sqlx::AssertSqlSafe(format!("select {IS_TRANSFERRED}")));
            let is_transferred = self.payments.fetch_one(select, |row| row.try_get(0)).await?;
            self.payment_location.learn(is_transferred);
        }
        Ok(())
    }

    /// The shards if they have payments, and otherwise none.
    pub fn shards_with_payments(&self) -> Vec<Shard> {
        match self.payment_location.includes_shards() {
            true => self.shards.all(),
            false => Vec::new(),
        }
    }
}
