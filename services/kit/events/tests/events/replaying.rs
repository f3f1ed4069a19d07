//! The replay after RabbitMQ has lost its data. A new virtual host has no marker, like a broker that lost its volume.

use crate::place::{KIND, Noting, Place, Running, TABLES};
use prometheus::Registry;
use shop_contract::event::{EMAIL_WORK, ORDER_SHIPPED, ORDER_WORK};
use shop_kit_events::{Consumer, EventMetrics, purge, relay_one};
use shop_kit_testbroker::TestBroker;
use sqlx::Row;
use std::collections::HashSet;
use std::time::Duration;
use uuid::Uuid;

const UNPUBLISHED: &str = "select count(*) from test_outbox where published_at is null";
const SCHEDULED: &str = "select count(*) from test_outbox where published_at > now() + interval '1 year'";
/// A batch of the replay has 256 events in 16 messages, which fill a queue.
const BATCH: usize = 256;
const MESSAGES: u32 = 16;
/// A replay that is not held back would continue within this time.
const OBSERVED_FOR: Duration = Duration::from_secs(2);

/// Inserts events that were published two seconds apart, the newest `age` ago. Returns them newest first.
async fn published(place: &Place, kind: &str, count: i32, age: &str) -> Vec<Uuid> {
    let insert = sqlx::query(
        "with new as (insert into test_outbox (id, kind, payload, created_at, published_at) \
             select gen_random_uuid(), $1, '{}', at, at from generate_series(1, $2) as number, \
             lateral (select now() - $3::text::interval - number * interval '2 s' as at) as moment \
             returning id, created_at) \
         select id from new order by created_at desc",
    );
    let insert = insert.bind(kind).bind(count).bind(age);
    place.pool(0).fetch_all(insert, |row| row.try_get(0)).await.unwrap()
}

fn relay(place: &Place, broker: &TestBroker) -> Running {
    let (pool, to) = (place.pool(0), broker.broker.clone());
    let metrics = EventMetrics::new(&Registry::new()).unwrap();
    Running::start(|stop| relay_one(pool, TABLES, to, metrics, stop))
}

async fn take(broker: &TestBroker) -> Vec<Uuid> {
    let events = broker.take(ORDER_WORK.name).await.events();
    events.into_iter().map(|event| event.id).collect()
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn new_events_overtake_a_replay_which_starts_with_the_newest_and_survives_its_relay() {
    let (place, broker) = tokio::join!(Place::start(), TestBroker::start());
    // The oldest are past their retention, as after a suspension.
    let lost = published(&place, KIND, 3_000, "0 s").await;
    let first = relay(&place, &broker);
    broker.until_waiting(ORDER_WORK.name, MESSAGES).await;
    let remaining = i64::try_from(lost.len() - BATCH).unwrap();
    place.until(0, SCHEDULED, remaining).await;

    // Nobody consumes, so the replay waits, and a new event is behind a single batch.
    tokio::time::sleep(OBSERVED_FOR).await;
    let new = place.append(0, 1).await;
    place.until(0, UNPUBLISHED, 0).await;
    assert_eq!(broker.waiting_in(ORDER_WORK.name).await, MESSAGES + 1);
    first.kill().await;
    let mut arrived = HashSet::new();
    for _ in 0..MESSAGES {
        arrived.extend(take(&broker).await);
    }
    assert_eq!(arrived, HashSet::from_iter(lost[..BATCH].iter().copied()));
    assert_eq!(take(&broker).await, new);

    purge(&place.pool(0), &TABLES, false).await.unwrap();
    assert_eq!(place.count(0, SCHEDULED).await, remaining);
    let second = relay(&place, &broker);
    while !lost.iter().all(|id| arrived.contains(id)) {
        arrived.extend(take(&broker).await);
    }
    place.until(0, SCHEDULED, 0).await;
    second.stop().await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_stuck_consumer_outside_the_saga_holds_up_only_old_events_and_only_while_it_is_connected() {
    let (place, broker) = tokio::join!(Place::start(), TestBroker::start());
    let mut handler = Noting::new(place.pool(1), |_| None);
    handler.never_returns = true;
    let to = broker.broker.clone();
    let stuck = Running::start(|stop| Consumer::new(EMAIL_WORK, to, handler, stop).batch(1).run());
    // The consumer prefetches two of these.
    for _ in 0..MESSAGES + 2 {
        broker.publish(ORDER_SHIPPED, Uuid::now_v7(), b"{}").await;
    }
    place.until(1, "select least(count(*), 1) from effects", 1).await;
    broker.until_waiting(EMAIL_WORK.name, MESSAGES).await;

    published(&place, ORDER_SHIPPED, 256, "0 s").await;
    published(&place, ORDER_SHIPPED, 300, "20 minutes").await;
    let relay = relay(&place, &broker);
    place.until(0, SCHEDULED, 300).await;
    tokio::time::sleep(OBSERVED_FOR).await;
    assert_eq!(place.count(0, SCHEDULED).await, 300);

    stuck.kill().await;
    place.until(0, SCHEDULED, 0).await;
    relay.stop().await;
}
