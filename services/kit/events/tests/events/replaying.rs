//! The replay after RabbitMQ has lost its data. A new virtual host has no marker, like a broker that lost its volume.

use crate::place::{KIND, Noting, Place, Running, TABLES};
use lapin::options::{QueueBindOptions, QueueDeclareOptions, QueueDeleteOptions};
use lapin::types::{AMQPValue, FieldTable};
use prometheus::Registry;
use shop_contract::event::{EMAIL_WORK, EXCHANGE, ORDER_SHIPPED, ORDER_WORK, PAYMENT_REFUNDED};
use shop_kit_events::{Consumer, EventMetrics, purge, relay_one};
use shop_kit_testbroker::TestBroker;
use sqlx::Row;
use std::collections::HashSet;
use std::time::{Duration, Instant};
use uuid::Uuid;

const UNPUBLISHED: &str = "select count(*) from test_outbox where published_at is null";
const SCHEDULED: &str = "select count(*) from test_outbox where published_at > now() + interval '1 year'";
const SENT: &str = "select count(*) from test_outbox where attempts > 0";
/// For a virtual host that lacks queues, in which no refill begins.
const SCHEDULE: &str = "update test_outbox set published_at = created_at + interval '1000 years'";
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
    let lost = published(&place, KIND, 3_000, "20 minutes").await;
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
async fn a_stuck_consumer_outside_the_saga_slows_a_replay_down_but_does_not_stop_it() {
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
    published(&place, ORDER_SHIPPED, 100, "20 minutes").await;
    let relay = relay(&place, &broker);
    place.until(0, SENT, 356).await;
    let waited = "select count(*) from test_outbox \
        where published_at >= (select min(published_at) from test_outbox) + interval '5 s'";
    assert_eq!(place.count(0, waited).await, 100);
    stuck.kill().await;
    relay.stop().await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn lost_events_of_open_orders_wait_neither_for_a_backlog_nor_for_the_queue_that_it_fills() {
    let (place, broker) = tokio::join!(Place::start(), TestBroker::start());
    for _ in 0..MESSAGES {
        broker.publish(KIND, Uuid::now_v7(), b"{}").await;
    }
    published(&place, KIND, 256, "0 s").await;
    published(&place, KIND, 10, "20 minutes").await;
    place.append(0, 2 * BATCH).await;
    for note_the_backlog_when_rows_are_scheduled in [
        "create function note() returns trigger language plpgsql as $$ begin \
         insert into effects select id from test_outbox where published_at is null; return null; end $$",
        "create trigger note after update on test_outbox for each row \
         when (new.published_at > '2900-01-01' and old.published_at < now() - interval '20 minutes') \
         execute function note()",
    ] {
        let pool = place.pool(0);
        pool.execute(note_the_backlog_when_rows_are_scheduled).await.unwrap();
    }
    let relay = relay(&place, &broker);
    place.until(0, SCHEDULED, 10).await;
    relay.stop().await;
    let backlog = place.count(0, "select count(distinct event_id) from effects").await;
    assert_eq!(backlog, 256);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn missing_queues_outside_the_saga_do_not_interrupt_a_replay() {
    let (place, broker) = tokio::join!(Place::start(), TestBroker::start_with(&[ORDER_WORK]));
    let lost = published(&place, PAYMENT_REFUNDED, 1, "0 s").await;
    place.pool(0).execute(SCHEDULE).await.unwrap();
    let relay = relay(&place, &broker);
    assert_eq!(take(&broker).await, lost);
    relay.stop().await;
    // The relay of new events and the replay have connected once each.
    assert_eq!(broker.connections(), 2);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn refused_events_stay_scheduled_are_retried_slowly_and_let_older_ones_pass() {
    let (place, broker) = tokio::join!(Place::start(), TestBroker::start_with(&[ORDER_WORK]));
    let (channel, mut limit) = (&broker.channel, FieldTable::default());
    limit.insert("x-max-length".into(), AMQPValue::LongInt(0));
    limit.insert("x-overflow".into(), AMQPValue::LongString("reject-publish".into()));
    let declared = channel.queue_declare("limited".into(), QueueDeclareOptions::durable(), limit);
    declared.await.unwrap();
    let (options, arguments) = (QueueBindOptions::default(), FieldTable::default());
    let bound = channel.queue_bind(
        "limited".into(),
        EXCHANGE.into(),
        ORDER_SHIPPED.into(),
        options,
        arguments,
    );
    bound.await.unwrap();
    published(&place, ORDER_SHIPPED, 300, "20 minutes").await;
    let older = published(&place, KIND, 1, "30 minutes").await;
    place.pool(0).execute(SCHEDULE).await.unwrap();

    let (pool, to, registry) = (place.pool(0), broker.broker.clone(), Registry::new());
    let (metrics, begun) = (EventMetrics::new(&registry).unwrap(), Instant::now());
    let relay = Running::start(|stop| relay_one(pool, TABLES, to, metrics, stop));
    place.until(0, SCHEDULED, 300).await;
    assert_eq!(take(&broker).await, older);
    tokio::time::sleep(OBSERVED_FOR).await;
    assert_eq!(place.count(0, SCHEDULED).await, 300);
    let families = registry.gather();
    let refused = families.iter().find(|it| it.name() == "shop_outbox_refused_total");
    let batches = refused.unwrap().get_metric()[0].get_counter().get_value() / BATCH as f64;
    assert!(
        (1.0..6.0 + begun.elapsed().as_secs_f64()).contains(&batches),
        "{batches}"
    );

    broker.make_queues(&[EMAIL_WORK]).await;
    let deleted = channel.queue_delete("limited".into(), QueueDeleteOptions::default());
    deleted.await.unwrap();
    place.until(0, SENT, 301).await;
    relay.stop().await;
}
