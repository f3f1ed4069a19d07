//! The number of `orders` shards in the point of `spec.restoreFrom`. The operator does not read the store. Instead, a member
//! that finds another number than the shop has restores nothing, and exits with a message that has the number.
//! See docs/decisions/immutable-fields.md.

use super::NAME;
use crate::observed::{Observed, Seen};
use crate::{names, pod};
use k8s_openapi::api::core::v1::Pod;
use shop_api::ShopDeployment;
use std::collections::BTreeSet;

/// Of `shop-sentinel backup restore`.
const MESSAGE: &str = "the point needs spec.postgres.orders.shards: ";

/// The number that all such members report, unless the spec sets another or customers have been assigned to shards.
/// It is never less than the `created` shards, whose claims would make a recreated shop look for customers in all of them.
pub(super) fn reported(shop: &ShopDeployment, created: usize, seen: &Observed) -> Option<u16> {
    let was_published = shop.status.as_ref().and_then(|it| it.shard_map_generation) > Some(0);
    if shop.spec.restore_from.is_none() || was_published || !matches!(seen.shard_map, Seen::Absent) {
        return None;
    }
    let pods = seen.pods.known()?.iter();
    let members = pods.filter(|it| pod::label(it, names::COMPONENT) == Some(NAME) && !pod::is_ready(it));
    let mut numbers = BTreeSet::from_iter(members.filter_map(reported_by));
    let shards = numbers
        .pop_first()
        .filter(|it| numbers.is_empty() && (created.max(1)..=256).contains(&usize::from(*it)))?;
    let written = shop.spec.postgres.orders.shards;
    written.is_none_or(|it| it == shards).then_some(shards)
}

fn reported_by(member: &Pod) -> Option<u16> {
    let containers = member.status.as_ref()?.container_statuses.iter().flatten();
    let mut states = containers.flat_map(|it| [&it.state, &it.last_state]).flatten();
    let end = states.find_map(|it| it.terminated.as_ref())?;
    let (_, rest) = end.message.as_ref()?.rsplit_once(MESSAGE)?;
    rest.split(|it: char| !it.is_ascii_digit()).next()?.parse().ok()
}
