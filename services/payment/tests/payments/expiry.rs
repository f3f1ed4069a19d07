//! Nothing is charged once an order's stock is no longer reserved.

use crate::events::Order;
use crate::shop::Shop;
use std::time::Duration;
use uuid::{NoContext, Timestamp, Uuid};

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_order_that_is_too_old_is_declined_wherever_it_had_got_to() {
    let shop = Shop::start().await;
    for (state, token, end) in [
        ("new", "tok_ok", "declined"),
        ("authorizing", "tok_ok", "voided"),
        ("authorizing", "tok_flaky", "voided"),
        ("authorized", "tok_ok", "voided"),
        ("capturing", "tok_ok", "captured"),
    ] {
        let id = Uuid::new_v7(Timestamp::from_unix(NoContext, shop_kit_token::now() - 16 * 60, 0));
        let order = Order {
            id,
            ..Order::new(token)
        };
        shop.apply(&order.claimed(), Duration::ZERO).await;
        let update = sqlx::query("update payments set state = $2, token = $3, amount_minor = 1 where order_id = $1");
        shop.pool
            .execute(update.bind(id).bind(state).bind(token))
            .await
            .unwrap();
        let worker = shop.worker();
        worker.handle(&[order.placed(), order.claimed()]).await;
        shop.until(id, end).await;
        worker.stop().await;
        let told = if end == "captured" {
            "payment.captured"
        } else {
            "payment.declined"
        };
        assert_eq!(shop.kinds(id).await, [told], "{state}");
    }
}
