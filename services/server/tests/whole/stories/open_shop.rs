//! A shop with Stripe, an identity provider and a merchant's webhook.

use crate::shop::Shop;
use anyhow::Result;
use futures::future::join_all;
use serde_json::{Value, json};
use shop_contract::env;
use shop_stories::stripe::{KEY, SECRET, Stripe};
use shop_stories::{Person, Stage, StandIn, status};
use std::net::Ipv4Addr;
use tokio::process::Command;

const FINISH: &str = "POST sessions/oidc/confirmation";

/// What a browser comes back with.
async fn visit(provider: &StandIn, nobody: &Person, groups: &[&str]) -> Result<Value> {
    let http = shop_kit_tls::http_client(None)
        .redirect(reqwest::redirect::Policy::none())
        .build()?;
    let claims = json!({"email": "grace@tea.example", "groups": groups});
    http.put(format!("{}/users/grace", provider.url))
        .json(&claims)
        .send()
        .await?
        .error_for_status()?;
    let request = nobody.does("POST sessions/oidc", json!({}), json!({})).await;
    let answer = http
        .post(request["url"].as_str().unwrap())
        .form(&[("sub", "grace")])
        .send()
        .await?;
    let back = Value::from_iter(
        reqwest::Url::parse(answer.headers()["location"].to_str()?)?
            .query_pairs()
            .into_owned(),
    );
    assert_eq!(back["state"], request["state"], "{back}");
    Ok(json!({"code": back["code"], "verifier": request["verifier"]}))
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_shop_that_is_open() -> Result<()> {
    Box::pin(play_all_stories("")).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_shop_with_payments_in_its_shard() -> Result<()> {
    Box::pin(play_all_stories(env::TRANSFER_START)).await
}

#[rustfmt::skip]
async fn play_all_stories(transfer: &str) -> Result<()> {
    let (stripe, provider) = tokio::join!(Stripe::start(Ipv4Addr::LOCALHOST.into()), StandIn::identity_provider());
    let login = json!({"issuer": provider.url, "clientId": "shop", "redirectUrl": "https://tea.example/back", "roles": [{"group": "owners", "role": "admin"}]});
    let webhooks = json!([{"name": "gone", "url": "http://127.0.0.1:9"}, {"name": "erp", "url": format!("{}/hook", stripe.url)}]);
    let shop = Shop::with(&[
        (env::STRIPE_URL, &stripe.url), (env::STRIPE_KEY, KEY), (env::STRIPE_WEBHOOK_SECRET, SECRET),
        (env::PAYMENT_TRANSFER, transfer), (env::OIDC, &login.to_string()), (env::OIDC_SECRET, "secret"),
        (env::WEBHOOKS, &webhooks.to_string()), ("SHOP_WEBHOOKS_0", "mistyped"), ("SHOP_WEBHOOKS_1", &format!("{SECRET}\n{SECRET}\n")),
    ]).await?;
    stripe.report_to(&shop.url).await;
    if !transfer.is_empty() {
        shop.counts("shop_payment_transfer_percent", "completed", 100).await?;
    }

    let nobody = Person(shop.api.clone());
    let stolen = visit(&provider, &nobody, &["owners"]).await?;
    nobody.does(FINISH, json!({"code": stolen["code"], "verifier": "another"}), status(401)).await;
    let code = visit(&provider, &nobody, &["owners"]).await?;
    let admin = nobody.becomes(FINISH, code.clone()).await;
    nobody.does(FINISH, code, status(401)).await;
    admin.sees("users", json!({"items": [{"email": "grace@tea.example", "role": "admin"}]})).await;

    let stage = Stage { nobody, admin, mails: &shop.mail, stripe: &stripe, turning_point: &|| Box::pin(async {}) };
    join_all(shop_stories::all(&stage)).await;
    stage.admin.sees("analytics/sales", json!({"totals": [{"revenue_minor": 27_000, "refunded_minor": 12_400}]})).await;
    let books = Command::new(env!("CARGO_BIN_EXE_shop-server")).arg("reconcile").envs(shop.environment.clone()).output().await?;
    assert!(books.status.success(), "{books:?}");

    stage.nobody.does(FINISH, visit(&provider, &stage.nobody, &["former"]).await?, status(403)).await;
    stage.admin.sees("payments", status(401)).await;
    Ok(())
}
