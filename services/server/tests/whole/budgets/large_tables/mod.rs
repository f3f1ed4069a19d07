//! Fills the tables that a checkout, a product page and an order history read with generated rows.

use anyhow::Result;
use shop_kit_postgres::{Pool, Time};
use shop_kit_testbed::Postgres;
use sqlx::{AssertSqlSafe, Connection, PgConnection, Row};

const IDS: &str = include_str!("../../../../examples/at_size/ids.sql");
/// No trigger fires in the role of a replica.
const SETTINGS: &str = "set session_replication_role = replica; set maintenance_work_mem = '1GB'";

/// Creates `rows` products and as many orders.
pub async fn fill(server: &Postgres, catalog: &Pool, shard: &Pool, rows: u32) -> Result<()> {
    let (catalog, shard) = (
        superuser_url(server, catalog).await?,
        superuser_url(server, shard).await?,
    );
    let now = Time::now().0.as_millisecond().to_string();
    let run = async |url: &str, script: &str| {
        let mut connection = PgConnection::connect(url).await?;
        sqlx::raw_sql(SETTINGS).execute(&mut connection).await?;
        let script = script.replace(":rows", &rows.to_string()).replace(":now", &now);
        sqlx::raw_sql(AssertSqlSafe(script)).execute(&mut connection).await?;
        connection.close().await
    };
    for url in [&catalog, &shard] {
        run(url, IDS).await?;
    }
    tokio::try_join!(
        run(&catalog, include_str!("products.sql")),
        run(&catalog, include_str!("stock.sql")),
        run(&shard, include_str!("orders.sql")),
    )?;
    tokio::try_join!(run(&catalog, "vacuum analyze"), run(&shard, "vacuum analyze"))?;
    Ok(())
}

async fn superuser_url(server: &Postgres, pool: &Pool) -> Result<String> {
    let query = sqlx::query("select current_database()::text");
    Ok(server.url(&pool.fetch_one(query, |row| row.try_get::<String, _>(0)).await?))
}
