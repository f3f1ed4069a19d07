//! A log line or a span as it is stored: flat fields of text, limited in number and size.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Values of the field `signal`.
pub const LOG: &str = "log";
pub const SPAN: &str = "span";
pub const TIME: &str = "_time";
pub const MESSAGE: &str = "_msg";
/// Of a line, and of any one value.
pub const MAX_BYTES: usize = 16 << 10;
const MAX_FIELDS: usize = 64;
/// The store drops a record with a name of more than 128 bytes.
const MAX_NAME_BYTES: usize = 100;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record(pub BTreeMap<String, String>);

impl Record {
    /// A field that the collector vouches for. These come first.
    pub fn set(&mut self, name: &str, value: &str) {
        self.0.insert(name.to_owned(), cut(value, MAX_BYTES).to_owned());
    }

    /// A field that the sender has named. It replaces no other, and is none of the store's own.
    pub fn add(&mut self, name: &str, value: &str) {
        let name = cut(name, MAX_NAME_BYTES);
        if self.0.len() >= MAX_FIELDS || self.get(name) == value {
            return;
        }
        if name.is_empty() || name.starts_with('_') || self.0.contains_key(name) {
            self.set(&format!("field.{name}"), value);
        } else {
            self.set(name, value);
        }
    }

    /// As in the store, a missing field is an empty one.
    pub fn get(&self, name: &str) -> &str {
        self.0.get(name).map_or("", String::as_str)
    }

    pub fn time(&self) -> Option<Timestamp> {
        self.get(TIME).parse().ok()
    }

    pub fn to_line(&self) -> Vec<u8> {
        let mut line = serde_json::to_vec(self).expect("text is JSON");
        line.push(b'\n');
        line
    }

    pub fn from_lines(lines: &str) -> serde_json::Result<Vec<Self>> {
        lines.lines().map(serde_json::from_str).collect()
    }
}

fn cut(text: &str, bytes: usize) -> &str {
    &text[..text.floor_char_boundary(bytes)]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fields_are_limited_in_number_and_size() {
        let mut record = Record::default();
        (0..100).for_each(|index| record.add(&format!("{index}{}", "€".repeat(50)), &"€".repeat(MAX_BYTES)));
        assert_eq!(record.0.len(), MAX_FIELDS);
        assert!(
            record
                .0
                .iter()
                .all(|(name, value)| name.len() <= 128 && value.len() <= MAX_BYTES)
        );
    }
}
