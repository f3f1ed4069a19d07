//! No password, token, card number or mail address is in a log, a span or a metric, although everything is logged and
//! sampled, and those who refuse them quote them.

use crate::collector::Collector;
use crate::shop::{Shop, traced};
use anyhow::{Context, Result};
use serde_json::{Value, json};
use shop_contract::api::{RegisterUser, USERS};
use shop_contract::database::ORDERS;
use shop_contract::event::ORDER_PLACED;
use uuid::Uuid;

/// The mail server refuses it.
const ADDRESS: &str = "refused@customer.example";
const PASSWORD: &str = "seeded-password";
const PAYMENT_TOKEN: &str = "tok_seeded";
const URL_TOKEN: &str = "seeded-url-token";
const CARD: &str = "4111111111111111";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn seeded_secrets_are_in_no_log_span_or_metric() -> Result<()> {
    let collector = Collector::start().await?;
    let shop = Shop::exporting_to(&collector.url).await?;
    let ((api, root), product) = (traced(&shop.api, true), shop.sell(2).await?);
    let account = RegisterUser {
        email: ADDRESS.into(),
        password: PASSWORD.into(),
        name: "A customer".into(),
        id: None,
    };
    api.register(&account, Uuid::now_v7()).await?;
    let session = api.log_in(ADDRESS, PASSWORD).await?;
    let customer = api.with_token(&session.access_token);
    let webhook_secret = set_webhook(&shop, &session.access_token).await?;

    customer.buy(product, CARD).await.expect_err("it is no token");
    for path in ["/", "/api/v1/products/", "/api/v1/products?limit="] {
        customer
            .get::<Value>(format!("{path}{PASSWORD}"))
            .await
            .expect_err("it is refused");
    }
    customer.buy(product, PAYMENT_TOKEN).await?;
    assert_eq!(
        shop.process.log_line("order cancelled").await?["reason"],
        "payment_declined"
    );
    collector.span(root, "POST webhook").await?;

    let quoting = "alter table orders add check (payment_token::integer > 0) not valid";
    shop.execute(ORDERS, quoting).await?;
    customer
        .buy(product, PAYMENT_TOKEN)
        .await
        .expect_err("it is no integer");
    let poison = json!({"total_minor": PASSWORD, "traceparent": root.to_string()}).to_string();
    shop.broker
        .publish(ORDER_PLACED, Uuid::now_v7(), poison.as_bytes())
        .await;
    for quoted in ["no such mailbox", "invalid input syntax", "given up: order.placed"] {
        assert_eq!(shop.process.log_line(quoted).await?["trace_id"], root.trace_id());
    }
    // Spans are exported in the order of their ends.
    customer.cart().await?;
    collector.span(root, "GET /api/v1/cart").await?;

    let mut told: Vec<String> = shop.process.logged("")?.iter().map(Value::to_string).collect();
    told.extend(collector.all().iter().map(|span| format!("{span:?}")));
    told.extend(shop.process.metrics().await?.lines().map(str::to_owned));
    let mut secrets = vec![ADDRESS, PASSWORD, PAYMENT_TOKEN, URL_TOKEN, CARD];
    secrets.extend([&*session.access_token, &session.refresh_token, &webhook_secret]);
    secrets.extend(shop.secrets.iter().map(String::as_str));
    let leak = |secret| {
        Some(format!(
            "`{secret}` is in {}",
            told.iter().find(|text| text.contains(secret))?
        ))
    };
    let leaks: Vec<String> = secrets.into_iter().filter_map(leak).collect();
    assert!(leaks.is_empty(), "{}", leaks.join("\n"));
    Ok(())
}

/// One that nobody answers. Returns its secret.
async fn set_webhook(shop: &Shop, token: &str) -> Result<String> {
    let http = shop_kit_tls::plain_http_client();
    let request = http.put(format!("{}{USERS}/me/webhook", shop.url)).bearer_auth(token);
    let body = json!({"url": format!("http://127.0.0.1:9/{URL_TOKEN}")});
    let answer: Value = request
        .header("x-request-id", CARD)
        .json(&body)
        .send()
        .await?
        .json()
        .await?;
    Ok(answer["secret"]
        .as_str()
        .with_context(|| answer.to_string())?
        .to_owned())
}
