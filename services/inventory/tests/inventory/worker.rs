//! The whole worker with a real RabbitMQ.

use crate::consistency::check;
use crate::shop::{Shop, authorized};
use prometheus::Registry;
use shop_contract::event::{INVENTORY_WORK, PAYMENT_AUTHORIZED, PAYMENT_WORK};
use shop_inventory::job::sweep::due_gauge;
use shop_inventory::job::work;
use shop_kit_events::EventMetrics;
use shop_kit_testbroker::{TestBroker, Wire};
use shop_kit_testshards::TIMEOUT;
use std::collections::BTreeSet;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

struct Worker {
    stop: CancellationToken,
    task: JoinHandle<()>,
}

impl Worker {
    fn start(shop: &Shop, broker: &TestBroker) -> Self {
        let (registry, stop) = (Registry::new(), CancellationToken::new());
        let worker = work::Worker {
            databases: shop.databases.clone(),
            transfer: None,
            ledger_months: None,
            broker: broker.broker.clone(),
            metrics: EventMetrics::new(&registry).unwrap(),
            overdue: due_gauge(&registry).unwrap(),
        };
        let work = worker.run(stop.clone());
        Self {
            stop,
            task: tokio::spawn(work),
        }
    }

    async fn stop(self) {
        self.stop.cancel();
        tokio::time::timeout(TIMEOUT, self.task)
            .await
            .expect("the worker does not stop")
            .unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn paid_orders_are_claimed_once_though_the_connection_is_cut() {
    let shop = Shop::start().await;
    let broker = TestBroker::start_with(&[INVENTORY_WORK, PAYMENT_WORK]).await;
    let product = shop.product(40, 4).await;
    let orders: Vec<Uuid> = (0..40).map(|_| Uuid::now_v7()).collect();
    for order in &orders {
        assert_eq!(shop.reserve(*order, &[(product, 1)]).await.status, 201);
    }
    let worker = Worker::start(&shop, &broker);
    for (index, order) in orders.iter().enumerate() {
        let event = authorized(*order, &[(product, 1)], false);
        broker.publish(PAYMENT_AUTHORIZED, event.id, &event.payload).await;
        broker.publish(PAYMENT_AUTHORIZED, event.id, &event.payload).await;
        match index {
            10 => broker.set(Wire::Cut),
            20 => broker.set(Wire::Open),
            _ => {}
        }
    }
    // One whose confirmation was cut off is published again, under the same id.
    let mut events = BTreeSet::new();
    while events.len() < 40 {
        events.extend(
            broker
                .take(PAYMENT_WORK.name)
                .await
                .events()
                .iter()
                .map(|event| event.id),
        );
    }
    broker.until_waiting(INVENTORY_WORK.name, 0).await;
    worker.stop().await;
    assert_eq!(shop.level(product).await, (0, 0));
    assert_eq!(broker.waiting_in(INVENTORY_WORK.name).await, 0);
    assert_eq!(shop.count("select count(*) from inventory_outbox").await, 40);
    check(&shop.pool).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn unreadable_events_become_dead_letters_and_delay_no_other() {
    let shop = Shop::start().await;
    let broker = TestBroker::start_with(&[INVENTORY_WORK, PAYMENT_WORK]).await;
    let (product, order) = (shop.product(1, 1).await, Uuid::now_v7());
    let event = authorized(order, &[(product, 1)], false);
    broker.publish(PAYMENT_AUTHORIZED, Uuid::now_v7(), b"no event").await;
    broker.publish(PAYMENT_AUTHORIZED, event.id, &event.payload).await;
    let worker = Worker::start(&shop, &broker);
    broker.until_waiting(INVENTORY_WORK.dead_letters, 1).await;
    broker.until_waiting(PAYMENT_WORK.name, 1).await;
    worker.stop().await;
    assert_eq!(shop.state_of(order).await.as_deref(), Some("claimed"));
}
