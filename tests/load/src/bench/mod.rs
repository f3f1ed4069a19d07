//! `shop-load bench`: each part measures its sides in turn, round after round, and reports the median and the ratio.
//! Machine, shop and load generator share the cores; how noisy the machine was is said with the figures.

mod cache;
mod capacity;
mod gateway;
mod inline;
mod noise;
pub mod overhead;
mod overload;
mod pairs;
mod processes;
mod raw;
mod reads;
mod report;
mod saga;
mod sql;

use crate::access;
use crate::arguments::{Access, Bench, Part};
use crate::client::connect;
use crate::customer::{Customer, register, signer};
use crate::latency::Latencies;
use crate::load::checkout::Recorder;
use crate::load::pause::Pauses;
use crate::load::products;
use crate::order_log::OrderLog;
use crate::target;
use report::Report;
use shop_client::Client;
use shop_contract::api::product::CatalogProduct;

/// What every part uses.
pub struct Setup<'a> {
    pub bench: &'a Bench,
    pub gateway: String,
    pub client: Client,
    pub customers: Vec<Customer>,
    pub products: Vec<CatalogProduct>,
    pub recorder: Recorder,
    pub opened: access::Opened,
}

pub async fn run(access: &Access, bench: &Bench) -> anyhow::Result<bool> {
    let gateway = target::url(&access.gateway)?;
    let client = connect(&gateway)?;
    let mut report = Report::default();
    // Before anything else: what the shop needs while nobody asks for anything.
    if wanted(bench, Part::Memory) {
        report.memory = processes::memory();
    }
    let customers = register(&client, signer(access.token_seed.as_deref())?, bench.users).await?;
    let setup = Setup {
        bench,
        gateway,
        products: products(&client).await?,
        client,
        customers,
        recorder: Recorder {
            log: OrderLog::nowhere(),
            latencies: Latencies::default(),
            pauses: Pauses::default(),
        },
        opened: access::open(access)?,
    };
    if bench.only.contains(&Part::Capacity) {
        anyhow::ensure!(bench.only.len() == 1, "capacity is measured alone");
        return capacity::run(&setup).await.map(|()| true);
    }
    for round in 1..=bench.rounds {
        eprintln!("round {round} of {}", bench.rounds);
        report.noise.push(noise::spin());
        match &bench.bare {
            Some(bare) => gateway::beside(bare, access, &setup, &mut report).await?,
            None => one_round(access, &setup, &mut report).await?,
        }
    }
    report.noise.push(noise::spin());
    report.print(bench.output);
    Ok(true)
}

async fn one_round(access: &Access, setup: &Setup<'_>, report: &mut Report) -> anyhow::Result<()> {
    let parts = [
        Part::Inline,
        Part::Saga,
        Part::Reads,
        Part::Edge,
        Part::Cache,
        Part::Overload,
    ];
    for part in parts.into_iter().filter(|part| wanted(setup.bench, *part)) {
        eprintln!("  {part:?}");
        match part {
            Part::Inline => inline::measure(setup, report).await?,
            Part::Saga => saga::measure(setup, report).await?,
            Part::Reads => reads::measure(setup, report).await?,
            Part::Cache => cache::measure(setup, report).await?,
            Part::Edge => gateway::edge(access, setup, report).await?,
            Part::Overload => overload::measure(setup, report).await?,
            Part::Memory | Part::Capacity => {}
        }
    }
    Ok(())
}

fn wanted(bench: &Bench, part: Part) -> bool {
    bench.only.is_empty() && bench.bare.is_none() && part != Part::Overload || bench.only.contains(&part)
}
