//! Counts the reconciles that the work between reconciles queues.

use super::*;
use crate::context::{Context, Settings};
use crate::metrics::Metrics;
use crate::{execute, memory};
use axum::routing::get;
use axum::{Json, Router};
use shop_plan::component::observability::collector::Status;
use shop_plan::component::rabbitmq;
use shop_plan::datastore::Target;
use shop_plan::passwords::Step;
use shop_plan::task::SecretRef;
use shop_plan::{Seen, Task, fixtures};
use std::path::PathBuf;
use std::time::Instant;
use tokio::sync::watch;

/// An operator with one shop. Its API server answers every request with 404.
struct Operator {
    context: Shared,
    key: ShopKey,
    memory: memory::Shared,
}

impl Operator {
    fn new(prices: Option<PathBuf>) -> Self {
        let settings = Settings {
            region: None,
            images: fixtures::inputs().images,
            image_pull_secrets: Vec::new(),
            namespace: "shop-system".into(),
            lease: "shop-operator".into(),
            scopes: Default::default(),
            canary_namespaces: Vec::new(),
            identity: "test".into(),
            prices,
        };
        let client = kube::Client::new(Router::<()>::new(), "default");
        let context = Context::new(client, settings, Metrics::new().unwrap());
        let key = ShopKey {
            namespace: "default".into(),
            name: "demo".into(),
        };
        let memory = context.memory.of(&key, "uid");
        Self { context, key, memory }
    }

    /// Waits for all background work, and takes the reconciles that are due from the queue.
    async fn reconciles(&self) -> usize {
        self.context.tasks.close();
        self.context.tasks.wait().await;
        let due = self.context.queue.depth();
        for _ in 0..due {
            let key = self.context.queue.next().await;
            self.context.queue.done(&key, None);
        }
        due
    }

    async fn reconciles_after_poll(&self) -> usize {
        self.memory.lock().polling.expire();
        assert!(poll(&self.context, &self.key).await.is_some(), "the polls go on");
        self.reconciles().await
    }
}

#[tokio::test]
async fn only_a_changed_answer_causes_a_reconcile() {
    let (status, served) = watch::channel(Status::default());
    let answer = move || std::future::ready(Json(Status::clone(&served.borrow())));
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let target = Target::Observability(format!("http://{}/", listener.local_addr().unwrap()));
    tokio::spawn(axum::serve(listener, Router::new().route("/", get(answer))).into_future());

    let operator = Operator::new(None);
    let targets = [("demo-collector".to_owned(), target)].into();
    operator.memory.lock().polling.set_targets(targets);
    let mut counts = Vec::new();
    for problems in [0, 0, 0, 1, 1] {
        status.send_modify(|status| status.problems = vec!["the log store is full".to_owned(); problems]);
        counts.push(operator.reconciles_after_poll().await);
    }
    assert_eq!(counts, [1, 0, 0, 1, 0]);

    operator.context.memory.forget(&operator.key);
    assert_eq!(poll(&operator.context, &operator.key).await, None);
}

/// The task fails before it connects, because the shop has no passwords.
#[tokio::test]
async fn a_task_that_fails_in_the_same_way_is_repeated_without_a_reconcile() {
    let operator = Operator::new(None);
    let Operator { context, key, memory } = &operator;
    let task = Task::from(rabbitmq::Task::EnsureTopology(rabbitmq::Broker {
        host: "127.0.0.1".into(),
        admin_password: SecretRef::of("demo", "admin"),
        user_password: SecretRef::of("demo", "user"),
        nodes: 1,
        step: Step(0),
    }));
    let (name, tasks) = (task.key(), [task]);
    let carry_out_plan = || {
        memory.lock().repeats = repeat::Repeats::of(&tasks, &Seen::Absent);
        execute::execute(context, key, memory, &tasks, &Seen::Absent)
    };
    carry_out_plan();
    assert_eq!(operator.reconciles().await, 1);
    assert_eq!(carry_out_plan(), None, "the retry needs no reconcile");
    for _ in 0..3 {
        if let Some((_, until, _)) = memory.lock().held.get_mut(&name) {
            *until = Instant::now();
        }
        assert_eq!(repeat::start_due(context, key), None, "it starts now");
        assert_eq!((operator.reconciles().await, context.repeats.depth()), (0, 1));
    }
    assert_eq!(memory.lock().held[&name].2.failures(), 4);
}

#[tokio::test]
async fn a_deadline_causes_a_reconcile() {
    let operator = Operator::new(None);
    let (queue, now) = (&operator.context.queue, jiff::Timestamp::now());
    queue.done(&operator.key, Some(retry::without_change(None, now)));
    assert_eq!(operator.reconciles().await, 0);
    queue.done(&operator.key, Some(retry::without_change(Some(now), now)));
    let due = tokio::time::timeout(Duration::from_secs(60), queue.next()).await;
    assert_eq!(due.unwrap(), operator.key);
}

#[tokio::test]
async fn only_a_changed_price_list_causes_a_reconcile() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("prices.yaml");
    let operator = Operator::new(Some(file.clone()));
    assert!(operator.context.prices.get().is_err());
    std::fs::write(file, include_str!("../../../plan/src/model/capacity/prices.yaml")).unwrap();
    for reconciles in [1, 0] {
        prices::refresh(&operator.context);
        assert_eq!(operator.reconciles().await, reconciles);
    }
    assert!(operator.context.prices.get().is_ok());
}
