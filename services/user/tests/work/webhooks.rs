//! Webhook deliveries: whatever fails, breaks or happens at the same moment.

use crate::notifications::{DELIVERED, DUE, SECRET};
use crate::receiver::Receiver;
use crate::setup::Setup;
use prometheus::Registry;
use shop_contract::event::ORDER_SHIPPED;
use shop_kit_testshards::held_at_barrier;
use shop_user::schedule::ShardWaker;
use shop_user::store::notification::{self, NewNotification};
use shop_user::store::webhook;
use shop_user::webhook::{Endpoint, WebhookClient, WebhookMetrics, WebhookRules, WebhookSender};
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
            waker: ShardWaker::default(),
        }
    }

    /// A customer with a webhook for which so many deliveries wait.
    async fn customer_with(&self, email: &str, url: &str, deliveries: usize) -> Uuid {
        let user = self.customer(0, email).await;
        assert!(webhook::set(&self.pools, user, url, SECRET).await.unwrap());
        let new = Vec::from_iter((0..deliveries).map(|_| shipped(user)));
        let added = notification::add(&self.pool(0), &new).await.unwrap();
        assert_eq!(added, vec![None; deliveries]);
        user
    }
}

fn shipped(user_id: Uuid) -> NewNotification {
    NewNotification {
        event_id: Uuid::now_v7(),
        user_id,
        order_id: Uuid::now_v7(),
        kind: ORDER_SHIPPED.to_owned(),
        body: "{}".to_owned(),
        endpoints: Vec::new(),
        cause: None,
    }
}

/// Delivers what is due in the first shard, once. Returns whether the sender knows of a later delivery.
async fn deliver(sender: &WebhookSender) -> bool {
    let (shard, mut calls) = (sender.shards.get(0).unwrap(), JoinSet::new());
    let next_due = sender.deliver_due(&shard, &mut calls).await.unwrap();
    calls.join_all().await;
    next_due.is_some()
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_event_is_delivered_once_to_each_endpoint_and_a_retry_is_scheduled() {
    let (setup, receiver) = (Setup::start().await, Receiver::start(1).await);
    let event = NewNotification {
        endpoints: vec!["erp".to_owned(), "other".to_owned()],
        ..shipped(setup.customer(0, "ada@example.com").await)
    };
    let twice = [event.clone(), event];
    for added in [2, 0] {
        assert_eq!(notification::add(&setup.pool(0), &twice).await.unwrap().len(), added);
    }
    let endpoint = Endpoint {
        name: "erp".to_owned(),
        url: receiver.url.clone(),
        events: Vec::new(),
        secret: SECRET.to_owned(),
    };
    let sender = WebhookSender {
        endpoint: Some(Arc::new(endpoint)),
        ..setup.sender()
    };
    assert!(!deliver(&sender).await);
    let postpone = "update user_webhook_deliveries set due_at = now() + interval '1 hour' where attempts = 1";
    setup.execute(0, postpone).await;
    assert!(deliver(&sender).await);
    setup.execute(0, DUE).await;
    assert!(!deliver(&sender).await);
    assert_eq!((setup.count(0, DELIVERED).await, receiver.calls().len()), (1, 2));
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
    let shard = setup.pools.get(0).unwrap();
    setup.sender().deliver_due(&shard, &mut calls).await.unwrap();
    calls.shutdown().await;
    assert!(webhook::set(&setup.pools, ada, &receiver.url, SECRET).await.unwrap());
    assert!(deliver(&setup.sender()).await, "it must wake when the lease ends");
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

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_webhook_is_called_only_after_the_standby_region_has_the_delivery() {
    let (setup, receiver) = (Setup::start().await, Receiver::start(0).await);
    setup.customer_with("ada@example.com", &receiver.url, 1).await;
    let sender = WebhookSender {
        shards: setup.two.open_with_barrier(),
        ..setup.sender()
    };
    let is_silent = async || assert_eq!(receiver.calls().len(), 0);
    held_at_barrier(&setup.pool(0), deliver(&sender), is_silent)
        .await
        .unwrap();
    assert_eq!(receiver.calls().len(), 1);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_failing_barrier_uses_up_no_attempt_of_a_webhook() {
    let (setup, receiver) = (Setup::start().await, Receiver::start(0).await);
    setup.customer_with("ada@example.com", &receiver.url, 1).await;
    setup.break_barrier().await;
    let shard = setup.two.open_with_barrier().get(0).unwrap();
    setup
        .sender()
        .deliver_due(&shard, &mut JoinSet::new())
        .await
        .unwrap_err();
    let attempted = "select count(*) from user_webhook_deliveries where attempts > 0";
    assert_eq!((setup.count(0, attempted).await, receiver.calls().len()), (0, 0));
    deliver(&setup.sender()).await;
    assert_eq!(receiver.calls().len(), 1);
}
