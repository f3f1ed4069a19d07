//! A new shop creates no database while its backup path may hold the restore points of an earlier shop. Each member checks
//! that before it starts on an empty volume, and exits with its finding, which this module reads from the pods.
//! See docs/decisions/backups.md.

use super::{POINT_NAME, has_primary, settings, shards};
use crate::component::postgres::Shard;
use crate::observed::Observed;
use crate::pod;
use crate::shop::ValidatedShop;
use jiff::civil::DateTime;
use serde_json::json;
use shop_api::backup::Repository;

const MARK: &str = "not created: ";
const PATH_TAKEN: &str = "PathTaken";
/// Leaves room for the name of a restore point within the 200 characters of `spec.backup.path`.
const MAX_PREFIX: usize = 180;

/// The reason and the message with which the first member of a shard has last refused to create its database.
fn refusal<'a>(shard: &Shard<'_>, seen: &'a Observed) -> Option<(&'a str, &'a str)> {
    let first = *pod::of_stateful_set(seen, &shard.scope()).first()?;
    if has_primary(shard, seen) || pod::is_ready(first) {
        return None;
    }
    let mut containers = first.status.as_ref()?.container_statuses.iter().flatten();
    let end = containers.find_map(|container| {
        let mut states = [&container.state, &container.last_state].into_iter().flatten();
        states.find_map(|state| state.terminated.as_ref())
    })?;
    let (_, line) = end.message.as_ref()?.rsplit_once(MARK)?;
    line.lines().next()?.split_once(": ")
}

/// Whether a database is not created because the backup path has restore points, or cannot be checked.
pub fn is_refused(shop: &ValidatedShop, seen: &Observed) -> bool {
    shop.spec.backup.is_some() && shards(shop).iter().any(|shard| refusal(shard, seen).is_some())
}

/// The newest restore point that a shard has found in this repository.
fn point_found<'a>(shard: &Shard<'_>, repository: &Repository, seen: &'a Observed) -> Option<&'a str> {
    let (_, message) = refusal(shard, seen).filter(|(reason, _)| *reason == PATH_TAKEN)?;
    let place = format!(" at {}", settings::place(shard.shop, repository));
    let (_, point) = message.strip_suffix(&place)?.rsplit_once(' ')?;
    DateTime::strptime(POINT_NAME, point).is_ok().then_some(point)
}

/// Whether every database is known to be empty, because it has found restore points in this repository.
pub(super) fn is_withheld(shop: &ValidatedShop, repository: &Repository, seen: &Observed) -> bool {
    !shop.has_sold
        && shards(shop)
            .iter()
            .all(|shard| point_found(shard, repository, seen).is_some())
}

/// The reason and the message of `Recoverable` while a database is not created.
pub(super) fn verdict<'a>(
    shop: &ValidatedShop,
    repository: &Repository,
    seen: &'a Observed,
) -> Option<(&'a str, String)> {
    // A container keeps its last refusal for as long as it runs.
    if shop.spec.restore_from.is_some() || shop.has_sold {
        return None;
    }
    let shards = shards(shop);
    if let Some(point) = shards.iter().filter_map(|it| point_found(it, repository, seen)).max() {
        let way_out = if is_withheld(shop, repository, seen) {
            format!(
                "To restore the newest one, run: {}",
                restore_command(shop, repository, point)
            )
        } else {
            "This shop can be restored from them once all of its databases have reported this. If one of them has data, \
             restore into a new shop"
                .into()
        };
        let place = settings::place(shop, repository);
        let message = format!(
            "no empty database is created, because {place} has the restore points of an earlier shop. To start empty, \
             choose another spec.backup.path. {way_out}"
        );
        return Some((PATH_TAKEN, message));
    }
    let mut refusals = shards.iter().filter_map(|it| refusal(it, seen));
    let (reason, why) = refusals.find(|(reason, _)| *reason != PATH_TAKEN)?;
    let message = format!(
        "no empty database is created until the backup path can be checked for the restore points of an earlier shop: \
         {why}. To start without backups, remove spec.backup"
    );
    Some((reason, message))
}

/// The restored shop needs a backup path of its own, because only one shop may write to a path.
fn restore_command(shop: &ValidatedShop, repository: &Repository, point: &str) -> String {
    let path = settings::path(shop, repository);
    let mut source = json!(repository);
    (source["path"], source["point"]) = (json!(path), json!(point));
    let prefix = format!("{path:.MAX_PREFIX$}");
    let new_path = format!("{}-{point}", prefix.trim_end_matches('/'));
    let mut patch = json!({"spec": {"restoreFrom": source, "backup": {"path": new_path}}});
    if shop.region.is_some() {
        patch["spec"]["multiRegion"] = json!(null);
    }
    // A quotation mark would end the shell's argument.
    let patch = patch.to_string().replace('\'', r"\u0027");
    format!(
        "kubectl patch shop {} -n {} --type merge -p '{patch}'",
        shop.name, shop.namespace
    )
}

#[cfg(test)]
mod tests;
