//! What a shop that is recreated on its volumes knows about a database that was added to it.

use super::world::{NOTHING, World};
use super::{SERVERS, STOCK, backed_up, message, mode};
use crate::Seen;
use shop_contract::database::INVENTORY;

/// The stock's database was added, and the marking of its claims has or has not succeeded.
fn added(down: &'static str, undone: &'static str) -> World {
    let mut world = World::empty();
    world.has_claims = true;
    world.settle(&backed_up(""));
    (world.down, world.undone) = (down, undone);
    world.settle(&backed_up(STOCK));
    world
}

/// Whether the recreated shop refuses to start the database on empty volumes.
fn is_guarded_after_recreation(before: World) -> bool {
    let mut world = World::empty();
    (world.has_claims, world.down) = (true, SERVERS);
    world.seen.claims = before.seen.claims;
    world.settle(&backed_up(STOCK));
    world.settle(&backed_up(STOCK));
    world.backup_file(INVENTORY)["guards_creation"] == true
}

#[test]
fn only_a_database_that_may_have_data_is_kept_from_starting_empty() {
    assert!(!is_guarded_after_recreation(added(SERVERS, NOTHING)));
    assert!(!is_guarded_after_recreation(added(NOTHING, "mark_volume")));
    assert!(is_guarded_after_recreation(added(NOTHING, NOTHING)));
}

#[test]
fn the_transfer_begins_only_when_the_claims_are_marked() {
    let mut world = added(NOTHING, "mark_volume");
    assert_eq!(mode(&world).unwrap(), "prepare");
    assert!(message(&world).ends_with("marked as in use"), "{}", message(&world));
    world.undone = NOTHING;
    world.settle(&backed_up(STOCK));
    assert_eq!(mode(&world).unwrap(), "start");
}

#[test]
fn a_replaced_claim_is_marked_again() {
    let mut world = added(NOTHING, NOTHING);
    world.seen.claims = Seen::Known(Vec::new());
    world.settle(&backed_up(STOCK));
    assert!(is_guarded_after_recreation(world));
}
