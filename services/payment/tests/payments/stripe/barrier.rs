//! No money moves at Stripe before the standby region knows the PaymentIntent.

use super::{Scene, VISA};
use crate::events::Order;
use crate::shop::Shop;
use shop_kit_testshards::{OneDatabase, TIMEOUT, held_at_barrier};
use shop_payment::{MIGRATIONS_TABLE, migrator};

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_intent_is_confirmed_and_captured_only_behind_the_barrier() {
    let mut database = OneDatabase::start(&[(migrator, MIGRATIONS_TABLE)]).await.unwrap();
    database.timeouts.barrier = Some(TIMEOUT);
    let scene = Scene {
        shop: Shop::with(database.pool("postgres/payments")),
        ..Scene::start().await
    };
    let (worker, order) = (scene.worker(), Order::new(VISA));
    let steps = [
        (order.placed(), "/confirm", "authorized"),
        (order.claimed(), "/capture", "captured"),
    ];
    for (event, call, state) in steps {
        let step = async {
            worker.handle(&[event]).await;
            scene.shop.until(order.id, state).await;
        };
        let is_held = async || assert_eq!(scene.calls_with(call), 0, "{call}");
        held_at_barrier(&scene.shop.pool, step, is_held).await.unwrap();
        assert_eq!(scene.calls_with(call), 1, "{call}");
    }
    worker.stop().await;
}
