//! The sweep in the shards: monthly partitions, their retention, and the removal of old rows.

use super::{Sharded, add_captured, id_days_ago, run, texts};
use prometheus::Registry;
use shop_kit_postgres::month::Month;
use shop_payment::job::sweep::sweep;
use shop_payment::metrics::WorkerMetrics;
use shop_payment::store::partition;
use uuid::Uuid;

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_month_is_detached_only_after_its_orders_and_when_nothing_is_open() {
    let sharded = Sharded::start().await;
    let user = sharded.two.user_in(0);
    let [settled, disputed, with_orders, recent] = [400, 300, 200, 0].map(id_days_ago);
    for order in [settled, disputed, with_orders, recent] {
        add_captured(&sharded.central, order, user).await;
    }
    let (metrics, shard) = (WorkerMetrics::new(&Registry::new()).unwrap(), sharded.shard(0));
    let in_transit = sharded.begin().await;
    sweep(&in_transit.databases, &metrics, Some(1)).await.unwrap();
    let shop = sharded.finish().await;
    let suffix = Month::of_id(with_orders).unwrap().to_string()[..7].replace('-', "_");
    let prepare = format!(
        "update payments set dispute = '{{\"status\": \"open\"}}' where order_id = '{disputed}'; \
         create table orders (id uuid) partition by range (id); create table orders_{suffix} partition of orders default"
    );
    run(&shard, prepare).await;

    let attached = async || texts(&shard, "select order_id::text from provider_ledger").await;
    sweep(&shop.databases, &metrics, None).await.unwrap();
    assert_eq!(attached().await.len(), 4);
    sweep(&shop.databases, &metrics, Some(1)).await.unwrap();
    assert_eq!(
        attached().await,
        [disputed, with_orders, recent].map(|id| id.to_string())
    );
    let suffix = Month::of_id(settled).unwrap().to_string()[..7].replace('-', "_");
    assert_eq!(
        texts(&shard, &format!("select state from payments_{suffix}")).await,
        ["captured"]
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_sweep_creates_coming_months_and_removes_no_row_of_another_month() {
    let sharded = Sharded::start().await;
    let (shop, shard, user) = (sharded.finish().await, sharded.shard(0), sharded.two.user_in(0));
    let current = Month::of(jiff::Timestamp::now());
    let (last_month, synthetic) = (*current.plus(-1).ids().unwrap().start(), Uuid::now_v7());
    // Each is the first row of its partition, so both have the same `ctid`.
    add_captured(&shard, last_month, user).await;
    let suffix = current.plus(3).to_string()[..7].replace('-', "_");
    let prepare = format!(
        "insert into payments (id, order_id, user_id, state, amount_minor, currency, token, lines, synthetic, created_at) \
         values ('{synthetic}', '{synthetic}', '{user}', 'refunding', 1, 'EUR', '', '[]', true, now() - interval '1 hour'); \
         insert into payment_refunds (id, payment_id, order_id, user_id, amount_minor) \
         values ('{synthetic}', '{synthetic}', '{synthetic}', '{user}', 1); \
         drop table payments_{suffix}"
    );
    run(&shard, prepare).await;
    shop.sweep().await;
    let left = "select order_id::text from payments union all select order_id::text from payment_refunds";
    assert_eq!(texts(&shard, left).await, [last_month.to_string()]);
    assert!(partition::list(&shard).await.unwrap().contains(&current.plus(3)));
}
