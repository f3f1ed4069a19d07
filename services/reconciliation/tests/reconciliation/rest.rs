//! The worker rests only while no order can need it.

use crate::shop::{Shop, metrics};
use shop_kit_postgres::Time;
use shop_reconciliation::check::Limits;
use shop_reconciliation::job::rest::{LONGEST_REST, rest};
use shop_reconciliation::job::scan::run_round;
use std::time::Duration;

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_rest_ends_when_an_order_settles_and_none_begins_while_an_order_is_late() {
    let (shop, limits, metrics) = (Shop::start().await, Limits::default(), metrics());
    assert!(LONGEST_REST.as_secs() < limits.order_seconds.unsigned_abs());
    let order = shop.confirmed(1).await;
    let settles_at = Time::of_id(order.id).unwrap().0.as_second() + limits.order_seconds;
    let now = Time::now().0.as_second();
    assert!(run_round(&shop.sources, &limits, &metrics, now).await.unwrap());
    for (at, expected) in [
        (settles_at - 170, LONGEST_REST),
        (settles_at - 30, Duration::from_secs(31)),
        (settles_at + 5, Duration::ZERO),
        (now, LONGEST_REST),
    ] {
        assert_eq!(rest(&shop.sources, &limits, at).await.unwrap(), expected, "at {at}");
    }

    shop.shard(1, "update orders set synthetic = true".to_owned()).await;
    assert_eq!(rest(&shop.sources, &limits, settles_at).await.unwrap(), LONGEST_REST);

    shop.order(0, "placed").await;
    assert!(!run_round(&shop.sources, &limits, &metrics, now).await.unwrap());
    assert_eq!(rest(&shop.sources, &limits, now).await.unwrap(), Duration::ZERO);
}
