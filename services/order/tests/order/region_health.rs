//! The health check by which DNS finds the region that can acknowledge orders.

use crate::shop::{Shop, app_of, call, eventually};
use axum::Router;
use futures::future::join_all;
use shop_contract::api::REGION_HEALTH;
use shop_kit_testshards::{close_barrier, lift_barrier};

async fn status(app: &Router) -> u16 {
    call(app, "GET", REGION_HEALTH, "", &[], None).await.status
}

async fn until(app: &Router, expected: u16) {
    let has_status = async || match status(app).await {
        found if found == expected => Ok(()),
        found => Err(found),
    };
    assert_eq!(eventually(has_status).await, Ok(()), "expected {expected}");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_region_is_healthy_while_any_shard_passes_its_barrier() {
    let shop = Shop::start().await;
    let app = app_of(shop.state(shop.two.open_with_barrier(), &shop.services.url, &shop.services.url));
    for shard in [0, 1] {
        close_barrier(&shop.pool(shard)).await.unwrap();
    }
    assert_eq!(status(&shop.app).await, 200, "an asynchronous shop has no barrier");
    // If each of these ran a check of its own, the last would reach its deadline and get 504.
    assert_eq!(join_all((0..200).map(|_| status(&app))).await, [503; 200]);

    lift_barrier(&shop.pool(1)).await.unwrap();
    until(&app, 200).await;
    close_barrier(&shop.pool(1)).await.unwrap();
    until(&app, 503).await;
}
