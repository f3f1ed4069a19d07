//! The level of a line, as one of four words, whatever its program calls it. Pure.

const NAMES: [(&str, &[&str]); 4] = [
    ("error", &["error", "fatal", "panic", "critical", "alert", "emergency"]),
    ("warn", &["warn", "warning", "#"]),
    ("info", &["info", "notice", "log", "*"]),
    ("debug", &["debug", "trace"]),
];
/// A level stands behind date, time and process at the latest.
const FIRST_WORDS: usize = 6;

pub fn named(name: &str) -> Option<&'static str> {
    let is_it = |known: &&str| known.eq_ignore_ascii_case(name);
    Some(NAMES.iter().find(|(_, names)| names.iter().any(is_it))?.0)
}

/// Of plain text. A word in lower case may be part of a sentence, unless it is set off.
pub fn guess(line: &str) -> Option<&'static str> {
    line.split_whitespace().take(FIRST_WORDS).find_map(|word| {
        let is_marked = |part: &&str| *part != word || line.contains('\t') || !part.contains(char::is_lowercase);
        word.split(['[', ']', ':', '=']).filter(is_marked).find_map(named)
    })
}
