//! Traces as text: a row for each span below its parent, with a bar that shows when it ran. Pure.

use super::print::{pairs, printable};
use shop_collector::record::{MESSAGE, Record};
use std::collections::BTreeSet;

/// Characters for the whole time of a trace.
const BAR_WIDTH: i64 = 30;
/// Attributes that are worth their room.
const NOTES: [&str; 2] = ["shard", "status_message"];

/// `spans` are in order of time, and so are the traces.
pub fn traces(spans: &[Record]) -> String {
    let mut seen = BTreeSet::new();
    let ids = spans
        .iter()
        .map(|span| span.get("trace_id"))
        .filter(|id| seen.insert(*id));
    let of = |id| Vec::from_iter(spans.iter().filter(|span| span.get("trace_id") == id));
    ids.map(|id| trace(&of(id)) + "\n").collect()
}

fn trace(spans: &[&Record]) -> String {
    let Some(first) = spans.first() else {
        return String::new();
    };
    let offset = |span| start(span) - start(first);
    let total = spans.iter().map(|span| offset(span) + duration(span)).fold(1, i64::max);
    let name = |depth, span: &Record| format!("{}{}: {}", " ".repeat(depth), span.get("service"), span.get(MESSAGE));
    let rows = Vec::from_iter(tree(spans).into_iter().map(|(depth, span)| (name(depth, span), span)));
    let width = rows.iter().map(|(name, _)| name.chars().count()).fold(0, usize::max);
    let (id, began) = (first.get("trace_id"), first.time().unwrap_or_default());
    let mut text = printable(&format!("trace {id}  {began:.3}  {}", time(total)));
    text += &format!("{:width$}  {:>9} {:>9}\n", "", "start", "duration");
    for (name, span) in rows {
        let from = (offset(span) * BAR_WIDTH / total).min(BAR_WIDTH - 1);
        let to = ((offset(span) + duration(span)) * BAR_WIDTH / total).max(from + 1);
        let bar = String::from_iter((0..BAR_WIDTH).map(|at| if (from..to).contains(&at) { '█' } else { '·' }));
        let failed = if span.get("status") == "error" { "ERROR " } else { "" };
        let (start, duration, notes) = (time(offset(span)), time(duration(span)), pairs(span, NOTES));
        text += &printable(&format!(
            "{name:width$}  {start:>9} {duration:>9}  {bar}  {failed}{notes}"
        ));
    }
    text
}

/// Each span once, with its depth, also when it was stored twice or its parent is missing.
fn tree<'a>(spans: &[&'a Record]) -> Vec<(usize, &'a Record)> {
    let is_child = |span: &Record, of: &Record| span.get("parent_span_id") == of.get("span_id");
    let roots = spans
        .iter()
        .filter(|span| !spans.iter().any(|other| is_child(span, other)));
    let mut stack = Vec::from_iter(roots.chain(spans).rev().map(|span| (0, *span)));
    let (mut rows, mut seen) = (Vec::new(), BTreeSet::new());
    while let Some((depth, span)) = stack.pop() {
        if seen.insert(span.get("span_id")) {
            rows.push((depth, span));
            let children = spans.iter().rev().filter(|other| is_child(other, span));
            stack.extend(children.map(|child| (depth + 1, *child)));
        }
    }
    rows
}

fn start(span: &Record) -> i64 {
    span.time().unwrap_or_default().as_microsecond()
}

fn duration(span: &Record) -> i64 {
    span.get("duration_us").parse().unwrap_or_default()
}

fn time(microseconds: i64) -> String {
    match microseconds {
        ..1_000_000 => format!("{:.1} ms", microseconds as f64 / 1e3),
        _ => format!("{:.2} s", microseconds as f64 / 1e6),
    }
}
