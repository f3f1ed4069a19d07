//! A worker of the batcher: takes a batch from the queue, reserves for it with one statement, and executes the orders that
//! this leaves.

use super::BatchMetrics;
use super::queue::{Answer, Waiting};
use crate::decide::{Command, Outcome};
use crate::reservation::Line;
use crate::store::execute::{PartCommand, execute};
use crate::store::reserve::{Request, reserve};
use shop_kit_postgres::{Pool, StoreError};
use std::sync::Arc;
use tokio::sync::{Mutex, mpsc};

pub(super) struct Worker {
    pub queue: Arc<Mutex<mpsc::Receiver<Waiting>>>,
    pub pool: Pool,
    pub batch_size: usize,
    pub metrics: BatchMetrics,
}

impl Worker {
    pub async fn run(self) {
        while let Some(mut batch) = self.next().await {
            // After an outage many clients have gone.
            batch.retain(|waiting| !waiting.answer.is_closed());
            if batch.is_empty() {
                continue;
            }
            // Every transaction inserts reservations in the order of their ids, so that none of them deadlock.
            batch.sort_by_key(|waiting| waiting.request.order);
            self.metrics.observe_batch(batch.len());
            self.serve(batch).await;
        }
    }

    async fn next(&self) -> Option<Vec<Waiting>> {
        let mut queue = self.queue.lock().await;
        let mut batch = Vec::new();
        match queue.recv_many(&mut batch, self.batch_size).await {
            0 => None,
            _ => Some(batch),
        }
    }

    async fn serve(&self, batch: Vec<Waiting>) {
        let requests: Vec<&Request> = batch.iter().map(|waiting| &waiting.request).collect();
        let outcomes = match reserve(&self.pool, &requests).await {
            Ok(outcomes) => outcomes,
            // A repeated request learns whether this one was committed.
            Err(error) if error.is_unavailable() => return fail(batch, &error),
            // Such as an order that two processes reserve for at the same time. Nothing was written.
            Err(error) => {
                tracing::info!(
                    "a batch of {} orders failed, executing them with locks: {error}",
                    batch.len()
                );
                vec![None; batch.len()]
            }
        };
        let mut contended = Vec::new();
        for (waiting, outcome) in batch.into_iter().zip(outcomes) {
            match outcome {
                Some(outcome) => answer(waiting, Ok(vec![outcome])),
                None => contended.push(waiting),
            }
        }
        if !contended.is_empty() {
            self.execute(contended).await;
        }
    }

    async fn execute(&self, batch: Vec<Waiting>) {
        self.metrics.count("contended", batch.len());
        let commands = Vec::from_iter(batch.iter().map(|waiting| self.commands(&waiting.request)));
        let counts = Vec::from_iter(commands.iter().map(Vec::len));
        let commands = Vec::from_iter(commands.into_iter().flatten());
        let mut outcomes = match execute(&self.pool, &commands).await {
            Ok(outcomes) => outcomes.into_iter(),
            Err(error) => return fail(batch, &error),
        };
        for (waiting, count) in batch.into_iter().zip(counts) {
            let in_request = |(index, outcome)| match outcome {
                Outcome::Short(_) if count > 1 => Outcome::Short(vec![index]),
                outcome => outcome,
            };
            answer(
                waiting,
                Ok(outcomes.by_ref().take(count).enumerate().map(in_request).collect()),
            );
        }
    }

    /// A shard has a reservation for each line, and the catalogue has one for the order.
    fn commands(&self, Request { order, lines }: &Request) -> Vec<PartCommand> {
        let reserve = |part, lines: Vec<Line>| PartCommand {
            part,
            command: Command::Reserve { order: *order, lines },
        };
        match self.pool.shard() {
            Some(_) => lines
                .iter()
                .map(|line| reserve(Some(line.product), vec![*line]))
                .collect(),
            None => vec![reserve(None, lines.clone())],
        }
    }
}

fn fail(batch: Vec<Waiting>, error: &StoreError) {
    for waiting in batch {
        answer(waiting, Err(error.clone()));
    }
}

/// When the client has gone, its reservation stays until it expires or the request is repeated.
fn answer(waiting: Waiting, answer: Answer) {
    let _ = waiting.answer.send(answer);
}
