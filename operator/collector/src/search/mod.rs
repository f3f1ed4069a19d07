//! `shop-operator trace` and `shop-operator logs`: arguments in, text for a terminal out. They only read.

mod print;
mod shop;
#[cfg(test)]
mod tests;
mod waterfall;

use crate::record::{LOG, Record, SPAN};
use anyhow::ensure;
use jiff::{SignedDuration, Span, SpanRelativeTo, Timestamp};
use shop::{Shop, ShopArguments};
use shop_contract::request_id::root_span;
use uuid::Uuid;

/// Of one order, the first ones: a customer may have looked at it any number of times.
const MAX_TRACES: usize = 20;
const MAX_RECORDS: usize = 2000;

#[derive(clap::Args)]
pub struct TraceArguments {
    /// The id of an order or of a request (UUIDs with dashes), or of a trace (32 hexadecimal digits).
    #[arg(value_parser = id)]
    id: Id,
    #[command(flatten)]
    shop: ShopArguments,
}

#[derive(clap::Args)]
pub struct LogsArguments {
    /// The id of an order, a request or a trace, or LogsQL such as `level:error part:payment` or `* | stats by (pod) count()`.
    #[arg(default_value = "*")]
    query: Vec<String>,
    /// How far to look back, such as `90s`, `2h` or `3d`.
    #[arg(long, default_value = "15m", value_parser = duration)]
    since: SignedDuration,
    /// Print no more than this many lines, the latest ones.
    #[arg(long, default_value_t = 200, value_parser = clap::value_parser!(u32).range(1..))]
    limit: u32,
    #[command(flatten)]
    shop: ShopArguments,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Id {
    Order(Uuid),
    Trace(u128),
}

pub async fn trace(TraceArguments { id, shop }: TraceArguments) -> anyhow::Result<String> {
    let shop = Shop::find(shop).await?;
    let filter = match id {
        Id::Trace(trace) => format!("trace_id:=\"{trace:032x}\""),
        Id::Order(order) => format!(
            "(signal:={LOG} order_id:=\"{order}\") or trace_id:in(order_id:=\"{order}\" trace_id:* \
             | stats by (trace_id) min(_time) as began | first {MAX_TRACES} by (began) | fields trace_id)"
        ),
    };
    let records = shop
        .query(&[("query", &format!("{filter} | first {MAX_RECORDS} by (_time)"))])
        .await?;
    ensure!(!records.is_empty(), not_found(id, &shop.name));
    if records.len() == MAX_RECORDS {
        eprintln!("These are only the first {MAX_RECORDS} spans and log lines.");
    }
    let (spans, lines): (Vec<_>, Vec<_>) = records.into_iter().partition(|record| record.get("signal") == SPAN);
    if spans.is_empty() {
        eprintln!("{}", not_found(id, &shop.name));
    }
    let heading = if lines.is_empty() { "no log lines" } else { "logs" };
    Ok(format!(
        "{}{heading}\n{}",
        waterfall::traces(&spans),
        print::lines(&lines)
    ))
}

pub async fn logs(arguments: LogsArguments) -> anyhow::Result<String> {
    let LogsArguments {
        query,
        since,
        limit,
        shop,
    } = arguments;
    let start = Timestamp::now().saturating_sub(since)?.max(Timestamp::UNIX_EPOCH);
    let parameters = [
        ("query", &*with_ids(query.join(" "))),
        ("extra_stream_filters", &format!("{{signal={LOG:?}}}")),
        ("start", &start.to_string()),
        ("limit", &limit.to_string()),
    ];
    let mut lines = Shop::find(shop).await?.query(&parameters).await?;
    lines.sort_by_cached_key(Record::time);
    if lines.is_empty() {
        eprintln!(
            "No line of the last {since:#} matches; --since looks further back. Case matters, and levels are in lower case."
        );
    } else if lines.len() == limit as usize {
        eprintln!("These are the latest {limit} lines; --limit prints more.");
    }
    Ok(print::lines(&lines))
}

/// A bare word is searched in the message only, where no id is.
fn with_ids(query: String) -> String {
    match id(&query) {
        Ok(Id::Order(order)) => format!("order_id:=\"{order}\" or \"{order}\""),
        Ok(Id::Trace(trace)) => format!("trace_id:=\"{trace:032x}\" or request_id:=\"{query}\""),
        Err(_) => query,
    }
}

fn not_found(id: Id, shop: &str) -> String {
    let (what, field) = match id {
        Id::Order(order) => (format!("of order {order}"), "checkoutSamplePercent"),
        Id::Trace(trace) => (format!("{trace:032x}"), "samplePercent"),
    };
    format!(
        "shop {shop} has no trace {what}. If the id is right, the request\n\
         - was not sampled (spec.observability.traces.{field}),\n\
         - has expired (spec.observability.logs.retentionDays), or\n\
         - was made seconds ago, or while the collector or the log store was down."
    )
}

fn id(text: &str) -> Result<Id, &'static str> {
    match Uuid::try_parse(text) {
        Ok(id) if text.contains('-') && root_span(text).is_none() => Ok(Id::Order(id)),
        Ok(id) => Ok(Id::Trace(id.as_u128())),
        Err(_) => {
            Err("neither the id of an order or request (a UUID with dashes) nor of a trace (32 hexadecimal digits)")
        }
    }
}

fn duration(text: &str) -> Result<SignedDuration, &'static str> {
    let span = text.parse::<Span>();
    let duration = span.and_then(|span| span.to_duration(SpanRelativeTo::days_are_24_hours()));
    let duration = duration.ok().filter(SignedDuration::is_positive);
    duration.ok_or("not a duration such as 90s, 15m, 2h or 3d")
}
