//! Combines what the databases have answered for the lines of an order into the order's outcome. Pure.

use super::queue::Answer;
use crate::decide::Outcome;
use crate::reservation::{Line, Reservation, State};
use shop_kit_postgres::StoreError;
use uuid::Uuid;

pub(super) struct Combined {
    pub answer: Result<Outcome, StoreError>,
    /// The products that are reserved for this request although the order is refused.
    pub to_give_back: Vec<Uuid>,
}

/// Each answer comes with the positions of its lines in the order. After a failure nothing is given back, because the caller
/// repeats the request or releases the order.
pub(super) fn combine(order: Uuid, lines: &[Line], answers: Vec<(Vec<usize>, Answer)>) -> Combined {
    let (mut new, mut known, mut short, mut failure) = (Vec::new(), Vec::new(), Vec::new(), None);
    for (positions, answer) in answers {
        for outcome in answer.map_err(|error| failure = Some(error)).unwrap_or_default() {
            match outcome {
                Outcome::Reserved(reservation) => new.push(reservation),
                Outcome::Unchanged(reservation) => known.push(reservation),
                Outcome::Short(within) => short.extend(within.into_iter().map(|index| positions[index])),
                Outcome::Claimed | Outcome::Rejected | Outcome::Released | Outcome::NotFound => {}
            }
        }
    }
    short.sort_unstable();
    let held = Reservation {
        allocations: new.iter().chain(&known).flat_map(|it| it.allocations.clone()).collect(),
        expires_at: new
            .iter()
            .chain(&known)
            .filter_map(|it| it.expires_at)
            .min_by_key(|it| it.0),
        ..Reservation::new(order, known.first().map_or(State::Reserved, |it| it.state))
    };
    let ended = known
        .iter()
        .find(|it| !matches!(it.state, State::Reserved | State::Claimed));
    // The order service does not release an order that is out of stock, so what an earlier attempt has reserved goes back too.
    let earlier = known.iter().filter(|it| it.state == State::Reserved);
    let earlier = Vec::from_iter(earlier.filter(|_| ended.is_none() && !short.is_empty()));
    let (answer, is_refused) = match (ended, failure) {
        // One row answers for the whole order.
        (Some(_), None) if known.len() == 1 && new.is_empty() && short.is_empty() => {
            (Ok(Outcome::Unchanged(held)), true)
        }
        (Some(ended), _) => (Ok(Outcome::Unchanged(Reservation::new(order, ended.state))), true),
        _ if !short.is_empty() => (Ok(Outcome::Short(short)), true),
        (None, Some(error)) => (Err(error), false),
        (None, None) if known.is_empty() => (Ok(Outcome::Reserved(held)), false),
        (None, None) => {
            let differs = !held.is_for(lines);
            (Ok(Outcome::Unchanged(held)), differs)
        }
    };
    let reserved = new.iter().filter(|_| is_refused).chain(earlier);
    let reserved = reserved.flat_map(|it| it.quantities().into_keys());
    Combined {
        answer,
        to_give_back: reserved.collect(),
    }
}
