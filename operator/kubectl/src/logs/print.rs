//! Log records as lines for a terminal. Pure.

use shop_collector::record::{MESSAGE, Record, TIME};

/// They lead a line, or follow from its pod.
const IMPLIED: [&str; 13] = [
    TIME,
    MESSAGE,
    "level",
    "pod",
    "_stream",
    "_stream_id",
    "signal",
    "namespace",
    "shop",
    "component",
    "part",
    "container",
    "target",
];

pub fn lines(records: &[Record]) -> String {
    let width = records
        .iter()
        .map(|record| record.get("pod").len())
        .max()
        .unwrap_or_default();
    records.iter().map(|record| printable(&line(record, width))).collect()
}

fn line(record: &Record, width: usize) -> String {
    let names = record.fields().map(|(name, _)| name);
    // The rows of a pipe such as `stats` have whatever fields were asked for.
    let Some(time) = record.time().filter(|_| !record.get("signal").is_empty()) else {
        return pairs(record, names);
    };
    let [level, pod, message] = ["level", "pod", MESSAGE].map(|name| record.get(name));
    let others = pairs(record, names.filter(|name| !IMPLIED.contains(name)));
    format!("{time:.3}  {level:5}  {pod:width$}  {message}  {others}")
}

/// `name=value` for those of these fields that it has.
pub fn pairs<'a>(record: &Record, names: impl IntoIterator<Item = &'a str>) -> String {
    let pair = |name| match record.get(name) {
        "" => None,
        value if value.contains(' ') => Some(format!("{name}={value:?}")),
        value => Some(format!("{name}={value}")),
    };
    Vec::from_iter(names.into_iter().filter_map(pair)).join(" ")
}

/// One line: what somebody got into a log must not steer the terminal.
pub fn printable(text: &str) -> String {
    text.trim_end().replace(char::is_control, " ") + "\n"
}
