//! Parcels that go out, and come back.

use crate::{Stage, customer, id, refused, status, units};
use serde_json::json;

#[rustfmt::skip]
pub async fn partial_shipment(stage: &Stage<'_>) {
    let Stage { admin, stripe, mails, .. } = stage;
    let (ada, email) = customer(&stage.nobody).await;
    let (order, cup) = stage.buy(&ada).await;
    let (post, cups) = (|verb| format!("POST orders/{order}/{verb}"), |count| json!({"lines": units(cup, count)}));
    admin.does(&post("pack"), json!({}), json!({"status": "packing"})).await;
    ada.does(&post("cancel"), json!({}), status(409)).await;
    let parcel = |url| json!({"lines": units(cup, 1), "tracking": {"carrier": "Post", "number": "RR1", "url": url}});
    admin.does(&post("shipments"), parcel("javascript:x"), refused("/tracking/url")).await;
    admin.does(&post("shipments"), parcel("https://post.example/RR1"), json!({"status": "packing"})).await;
    (stage.turning_point)().await;
    admin.does(&post("cancel"), json!({}), status(409)).await;
    admin.does(&post("shipments"), cups(3), refused("/lines/0/quantity")).await;
    admin.does(&post("cancellations"), cups(1), json!({"credited_minor": 1000})).await;
    admin.sees("fulfillments?status=packing", json!({"items": [cups(1)]})).await;
    admin.does(&post("shipments"), json!({}), json!({"status": "shipped", "shipments": [cups(1), cups(1)]})).await;

    ada.sees(&format!("orders/{order}"), json!({"refunded_minor": 1000})).await;
    admin.sees(&format!("stock/{cup}"), json!({"on_hand": 8})).await;
    assert!(mails.mail(&email, "The rest will follow").await.contains("https://post.example/RR1"));
    mails.mail(&email, "will not be sent").await;
    stripe.merchant_hears("order.shipped", json!({"order_id": order, "part": {"more_to_ship": false}})).await;
    assert_eq!(stripe.money(order).await, (3000, 1000));
}

#[rustfmt::skip]
pub async fn goods_come_back(stage: &Stage<'_>) {
    let Stage { admin, stripe, mails, .. } = stage;
    let ((ada, email), (eve, _)) = (customer(&stage.nobody).await, customer(&stage.nobody).await);
    let (order, cup) = stage.buy(&ada).await;
    let (call, cups) = (format!("POST orders/{order}/returns"), |count| json!({"lines": units(cup, count), "reason": "damaged"}));
    ada.does(&call, cups(1), status(409)).await;
    admin.does(&format!("POST orders/{order}/ship"), json!({}), json!({})).await;
    eve.does(&call, cups(1), status(404)).await;
    let announce = async |count| format!("{call}/{}", id(ada.does(&call, cups(count), json!({})).await["returns"].as_array().unwrap().last().unwrap()));
    let never_sent = announce(3).await;
    ada.does(&call, cups(1), refused("/lines/0/quantity")).await;
    admin.sees("fulfillments?status=returning", json!({"items": [{"id": order}]})).await;
    admin.does(&format!("{never_sent}/refuse"), json!({}), json!({})).await;
    admin.does(&format!("{never_sent}/receive"), json!({"restock": true}), status(409)).await;

    let [first, second, broken] = [announce(1).await, announce(1).await, announce(1).await].map(|it| it + "/receive");
    ada.does(&first, json!({"restock": true}), status(403)).await;
    admin.does(&first, json!({"restock": true}), json!({"credited_minor": 1000})).await;
    (stage.turning_point)().await;
    admin.does(&first, json!({"restock": true}), status(409)).await;
    admin.does(&broken, json!({"restock": false, "refund_minor": 1001}), refused("/refund_minor")).await;
    admin.does(&broken, json!({"restock": false, "refund_minor": 400}), json!({})).await;
    admin.does(&second, json!({"restock": true}), json!({})).await;

    ada.sees(&format!("orders/{order}"), json!({"status": "shipped", "refunded_minor": 2400})).await;
    mails.mail(&email, "we have these items back").await;
    admin.sees(&format!("stock/{cup}"), json!({"on_hand": 9})).await;
    admin.sees("fulfillments?status=returning", json!({"items": []})).await;
    assert_eq!(stripe.money(order).await, (3000, 2400));
}
