//! Labels and annotations of the user's: as the API server takes them, and none that the operator sets itself.

use crate::validation::Problems;
use shop_api::rule::{RESERVED_ANNOTATION_PREFIX, RESERVED_LABEL_PREFIXES, RESERVED_LABELS};
use std::collections::BTreeMap;

const KEY: &str = "must be a name, such as team or example.com/team";
const VALUE: &str = "must have at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends";

pub fn check_labels(field: &str, labels: &BTreeMap<String, String>, problems: &mut Problems) {
    let is_reserved = |key: &str| {
        RESERVED_LABELS.contains(&key) || RESERVED_LABEL_PREFIXES.iter().any(|prefix| key.starts_with(prefix))
    };
    for key in labels.keys().filter(|key| is_reserved(key)) {
        problems.add(
            field,
            key,
            "is set by the operator or by Kubernetes: choose another name",
        );
    }
    check_selector(field, labels, problems);
}

pub fn check_annotations(field: &str, annotations: &BTreeMap<String, String>, problems: &mut Problems) {
    for key in annotations.keys() {
        if key.starts_with(RESERVED_ANNOTATION_PREFIX) {
            problems.add(field, key, "is set by the operator: choose another name");
        } else if !is_key(key) {
            problems.add(field, key, KEY);
        }
    }
}

/// Labels of something else, to find it by.
pub fn check_selector(field: &str, labels: &BTreeMap<String, String>, problems: &mut Problems) {
    for (key, value) in labels {
        if !is_key(key) {
            problems.add(field, key, KEY);
        }
        if !is_value(value) {
            problems.add(format!("{field}.{key}"), value, VALUE);
        }
    }
}

/// `name` or `example.com/name`.
pub fn is_key(key: &str) -> bool {
    let (domain, name) = key.split_once('/').unwrap_or(("any", key));
    let plain = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit();
    let is_label = |part: &str| is_framed(part, plain, |byte| plain(byte) || byte == b'-');
    !name.is_empty() && is_value(name) && domain.len() <= 253 && domain.split('.').all(is_label)
}

pub fn is_value(value: &str) -> bool {
    let plain = |byte: u8| byte.is_ascii_alphanumeric();
    value.is_empty() || is_framed(value, plain, |byte| plain(byte) || matches!(byte, b'-' | b'_' | b'.'))
}

fn is_framed(text: &str, edge: impl Fn(u8) -> bool, within: impl Fn(u8) -> bool) -> bool {
    let bytes = text.as_bytes();
    let ends = [bytes.first(), bytes.last()];
    text.len() <= 63 && ends.into_iter().all(|byte| byte.is_some_and(|byte| edge(*byte))) && text.bytes().all(within)
}
