//! Deletes the uses of vouchers that the product service lists as removed. A voucher that is merely not found, for
//! example during a restore, keeps its uses. See docs/decisions/voucher-limits.md.

use crate::service_client::ServiceClient;
use anyhow::{anyhow, ensure};
use reqwest::StatusCode;
use shop_contract::api::Page;
use shop_contract::api::REMOVED_VOUCHERS;
use shop_kit_http::RequestId;
use shop_kit_postgres::{ShardedPool, StoreError};
use shop_kit_tls::Tls;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::{Instant, interval_at};
use uuid::Uuid;

/// The first round waits until a rollout has ended.
const FIRST_AFTER: Duration = Duration::from_secs(600);
const INTERVAL: Duration = Duration::from_secs(3_600);
const TIMEOUT: Duration = Duration::from_secs(15);
const BATCH: u64 = 5_000;

pub struct RemovedVouchers {
    product: ServiceClient,
    /// The uses of all vouchers up to here have been deleted. A new worker starts at the beginning of the list.
    cursor: Option<String>,
}

impl RemovedVouchers {
    pub fn new(product_url: &str, tls: Option<&Tls>) -> anyhow::Result<Self> {
        let client = shop_kit_network::http_client(shop_kit_tls::http_client(tls), &[product_url]).build()?;
        Ok(Self {
            product: ServiceClient::new(client, "service/product", product_url, TIMEOUT),
            cursor: None,
        })
    }

    /// Never returns, and can be cancelled at any point.
    pub async fn run(mut self, shards: ShardedPool) {
        let mut tick = interval_at(Instant::now() + FIRST_AFTER, INTERVAL);
        loop {
            tick.tick().await;
            if let Err(error) = self.delete_uses(&shards).await {
                tracing::warn!("the uses of removed vouchers will be deleted later: {error:#}");
            }
        }
    }

    /// Handles the vouchers that have been listed since the last call.
    pub async fn delete_uses(&mut self, shards: &ShardedPool) -> anyhow::Result<()> {
        loop {
            let page = self.next_page().await?;
            delete(shards, &page.items).await?;
            let Some(cursor) = page.next_cursor else { return Ok(()) };
            self.cursor = Some(cursor);
        }
    }

    async fn next_page(&self) -> anyhow::Result<Page<Uuid>> {
        let path = match &self.cursor {
            Some(cursor) => format!("{REMOVED_VOUCHERS}?cursor={cursor}"),
            None => REMOVED_VOUCHERS.to_owned(),
        };
        let request = RequestId(Uuid::now_v7().to_string());
        let response = self.product.get(&path, &request).await;
        let response = response.map_err(|error| anyhow!(error.detail))?;
        ensure!(
            response.status == StatusCode::OK,
            "service/product answered {path} with {}",
            response.status
        );
        Ok(serde_json::from_slice(&response.body)?)
    }
}

async fn delete(shards: &ShardedPool, vouchers: &[Uuid]) -> Result<(), StoreError> {
    let mut by_shard = BTreeMap::new();
    for voucher in vouchers {
        let shard = shards.of_user(*voucher)?;
        let (_, ids) = by_shard.entry(shard.index).or_insert((shard.pool, Vec::new()));
        ids.push(*voucher);
    }
    let delete = "delete from voucher_uses where ctid = any(array( \
        select ctid from voucher_uses where voucher_id = any($1) limit $2))";
    for (pool, ids) in by_shard.into_values() {
        while pool.execute(sqlx::query(delete).bind(&ids).bind(BATCH as i64)).await? == BATCH {}
    }
    Ok(())
}
