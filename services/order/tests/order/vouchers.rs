//! The limits of a voucher hold across shards and under a rush, and an order that did not come about gives its use back.

use crate::fake_services::Behaviour;
use crate::shop::{Answer, Shop, bearer, eventually, post, with};
use futures::future::join_all;
use serde_json::{Value, json};
use shop_contract::api::Role;
use shop_order::job::removed_vouchers::RemovedVouchers;
use uuid::Uuid;

async fn shop(terms: Value) -> Shop {
    let shop = Shop::start().await;
    let voucher = json!({"id": shop.two.user_in(1), "code": "TEN", "terms": terms});
    shop.services.state().voucher = serde_json::from_value(voucher).unwrap();
    shop
}

/// The orders that are placed when all try at once.
async fn rush(shop: &Shop, users: &[Uuid]) -> Vec<Answer> {
    let buy = async |user: &Uuid| {
        post(
            &shop.app,
            &bearer(*user, Role::Customer),
            &[],
            &with("voucher", json!("ten")),
        )
        .await
    };
    let (placed, refused): (Vec<_>, _) = join_all(users.iter().map(buy))
        .await
        .into_iter()
        .partition(|it| it.status == 201);
    assert!(refused.iter().all(|it| it.pointers() == ["/voucher"]), "{refused:?}");
    placed
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn all_customers_together_use_it_so_often() {
    let shop = shop(json!({"percent_off": 10, "max_uses": 3})).await;
    let users = Vec::from_iter((0..12).map(|n| shop.two.user_in(n % 2)));
    let placed = rush(&shop, &users).await;
    assert_eq!((placed.len(), &placed[0].body["total_minor"]), (3, &json!(225)));
    shop.command(users[0], Role::Support, placed[1].id(), "cancel", &[])
        .await;
    assert_eq!(rush(&shop, &users).await.len(), 1);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_use_without_its_order_ends_but_not_at_once() {
    let shop = shop(json!({"percent_off": 10, "once_per_customer": true})).await;
    let (user, other) = (shop.two.user_in(0), shop.two.user_in(0));
    assert_eq!(rush(&shop, &[user, user, user, user, other]).await.len(), 2);
    shop.run(0, "delete from orders").await;
    for (age, placed) in [
        ("update voucher_uses set used_at = now()", 0),
        ("update voucher_uses set used_at = now() - interval '1 year'", 0),
        ("update voucher_uses set used_at = now() - interval '4 minutes'", 1),
        ("update voucher_uses set used_at = now() - interval '5 minutes'", 0),
    ] {
        shop.run(1, age).await;
        assert_eq!(rush(&shop, &[user]).await.len(), placed, "{age}");
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_checkout_that_fails_gives_its_use_back() {
    let shop = shop(json!({"percent_off": 10, "max_uses": 1})).await;
    let user = shop.two.user_in(0);
    shop.run(0, "alter table outbox add check (false)").await;
    let failed = post(
        &shop.app,
        &bearer(user, Role::Customer),
        &[],
        &with("voucher", json!("ten")),
    )
    .await;
    assert_eq!(failed.status, 500);
    eventually(async || rush(&shop, &[shop.two.user_in(1)]).await.pop().ok_or("still used up"))
        .await
        .unwrap();
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn only_the_uses_of_vouchers_that_are_listed_as_removed_are_deleted() {
    const USES: &str = "select count(*) from voucher_uses";
    let shop = Shop::start().await;
    let [first, second, kept] = [0, 1, 1].map(|shard| shop.two.user_in(shard));
    for (voucher, uses) in [(first, 5_001), (second, 2), (kept, 3)] {
        let insert =
            "insert into voucher_uses select $1, gen_random_uuid(), gen_random_uuid() from generate_series(1, $2)";
        let pool = shop.pools.of_user(voucher).unwrap().pool;
        pool.execute(sqlx::query(insert).bind(voucher).bind(uses))
            .await
            .unwrap();
    }
    let mut job = RemovedVouchers::new(&shop.services.url, None).unwrap();
    shop.services.state().removed_vouchers = vec![first, second];
    shop.services.state().catalogue = Behaviour::Unavailable;
    assert!(job.delete_uses(&shop.pools).await.is_err());
    assert_eq!((shop.count(0, USES).await, shop.count(1, USES).await), (5_001, 5));

    shop.services.state().catalogue = Behaviour::Normal;
    job.delete_uses(&shop.pools).await.unwrap();
    assert_eq!((shop.count(0, USES).await, shop.count(1, USES).await), (0, 3));
    shop.services.state().removed_vouchers.push(kept);
    job.delete_uses(&shop.pools).await.unwrap();
    assert_eq!(shop.count(1, USES).await, 0);
}
