//! A customer who is logged in and places one order at a time. The customer follows each order in the databases, so
//! waiting causes no round trip through the proxy.

use super::split_shop::SplitShop;
use crate::shop::{sell, until};
use anyhow::{Context, Result};
use shop_client::payment_token::PAYS;
use shop_client::{Client, at_any_price};
use shop_contract::bucket::{bucket_of, bucket_of_key};
use shop_contract::shard_map::ShardMap;
use shop_kit_postgres::Pool;
use sqlx::{AssertSqlSafe, Row};
use uuid::Uuid;

/// The services whose APIs a customer needs.
pub const APIS: &[&str] = &["user", "product", "order", "inventory"];
/// The destination of each checkout. The order service caches prices for a moment, by country, so that with a single
/// country the number of statements would depend on the speed of the machine.
pub const COUNTRIES: [&str; 8] = ["DE", "AT", "FR", "IT", "ES", "NL", "BE", "PT"];
/// The events up to the confirmation: `order.placed`, `payment.authorized`, `stock.claimed` and `payment.captured`.
pub const SAGA_EVENTS: usize = 4;

pub struct Customer<'a> {
    pub id: Uuid,
    pub shard: &'a Pool,
    shop: &'a SplitShop,
    orders: Client,
    product: Uuid,
}

impl<'a> Customer<'a> {
    pub async fn register(shop: &'a SplitShop) -> Result<Self> {
        let product = sell(&shop.client("product")?, &shop.client("inventory")?, 100).await?;
        Self::register_for(shop, product).await
    }

    /// Registers customers until one is in this shard of `orders`. That one buys a product of the stock's shard with the same index.
    pub async fn in_shard(shop: &'a SplitShop, index: u16) -> Result<Self> {
        let is_there = |map: &ShardMap, bucket| map.shard_of(bucket).is_some_and(|shard| shard.index == index);
        let product = loop {
            let product = sell(&shop.client("product")?, &shop.client("inventory")?, 100_000).await?;
            if is_there(&shop.stock_map, bucket_of_key(product.as_bytes())) {
                break product;
            }
        };
        loop {
            let customer = Self::register_for(shop, product).await?;
            if is_there(&shop.map, bucket_of(customer.id)) {
                return Ok(customer);
            }
        }
    }

    async fn register_for(shop: &'a SplitShop, product: Uuid) -> Result<Self> {
        let (id, client) = shop.client("user")?.new_customer().await?;
        Ok(Self {
            id,
            shard: shop.shard_of(id)?,
            shop,
            orders: client.at(&shop.url("order")),
            product,
        })
    }

    pub async fn fill_cart(&self) -> Result<()> {
        self.orders.put_cart_line(self.product, 1).await?;
        Ok(())
    }

    /// Orders one unit without the cart, and does not wait for the confirmation.
    pub async fn buy(&self) -> Result<Uuid> {
        Ok(self.orders.buy(self.product, PAYS).await?.id)
    }

    /// Orders the cart with an idempotency key. Returns the order when it is confirmed and all its events are marked as
    /// published.
    pub async fn check_out(&self, country: &str) -> Result<Uuid> {
        let mut request = at_any_price(None, PAYS);
        request.ship_to.as_mut().context("the order has no address")?.country = country.to_owned();
        let order = self.orders.place_order(&request, Uuid::now_v7()).await?.id;
        let confirmed = format!("exists (select from orders where id = '{order}' and status = 'confirmed')");
        wait_for(self.shard, &confirmed).await?;
        let payments = match self.shop.has_payments_in_shards {
            true => self.shard,
            false => &self.shop.payments,
        };
        let stock = self.shop.stock.iter().map(|pool| (pool, "inventory_outbox"));
        for (pool, outbox) in [(self.shard, "outbox")]
            .into_iter()
            .chain(stock)
            .chain([(payments, "payment_outbox")])
        {
            let published = format!("not exists (select from {outbox} where published_at is null)");
            wait_for(pool, &published).await?;
        }
        Ok(order)
    }
}

/// Waits until an SQL expression is true.
pub async fn wait_for(pool: &Pool, condition: &str) -> Result<()> {
    let evaluate = async || {
        let query = sqlx::query(AssertSqlSafe(format!("select {condition}")));
        pool.fetch_one(query, |row| row.try_get::<bool, _>(0)).await
    };
    let waited = until(evaluate, |is_true| *is_true).await;
    waited.map(drop).with_context(|| format!("waiting for `{condition}`"))
}
