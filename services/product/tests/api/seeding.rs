//! The seed command on a busy database.

use crate::catalogue::Catalogue;
use shop_product::job::seed::seed;

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_database_without_time_for_a_whole_batch_gets_smaller_ones() {
    let shop = Catalogue::uncached().await;
    for statement in [
        "create function too_slow() returns trigger language plpgsql as $$ begin \
             if (select count(*) from written) > 130 then raise query_canceled; end if; return null; end $$",
        "create trigger too_slow after insert on products referencing new table as written \
         for each statement execute function too_slow()",
    ] {
        shop.pool.execute(sqlx::query(statement)).await.unwrap();
    }
    assert_eq!(seed(&shop.pool, 200).await.unwrap(), 200);
    assert_eq!(seed(&shop.pool, 201).await.unwrap(), 1);
}
