//! Products for tests to buy, with stock. Written past the API, because ids are chosen here and lists stay the user's own.

use anyhow::{Context, Result};
use kube::ResourceExt;
use shop_contract::database::CATALOG;
use sqlx::Connection;
use uuid::Uuid;

use crate::pod::run;
use crate::{Shop, postgres};

/// What test customers buy when it does not matter; there is more of it than all tests sell.
pub const PRODUCT: Uuid = Uuid::from_u128(0x01900000_0000_7000_8000_0000000000e2);

const SERVER: &str = "/usr/bin/shop-server";

/// Puts a product into the catalogue, once, and sets its stock.
pub async fn add_product(shop: &Shop, product: Uuid, quantity: u32) -> Result<()> {
    let mut connection = postgres::connect_to(shop, CATALOG).await?;
    let statement = "insert into products (id, name, description, price_minor, currency, status) \
                     values ($1, 'A tested thing', 'Ordered by end-to-end tests', 1250, 'EUR', 'unlisted') \
                     on conflict (id) do update set status = 'unlisted'";
    sqlx::query(statement).bind(product).execute(&mut connection).await?;
    connection.close().await?;
    let (product, quantity) = (product.to_string(), quantity.to_string());
    run_in_pod(
        shop,
        "inventory",
        &["seed", "--product", &product, "--quantity", &quantity],
    )
    .await
}

/// A command of the services' program, in a pod of this service or of the one process that has them all.
pub async fn run_in_pod(shop: &Shop, service: &str, arguments: &[&str]) -> Result<()> {
    let selector = format!("app.kubernetes.io/component=service,app.kubernetes.io/name in (all-in-one, {service})");
    let ready = shop.ready_pods(&selector).await?;
    let pod = ready.first().with_context(|| format!("no pod of {service} is ready"))?;
    run(shop, &pod.name_any(), &[&[SERVER], arguments].concat()).await
}
