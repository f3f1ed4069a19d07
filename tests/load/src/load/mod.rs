//! `shop-load load`: customers arrive at times fixed beforehand, or two hundred of them want the same product at once.
//! Ends by itself. In `mixed` requests may fail, because faults are injected meanwhile; what the shop acknowledged is in
//! the log and judged by the audit.

pub mod checkout;
mod hot;
pub mod journey;
mod mixed;
pub mod pause;
mod report;
#[cfg(test)]
mod tests;

use crate::arguments::{Access, Load, Scenario};
use crate::client::{connect, with_retries};
use crate::customer::{Customer, register, signer};
use crate::latency::Latencies;
use crate::order_log::{Hot, Line, OrderLog};
use crate::popularity::Zipf;
use crate::target;
use anyhow::{Context, ensure};
use rand::RngExt;
use shop_client::Client;
use shop_contract::api::product::CatalogProduct;
use std::sync::Arc;
use uuid::Uuid;

/// Most products one run knows.
const PRODUCTS_KNOWN: usize = 1_000;
/// Products the shop lists at once.
const PAGE: u32 = 100;

/// What all journeys of a run share.
pub struct Run {
    pub client: Client,
    pub recorder: checkout::Recorder,
    pub customers: Vec<Customer>,
    /// Most wanted first.
    pub products: Vec<CatalogProduct>,
    pub zipf: Zipf,
    pub tokens: checkout::Tokens,
    pub cancel_percent: u32,
}

pub async fn run(access: &Access, load: &Load) -> anyhow::Result<bool> {
    let client = connect(&target::url(&access.gateway)?)?;
    let (seed, signer) = (
        load.seed.unwrap_or_else(|| rand::rng().random()),
        signer(access.token_seed.as_deref())?,
    );
    eprintln!("seed {seed}");
    let products = products(&client).await?;
    let hot = match load.scenario {
        Scenario::Mixed => None,
        Scenario::Hot => {
            let product = load.product.unwrap_or(products[0].id);
            hot::put_on_sale(&client, signer.as_deref(), product, load.units).await?;
            Some(Hot {
                product,
                units: load.units,
            })
        }
    };
    let customers = register(&client, signer.filter(|_| !load.log_in), load.users).await?;
    eprintln!("{} customers, {} products", customers.len(), products.len());
    let run = Arc::new(Run {
        recorder: checkout::Recorder {
            log: begin(&access.dir, seed, hot, &customers).await?,
            latencies: Latencies::default(),
            pauses: pause::Pauses::default(),
        },
        client,
        customers,
        zipf: Zipf::new(products.len()),
        products,
        tokens: checkout::Tokens::parse(&load.payment)?,
        cancel_percent: load.cancel,
    });
    let outcome = match hot {
        None => mixed::run(&run, seed, load).await?,
        Some(hot) => hot::run(&run, hot, load).await?,
    };
    report::print(&run, &outcome, seed, load.output);
    Ok(outcome.holds)
}

async fn begin(dir: &std::path::Path, seed: u64, hot: Option<Hot>, customers: &[Customer]) -> anyhow::Result<OrderLog> {
    let run = Uuid::now_v7();
    let log = OrderLog::create(dir, run)?;
    let at = jiff::Timestamp::now().to_string();
    log.write(Line::Run { run, at, seed, hot }).await?;
    for customer in customers {
        log.write(Line::Customer { user: customer.id }).await?;
    }
    Ok(log)
}

/// The first products without variants; their order is their popularity.
pub async fn products(shop: &Client) -> anyhow::Result<Vec<CatalogProduct>> {
    let (mut products, mut cursor) = (Vec::new(), None::<String>);
    loop {
        let page = with_retries(async || shop.products(PAGE, cursor.as_deref()).await).await;
        let page = page.context("listing products")?;
        products.extend(page.items.into_iter().filter(|it| it.variants.is_empty()));
        cursor = page.next_cursor.filter(|_| products.len() < PRODUCTS_KNOWN);
        if cursor.is_none() {
            break;
        }
    }
    ensure!(
        !products.is_empty(),
        "the catalogue is empty: seed it first (./shop seed)"
    );
    Ok(products)
}
