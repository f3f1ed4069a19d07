//! `shop-load overhead`: what `spec.observability` costs. Customers ask two shops that differ in nothing else in turn,
//! request by request, so that both have the same load and the same machine at every moment. CPU is that of all their pods,
//! with collector and stores.

use super::pairs::Comparison;
use super::processes;
use super::raw::Connection;
use super::reads::Wanted;
use super::report::median;
use crate::arguments::Overhead;
use crate::client::connect;
use crate::customer::{Customer, register};
use crate::load::products;
use crate::target;
use anyhow::{Context, Result, ensure};
use futures::future::try_join_all;
use rand::SeedableRng;
use rand::rngs::StdRng;
use shop_client::Client;
use shop_client::payment_token::PAYS;
use shop_workload::closed_loop::ClosedLoop;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

const PAIRS: usize = 10;
const GOAL_PERCENT: f64 = 5.0;
/// After the last request, for mails and analytics, and for the last spans to be stored.
const SETTLE: Duration = Duration::from_secs(2);
/// A connection stays with one of the gateway's threads, and it matters whether two share one. Many even that out.
const REQUESTS_PER_CONNECTION: usize = 100;
/// Every rule is evaluated twice in this time.
const REST: Duration = Duration::from_secs(120);

pub async fn run(flags: &Overhead) -> Result<bool> {
    let shops = [
        Shop::open(&flags.off, flags).await?,
        Shop::open(&flags.on, flags).await?,
    ];
    let rest = at_rest(&shops).await;
    let [off, on] = rest;
    println!("Without customers: off {off:.0}, on {on:.0} millicores.");
    println!("Medians of {PAIRS} pairs; in brackets the 98 % confidence interval of what is added.");
    for (name, request) in [("cached read", Request::Read), ("checkout", Request::Checkout)] {
        let mut pairs = Vec::new();
        for _ in 0..=PAIRS {
            pairs.push(pair(&shops, request, flags.lasting).await?);
        }
        // The first fills caches and opens connections.
        print(name, &pairs[1..], rest);
    }
    Ok(true)
}

/// Millicores, off and on: probes, synthetic orders, scrapes and rules.
async fn at_rest(shops: &[Shop<'_>; 2]) -> [f64; 2] {
    let used = |shop: &Shop<'_>| processes::cpu_in(shop.pods);
    let before = shops.each_ref().map(used);
    tokio::time::sleep(REST).await;
    let by_process = |shop: usize| processes::per(&before[shop], &used(&shops[shop]), REST.as_secs_f64());
    [0, 1].map(|shop| by_process(shop).values().sum())
}

#[derive(Clone, Copy)]
enum Request {
    Read,
    Checkout,
}

/// Milliseconds for a request.
struct Cost {
    p50: f64,
    requests: f64,
    /// From the first look at the CPU to the second.
    seconds: f64,
    /// By process.
    cpu: BTreeMap<String, f64>,
}

impl Cost {
    fn total(&self) -> f64 {
        self.cpu.values().sum()
    }

    /// What one more request costs: without the `millicores` that its shop takes anyway.
    fn above(&self, millicores: f64) -> f64 {
        self.total() - millicores * self.seconds / self.requests
    }
}

/// Off and on.
async fn pair(shops: &[Shop<'_>; 2], request: Request, lasting: Duration) -> Result<[Cost; 2]> {
    let begun = Instant::now();
    let before = shops.each_ref().map(|shop| processes::cpu_in(shop.pods));
    ensure!(!before[0].is_empty(), "the shop's pods do not run on this machine");
    let customers = (0..shops[0].customers.len()).map(|number| visit(shops, number, request, lasting));
    let times = try_join_all(customers).await?;
    tokio::time::sleep(SETTLE).await;
    Ok([0, 1].map(|shop| {
        let millis = Vec::from_iter(times.iter().flat_map(|times| &times[shop]).copied());
        Cost {
            p50: median(&millis),
            requests: millis.len() as f64,
            seconds: begun.elapsed().as_secs_f64(),
            cpu: processes::per(&before[shop], &processes::cpu_in(shops[shop].pods), millis.len() as f64),
        }
    }))
}

/// Milliseconds for each request of one customer, off and on.
async fn visit(shops: &[Shop<'_>; 2], number: usize, request: Request, lasting: Duration) -> Result<[Vec<f64>; 2]> {
    let mut visits = Vec::new();
    for shop in shops {
        let client = shop.customers[number].client(&shop.client).await?;
        visits.push((client, Connection::open(&shop.gateway, None).await?, None));
    }
    let (mut worker, mut millis) = (ClosedLoop::lasting(lasting).worker(), [Vec::new(), Vec::new()]);
    let mut random = StdRng::seed_from_u64(rand::random());
    while worker.next_turn().await {
        for shop in if rand::random() { [0, 1] } else { [1, 0] } {
            let ((client, connection, last_order), wanted) = (&mut visits[shop], &shops[shop].wanted);
            if millis[shop].len() % REQUESTS_PER_CONNECTION == REQUESTS_PER_CONNECTION - 1 {
                *connection = Connection::open(&shops[shop].gateway, None).await?;
            }
            let since = Instant::now();
            match request {
                Request::Read => {
                    let status = connection.get(&wanted.path(&mut random)).await?;
                    ensure!(status == 200, "a read was answered with {status}");
                }
                Request::Checkout => {
                    let product = wanted.products[rand::random_range(0..wanted.products.len())];
                    *last_order = Some(client.buy(product, PAYS).await?.id);
                }
            }
            millis[shop].push(since.elapsed().as_secs_f64() * 1_000.0);
        }
    }
    for (client, _, last_order) in visits {
        if let Some(order) = last_order {
            client.wait_for_order(order, Duration::from_secs(120)).await?;
        }
    }
    Ok(millis)
}

fn print(request: &str, costs: &[[Cost; 2]], rest: [f64; 2]) {
    let pairs =
        |figure: &dyn Fn(&Cost) -> f64| -> Vec<_> { costs.iter().map(|[off, on]| (figure(off), figure(on))).collect() };
    let requests = median(&Vec::from_iter(costs.iter().map(|[off, _]| off.requests)));
    println!("{request}, {requests:.0} to each shop in a pair, ms");
    let above_rest = costs.iter().map(|[off, on]| (off.above(rest[0]), on.above(rest[1])));
    for (name, pairs) in [
        ("p50", pairs(&|cost| cost.p50)),
        ("CPU above rest", above_rest.collect()),
        ("CPU in all", pairs(&Cost::total)),
    ] {
        println!("{}", Comparison::new(name.to_owned(), &pairs, GOAL_PERCENT));
    }
    for process in costs[0][1].cpu.keys() {
        let used = pairs(&|cost| cost.cpu.get(process).copied().unwrap_or_default());
        let (off, on): (Vec<f64>, Vec<f64>) = used.into_iter().unzip();
        if median(&on) > 0.0 {
            println!("  {process:<20}off {:>8.4}  on {:>8.4}", median(&off), median(&on));
        }
    }
}

struct Shop<'a> {
    gateway: String,
    pods: &'a [String],
    client: Client,
    customers: Vec<Customer>,
    wanted: Arc<Wanted>,
}

impl<'a> Shop<'a> {
    async fn open(gateway_and_pods: &'a [String], flags: &Overhead) -> Result<Self> {
        let (gateway, pods) = gateway_and_pods.split_first().context("no shop: use ./shop overhead")?;
        let gateway = target::url(gateway)?;
        let client = connect(&gateway)?;
        Ok(Self {
            gateway,
            pods,
            customers: register(&client, None, flags.users).await?,
            wanted: Wanted::of(&products(&client).await?),
            client,
        })
    }
}
