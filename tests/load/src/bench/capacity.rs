//! What the capacity model is made of: the work of each part at rest, for a request, a checkout and a log-in, each measured
//! alone. Then the mix of `./shop load`, which neither these figures nor the model's were made from, tests both.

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
use shop_plan::capacity::{Load, Measured};
use shop_workload::open_loop;
use sqlx::Row;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::{Instant, sleep, sleep_until};

/// Journeys a second, of which those that buy nothing are made.
const LOOKING: u32 = 60;
const BUYING: u32 = 8;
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
    requests: f64,
    /// Of these, lists of products.
    lists: f64,
    checkouts: f64,
    used: Amounts,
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
    let mut rounds = Vec::new();
    for round in 1..=setup.bench.rounds {
        eprintln!("round {round} of {}", setup.bench.rounds);
        start_sessions(&setup.client, &setup.customers).await?;
        let (mut looking, mut buying) = (plan(LOOKING), plan(BUYING));
        looking.retain(|it| !matches!(it.journey, Journey::Checkout | Journey::Cart));
        buying.iter_mut().for_each(|it| it.journey = Journey::Checkout);
        rounds.push([
            phase(setup, &pods, &[], 0).await?,
            phase(setup, &pods, &looking, 0).await?,
            phase(setup, &pods, &buying, 0).await?,
            phase(setup, &pods, &[], LOGINS).await?,
            phase(setup, &pods, &plan(JOURNEYS_PER_SECOND), 0).await?,
        ]);
    }
    let measured = figures(setup, &pods, &rounds).await?;
    println!("{measured:#}");
    let sources = &setup.opened.sources;
    sources.locate_payments().await?;
    let shape = Shape {
        pods: pods.iter().map(|(part, pods)| (*part, pods.len())).collect(),
        has_payments_in_shards: !sources.shards_with_payments().is_empty(),
        has_stock_in_shards: sources.locate_stock().await?.shards().is_some(),
    };
    let measured = match shape.is_that_of_the_model() {
        true => Some(serde_json::from_value(measured)?),
        false => {
            eprintln!(
                "this shop has other databases or standbys than the demo, so its figures cannot replace the model's"
            );
            None
        }
    };
    for [.., mix] in &rounds {
        compare(&shape, mix, &model, measured.as_ref());
    }
    Ok(())
}

/// Prints how far the model, and the figures of this run if there are any, are from what the mixed load has used.
fn compare(shape: &Shape<'_>, mix: &Phase, model: &Measured, measured: Option<&Measured>) {
    let load = Load {
        requests: mix.requests / mix.seconds,
        checkouts: mix.checkouts / mix.seconds,
        logins: 0.0,
    };
    let cpu = mix.used.iter().filter(|((what, _), _)| *what == "cpu");
    let used = cpu.map(|(_, millis)| millis).sum::<f64>() / mix.seconds;
    let error = |figures| 100.0 * (shape.millicores(figures, load).values().sum::<f64>() / used - 1.0);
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
async fn figures(setup: &Setup<'_>, pods: &BTreeMap<&str, Vec<String>>, rounds: &[[Phase; 5]]) -> Result<Value> {
    let mut all = json!({});
    for key @ (what, part) in rounds[0][0].used.keys() {
        let of_rounds = |figure: &dyn Fn(&[Phase; 5]) -> f64| median(&Vec::from_iter(rounds.iter().map(figure)));
        let rest = of_rounds(&|[rest, ..]| rest.used[key] / rest.seconds);
        let above = |phase: &Phase| phase.used[key] - rest * phase.seconds;
        let rounded = |figure: f64| (figure.max(0.0) * 1000.0).round() / 1000.0;
        let request = rounded(of_rounds(&|[_, looking, ..]| above(looking) / looking.requests));
        let checkout = rounded(of_rounds(&|[_, _, buying, ..]| above(buying) / buying.checkouts));
        all[what][part] = match *what {
            "bytesPerOrder" => json!(checkout.round()),
            "transactions" => json!({"request": request, "checkout": checkout}),
            _ => json!({
                "rest": rounded(rest / pods[part.as_str()].len() as f64),
                "request": request,
                "checkout": checkout,
                "login": rounded(of_rounds(&|[.., logins, _]| above(logins) / f64::from(LOGINS))),
            }),
        };
    }
    // Whatever is no list counts as much as one product.
    let bytes = async |path| anyhow::Ok(setup.client.get::<Value>(path).await?.to_string().len() as f64);
    let list = bytes(format!("{PRODUCTS}?limit=20")).await?;
    let one = bytes(format!("{PRODUCTS}/{}", setup.products[0].id)).await?;
    let [.., mix] = &rounds[0];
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
