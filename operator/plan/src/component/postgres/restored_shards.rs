//! The number of shards in the point of `spec.restoreFrom`. The operator does not read the store. Instead, a member
//! that finds another number than the shop has restores nothing, and exits with a message that has the number.
//! See docs/decisions/immutable-fields.md.

use super::NAME;
use super::size::most_shards;
use crate::observed::{Observed, Seen};
use crate::{names, pod};
use k8s_openapi::api::core::v1::Pod;
use shop_api::ShopDeployment;
use std::collections::BTreeSet;

/// The number that all such members report, unless the spec sets another or customers have been assigned to shards.
/// It is never less than the `created` shards, whose claims would make a recreated shop look for its data in all of them.
pub(super) fn reported(shop: &ShopDeployment, database: &str, created: usize, seen: &Observed) -> Option<u16> {
    let message = format!("the point needs spec.postgres.{database}.shards: ");
    let number = |refusal: &str| {
        let (_, rest) = refusal.rsplit_once(&message)?;
        rest.split(|it: char| !it.is_ascii_digit()).next()?.parse::<u16>().ok()
    };
    let mut numbers = BTreeSet::from_iter(refusals(shop, seen).filter_map(number));
    let possible = created.max(1)..=usize::from(most_shards(database));
    let shards = numbers
        .pop_first()
        .filter(|it| numbers.is_empty() && possible.contains(&usize::from(*it)))?;
    let written = shop.spec.postgres.shards_of(database);
    written.is_none_or(|it| it == shards).then_some(shards)
}

/// Whether a member reports that the point is from before the source shop had this database.
pub(crate) fn is_missing(shop: &ShopDeployment, database: &str, seen: &Observed) -> bool {
    let message = format!("the point has no database {database}");
    refusals(shop, seen).any(|it| it.contains(&message))
}

/// The last words of the members of a shop that is not restored yet. They come from `shop-sentinel backup restore`.
fn refusals<'a>(shop: &ShopDeployment, seen: &'a Observed) -> impl Iterator<Item = &'a str> + use<'a> {
    let was_published = shop.status.as_ref().and_then(|it| it.shard_map_generation) > Some(0);
    let is_restoring = shop.spec.restore_from.is_some() && !was_published && matches!(seen.shard_map, Seen::Absent);
    let pods = seen.pods.known().filter(|_| is_restoring).into_iter().flatten();
    let members = pods.filter(|it| pod::label(it, names::COMPONENT) == Some(NAME) && !pod::is_ready(it));
    members.filter_map(last_message)
}

fn last_message(member: &Pod) -> Option<&str> {
    let containers = member.status.as_ref()?.container_statuses.iter().flatten();
    let mut states = containers.flat_map(|it| [&it.state, &it.last_state]).flatten();
    states.find_map(|it| it.terminated.as_ref())?.message.as_deref()
}
