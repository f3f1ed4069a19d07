//! Webhook deliveries: whatever fails, breaks or happens at the same moment.

use crate::notifications::{DELIVERED, DUE, SECRET};
use crate::receiver::Receiver;
use crate::setup::Setup;
use prometheus::Registry;
use shop_contract::event::ORDER_SHIPPED;
use shop_user::store::webhook::{self, NewDelivery};
use shop_user::webhook::{WebhookClient, WebhookMetrics, WebhookRules, WebhookSender};
use std::collections::HashSet;
use std::sync::Arc;
use tokio::task::JoinSet;
use uuid::Uuid;

const WAITING: &str = "select count(*) from user_webhook_deliveries where state = 'waiting'";
const GIVEN_UP: &str = "select count(*) from user_webhook_deliveries where state = 'given_up'";

impl Setup {
    fn sender(&self) -> WebhookSender {
        WebhookSender {
            shards: self.pools.clone(),
            client: WebhookClient::new(WebhookRules { allow_private: true }).unwrap(),
            metrics: WebhookMetrics::new(&Registry::new()).unwrap(),
            endpoint: None,
            wake: Arc::default(),
        }
    }

    /// A customer with a webhook for which so many deliveries wait.
    async fn customer_with(&self, email: &str, url: &str, deliveries: usize) -> Uuid {
        let user = self.customer(0, email).await;
        assert!(webhook::set(&self.pools, user, url, SECRET).await.unwrap());
        let new = (0..deliveries).map(|_| NewDelivery {
            cause: None,
            event_id: Uuid::now_v7(),
            user_id: user,
            kind: ORDER_SHIPPED.to_owned(),
            body: "{}".to_owned(),
        });
        let mut transaction = self.pool(0).begin().await.unwrap();
        let added = webhook::add(&mut transaction, &new.collect::<Vec<_>>()).await.unwrap();
        transaction.commit().await.unwrap();
        assert_eq!(added, deliveries as u64);
        user
    }
}

/// Delivers what is due, once.
async fn deliver(sender: &WebhookSender) {
    let mut calls = JoinSet::new();
    sender.deliver_due(&mut calls).await;
    calls.join_all().await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_webhook_that_fails_is_retried_later_and_given_up_in_the_end() {
    let (setup, broken, healthy) = (
        Setup::start().await,
        Receiver::start(usize::MAX).await,
        Receiver::start(0).await,
    );
    setup.customer_with("ada@example.com", &broken.url, 2).await;
    setup.customer_with("bob@example.com", &healthy.url, 2).await;
    let sender = setup.sender();
    for _ in 0..2 {
        deliver(&sender).await;
    }
    // Its second delivery waits as well, and another's does not.
    assert_eq!((broken.calls().len(), healthy.calls().len()), (1, 2));
    assert_eq!(setup.count(0, DELIVERED).await, 2);
    for _ in 0..9 {
        setup.execute(0, DUE).await;
        deliver(&sender).await;
    }
    assert_eq!((setup.count(0, GIVEN_UP).await, setup.count(0, WAITING).await), (2, 0));
    let ids: Vec<String> = broken.calls().into_iter().map(|call| call.id).collect();
    assert!(
        ids.len() == 10 && ids.is_sorted(),
        "oldest first, five times each: {ids:?}"
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn workers_at_the_same_moment_deliver_nothing_twice_and_one_at_a_time_to_each_customer() {
    let setup = Setup::start().await;
    let mut receivers = Vec::new();
    for customer in 0..3 {
        let receiver = Receiver::start(0).await;
        let email = format!("{customer}@example.com");
        setup.customer_with(&email, &receiver.url, 20).await;
        receivers.push(receiver);
    }
    let worker = async || {
        let sender = setup.sender();
        while setup.count(0, WAITING).await > 0 {
            deliver(&sender).await;
        }
    };
    tokio::join!(worker(), worker(), worker(), worker());
    for receiver in &receivers {
        let ids: HashSet<String> = receiver.calls().into_iter().map(|call| call.id).collect();
        assert_eq!(
            (receiver.calls().len(), ids.len(), receiver.most_at_once()),
            (20, 20, 1)
        );
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_worker_that_dies_is_replaced_when_its_lease_ends() {
    let (setup, receiver) = (Setup::start().await, Receiver::start(0).await);
    let ada = setup.customer_with("ada@example.com", &receiver.stuck_url(), 2).await;
    let mut calls = JoinSet::new();
    setup.sender().deliver_due(&mut calls).await;
    calls.shutdown().await;
    assert!(webhook::set(&setup.pools, ada, &receiver.url, SECRET).await.unwrap());
    deliver(&setup.sender()).await;
    assert!(receiver.calls().is_empty(), "the lease is not over");
    setup
        .execute(0, "update user_webhook_deliveries set due_at = now()")
        .await;
    for _ in 0..2 {
        deliver(&setup.sender()).await;
    }
    let again = "select count(*) from user_webhook_deliveries where state = 'delivered' and attempts = 2";
    assert_eq!((setup.count(0, DELIVERED).await, setup.count(0, again).await), (2, 1));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn what_waits_goes_with_its_webhook() {
    let (setup, receiver) = (Setup::start().await, Receiver::start(0).await);
    let ada = setup.customer_with("ada@example.com", &receiver.url, 3).await;
    deliver(&setup.sender()).await;
    assert!(webhook::remove(&setup.pools, ada).await.unwrap());
    assert_eq!((setup.count(0, WAITING).await, setup.count(0, DELIVERED).await), (0, 1));
}
