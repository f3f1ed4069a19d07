//! Random events in a shop with two regions.

use crate::edits::Edit;
use crate::events;
use crate::scenario::faults;
use crate::world::DATABASES;
use proptest::prelude::*;
use proptest::sample::select;
use shop_api::region::Action;
use shop_contract::database::INVENTORY;

/// A region, by its part at the time of the event.
#[derive(Clone, Copy, Debug)]
pub enum Side {
    Writer,
    Other,
}

#[derive(Clone, Debug)]
pub enum Event {
    InBoth(events::Event),
    In(Side, events::Event),
    Request(Side, Action),
    CutLink,
    Lose(Side),
    FaultsEnd,
}

/// Each event comes with the number of ticks that follow it. `None` means that the regions run until they are quiet.
pub fn steps() -> impl Strategy<Value = Vec<(Event, Option<u32>)>> {
    use events::Event::{AddDatabases, RequestRestore, RollBackOperator, RotatePasswords, UpgradeOperator};
    let (side, database) = (|| select(&[Side::Writer, Side::Other][..]), || select(&DATABASES[..]));
    let edit = prop_oneof![
        database().prop_map(|it| Edit::Revision(it, Some(1))),
        Just(Edit::Shards(Some(2))),
        (database(), 2..4_u8).prop_map(|(it, size)| Edit::Memory(it, Some(format!("{size}Gi")))),
        any::<bool>().prop_map(Edit::Suspend),
    ];
    let operation = prop_oneof![
        5 => edit.prop_map(events::Event::Edit),
        2 => Just(UpgradeOperator),
        1 => Just(RollBackOperator),
        1 => Just(RotatePasswords),
        1 => Just(RequestRestore),
        1 => Just(AddDatabases(vec![INVENTORY])),
    ];
    let loss_of_status = select(vec![events::Event::LoseStatus, events::Event::RecreateShop]);
    let event = prop_oneof![
        8 => Just(Event::Request(Side::Writer, Action::Evacuate)),
        2 => Just(Event::Request(Side::Other, Action::Failover)),
        2 => Just(Event::Request(Side::Other, Action::Rebuild)),
        2 => (side(), select(&Action::ALL[..])).prop_map(|(side, action)| Event::Request(side, action)),
        6 => operation.clone().prop_map(Event::InBoth),
        3 => (side(), operation).prop_map(|(side, event)| Event::In(side, event)),
        6 => (side(), faults(database().boxed())).prop_map(|(side, event)| Event::In(side, event)),
        1 => (side(), loss_of_status).prop_map(|(side, event)| Event::In(side, event)),
        1 => Just(Event::CutLink),
        1 => side().prop_map(Event::Lose),
        3 => Just(Event::FaultsEnd),
    ];
    prop::collection::vec((event, prop::option::weighted(0.6, 0..10_u32)), 2..=10)
}
