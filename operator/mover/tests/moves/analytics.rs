//! The database `analytics` moves to another server, with the triggers that its transfer has created.

use super::{Servers, under_load};
use shop_api::moves::{Order, Phase};
use shop_contract::database::ANALYTICS;

/// As a completed transfer leaves the tables that a sale changes.
const TRANSFERRED: &str =
    "insert into recommendation_transfer_copy values (true, gen_random_uuid(), 2, null, null, 0, 0, false, true);
    create trigger recommendation_closed before insert or update or delete on recommendation_sales
        for each statement execute function recommendation_refuse_until_open();
    create trigger recommendation_mirrored after insert or update or delete on recommendation_best_sellers
        for each row execute function recommendation_queue_for_mirror()";
const SALE: &str = "insert into recommendation_sales values (current_date, gen_random_uuid(), 3)";

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn sales_are_counted_once_while_their_database_moves() {
    let servers = Servers::start(ANALYTICS, 2, &["recommendation"]).await;
    let pool = servers.settings().pool();
    pool.execute(TRANSFERRED).await.unwrap();
    let order = Order {
        undo_seconds: 0,
        ..servers.order([0, 1, 2])
    };
    let work = async { drop(servers.reach(&order, Phase::Completed).await) };
    let sales = under_load(async || pool.execute(SALE).await.unwrap(), work).await.len() + 1;
    pool.execute(SALE).await.unwrap();
    let counted = "select concat_ws(' ', (select count(*) from recommendation_sales),
        (select sum(quantity) from recommendation_best_sellers), (select count(*) from recommendation_mirror_changes))";
    assert_eq!(servers.sql(1, counted).await, format!("{sales} {} {sales}", 3 * sales));
}
