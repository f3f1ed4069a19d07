//! The expiry of payments in the database `payments`. The tests of `reconciliation` check that the shop stays consistent.

use crate::shards::{Sharded, add_captured, id_days_ago, run, texts};
use shop_payment::databases::Databases;
use shop_payment::job::expire::expire;
use shop_payment::store::expiry::BATCH;
use uuid::Uuid;

const REFUND: &str = "insert into payment_refunds (id, payment_id, amount_minor, state, created_at) select id, id, 1";

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn only_finished_payments_of_released_orders_expire() {
    let sharded = Sharded::start().await;
    let (central, user) = (&sharded.central, Uuid::now_v7());
    let reasons_to_stay = [
        "update payments set state = 'authorized' where id = $".to_owned(),
        "update payments set state = 'refunding' where id = $".to_owned(),
        "update payments set dispute = '{\"status\": \"open\"}' where id = $".to_owned(),
        "update payments set in_review = true where id = $".to_owned(),
        "update payments set statement_due_at = now() where id = $".to_owned(),
        "update provider_ledger set at = now() where order_id = $".to_owned(),
        format!("{REFUND}, 'pending', '2020-01-01' from payments where id = $"),
        format!("{REFUND}, 'done', now() from payments where id = $"),
    ];
    let mut kept = Vec::from_iter(reasons_to_stay.iter().map(|_| id_days_ago(500)));
    let [refunded, without_payment, attached, recent] = [500, 500, 300, 20].map(id_days_ago);
    for order in kept.iter().chain(&[refunded, without_payment, attached, recent]) {
        add_captured(central, *order, user).await;
    }
    let many = Vec::from_iter((0..BATCH).map(|_| id_days_ago(400).to_string())).join(",");
    let prepare = format!(
        "update provider_ledger set at = '2020-01-01'; delete from payments where id = '{without_payment}'; \
         {REFUND}, 'done', '2020-01-01' from payments where id = '{refunded}'; \
         insert into payments (id, order_id, user_id, state, amount_minor, currency, token, lines, synthetic) \
         select id, id, id, 'declined', 1, 'EUR', '', '[]', false from unnest('{{{many}}}'::uuid[]) as id"
    );
    run(central, prepare).await;
    for (order, reason) in kept.iter().zip(reasons_to_stay) {
        run(central, reason.replace('$', &format!("'{order}'"))).await;
    }
    let orders = async |table: &str| texts(central, &format!("select order_id::text from {table}")).await;
    let (all, databases) = (orders("payments").await, Databases::new(central.clone(), None));

    expire(&databases, 1).await.unwrap();
    assert_eq!(orders("payments").await, all, "reconciliation has released no order");
    run(
        central,
        format!("insert into payment_retention (orders_before) values ('{attached}')"),
    )
    .await;
    expire(&sharded.process().databases, 1).await.unwrap();
    assert_eq!(orders("payments").await, all, "the shop has chosen the shards");
    expire(&databases, u32::MAX).await.unwrap();
    assert_eq!(orders("payments").await, all);

    expire(&databases, 1).await.unwrap();
    kept.extend([attached, recent]);
    kept.sort();
    let mut kept = Vec::from_iter(kept.iter().map(Uuid::to_string));
    assert_eq!(
        (&orders("payments").await, &orders("provider_ledger").await),
        (&kept, &kept)
    );
    assert_eq!(
        texts(central, "select state from payment_refunds").await,
        ["done", "pending"]
    );

    run(
        central,
        format!("update payment_retention set orders_before = '{}'", Uuid::max()),
    )
    .await;
    expire(&databases, 1).await.unwrap();
    kept.retain(|order| *order != attached.to_string());
    assert_eq!(orders("payments").await, kept);
}
