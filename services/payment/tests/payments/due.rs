//! The times until which the worker's jobs sleep.

use crate::events::Order;
use crate::shop::Shop;
use shop_payment::store::due;
use std::time::Duration;

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn jobs_sleep_until_the_earliest_work_that_they_can_take() {
    let (shop, hour) = (Shop::start().await, Duration::from_secs(3600));
    let next = due::calls(&shop.pool).await.unwrap();
    assert_eq!((next.payment, next.refund), (None, None));
    assert_eq!(due::statement(&shop.pool).await.unwrap(), None);

    for lease in [hour * 2, hour] {
        shop.apply(&Order::new("tok_ok").placed(), lease).await;
    }
    shop.run("insert into payment_refunds (id, payment_id, amount_minor) select id, id, 1 from payments")
        .await;
    let next = due::calls(&shop.pool).await.unwrap();
    assert!((hour / 2..=hour).contains(&next.payment.unwrap()), "{next:?}");
    assert_eq!(next.refund, Some(Duration::ZERO));

    // Refunds that a dispute holds must not keep the job awake.
    shop.run(r#"update payments set dispute = '{"status": "open"}', statement_due_at = 'epoch'"#)
        .await;
    assert_eq!(due::calls(&shop.pool).await.unwrap().refund, None);
    assert_eq!(due::statement(&shop.pool).await.unwrap(), Some(Duration::ZERO));
}
