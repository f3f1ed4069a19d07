//! What PostgreSQL takes in postgresql.conf. In comes a parameter as a user wrote it, out goes the rule it breaks. Nobody
//! else would tell: Patroni drops what it does not understand, and what it lets through may keep the server from starting.
//! So a value has to be one that both of them accept.

mod limits;
mod number;
#[cfg(test)]
mod tests;

pub use limits::{Limits, limit_problem};

const TABLE: &str = include_str!("table.txt");

/// Why there is no such parameter; those of extensions (`auto_explain.log_min_duration`) cannot be known.
pub fn name_problem(name: &str) -> Option<String> {
    if name.contains('.') || columns(name).is_some() {
        return None;
    }
    let meant = nearest(name).map(|known| format!(": did you mean {known}?"));
    Some(format!(
        "is not a parameter of PostgreSQL 17{}",
        meant.unwrap_or_default()
    ))
}

/// Why the parameter cannot have this value.
pub fn value_problem(name: &str, value: &str) -> Option<String> {
    if value.contains('\n') {
        return Some("must be a single line".to_owned());
    }
    let columns: Vec<&str> = columns(name)?.split('|').collect();
    let [kind, unit, min, max, words] = columns[..] else {
        return None;
    };
    match kind {
        "bool" => (!is_bool(value)).then(|| "must be on or off".to_owned()),
        "enum" => {
            let mut known = words.split(',');
            let fits = known.any(|word| word.eq_ignore_ascii_case(value) || (word == "on" && is_bool(value)));
            (!fits).then(|| format!("must be one of {}", words.replace(',', ", ")))
        }
        "integer" | "real" => {
            let (min, max): (f64, f64) = (min.parse().ok()?, max.parse().ok()?);
            let whole = kind == "integer";
            let fits = number::parse(value, whole, unit).is_some_and(|number| (min..=max).contains(&number));
            (!fits).then(|| number::rule(whole, unit, min, max))
        }
        _ => None,
    }
}

/// Type, unit, minimum, maximum and words of a parameter.
fn columns(name: &str) -> Option<&'static str> {
    TABLE
        .lines()
        .find_map(|line| line.strip_prefix(name)?.strip_prefix('|'))
}

/// PostgreSQL also takes unique prefixes such as `t`, which Patroni drops.
fn is_bool(value: &str) -> bool {
    let words = ["on", "off", "true", "false", "yes", "no", "1", "0"];
    words.iter().any(|word| word.eq_ignore_ascii_case(value))
}

/// The parameter a misspelt name was probably meant to be.
fn nearest(name: &str) -> Option<&'static str> {
    let most = (name.len() / 3).clamp(2, 8);
    let names = TABLE.lines().filter(|line| !line.starts_with('#'));
    let names = names.filter_map(|line| Some(line.split_once('|')?.0));
    let similar = names.filter(|known| known.len().abs_diff(name.len()) <= most);
    let (edits, known) = similar.map(|known| (edit_distance(name, known), known)).min()?;
    (edits <= most).then_some(known)
}

/// Levenshtein's distance: how many letters have to be added, removed or replaced.
fn edit_distance(from: &str, to: &str) -> usize {
    let mut row: Vec<usize> = (0..=to.len()).collect();
    for (at, letter) in from.bytes().enumerate() {
        let mut diagonal = std::mem::replace(&mut row[0], at + 1);
        for (column, other) in to.bytes().enumerate() {
            let replaced = diagonal + usize::from(letter != other);
            diagonal = row[column + 1];
            row[column + 1] = replaced.min(diagonal + 1).min(row[column] + 1);
        }
    }
    row[to.len()]
}
