//! Measures the import of a generated Shopify file on a test server: CPU time and peak memory.
//!
//! `cargo run --release -p shop-product --example import_at_size -- ROWS [ROWS_PER_PRODUCT]`

use anyhow::Context;
use shop_contract::api::import::PART_BYTES;
use shop_kit_postgres::Pool;
use shop_kit_testshards::OneDatabase;
use shop_product::content::Content;
use shop_product::store::import::{self, ImportOptions};
use shop_product::{MIGRATIONS_TABLE, job, migrator};
use sqlx::Row;
use std::fs::read_to_string;
use std::time::Instant;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

const HEADER: &str =
    "Handle,Title,Body (HTML),Type,Option1 Name,Option1 Value,Variant SKU,Variant Price,Variant Inventory Qty,Notes\n";

#[tokio::main]
async fn main() -> anyhow::Result<()> {
    let argument = |position| std::env::args().nth(position).and_then(|it| it.parse::<usize>().ok());
    let (rows, per_product) = (
        argument(1).context("give the number of rows")?,
        argument(2).unwrap_or(10),
    );
    let mut database = OneDatabase::start(&[(migrator, MIGRATIONS_TABLE)]).await?;
    // With one connection, one server process does all the work.
    database.timeouts.connections = 1;
    let pool = database.pool("postgres/catalog");
    let server: i32 = pool
        .fetch_one(sqlx::query("select pg_backend_pid()"), |row| row.try_get(0))
        .await?;
    let began = Instant::now();
    let id = upload(&pool, rows, per_product).await?;
    job::import::run(&pool, &Content::default(), &CancellationToken::new())
        .await
        .map_err(anyhow::Error::msg)?;
    let done = import::find(&pool, id).await?.context("the import is missing")?;
    anyhow::ensure!(done.stock_set as usize == rows, "{done:?}");
    let status = read_to_string("/proc/self/status")?;
    let peak = status
        .lines()
        .find_map(|line| line.strip_prefix("VmHWM:"))
        .unwrap_or_default();
    println!(
        "{rows} rows, {} products, {} MB: {:.1} s elapsed, CPU {:.1} s in the service and {:.1} s in PostgreSQL, peak memory {}",
        done.created,
        done.received_bytes / 1_000_000,
        began.elapsed().as_secs_f64(),
        cpu_seconds("self")?,
        cpu_seconds(&server.to_string())?,
        peak.trim(),
    );
    Ok(())
}

/// Each row has a little more than 1 kB.
async fn upload(pool: &Pool, rows: usize, per_product: usize) -> anyhow::Result<Uuid> {
    let options = ImportOptions {
        currency: Some("EUR".to_owned()),
        ..ImportOptions::default()
    };
    let id = import::insert(pool, Uuid::now_v7(), &options, None).await?.id;
    let (description, notes) = ("<p>Soft and warm.</p>".repeat(10), "not imported ".repeat(77));
    let (mut pending, mut number) = (HEADER.as_bytes().to_vec(), 0);
    for row in 0..rows {
        let (product, size) = (row / per_product, row % per_product);
        let first = format!("Shirt {product},{description},Type {},Größe", product % 50);
        let first = if size == 0 { &first } else { ",,," };
        pending.extend(format!("shirt-{product},{first},{size},S-{row},19.99,5,{notes}\n").bytes());
        while pending.len() >= PART_BYTES as usize || row + 1 == rows && !pending.is_empty() {
            let part = Vec::from_iter(pending.drain(..pending.len().min(PART_BYTES as usize)));
            import::add_part(pool, id, number, &part).await?;
            number += 1;
        }
    }
    import::end_upload(pool, id).await?;
    Ok(id)
}

/// Linux reports the user and system time of a process in hundredths of a second.
fn cpu_seconds(process: &str) -> anyhow::Result<f64> {
    let stat = read_to_string(format!("/proc/{process}/stat"))?;
    let fields = stat.rsplit(')').next().unwrap_or_default().split_whitespace();
    Ok(fields
        .skip(11)
        .take(2)
        .filter_map(|ticks| ticks.parse::<f64>().ok())
        .sum::<f64>()
        / 100.0)
}
