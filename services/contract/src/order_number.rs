//! The number by which people know an order: the time in its id and 30 of its random bits, in Crockford's Base32. So it needs no
//! counter that shards would share, and no index.

use std::ops::RangeInclusive;
use uuid::Uuid;

const DIGITS: &str = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
const LENGTH: usize = 15;
const RANDOM_BITS: u32 = 30;
/// Of a UUIDv7, after its milliseconds.
const REST_BITS: u32 = 80;

pub fn of(order: Uuid) -> String {
    let id = order.as_u128();
    let number = ((id >> REST_BITS) << RANDOM_BITS) | (id % (1 << RANDOM_BITS));
    let digit = |place| char::from(DIGITS.as_bytes()[(number >> (5 * place)) as usize % 32]);
    let text = String::from_iter((0..LENGTH).rev().map(digit));
    [&text[..5], &text[5..10], &text[10..]].join("-")
}

/// The first and the last id that can have this number. Case, hyphens and spaces do not count; O is 0, and I and L are 1.
pub fn ids(typed: &str) -> Option<RangeInclusive<Uuid>> {
    let text = typed
        .to_uppercase()
        .replace(['-', ' '], "")
        .replace('O', "0")
        .replace(['I', 'L'], "1");
    let mut digits = (text.len() == LENGTH).then(|| text.chars())?;
    let number = digits.try_fold(0, |number, digit| Some(number * 32 + DIGITS.find(digit)? as u128))?;
    let first = ((number >> RANDOM_BITS) << REST_BITS) | (number % (1 << RANDOM_BITS));
    Some(Uuid::from_u128(first)..=Uuid::from_u128(first + (1 << REST_BITS) - (1 << RANDOM_BITS)))
}
