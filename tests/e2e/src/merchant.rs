//! What a merchant sees of the data that the databases `content` and `analytics` can hold.

use anyhow::{Context, Result, ensure};
use serde_json::json;
use shop_client::Client;
use shop_contract::api::product::{CatalogProduct, ProductPage, Revision};
use shop_contract::api::recommendation::Sales;
use shop_contract::api::{ANALYTICS, PRODUCTS, Page, RegisterUser};
use shop_contract::database::{CATALOG, ORDERS};
use shop_stories::PASSWORD;
use uuid::Uuid;

use crate::catalogue::run_in_pod;
use crate::{SOON, Shop, eventually, postgres};

/// A new member of staff who is logged in. A restore ends the session.
pub struct Merchant<'a> {
    shop: &'a Shop,
    api: Client,
}

/// A product and its history, as the shop answered when the product was new.
pub struct Written {
    pub product: CatalogProduct,
    history: Vec<Revision>,
}

impl<'a> Merchant<'a> {
    pub async fn of(shop: &'a Shop) -> Self {
        let api = eventually(SOON, "a merchant logs in", || async {
            let account = RegisterUser {
                email: format!("{}@example.invalid", Uuid::now_v7()),
                password: PASSWORD.into(),
                name: "A merchant".into(),
                id: None,
            };
            let api = shop.gateway().await?.api;
            api.register(&account, Uuid::now_v7()).await?;
            run_in_pod(shop, "user", &["grant", "--email", &account.email, "--role", "admin"]).await?;
            let session = api.log_in(&account.email, PASSWORD).await?;
            anyhow::Ok(api.with_token(&session.access_token))
        })
        .await;
        Self { shop, api }
    }

    async fn api(&self) -> Result<Client> {
        Ok(self.api.at(&self.shop.gateway().await?.address))
    }

    async fn history(&self, product: Uuid) -> Result<Vec<Revision>> {
        let page: Page<Revision> = self.api().await?.get(format!("{PRODUCTS}/{product}/history")).await?;
        ensure!(!page.items.is_empty(), "the product has no history");
        Ok(page.items)
    }

    pub async fn writes_a_product(&self) -> Written {
        let description = ["A tent for two that stays dry in heavy rain."; 20].join(" ");
        let new = json!({"name": "Tent", "description": description, "price_minor": 1250, "currency": "EUR"});
        let product = eventually(SOON, "a product is created", || async {
            let new = serde_json::from_value(new.clone())?;
            anyhow::Ok(self.api().await?.create_product(&new).await?)
        })
        .await;
        assert_eq!(product.description, description);
        let history = eventually(SOON, "its history is read", || self.history(product.id)).await;
        Written { product, history }
    }

    /// Customers may be answered from a cache, but merchants never are.
    pub async fn sees(&self, written: &Written) {
        let (id, description) = (written.product.id, &written.product.description);
        eventually(SOON, "the description and the history are served", || async {
            let own: CatalogProduct = self.api().await?.get(format!("{PRODUCTS}/{id}")).await?;
            ensure!(own.description == *description, "the merchant sees {own:?}");
            let history = self.history(id).await?;
            ensure!(history == written.history, "the history is {history:?}");
            let public: ProductPage = self
                .shop
                .gateway()
                .await?
                .api
                .get(format!("{PRODUCTS}?ids={id}"))
                .await?;
            let public = public.items.first().context("customers do not see the product")?;
            ensure!(public.description == *description, "customers see {public:?}");
            Ok(())
        })
        .await;
    }

    /// Waits until the sales report counts exactly the confirmed orders of a shop with one shard, and returns their number.
    pub async fn sees_all_sales(&self) -> i64 {
        eventually(SOON, "the sales report agrees with the orders", || async {
            let mut shard = postgres::connect_to(self.shop, ORDERS).await?;
            let count = "select count(*) from orders where status = 'confirmed' and not synthetic";
            let confirmed: i64 = sqlx::query_scalar(count).fetch_one(&mut shard).await?;
            let sales: Sales = self.api().await?.get(format!("{ANALYTICS}/sales")).await?;
            let counted: i64 = sales.totals.iter().map(|it| it.orders).sum();
            ensure!(
                counted == confirmed && confirmed > 0,
                "it counts {counted} of {confirmed} orders"
            );
            Ok(counted)
        })
        .await
    }
}

impl Written {
    /// Waits until `catalog` has neither the description nor the history, so that only `content` can serve them.
    pub async fn leaves_the_catalogue(&self, shop: &Shop) {
        let left = "select coalesce(length(description), 0), (select count(*) from product_revisions where product_id = $1) \
                    from products where id = $1";
        eventually(
            crate::TIMEOUT,
            "catalog no longer has the product's content",
            || async {
                let mut catalog = postgres::connect_to(shop, CATALOG).await?;
                let query = sqlx::query_as::<_, (i32, i64)>(left).bind(self.product.id);
                let (length, revisions) = query.fetch_one(&mut catalog).await?;
                ensure!(
                    length == 0 && revisions == 0,
                    "it has {length} characters and {revisions} revisions"
                );
                Ok(())
            },
        )
        .await;
    }
}
