//! The gateway with and without its edge cache, and beside an Envoy that only passes requests on.

use super::Setup;
use super::reads::{Wanted, as_fast_as_answered, failed, scheduled};
use super::report::Report;
use crate::arguments::Access;
use crate::customer::{Customer, sign, signer};
use crate::target;
use anyhow::Context;
use serde_json::json;
use shop_contract::api::product::CatalogProduct;
use shop_contract::api::{PRODUCTS, Role};
use shop_contract::port::{GATEWAY, GATEWAY_TLS};
use shop_kit_tls::Tls;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::time::sleep;
use uuid::Uuid;

/// Requests a second at which hits are counted.
const BROWSING: u32 = 1_000;

fn browse_mix(setup: &Setup<'_>, headers: Vec<String>) -> Arc<Wanted> {
    Arc::new(Wanted {
        with_list: true,
        headers,
        ..Arc::unwrap_or_clone(Wanted::of(&setup.products))
    })
}

pub async fn edge(access: &Access, setup: &Setup<'_>, report: &mut Report) -> anyhow::Result<()> {
    let (gateway, bench) = (&setup.gateway, setup.bench);
    let [cached, past] = ["", "cache-control: no-cache\r\n"].map(|header| browse_mix(setup, vec![header.into()]));
    let read = scheduled(gateway, &cached, bench.users, BROWSING, bench.lasting).await?;
    report.add(
        "browsing, edge hits %",
        100.0 * read.hits as f64 / read.times.len() as f64,
    );
    report.add("browsing, p50 ms", read.ms(0.5));
    failed(report, read.failed);
    for (name, wanted) in [("browsing through the edge", cached), ("browsing past the edge", past)] {
        let before = setup.meter.sample();
        let read = as_fast_as_answered(gateway, None, &wanted, bench.users, bench.lasting).await?;
        report.add_cpu(name, &setup.meter.since(&before), read.times.len() as f64);
        report.add(&format!("{name} /s"), read.per_second());
        failed(report, read.failed);
    }
    for product in setup.products.iter().take(5) {
        let took = purge_time(access, setup, product).await?;
        report.add("a change is in the edge cache after ms", took.as_secs_f64() * 1e3);
    }
    Ok(())
}

/// From the merchant's answer until a customer sees the new version. The name is set to what it is.
async fn purge_time(access: &Access, setup: &Setup<'_>, product: &CatalogProduct) -> anyhow::Result<Duration> {
    let path = format!("{PRODUCTS}/{}", product.id);
    let version = async || anyhow::Ok(setup.client.get::<CatalogProduct>(path.clone()).await?.version);
    // At any moment between two looks for changes.
    sleep(Duration::from_millis(rand::random_range(0..500))).await;
    let cached = version().await?;
    let change = shop_kit_tls::plain_http_client().patch(format!("{}{path}", setup.gateway));
    let change = change.bearer_auth(token(access, setup.customers[0].id, Role::Merchant)?);
    change
        .json(&json!({"name": product.name}))
        .send()
        .await?
        .error_for_status()?;
    let changed = Instant::now();
    while version().await? == cached {
        anyhow::ensure!(changed.elapsed().as_secs() < 30, "the change of {path} does not show");
        sleep(Duration::from_millis(10)).await;
    }
    Ok(changed.elapsed())
}

fn token(access: &Access, user: Uuid, role: Role) -> anyhow::Result<String> {
    let signer = signer(access.token_seed.as_deref())?.context("the seed of tokens is not known")?;
    Ok(sign(&signer, user, role))
}

/// `bare` runs in a gateway's pod, with the same edge cache as its upstream. Each connection has a customer's token.
pub async fn beside(bare: &str, access: &Access, setup: &Setup<'_>, report: &mut Report) -> anyhow::Result<()> {
    let header = |customer: &Customer| {
        Ok(format!(
            "authorization: Bearer {}\r\n",
            token(access, customer.id, Role::Customer)?
        ))
    };
    let wanted = browse_mix(
        setup,
        setup.customers.iter().map(header).collect::<anyhow::Result<_>>()?,
    );
    let bare = target::url(bare)?;
    let (pod, _) = bare.rsplit_once(':').context("--bare needs a port")?;
    let mut sides = vec![
        ("bare Envoy /s", bare.clone(), None),
        ("gateway /s", format!("{pod}:{GATEWAY}"), None),
    ];
    if let Some(folder) = &access.tls {
        sides.push((
            "gateway with HTTPS /s",
            format!("{pod}:{GATEWAY_TLS}"),
            Some(Tls::Folder(folder.clone())),
        ));
    }
    for (name, base, tls) in sides {
        let read = as_fast_as_answered(&base, tls.as_ref(), &wanted, setup.bench.users, setup.bench.lasting).await?;
        report.add(name, read.per_second());
        failed(report, read.failed);
    }
    Ok(())
}
