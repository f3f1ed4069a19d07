//! Sales equal what reconciliation sums up as captured and refunded, whichever way events come. And cohorts.

use crate::analytics::count;
use crate::shop::{Shop, message};
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan};
use serde_json::json;
use shop_contract::event::{ORDER_CANCELLED, ORDER_CONFIRMED, PAYMENT_REFUND_FAILED, PAYMENT_REFUNDED, USER_MERGED};
use shop_kit_events::Message;
use shop_recommendation::job::sweep::sweep;
use uuid::{NoContext, Uuid};

pub fn refund(order: Uuid, amount: i64, total: i64, at: Timestamp) -> Message {
    let event = json!({"order_id": order, "payment_id": order, "amount_minor": amount.abs(), "refunded_minor": total, "at": at});
    message(
        if amount < 0 {
            PAYMENT_REFUND_FAILED
        } else {
            PAYMENT_REFUNDED
        },
        event,
    )
}

/// Revenue and refunds of the last day.
async fn money(shop: &Shop) -> [i64; 2] {
    let sales = shop.merchant("/api/v1/analytics/sales").await;
    ["revenue_minor", "refunded_minor"].map(|it| sales["totals"][0][it].as_i64().unwrap_or(0))
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn every_cent_counts_once_by_any_way_and_in_any_order() {
    // Of each order 100 were captured. Refunds with the payment's total after each.
    let orders: [(&str, &[(i64, i64)]); 8] = [
        (ORDER_CONFIRMED, &[]),
        (ORDER_CONFIRMED, &[(7, 7), (7, 14), (19, 33)]),
        // Told again under another id.
        (ORDER_CONFIRMED, &[(30, 30), (30, 30)]),
        // A chargeback of all after a refund of a part.
        (ORDER_CONFIRMED, &[(40, 40), (100, 100)]),
        // The bank has sent the first back.
        (ORDER_CONFIRMED, &[(50, 50), (-50, 0), (20, 20)]),
        (ORDER_CANCELLED, &[(100, 100), (-100, 0)]),
        // By clocks that differ.
        (ORDER_CONFIRMED, &[(20, 50), (30, 30)]),
        // During the capture.
        (ORDER_CANCELLED, &[(100, 100)]),
    ];
    let (mut events, at) = (Vec::new(), Timestamp::now() - 9.hours());
    for (kind, refunds) in orders {
        let order = Uuid::now_v7();
        events.push(message(kind, json!({"order_id": order, "at": at})));
        events.extend(
            (1_i64..)
                .zip(refunds)
                .map(|(n, it)| refund(order, it.0, it.1, at + n.hours())),
        );
    }
    let (queue, stream, both) = tokio::join!(Shop::start(), Shop::with_stream(), Shop::with_stream());
    count(&queue, &events).await;
    for (forwards, backwards) in events.chunks(1).zip(events.rchunks(1)) {
        stream.project(backwards).await;
        tokio::join!(count(&both, forwards), both.project(forwards), both.project(backwards));
    }
    assert_eq!(money(&queue).await, [800, 33 + 30 + 100 + 20 + 50 + 100]);
    assert_eq!(stream.counts().await, queue.counts().await);
    assert_eq!(both.counts().await, queue.counts().await);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_replay_counts_nothing_that_the_inbox_has_forgotten() {
    let (shop, at) = (Shop::with_stream().await, Timestamp::now() - (31 * 24).hours());
    let order = Uuid::new_v7(uuid::Timestamp::from_unix(NoContext, at.as_second() as u64, 0));
    shop.project(&[
        message(ORDER_CONFIRMED, json!({"order_id": order, "at": at})),
        refund(order, 10, 10, at),
    ])
    .await;
    assert!(shop.counts().await.is_empty());
    shop.project(&[refund(order, 5, 15, Timestamp::now())]).await;
    assert_eq!(money(&shop).await, [0, 5]);
    assert_eq!(
        shop.metric(r#"shop_analytics_today_minor{currency="EUR",kind="refunded"}"#)
            .await,
        Some(5.0)
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn customers_belong_to_the_month_of_their_first_order_also_as_a_guest() {
    let (shop, [ann, bob, guest]) = (Shop::with_stream().await, [1, 2, 3].map(Uuid::from_u128));
    let ago = |months: i64| (Timestamp::now().to_zoned(TimeZone::UTC) - months.months()).timestamp();
    let order = |user, months| [message(ORDER_CONFIRMED, json!({"user_id": user, "at": ago(months)}))];
    let cohort =
        |customers: &[i64]| json!({"month": ago(customers.len() as i64 - 1).to_string()[..7], "customers": customers});
    let listed = async || shop.merchant("/api/v1/analytics/cohorts").await["items"].take();
    for (user, months) in [(ann, 0), (ann, 2), (ann, 0), (bob, 1), (guest, 2)] {
        count(&shop, &order(user, months)).await;
    }
    assert_eq!(listed().await, json!([cohort(&[2, 0, 1]), cohort(&[1, 0])]));
    let merged = message(USER_MERGED, json!({"user_id": bob, "guests": [guest]}));
    shop.project(&[merged.clone(), merged]).await;
    shop.project(&order(guest, 0)).await;
    assert_eq!(listed().await, json!([cohort(&[2, 1, 2])]));
    assert_eq!(
        shop.metric(r#"shop_analytics_returning_ratio{age="1"}"#).await,
        Some(0.5)
    );
    assert_eq!(shop.metric(r#"shop_analytics_returning_ratio{age="2"}"#).await, None);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_order_is_forgotten_two_years_after_its_last_refund() {
    let shop = Shop::start().await;
    let ago = |days: i64| Timestamp::now() - (days * 24).hours();
    let order = || Uuid::new_v7(uuid::Timestamp::from_unix(NoContext, ago(800).as_second() as u64, 0));
    let (forgotten, kept) = (order(), order());
    let refunds = [
        refund(forgotten, 10, 10, ago(740)),
        refund(kept, 10, 10, ago(740)),
        refund(kept, 10, 20, ago(720)),
    ];
    count(&shop, &refunds).await;
    let totals = shop.counts().await;
    sweep(&shop.pool).await.unwrap();
    let select = sqlx::query_scalar("select order_id from analytics_refunds");
    let left: Vec<Uuid> = select.fetch_all(shop.pool.executor()).await.unwrap();
    assert_eq!((left, shop.counts().await), (vec![kept], totals));
}
