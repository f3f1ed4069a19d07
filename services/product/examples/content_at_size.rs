//! Measures on test servers how many bytes of a product the database `content` takes from the catalogue, and how fast.
//!
//! `cargo run -p shop-product --example content_at_size -- PRODUCTS`

use anyhow::{Context, Result};
use prometheus::Registry;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use serde_json::json;
use shop_contract::api::product::CatalogProduct;
use shop_kit_postgres::{Pool, ProductShardSettings, ShardedPool};
use shop_kit_testshards::{OneDatabase, TwoShards};
use shop_product::content::Content;
use shop_product::job::move_content::{ContentMover, percent_gauge};
use shop_product::store::content::transfer;
use shop_product::store::{history, product};
use shop_product::{MIGRATIONS_TABLE, edit, migrator};
use sqlx::Row;
use std::time::{Duration, Instant};
use uuid::Uuid;

const VOCABULARY: f64 = 20_000.0;
/// About 2 kB.
const DESCRIPTION_WORDS: usize = 280;

#[tokio::main]
async fn main() -> Result<()> {
    let count = std::env::args().nth(1).and_then(|it| it.parse::<u32>().ok());
    let count = count.context("give the number of products")?;
    let catalog = OneDatabase::start(&[(migrator, MIGRATIONS_TABLE)]).await?;
    let (catalog, servers) = (catalog.pool("postgres/catalog"), TwoShards::start(&[]).await?);
    let settings = ProductShardSettings {
        map: ShardedPool::read_map(&servers.settings.shard_map)?,
        credentials: servers.settings.credentials,
        timeouts: servers.settings.timeouts,
    };
    let mover = ContentMover {
        catalog: catalog.clone(),
        content: Content::open(Some(&settings)),
        settings,
        may_begin: true,
        overlap: Duration::ZERO,
        percent: percent_gauge(&Registry::new())?,
    };
    fill(&catalog, count).await?;
    let before = bytes(&catalog).await? / i64::from(count);

    let begun = Instant::now();
    mover.begin().await?;
    while let Some((progress, _)) = transfer::read(&catalog).await?.filter(|(it, _)| it.rounds < 2) {
        mover.step(&progress).await?;
    }
    let rate = f64::from(count) / begun.elapsed().as_secs_f64();
    let (after, mut moved) = (bytes(&catalog).await? / i64::from(count), 0);
    for shard in mover.content.shards()?.all() {
        moved += bytes(&shard.pool).await?;
    }
    println!("bytes per product without the database: {before} in catalog");
    println!(
        "bytes per product with it: {after} in catalog, {} in content",
        moved / i64::from(count)
    );
    println!("transfer without pauses: {rate:.0} products a second");
    Ok(())
}

/// Each product has five attributes, five pictures, a SKU, a handle, and the revision of its creation.
async fn fill(pool: &Pool, count: u32) -> Result<()> {
    let mut random = StdRng::seed_from_u64(1);
    for number in 0..count {
        let pictures = (0..5).map(|_| format!("https://images.example.com/{:032x}.jpg", random.random::<u128>()));
        let pictures = Vec::from_iter(pictures);
        let mut text = |words| Vec::from_iter((0..words).map(|_| word(&mut random))).join(" ");
        let new = json!({
            "name": text(8), "description": text(DESCRIPTION_WORDS), "brand": text(1), "sku": format!("SKU-{number}"),
            "attributes": {"colour": text(1), "material": text(1), "size": text(1), "style": text(1), "origin": text(1)},
            "categories": ["kitchen"], "image_urls": pictures, "price_minor": 1_000 + number % 9_000, "currency": "EUR",
        });
        let new = edit::create(Uuid::now_v7(), serde_json::from_value(new)?);
        write(pool, &new.map_err(|error| anyhow::anyhow!("{:?}", error.errors))?).await?;
    }
    // Events are deleted an hour after they were published.
    Ok(pool.execute("truncate product_outbox").await.map(drop)?)
}

async fn write(pool: &Pool, new: &CatalogProduct) -> Result<()> {
    let mut transaction = pool.begin_async_commit().await?;
    product::write(&mut transaction, new, false).await?;
    product::set_handle(&mut transaction, new.id, &new.id.to_string()).await?;
    history::add(
        &mut transaction,
        new.id,
        Uuid::nil(),
        edit::differences(None, Some(new)),
    )
    .await?;
    Ok(transaction.commit().await?)
}

/// The frequencies of the words follow Zipf's law, and the frequent ones are short.
fn word(random: &mut StdRng) -> String {
    let rank = VOCABULARY.powf(random.random::<f64>());
    let mut letters = StdRng::seed_from_u64(rank as u64);
    (0..2 + rank.ln() as usize)
        .map(|_| letters.random_range('a'..='z'))
        .collect()
}

/// The size of all tables and indexes without free space. The vocabulary is left out, because it does not grow with the products.
async fn bytes(pool: &Pool) -> Result<i64> {
    pool.execute("vacuum full").await?;
    let select =
        "select sum(pg_total_relation_size(relid))::bigint from pg_stat_user_tables where relname <> 'product_words'";
    Ok(pool.fetch_one(sqlx::query(select), |row| row.try_get(0)).await?)
}
