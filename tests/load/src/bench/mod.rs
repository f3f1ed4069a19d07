//! `shop-load bench`: each part measures its sides in turn, round after round, and reports the median and the ratio.
//! Machine, shop and load generator share the cores; how noisy the machine was is said with the figures.

mod cache;
mod capacity;
mod cgroup;
pub mod compare;
mod costs;
mod gateway;
mod idle;
mod inline;
mod meter;
mod noise;
pub mod overhead;
mod overload;
mod pairs;
mod prediction;
mod processes;
mod raw;
mod reads;
mod report;
mod saga;
mod sql;

use crate::access;
use crate::arguments::{Access, Bench, Part};
use crate::client::connect;
use crate::customer::{Customer, register, start_sessions};
use crate::latency::Latencies;
use crate::load::checkout::Recorder;
use crate::load::pause::Pauses;
use crate::load::products;
use crate::order_log::OrderLog;
use crate::target;
use meter::Meter;
use report::{Report, write_json};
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
    pub meter: Meter,
}

pub async fn run(access: &Access, bench: &Bench) -> anyhow::Result<bool> {
    let gateway = target::url(&access.gateway)?;
    let client = connect(&gateway)?;
    let (mut report, meter) = (Report::default(), Meter::new(bench)?);
    // Before anything else: what the shop needs while nobody asks for anything.
    if wanted(bench, Part::Memory) {
        report.memory = processes::memory();
    }
    for round in 1..=idle_rounds(bench) {
        eprintln!("idle, round {round}");
        idle::measure(&meter, bench.idle_for, &mut report).await;
        report.noise.push(noise::spin());
    }
    let only_idle = !bench.only.is_empty() && bench.only.iter().all(|part| matches!(part, Part::Idle | Part::Memory));
    if only_idle {
        return finish(bench, report);
    }
    // A token that is signed here has no session, so a checkout with it would skip the session check.
    let customers = register(&client, None, bench.users).await?;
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
        meter,
    };
    if bench.only.contains(&Part::Capacity) {
        anyhow::ensure!(bench.only.len() == 1, "capacity is measured alone");
        return capacity::run(&setup).await.map(|()| true);
    }
    for round in 1..=bench.rounds {
        eprintln!("round {round} of {}", bench.rounds);
        start_sessions(&setup.client, &setup.customers).await?;
        report.noise.push(noise::spin());
        match &bench.bare {
            Some(bare) => gateway::beside(bare, access, &setup, &mut report).await?,
            None => one_round(access, &setup, &mut report).await?,
        }
    }
    finish(bench, report)
}

/// The benchmarks that report a marginal cost need at least one measurement of the idle cost.
fn idle_rounds(bench: &Bench) -> u32 {
    if wanted(bench, Part::Idle) {
        return bench.rounds;
    }
    u32::from(
        [Part::Saga, Part::Reads, Part::Edge]
            .into_iter()
            .any(|part| wanted(bench, part)),
    )
}

fn finish(bench: &Bench, mut report: Report) -> anyhow::Result<bool> {
    report.noise.push(noise::spin());
    report.print(bench.output);
    if let Some(file) = &bench.json {
        write_json(file, &report.json())?;
    }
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
            Part::Idle | Part::Memory | Part::Capacity => {}
        }
    }
    Ok(())
}

fn wanted(bench: &Bench, part: Part) -> bool {
    bench.only.is_empty() && bench.bare.is_none() && part != Part::Overload || bench.only.contains(&part)
}
