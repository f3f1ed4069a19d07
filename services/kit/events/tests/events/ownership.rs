//! Several workers and one outbox: its owner relays, and the others stand in when the owner does not.

use crate::place::{Place, Running, TABLES};
use prometheus::Registry;
use shop_contract::database::RELAY_LOCK;
use shop_contract::event::ORDER_WORK;
use shop_kit_events::{EventMetrics, relay_one};
use shop_kit_testbroker::TestBroker;
use shop_kit_testshards::TIMEOUT;
use shop_kit_wake::{Job, WakeSettings, Workers};
use std::net::UdpSocket;
use std::time::Duration;

const JOB: Job = Job::new(TABLES.outbox).in_shard(Some(0));
const UNPUBLISHED: &str = "select count(*) from test_outbox where published_at is null";

struct Service {
    place: Place,
    broker: TestBroker,
    /// The owner comes first.
    workers: Vec<Workers>,
}

impl Service {
    async fn start() -> Self {
        let (place, broker) = tokio::join!(Place::start(), TestBroker::start_with(&[ORDER_WORK]));
        let sockets = [(); 3].map(|()| UdpSocket::bind("127.0.0.1:0").unwrap());
        let addresses = sockets.map(|socket| socket.local_addr().unwrap());
        let all = addresses.map(|address| address.to_string().parse().unwrap());
        let mut workers = Vec::new();
        for listen in addresses {
            let settings = WakeSettings {
                workers: all.to_vec(),
                listen,
            };
            let worker = Workers::default();
            worker.join(&settings, true).await.unwrap();
            workers.push(worker);
        }
        let known = async {
            while !workers.iter().all(Workers::is_reachable) {
                tokio::task::yield_now().await;
            }
        };
        tokio::time::timeout(TIMEOUT, known).await.unwrap();
        workers.sort_by_key(|worker| worker.rank(JOB));
        Self { place, broker, workers }
    }

    fn relay(&self, rank: usize) -> Running {
        let (pool, mut broker) = (self.place.pool(0), self.broker.broker.clone());
        broker.workers = self.workers[rank].clone();
        let metrics = EventMetrics::new(&Registry::new()).unwrap();
        Running::start(|stop| relay_one(pool, TABLES, broker, metrics, stop))
    }

    /// Appends an event whose due time is `due` from now, and announces it.
    async fn append(&self, due: &str) {
        let statement = "insert into test_outbox (id, kind, payload, retry_at) \
                         values (gen_random_uuid(), $1, '{}', now() + $2::text::interval)";
        let query = sqlx::query(statement).bind(crate::place::KIND).bind(due);
        self.place.pool(0).execute(query).await.unwrap();
        self.workers[2].announce_to_owner(JOB);
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_owner_publishes_and_marks_each_event_once() {
    let service = Service::start().await;
    let owner = service.relay(0);
    for published in 1..=3 {
        service.append("0 s").await;
        service.broker.until_waiting(ORDER_WORK.name, published).await;
    }
    service.place.until(0, UNPUBLISHED, 0).await;
    owner.stop().await;
    assert_eq!(service.broker.waiting_in(ORDER_WORK.name).await, 3);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_backup_connects_only_when_the_owner_leaves_an_event_overdue() {
    let service = Service::start().await;
    service.append("1 hour").await;
    let backup = service.relay(1);
    tokio::time::sleep(Duration::from_millis(500)).await;
    assert_eq!(service.broker.connections(), 0);

    service.append("0 s").await;
    service.broker.until_waiting(ORDER_WORK.name, 1).await;
    service.place.until(0, UNPUBLISHED, 1).await;
    let early = "select count(*) from test_outbox where published_at < retry_at + interval '2 s'";
    assert_eq!(service.place.count(0, early).await, 0);
    backup.stop().await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_owner_publishes_nothing_while_a_restore_point_is_made() {
    let service = Service::start().await;
    let mut point = service.place.pool(0).begin().await.unwrap();
    let hold = sqlx::query("select pg_advisory_xact_lock($1)").bind(RELAY_LOCK);
    point.execute(hold).await.unwrap();
    let owner = service.relay(0);
    service.append("0 s").await;
    tokio::time::sleep(Duration::from_secs(1)).await;
    assert_eq!(service.broker.waiting_in(ORDER_WORK.name).await, 0);
    point.commit().await.unwrap();
    service.broker.until_waiting(ORDER_WORK.name, 1).await;
    owner.stop().await;
}
