//! What tracing costs. The APIs of product, inventory and order run twice on loopback, over the shop's own datastores:
//! once without tracing, once exporting to the shop's collector. The shop's workers follow what an order's event says,
//! so nothing has to be rolled out between two measurements.

use super::pairs::Comparison;
use super::program::{Program, TOKEN_SEED};
use super::reads::{Wanted, as_fast_as_answered};
use super::report::{Report, median};
use super::{Setup, processes, saga};
use crate::customer::sign;
use crate::target;
use anyhow::{Result, ensure};
use futures::future::try_join_all;
use shop_client::payment_token::PAYS;
use shop_contract::api::Role;
use shop_contract::env;
use shop_kit_telemetry::trace::SpanContext;
use shop_kit_token::Signer;
use std::collections::BTreeMap;
use std::path::Path;
use std::time::{Duration, Instant};

const PAIRS: usize = 10;
const GOAL_PERCENT: f64 = 5.0;
/// As the gateway samples them by default; of checkouts it samples all.
const SAMPLED_READS: f64 = 0.01;
/// After the last order is confirmed, for mails and analytics, and for the last spans to be stored.
const SETTLE: Duration = Duration::from_secs(3);

/// What a process is called that runs several services.
const SERVER: &str = "shop-server";

const NOTES: [&str; 3] = [
    "tracing: 10 alternating pairs; medians, and in brackets the 98 % confidence interval of what is added",
    "tracing: on = 1 % of reads and all checkouts sampled and sent to the shop's collector; off = copies of the same \
     APIs without tracing, whose orders the shop's workers handle unsampled",
    "tracing: the gateway is bypassed, so its spans are not measured; metrics, scraping and the collection of logs \
     run on both sides; `all pods` includes datastores, collector and stores, and what they use when idle",
];

type Figures = Vec<(&'static str, f64)>;

pub async fn measure(setup: &Setup<'_>, report: &mut Report) -> Result<()> {
    let (Some(bin), Some(collector)) = (&setup.bench.bin, &setup.bench.otlp_endpoint) else {
        report.note("the cost of tracing was left out: --bin and --otlp-endpoint are needed".to_owned());
        return Ok(());
    };
    let off = Side::start(setup, bin, "").await?;
    let on = Side::start(setup, bin, &target::url(collector)?).await?;
    compare("cached read", [&off, &on], async |side| side.reads(setup).await, report).await?;
    compare(
        "checkout",
        [&off, &on],
        async |side| side.checkouts(setup).await,
        report,
    )
    .await?;
    for program in on.programs() {
        let (exported, dropped) = (program.spans("exported").await?, program.spans("dropped").await?);
        if exported == 0.0 || dropped > 0.0 {
            report.note(format!(
                "tracing: NOT VALID, an API exported {exported} spans and dropped {dropped}"
            ));
        }
    }
    NOTES.into_iter().for_each(|note| report.note(note.to_owned()));
    Ok(())
}

async fn compare(
    what: &str,
    [off, on]: [&Side; 2],
    run: impl AsyncFn(&Side) -> Result<Figures>,
    report: &mut Report,
) -> Result<()> {
    // Fills caches and opens connections; not counted.
    let (names, _) = (run(off).await?, run(on).await?);
    let mut pairs = Vec::new();
    for pair in 1..=PAIRS {
        eprintln!("tracing, {what}: pair {pair} of {PAIRS}");
        pairs.push(if pair % 2 == 0 {
            (run(off).await?, run(on).await?)
        } else {
            let on = run(on).await?;
            (run(off).await?, on)
        });
    }
    for (index, (name, _)) in names.iter().enumerate() {
        let pairs: Vec<_> = pairs.iter().map(|(off, on)| (off[index].1, on[index].1)).collect();
        let name = format!("tracing, {what}: {name}");
        report.comparisons.push(Comparison::new(name, &pairs, GOAL_PERCENT));
    }
    Ok(())
}

struct Side {
    product: Program,
    inventory: Program,
    order: Program,
}

impl Side {
    /// An empty `collector` is none.
    async fn start(setup: &Setup<'_>, bin: &Path, collector: &str) -> Result<Self> {
        let mut settings = vec![(env::OTLP_ENDPOINT, collector)];
        let product = Program::start(setup, bin, "product", &settings).await?;
        let inventory = Program::start(setup, bin, "inventory", &settings).await?;
        settings.extend([(env::PRODUCT_URL, &*product.api), (env::INVENTORY_URL, &*inventory.api)]);
        let order = Program::start(setup, bin, "order", &settings).await?;
        Ok(Self {
            product,
            inventory,
            order,
        })
    }

    fn programs(&self) -> [&Program; 3] {
        [&self.product, &self.inventory, &self.order]
    }

    /// Milliseconds so far, by process: these copies and those in pods.
    fn cpu(&self) -> Result<BTreeMap<String, f64>> {
        let own = self.programs().into_iter().map(Program::cpu).sum::<Result<f64>>()?;
        let mut all = processes::cpu();
        *all.entry(SERVER.to_owned()).or_default() += own;
        Ok(all)
    }

    async fn reads(&self, setup: &Setup<'_>) -> Result<Figures> {
        let (wanted, bench) = (Wanted::traced(setup, Some(SAMPLED_READS)), setup.bench);
        let before = self.product.cpu()?;
        let read = as_fast_as_answered(&self.product.api, &wanted, bench.users, bench.lasting / 2).await?;
        ensure!(read.failed == 0, "{} reads were not answered with 200", read.failed);
        let cpu = (self.product.cpu()? - before) / read.times.len() as f64;
        Ok(vec![("p50 ms", read.ms(0.5)), ("CPU ms, product", cpu)])
    }

    async fn checkouts(&self, setup: &Setup<'_>) -> Result<Figures> {
        let (signer, before, begun) = (&Signer::from_seed(TOKEN_SEED)?, self.cpu()?, Instant::now());
        let buyers = setup.customers.iter().map(async |customer| {
            let token = sign(signer, customer.id, Role::Customer);
            let (client, mut millis) = (setup.client.at(&self.order.api).with_token(&token), Vec::new());
            while begun.elapsed() < setup.bench.lasting / 2 {
                let product = setup.products[rand::random_range(0..setup.products.len())].id;
                let (client, since) = (
                    client.with_traceparent(&SpanContext::root(true).to_string()),
                    Instant::now(),
                );
                match client.buy(product, PAYS).await {
                    Ok(_) => millis.push(since.elapsed().as_secs_f64() * 1_000.0),
                    Err(error) if error.kind() == "out-of-stock" || error.may_have_succeeded() => {}
                    Err(error) => return Err(error),
                }
            }
            Ok(millis)
        });
        let millis = try_join_all(buyers).await?.concat();
        ensure!(!millis.is_empty(), "no checkout succeeded: is there stock?");
        saga::drained(setup).await?;
        tokio::time::sleep(SETTLE).await;
        let cpu = processes::per(&before, &self.cpu()?, millis.len() as f64);
        let services = cpu
            .iter()
            .filter(|(name, _)| name.ends_with(" work") || *name == SERVER);
        Ok(vec![
            ("p50 ms", median(&millis)),
            ("CPU ms, services", services.map(|(_, millis)| millis).sum()),
            ("CPU ms, all pods", cpu.values().sum()),
        ])
    }
}
