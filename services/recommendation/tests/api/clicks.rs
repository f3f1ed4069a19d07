//! From a browser's report to the analytics, and what is not kept.

use crate::recommendations::handle;
use crate::shop::{Shop, message, product, view};
use axum::http::Request;
use serde_json::json;
use shop_contract::api::Role;
use shop_contract::api::recommendation::{CLICK_REPORTS, Click};
use shop_contract::event::{USER_DELETED, USER_MERGED};
use shop_recommendation::store::viewed;
use uuid::Uuid;

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn reports_become_the_funnel_and_the_click_share() {
    let (shop, ann, visit) = (Shop::with_stream().await, Uuid::now_v7(), Uuid::new_v4());
    let liked = |n| json!({"product_id": product(n), "reason": "also_liked"});
    let report = json!({"visit_id": visit, "viewed": [product(1), product(2)], "added_to_cart": [product(2)],
        "shown": [liked(2), liked(3)], "clicked": [liked(2)]});
    for caller in [None, Some((ann, Role::Customer))] {
        assert_eq!(
            shop.post(Request::post(CLICK_REPORTS), &report, caller).await,
            (202, json!({"wanted": true}))
        );
    }
    let sent = shop.sent.lock().unwrap().clone();
    let who = [0, 6]
        .map(|at| sent[at].read::<Click>().unwrap())
        .map(|it| (it.user_id, it.visit_id));
    assert_eq!(who, [(None, Some(visit)), (Some(ann), None)]);
    shop.project(&[&sent[..], &sent, &[message("click.unheard_of", json!({}))]].concat())
        .await;
    let total = &shop.merchant("/api/v1/analytics/funnel").await["total"];
    assert_eq!((&total["viewed"], &total["added_to_cart"]), (&json!(4), &json!(2)));
    let shares = shop.merchant("/api/v1/analytics/click-share").await;
    assert_eq!(
        shares["items"],
        json!([{"reason": "also_liked", "shown": 4, "clicked": 2}])
    );
    assert_eq!(
        shop.metric(r#"shop_recommendations_clicked_total{reason="also_liked"}"#)
            .await,
        Some(2.0)
    );
    assert_eq!(shop.metric(r#"shop_analytics_today{step="viewed"}"#).await, Some(4.0));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn nothing_is_kept_of_staff_of_those_who_object_or_of_a_report_that_is_too_long() {
    let (shop, post) = (Shop::with_stream().await, || Request::post(CLICK_REPORTS));
    shop.pool.close().await;
    let report = |views| json!({"visit_id": Uuid::new_v4(), "viewed": vec![product(1); views]});
    let dropped = (202, json!({"wanted": false}));
    assert_eq!(
        shop.post(post().header("sec-gpc", "1"), &report(25), None).await,
        dropped
    );
    assert_eq!(
        shop.post(post(), &report(1), Some((Uuid::nil(), Role::Merchant))).await,
        dropped
    );
    assert_eq!(shop.post(post(), &report(26), None).await.0, 422);
    assert!(shop.sent.lock().unwrap().is_empty());
    assert_eq!(Shop::start().await.post(post(), &report(1), None).await, dropped);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn views_follow_the_account_and_end_with_it_however_late_they_come() {
    let shop = Shop::with_stream().await;
    let kept = async |user| viewed::of_user(&shop.pool, user).await.unwrap().len();
    for by_stream in [true, false] {
        let (ann, guest) = (Uuid::now_v7(), Uuid::now_v7());
        shop.project(&[view(guest, 1)]).await;
        shop.project(&[
            message(USER_MERGED, json!({"user_id": ann, "guests": [guest]})),
            view(guest, 2),
        ])
        .await;
        assert_eq!((kept(ann).await, kept(guest).await), (2, 0));
        shop.project(&Vec::from_iter((0..40).map(|n| view(ann, n)))).await;
        assert_eq!(kept(ann).await, 25);
        let deleted = [message(
            USER_DELETED,
            json!({"user_id": ann, "sessions": [], "guests": []}),
        )];
        if by_stream {
            shop.project(&deleted).await
        } else {
            handle(&shop, &deleted).await
        }
        shop.project(&[view(ann, 3), view(guest, 4)]).await;
        assert_eq!((kept(ann).await, kept(guest).await), (0, 0));
    }
}
