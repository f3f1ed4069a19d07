//! `shop-gateway-agent`: runs in the container of each Envoy, and is its management server. In: the gateway's ConfigMap, the
//! shop's EndpointSlices and two keys. Out: what Envoy asks for, purges of the edge cache, and a report of what is in force.
//! It also serves the storefront's files. It needs no operator, and Envoy goes on without it. See docs/decisions/gateway.md.

mod degradations;
mod discovery;
mod edge;
mod endpoints;
mod envoy;
mod files;
mod forwarding;
mod kubernetes;
mod programming;
mod resources;

use anyhow::{Context, Result, bail};
use axum::routing::get;
use axum::serve::ListenerExt;
use axum::{Json, Router};
use shop_contract::gateway::{REPORT, Report};
use shop_contract::port::{GATEWAY_AGENT, GATEWAY_FILES};
use std::net::Ipv4Addr;
use tokio::net::TcpListener;
use tokio::sync::watch;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<()> {
    match std::env::args().nth(1).as_deref() {
        None => run().await,
        Some("--version") => {
            println!("shop-gateway-agent {}", env!("CARGO_PKG_VERSION"));
            Ok(())
        }
        Some(_) => bail!("usage: shop-gateway-agent [--version]"),
    }
}

async fn run() -> Result<()> {
    let logs = tracing_subscriber::fmt().json().flatten_event(true);
    logs.with_env_filter("off,shop_gateway_agent=info").init();
    let _ = shop_kit_tls::crypto_provider().install_default();
    let client = kubernetes::client().await?;
    let (report, reported) = watch::channel(Report::default());
    let discovery = discovery::Discovery::new(endpoints::follow(client.clone(), variable("SLICES")?));
    let routes = Router::new()
        .route(REPORT, get(async move || Json(reported.borrow().clone())))
        .merge(discovery.routes());
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, GATEWAY_AGENT)).await?;
    let files = TcpListener::bind((Ipv4Addr::LOCALHOST, GATEWAY_FILES))
        .await?
        .tap_io(|connection| drop(connection.set_nodelay(true)));
    tokio::spawn(edge::keep_current());
    tokio::spawn(edge::keep_best_sellers());
    tokio::spawn(degradations::follow(report.clone()));
    tokio::select! {
        served = axum::serve(listener, routes) => Ok(served?),
        served = axum::serve(files, files::routes()) => Ok(served?),
        ended = programming::run(client, &discovery, &report) => ended,
    }
}

fn variable(name: &str) -> Result<String> {
    std::env::var(name).with_context(|| format!("{name} is not set"))
}
