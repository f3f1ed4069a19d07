//! `shop-server lost-orders`: a person decides about paid orders that no shard has. The worker carries it out.

use crate::store::lost_order::{self, Decision};
use anyhow::{Result, ensure};
use clap::builder::NonEmptyStringValueParser;
use shop_kit_postgres::Pool;
use std::collections::BTreeMap;
use uuid::Uuid;

#[derive(clap::Subcommand)]
pub enum LostOrders {
    /// Those that wait for a decision, oldest first: order, customer, amount in minor units. The last line sums them up
    List,
    /// Return their money and their stock; this cannot be taken back
    Refund(Choice),
    /// Leave money and stock as they are, as for goods that were shipped
    Keep(Choice),
}

#[derive(clap::Args)]
pub struct Choice {
    #[arg(required_unless_present = "all")]
    pub orders: Vec<Uuid>,
    /// Instead: all that wait, if they are still as many as `list` has said
    #[arg(long, value_name = "COUNT", conflicts_with = "orders")]
    pub all: Option<usize>,
    /// Your name, which is kept with the decision
    #[arg(long, value_parser = NonEmptyStringValueParser::new())]
    pub by: String,
}

/// Returns what to print.
pub async fn run(verb: LostOrders, payments: &Pool) -> Result<String> {
    let (Choice { mut orders, all, by }, decision, words) = match verb {
        LostOrders::List => return list(payments).await,
        LostOrders::Refund(choice) => (choice, Decision::Refund, "to be refunded"),
        LostOrders::Keep(choice) => (choice, Decision::Keep, "kept"),
    };
    let known = lost_order::decisions(payments, &orders).await?;
    for order in &orders {
        let is_open = known.get(order).is_some_and(|it| *it != Decision::Sent);
        ensure!(
            is_open,
            "order {order} is not lost, or its refund is sent; nothing was changed"
        );
    }
    if let Some(count) = all {
        orders = lost_order::waiting(payments).await?.iter().map(|it| it.id).collect();
        let now = orders.len();
        ensure!(
            now == count,
            "{now} orders wait, not {count}: list them again; nothing was changed"
        );
    }
    let decided = lost_order::decide(payments, &orders, decision, &by).await?;
    Ok(format!("orders {words}: {decided}\n"))
}

async fn list(payments: &Pool) -> Result<String> {
    let waiting = lost_order::waiting(payments).await?;
    let (mut text, mut sums) = (String::new(), BTreeMap::<&str, i64>::new());
    for it in &waiting {
        text += &format!("{} {} {} {}\n", it.id, it.user, it.amount_minor, it.currency);
        *sums.entry(&it.currency).or_default() += it.amount_minor;
    }
    let sums = String::from_iter(
        sums.iter()
            .map(|(currency, sum)| format!(", {sum} minor units of {currency}")),
    );
    Ok(format!("{text}orders that wait: {}{sums}\n", waiting.len()))
}
