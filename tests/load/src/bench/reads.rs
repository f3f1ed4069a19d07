//! Product reads: as many as connections can ask for one after another, and at a fixed rate whatever the answers take.

use super::Setup;
use super::raw::Connection;
use super::report::Report;
use crate::latency::{histogram, micros};
use crate::popularity::Zipf;
use hdrhistogram::Histogram;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use shop_contract::api::PRODUCTS;
use shop_contract::api::product::CatalogProduct;
use shop_kit_tls::Tls;
use shop_workload::closed_loop::ClosedLoop;
use shop_workload::open_loop::Queue;
use shop_workload::schedule::even;
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::Instant;
use uuid::Uuid;

/// Most wanted first.
#[derive(Clone)]
pub struct Wanted {
    pub products: Vec<Uuid>,
    pub zipf: Zipf,
    /// Every third request is for the list, as in the journey `Browse`.
    pub with_list: bool,
    /// Lines for each connection in turn.
    pub headers: Vec<String>,
}

impl Wanted {
    pub fn of(products: &[CatalogProduct]) -> Arc<Self> {
        let products: Vec<Uuid> = products.iter().map(|product| product.id).collect();
        Arc::new(Self {
            zipf: Zipf::new(products.len()),
            products,
            with_list: false,
            headers: vec![String::new()],
        })
    }

    pub fn path(&self, random: &mut StdRng) -> String {
        if self.with_list && random.random_ratio(1, 3) {
            return format!("{PRODUCTS}?limit=20");
        }
        format!("{PRODUCTS}/{}", self.products[self.zipf.rank(random.random())])
    }
}

pub struct Read {
    pub times: Histogram<u64>,
    pub failed: u64,
    /// Of the edge cache.
    pub hits: u64,
    pub seconds: f64,
}

impl Read {
    fn new() -> Self {
        Self {
            times: histogram(),
            failed: 0,
            hits: 0,
            seconds: 0.0,
        }
    }

    async fn one(&mut self, connection: &mut Connection, path: &str, since: Instant) -> anyhow::Result<()> {
        self.failed += u64::from(connection.get(path).await? != 200);
        self.hits += u64::from(connection.was_hit());
        self.times.saturating_record(micros(since.elapsed()));
        Ok(())
    }

    pub fn per_second(&self) -> f64 {
        self.times.len() as f64 / self.seconds
    }

    pub fn ms(&self, quantile: f64) -> f64 {
        self.times.value_at_quantile(quantile) as f64 / 1_000.0
    }
}

pub async fn measure(setup: &Setup<'_>, report: &mut Report) -> anyhow::Result<()> {
    let (wanted, bench) = (Wanted::of(&setup.products), setup.bench);
    // Fills the cache; not counted.
    as_fast_as_answered(&setup.gateway, None, &wanted, bench.users, bench.lasting / 4).await?;
    let before = setup.meter.sample();
    let read = as_fast_as_answered(&setup.gateway, None, &wanted, bench.users, bench.lasting).await?;
    report.add_cpu("cached read", &setup.meter.since(&before), read.times.len() as f64);
    report.add("cached reads through the gateway /s", read.per_second());
    report.add("cached reads through the gateway p99 ms", read.ms(0.99));
    failed(report, read.failed);
    let read = scheduled(&setup.gateway, &wanted, bench.users, bench.reads, bench.lasting).await?;
    report.add("cached reads, scheduled, answered /s", read.per_second());
    report.add("cached reads, scheduled, p50 ms", read.ms(0.5));
    report.add("cached reads, scheduled, p99 ms", read.ms(0.99));
    failed(report, read.failed);
    Ok(())
}

pub fn failed(report: &mut Report, count: u64) {
    if count > 0 {
        report.note(format!("{count} reads in one measurement were not answered with 200"));
    }
}

/// Each connection asks again once it has its answer.
pub async fn as_fast_as_answered(
    base: &str,
    tls: Option<&Tls>,
    wanted: &Arc<Wanted>,
    connections: u32,
    lasting: Duration,
) -> anyhow::Result<Read> {
    let (begun, mut readers) = (Instant::now(), JoinSet::new());
    let load = ClosedLoop::lasting(lasting);
    for number in 0..connections {
        let (base, wanted) = (base.to_owned(), wanted.clone());
        let (tls, mut worker) = (tls.cloned(), load.worker());
        readers.spawn(async move {
            let (mut random, mut read) = (StdRng::seed_from_u64(rand::random()), Read::new());
            let mut connection = Connection::open(&base, tls.as_ref()).await?;
            connection
                .headers
                .clone_from(&wanted.headers[number as usize % wanted.headers.len()]);
            while worker.next_turn().await {
                read.one(&mut connection, &wanted.path(&mut random), Instant::now())
                    .await?;
            }
            Ok(read)
        });
    }
    gather(readers, begun).await
}

/// Requests are due at fixed times and taken by whichever connection is free; each counts from when it was due.
pub async fn scheduled(
    base: &str,
    wanted: &Arc<Wanted>,
    connections: u32,
    rate: u32,
    lasting: Duration,
) -> anyhow::Result<Read> {
    let (begun, mut readers) = (Instant::now(), JoinSet::new());
    let queue = Arc::new(Queue::new(even(rate.into(), lasting), lasting * 2));
    for _ in 0..connections {
        let (base, wanted, queue) = (base.to_owned(), wanted.clone(), queue.clone());
        readers.spawn(async move {
            let (mut random, mut read) = (StdRng::seed_from_u64(rand::random()), Read::new());
            let mut connection = Connection::open(&base, None).await?;
            while let Some(due) = queue.next_due().await {
                read.one(&mut connection, &wanted.path(&mut random), due).await?;
            }
            Ok(read)
        });
    }
    gather(readers, begun).await
}

async fn gather(mut readers: JoinSet<anyhow::Result<Read>>, begun: Instant) -> anyhow::Result<Read> {
    let mut all = Read::new();
    while let Some(done) = readers.join_next().await {
        let some = done??;
        all.times.add(some.times)?;
        all.failed += some.failed;
        all.hits += some.hits;
    }
    all.seconds = begun.elapsed().as_secs_f64();
    Ok(all)
}
