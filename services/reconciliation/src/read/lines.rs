//! Combines the reservations of an order's lines, which the shards of `inventory` store one by one.

use crate::facts::{ReservationRow, ReservationState};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// By product.
pub(super) type Lines = BTreeMap<Uuid, ReservationRow>;

/// The first of these states that a line has is the state of the order. One rejected line rejects the order.
const PRECEDENCE: [ReservationState; 4] = [
    ReservationState::Rejected,
    ReservationState::Reserved,
    ReservationState::Claimed,
    ReservationState::Released,
];

/// `frozen` is the order's row in the catalogue during the transfer. It counts for the lines that no shard has yet.
pub(super) fn combine(mut lines: Lines, frozen: Option<ReservationRow>) -> Option<ReservationRow> {
    if let Some(mut frozen) = frozen {
        // Nothing can expire a frozen row, so it is not overdue.
        if frozen.state == ReservationState::Reserved && frozen.expired_seconds > 0 {
            frozen.state = ReservationState::Released;
        }
        if lines.is_empty() {
            return Some(frozen);
        }
        for (product, units) in &frozen.quantities {
            lines.entry(*product).or_insert_with(|| ReservationRow {
                quantities: BTreeMap::from([(*product, *units)]),
                ..frozen.clone()
            });
        }
    }
    let mut parts = PRECEDENCE.into_iter().filter_map(|state| in_state(&lines, state));
    let first = parts.next()?;
    Some(ReservationRow {
        other_states: parts.collect(),
        ..first
    })
}

fn in_state(lines: &Lines, state: ReservationState) -> Option<ReservationRow> {
    let lines = lines.iter().filter(|(_, line)| line.state == state);
    Some(ReservationRow {
        state,
        expired_seconds: lines.clone().map(|(_, line)| line.expired_seconds).max()?,
        quantities: lines.clone().flat_map(|(_, line)| line.quantities.clone()).collect(),
        lines: Some(BTreeSet::from_iter(lines.map(|(product, _)| *product))),
        other_states: Vec::new(),
    })
}
