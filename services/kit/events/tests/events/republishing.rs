//! Which events are published again after RabbitMQ has lost its queues, and after a restore.

use crate::place::{Place, Running, TABLES};
use prometheus::Registry;
use shop_contract::event::ORDER_WORK;
use shop_kit_events::{EventMetrics, purge, relay_one};
use shop_kit_testbroker::TestBroker;
use sqlx::{AssertSqlSafe, Row};
use uuid::Uuid;

const RESTORE: &str = include_str!("../../../../../operator/sentinel/src/backup/sql/events.sql");
const UNPUBLISHED: &str = "select count(*) from test_outbox where published_at is null";

/// Three events were published during an outage of Kafka, two of them a day before the last purge. Then no worker ran for
/// ten days. Returns the third event, which the outbox would also hold without the outage.
async fn after_an_outage_of_kafka(place: &Place) -> Uuid {
    let pool = place.pool(0);
    place.append(0, 2).await;
    let old = "update test_outbox set created_at = now() - interval '1 day', published_at = now() - interval '1 day'";
    pool.execute(old).await.unwrap();
    let retained = place.append(0, 1).await[0];
    let publish = "update test_outbox set published_at = now() - interval '30 minutes' where published_at is null";
    pool.execute(publish).await.unwrap();
    purge(&pool, &TABLES, true).await.unwrap();
    assert_eq!(place.count(0, "select count(*) from test_outbox").await, 3);
    let wait = sqlx::query("update test_outbox set published_at = published_at - interval '10 days' where id = $1");
    pool.execute(wait.bind(retained)).await.unwrap();
    retained
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_refill_leaves_out_what_was_kept_only_for_kafka() {
    let (place, broker) = tokio::join!(Place::start(), TestBroker::start());
    let retained = after_an_outage_of_kafka(&place).await;
    let (pool, to) = (place.pool(0), broker.broker.clone());
    let metrics = EventMetrics::new(&Registry::new()).unwrap();
    let relay = Running::start(|stop| relay_one(pool, TABLES, to, metrics, stop));
    let events = broker.take(ORDER_WORK.name).await.events();
    assert_eq!(Vec::from_iter(events.into_iter().map(|it| it.id)), [retained]);
    relay.stop().await;
    let sent = "select count(*) from test_outbox where attempts > 0";
    assert_eq!(place.count(0, sent).await, 1);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_restore_republishes_only_retained_events_and_the_inbox_recognises_them() {
    let place = Place::start().await;
    let (retained, pool) = (after_an_outage_of_kafka(&place).await, place.pool(0));
    // The consumer went on for five hours after the outbox's worker had stopped.
    let handled = sqlx::query(
        "insert into test_inbox values ('test', $1, now() - interval '10 days'), \
         ('test', gen_random_uuid(), now() - interval '10 days' + interval '5 hours')",
    );
    pool.execute(handled.bind(retained)).await.unwrap();

    // Does what psql does for each `\gexec`.
    for select in RESTORE.trim_end().split_terminator("\\gexec") {
        let statements: Vec<String> = pool.fetch_all(sqlx::query(select), |row| row.try_get(0)).await.unwrap();
        for statement in statements {
            pool.execute(AssertSqlSafe(statement)).await.unwrap();
        }
    }
    purge(&pool, &TABLES, true).await.unwrap();
    assert_eq!(place.count(0, UNPUBLISHED).await, 1);
    let recognised = "select count(*) from test_outbox join test_inbox on event_id = id where published_at is null";
    assert_eq!(place.count(0, recognised).await, 1);
}
