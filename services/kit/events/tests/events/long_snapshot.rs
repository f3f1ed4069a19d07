//! Polls while an old transaction keeps PostgreSQL from removing the index entries of published events.

use crate::place::{KIND, Place, Running, TABLES};
use prometheus::Registry;
use shop_contract::event::ORDER_WORK;
use shop_kit_events::{EventMetrics, relay_one};
use shop_kit_testbroker::TestBroker;
use std::time::Instant;

const DEAD: i64 = 40_000;
/// Forty batches of four messages.
const BACKLOG: i64 = 40 * 256;
const MESSAGES: u32 = 40 * 4;
/// Inserts the events whose IDs are the numbers from `$2` to `$3`. All of these IDs are far in the past.
const INSERT: &str = "insert into test_outbox (id, kind, payload) \
    select lpad(to_hex(number), 32, '0')::uuid, $1, '{}' from generate_series($2::bigint, $3) as number";
const ENTRIES_READ: &str = "select (select sum(idx_tup_read) from pg_stat_user_indexes where relname = 'test_outbox')::bigint \
    + (select seq_tup_read from pg_stat_user_tables where relname = 'test_outbox')";

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn polls_skip_dead_index_entries_but_not_a_row_that_commits_late() {
    let (mut place, broker) = tokio::join!(Place::start(), TestBroker::start_with(&[ORDER_WORK]));
    let pool = place.pool(0);
    let insert = |first: i64, last: i64| sqlx::query(INSERT).bind(KIND).bind(first).bind(last);
    let mut late = pool.begin().await.unwrap();
    late.execute("set local idle_in_transaction_session_timeout = 0")
        .await
        .unwrap();
    late.execute(insert(1, 1)).await.unwrap();
    pool.execute(insert(2, DEAD + 1)).await.unwrap();
    pool.execute("update test_outbox set published_at = now()")
        .await
        .unwrap();
    pool.execute(insert(DEAD + 2, DEAD + 1 + BACKLOG)).await.unwrap();
    pool.execute("analyze test_outbox").await.unwrap();

    let (begun, to) = (Instant::now(), broker.broker.clone());
    let metrics = EventMetrics::new(&Registry::new()).unwrap();
    let relay = Running::start(|stop| relay_one(pool, TABLES, to, metrics, stop));
    broker.until_waiting(ORDER_WORK.name, MESSAGES).await;
    late.commit().await.unwrap();
    broker.until_waiting(ORDER_WORK.name, MESSAGES + 1).await;
    relay.stop().await;

    // At most one poll a second starts at the beginning. The rest allows for the setup, the metrics and the marks.
    let allowed = (i64::try_from(begun.elapsed().as_secs()).unwrap() + 10) * (DEAD + BACKLOG);
    place.reconnect(0).await;
    let read = place.count(0, ENTRIES_READ).await;
    println!("{read} rows and index entries were read, and {allowed} are allowed");
    assert!(
        (DEAD..allowed).contains(&read),
        "{read} were read, {allowed} are allowed"
    );
}
