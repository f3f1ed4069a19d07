//! Rules of `spec.postgres.inventory`.

use super::rule;
use kube::core::Rule;

pub const STOCK_DATABASE_STAYS: &str =
    "cannot be removed after the database has been created, because the stock cannot be transferred back to catalog";
pub const STOCK_DATABASE_IS_MANAGED: &str =
    "cannot be combined with spec.postgres.external, where the stock stays in the database catalog";

/// A rule of the root, because it reads the status. An edit that the operator has refused can still be reverted.
pub fn the_stock_database_stays() -> Rule {
    let is_set = |object| format!("has({object}.spec.postgres) && has({object}.spec.postgres.inventory)");
    let exists = format!(
        "{} && has(oldSelf.status) && has(oldSelf.status.stockTransfer)",
        is_set("oldSelf")
    );
    rule(format!("{} || !({exists})", is_set("self")), STOCK_DATABASE_STAYS).field_path(".spec.postgres.inventory")
}

pub fn the_stock_database_is_managed() -> Rule {
    rule("!has(self.inventory) || !has(self.external)", STOCK_DATABASE_IS_MANAGED).field_path(".inventory")
}
