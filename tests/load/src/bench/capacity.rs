//! Measures the figures of the capacity model: the work of each component at rest, and for a request, a checkout at two rates
//! and a login, each alone. Other loads, to which no figure is fitted, then test both these figures and the operator's own.

use super::meter::SHOP;
use super::prediction::Shape;
use super::report::median;
use super::{Setup, saga};
use crate::arguments::{CANCELLED_PERCENT, JOURNEYS_PER_SECOND, PAYMENTS};
use crate::customer::start_sessions;
use crate::load::checkout::{Recorder, Tokens};
use crate::load::{Run, journey::run_journey};
use crate::order_log::OrderLog;
use crate::popularity::Zipf;
use crate::schedule::{Arrival, Journey, arrivals};
use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use shop_contract::api::PRODUCTS;
use shop_kit_postgres::Pool;
use shop_plan::capacity::{Load, Measured, UNBATCHED_PER_SHARD};
use shop_workload::open_loop;
use sqlx::Row;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::{Instant, sleep, sleep_until};

/// Journeys a second, of which those that buy nothing are made.
const LOOKING: u32 = 60;
/// Checkouts a second in each shard: as many as are not yet batched, and four times as many.
const BUYING: u32 = UNBATCHED_PER_SHARD as u32;
const BUSY: u32 = 16;
/// The loads that test the figures: journeys a second of the mix of `./shop load`, and checkouts a second.
const MIXED: [u32; 2] = [JOURNEYS_PER_SECOND, 4 * JOURNEYS_PER_SECOND];
const ONLY_CHECKOUTS: [u32; 2] = [2, 48];
const FITTED_SHARDS: u16 = 2;
const LOGINS: u32 = 100;
/// For mails, analytics and spans.
const SETTLE: Duration = Duration::from_secs(3);
/// Transactions so far, and the bytes of the tables whose rows stay.
const TOTALS: &str = "select (select xact_commit::float8 from pg_stat_database where datname = current_database()),
    (select sum(pg_total_relation_size(relid))::float8 from pg_stat_user_tables
     where relname !~ '(inbox|outbox|idempotency)$|^provider_')";

/// By what is counted, and where: `("cpu", "order-work")` in milliseconds.
type Amounts = BTreeMap<(&'static str, String), f64>;

struct Phase {
    seconds: f64,
    /// The seconds in which journeys began. The shop settled for the others.
    loaded_seconds: f64,
    requests: f64,
    /// Of these, lists of products.
    lists: f64,
    checkouts: f64,
    used: Amounts,
}

/// The phases to which the figures are fitted.
struct Round {
    rest: Phase,
    looking: Phase,
    buying: Phase,
    busy: Phase,
    logins: Phase,
}

pub async fn run(setup: &Setup<'_>) -> Result<()> {
    let mut pods = BTreeMap::<&str, Vec<String>>::new();
    for (part, uid) in setup.bench.pods.iter().filter_map(|pod| pod.split_once('=')) {
        pods.entry(part).or_default().push(uid.into());
    }
    ensure!(
        pods.contains_key("order-work"),
        "it takes the demo shop in the size small"
    );
    let model = std::fs::read(setup.bench.model.as_ref().context("no --model")?)?;
    let model = serde_json::from_slice(&model).context("--model does not have the format of measured.json")?;
    let plan = |rate| arrivals(rand::random(), rate, setup.bench.lasting, setup.customers.len());
    let checkouts = |rate| {
        let mut all = plan(rate);
        all.iter_mut().for_each(|it| it.journey = Journey::Checkout);
        all
    };
    let sources = &setup.opened.sources;
    sources.locate_payments().await?;
    let shape = Shape {
        pods: pods.iter().map(|(part, pods)| (*part, pods.len())).collect(),
        has_payments_in_shards: !sources.shards_with_payments().is_empty(),
        has_stock_in_shards: sources.locate_stock().await?.shards().is_some(),
    };
    let shards = u16::try_from(sources.shards.all().len())?;
    let is_fitted = shape.is_that_of_the_model() && shards == FITTED_SHARDS;
    if !is_fitted {
        eprintln!("this shop has other databases, shards or standbys than the demo, so it only tests the model");
    }
    let (mut rounds, mut tests) = (Vec::new(), Vec::new());
    for round in 1..=setup.bench.rounds {
        eprintln!("round {round} of {}", setup.bench.rounds);
        start_sessions(&setup.client, &setup.customers).await?;
        if is_fitted {
            let mut looking = plan(LOOKING);
            looking.retain(|it| !matches!(it.journey, Journey::Checkout | Journey::Cart));
            rounds.push(Round {
                rest: phase(setup, &pods, &[], 0).await?,
                looking: phase(setup, &pods, &looking, 0).await?,
                buying: phase(setup, &pods, &checkouts(BUYING * u32::from(shards)), 0).await?,
                busy: phase(setup, &pods, &checkouts(BUSY * u32::from(shards)), 0).await?,
                logins: phase(setup, &pods, &[], LOGINS).await?,
            });
        }
        for arrivals in MIXED.map(plan).into_iter().chain(ONLY_CHECKOUTS.map(checkouts)) {
            tests.push(phase(setup, &pods, &arrivals, 0).await?);
        }
    }
    let mut measured = None;
    if is_fitted {
        let figures = figures(setup, &pods, &rounds, &tests[0]).await?;
        println!("{figures:#}");
        measured = Some(serde_json::from_value(figures)?);
    }
    for test in &tests {
        compare(&shape, shards, test, &model, measured.as_ref());
    }
    Ok(())
}

/// Prints how far the model, and the figures of this run if there are any, are from what a load has used.
fn compare(shape: &Shape<'_>, shards: u16, test: &Phase, model: &Measured, measured: Option<&Measured>) {
    let load = Load {
        requests: test.requests / test.loaded_seconds,
        checkouts: test.checkouts / test.loaded_seconds,
        logins: 0.0,
        shards,
    };
    let cpu = test.used.iter().filter(|((what, _), _)| *what == "cpu");
    let used = cpu.map(|(_, millis)| millis).sum::<f64>() / test.seconds;
    let idle = Load {
        requests: 0.0,
        checkouts: 0.0,
        ..load
    };
    let error = |figures| {
        let [loaded, idle] = [load, idle].map(|it| shape.millicores(figures, it).values().sum::<f64>());
        let predicted = idle + (loaded - idle) * test.loaded_seconds / test.seconds;
        100.0 * (predicted / used - 1.0)
    };
    let of_this_run = measured.map(|it| format!(", these figures by {:+.0} %", error(it)));
    eprintln!(
        "{:.1} requests and {:.1} checkouts a second took {used:.0} millicores; the model is off by {:+.0} %{} (goal: 20)",
        load.requests,
        load.checkouts,
        error(model),
        of_this_run.unwrap_or_default(),
    );
}

/// In the layout of the model's file.
async fn figures(
    setup: &Setup<'_>,
    pods: &BTreeMap<&str, Vec<String>>,
    rounds: &[Round],
    mix: &Phase,
) -> Result<Value> {
    let mut all = json!({});
    for key @ (what, part) in rounds[0].rest.used.keys() {
        let of_rounds = |figure: &dyn Fn(&Round) -> f64| median(&Vec::from_iter(rounds.iter().map(figure)));
        let rest = of_rounds(&|it| it.rest.used[key] / it.rest.seconds);
        let above = |phase: &Phase| phase.used[key] - rest * phase.seconds;
        let rounded = |figure: f64| (figure.max(0.0) * 1000.0).round() / 1000.0;
        let request = rounded(of_rounds(&|it| above(&it.looking) / it.looking.requests));
        let checkout = rounded(of_rounds(&|it| above(&it.buying) / it.buying.checkouts));
        let batched =
            of_rounds(&|it| (above(&it.busy) - above(&it.buying)) / (it.busy.checkouts - it.buying.checkouts));
        let batching = rounded(checkout - batched.max(0.0));
        all[what][part] = match *what {
            "bytesPerOrder" => json!(of_rounds(&|it| above(&it.busy) / it.busy.checkouts).max(0.0).round()),
            "transactions" => json!({"request": request, "checkout": checkout, "batching": batching}),
            _ => json!({
                "rest": rounded(rest / pods[part.as_str()].len() as f64),
                "request": request,
                "checkout": checkout,
                "batching": batching,
                "login": rounded(of_rounds(&|it| above(&it.logins) / f64::from(LOGINS))),
            }),
        };
    }
    // Whatever is no list counts as much as one product.
    let bytes = async |path| anyhow::Ok(setup.client.get::<Value>(path).await?.to_string().len() as f64);
    let list = bytes(format!("{PRODUCTS}?limit=20")).await?;
    let one = bytes(format!("{PRODUCTS}/{}", setup.products[0].id)).await?;
    all["bytesPerAnswer"] = json!((one + (list - one) * mix.lists / mix.requests).round());
    Ok(all)
}

async fn phase(
    setup: &Setup<'_>,
    pods: &BTreeMap<&str, Vec<String>>,
    arrivals: &[Arrival],
    logins: u32,
) -> Result<Phase> {
    let run = Run {
        client: setup.client.clone(),
        recorder: Recorder {
            log: OrderLog::nowhere(),
            latencies: Default::default(),
            pauses: Default::default(),
        },
        customers: setup.customers.clone(),
        products: setup.products.clone(),
        zipf: Zipf::new(setup.products.len()),
        tokens: Tokens::parse(PAYMENTS)?,
        cancel_percent: CANCELLED_PERCENT,
    };
    let (before, begun) = (so_far(setup, pods).await?, Instant::now());
    for customer in setup.customers.iter().cycle().take(logins as usize) {
        customer.log_in(&setup.client).await?;
    }
    let journey = |number: usize| run_journey(&run, arrivals[number], Instant::now());
    open_loop::try_run(arrivals.iter().map(|arrival| arrival.at), journey).await?;
    if logins == 0 {
        sleep_until(begun + setup.bench.lasting).await;
    }
    sleep(SETTLE).await;
    let (mut used, seconds) = (so_far(setup, pods).await?, begun.elapsed().as_secs_f64());
    used.iter_mut().for_each(|(key, amount)| *amount -= before[key]);
    saga::drained(setup).await?;
    let steps = run.recorder.latencies.summaries();
    let failed = steps.iter().find(|step| step.last_failure.is_some());
    ensure!(failed.is_none(), "the shop does not keep up: {failed:?}");
    let count = |counts: fn(&str) -> bool| {
        let counted = steps.iter().filter(|it| counts(it.step));
        counted.map(|it| it.count as f64).sum()
    };
    Ok(Phase {
        seconds,
        loaded_seconds: setup.bench.lasting.as_secs_f64(),
        requests: count(|step| !step.starts_with("checkout")),
        lists: count(|step| matches!(step, "list products" | "search")),
        checkouts: count(|step| step == "checkout"),
        used,
    })
}

async fn so_far(setup: &Setup<'_>, pods: &BTreeMap<&str, Vec<String>>) -> Result<Amounts> {
    let (sample, mut amounts) = (setup.meter.sample(), Amounts::new());
    for &part in pods.keys() {
        let millis = sample.millis_of(|component| component.strip_prefix(SHOP) == Some(part));
        amounts.insert(("cpu", part.to_owned()), millis);
    }
    let mut add = async |database: &str, pool: &Pool| {
        let read = pool.fetch_one(sqlx::query(TOTALS), |row| Ok((row.try_get(0)?, row.try_get(1)?)));
        let (transactions, bytes): (f64, f64) = read.await?;
        *amounts.entry(("transactions", database.into())).or_default() += transactions;
        *amounts.entry(("bytesPerOrder", database.into())).or_default() += bytes;
        anyhow::Ok(())
    };
    let sources = &setup.opened.sources;
    add("catalog", &sources.catalog).await?;
    add("payments", &sources.payments).await?;
    for shard in sources.shards.all() {
        add("orders", &shard.pool).await?;
    }
    for shard in sources
        .locate_stock()
        .await?
        .shards()
        .into_iter()
        .flat_map(|it| it.all())
    {
        add("inventory", &shard.pool).await?;
    }
    Ok(amounts)
}
