//! `shop-load overhead`: what `spec.observability` costs. Two shops that differ in nothing else take turns at the same
//! load, through their gateways. CPU is that of all their pods, collector and stores included.

use super::pairs::Comparison;
use super::processes;
use super::reads::{Wanted, as_fast_as_answered};
use super::report::median;
use crate::arguments::Overhead;
use crate::client::connect;
use crate::customer::{Customer, register};
use crate::load::products;
use crate::target;
use anyhow::{Context, Result, ensure};
use futures::future::try_join_all;
use shop_client::Client;
use shop_client::payment_token::PAYS;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

const PAIRS: usize = 10;
const GOAL_PERCENT: f64 = 5.0;
/// After the last request, for mails and analytics, and for the last spans to be stored.
const SETTLE: Duration = Duration::from_secs(2);

pub async fn run(flags: &Overhead) -> Result<bool> {
    let shops = [
        Shop::open(&flags.off, flags).await?,
        Shop::open(&flags.on, flags).await?,
    ];
    println!("Medians of {PAIRS} alternating pairs; in brackets the 98 % confidence interval of what is added.");
    for (name, request) in [("cached read", Request::Read), ("checkout", Request::Checkout)] {
        print(name, &take_turns(&shops, request).await?);
    }
    Ok(true)
}

#[derive(Clone, Copy)]
enum Request {
    Read,
    Checkout,
}

/// Milliseconds for a request.
struct Turn {
    p50: f64,
    /// By process.
    cpu: BTreeMap<String, f64>,
}

async fn take_turns([off, on]: &[Shop<'_>; 2], request: Request) -> Result<Vec<(Turn, Turn)>> {
    let mut pairs = Vec::new();
    for pair in 0..=PAIRS {
        pairs.push(if pair % 2 == 0 {
            (off.turn(request).await?, on.turn(request).await?)
        } else {
            let on = on.turn(request).await?;
            (off.turn(request).await?, on)
        });
    }
    // The first fills caches and opens connections.
    Ok(pairs.split_off(1))
}

fn print(request: &str, turns: &[(Turn, Turn)]) {
    let pairs =
        |figure: &dyn Fn(&Turn) -> f64| -> Vec<_> { turns.iter().map(|(off, on)| (figure(off), figure(on))).collect() };
    for (name, pairs) in [
        ("p50", pairs(&|turn| turn.p50)),
        ("CPU", pairs(&|turn| turn.cpu.values().sum())),
    ] {
        let name = format!("{request}, {name} ms");
        println!("{}", Comparison::new(name, &pairs, GOAL_PERCENT));
    }
    for process in turns[0].1.cpu.keys() {
        let used = pairs(&|turn| turn.cpu.get(process).copied().unwrap_or_default());
        let (off, on): (Vec<f64>, Vec<f64>) = used.into_iter().unzip();
        if median(&on) > 0.0 {
            println!("  {process:<20}off {:>8.4}  on {:>8.4}", median(&off), median(&on));
        }
    }
}

struct Shop<'a> {
    flags: &'a Overhead,
    gateway: String,
    pods: &'a [String],
    client: Client,
    customers: Vec<Customer>,
    wanted: Arc<Wanted>,
}

impl<'a> Shop<'a> {
    async fn open(gateway_and_pods: &'a [String], flags: &'a Overhead) -> Result<Self> {
        let (gateway, pods) = gateway_and_pods.split_first().context("no shop: use ./shop overhead")?;
        let gateway = target::url(gateway)?;
        let client = connect(&gateway)?;
        Ok(Self {
            flags,
            gateway,
            pods,
            customers: register(&client, None, flags.users).await?,
            wanted: Wanted::of(&products(&client).await?),
            client,
        })
    }

    async fn turn(&self, request: Request) -> Result<Turn> {
        let before = processes::cpu_in(self.pods);
        ensure!(!before.is_empty(), "the shop's pods do not run on this machine");
        let (p50, count) = match request {
            Request::Read => self.read().await?,
            Request::Checkout => self.buy().await?,
        };
        tokio::time::sleep(SETTLE).await;
        let cpu = processes::per(&before, &processes::cpu_in(self.pods), count);
        Ok(Turn { p50, cpu })
    }

    async fn read(&self) -> Result<(f64, f64)> {
        let read = as_fast_as_answered(&self.gateway, &self.wanted, self.flags.users, self.flags.lasting).await?;
        ensure!(read.failed == 0, "{} reads were not answered with 200", read.failed);
        Ok((read.ms(0.5), read.times.len() as f64))
    }

    async fn buy(&self) -> Result<(f64, f64)> {
        let (begun, products) = (Instant::now(), &self.wanted.products);
        let buyers = self.customers.iter().map(async |customer| {
            let (client, mut millis) = (customer.client(&self.client).await?, Vec::new());
            loop {
                let (product, since) = (products[rand::random_range(0..products.len())], Instant::now());
                let order = client.buy(product, PAYS).await?;
                millis.push(since.elapsed().as_secs_f64() * 1_000.0);
                if begun.elapsed() >= self.flags.lasting {
                    client.wait_for_order(order.id, Duration::from_secs(120)).await?;
                    return anyhow::Ok(millis);
                }
            }
        });
        let millis = try_join_all(buyers).await?.concat();
        Ok((median(&millis), millis.len() as f64))
    }
}
