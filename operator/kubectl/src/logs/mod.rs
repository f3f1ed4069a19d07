//! `kubectl shop logs` and `trace`: from the shop's log store, and without one from its pods.

mod pods;
mod print;
#[cfg(test)]
mod tests;
mod waterfall;

use crate::cluster::{Forward, refuse};
use crate::duration;
use crate::shop::Shop;
use crate::terminal::note;
use anyhow::{Context as _, bail, ensure};
use jiff::{SignedDuration, Timestamp};
use shop_collector::record::{LOG, Record, SPAN};
use shop_contract::port::VICTORIA_LOGS;
use shop_contract::request_id::root_span;
use shop_plan::component::observability::LOGS;
use std::time::Duration;
use uuid::Uuid;

/// Of one order, the first ones: a customer may have looked at it any number of times.
const MAX_TRACES: usize = 20;
const MAX_RECORDS: usize = 2000;
/// Longer than the store works on a query.
const DEADLINE: Duration = Duration::from_secs(40);

#[derive(clap::Args)]
pub struct TraceArguments {
    /// Order or request ID (a UUID with dashes), or trace ID (32 hexadecimal digits).
    #[arg(value_parser = id)]
    pub id: Id,
}

#[derive(clap::Args)]
pub struct LogsArguments {
    /// Order, request or trace ID, or LogsQL such as `level:error part:payment` or `* | stats by (pod) count()`.
    /// Without a log store, only words and `FIELD:VALUE` are supported.
    #[arg(default_value = "*")]
    query: Vec<String>,
    /// How far to look back, such as `90s`, `2h` or `3d`.
    #[arg(long, default_value = "15m", value_parser = duration)]
    since: SignedDuration,
    /// Maximum number of lines to print; the latest lines are kept.
    #[arg(long, default_value_t = 200, value_parser = clap::value_parser!(u32).range(1..))]
    limit: u32,
    /// Read pod logs instead of the log store, for example when the store is down.
    #[arg(long)]
    from_pods: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Id {
    Order(Uuid),
    Trace(u128),
}

pub async fn trace(shop: &Shop, id: Id) -> anyhow::Result<String> {
    ensure!(
        shop.store(LOGS).is_some(),
        "shop {} stores no traces: set spec.observability.mode to embedded, or query your own trace store",
        shop.name
    );
    let filter = match id {
        Id::Trace(trace) => format!("trace_id:=\"{trace:032x}\""),
        Id::Order(order) => format!(
            "(signal:={LOG} order_id:=\"{order}\") or trace_id:in(order_id:=\"{order}\" trace_id:* \
             | stats by (trace_id) min(_time) as began | first {MAX_TRACES} by (began) | fields trace_id)"
        ),
    };
    let records = search(
        shop,
        &[("query", &format!("{filter} | first {MAX_RECORDS} by (_time)"))],
    )
    .await?;
    ensure!(!records.is_empty(), refuse(not_found(id, &shop.name)));
    if records.len() == MAX_RECORDS {
        note(format!("These are only the first {MAX_RECORDS} spans and log lines."));
    }
    let (spans, lines): (Vec<_>, Vec<_>) = records.into_iter().partition(|record| record.get("signal") == SPAN);
    if spans.is_empty() {
        note(not_found(id, &shop.name));
    }
    let heading = if lines.is_empty() { "no log lines" } else { "logs" };
    Ok(format!(
        "{}{heading}\n{}",
        waterfall::traces(&spans),
        print::lines(&lines)
    ))
}

pub async fn logs(shop: &Shop, arguments: LogsArguments) -> anyhow::Result<String> {
    let LogsArguments {
        query,
        since,
        limit,
        from_pods,
    } = arguments;
    let query = query.join(" ");
    let from_pods = from_pods || shop.store(LOGS).is_none();
    let mut lines = if from_pods {
        pods::read(shop, &pods::Filter::parse(&query)?, since).await?
    } else {
        let start = Timestamp::now().saturating_sub(since)?.max(Timestamp::UNIX_EPOCH);
        let parameters = [
            ("query", &*with_ids(query)),
            ("extra_stream_filters", &format!("{{signal={LOG:?}}}")),
            ("start", &start.to_string()),
            ("limit", &limit.to_string()),
        ];
        search(shop, &parameters).await?
    };
    lines.sort_by_cached_key(Record::time);
    lines.drain(..lines.len().saturating_sub(limit as usize));
    if lines.is_empty() {
        note(format!(
            "No line from the last {since:#} matches; use --since to search further back. Searches are \
             case-sensitive, and levels are in lower case."
        ));
        if from_pods {
            note(
                "Only running containers were read; use kubectl logs --previous for the last lines of a crashed \
                 container.",
            );
        }
    } else if lines.len() == limit as usize {
        note(format!("Showing the latest {limit} lines; use --limit to show more."));
    }
    Ok(print::lines(&lines))
}

async fn search(shop: &Shop, parameters: &[(&str, &str)]) -> anyhow::Result<Vec<Record>> {
    let pod = shop.store(LOGS).context("there is no log store")?;
    let path = shop_collector::url("", shop_collector::QUERY, parameters);
    let answer = async {
        Forward::to(&shop.cluster, &pod, VICTORIA_LOGS)
            .await?
            .get(&path, DEADLINE)
            .await
    };
    let (status, text) = answer
        .await
        .context("cannot query the log store (logs --from-pods works without it)")?;
    match status.as_u16() {
        200 => Record::from_lines(&text).context("the log store's response is unreadable"),
        400 | 422 => bail!("the log store refuses the query: {}", text.trim()),
        _ => bail!("the log store responded with {status}: {}", text.trim()),
    }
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
        Err(_) => Err("expected an order or request ID (a UUID with dashes) or a trace ID (32 hexadecimal digits)"),
    }
}
