//! Purges from the edge cache what the service `product` says has changed. See docs/decisions/edge-cache.md.

use anyhow::Result;
use reqwest::{Client, RequestBuilder};
use shop_contract::api::BEST_SELLERS;
use shop_contract::edge::{ANONYMOUS, CACHE, LONGEST_GAP, MAX_STALE, PRODUCT_CHANGES, SERVICE, SURROGATE_KEY};
use shop_contract::port::{GATEWAY_EDGE, GATEWAY_ORIGIN};
use shop_contract::service::RECOMMENDATION;
use shop_kit_backoff::Backoff;
use std::time::Duration;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep, timeout};

/// For the next line, and for an answer of the cache.
const PATIENCE: Duration = Duration::from_secs(4);
/// The longest delay is short, because no product is purged during it.
const BACKOFF: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(2));
const BEST_SELLERS_INTERVAL: Duration = Duration::from_secs(30);

pub async fn keep_current() {
    let (client, current) = (shop_kit_tls::plain_http_client(), Notify::new());
    let follow = async {
        let mut backoff = BACKOFF;
        loop {
            // A pod that stops ends its stream, and the next is asked at once.
            let pause = sleep(backoff.next_delay());
            if let Err(error) = purge_changes(&client, &current).await {
                tracing::debug!("cannot follow product changes: {error:#}");
            }
            if pause.deadline() <= Instant::now() {
                backoff.reset();
            }
            pause.await;
        }
    };
    tokio::join!(follow, expire_after_gaps(&client, &current));
}

/// While it is not known what changes, nothing stays fresh for long. Expired answers still stand in for errors.
async fn expire_after_gaps(client: &Client, current: &Notify) {
    loop {
        let mut backoff = BACKOFF;
        while command(client, "EXPIRE", "").await.is_err() {
            sleep(backoff.next_delay()).await;
        }
        let mut was_current = false;
        while timeout(LONGEST_GAP, current.notified()).await.is_ok() {
            if !std::mem::replace(&mut was_current, true) {
                tracing::info!("the edge cache follows the changes of products");
            }
        }
        if was_current {
            tracing::warn!("product changes are unavailable: the edge cache expires every {LONGEST_GAP:?}");
        }
    }
}

async fn purge_changes(client: &Client, current: &Notify) -> Result<()> {
    let asked = client.get(format!("http://127.0.0.1:{GATEWAY_ORIGIN}{PRODUCT_CHANGES}"));
    let mut answer = timeout(PATIENCE, asked.send()).await??.error_for_status()?;
    let mut unread = String::new();
    while let Some(chunk) = timeout(PATIENCE, answer.chunk()).await?? {
        unread.push_str(str::from_utf8(&chunk)?);
        while let Some((line, rest)) = unread.split_once('\n') {
            match line {
                "" => current.notify_one(),
                keys => command(client, "PURGE", keys).await?,
            }
            unread = rest.to_owned();
        }
    }
    Ok(())
}

/// They stand in for all recommendations, so they have to be cached although no customer has asked for them.
pub async fn keep_best_sellers() {
    let client = shop_kit_tls::plain_http_client();
    loop {
        sleep(BEST_SELLERS_INTERVAL).await;
        let request = client.get(url(BEST_SELLERS)).header(SERVICE, RECOMMENDATION.name);
        let _ = send(request.header(CACHE, ANONYMOUS).header(MAX_STALE, "24h")).await;
    }
}

async fn command(client: &Client, method: &str, keys: &str) -> Result<()> {
    send(client.request(method.parse()?, url("/")).header(SURROGATE_KEY, keys)).await
}

async fn send(request: RequestBuilder) -> Result<()> {
    request.timeout(PATIENCE).send().await?.error_for_status()?;
    Ok(())
}

fn url(path: &str) -> String {
    format!("http://127.0.0.1:{GATEWAY_EDGE}{path}")
}
