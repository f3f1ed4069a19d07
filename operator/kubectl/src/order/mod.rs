//! `kubectl shop order`: what each database knows of an order. Its id does not tell its shard, so all are asked.

mod stock;

use crate::Answer;
use crate::cluster::{AT_ONCE, TIMEOUT, refuse};
use crate::logs::{self, Id};
use crate::shards::{self, Shard};
use crate::shop::Shop;
use crate::terminal::{Format, Output, Screen, note};
use anyhow::{Context as _, Result, ensure};
use futures::StreamExt;
use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use shop_contract::currency;
use shop_contract::database::{CATALOG, INVENTORY, ORDERS, PAYMENTS};
use shop_plan::component::observability::LOGS;
use shop_plan::component::postgres::{CONTAINER, READ_ONLY};
use uuid::Uuid;

const CLOCK_SKEW_MILLISECONDS: u128 = 10_000;
/// The part of `payments.sql` that only the database `payments` can answer.
const FINDINGS: &str = "union all select first_seen, 'violation', concat(invariant, ': ', detail) \
    from reconciliation_findings where object = 'order/' || :id and resolved_at is null";
/// Precedes the name of a shard that was asked for the payment.
const PAYMENTS_IN: &str = "payments in ";
const UNSEEN_ORDERS: &str = "synthetic orders, including those of drills, are removed after ten minutes; \
    detached monthly partitions and the shop_former_… schemas left by a restore are not searched";

#[derive(clap::Args)]
pub struct Arguments {
    /// ID of the order
    #[arg(value_parser = |text: &str| text.parse::<Uuid>().map_err(|_| "an order ID must be a UUID"))]
    id: Uuid,
    /// Omit the trace and the log lines
    #[arg(long)]
    no_trace: bool,
    #[command(flatten)]
    format: Format,
}

/// What is null does not exist, unless its database is among `not_asked`.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
struct Order {
    id: Uuid,
    shard: Option<String>,
    order: Value,
    payment: Value,
    stock: Value,
    history: Vec<Step>,
    not_asked: Vec<String>,
}

#[derive(Debug, Serialize, Deserialize)]
struct Step {
    time: Timestamp,
    of: String,
    what: String,
}

pub async fn show(shop: &Shop, arguments: &Arguments) -> Result<Answer> {
    let (id, shards) = (arguments.id, shards::serving(shop).await?);
    let mut questions = Vec::new();
    for shard in &shards {
        let sql = match shard.database.as_str() {
            CATALOG => include_str!("catalog.sql").to_owned(),
            INVENTORY if shop.has_stock_in_shards() => include_str!("inventory.sql").to_owned(),
            PAYMENTS => include_str!("payments.sql").replace(":findings", FINDINGS),
            ORDERS => include_str!("orders.sql").to_owned(),
            _ => continue,
        };
        questions.push((shard.name.clone(), shard, sql));
        if shard.database == ORDERS && shop.status.payment_transfer.as_ref().is_some_and(|it| it.has_begun()) {
            let sql = include_str!("payments.sql").replace(":findings", "");
            questions.push((format!("{PAYMENTS_IN}{}", shard.name), shard, sql));
        }
    }
    let ask = async |(name, shard, sql): (String, &Shard, String)| (name, query(shop, shard, &sql, id).await);
    let mut answers: Vec<_> = futures::stream::iter(questions)
        .map(ask)
        .buffered(AT_ONCE)
        .collect()
        .await;
    prefer_payment_in_shard(&mut answers);
    stock::prefer_shards(&mut answers);
    let order = gather(id, answers)?;
    let mut text = arguments.format.print(&order, |screen| print(screen, &order));
    if arguments.format.output == Output::Text && !arguments.no_trace && shop.store(LOGS).is_some() {
        match logs::trace(shop, Id::Order(id)).await {
            Ok(trace) => text += &format!("\n{trace}"),
            Err(error) => note(format!("{error:#}")),
        }
    }
    Ok(Answer {
        text,
        is_yes: !order.order.is_null(),
    })
}

/// Null when it knows nothing. A synchronous standby has all that was acknowledged.
async fn query(shop: &Shop, shard: &Shard, sql: &str, id: Uuid) -> Result<Value> {
    let synchronous = || shard.standbys().find(|member| member.role == shards::Role::Synchronous);
    let member = shard.primary().filter(|primary| primary.ready).or_else(synchronous);
    let pod = &member.context("it has no ready primary")?.pod;
    let login = format!(
        "dbname={} options='-c {READ_ONLY}=on -c statement_timeout=10s'",
        shard.database
    );
    // Ids of orders and of events begin with their milliseconds, by clocks that may differ.
    let since = Uuid::from_u128(id.as_u128().saturating_sub(CLOCK_SKEW_MILLISECONDS << 80));
    let sql = sql
        .replace(":id", &format!("'{id}'"))
        .replace(":since", &format!("'{since}'"));
    let command = ["psql", "-XAtq", "-d", &login, "-c", &sql];
    let row = shop.cluster.exec(pod, CONTAINER, &command, TIMEOUT).await?;
    Ok(if row.trim().is_empty() {
        Value::Null
    } else {
        serde_json::from_str(&row)?
    })
}

/// The database `payments` keeps outdated copies until a day after the transfer. Its findings and events still count.
fn prefer_payment_in_shard(answers: &mut Vec<(String, Result<Value>)>) {
    let has_payment = |(name, answer): &(String, Result<Value>)| {
        name.starts_with(PAYMENTS_IN) && answer.as_ref().is_ok_and(|found| !found["state"].is_null())
    };
    if !answers.iter().any(has_payment) {
        return;
    }
    answers.retain(|(name, answer)| answer.is_ok() || !name.starts_with(PAYMENTS_IN));
    for (name, answer) in answers {
        if let (true, Ok(found)) = (name.starts_with(PAYMENTS) && !name.starts_with(PAYMENTS_IN), answer) {
            found["state"] = Value::Null;
            if let Some(history) = found["history"].as_array_mut() {
                history.retain(|step| step["of"] == "violation" || step["of"] == "event");
            }
        }
    }
}

fn gather(id: Uuid, answers: Vec<(String, Result<Value>)>) -> Result<Order> {
    let mut all = Order { id, ..Order::default() };
    let (mut silent, mut is_asked) = (Vec::new(), false);
    for (shard, answer) in answers {
        is_asked |= shard.starts_with(ORDERS);
        let mut found = match answer {
            Ok(found) => found,
            Err(error) => {
                silent.push((shard, error));
                continue;
            }
        };
        let Some(history) = found.as_object_mut().and_then(|fields| fields.remove("history")) else {
            continue;
        };
        all.history.extend(Vec::<Step>::deserialize(history)?);
        match () {
            () if shard.starts_with(CATALOG) || shard.starts_with(INVENTORY) => {
                stock::add_states(&mut all.stock, &found["state"]);
            }
            () if shard.starts_with(PAYMENTS) && found["state"].is_null() => {}
            () if shard.starts_with(PAYMENTS) => all.payment = found,
            () => (all.order, all.shard) = (found, Some(shard)),
        }
    }
    all.history.sort_by_key(|step| step.time);
    // It is in one shard only.
    silent.retain(|(shard, _)| all.order.is_null() || !shard.starts_with(ORDERS));
    let is_absent = is_asked && !silent.iter().any(|(shard, _)| shard.starts_with(ORDERS));
    all.not_asked = silent
        .iter()
        .map(|(shard, error)| format!("{shard}: {error:#}"))
        .collect();
    if all.order.is_null() {
        ensure!(
            is_absent,
            "it is unknown whether order {id} exists:\n{}",
            all.not_asked.join("\n")
        );
        let has_traces = !all.history.is_empty() || !all.payment.is_null();
        ensure!(has_traces, refuse(format!("no shard has order {id}; {UNSEEN_ORDERS}")));
    }
    Ok(all)
}

fn print(screen: &mut Screen, all: &Order) {
    let Order { id, order, payment, .. } = all;
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let money =
        |of: &Value, minor: &Value| currency::format(minor.as_i64().unwrap_or_default(), &text(&of["currency"]));
    let because = |reason: &Value| reason.as_str().map(|reason| format!(" ({reason})")).unwrap_or_default();
    let is_silent = |database: &&str| all.not_asked.iter().any(|shard| shard.starts_with(database));
    let none = |databases: &[&str]| match databases.iter().any(is_silent) {
        true => "unknown".to_owned(),
        false => "none".to_owned(),
    };
    match &all.shard {
        None => screen.entry("order", &format!("{id} is in no shard; {UNSEEN_ORDERS}")),
        Some(shard) => {
            let (status, reason) = (text(&order["status"]), because(&order["cancelReason"]));
            let synthetic = if order["synthetic"] == true { ", synthetic" } else { "" };
            screen.entry(
                "order",
                &format!(
                    "{id} {status}{reason}, {}{synthetic}",
                    money(order, &order["totalMinor"])
                ),
            );
            screen.entry("customer", &format!("{} in {shard}", text(&order["customer"])));
        }
    }
    for line in order["lines"].as_array().into_iter().flatten() {
        let (quantity, product, price) = (
            &line["quantity"],
            text(&line["product"]),
            money(order, &line["priceMinor"]),
        );
        screen.entry("line", &format!("{quantity} of {product} at {price}"));
    }
    let paid = payment["state"].as_str().map(|state| {
        let (amount, refunded) = (
            money(payment, &payment["amountMinor"]),
            money(payment, &payment["refundedMinor"]),
        );
        format!(
            "{state}{}, {amount}, of which {refunded} refunded",
            because(&payment["reason"])
        )
    });
    screen.entry("payment", &paid.unwrap_or_else(|| none(&[PAYMENTS])));
    screen.entry(
        "stock",
        &all.stock
            .as_str()
            .map_or_else(|| none(&[CATALOG, INVENTORY]), str::to_owned),
    );
    all.not_asked.iter().for_each(|why| screen.entry("not queried", why));
    screen.text.push('\n');
    let rows = all
        .history
        .iter()
        .map(|step| [format!("{:.3}", step.time), step.of.clone(), step.what.clone()]);
    screen.table(["time", "of", "what"], &Vec::from_iter(rows));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::Refusal;
    use anyhow::anyhow;
    use serde_json::json;

    #[test]
    fn the_payment_in_a_shard_replaces_its_old_copy() {
        let step = |of| json!({"time": "2027-01-01T00:00:00Z", "of": of, "what": ""});
        let in_shard = json!({"state": "refunded", "history": [step("provider")]});
        let old = json!({"state": "captured", "history": [step("provider"), step("violation")]});
        let mut answers = vec![
            ("orders-0".into(), Ok(json!({"status": "cancelled", "history": []}))),
            ("payments in orders-0".into(), Ok(in_shard)),
            ("payments in orders-1".into(), Err(anyhow!("down"))),
            ("payments-0".into(), Ok(old)),
        ];
        prefer_payment_in_shard(&mut answers);
        let found = gather(Uuid::nil(), answers).unwrap();
        assert_eq!(found.payment["state"], "refunded");
        assert_eq!((found.history.len(), found.not_asked.len()), (2, 0));
    }

    #[test]
    fn an_order_is_absent_only_when_every_shard_says_so() {
        let with = |first: Result<Value>, second: Result<Value>| {
            let payments = ("payments-0".into(), Err(anyhow!("down")));
            gather(
                Uuid::nil(),
                vec![("orders-0".into(), first), ("orders-1".into(), second), payments],
            )
        };
        assert!(with(Ok(Value::Null), Ok(Value::Null)).unwrap_err().is::<Refusal>());
        assert!(!with(Ok(Value::Null), Err(anyhow!("down"))).unwrap_err().is::<Refusal>());
        assert!(!gather(Uuid::nil(), Vec::new()).unwrap_err().is::<Refusal>());
        let found = with(Err(anyhow!("down")), Ok(json!({"status": "placed", "history": []}))).unwrap();
        assert_eq!(found.not_asked, ["payments-0: down"]);
        let mut screen = Screen::new(80);
        print(&mut screen, &found);
        assert!(
            screen.text.contains("payment      unknown\nstock        none\n"),
            "{}",
            screen.text
        );
    }
}
