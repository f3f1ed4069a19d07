//! Rules of `spec.postgres.inventory`, `spec.postgres.content` and `spec.postgres.analytics`.

use super::rule;
use kube::core::Rule;

pub const DATABASE_STAYS: &str =
    "cannot be removed after the database has been created, because its data cannot be transferred back to catalog";
pub const DATABASE_IS_MANAGED: &str =
    "cannot be combined with spec.postgres.external, where its data stays in the database catalog";

/// A rule of the root, because it reads the field `transfer` of the status. An edit that the operator has refused can
/// still be reverted.
pub fn the_database_stays(database: &str, transfer: &str) -> Rule {
    let is_set = |object| format!("has({object}.spec.postgres) && has({object}.spec.postgres.{database})");
    let exists = format!(
        "{} && has(oldSelf.status) && has(oldSelf.status.{transfer})",
        is_set("oldSelf")
    );
    rule(format!("{} || !({exists})", is_set("self")), DATABASE_STAYS).field_path(format!(".spec.postgres.{database}"))
}

pub fn the_database_is_managed(database: &str) -> Rule {
    let condition = format!("!has(self.{database}) || !has(self.external)");
    rule(condition, DATABASE_IS_MANAGED).field_path(format!(".{database}"))
}
