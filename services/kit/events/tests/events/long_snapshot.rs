//! Polls while an old transaction keeps PostgreSQL from removing the index entries of published events.

use crate::place::{KIND, Place, Running, TABLES};
use prometheus::Registry;
use shop_contract::event::ORDER_WORK;
use shop_kit_events::{EventMetrics, relay_one};
use shop_kit_testbroker::TestBroker;
use sqlx::Row;
use std::collections::HashSet;
use std::time::Instant;
use uuid::Uuid;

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

/// Inserts events whose IDs were made `$2` to `$3` minutes ago.
const INSERT_AGED: &str = "insert into test_outbox (id, kind, payload) \
    select rpad(lpad(to_hex((extract(epoch from now()) * 1000)::bigint - minutes * 60000), 12, '0'), 32, '0')::uuid, $1, '{}' \
    from generate_series($2::bigint, $3) as minutes returning id";
/// Makes each row that is never due cost 10 ms to pass over, like a long run of dead index entries.
const SLOW_DOWN: [&str; 5] = [
    "update test_outbox set retry_at = 'infinity'",
    "create function pass(retry_at timestamptz) returns boolean language plpgsql cost 0.001 as $$ begin \
     if retry_at = 'infinity' then perform pg_sleep(0.01); end if; return true; end $$",
    "create policy slow on test_outbox using (pass(retry_at))",
    "alter table test_outbox enable row level security, force row level security",
    "do $$ begin \
     execute format('alter role current_user in database %I set statement_timeout = 1000', current_database()); \
     execute format('alter role current_user in database %I set enable_seqscan = off', current_database()); end $$",
];

/// Starts a relay on an outbox that cannot be read in one statement. `ages` are ranges of minutes with due events.
async fn publishes_all_although_scans_time_out(ages: &[(i64, i64)]) {
    let (mut place, broker) = tokio::join!(Place::start(), TestBroker::start_with(&[ORDER_WORK]));
    let insert = |newest: i64, oldest: i64| sqlx::query(INSERT_AGED).bind(KIND).bind(newest).bind(oldest);
    place.pool(0).execute(insert(400, 520)).await.unwrap();
    for statement in SLOW_DOWN {
        place.pool(0).execute(statement).await.unwrap();
    }
    place.reconnect(0).await;
    let (pool, mut waiting) = (place.pool(0), HashSet::new());
    for (newest, oldest) in ages {
        let ids = pool.fetch_all(insert(*newest, *oldest), |row| row.try_get::<Uuid, _>(0));
        waiting.extend(ids.await.unwrap());
    }
    let scan = "select id from test_outbox where published_at is null and retry_at <= now() order by id";
    let scan = pool.execute(scan).await;
    assert!(
        matches!(scan, Err(shop_kit_postgres::StoreError::TimedOut { .. })),
        "{scan:?}"
    );

    let (to, metrics) = (broker.broker.clone(), EventMetrics::new(&Registry::new()).unwrap());
    let relay = Running::start(|stop| relay_one(pool, TABLES, to, metrics, stop));
    while !waiting.is_empty() {
        for event in broker.take(ORDER_WORK.name).await.events() {
            waiting.remove(&event.id);
        }
    }
    relay.stop().await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_new_relay_finds_a_backlog_although_its_full_scan_times_out() {
    publishes_all_although_scans_time_out(&[(2, 300)]).await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_row_far_below_the_others_is_published_and_does_not_hold_them_up() {
    publishes_all_although_scans_time_out(&[(0, 3), (600, 600)]).await;
}
