//! The statements of an order must not grow with the number of shards and workers.
//!
//! The orders are placed one at a time. Concurrent orders would form batches, whose size depends on the speed of the machine.

use super::customer::{APIS, COUNTRIES, Customer, SAGA_EVENTS, wait_for};
use super::protocol::Kind;
use super::split_shop::{Layout, SplitShop};
use super::tally::Tally;
use anyhow::{Result, ensure};
use shop_contract::event::ORDER_CONFIRMED;
use shop_kit_testbed::Postgres;
use std::time::Duration;

const MAX_RATIO: f64 = 1.2;
/// How long the counting continues after an order is complete, to include the workers that check for more work.
const AFTERMATH: Duration = Duration::from_millis(250);

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn more_shards_and_workers_add_few_statements_to_an_order() -> Result<()> {
    let (small, large) = tokio::try_join!(
        Box::pin(statements_per_order(2, 2)),
        Box::pin(statements_per_order(8, 6))
    )?;
    // Each event counts as one mark, including `order.confirmed`, although two events can share one on a fast machine.
    let [few, many] = [small.total(), large.total()].map(|statements| statements + SAGA_EVENTS + 1);
    let ratio = many as f64 / few as f64;
    let figures = format!(
        "An order takes {few} statements with 2 shards and 2 workers, and {many} with 8 shards and 6 workers: {ratio:.2} \
         times as many (budget {MAX_RATIO}).\nWith 2 and 2, without marks:\n{small}With 8 and 6, without marks:\n{large}"
    );
    println!("{figures}");
    ensure!(small.total() > 0, "the counting is broken. {figures}");
    ensure!(ratio <= MAX_RATIO, "the budget is exceeded. {figures}");
    Ok(())
}

/// Counts everything that an order causes, including its email, notifications, analytics and recommendations.
async fn statements_per_order(shards: u16, workers: usize) -> Result<Tally> {
    let layout = Layout {
        shards,
        has_payments_in_shards: false,
        apis: APIS,
        workers: &[
            ("order", workers),
            ("user", workers),
            ("inventory", 1),
            ("payment", 1),
            // A single worker would handle two events of an order in one batch or in two, depending on their distance.
            ("recommendation", 2),
        ],
        ..Layout::default()
    };
    let shop = SplitShop::start(Postgres::shared().await?, &layout).await?;
    let customer = Customer::register(&shop).await?;
    let mut tallies = Vec::new();
    for (earlier_orders, country) in COUNTRIES.into_iter().enumerate() {
        customer.fill_cart().await?;
        let position = shop.proxy.position();
        let order = customer.check_out(country).await?;
        let notified = format!(
            "exists (select from user_mails where object_id = '{order}' and state <> 'waiting') \
             and exists (select from user_notifications where order_id = '{order}' and kind = '{ORDER_CONFIRMED}')"
        );
        wait_for(customer.shard, &notified).await?;
        // Each order leaves two rows for analytics and one for recommendations.
        let (user, rows) = (customer.id, 3 * (earlier_orders + 1));
        let analysed = format!("(select count(*) from recommendation_inbox where event_id <> '{user}') >= {rows}");
        wait_for(&shop.catalog, &analysed).await?;
        tokio::time::sleep(AFTERMATH).await;

        let mut statements = shop.proxy.since(position);
        statements.retain(|it| it.request.kind == Kind::Statement && !it.request.is_mark());
        tallies.push(Tally::of(&statements));
    }
    Ok(Tally::minimum(tallies))
}
