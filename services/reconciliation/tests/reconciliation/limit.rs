//! Many repairs wait for a person.

use crate::repairs::age;
use crate::shop::{Shop, metrics};
use shop_reconciliation::check::Limits;
use shop_reconciliation::job::reconcile::reconcile_orders;

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn repairs_stop_at_the_limit_until_it_is_raised() {
    let (shop, mut stuck) = (Shop::start().await, Vec::new());
    for _ in 0..5 {
        stuck.push(shop.order(0, "placed").await.id);
    }
    for (repairs_per_hour, expected) in [(0, 0), (0, 0), (2, 2), (2, 0), (9, 3)] {
        let limits = Limits {
            repairs_per_hour,
            ..Limits::default()
        };
        let (checked, repaired) = reconcile_orders(&shop.sources, &stuck, &limits, &metrics())
            .await
            .unwrap();
        assert_eq!(
            (checked.findings.len(), repaired),
            (5, expected),
            "at {repairs_per_hour}"
        );
        age(&shop).await;
    }
}
