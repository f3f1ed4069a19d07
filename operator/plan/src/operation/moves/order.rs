//! The order that tells a mover what to do.

use crate::component::postgres::{Database, shards};
use crate::datastore::postgres::moves::Move;
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use jiff::SignedDuration;
use shop_api::moves::{Order, UNDO_WINDOW};

pub(super) fn order(shop: &ValidatedShop, database: &Database, moving: &Move, seen: &Observed) -> Order {
    let [from, to] = moving.sides(database);
    let written = shop.spec.postgres.moves.clone().unwrap_or_default();
    let duration = |text: Option<&str>| text?.parse::<SignedDuration>().ok();
    // An undone move ends soon, unless the servers that it returns to are at risk.
    let window = if moving.undo && super::retire::risk(shop, from, seen).is_none() {
        Some(UNDO_WINDOW[0])
    } else {
        written.undo_window.as_deref()
    };
    Order {
        database: database.name.clone(),
        from: from.layout(),
        to: to.layout(),
        addresses: shards::ids(from)
            .chain(shards::ids(to))
            .map(|it| shards::addresses(shop, &it))
            .collect(),
        volume_bytes: to.storage.size.0,
        generation: shop.map_generation.max(1),
        undo: moving.undo,
        is_adopted: moving.is_adopted,
        hold: super::hold(shop, moving, seen),
        max_pause_milliseconds: duration(written.max_pause.as_deref()).map_or(400, |it| it.as_millis() as u64),
        undo_seconds: duration(window).unwrap_or(SignedDuration::from_hours(24)).as_secs(),
    }
}
