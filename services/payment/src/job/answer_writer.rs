//! Writes the provider's answers in batches. Each database has its own task, so that a shard that is down delays no other.

use crate::databases::Databases;
use crate::effects::AfterCommit;
use crate::job::answers::{Answer, RetrySettings, apply};
use crate::job::calls::Calls;
use crate::pace::{BATCH, Pace};
use crate::provider::Provider;
use shop_kit_postgres::StoreError;
use shop_kit_telemetry::Scope;
use std::collections::BTreeMap;
use tokio::sync::mpsc::{self, UnboundedReceiver, UnboundedSender};
use tokio::task::JoinSet;

/// For a database that changes its primary.
const WRITE_RETRIES: usize = 2;

pub struct AnswerWriter(pub(super) UnboundedReceiver<Answer>);

impl AnswerWriter {
    /// Runs until `ended` resolves and every answer is written.
    pub async fn run<P: Provider>(mut self, databases: Databases, calls: Calls<P>, ended: impl Future<Output = ()>) {
        tokio::pin!(ended);
        let mut queues: BTreeMap<Option<u16>, UnboundedSender<Answer>> = BTreeMap::new();
        let mut writers = JoinSet::new();
        loop {
            let answer = tokio::select! {
                biased;
                Some(answer) = self.0.recv() => answer,
                () = &mut ended => break,
            };
            let pool = databases.route().of_user(answer.subject.user_id);
            let queue = queues.entry(pool.ok().and_then(|it| it.shard())).or_insert_with(|| {
                let (queue, answers) = mpsc::unbounded_channel();
                writers.spawn(Scope::current().run(write_all(databases.clone(), calls.clone(), answers)));
                queue
            });
            // A writer ends only after its queue has been dropped.
            let _ = queue.send(answer);
        }
        drop(queues);
        writers.join_all().await;
    }
}

async fn write_all<P: Provider>(databases: Databases, calls: Calls<P>, mut answers: UnboundedReceiver<Answer>) {
    let (mut batch, mut pace) = (Vec::new(), Pace::default());
    while answers.recv_many(&mut batch, BATCH).await > 0 {
        pace.fill(&mut batch, || answers.try_recv().ok()).await;
        let mut done = AfterCommit::default();
        let mut written = write(&databases, &batch, calls.settings.retry, &mut done).await;
        for _ in 0..WRITE_RETRIES {
            // The next primary takes what was lost with the last one; an answer that comes twice has one effect.
            if let Err(error) = &written {
                databases.follow_after(error).await;
                written = write(&databases, &batch, calls.settings.retry, &mut done).await;
            }
        }
        if let Err(error) = written {
            tracing::warn!("answers not written, to be called again: {error}");
        }
        calls.metrics.count(&done.events);
        if !done.calls.is_empty() {
            // In a task, because permits become free only while answers are received.
            let calls = calls.clone();
            tokio::spawn(Scope::current().run(async move { calls.start(done.calls).await }));
        }
        batch.clear();
    }
}

/// The answers have one database, unless their customers have moved since they were queued.
async fn write(
    databases: &Databases,
    answers: &[Answer],
    retry: RetrySettings,
    done: &mut AfterCommit,
) -> Result<(), StoreError> {
    let route = databases.route();
    for (pool, answers) in route.group(answers.to_vec(), |answer| answer.subject.user_id)? {
        let subjects = Vec::from_iter(answers.iter().map(|answer| answer.subject));
        route.bring_to(&pool, subjects).await?;
        apply(&pool, &answers, retry, done).await?;
    }
    Ok(())
}
