//! `/livez`, `/readyz`, `/metrics` and `/status`. Only a scrape asks anybody.

use crate::{Context, metrics};
use anyhow::Context as _;
use axum::extract::State;
use axum::routing::get;
use axum::{Json, Router};
use shop_contract::probe;
use shop_plan::component::observability::collector::STATUS;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::sync::Arc;
use tokio::net::TcpListener;

type Shared = State<Arc<Context>>;

pub async fn bind(address: Option<IpAddr>, port: u16) -> anyhow::Result<TcpListener> {
    let bound = match TcpListener::bind((address.unwrap_or(Ipv6Addr::UNSPECIFIED.into()), port)).await {
        // A machine without IPv6.
        Err(_) if address.is_none() => TcpListener::bind((Ipv4Addr::UNSPECIFIED, port)).await,
        bound => bound,
    };
    bound.with_context(|| format!("cannot listen on port {port}"))
}

/// It is ready as soon as it listens: spans and its status are needed most when something else is down.
pub fn router(context: &Arc<Context>) -> Router {
    Router::new()
        .route(probe::LIVE, get("ok\n"))
        .route(probe::READY, get("ok\n"))
        .route(
            probe::METRICS,
            get(async |context: Shared| metrics::scrape(&context).await),
        )
        .route(STATUS, get(async |context: Shared| Json(context.board.status())))
        .with_state(context.clone())
}
