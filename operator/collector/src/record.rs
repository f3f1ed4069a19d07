//! A log line or a span as it is stored: flat fields of text, limited in number and size.

use jiff::Timestamp;
use serde::{Deserialize, Serialize, Serializer};
use std::collections::BTreeMap;
use std::ops::Range;

/// Values of the field `signal`.
pub const LOG: &str = "log";
pub const SPAN: &str = "span";
pub const TIME: &str = "_time";
pub const MESSAGE: &str = "_msg";
/// Of a line, and of any one value.
pub const MAX_BYTES: usize = 16 << 10;
const USUAL_BYTES: usize = 512;
const MAX_FIELDS: usize = 64;
/// The store drops a record with a name of more than 128 bytes.
const MAX_NAME_BYTES: usize = 100;

/// Names and values are pieces of one text: an allocation for each would be most of what the collector costs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(from = "BTreeMap<String, String>")]
pub struct Record {
    text: String,
    fields: Vec<(Range<usize>, Range<usize>)>,
}

impl Record {
    /// A field that the collector vouches for. These come first.
    pub fn set(&mut self, name: &str, value: &str) {
        if let Some(index) = self.position(name) {
            self.fields.remove(index);
        }
        self.push(name, value);
    }

    /// A field that the sender has named. It replaces no other, and is none of the store's own.
    pub fn add(&mut self, name: &str, value: &str) {
        let name = cut(name, MAX_NAME_BYTES);
        let present = self.find(name);
        if self.fields.len() >= MAX_FIELDS || present.unwrap_or_default() == value {
            return;
        }
        if name.is_empty() || name.starts_with('_') || present.is_some() {
            self.set(&format!("field.{name}"), value);
        } else {
            self.push(name, value);
        }
    }

    fn push(&mut self, name: &str, value: &str) {
        let (start, middle) = (self.text.len(), self.text.len() + name.len());
        self.text.reserve(USUAL_BYTES.saturating_sub(start));
        self.text.push_str(name);
        self.text.push_str(cut(value, MAX_BYTES));
        self.fields.push((start..middle, middle..self.text.len()));
    }

    /// As in the store, a missing field is an empty one.
    pub fn get(&self, name: &str) -> &str {
        self.find(name).unwrap_or_default()
    }

    fn find(&self, name: &str) -> Option<&str> {
        Some(&self.text[self.fields[self.position(name)?].1.clone()])
    }

    fn position(&self, name: &str) -> Option<usize> {
        let is_it = |at: &Range<usize>| at.end - at.start == name.len() && self.text[at.clone()] == *name;
        self.fields.iter().position(|(at, _)| is_it(at))
    }

    pub fn fields(&self) -> impl Iterator<Item = (&str, &str)> {
        let piece = |at: &Range<usize>| &self.text[at.clone()];
        self.fields.iter().map(move |(name, value)| (piece(name), piece(value)))
    }

    pub fn time(&self) -> Option<Timestamp> {
        self.get(TIME).parse().ok()
    }

    pub fn to_line(&self) -> Vec<u8> {
        let mut line = Vec::with_capacity(2 * self.text.len());
        serde_json::to_writer(&mut line, self).expect("text is JSON");
        line.push(b'\n');
        line
    }

    pub fn from_lines(lines: &str) -> serde_json::Result<Vec<Self>> {
        lines.lines().map(serde_json::from_str).collect()
    }
}

impl From<BTreeMap<String, String>> for Record {
    fn from(fields: BTreeMap<String, String>) -> Self {
        let mut record = Self::default();
        fields.iter().for_each(|(name, value)| record.push(name, value));
        record
    }
}

impl Serialize for Record {
    fn serialize<S: Serializer>(&self, out: S) -> Result<S::Ok, S::Error> {
        out.collect_map(self.fields())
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
        assert_eq!(record.fields().count(), MAX_FIELDS);
        assert!(
            record
                .fields()
                .all(|(name, value)| name.len() <= 128 && value.len() <= MAX_BYTES)
        );
    }
}
