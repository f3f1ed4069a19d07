//! `decide` with random commands: units are neither created nor lost, and a cancelled order holds nothing, whatever else
//! happened.

use proptest::prelude::*;
use shop_inventory::decide::{Command, decide, slots_to_lock};
use shop_inventory::reservation::{Line, Reservation, State};
use shop_inventory::stock_slots::{StockSlots, Units, slots_for, split};
use std::collections::BTreeMap;
use uuid::Uuid;

const PRODUCTS: u128 = 2;
const ORDERS: u128 = 4;

fn command() -> impl Strategy<Value = Command> {
    let line = (0..PRODUCTS, 1..6_i32).prop_map(|(product, quantity)| Line {
        product: Uuid::from_u128(product),
        quantity,
    });
    let lines = proptest::collection::btree_map(0..PRODUCTS, line, 1..=2).prop_map(|lines| {
        let product = |(product, line): (u128, Line)| Line {
            product: Uuid::from_u128(product),
            ..line
        };
        lines.into_iter().map(product).collect::<Vec<Line>>()
    });
    (0..ORDERS, 0..6_u8, lines).prop_map(|(order, verb, lines)| {
        let order = Uuid::from_u128(order);
        match verb {
            0 => Command::Reserve { order, lines },
            1 => Command::Claim { order, lines },
            2 => Command::Cancel { order },
            3 => Command::Release { order },
            4 => Command::Keep { order, lines },
            _ => Command::Expire { order },
        }
    })
}

/// Stands for the database between batches.
#[derive(Default)]
struct Database {
    slots: BTreeMap<(Uuid, i16), Units>,
    reservations: BTreeMap<Uuid, Reservation>,
    sold: i32,
}

impl Database {
    fn new(units: i32) -> Self {
        let mut database = Self::default();
        for product in 0..PRODUCTS {
            for (slot, on_hand) in split(units, 3).enumerate() {
                let place = (Uuid::from_u128(product), slot as i16);
                database.slots.insert(place, Units { on_hand, reserved: 0 });
            }
        }
        database
    }

    fn execute(&mut self, commands: &[Command]) {
        let mut existing = self.reservations.clone();
        existing.retain(|order, _| commands.iter().any(|command| command.order() == *order));
        let mut locked = self.slots.clone();
        let keys = slots_to_lock(commands, &existing);
        locked.retain(|key, _| keys.contains(key));
        let decision = decide(commands, &existing, StockSlots::new(locked));
        for (key, change) in decision.slots.changes() {
            let units = self.slots.get_mut(&key).expect("only slots that exist are changed");
            units.on_hand += change.on_hand;
            units.reserved += change.reserved;
        }
        for (order, (reservation, existed)) in decision.reservations {
            assert_eq!(existed, self.reservations.contains_key(&order));
            self.reservations.insert(order, reservation);
        }
        self.sold -= decision.movements.iter().map(|movement| movement.quantity).sum::<i32>();
    }

    fn check(&self, units: i32) {
        let in_state = |state: State| {
            let reservations = self.reservations.values().filter(move |one| one.state == state);
            reservations
                .flat_map(|one| &one.allocations)
                .map(|part| part.quantity)
                .sum::<i32>()
        };
        let sum = |part: fn(&Units) -> i32| self.slots.values().map(part).sum::<i32>();
        assert!(
            self.slots
                .values()
                .all(|units| 0 <= units.reserved && units.reserved <= units.on_hand)
        );
        assert_eq!(sum(|units| units.reserved), in_state(State::Reserved));
        assert_eq!(self.sold, in_state(State::Claimed));
        assert_eq!(sum(|units| units.on_hand) + self.sold, units * PRODUCTS as i32);
    }
}

proptest! {
    #[test]
    fn units_are_conserved(
        units in 0..12_i32,
        batches in proptest::collection::vec(proptest::collection::vec(command(), 1..6), 1..12),
    ) {
        let mut database = Database::new(units);
        for batch in batches {
            database.execute(&batch);
            database.check(units);
        }
    }

    #[test]
    fn a_cancelled_order_holds_nothing_whatever_came_before_and_after(
        units in 0..12_i32,
        before in proptest::collection::vec(command(), 0..10),
        after in proptest::collection::vec(command(), 0..10),
    ) {
        let mut database = Database::new(units);
        before.iter().for_each(|command| database.execute(std::slice::from_ref(command)));
        let order = Uuid::from_u128(0);
        database.execute(&[Command::Cancel { order }]);
        after.iter().for_each(|command| database.execute(std::slice::from_ref(command)));
        let state = database.reservations[&order].state;
        prop_assert!(matches!(state, State::Released | State::Tombstone | State::Rejected), "{:?}", state);
    }

    #[test]
    fn parts_add_up_and_slots_grow(units in 0..2_000_000_i32) {
        let slots = slots_for(i64::from(units));
        prop_assert!((1..=16).contains(&slots) && slots_for(i64::from(units) + 1) >= slots);
        let parts: Vec<i32> = split(units, i32::from(slots)).collect();
        prop_assert_eq!(parts.iter().sum::<i32>(), units);
        prop_assert!(parts.iter().max().unwrap() - parts.iter().min().unwrap() <= 1);
    }
}

#[test]
fn large_stock_has_many_slots() {
    assert_eq!([0, 1, 64, 65, 500, 100_000].map(slots_for), [1, 1, 1, 2, 8, 16]);
}
