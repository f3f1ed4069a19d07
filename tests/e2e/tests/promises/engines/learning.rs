//! Recommendations learn from the stream, and analytics agree with the books.

use anyhow::{Context, Result, ensure};
use reqwest::Method;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use shop_client::Client;
use shop_client::payment_token::PAYS;
use shop_contract::api::recommendation::{CLICK_REPORTS, ClickReceipt, Reason, Recommendations, Sales, Training};
use shop_contract::api::{ANALYTICS, FOR_YOU, PAYMENTS, RECOMMENDATIONS, USERS};
use shop_contract::database;
use shop_e2e::catalogue::run_in_pod;
use shop_e2e::{SOON, Shop, TIMEOUT, eventually, postgres};
use shop_stories::PASSWORD;
use sqlx::Connection;
use uuid::Uuid;

const TRAINING: &str = "/api/v1/analytics/training";

/// Nobody else may order or click meanwhile. It leaves a partial refund in the books.
pub async fn learns(shop: &Shop) {
    learn(shop).await.expect("recommendations are learned");
}

async fn learn(shop: &Shop) -> Result<()> {
    let (storefront, admin) = (shop.gateway().await?, admin(shop).await?);
    let (tent, lamp) = tokio::try_join!(product(&admin, "Tent"), product(&admin, "Lamp"))?;
    // Nobody orders the lamp, and these two do not view the tent: only both topics together relate them.
    let buy = || async {
        let customer = storefront.register().await?;
        view(&customer.api, lamp).await?;
        let order = customer.api.buy_within(tent, PAYS, SOON).await?;
        eventually(SOON, "the order is confirmed", || customer.sees_confirmed(order.id)).await;
        customer.api.payment_of(order.id).await?.context("it has no payment")
    };
    let (payment, _) = tokio::try_join!(buy(), buy())?;
    post::<Value>(
        &admin,
        &format!("{PAYMENTS}/{}/refunds", payment.id),
        json!({"amount_minor": 333}),
    )
    .await?;
    let newcomer = storefront.register().await?.api;
    view(&newcomer, tent).await?;

    eventually(SOON, "the lamp is recommended to who has viewed the tent", || async {
        train(&admin).await?;
        begins_with(newcomer.get(FOR_YOU).await?, lamp)
    })
    .await;
    begins_with(
        storefront
            .api
            .get(format!("{RECOMMENDATIONS}/bought-together/{tent}"))
            .await?,
        lamp,
    )?;
    let (first, second) = (train(&admin).await?, train(&admin).await?);
    ensure!(first == second, "the same stream gave {first} and {second}");
    Ok(())
}

/// With the provider's ledger, as reconciliation sums it up. Reconciliation's own totals are minutes behind.
pub async fn agrees_with_the_books(shop: &Shop) {
    let admin = eventually(SOON, "an admin logs in", || admin(shop)).await;
    eventually(TIMEOUT, "analytics equal the books", || async {
        let sums = "select currency, coalesce(sum(amount_minor) filter (where operation = 'capture'), 0)::bigint, \
                    coalesce(sum(amount_minor) filter (where operation = 'refund'), 0)::bigint from provider_ledger \
                    where operation in ('capture', 'refund') and outcome = 'done' and took_effect and not synthetic \
                    group by 1 order by 1";
        let mut connection = postgres::connect_to(shop, database::PAYMENTS).await?;
        let books: Vec<(String, i64, i64)> = sqlx::query_as(sums).fetch_all(&mut connection).await?;
        connection.close().await?;
        let sales: Sales = admin.get(format!("{ANALYTICS}/sales")).await?;
        let counted = Vec::from_iter(
            sales
                .totals
                .into_iter()
                .map(|it| (it.currency, it.revenue_minor, it.refunded_minor)),
        );
        ensure!(
            !books.is_empty() && counted == books,
            "analytics have {counted:?}, the books {books:?}"
        );
        anyhow::Ok(())
    })
    .await;
}

async fn admin(shop: &Shop) -> Result<Client> {
    let (api, email) = (shop.gateway().await?.api, format!("{}@example.invalid", Uuid::now_v7()));
    post::<Value>(
        &api,
        USERS,
        json!({"email": email, "password": PASSWORD, "name": "An admin"}),
    )
    .await?;
    run_in_pod(shop, "user", &["grant", "--email", &email, "--role", "admin"]).await?;
    let session = api.log_in(&email, PASSWORD).await?;
    Ok(api.with_token(&session.access_token))
}

async fn product(admin: &Client, name: &str) -> Result<Uuid> {
    let new = json!({"status": "published", "name": name, "description": "For camping", "price_minor": 1250, "currency": "EUR"});
    let product = admin.create_product(&serde_json::from_value(new)?).await?;
    admin.restock(product.id, 10).await?;
    Ok(product.id)
}

async fn view(api: &Client, product: Uuid) -> Result<()> {
    let receipt: ClickReceipt = post(
        api,
        CLICK_REPORTS,
        json!({"visit_id": Uuid::new_v4(), "viewed": [product]}),
    )
    .await?;
    ensure!(receipt.wanted, "the API knows of no stream");
    Ok(())
}

/// Returns the digest.
async fn train(admin: &Client) -> Result<String> {
    post::<Training>(admin, TRAINING, json!({})).await?;
    let done = eventually(SOON, "the training ends", || async {
        let training: Training = admin.get(TRAINING).await?;
        ensure!(!training.pending, "{training:?}");
        anyhow::Ok(training)
    })
    .await;
    ensure!(done.problem.is_none(), "{done:?}");
    Ok(done.model.context("there is no model")?.digest)
}

fn begins_with(list: Recommendations, product: Uuid) -> Result<()> {
    let first = list.items.first().map(|it| (it.product_id, it.reason));
    ensure!(first == Some((product, Reason::AlsoLiked)), "{list:?}");
    Ok(())
}

async fn post<T: DeserializeOwned>(api: &Client, path: &str, body: Value) -> Result<T> {
    Ok(api.send(Method::POST, path.to_owned(), &body, Uuid::now_v7()).await?)
}
