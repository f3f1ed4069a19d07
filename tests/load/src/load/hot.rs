//! Everybody wants the same product: so many units, many more checkouts, all users at once. Exactly the units are sold,
//! and everybody else gets `out-of-stock`.

use super::Run;
use super::checkout::{End, checkout};
use super::report::Outcome;
use crate::arguments::Load;
use crate::customer::sign;
use crate::order_log::Hot;
use anyhow::Context;
use shop_client::payment_token::PAYS;
use shop_client::{Client, StatusCode};
use shop_contract::api::{OrderLine, Role};
use shop_kit_token::Signer;
use shop_workload::closed_loop::{ClosedLoop, Worker};
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio::task::JoinSet;
use tokio::time::Instant;
use uuid::Uuid;

/// Makes exactly `units` of the product free for sale, as a merchant does.
pub async fn put_on_sale(shop: &Client, signer: Option<&Signer>, product: Uuid, units: u32) -> anyhow::Result<()> {
    let signer = signer.context("SHOP_LOAD_TOKEN_SEED is not set: only a merchant may set the stock")?;
    let merchant = shop.with_token(&sign(signer, Uuid::now_v7(), Role::Merchant));
    let free = match merchant.stock(product).await {
        Ok(stock) => stock.on_hand.unwrap_or(0) - stock.reserved.unwrap_or(0),
        Err(error) if error.status == Some(StatusCode::NOT_FOUND) => 0,
        Err(error) => return Err(error.into()),
    };
    let missing = i32::try_from(i64::from(units) - free)?;
    if missing > 0 {
        merchant.restock(product, missing).await?;
    } else if missing < 0 {
        merchant.adjust_stock(product, missing, "load: hot product").await?;
    }
    Ok(())
}

pub async fn run(run: &Arc<Run>, hot: Hot, load: &Load) -> anyhow::Result<Outcome> {
    let (begun, checkouts) = (Instant::now(), ClosedLoop::with_turns(load.checkouts.into()));
    let mut users = JoinSet::new();
    for customer in 0..run.customers.len() {
        let (run, worker) = (run.clone(), checkouts.worker());
        users.spawn(async move { keep_buying(&run, customer, hot.product, worker).await });
    }
    let mut ends: BTreeMap<String, u32> = BTreeMap::new();
    while let Some(done) = users.join_next().await {
        for (end, count) in done?? {
            *ends.entry(end).or_default() += count;
        }
    }
    let count = |end: &str| ends.get(end).copied().unwrap_or(0);
    let (placed, sold_out) = (count("placed"), count("409 out-of-stock"));
    let exact = placed == hot.units.min(load.checkouts) && placed + sold_out == load.checkouts;
    let notes = ends.iter().map(|(end, count)| format!("{end}: {count}")).collect();
    Ok(Outcome {
        holds: exact,
        journeys: load.checkouts as usize,
        seconds: begun.elapsed().as_secs_f64(),
        notes,
        hot: Some((placed, hot.units)),
    })
}

async fn keep_buying(
    run: &Run,
    customer: usize,
    product: Uuid,
    mut worker: Worker,
) -> anyhow::Result<BTreeMap<String, u32>> {
    let (customer, mut ends) = (&run.customers[customer], BTreeMap::new());
    while worker.next_turn().await {
        let client = customer.client(&run.client).await?;
        let lines = vec![OrderLine {
            product_id: product,
            quantity: 1,
        }];
        let end = checkout(&run.recorder, &client, customer.id, Some(lines), PAYS, Instant::now()).await?;
        let end = match end {
            End::Placed(_) => "placed".to_owned(),
            End::Refused(status, kind) => format!("{status} {kind}"),
            End::Unknown => "unknown".to_owned(),
        };
        *ends.entry(end).or_default() += 1;
    }
    Ok(ends)
}
