//! Orders from checkout to their end, through every service: the code the separate programs run, on real servers.

use crate::environment::SYNTHETIC_KEY;
use crate::shop::{Shop, until};
use anyhow::Result;
use shop_client::payment_token::{DECLINED, FLAKY, PAYS};
use shop_client::{Client, StatusCode};
use shop_contract::api::inventory::StockLevel;
use shop_contract::api::payment::PaymentStatus;
use shop_contract::api::{CancelReason, OrderStatus};
use shop_contract::probe::SYNTHETIC_PRODUCT;
use shop_kit_testshards::TIMEOUT;
use uuid::Uuid;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn orders_are_confirmed_declined_cancelled_and_sold_again() -> Result<()> {
    let shop = Shop::open().await?;
    let (_, customer) = shop.api.new_customer().await?;
    let product = shop.sell(1).await?;

    let declined = customer.buy(product, DECLINED).await?;
    let declined = customer.wait_for_order(declined.id, TIMEOUT).await?;
    assert_eq!(declined.cancel_reason, Some(CancelReason::PaymentDeclined));
    is_for_sale(&customer, product).await?;

    let sold = customer.buy(product, PAYS).await?;
    is_confirmed(&customer, sold.id).await?;
    let refused = customer.buy(product, PAYS).await.expect_err("the only one is sold");
    assert_eq!(refused.kind(), "out-of-stock", "{refused}");

    customer.cancel_order(sold.id).await?;
    is_paid(&customer, sold.id, PaymentStatus::Refunded).await?;
    is_for_sale(&customer, product).await?;
    let again = customer.buy(product, FLAKY).await?;
    is_confirmed(&customer, again.id).await?;

    for (name, label, value) in [
        ("shop_revenue_minor_total", "EUR", 2500),
        ("shop_refunds_minor_total", "EUR", 1250),
        ("shop_orders_total", "placed", 3),
        ("shop_orders_total", "confirmed", 2),
        ("shop_orders_total", "cancelled", 2),
        ("shop_payments_total", "declined", 1),
        ("shop_reservations_total", "out_of_stock", 1),
    ] {
        shop.counts(name, label, value).await?;
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_synthetic_order_goes_the_whole_way_whatever_merchants_do() -> Result<()> {
    let shop = Shop::open().await?;
    let removed = shop.merchant()?.remove_product(SYNTHETIC_PRODUCT).await;
    let refused = removed.expect_err("it is the operator's");
    assert_eq!(refused.status, Some(StatusCode::NOT_FOUND), "{refused}");

    shop.execute("catalog", "delete from product_markets").await?;
    let operator = shop.api.with_synthetic_key(SYNTHETIC_KEY);
    let (_, customer) = operator.new_customer().await?;
    let order = customer.buy(SYNTHETIC_PRODUCT, PAYS).await?;
    is_confirmed(&customer, order.id).await?;
    is_paid(&customer, order.id, PaymentStatus::Captured).await?;

    // It is no business, and counters exist before there is any.
    assert_eq!(shop.process.metric("shop_revenue_minor_total", "").await?, None);
    for name in ["orders", "payments", "reservations", "mails", "reconciliation_repairs"] {
        shop.counts(&format!("shop_{name}_total"), "", 0).await?;
    }
    for operation in ["authorize", "capture", "refund"] {
        shop.counts("shop_payment_calls_total", operation, 0).await?;
    }
    Ok(())
}

pub async fn is_confirmed(customer: &Client, order: Uuid) -> Result<()> {
    let order = customer.wait_for_order(order, TIMEOUT).await?;
    assert_eq!(order.status, OrderStatus::Confirmed, "{order:?}");
    Ok(())
}

async fn is_paid(customer: &Client, order: Uuid, wanted: PaymentStatus) -> Result<()> {
    let payment = async || customer.payment_of(order).await;
    until(payment, |payment| {
        payment.as_ref().is_some_and(|payment| payment.status == wanted)
    })
    .await
    .map(drop)
}

async fn is_for_sale(customer: &Client, product: Uuid) -> Result<()> {
    let stock = async || customer.stock(product).await;
    until(stock, |stock| stock.level == StockLevel::Low).await.map(drop)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn what_staff_do_is_in_the_audit_trail_and_what_customers_do_is_not() -> Result<()> {
    let shop = Shop::open().await?;
    let (_, customer) = shop.api.new_customer().await?;
    let forbidden = format!("/api/v1/orders?user_id={}", Uuid::now_v7());
    for caller in [customer, shop.merchant()?] {
        caller
            .get::<serde_json::Value>(forbidden.clone())
            .await
            .expect_err("only support may");
    }
    let line = shop.process.log_line("GET /api/v1/orders").await?;
    assert_eq!(
        [&line["target"], &line["role"], &line["path"]],
        ["audit", "merchant", "/api/v1/orders"]
    );
    assert_eq!(
        (&line["status"], shop.process.logged("GET /api/v1/orders")?.len()),
        (&403.into(), 1)
    );
    Ok(())
}
