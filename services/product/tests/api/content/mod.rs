//! A shop whose descriptions and history are in the database `content`, with two shards.

mod failures;
mod transfer;

use crate::catalogue::{Catalogue, TIER};
use prometheus::Registry;
use serde_json::{Value, json};
use shop_kit_postgres::{DatabaseSettings, Pool, ProductShardSettings, ShardedPool};
use shop_kit_testshards::{OneDatabase, TwoShards};
use shop_product::config::Storage;
use shop_product::job::move_content::{ContentMover, percent_gauge};
use shop_product::store::content::transfer as progress;
use shop_product::{MIGRATIONS_TABLE, migrator};
use sqlx::{AssertSqlSafe, Row};
use std::time::Duration;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// Stand-ins for the tables of other services that the documents of the search engine read.
const OTHER_SERVICES: &str = "create table stock_slots (product_id uuid, on_hand integer, reserved integer); \
    create table recommendation_best_sellers (product_id uuid, quantity bigint)";

struct Sharded {
    shop: Catalogue,
    storage: Storage,
    mover: ContentMover,
}

impl Sharded {
    /// The shop can reach the shards, which have no tables yet. Rows overlap for an hour, which a round does not wait for.
    async fn prepared() -> Self {
        let database = OneDatabase::start(&[(migrator, MIGRATIONS_TABLE)]).await.unwrap();
        database.pool(TIER).execute(OTHER_SERVICES).await.unwrap();
        let servers = TwoShards::start(&[]).await.unwrap();
        let settings = ProductShardSettings {
            map: ShardedPool::read_map(&servers.settings.shard_map).unwrap(),
            credentials: servers.settings.credentials,
            timeouts: servers.settings.timeouts,
        };
        let storage = Storage {
            catalog: DatabaseSettings {
                credentials: database.credentials,
                pooler: database.address.clone(),
                primary: database.address,
                replica: None,
                timeouts: database.timeouts,
            },
            content: Some(settings.clone()),
        };
        let shop = Catalogue::on_storage(storage.clone(), CancellationToken::new()).await;
        let mover = ContentMover {
            catalog: shop.pool.clone(),
            content: shop.content.clone(),
            settings,
            may_begin: true,
            overlap: Duration::from_hours(1),
            percent: percent_gauge(&Registry::new()).unwrap(),
        };
        Self { shop, storage, mover }
    }

    async fn begun() -> Self {
        let this = Self::prepared().await;
        this.mover.begin().await.unwrap();
        this
    }

    async fn round(&self) {
        let read = async || progress::read(&self.shop.pool).await.unwrap().unwrap().0;
        let finished = read().await.rounds;
        while read().await.rounds == finished {
            self.mover.step(&read().await).await.unwrap();
        }
    }

    async fn let_the_overlap_pass(&self) {
        self.in_shards(
            "update content_descriptions set stored_at = stored_at - interval '2 hours'; \
             update content_revisions set stored_at = stored_at - interval '2 hours'",
        )
        .await;
    }

    async fn move_all(&self) {
        self.round().await;
        self.let_the_overlap_pass().await;
        self.round().await;
    }

    fn shards(&self) -> Vec<Pool> {
        let shards = self.shop.content.shards().unwrap().all();
        shards.into_iter().map(|shard| shard.pool).collect()
    }

    async fn in_shards(&self, statements: &'static str) {
        for pool in self.shards() {
            pool.execute(statements).await.unwrap();
        }
    }

    async fn count_in_shards(&self, rows: &str) -> i64 {
        let shards = self.shards();
        count(&shards[0], rows).await + count(&shards[1], rows).await
    }

    /// The descriptions, queued products and revisions that the catalogue still has.
    async fn left_in_catalog(&self) -> [i64; 3] {
        [
            count(&self.shop.pool, "products where description <> ''").await,
            count(&self.shop.pool, "product_content_pending").await,
            count(&self.shop.pool, "product_revisions").await,
        ]
    }

    async fn description(&self, id: Uuid) -> Value {
        let (status, product) = self.shop.get(&path(id)).await;
        assert_eq!(status, 200, "{product}");
        product["description"].clone()
    }

    async fn change(&self, id: Uuid, change: Value) {
        let answer = self.shop.send("PATCH", &path(id), change).await;
        assert_eq!(answer.status, 200, "{answer:?}");
    }

    async fn describe(&self, id: Uuid, text: &str) {
        self.change(id, json!({"description": text})).await;
    }
}

fn path(id: Uuid) -> String {
    format!("/api/v1/products/{id}")
}

async fn count(pool: &Pool, rows: &str) -> i64 {
    let select = sqlx::query(AssertSqlSafe(format!("select count(*) from {rows}")));
    pool.fetch_one(select, |row| row.try_get(0)).await.unwrap()
}
