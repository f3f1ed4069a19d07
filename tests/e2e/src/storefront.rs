//! The shop as its customers see it: through the gateway only.

use anyhow::{Result, ensure};
use shop_client::payment_token::PAYS;
use shop_client::{Client, Error};
use shop_contract::api::product::ProductPage;
use shop_contract::api::{Order, OrderStatus, PRODUCTS};
use std::time::Duration;
use uuid::Uuid;

use crate::catalogue::PRODUCT;

const REQUEST: Duration = Duration::from_secs(10);

#[derive(Clone)]
pub struct Storefront {
    pub address: String,
    /// Of nobody in particular.
    pub api: Client,
}

#[derive(Clone)]
pub struct Customer {
    pub id: Uuid,
    pub api: Client,
}

impl Storefront {
    pub fn at(address: &str) -> Self {
        let http = shop_kit_tls::http_client(None).timeout(REQUEST).build();
        Self {
            address: address.to_owned(),
            api: Client::new(http.expect("an HTTP client"), address),
        }
    }

    /// By a request that asks Redis, and is never answered by the edge cache.
    pub async fn look_up_product(&self) -> Result<ProductPage, Error> {
        self.api.get(format!("{PRODUCTS}?ids={PRODUCT}")).await
    }

    /// A new customer, logged in.
    pub async fn register(&self) -> Result<Customer, Error> {
        let (id, api) = self.api.new_customer().await?;
        Ok(Customer { id, api })
    }
}

impl Customer {
    /// The same customer, after the gateway moved.
    pub fn at(&self, storefront: &Storefront) -> Self {
        Self {
            id: self.id,
            api: self.api.at(&storefront.address),
        }
    }

    /// Buys one piece of what the tests put into the catalogue.
    pub async fn buy(&self) -> Result<Order, Error> {
        self.api.buy(PRODUCT, PAYS).await
    }

    /// `Ok` once this order is paid and its stock claimed.
    pub async fn sees_confirmed(&self, order: Uuid) -> Result<Order> {
        self.sees(order, OrderStatus::Confirmed).await
    }

    pub async fn sees_cancelled(&self, order: Uuid) -> Result<Order> {
        self.sees(order, OrderStatus::Cancelled).await
    }

    async fn sees(&self, order: Uuid, status: OrderStatus) -> Result<Order> {
        let order = self.api.order(order).await?;
        ensure!(order.status == status, "order {} is {}", order.id, order.status);
        Ok(order)
    }
}
