//! SQL on the primaries of a shop, past its services. Pod addresses have to be reachable from where the tests run.

use anyhow::{Context, Result};
use k8s_openapi::api::core::v1::{ConfigMap, Endpoints, Pod};
use kube::api::Api;
use serde_json::json;
use shop_contract::bucket::bucket_of_key;
use shop_contract::database;
use shop_contract::shard_map::{FILE, ShardMap, even_range};
use sqlx::postgres::{PgConnectOptions, PgConnection};
use sqlx::{ConnectOptions, Connection};
use uuid::Uuid;

use crate::Shop;
use crate::spec::tiny_shards;
use shop_api::ShopDeploymentStatus;
use shop_api::transfer::{TransferPhase, TransferStatus};

/// A connection to the primary of one shard, with the services' own role.
pub async fn connect(shop: &Shop, database: &str, shard: u16) -> Result<PgConnection> {
    if let Some(connection) = Box::pin(crate::external::connect(shop, database, shard)).await? {
        return Ok(connection);
    }
    let (host, port) = primary_address(shop, database, shard).await?;
    let connection = log_in(shop, database, &host, port).await;
    connection.with_context(|| format!("primary of {database} shard {shard}"))
}

/// The same for a database without shards, wherever it has moved to.
pub async fn connect_to(shop: &Shop, database: &str) -> Result<PgConnection> {
    let components = shop.get().await?.status.unwrap_or_default().components;
    let own = components.iter().find(|it| it.name == format!("postgres/{database}"));
    connect(
        shop,
        database,
        own.and_then(|it| it.shards.first()).map_or(0, |it| it.index),
    )
    .await
}

/// The same through one pod of a pooler.
pub async fn through(shop: &Shop, database: &str, pooler: &Pod) -> Result<PgConnection> {
    let address = pooler.status.as_ref().and_then(|status| status.pod_ip.as_deref());
    let port = pooler
        .spec
        .as_ref()
        .and_then(|spec| spec.containers.first()?.ports.as_ref()?.first());
    let (address, port) = address.zip(port).context("the pooler has no address")?;
    log_in(shop, database, address, port.container_port.try_into()?).await
}

/// The user name and the password that the services use at present.
pub async fn credentials(shop: &Shop, database: &str) -> Result<[String; 2]> {
    let user = format!("{database}{}", shop.in_use("login-suffix").await?);
    Ok([user, shop.in_use(&format!("{database}-password")).await?])
}

/// Whether the primary of shard 0 accepts the credentials. Any failure other than a rejected login is an error.
pub async fn accepts(shop: &Shop, database: &str, credentials: &[String; 2]) -> Result<bool> {
    const INVALID_AUTHORIZATION: &str = "28";
    let (host, port) = primary_address(shop, database, 0).await?;
    let Err(error) = log_in_as(shop, database, &host, port, credentials).await else {
        return Ok(true);
    };
    let answer = error.downcast_ref().and_then(sqlx::Error::as_database_error);
    let code = answer.and_then(|answer| answer.code());
    let is_rejected = code.is_some_and(|code| code.starts_with(INVALID_AUTHORIZATION));
    if is_rejected { Ok(false) } else { Err(error) }
}

async fn log_in(shop: &Shop, database: &str, host: &str, port: u16) -> Result<PgConnection> {
    log_in_as(shop, database, host, port, &credentials(shop, database).await?).await
}

async fn log_in_as(
    shop: &Shop,
    database: &str,
    host: &str,
    port: u16,
    [user, password]: &[String; 2],
) -> Result<PgConnection> {
    let options = PgConnectOptions::new()
        .host(host)
        .port(port)
        .username(user)
        .password(password)
        .database(database);
    Ok(shop_kit_tls::postgres_options(options, shop.tls().await?.as_ref())
        .connect()
        .await?)
}

/// How many rows an order has in a shard.
pub async fn rows_of_order(shop: &Shop, shard: u16, order: Uuid) -> Result<i64> {
    let mut connection = connect(shop, database::ORDERS, shard).await?;
    let rows = sqlx::query_scalar("select count(*) from orders where id = $1")
        .bind(order)
        .fetch_one(&mut connection)
        .await?;
    connection.close().await?;
    Ok(rows)
}

/// Those of these orders a shard does not have exactly one row of.
pub async fn orders_missing(shop: &Shop, shard: u16, wanted: &[Uuid]) -> Result<Vec<Uuid>> {
    let mut connection = connect(shop, database::ORDERS, shard).await?;
    let missing = sqlx::query_scalar(
        "select wanted from unnest($1::uuid[]) as wanted \
         where (select count(*) from orders where id = wanted) <> 1",
    )
    .bind(wanted)
    .fetch_all(&mut connection)
    .await?;
    connection.close().await?;
    Ok(missing)
}

/// The published map of buckets to shards.
pub async fn shard_map(shop: &Shop) -> Result<ShardMap> {
    let maps: Api<ConfigMap> = shop.cluster.api(shop.namespace());
    let published = maps.get(&format!("{}-shard-map", shop.name)).await?;
    let text = published
        .data
        .unwrap_or_default()
        .remove(FILE)
        .context("no shard map in it")?;
    Ok(ShardMap::parse(&text)?)
}

/// Patroni keeps the primary's address in the endpoints of the shard's Service.
async fn primary_address(shop: &Shop, database: &str, shard: u16) -> Result<(String, u16)> {
    let endpoints: Api<Endpoints> = shop.cluster.api(shop.namespace());
    let name = format!("{}-{database}-{shard}", shop.name);
    let subsets = endpoints.get(&name).await?.subsets.unwrap_or_default();
    let address = subsets.into_iter().find_map(|subset| {
        let port = subset.ports?.into_iter().next()?.port;
        Some((subset.addresses?.into_iter().next()?.ip, u16::try_from(port).ok()?))
    });
    address.with_context(|| format!("Endpoints {name} name no primary"))
}

/// Asks for payments in the shards, and waits until the transfer has completed.
pub async fn transfer_payments(shop: &Shop) {
    shop.edit(json!({"postgres": {"paymentsDatabase": "orders"}})).await;
    completes(shop, "the shards have all payments", |it| it.payment_transfer).await;
    shop.settles().await;
}

/// Also adds the database `inventory`. One edit asks for both, so that the transfers can share their waiting time.
pub async fn transfer_payments_and_stock(shop: &Shop) {
    shop.edit(json!({"postgres": {"paymentsDatabase": "orders", "inventory": tiny_shards(1)}}))
        .await;
    completes(shop, "the shards have all payments", |it| it.payment_transfer).await;
    completes(shop, "the shards have all stock", |it| it.stock_transfer).await;
    shop.settles().await;
}

/// Waits for the transfers of a shop that has [`crate::spec::all_databases`]. That of the content only has to be under way,
/// because it then rests for two minutes, which a test can use for other steps before it calls [`content_completes`].
pub async fn short_transfers_complete(shop: &Shop) {
    use TransferPhase::{Completed, Copying, Verifying};
    completes(shop, "the shards have all payments", |it| it.payment_transfer).await;
    completes(shop, "the shards have all stock", |it| it.stock_transfer).await;
    completes(shop, "analytics has all its tables", |it| it.analytics_transfer).await;
    let under_way = [Copying, Verifying, Completed];
    reaches(
        shop,
        "the content is being transferred",
        |it| it.content_transfer,
        &under_way,
    )
    .await;
    shop.settles().await;
}

pub async fn content_completes(shop: &Shop) {
    completes(shop, "the shards have all content", |it| it.content_transfer).await;
    shop.settles().await;
}

/// Takes one of the transfers from a status.
type Transfer = fn(ShopDeploymentStatus) -> Option<TransferStatus>;

async fn completes(shop: &Shop, what: &str, transfer: Transfer) {
    reaches(shop, what, transfer, &[TransferPhase::Completed]).await;
}

async fn reaches(shop: &Shop, what: &str, transfer: Transfer, phases: &[TransferPhase]) {
    crate::eventually(2 * crate::TIMEOUT, what, || async {
        let transfer = shop.get().await?.status.and_then(transfer);
        let has_reached = transfer.as_ref().is_some_and(|it| phases.contains(&it.phase));
        anyhow::ensure!(has_reached, "{transfer:?}");
        Ok(())
    })
    .await;
}

/// A connection to the server that has the stock of this product. It fails while the stock is being transferred.
pub async fn connect_to_stock(shop: &Shop, product: Uuid) -> Result<PgConnection> {
    let mut catalog = connect_to(shop, database::CATALOG).await?;
    let status = shop.get().await?.status.unwrap_or_default();
    // The catalogue of an earlier release has no table `stock_transfer`.
    if status.stock_transfer.is_none() {
        return Ok(catalog);
    }
    let transfer = sqlx::query_scalar::<_, bool>("select finished_at is not null from stock_transfer");
    let Some(has_finished) = transfer.fetch_optional(&mut catalog).await? else {
        return Ok(catalog);
    };
    catalog.close().await?;
    anyhow::ensure!(has_finished, "the stock is being transferred");
    let own = status.components.iter().find(|it| it.name == "postgres/inventory");
    let shards = &own.context("the status has no database inventory")?.shards;
    let (count, bucket) = (shards.len().try_into()?, bucket_of_key(product.as_bytes()));
    let found = (0..)
        .zip(shards)
        .find(|(position, _)| bucket.0 <= even_range(*position, count).1);
    let (_, shard) = found.context("the status lists no shard of inventory")?;
    connect(shop, database::INVENTORY, shard.index).await
}
