//! The seed command.

use crate::consistency::check;
use crate::shop::Shop;
use shop_inventory::job::seed::{seed_catalogue, set_products};
use uuid::Uuid;

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn seeding_again_adds_only_what_is_missing() {
    let shop = Shop::start().await;
    for (new, total) in [(20, 20), (5_010, 5_030)] {
        let insert = sqlx::query("insert into products (published) select true from generate_series(1, $1)");
        shop.pool.execute(insert.bind(new)).await.unwrap();
        assert_eq!(seed_catalogue(&shop.route().await, 130).await.unwrap(), new as u64);
        assert_eq!(shop.count("select count(*) from stock_slots").await, 3 * total);
        assert_eq!(shop.count("select sum(on_hand) from stock_slots").await, 130 * total);
    }
    check(&shop.pool).await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn named_products_are_set_and_only_published_ones_are_seeded() {
    let shop = Shop::start().await;
    let (known, new, published, hidden) = (
        shop.product(10, 1).await,
        Uuid::now_v7(),
        Uuid::now_v7(),
        Uuid::now_v7(),
    );
    for _ in 0..2 {
        set_products(&shop.route().await, &[known, new], 500).await.unwrap();
    }
    assert_eq!((shop.level(known).await, shop.level(new).await), ((500, 0), (500, 0)));
    shop.reserve(Uuid::now_v7(), &[(new, 300)]).await;
    set_products(&shop.route().await, &[known], 7).await.unwrap();
    let refused = set_products(&shop.route().await, &[new], 299).await.unwrap_err();
    assert!(refused.to_string().contains("only 200 are free"), "{refused}");
    assert_eq!((shop.level(known).await, shop.level(new).await), ((7, 0), (500, 300)));
    let insert = sqlx::query("insert into products values ($1, true), ($2, true), ($3, false)");
    let insert = insert.bind(known).bind(published).bind(hidden);
    shop.pool.execute(insert).await.unwrap();
    assert_eq!(seed_catalogue(&shop.route().await, 50).await.unwrap(), 1);
    assert_eq!(
        (shop.level(known).await, shop.level(published).await),
        ((7, 0), (50, 0))
    );
    check(&shop.pool).await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_database_without_time_for_a_whole_batch_gets_smaller_ones() {
    let shop = Shop::start().await;
    for statement in [
        "create function too_slow() returns trigger language plpgsql as $$ begin \
             if (select count(*) from written) > 1500 then raise query_canceled; end if; return null; end $$",
        "create trigger too_slow after insert on stock_movements referencing new table as written \
         for each statement execute function too_slow()",
        "insert into products (published) select true from generate_series(1, 2000)",
    ] {
        shop.pool.execute(sqlx::query(statement)).await.unwrap();
    }
    assert_eq!(seed_catalogue(&shop.route().await, 10).await.unwrap(), 2_000);
    assert_eq!(shop.count("select sum(on_hand) from stock_slots").await, 20_000);
}
