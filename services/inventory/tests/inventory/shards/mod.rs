//! The stock in two shards of the database `inventory`, and its transfer there.

mod equivalence;
mod mirror;
mod orders;
mod transfer;

use crate::consistency::check;
use crate::shop::{Answer, Shop};
use axum::body::Body;
use axum::http::Request;
use prometheus::Registry;
use serde_json::json;
use shop_contract::api::Role;
use shop_inventory::job::transfer::{Transfer, percent_gauge};
use shop_kit_postgres::{Pool, ProductShardSettings, ShardedPool};
use shop_kit_testshards::TwoShards;
use sqlx::{AssertSqlSafe, Row};
use uuid::Uuid;

pub struct Sharded {
    pub shop: Shop,
    /// As in a worker, which learns the location of the stock separately from the shop's process.
    pub transfer: Transfer,
}

impl Sharded {
    /// The shop can reach the shards, which have no tables yet.
    pub async fn prepared() -> Self {
        let (catalog, servers) = (Shop::start().await.database, TwoShards::start(&[]).await.unwrap());
        let settings = ProductShardSettings {
            map: ShardedPool::read_map(&servers.settings.shard_map).unwrap(),
            credentials: servers.settings.credentials,
            timeouts: servers.settings.timeouts,
        };
        let transfer = Transfer {
            databases: Shop::on(catalog.clone(), None, Some(settings.open())).databases,
            shards: settings.open(),
            settings: settings.clone(),
            may_begin: true,
            percent: percent_gauge(&Registry::new()).unwrap(),
        };
        let shop = Shop::on(catalog, None, Some(settings.open()));
        assert!(shop.route().await.shards.is_none());
        Self { shop, transfer }
    }

    pub async fn transferred() -> Self {
        let this = Self::prepared().await;
        this.begin().await;
        this.finish().await;
        this
    }

    /// The shop's process is not told.
    pub async fn begin(&self) {
        assert!(self.transfer.begin().await.unwrap());
    }

    /// Returns whether the transfer has finished.
    pub async fn step(&self) -> bool {
        let progress = self.transfer.databases.read_progress().await.unwrap().unwrap();
        if !progress.is_finished {
            assert!(self.transfer.step(progress).await.unwrap());
        }
        progress.is_finished
    }

    pub async fn finish(&self) {
        while !self.step().await {}
        self.follow().await;
    }

    pub async fn follow(&self) {
        self.shop.databases.read_progress().await.unwrap();
    }

    /// Another process, for which this shard does not answer.
    pub async fn without(&self, lost: u16) -> Shop {
        let shards = self.transfer.settings.open();
        shards.get(lost).unwrap().pool.close().await;
        Shop::on(self.shop.database.clone(), None, Some(shards))
    }

    pub fn shard(&self, index: u16) -> Pool {
        self.transfer.shards.get(index).unwrap().pool
    }

    /// A new product of this shard with so many units. Its ID is greater than those of earlier products.
    pub async fn product_in(&self, shard: u16, units: i32) -> Uuid {
        loop {
            let product = self.shop.new_product().await;
            if self.transfer.shards.of_key(product.as_bytes()).unwrap().index == shard {
                assert_eq!(
                    restock(&self.shop, product, units, &product.to_string()).await.status,
                    201
                );
                return product;
            }
        }
    }

    /// The first column of a query's rows in both shards, sorted.
    pub async fn texts(&self, select: &str) -> Vec<String> {
        let mut texts = Vec::new();
        for index in 0..2 {
            texts.extend(texts_of(&self.shard(index), select).await);
        }
        texts.sort();
        texts
    }

    pub async fn execute(&self, statement: &'static str) {
        for index in 0..2 {
            self.shard(index).execute(statement).await.unwrap();
        }
    }

    /// The kinds of the events that the shards have for an order.
    pub async fn events(&self, order: Uuid) -> Vec<String> {
        self.texts(&select_events(order)).await
    }

    pub async fn check(&self) {
        for index in 0..2 {
            check(&self.shard(index)).await;
            let select = "select product_id::text from stock_slots union select product_id::text from inventory_reservations \
                 union select product_id::text from stock_movements union select owner::text from inventory_idempotency";
            for product in texts_of(&self.shard(index), select).await {
                let product: Uuid = product.parse().unwrap();
                assert_eq!(self.transfer.shards.of_key(product.as_bytes()).unwrap().index, index);
            }
        }
    }
}

fn select_events(order: Uuid) -> String {
    format!("select kind from inventory_outbox where payload::json ->> 'order_id' = '{order}'")
}

async fn texts_of(pool: &Pool, select: &str) -> Vec<String> {
    let query = sqlx::query(AssertSqlSafe(select.to_owned()));
    let mut texts: Vec<String> = pool.fetch_all(query, |row| row.try_get(0)).await.unwrap();
    texts.sort();
    texts
}

async fn restock(shop: &Shop, product: Uuid, quantity: i32, key: &str) -> Answer {
    let (path, body) = (
        format!("/api/v1/stock/{product}/restocks"),
        json!({"quantity": quantity}),
    );
    shop.post(&path, Some(Role::Merchant), &[("idempotency-key", key)], &body)
        .await
}

/// On hand and reserved, as a merchant sees them.
async fn levels<const N: usize>(shop: &Shop, products: [Uuid; N]) -> [(i64, i64); N] {
    let mut levels = [(0, 0); N];
    for (level, product) in levels.iter_mut().zip(products) {
        let stock = shop
            .get(&format!("/api/v1/stock/{product}"), Some(Role::Merchant))
            .await
            .body;
        *level = (stock["on_hand"].as_i64().unwrap(), stock["reserved"].as_i64().unwrap());
    }
    levels
}

/// Names the order's products, as the order service does.
async fn release(shop: &Shop, order: Uuid, lines: &[(Uuid, i32)]) -> u16 {
    let products = Vec::from_iter(lines.iter().map(|(product, _)| product.to_string())).join(",");
    let request = Request::delete(format!("/internal/v1/reservations/{order}?products={products}"));
    shop.send(request.body(Body::empty()).unwrap()).await.status
}
