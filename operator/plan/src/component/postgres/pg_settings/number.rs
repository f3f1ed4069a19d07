//! Numbers of postgresql.conf: decimal, octal (`0640`) or hexadecimal (`0x400`), with or without a unit. In comes the text
//! and the unit the parameter is kept in, out goes the number in that unit.

type Units = &'static [(&'static str, f64)];

const MEMORY: Units = &[
    ("B", 1.0),
    ("kB", 1024.0),
    ("MB", 1_048_576.0),
    ("GB", 1_073_741_824.0),
    ("TB", 1_099_511_627_776.0),
];
const TIME: Units = &[
    ("us", 0.001),
    ("ms", 1.0),
    ("s", 1000.0),
    ("min", 60_000.0),
    ("h", 3_600_000.0),
    ("d", 86_400_000.0),
];
/// Some parameters are kept in pages.
const PAGE: &str = "8kB";

/// `None`: not a number, or a unit the parameter does not have.
pub fn parse(text: &str, whole: bool, kept_in: &str) -> Option<f64> {
    let text = text.trim();
    let (number, unit) = whole.then(|| integer(text)).flatten().or_else(|| decimal(text))?;
    let number = match unit.trim_start() {
        "" => number,
        unit => convert(number, unit, kept_in)?,
    };
    Some(if whole { number.round_ties_even() } else { number })
}

/// What a number has to be, in words.
pub fn rule(whole: bool, kept_in: &str, min: f64, max: f64) -> String {
    let units: Vec<&str> = units(kept_in).iter().map(|(unit, _)| *unit).collect();
    if !units.is_empty() {
        let (min, max, units) = (bound(min, kept_in), bound(max, kept_in), units.join(", "));
        return format!("must be between {min} and {max}; units are {units}, and the default unit is {kept_in}");
    }
    let kind = if whole { "whole number" } else { "number" };
    if max > 1e300 {
        format!("must be a {kind} of at least {min}")
    } else {
        format!("must be a {kind} between {min} and {max}")
    }
}

/// 0 and -1 have meanings of their own and need no unit.
fn bound(value: f64, kept_in: &str) -> String {
    match kept_in {
        _ if value <= 0.0 => value.to_string(),
        PAGE => format!("{}kB", value * 8.0),
        unit => format!("{value}{unit}"),
    }
}

fn units(kept_in: &str) -> Units {
    match kept_in {
        "" => &[],
        "ms" | "s" | "min" => TIME,
        _ => MEMORY,
    }
}

fn convert(number: f64, unit: &str, kept_in: &str) -> Option<f64> {
    let size = |wanted: &str| {
        let mut units = units(kept_in).iter();
        units.find(|(unit, _)| *unit == wanted).map(|(_, size)| *size)
    };
    let kept_in = if kept_in == PAGE {
        8.0 * size("kB")?
    } else {
        size(kept_in)?
    };
    Some(number * size(unit)? / kept_in)
}

/// The number at the beginning and what follows it; `None` for one with a fraction or an exponent.
fn integer(text: &str) -> Option<(f64, &str)> {
    let (sign, digits) = match text.strip_prefix('-') {
        Some(digits) => (-1.0, digits),
        None => (1.0, text.strip_prefix('+').unwrap_or(text)),
    };
    let (radix, digits) = match digits.strip_prefix("0x") {
        Some(digits) => (16, digits),
        None if digits.starts_with('0') => (8, digits),
        None => (10, digits),
    };
    let end = digits.find(|digit: char| !digit.is_digit(radix));
    let (digits, rest) = digits.split_at(end.unwrap_or(digits.len()));
    let number = i64::from_str_radix(digits, radix).ok()?;
    (!rest.starts_with(['.', 'e', 'E'])).then_some((sign * number as f64, rest))
}

fn decimal(text: &str) -> Option<(f64, &str)> {
    let end = text.find(|part: char| !part.is_ascii_digit() && !".eE+-".contains(part));
    let (number, rest) = text.split_at(end.unwrap_or(text.len()));
    let complete = number.ends_with(|last: char| last.is_ascii_digit());
    Some((number.parse::<f64>().ok().filter(|_| complete)?, rest))
}
